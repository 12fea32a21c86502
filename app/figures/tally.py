"""A tally: votes, stake or hash rate, stacked against a line in one or two columns.

Sizes are shares of a column's full height, from 0 to 1.
"""

from typing import Literal

import msgspec

from app.figures.model import Figure, Part


class Segment(Part, frozen=True):
    """What one member adds to a column. A ``broken`` one lies, and is striped."""

    size: float
    amount: str


class Column(Part, frozen=True):
    """A stack, from its foot up."""

    note: str
    """Its sum, or its verdict: “67 votes: final”."""
    segments: tuple[Segment, ...]
    side: Literal["", "first", "second"] = ""
    """Gives the columns of two rivals different colours."""


class Line(msgspec.Struct, frozen=True):
    """What a column has to reach."""

    position: float
    label: str
    note: str = ""


class Member(Part, frozen=True):
    """Someone who can be picked."""

    amount: int
    unit: str
    note: str
    """Its state in a word: “bribed”."""


class Gauge(Part, frozen=True):
    """A number on a scale: a budget, or a slider if it has a control."""

    share: float
    text: str


class TallyFigure(Figure, frozen=True, kw_only=True, tag="tally"):
    """A member's segments have the same label in both columns."""

    columns: tuple[Column, ...]
    line: Line
    members: tuple[Member, ...] = ()
    gauges: tuple[Gauge, ...] = ()
