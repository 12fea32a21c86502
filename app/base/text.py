"""Make untrusted text (names, memos, errors) safe for the terminal, and make text fit its place.

``clean`` removes everything that could move the cursor, reorder or hide other text, or break the grid: control, format
(bidirectional, zero width), private and unassigned characters, and more than two combining marks in a row. Brackets
are harmless, because markup is off (internals.py).
Source: Unicode general categories (UAX #44), bidirectional controls (UAX #9), "Trojan Source" (CVE-2021-42574).
"""

import re
import textwrap
import unicodedata
from functools import lru_cache
from typing import Any, Final, Literal

from rich.cells import cell_len, set_cell_size

from app.base.quantities import AMOUNT, QUANTITY, SPACE_IN_NUMBER

Justify = Literal["left", "right", "center"]

_DROPPED: Final = {"Cc", "Cf", "Cs", "Co", "Cn", "Zl", "Zp"}
_SPACES: Final = frozenset("\t\n\r\x0b\x0c\x85\u2028\u2029\xa0\u202f")
_INVISIBLE: Final = frozenset("\u115f\u1160\u3164\uffa0\u034f") | frozenset(chr(c) for c in range(0xFE00, 0xFE10))
_LEAST_WORDS_CELLS: Final = 12
"""Room that the words before an amount need in order to say anything."""
_GLUE: Final = "\u2007"
"""A figure space, which ``textwrap`` takes for part of a word."""
_SECOND_CELL: Final = "\uffff"
"""A noncharacter that follows each wide letter while ``textwrap``, which counts letters, breaks a text."""
_MARKS_IN_A_ROW: Final = 2
_ASKED: Final = re.compile(r"[Pp]ress [^.:?(\n]*|\(\? why\)")
_KEY_LINE: Final = re.compile(r"^(?:(\w)  |\[(\w)\] )([^·\n]*\w)", re.MULTILINE)
"""A key and its title at the start of a line, in plain text or as a button."""
_KEY: Final = re.compile(r"(?:[Pp]ress |then |and |or |, |\()([A-Za-z0-9>?]|ctrl\+\w|f2|end)(?![\w%])")


def clean(text: str, limit: int = 200) -> str:
    """Return ``text`` without unsafe characters, on one line, truncated to ``limit`` cells with an ellipsis.

    The limit is one for data. To fit a place on the screen, use ``clip``.
    """
    return truncate(_make_safe(text, limit), limit)


def clip(text: str, width: int) -> str:
    """Return ``text`` without unsafe characters, and ``cut`` to ``width`` cells."""
    return cut(_make_safe(text, width), width)


def _make_safe(text: str, limit: int) -> str:
    text = text[: 8 * limit + 64]  # bounds the cost of a hostile text of several megabytes
    if text.isascii() and text.isprintable():
        return text
    kept: list[str] = []
    marks = 0
    for original in text:
        char = " " if original in _SPACES else original
        category = unicodedata.category(char)
        if category in _DROPPED or char in _INVISIBLE:
            continue
        marks = marks + 1 if category in {"Mn", "Me"} else 0
        if marks and (marks > _MARKS_IN_A_ROW or not kept):
            continue
        kept.append(char)
    return "".join(kept)


def find_invisible(text: str) -> int | None:
    """Return the index of the first character that has no shape and is no space, such as a direction mark."""
    for index, char in enumerate(text):
        if char in _INVISIBLE or (unicodedata.category(char) in ("Cc", "Cf") and char not in _SPACES):
            return index
    return None


def clean_lines(text: str) -> str:
    """Return ``text`` without unsafe characters, with all of its lines in full."""
    return "\n".join(clean(line, limit=2 * len(line)) for line in text.split("\n"))


def truncate(text: str, width: int) -> str:
    """Truncate a name or other data to ``width`` cells with an ellipsis, wherever that falls."""
    if cell_len(text) <= width:
        return text
    return set_cell_size(text, width - 1).rstrip().removesuffix("…") + "…" if width > 0 else ""


