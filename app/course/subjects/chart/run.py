"""A chart of a measurement, as the run goes on."""

from collections.abc import Iterator
from functools import partial
from typing import Annotated, Final, Literal

from msgspec import Meta
from msgspec.structs import replace

from app.course.lesson import Long
from app.course.subjects.chart._scales import Scale
from app.course.subjects.chart._trace import LIMIT, Trace, list_samples, measure_number
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import Moment
from app.figures.chart import ChartFigure, Guide
from chain.errors import InvalidInput
from chain.units import MINUTE, SECOND, TimeUs

_SPANS_US: Final = {"seconds": SECOND, "minutes": MINUTE}
Value = Annotated[float, Meta(ge=-LIMIT, le=LIMIT)]
Lines = Annotated[dict[str, Value], Meta(max_length=4)]


class Subject(Trace, frozen=True, kw_only=True):
    """A measurement over time, or from block to block. Its curve grows while the run goes on."""

    y: Long
    """The value, as an expression such as ``block_time(30)``."""
    y_range: tuple[Value, Value]
    """The lowest and the highest value on the vertical axis."""
    says: Long
    """The sentence, with measurements."""
    says_afterwards: Annotated[str, Meta(max_length=400)] = ""
    """Another sentence, once the entries are committed."""
    over: Literal["seconds", "minutes", "blocks"] = "seconds"
    """What the horizontal axis counts: ``seconds``, ``minutes`` or ``blocks``. It grows if the run passes its end."""
    since: Literal["step", "genesis"] = "step"
    """Where it counts from: the beginning of the ``step``, or ``genesis``."""
    levels: Lines = {}
    """Horizontal lines by their labels, such as ``{ quorum = 67 }``."""
    moments: Lines = {}
    """Vertical lines by their labels, such as ``{ adjustment = 200 }``."""
    drag: str = ""
    """The input on a scale below the chart."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.drag,))

    def build(self, moment: Moment) -> ChartFigure:
        low, high = self.y_range
        if high - low < abs(high) / 1e6 + 1 / LIMIT:
            raise InvalidInput("y_range", f"{low} to {high}", "a lower and a higher value", is_key=True)
        scale = Scale(low, high, is_logarithmic=False)
        *earlier, last = self._list_positions(moment)
        end = self._find_end(last)
        points = [(x, self._recall(moment, self._find_time(moment, x))) for x in earlier]
        points.append((last, self._measure(moment, moment.probe.at_us)))
        says = self.says if moment.is_open else self.says_afterwards or self.says
        figure = self.plot(points, self.over.capitalize(), end, scale, moment.fill(says))
        levels = (Guide(f"level-{label}", label, "plain", scale.locate(y)) for label, y in self.levels.items())
        moments = (
            Guide(f"moment-{label}", label, "plain", x / end, is_vertical=True)
            for label, x in self.moments.items()
            if 0 <= x <= end
        )
        figure = replace(figure, guides=(*levels, *moments))
        if not self.drag:
            return figure
        ruler, drag = build_ruler(moment, self.drag)
        return replace(figure, ruler=ruler, controls=(drag,), focus=drag.id)

    def _get_origin(self, moment: Moment) -> TimeUs:
        return moment.probe.since_us if self.since == "step" else TimeUs(0)

    def _get_first_height(self, moment: Moment) -> int:
        return moment.start.head.height if self.since == "step" else 0

    def _find_end(self, last: int) -> int:
        return self.until * max(1, -(-last // self.until))

    def _list_positions(self, moment: Moment) -> list[int]:
        if self.over == "blocks":
            last = max(0, moment.probe.head.height - self._get_first_height(moment))
        else:
            last = (moment.probe.at_us - self._get_origin(moment)) // _SPANS_US[self.over]
        return list_samples(last, self._find_end(last))

    def _find_time(self, moment: Moment, x: int) -> TimeUs:
        origin_us = self._get_origin(moment)
        if self.over != "blocks":
            return TimeUs(origin_us + x * _SPANS_US[self.over])
        block = moment.probe.head.get_ancestor(self._get_first_height(moment) + x)
        return max(origin_us, block.published_us)

    def _recall(self, moment: Moment, at_us: TimeUs) -> float:
        return moment.remember(("trace", self.y, self.since, at_us), partial(self._measure, moment, at_us))

    def _measure(self, moment: Moment, at_us: TimeUs) -> float:
        since_us = min(at_us, moment.probe.since_us)
        return measure_number(self.y, moment.probe._replace(since_us=since_us, at_us=at_us))
