"""Where the letters of other alphabets are on a keyboard, so that keys work without switching the layout.

A terminal reports only the letter. For an alphabet with several layouts, the most common one counts.
"""

import re
import unicodedata
from typing import Final

# Each row of letters, and what a US keyboard has in their places. Right-to-left letters are in the order of the keys.
_ROWS: Final = (
    ("йцукенгшщзхъ", "qwertyuiop[]"),  # Russian
    ("фывапролджэ", "asdfghjkl;'"),
    ("ячсмитьбю", "zxcvbnm,."),
    ("ХЪБЮ", "{}<>"),
    ("іїєўЇ", "s]'o}"),  # where Ukrainian and Belarusian differ
    ("ςερτυθιοπ", "wertyuiop"),  # Greek
    ("ασδφγηξκλ", "asdfghjkl"),
    ("ζχψωβνμ", "zxcvbnm"),
    ("קראטוןםפ", "ertyuiop"),  # Hebrew
    ("שדגכעיחלךף", "asdfghjkl;"),
    ("זסבהנמצתץ", "zxcvbnm,."),
    ("ضصثقفغعهخحجد", "qwertyuiop[]"),  # Arabic
    ("شسيبلاتنمكط", "asdfghjkl;'"),
    ("ئءؤرىةوزظ", "zxcvnm,./"),
    ("ㅂㅈㄷㄱㅅㅛㅕㅑㅐㅔ", "qwertyuiop"),  # Korean
    ("ㅁㄴㅇㄹㅎㅗㅓㅏㅣ", "asdfghjkl"),
    ("ㅋㅌㅊㅍㅠㅜㅡ", "zxcvbnm"),
    ("ㅃㅉㄸㄲㅆㅒㅖ", "QWERTOP"),
)
_PLACES: Final = {letter: key for letters, keys in _ROWS for letter, key in zip(letters, keys, strict=True)}
_MODIFIER: Final = re.compile(r"(left|right|iso_level\d)_(shift|control|alt|super|hyper|meta)|(caps|num|scroll)_lock")


def is_modifier(key: str) -> bool:
    """Return whether a key is a modifier or a lock key by itself, which kitty's protocol reports."""
    return _MODIFIER.fullmatch(key.rpartition("+")[2]) is not None


def is_foreign(character: str) -> bool:
    """Return whether a character is a letter of another alphabet than the Latin one."""
    return len(character) == 1 and character.isalpha() and not unicodedata.name(character, "").startswith("LATIN")


def find_latin_key(letter: str) -> str:
    """Return what a US keyboard has in the place of a foreign letter; empty if that isn't known."""
    return _PLACES.get(letter) or _PLACES.get(letter.lower(), "").upper()
