"""What all playgrounds read and write."""

from collections.abc import Mapping
from typing import NamedTuple

from app.base.models import Tone

Values = Mapping[str, str]


class OutputLine(NamedTuple):
    """A line of output. Old lessons' goals read its label and the first word of its text, so don't reword those."""

    label: str
    text: str
    tone: Tone = "text"
    shown: str = ""
    """What learners read in place of ``text``, which grading depends on."""


def read_number(text: str, least: int, most: int) -> int:
    """Return a whole number, clamped to the range; ``least`` if the text is not one."""
    text = text.strip()
    number = int(text[:18]) if text.isascii() and text.isdecimal() else least
    return max(least, min(most, number))
