"""Which characters a stored name may have, so that it opens on every Python.

``str.isprintable`` also refuses what its Python's Unicode doesn't know yet, so it suits only new input.
Source: the general categories Cc, Cf, Cs, Co, Zl, Zp and Zs of Unicode 17, and its noncharacters.
"""

import re
import unicodedata
from typing import Final

_NONCHARACTERS: Final = "".join(chr(plane << 16 | last) for plane in range(15) for last in (0xFFFE, 0xFFFF))
UNPRINTABLE: Final = re.compile(
    "[\x00-\x1f\x7f-\xa0\xad\u0600-\u0605\u061c\u06dd\u070f\u0890\u0891\u08e2\u1680\u180e\u2000-\u200f\u2028-\u202f"
    "\u205f-\u206f\u3000\ud800-\uf8ff\ufdd0-\ufdef\ufeff\ufff9-\ufffb\U000110bd\U000110cd\U00013430-\U0001343f"
    f"\U0001bca0-\U0001bca3\U0001d173-\U0001d17a\U000e0000-\U000e007f\U000f0000-\U0010ffff{_NONCHARACTERS}]"
)
"""Never extend it: a name that has been stored must still open."""
JOINERS: Final = "\u200c\u200d\u180e"
"""Invisible characters that belong to the spelling of Persian, Indic and Mongolian names."""


def is_storable(text: str) -> bool:
    """Return whether a text is printable, or may be so with a later version of Unicode."""
    return UNPRINTABLE.search(text) is None


def is_unassigned(character: str) -> bool:
    """Return whether a character is unknown to this Python, but may be a letter or an emoji in a later one."""
    return unicodedata.category(character) == "Cn" and is_storable(character)
