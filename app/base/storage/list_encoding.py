"""The encoding of lists and tables that spreadsheets have saved. All other texts are Unicode: see ``texts``.

A few names are little text for statistics, so a guess can be wrong. A reader therefore passes the words that it uses to
``ListText.list_uncertain``, and asks the user if any are returned.
"""

import codecs
import re
from collections.abc import Iterable
from typing import Final, NamedTuple

from app.base.storage.errors import StorageError
from app.base.text import clean
from chain.errors import InvalidInput

LEGACY: Final = {
    "windows-1252": "Western European",
    "windows-1250": "Central European",
    "windows-1251": "Cyrillic",
    "windows-1253": "Greek",
    "windows-1254": "Turkish",
    "windows-1255": "Hebrew",
    "windows-1256": "Arabic",
    "windows-1257": "Baltic",
    "cp874": "Thai",
    "gb18030": "Simplified Chinese",
    "big5hkscs": "Traditional Chinese",
    "cp932": "Japanese",
    "cp949": "Korean",
    "mac-roman": "Western, Mac",
    "cp850": "Western, DOS",
}
"""The encodings of older school software, from which users choose, with what each is for."""
GUESSED: Final = ("ascii", "utf-8", "utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "utf-32", *LEGACY)
"""Given more, chardet takes “rent +MAY” for UTF-7."""
SAVE_AS_UTF_8: Final = "save it as UTF-8 (in a spreadsheet, “CSV UTF-8”), and use that file"
"""The way on where no encoding can be chosen."""
MAX_EXAMPLES: Final = 3
_NAMES: Final = {"ascii": "utf-8", **{name.replace("windows-", "cp"): name for name in LEGACY}}
"""What we call chardet's answers."""


class EncodingChoice(NamedTuple):
    """An answer to the question of how a file is encoded."""

    encoding: str
    title: str
    examples: str
    """Some of the uncertain words as this encoding reads them, in quotation marks."""


class ListText(NamedTuple):
    """The content of a file, and how it was read."""

    data: bytes
    text: str
    encoding: str
    is_guess: bool
    remedy: str
    """Completes “If that is wrong, …”."""

    @property
    def is_legacy(self) -> bool:
        """Whether another encoding would give other letters."""
        return not is_unicode(self.encoding) and not self.text.isascii()

    def list_uncertain(self, words: Iterable[str]) -> list[str]:
        """Return those of the words in use whose letters depend on a guess, each once."""
        if not self.is_guess or is_unicode(self.encoding):
            return []
        return [word for word in dict.fromkeys(words) if not word.isascii()]

    def list_choices(self, words: Iterable[str]) -> list[EncodingChoice]:
        """Return the encodings in which the file can be read, with what each makes of some uncertain words."""
        written = [word.encode(self.encoding, "replace") for word in _choose_examples(words)]
        return [
            EncodingChoice(encoding, title, _quote(word.decode(encoding, "replace") for word in written))
            for encoding, title in LEGACY.items()
            if "\ufffd" not in self.data.decode(encoding, "replace") or encoding == self.encoding
        ]

    def describe_guess(self, file_name: str, words: Iterable[str]) -> str:
        """Return the sentences that introduce the question about some uncertain words."""
        examples = _quote(_choose_examples(words))
        return f"{file_name} is not in UTF-8, so its letters are uncertain. Read as {self.encoding}, it has {examples}."

    def describe(self, file_name: str, names: Iterable[str] = ()) -> str:
        """Return the note for a legacy encoding. It shows some of the names, or else other cells."""
        rows = (re.split(r"[;,\t|]", line) for line in self.text.splitlines())
        cells = (cell for row in rows if len(row) > 1 for cell in row)  # a file of another kind may hold a secret
        examples = _choose_examples(names) or _choose_examples(cells)
        subject = f"{file_name} is not in UTF-8; it" if self.is_guess else file_name
        result = f", which gives {_quote(examples)}" if examples else ""
        return f"{subject} was read as {self.encoding}{result}. If that is wrong, {self.remedy}"

    def encode(self, text: str) -> bytes:
        """Return a changed text in the file's encoding, or in UTF-8 if that encoding lacks one of its letters."""
        if not self.can_write(text):
            return text.encode("utf-8-sig", "replace")  # spreadsheets need the byte-order mark
        if not (self.is_guess and self.is_legacy):
            return text.encode(self.encoding)
        spellings = self._list_spellings()
        return b"".join(spellings.get(letter) or letter.encode(self.encoding) for letter in text)

    def can_write(self, text: str) -> bool:
        """Return whether the file's encoding has all letters of a text."""
        return text.encode(self.encoding, "replace").decode(self.encoding) == text

    def _list_spellings(self) -> dict[str, bytes]:
        """Return the file's bytes for each letter. In cp932 and Big5 some have two, which matters to a wrong guess."""
        decoder = codecs.getincrementaldecoder(self.encoding)()
        spellings = {}
        start = 0
        for end in range(1, len(self.data) + 1):
            if letter := decoder.decode(self.data[end - 1 : end]):
                spellings[letter] = self.data[start:end]
                start = end
        return spellings


def is_unicode(encoding: str) -> bool:
    """Return whether a name is that of UTF-8, UTF-16 or UTF-32."""
    return codecs.lookup(encoding).name.startswith("utf-")


def guess_encoding(data: bytes) -> str:
    """Return chardet's answer; empty for what looks binary."""
    import chardet  # slow import, and a download in a browser tab

    guess = chardet.detect(data, max_bytes=len(data) + 1, include_encodings=GUESSED, compat_names=False)
    encoding = guess["encoding"] or ""
    return _NAMES.get(encoding, encoding)


def check_encoding(encoding: str) -> None:
    """Raise InvalidInput unless a name is empty, or that of a text encoding."""
    try:
        "a".encode(encoding or "utf-8")
    except LookupError, ValueError:
        raise InvalidInput("encoding", encoding, "a name such as windows-1250, gbk or shift-jis") from None


def decode_list(data: bytes, name: str, encoding: str = "", remedy: str = SAVE_AS_UTF_8) -> ListText:
    """Decode a file, by default in a guessed encoding. Raises StorageError, and InvalidInput for an unknown one."""
    check_encoding(encoding)
    used = encoding or guess_encoding(data)
    try:
        return ListText(data, data.decode(used), used, is_guess=not encoding, remedy=remedy)
    except UnicodeError, LookupError:
        if encoding:
            raise StorageError(f"{name} is not in {encoding}. Choose another encoding, or leave it unset") from None
        raise StorageError(f"{name} is not text in a detectable encoding. If it is a list, {remedy}") from None


def _quote(words: Iterable[str]) -> str:
    return ", ".join("“{}”".format(clean(word.strip(' "'), 40)) for word in words)


def _choose_examples(cells: Iterable[str]) -> list[str]:
    """Return the few cells that show the most letters beyond ASCII, since encodings agree on some of those."""
    letters = {cell: {letter for letter in cell if not letter.isascii()} for cell in cells}
    unseen = set[str]().union(*letters.values())
    examples: list[str] = []
    while unseen and len(examples) < MAX_EXAMPLES:
        cell = max(letters, key=lambda cell: len(letters[cell] & unseen))
        examples.append(cell)
        unseen -= letters[cell]
    return examples
