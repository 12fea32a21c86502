"""A tally: votes, stake or hash rate, stacked against a line in one or two columns.

Or piles side by side, one for each member: its log, its stake, or its servers.

Sizes are shares of a column's full height, from 0 to 1.
"""

from collections.abc import Callable, Mapping
from typing import Final, Literal

import msgspec

from app.figures.balances import Table
from app.figures.house import House
from app.figures.margin import Margin
from app.figures.model import Figure, Part, State

MAX_SEGMENTS: Final = 12
"""The most segments of a group of nodes. More nodes than that share one segment."""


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
    needed: float | None = None
    """The share that it has to reach, if that is marked."""


class Pile(Part, frozen=True):
    """What one member has, from the foot up. The whole pile can be picked."""

    segments: tuple[Segment, ...]
    note: str


class Piles(msgspec.Struct, frozen=True):
    """Up to seven piles."""

    title: str
    members: tuple[Pile, ...]
    are_racks: bool = False
    """Whether the piles are buildings, and their segments servers."""


class TallyFigure(Figure, frozen=True, kw_only=True, tag="tally"):
    """A member's segments have the same label in both columns."""

    columns: tuple[Column, ...] = ()
    line: Line = Line(0, "")
    piles: Piles | None = None
    """Takes the place of the columns and the line."""
    members: tuple[Member, ...] = ()
    gauges: tuple[Gauge, ...] = ()
    table: Table | None = None
    """Is drawn above the columns, instead of members and gauges."""
    house: House | None = None
    margin: Margin | None = None
    """Either is drawn instead of all the rest."""


class Group(msgspec.Struct, frozen=True):
    """Nodes that lie side by side in a column."""

    name: str
    state: State
    amounts: Mapping[int, float]
    """By node."""

    def stack(
        self,
        column: str,
        full: float,
        format_amount: Callable[[float], str],
        name: Callable[[int], str] = "n{:02d}".format,
    ) -> list[Segment]:
        """Return its segments in a column that holds the amount ``full``. ``name`` names the nodes."""
        shares = [(str(node), name(node), amount) for node, amount in self.amounts.items()]
        if len(shares) > MAX_SEGMENTS:
            shares = [(self.name, self.name, sum(self.amounts.values()))]
        return [
            Segment(f"{column}-{key}", label, self.state, amount / full, format_amount(amount))
            for key, label, amount in shares
        ]
