"""Texts in commands that people paste into a shell.

No quoting works in sh, cmd and PowerShell alike. So a name, which a student may have typed, loses the signs that some
shell interprets within double quotes. Only the teacher's own texts, which have to stay whole, may get single quotes.
"""

import re
import shlex
from typing import Final

SHELL_SIGNS: Final = str.maketrans('"“”„`$%!\\', "'''''    ")
NEEDS_SINGLE_QUOTES: Final = re.compile(r'["“”„`$!]|\\(\\|$)')


def drop_shell_signs(name: str) -> str:
    """Return a name that every shell leaves as it is within double quotes. It is never empty."""
    printed = "".join(letter if letter.isprintable() else " " for letter in name)
    return " ".join(printed.translate(SHELL_SIGNS).split()) or "?"


def quote_text(text: str) -> str:
    """Return a heading or a path in quotes: in double ones, which cmd needs, if those suffice."""
    return shlex.quote(text) if NEEDS_SINGLE_QUOTES.search(text) else f'"{text}"'


def quote_word(text: str) -> str:
    """Return a text in quotes, unless it needs none."""
    return text if re.fullmatch(r"[\w./,-]+", text) else quote_text(text)
