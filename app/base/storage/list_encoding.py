"""Guess the legacy encoding of a list of names, which may also have some prose, such as memos.

A few names are too little text for statistics alone. So the readings with the fewest characters that names don't have
are chosen first, and chardet ranks only those.
"""

import codecs
import re
import unicodedata
from itertools import pairwise
from typing import Final

ENCODINGS: Final = (
    *(f"windows-{page}" for page in (1252, 1250, 1251, 1253, 1254, 1255, 1256, 1257)),
    *("cp874", "gb18030", "big5hkscs", "cp932", "cp949", "mac-roman", "cp850"),
)
"""Encodings of older school software, the most common one first."""
SAMPLE_CHARACTERS: Final = 20_000
CLEAR_LEAD: Final = 1.2
"""Factor by which another encoding has to be more likely than the most common one."""
_PROSE_SIGNS: Final = re.compile(r"(?<![^\W\d])(?:[€£¥§°×½„“‘«¿¡—•©±]|µ(?=[a-zA-Z]?\b))|[€£¥°ºª×½²³®™“”»…—](?![^\W\d])")
"""Signs that can stand before a word or a unit, and those that can stand after a word."""


def rank_encodings(data: bytes, *, is_prose: bool) -> list[str]:
    """Return the encodings in which a text makes sense, the most likely one first. There is at least one."""
    oddities = {}
    for encoding in ENCODINGS:
        try:
            oddities[encoding] = _count_oddities(data.decode(encoding)[:SAMPLE_CHARACTERS], is_prose=is_prose)
        except UnicodeDecodeError:
            continue
    plausible = [encoding for encoding, count in oddities.items() if count == min(oddities.values())]
    confidences = _estimate(data, plausible)

    # The bytes of ş and ı are þ and ý in Windows-1252, and Turkish names are more common than Icelandic ones.
    favourite = "windows-1254" if re.search(b"[\xfd\xfe]", data) else ENCODINGS[0]

    def rate(encoding: str) -> float:
        confidence = confidences.get(codecs.lookup(encoding).name, 0.0)
        return confidence * (CLEAR_LEAD if encoding == favourite else 1)

    return sorted(plausible, key=rate, reverse=True)


def _estimate(data: bytes, encodings: list[str]) -> dict[str, float]:
    """Return how likely some encodings are. A browser tab has no statistics, and takes them for equally likely."""
    try:
        import chardet  # slow import
    except ModuleNotFoundError:
        return {codecs.lookup(encoding).name: 1.0 for encoding in encodings}
    guesses = chardet.detect_all(
        data, ignore_threshold=True, include_encodings=encodings, no_match_encoding=encodings[0], compat_names=False
    )
    return {codecs.lookup(guess["encoding"]).name: guess["confidence"] for guess in guesses if guess["encoding"]}


def _count_oddities(text: str, *, is_prose: bool) -> int:
    """Count what names don't have: symbols, capitals in the wrong place, and two scripts in one word."""
    if is_prose:
        text = _PROSE_SIGNS.sub(" ", text)
    count = sum(unicodedata.category(letter)[0] not in "LMZ" for letter in re.sub(r"[\0-\x7f’–·・]", "", text))
    words = [word for word in re.findall(r"[^\W\d_]+", text) if not word.isascii()]
    if is_prose and all(len(word) == 1 for word in words):  # a lone “à” is more likely than a lone Cyrillic letter
        count += sum(not unicodedata.name(word, "").startswith("LATIN") for word in words)
    for word in words:
        count += not is_prose and word[0].islower() and not word[0].isascii()
        count += len({unicodedata.name(letter, "").startswith("LATIN") for letter in word}) > 1
        if not word.isupper():
            count += sum(after.isupper() and not (before + after).isascii() for before, after in pairwise(word))
    return count
