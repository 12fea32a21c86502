"""The file that keeps the throwaway accounts: their recovery phrase, unencrypted, and their number.

All windows share it, and change it under its lock. It has no backup, and is never exported or imported. It holds one
phrase, unless two were made unaware of each other, as by two browser tabs: both may have coins, so both are kept.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path, PurePath
from typing import Final, NamedTuple

from app.base.storage.atomic import explain_errors, read_whole, remove_file, write_whole
from app.base.storage.database import (
    FileKind,
    Notice,
    delete_database,
    follow_links,
    hold_file,
    log_notice,
    parse_tables,
    set_aside,
    write_tables,
)
from app.base.storage.errors import DamagedFile, MissingFile
from chain.errors import ChainroomError
from chain.wallet.mnemonic import check_phrase
from chain.wallet.secret import Secret

THROWAWAY_FILE: Final = "throwaway.json"
LANGUAGE: Final = "english"
_KIND: Final = FileKind("throwaway", format=1, is_checked=True)
_TABLE: Final = "phrases"
_LIMIT_BYTES: Final = 1 << 20


class StoredPhrase(NamedTuple):
    """A recovery phrase, and how many of its accounts are in use."""

    phrase: Secret[str]
    account_count: int


def is_throwaway_file(relative: PurePath) -> bool:
    """Return whether a path in the home directory leads to this file or a copy. A saved run may have the same name."""
    has_name = any(part.lstrip(".").startswith(THROWAWAY_FILE) for part in relative.parts)
    return has_name and relative.parts[0] != "saves"


def parse_phrases(content: bytes, where: str) -> list[StoredPhrase]:
    """Return the phrases in a file's content. Raises DamagedFile, NewerFile. No message repeats a word."""
    documents = parse_tables(content, _KIND, where).get(_TABLE, {}).values()
    try:
        return [
            StoredPhrase(check_phrase(document["phrase"], LANGUAGE).text, max(1, int(document["accounts"])))
            for document in documents
        ]
    except ChainroomError, KeyError, TypeError, ValueError, AttributeError:
        raise DamagedFile("contains no valid recovery phrase", where) from None


class ThrowawayFile:
    """The file in a folder. All methods raise StorageError."""

    def __init__(self, folder: Path, on_notice: Notice = log_notice) -> None:
        self.path = follow_links(folder / THROWAWAY_FILE)
        self._on_notice = on_notice

    def read(self) -> list[StoredPhrase]:
        """Return the phrases, the oldest first."""
        try:
            return parse_phrases(read_whole(self.path, _LIMIT_BYTES), str(self.path))
        except MissingFile:
            return []

    @contextmanager
    def hold(self) -> Iterator[list[StoredPhrase]]:
        """Yield the phrases, and keep others from changing them. A damaged file is renamed, never overwritten."""
        with hold_file(self.path):
            try:
                phrases = self.read()
            except DamagedFile:
                self._on_notice(f"The damaged file {self.path.name} was kept as {set_aside(self.path).name}.")
                phrases = []
            yield phrases

    def store(self, new: StoredPhrase) -> None:
        """Add a phrase, or raise its number of accounts. The number never shrinks."""
        with self.hold() as phrases:
            index = next((index for index, old in enumerate(phrases) if old.phrase == new.phrase), None)
            if index is None:
                self._write([*phrases, new])
            elif phrases[index].account_count < new.account_count:
                phrases[index] = new
                self._write(phrases)

    def erase(self, phrase: Secret[str]) -> None:
        """Remove a phrase from the file, and delete every copy that contains it."""
        with self.hold() as phrases:
            with explain_errors(self.path, "cannot be deleted: %s"):
                for copy in self.path.parent.glob(f"{self.path.name}.*"):
                    if copy.is_file() and phrase.reveal().encode() in copy.read_bytes():
                        remove_file(copy)
            if rest := [stored for stored in phrases if stored.phrase != phrase]:
                self._write(rest)
            else:
                delete_database(self.path)  # with the temporary files of killed writers

    def _write(self, phrases: Sequence[StoredPhrase]) -> None:
        documents = {
            str(number): {"phrase": stored.phrase.reveal(), "accounts": stored.account_count}
            for number, stored in enumerate(phrases, 1)
        }
        write_whole(self.path, write_tables({_TABLE: documents}, _KIND))
