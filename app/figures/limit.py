"""A line across a chart that the learner drags up and down, and what crosses it. Places are shares of the plot."""

import msgspec

from app.figures.model import Part, State


class Stroke(msgspec.Struct, frozen=True):
    """One of many cases: how far a value has moved from its start."""

    x: float
    start: float
    end: float
    state: State
    is_pushed: bool = False
    """Whether an adversary has pushed it on, from its end to the line."""


class Snapshot(Part, frozen=True, kw_only=True):
    """A debt beside what covers it, at one moment. Sizes are shares of the highest bar."""

    share: str
    worth: str = ""
    debt: str = ""
    worth_size: float = 0
    debt_size: float = 0
    limit_size: float = 0


class Stock(msgspec.Struct, frozen=True):
    """Things to count, of which some may be lost."""

    total: int
    kept: float
    kept_label: str
    lost_label: str


class Limit(msgspec.Struct, frozen=True, kw_only=True):
    """The line runs through the chart's point, whose label says what it means and whose reading is its value."""

    zone: str
    """What happens below the line."""
    reach: tuple[float, float]
    """The heights of the line at the least and the most of its control."""
    moves: tuple[tuple[float, float], ...] = ()
    """Where the curve has crossed it, and the height at which it goes on from there."""
    strokes: tuple[Stroke, ...] = ()
    unknown_from: float = 1
    """From here on, the plot is yet to be filled."""
    snapshots: tuple[Snapshot, ...] = ()
    stock: Stock | None = None
