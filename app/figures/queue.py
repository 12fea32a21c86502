"""A queue: prices as bars, some inside a box and the others below it. One of them may be the learner's to drag.

Sizes and positions are shares of the longest possible bar, from 0 to 1.
"""

import msgspec

from app.figures.channel import Channel
from app.figures.futures import Futures
from app.figures.model import Figure, Part, State
from app.figures.ruler import Ruler


class Row(Part, frozen=True, kw_only=True):
    """A transaction, or a block's base fee."""

    size: float
    amount: str
    note: str = ""
    """What has become of it: “pushed out”."""
    extra: float = 0
    """What the learner pays on top of it."""
    seats: tuple[State, ...] = ()
    """The payments in a block."""


class Bid(Row, frozen=True, kw_only=True):
    """A row of the Mempool screen, where every transaction has a name."""

    who: str
    """Its sender, and what it does."""


class Slot(Part, frozen=True):
    """A nonce or a block to pick."""

    note: str


class Track(msgspec.Struct, frozen=True):
    """How far a row can be dragged, and by which control."""

    row: str
    control: str
    least: float
    most: float


class QueueFigure(Figure, frozen=True, kw_only=True, tag="queue"):
    """A row keeps its id when it overtakes another one, or leaves the box."""

    box: Part
    room: int = 0
    """The rows that fit into the box."""
    inside: tuple[Row, ...] = ()
    outside: tuple[Row, ...] = ()
    outside_label: str = ""
    track: Track | None = None
    legend: str = ""
    """What a bar's length means, unless the box says it."""
    limit: float | None = None
    """Where a line crosses all rows."""
    slots: tuple[Slot, ...] = ()
    ruler: Ruler | None = None
    """For a second bar of the learner's."""
    channel: Channel | None = None
    """With one, the rows are vouchers between a deposit and the chain."""
    futures: Futures | None = None
    """They take the place of the rows."""