def cut(text: str, width: int) -> str:
    """Truncate like ``truncate``, but show a number whole and with its unit, or not at all: ``4…`` isn't 42."""
    if cell_len(text) <= width:
        return text
    return set_cell_size(text, measure_kept(text[: 8 * width + 64], width)) + "…" if width > 0 else ""


@lru_cache(maxsize=2048)  # every frame cuts the same texts again
def measure_kept(text: str, width: int) -> int:
    """Return how many cells ``cut`` keeps before the ellipsis. That never touches a number, which would look cut."""
    kept = set_cell_size(text, width - 1)
    end = len(kept.rstrip().removesuffix("…"))
    for quantity in QUANTITY.finditer(text):
        if quantity.start() >= end:
            break
        ends_in_digit = quantity.end() == end and text[end - 1].isdigit()
        if ends_in_digit and end < len(kept):
            return cell_len(text[:end]) + 1
        if ends_in_digit or end < quantity.end():
            return cell_len(text[: quantity.start()])
    return cell_len(text[:end])


def abridge(text: str, width: int) -> str:
    """Shorten like ``clip``, but keep the first amount at the cost of the words before it: ``You paid cr1q… 20 CR``."""
    text = _make_safe(text, width)
    if cell_len(text) <= width:
        return text
    short = cut(text, width)
    amount = AMOUNT.search(text)
    if amount is None or amount.end() < len(short):
        return short
    tail = f" {amount[0]}…" if text[amount.end() :].strip(".") else f" {amount[0]}"
    room = width - cell_len(tail)
    return cut(text[: amount.start()].rstrip(), room) + tail if room >= _LEAST_WORDS_CELLS else short


def fit(text: str, width: int, justify: Justify = "left") -> str:
    """Truncate or pad ``text`` to exactly ``width`` cells."""
    text = cut(text, width)
    room = max(0, width - cell_len(text))
    left = {"left": 0, "right": room, "center": room // 2}[justify]
    return " " * left + text + " " * (room - left)


def wrap(text: str, width: int, **options: Any) -> list[str]:
    """Break ``text`` into lines, but no quantity that fits on one. In a tiny window, the width may be less than one."""
    if not text.isascii():
        text = "".join(letter + _SECOND_CELL * (cell_len(letter) - 1) for letter in text)
    words = re.sub(SPACE_IN_NUMBER, _GLUE, text).split(" ")
    glued = " ".join([word if len(word) <= width else word.replace(_GLUE, " ") for word in words])
    lines = textwrap.TextWrapper(max(1, width), **options).wrap(glued)
    return [line.replace(_GLUE, " ").replace(_SECOND_CELL, "") for line in lines]


def set_in(text: str, width: int, line: str) -> str:
    """Center ``text`` in a line: ``── text ──``."""
    text = f" {text} " if cell_len(text) + 2 <= width else cut(text, width)
    left = (width - cell_len(text)) // 2
    return line * left + text + line * (width - left - cell_len(text))


def list_offers(text: str) -> list[tuple[int, int, str]]:
    """Return the start, end and name of each key in a text such as ``Press f for coins, or o for earlier networks.``

    An offer reaches to the next one, so that fingers hit it.
    """
    found = []
    for asked in _ASKED.finditer(text):
        keys = [*_KEY.finditer(text, *asked.span())]
        ends = [*(key.start() for key in keys[1:]), asked.end()]
        found += [(key.start(), end, key[1]) for key, end in zip(keys, ends, strict=False)]
    return found


def list_keys(text: str) -> list[str]:
    """Return the keys that a text names, each once, with its title if it begins a line: ``E  Try again``."""
    offered = {key: key for _, _, key in list_offers(text)}
    lines = [(plain or bracketed, title) for plain, bracketed, title in _KEY_LINE.findall(text)]
    titled = {key: f"{key}  {title}" for key, title in lines}
    return [*(offered | titled).values()]
