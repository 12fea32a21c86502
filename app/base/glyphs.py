"""Unicode glyphs, sparklines and bars made of them, and their ASCII replacements.

All glyphs are one cell wide in every terminal (no emoji, no CJK). For terminals or fonts without them, ``to_ascii``
converts the rendered rows, so widgets need only one way to draw.
"""

import re
import unicodedata
from collections.abc import Sequence
from functools import lru_cache
from typing import Final

HEADS: Final = "●◆■▲▼★"
"""Shapes for groups of nodes with the same head, largest group first."""
OFFLINE: Final = "○"
CUT: Final = "✕"
FINAL: Final = "✔"
BLOCK: Final = "■"
WAITING: Final = "◌"
RIVAL: Final = "′"
"""Follows the height of a block that is not on the chain."""
PAYMENT: Final = "◆"
FORK: Final = "◇"
BOOKMARK: Final = "⚑"
ATTACK: Final = "✕"
CHANGE: Final = "▲"
NOW: Final = "●"
REWIND = "⇤"
STEP_BACK = "◂"
PAUSE = "❚"
PLAY = "▶"
STEP = "▸"
FORWARD = "⇥"
EIGHTHS: Final = " ▏▎▍▌▋▊▉█"
"""Cells filled from the left, in eighths."""
RISING: Final = " ▁▂▃▄▅▆▇█"
"""Cells filled from below, in eighths."""

_STAND_INS: Final = {
    "●": "@", "◆": "#", "■": "%", "▲": "^", "▼": "v", "★": "*", "○": "o", "✕": "x", "□": "=", "◌": ".",
    "⚑": "P", "⇤": "[", "⇥": "]", "◂◀▶▸": "<<>>", "❚": "|", "▏▎▍▌▋▊▉█▐▕": "|||||###||", "▁▂▃▄▅▆▇▀": "_..--==^",
    "░▒▓": ".:#", "━─┄┈╌═╍": "-------", "┃│┆┊║╎": "||::|:", "┏┓┗┛┣┫┳┻╋┌┐└┘├┤┬┴┼╭╮╰╯": "+" * 22,
    "╴╶╸╺": "----", "╷╵╻╹": "||||", "…·•∙×′◔⋮": "....x'o:", "→←↑↓↵": "><^v<", "✓✔✗✖": "vvxx", "≥≤−≈": "><-~",
    "◇": "+", "╱": "/", "▷◈◷": "!QT",
    "▾“”„«»": 'v"""""', "‘’‚": "'''", "–—‥": "--.", "▔◼☐": "_#o", "↺↻⇢": "<>>", "⌈⌉⌊⌋⟨⟩": "[][]<>",
    "±÷√≠≡°§": "~/V#=oS", "£€¥": "LEY", "μΣαβγελπστ": "uSabgelpst", "øłđı": "oldi",
    "▽△▴◁⭘": "v^^<o",
}  # fmt: skip


def _build_table() -> dict[int, str]:
    pairs = {ord(fancy): plain for key, value in _STAND_INS.items() for fancy, plain in zip(key, value, strict=True)}
    density = " .':;+*%#"
    braille = {0x2800 + bits: density[bits.bit_count()] for bits in range(256)}
    lines = dict.fromkeys(range(0x2500, 0x2580), "+")  # Textual draws its borders with these two Unicode blocks
    blocks = dict.fromkeys(range(0x2580, 0x25A0), "#")
    return lines | blocks | braille | pairs


_TABLE: Final = _build_table()
_POWER: Final = re.compile("([⁰¹²³⁴⁵⁶⁷⁸⁹⁻]+) ?")


def to_ascii(text: str) -> str:
    """Replace each glyph by one ASCII character, and mark exponents with ``^``. Unknown characters become ``?``."""
    if text.isascii():
        return text
    plain = _POWER.sub(_write_power, text).translate(_TABLE)
    plain = "".join(plain.rsplit(" ", len(plain) - len(text)))[: len(text)]  # rows must keep their width
    return plain if plain.isascii() else "".join(map(_simplify, plain))


def _write_power(found: re.Match[str]) -> str:
    """Keep 10⁹ from reading as 109. The caret needs a cell, so it takes that of a following space."""
    return "^" + unicodedata.normalize("NFKD", found[1])


@lru_cache(1024)
def _simplify(character: str) -> str:
    """Return a letter without its accent, a raised or lowered character as a plain one, or else ``?``."""
    parts = (part for part in unicodedata.normalize("NFKD", character) if not unicodedata.combining(part))
    plain = "".join(parts).translate(_TABLE)
    return plain if len(plain) == 1 and plain.isascii() else "?"


def get_sparkline(values: Sequence[float], width: int | None = None) -> str:
    """Return ``▂▃▅▆▅▃▂``: one character per value, scaled from 0; the last ``width`` values, padded on the left."""
    shown = list(values if width is None else values[max(0, len(values) - width) :])
    top = max((value for value in shown if value > 0), default=0)
    line = ""
    for value in shown:
        eighths = round(8 * value / top) if value > 0 else 0
        line += RISING[max(1, eighths)]
    return line.rjust(width) if width is not None else line


def get_bar(fraction: float, width: int) -> str:
    """Return ``██████▋   ``: exactly ``width`` cells, filled in eighths of a cell."""
    eighths = round(min(1.0, max(0.0, fraction)) * width * 8)
    full, rest = divmod(eighths, 8)
    return ("█" * full + (EIGHTHS[rest] if rest else "")).ljust(width)


def format_short(value: float) -> str:
    """Format a number in at most six characters: ``950``, ``12.3k``, ``4.5M``."""
    size = abs(value)
    for limit, suffix in ((1e9, "G"), (1e6, "M"), (1e4, "k")):
        if size >= limit:
            return f"{value / (1000 if suffix == 'k' else limit):.3g}{suffix}"
    if size >= 100 or value == int(value):
        return f"{value:.0f}"
    return f"{value:.3g}"
