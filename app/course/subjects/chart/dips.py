"""A margin of safety below a price, tried against many dips."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta

from app.course.conditions import evaluate, format_value
from app.course.lesson import Long, Short
from app.course.measurements.dips import DIPS, list_dips
from app.course.subjects.chart._scales import build_falling_drag, read_y_range
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.chart import Axis, ChartFigure, Point, Tick
from app.figures.limit import Limit, Stroke
from app.figures.model import State
from chain.randomness import draw

PAST: Final = 20
GAP: Final = 3
SLOTS: Final = 1 + PAST + GAP + DIPS
FIRST_COMING: Final = 1 + PAST + GAP
Amount = Annotated[float, Meta(ge=0, le=1e9)]


class Subject(BaseSubject, frozen=True, kw_only=True):
    """Strokes that show how far a value has dipped in 20 past cases. The learner drags a line below them, and then
    faces 50 more, of which the deepest are deeper than any before.

    Let the goal count with ``deeper_dips`` and ``unused_room``.

    Tags: the caption has `crossed=N` once the coming cases are shown.
    """

    label: Short
    """What the value is."""
    cases: Short
    """What a stroke stands for, as a plural: “weeks”."""
    y_range: tuple[Amount, Amount]
    """The lowest value on the vertical axis, and the one at which all dips start."""
    usual: Amount
    """Their average depth."""
    drag: str
    """The input that sets the line."""
    step: Annotated[int, Meta(ge=1)] = 1
    """By how much it moves."""
    line: Long
    """The line's value, as an expression that grows evenly with that number."""
    line_label: Short
    """What the line means, with measurements."""
    zone: Short
    """What happens below it."""
    is_pushed: bool = False
    """Whether an adversary pushes each case that stays above the line down to it."""
    says: Long
    """The caption, with measurements."""
    outcome: Long
    """The caption once the coming cases are shown."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.drag

    def build(self, moment: Moment) -> ChartFigure:
        _, high = self.y_range
        scale = read_y_range(self.y_range)
        drag = build_falling_drag(moment, self.drag, self.step)
        first, last, line = (self._find_line(moment, drag.stops[index]) for index in (0, -1, drag.value))
        strokes = [
            Stroke(slot / SLOTS, 1, scale.locate(high - depth), "faded")
            for slot, depth in enumerate(self._shuffle(moment, PAST), 1)
        ]
        for slot, depth in enumerate(self._shuffle(moment, DIPS) if moment.shows_outcome else (), FIRST_COMING):
            state: State = "broken" if depth > high - line else "holds"
            is_pushed = self.is_pushed and state == "holds"
            strokes.append(Stroke(slot / SLOTS, 1, scale.locate(high - depth), state, is_pushed))
        crossed = sum(stroke.state == "broken" for stroke in strokes)
        periods = (
            Tick(PAST / 2 / SLOTS, f"last {PAST}"),
            Tick((FIRST_COMING + DIPS / 2) / SLOTS, f"next {DIPS} {self.cases}"),
        )
        ticks = tuple(Tick(scale.locate(value), format_value(value)) for value in scale.list_round_values())
        label = moment.fill(self.line_label)
        return ChartFigure(
            sentence=moment.fill(self.outcome if moment.shows_outcome else self.says),
            tags=(f"crossed={crossed}",) if moment.shows_outcome else (),
            controls=(drag,),
            focus=drag.id,
            x_axis=Axis("", periods),
            y_axis=Axis(self.label, ticks),
            curve=(),
            point=Point(
                drag.id,
                label,
                "yours",
                x=(PAST + FIRST_COMING) / 2 / SLOTS,
                y=scale.locate(line),
                reading=format_value(line),
            ),
            limit=Limit(
                zone=self.zone,
                reach=(scale.locate(first), scale.locate(last)),
                strokes=tuple(strokes),
                unknown_from=1 if moment.shows_outcome else FIRST_COMING / SLOTS,
            ),
        )

    def _find_line(self, moment: Moment, entry: str) -> float:
        return float(evaluate(self.line, moment.start._replace(fields={self.drag: entry})))

    def _shuffle(self, moment: Moment, count: int) -> list[float]:
        depths = list_dips(self.usual, count)
        seed = moment.world.setup.seed
        return [
            depths[rank] for rank in sorted(range(count), key=lambda rank: draw(seed, "lesson", "dip", count, rank))
        ]
