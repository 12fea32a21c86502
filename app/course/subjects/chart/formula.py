"""A chart of an author's expression."""

from collections.abc import Iterator, Sequence
from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import format_count
from app.course.conditions import evaluate, format_value
from app.course.lesson import Long, Short
from app.course.subjects.chart._scales import Scale, label_stops, list_doubling_stops, list_even_stops, locate_among
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.chart import Axis, ChartFigure, Count, Point, Sample, Tick, Zone
from app.figures.model import Drag
from chain.errors import InvalidInput

LIMIT: Final = 1e30
THINGS: Final = 1000
Value = Annotated[float, Meta(ge=-LIMIT, le=LIMIT)]


class Subject(BaseSubject, frozen=True):
    """A value that depends on a number. The learner drags the number, and so uncovers the curve.

    Tags: the caption has `in-zone` if the point is there.
    """

    x: str
    """The key of the number's input, whose label and range the horizontal axis takes."""
    y: Long
    """The value, as an expression in which ``number('KEY')`` is that number."""
    label: Short
    """What the value is."""
    says: Long
    """The sentence, with measurements."""
    says_in_zone: Annotated[str, Meta(max_length=400)] = ""
    """Another sentence for a value in the zone."""
    unit: Annotated[str, Meta(max_length=8)] = ""
    """Follows each value, such as ``%``."""
    at_most: Value | None = None
    """The zone to reach lies at and below this value."""
    at_least: Value | None = None
    """Or it lies at and above this one."""
    zone: Annotated[str, Meta(max_length=40)] = ""
    """The zone's name, such as “safe enough”."""
    log_x: bool = False
    """Whether the point stops at 2, 3, 4, 6, 8, 12 and so on, instead of in even steps."""
    log_y: bool = False
    """Whether the vertical axis is logarithmic."""
    y_range: tuple[Value, Value] | None = None
    """The lowest and the highest value on that axis; by default, those of the curve."""
    counts: Annotated[str, Meta(max_length=20)] = ""
    """For a value in per cent, a plural such as “thieves”: the value is also shown as so many of 1000."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.x

    def build(self, moment: Moment) -> ChartFigure:
        field = moment.get_input(self.x)
        if field.choices or field.letters or not 0 <= field.min < field.max:
            raise InvalidInput("x", self.x, "an input for a number from 0 up, with more than one value", is_key=True)
        stops = (list_doubling_stops if self.log_x else list_even_stops)(field.min, field.max)
        others = tuple(moment.entries.get(other.key) for other in moment.step.input if other is not field)
        values = moment.remember((self, others), lambda: [self._measure(moment, stop) for stop in stops])
        scale = self._choose_scale(values)
        number = moment.read_number(self.x, field.min)
        value = self._measure(moment, number)
        position = locate_among(stops, number)
        index = round(position * (len(stops) - 1))
        seen = self._find_seen(moment, index, len(stops))
        drag = Drag(
            id=self.x,
            label=field.label,
            key=self.x,
            value=index,
            least=0,
            most=len(stops) - 1,
            text=format_count(number),
            stops=tuple(map(str, stops)),
            sets={f"{self.x}-from": str(seen[0]), f"{self.x}-to": str(seen[-1])},
        )
        curve = [Sample(at / drag.most, scale.locate(values[at]), self._is_in_zone(values[at])) for at in seen]
        is_shown = moment.shows_outcome
        height = scale.locate(value) if is_shown else None
        says = self.says_in_zone if self.says_in_zone and self._is_in_zone(value) else self.says
        return ChartFigure(
            sentence=moment.fill(says) if is_shown else f"{field.label}: {drag.text}.",
            controls=(drag,),
            focus=drag.id,
            x_axis=Axis(field.label, label_stops(stops, doubles=self.log_x)),
            y_axis=Axis(self.label, tuple(self._build_tick(scale, tick) for tick in scale.list_round_values())),
            curve=tuple(curve) if is_shown else (),
            tags=("in-zone",) if is_shown and self._is_in_zone(value) else (),
            point=Point(
                drag.id, drag.text, "yours", x=position, y=height, reading=self._format(value) if is_shown else "?"
            ),
            zone=self._build_zone(scale),
            count=self._build_count(value) if self.counts and is_shown else None,
        )

    @property
    def _edge(self) -> float | None:
        return self.at_least if self.at_most is None else self.at_most

    def _is_in_zone(self, value: float) -> bool:
        if self.at_most is not None:
            return value <= self.at_most
        return self.at_least is not None and value >= self.at_least

    def _measure(self, moment: Moment, number: int) -> float:
        probe = moment.start._replace(fields={**moment.probe.fields, self.x: str(number)})
        value = evaluate(self.y, probe)
        if not (isinstance(value, int | float) and abs(value) <= LIMIT):
            raise InvalidInput("y", self.y, f"an expression that gives a number, also for {number}", is_key=True)
        return value

    def _find_seen(self, moment: Moment, index: int, count: int) -> range:
        """Return the indices of the stops that the point has passed."""
        first = min(index, moment.read_number(f"{self.x}-from", index))
        last = max(index, moment.read_number(f"{self.x}-to", index))
        return range(max(0, first), min(count, last + 1))

    def _choose_scale(self, values: Sequence[float]) -> Scale:
        shown = [*values] if self._edge is None else [*values, self._edge]
        shown = [value for value in shown if value > 0] if self.log_y else [0, *shown]
        low, high = self.y_range or (min(shown, default=1), max(shown, default=1))
        if low == high:
            high += abs(high) or 1
        if high - low < abs(high) / 1e6 + 1 / LIMIT or (self.log_y and low <= 0):
            raise InvalidInput(
                "y_range", f"{low} to {high}", "a lower and a higher value, above 0 if logarithmic", is_key=True
            )
        return Scale(low, high, self.log_y)

    def _format(self, value: float) -> str:
        return f"{format_value(value)} {self.unit}".strip()

    def _build_tick(self, scale: Scale, value: float) -> Tick:
        return Tick(scale.locate(value), self._format(value))

    def _build_zone(self, scale: Scale) -> Zone | None:
        if self._edge is None:
            return None
        return Zone(self.zone, self._build_tick(scale, self._edge), is_below=self.at_most is not None)

    def _build_count(self, percent: float) -> Count:
        expected = percent * THINGS / 100
        label = f"of {THINGS} {self.counts}"
        if 0 < expected < 1:
            return Count((), THINGS, "< 1", label)
        number = max(0, min(THINGS, round(expected)))
        marked = tuple(map(_scatter, range(1, number + 1)))
        return Count(marked, THINGS, str(number), label)


def _scatter(index: int) -> int:
    """Visit each of the things once, in no obvious order. This polynomial permutes the remainders of 1000."""
    return index * (130 * index + 313) % THINGS
