"""A margin of safety: crowds of drawn cases, who gets through, and the average loss for every value of one number."""

import msgspec

from app.figures.model import Part, Tagged
from app.figures.ruler import Ruler


class Crowd(Part, frozen=True, kw_only=True):
    """Many cases of one sort, a dot for each."""

    note: str
    sizes: tuple[float, ...]
    """From 0 for the smallest case to 1 for the largest."""
    hits: tuple[int, ...]
    """The indices of the cases that cause a loss."""
    outcome: str
    """“2 got a laptop”; empty while that is hidden."""
    loss: str
    working: str = ""
    """Stands before the loss, if there is room: “2 × 500 = ”."""


class Band(Tagged, frozen=True, kw_only=True):
    """The sensible values, by their places among the ruler's stops."""

    label: str
    first: int
    last: int


class Margin(msgspec.Struct, frozen=True, kw_only=True):
    """Heights are shares of the chart, from 0 to 1."""

    crowds: tuple[Crowd, ...]
    title: str
    """Of the chart."""
    causes: tuple[str, ...]
    """What the parts of a bar stand for, from its foot up."""
    bars: tuple[tuple[float, ...], ...] = ()
    """For each stop of the ruler, the height of each cause; none while they are hidden."""
    cut: tuple[int, ...] = ()
    """The stops whose bars are higher than the chart."""
    scale: str = ""
    """What a cut bar or else the tallest one stands for: “over 4 000 coins”; empty while the bars are hidden."""
    band: Band | None
    ruler: Ruler
