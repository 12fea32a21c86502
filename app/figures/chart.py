"""A chart: one curve, one point on it, and the zone that the point should reach.

Places are shares of the plot, from 0 at its left or lower edge to 1, so painters need not know the scales.
"""

import msgspec

from app.figures.area import Area
from app.figures.limit import Limit
from app.figures.model import Figure, Part
from app.figures.ruler import Ruler


class Tick(msgspec.Struct, frozen=True):
    """A labelled place on an axis."""

    position: float
    label: str


class Axis(msgspec.Struct, frozen=True):
    """What a direction measures."""

    label: str
    ticks: tuple[Tick, ...]


class Sample(msgspec.Struct, frozen=True):
    """A place on the curve."""

    x: float
    y: float
    is_in_zone: bool


class Point(Part, frozen=True):
    """What is dragged, or else the end of the curve. Its label is its value on the horizontal axis."""

    x: float
    y: float | None
    """None while a challenge keeps it secret."""
    reading: str
    """Its value on the vertical axis."""


class Zone(msgspec.Struct, frozen=True):
    """The values on one side of a line."""

    label: str
    edge: Tick
    is_below: bool


class Guide(Part, frozen=True):
    """A dashed line across the plot: an aim, a guess, or a moment at which something happens."""

    position: float
    is_vertical: bool = False
    is_labelled_left: bool = False
    """Whether a horizontal one has its label at that end, where the curve is further away."""


class Count(msgspec.Struct, frozen=True):
    """The point's value as things to count."""

    marked: tuple[int, ...]
    """The indices of those that count."""
    total: int
    number: str
    """How many they are: “9”, or “< 1”."""
    label: str
    """What follows the number: “of 1000 thieves”."""


class ChartFigure(Figure, frozen=True, kw_only=True, tag="chart"):
    """The curve is known only where the point has been."""

    x_axis: Axis
    y_axis: Axis
    curve: tuple[Sample, ...]
    point: Point
    zone: Zone | None = None
    count: Count | None = None
    guides: tuple[Guide, ...] = ()
    ruler: Ruler | None = None
    has_stops: bool = True
    """Whether the samples are places where the point can stop, rather than a trace."""
    area: Area | None = None
    limit: Limit | None = None
    """With either of these, the chart has no zone, count, guides or ruler."""
