"""A chart of which only the beginning is known."""

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from app.course.conditions import fill_template
from app.course.lesson import Long, Short
from app.course.probe import Probe
from app.course.subjects.chart._scales import Scale, list_even_stops, locate_among
from app.course.subjects.chart._trace import Coordinates, Trace, list_samples, measure_number
from app.course.subjects.subject import Moment
from app.figures.chart import ChartFigure, Guide
from app.figures.model import Drag, State
from app.figures.ruler import Ruler
from chain.errors import InvalidInput

_STATES: Final[dict[str, State]] = {"refused": "broken", "done": "holds"}


class Subject(Trace, frozen=True, kw_only=True):
    """The beginning of a curve. The learner drags a line to where it will end, and then sees the rest."""

    y: Long
    """The value, as an expression in which ``number('x')`` is the place on the horizontal axis."""
    x_label: Short
    """What that axis counts."""
    known: Long
    """Up to where the curve is shown at first, as an expression."""
    drag: str
    """The input for the line, whose range the vertical axis takes."""
    says: Long
    """The sentence, in which ``number('x')`` is the end of what is shown."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.drag

    def build(self, moment: Moment) -> ChartFigure:
        field = moment.get_input(self.drag)
        if field.choices or field.letters or not 0 <= field.min < field.max:
            raise InvalidInput(
                "drag", self.drag, "an input for a number from 0 up, with more than one value", is_key=True
            )
        last = self.until
        if moment.phase == "trying":
            last = max(0, min(last, round(measure_number(self.known, moment.start))))
        points = moment.remember(("guess", self, last), lambda: self._list_points(moment, last))
        scale = Scale(field.min, field.max, is_logarithmic=False)
        sentence = fill_template(self.says, _probe_at(moment, last))
        guess = moment.read_number(self.drag, field.min)
        text = self.format(guess)
        stops = list_even_stops(field.min, field.max)
        most = len(stops) - 1
        index = round(locate_among(stops, guess) * most)
        drag = Drag(
            id=self.drag,
            label=field.label,
            key=self.drag,
            value=index,
            least=0,
            most=most,
            text=text,
            stops=tuple(map(str, stops)),
        )
        state = _STATES.get(moment.phase, "yours")
        return replace(
            self.plot(points, self.x_label, self.until, scale, sentence),
            controls=(drag,),
            focus=drag.id,
            guides=(Guide("guess", field.label, state, scale.locate(guess), is_labelled_left=True),),
            ruler=Ruler(drag.id, field.label, "yours", text, position=index, stops=len(stops)),
        )

    def _list_points(self, moment: Moment, last: int) -> list[Coordinates]:
        return [(x, measure_number(self.y, _probe_at(moment, x))) for x in list_samples(last, self.until)]


def _probe_at(moment: Moment, x: int) -> Probe:
    return moment.start._replace(fields={**moment.probe.fields, "x": str(x)})
