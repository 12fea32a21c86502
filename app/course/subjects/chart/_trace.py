"""What charts share whose curve grows from the left, while their axes stand still."""

from collections.abc import Sequence
from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import format_count
from app.base.ticks import get_ticks
from app.course.conditions import evaluate, format_value
from app.course.lesson import Short
from app.course.probe import Probe
from app.course.subjects.chart._scales import MAX_TICKS, Scale
from app.course.subjects.subject import BaseSubject
from app.figures.chart import Axis, ChartFigure, Point, Sample, Tick
from chain.errors import InvalidInput

SAMPLES: Final = 60
LIMIT: Final = 1e30
Coordinates = tuple[int, float]
"""A value on the horizontal axis, and the curve's value there."""


class Trace(BaseSubject, frozen=True, kw_only=True):
    """The fields of such a chart."""

    label: Short
    """What the value is."""
    until: Annotated[int, Meta(ge=1, le=10**9)]
    """Where the horizontal axis ends."""
    unit: Annotated[str, Meta(max_length=8)] = ""
    """Follows each value, such as ``s``."""

    def format(self, value: float) -> str:
        """Return a value with its unit."""
        return f"{format_value(value)} {self.unit}".strip()

    def plot(self, points: Sequence[Coordinates], x_label: str, end: int, scale: Scale, sentence: str) -> ChartFigure:
        """Return a chart of some points, of which the last is labelled."""
        curve = tuple(Sample(x / end, scale.locate(value), is_in_zone=False) for x, value in points)
        x, value = points[-1]
        x_values = [tick for tick in get_ticks(0, end, MAX_TICKS) if tick == round(tick)]
        y_values = scale.list_round_values()
        return ChartFigure(
            sentence=sentence,
            x_axis=Axis(x_label, tuple(Tick(tick / end, format_count(round(tick))) for tick in x_values)),
            y_axis=Axis(self.label, tuple(Tick(scale.locate(tick), self.format(tick)) for tick in y_values)),
            curve=curve,
            point=Point(
                "curve-end", format_count(x), "yours", x=curve[-1].x, y=curve[-1].y, reading=self.format(value)
            ),
            has_stops=False,
        )


def list_samples(last: int, end: int) -> list[int]:
    """Return where to measure from 0 to ``last``. The points stay the same while it grows to ``end``."""
    return [*range(0, last, max(1, end // SAMPLES)), last]


def measure_number(expression: str, probe: Probe) -> float:
    """Return the value of an author's expression. Raises InvalidInput unless it is a number."""
    value = evaluate(expression, probe)
    if not (isinstance(value, int | float) and abs(value) <= LIMIT):
        raise InvalidInput("y", expression, "an expression that gives a number along the whole curve", is_key=True)
    return float(value)
