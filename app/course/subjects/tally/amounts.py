"""A tally of an author's expressions."""

from collections.abc import Iterator
from dataclasses import replace
from math import ceil
from typing import Annotated, Final, Literal

from msgspec import Meta, Struct

from app.base.formatting import format_count
from app.course.conditions import format_value
from app.course.lesson import Long, Short
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_slider, find_focus
from app.figures.model import State
from app.figures.tally import Column, Line, Segment, TallyFigure
from chain.errors import InvalidInput

MAX_PIECES: Final = 48
"""A column with more is drawn as one."""
LIMIT: Final = 1e30
ROUNDING: Final = 1e-9
"""Of a piece. A smaller rest comes from dividing floats."""
_STATES: Final[dict[str, State]] = {"plain": "plain", "yours": "yours", "hostile": "broken"}
Words = Annotated[str, Meta(max_length=400)]


class Amount(Struct, frozen=True, forbid_unknown_fields=True, rename={"role": "is"}):
    """A column."""

    label: Long
    """What it measures, with measurements."""
    total: Long
    """Its amount, as an expression."""
    full: Long
    """The amount that fills it, likewise."""
    unit: Annotated[str, Meta(max_length=12)] = ""
    """Follows the amount."""
    measured: Words = ""
    """Takes the place of `total` once the entries are committed, such as `energy_kwh`."""
    piece: Words = ""
    """The size of the equal pieces that it is cut into, as an expression."""
    piece_label: Annotated[str, Meta(max_length=20)] = ""
    """What each piece is called."""
    lost: Words = ""
    """A further amount that doesn't count, as an expression. It is faded."""
    lost_label: Annotated[str, Meta(max_length=20)] = "lost"
    """What that is called."""
    note: Words = ""
    """What stands beside it, with measurements; by default, the amount."""
    role: Literal["plain", "yours", "hostile"] = "plain"
    """Or `yours`, or `hostile`."""


class Subject(BaseSubject, frozen=True):
    """One or two amounts against a line, which follow the learner's sliders. Each can be cut into equal pieces.

    In texts, `field('first')` and `field('second')` are the columns' amounts.
    """

    columns: Annotated[tuple[Amount, ...], Meta(min_length=1, max_length=2)]
    """One or two."""
    line: Long
    """Where the line is on the scale of the last column, as an expression."""
    line_label: Short
    """What it is called."""
    says: Long
    """The sentence, with measurements."""
    says_afterwards: Words = ""
    """Another sentence, once the entries are committed."""
    drag: Annotated[tuple[str, ...], Meta(max_length=3)] = ()
    """The keys of the inputs that get a slider."""

    def iter_inputs(self) -> Iterator[str]:
        yield from self.drag

    def build(self, moment: Moment) -> TallyFigure:
        sliders = [build_slider(moment, key) for key in self.drag]
        controls = tuple(drag for _, drag in sliders)
        totals = [_measure_total(moment, amount) for amount in self.columns]
        texts = dict(zip(("first", "second"), map(_format, totals), strict=False))
        moment = replace(moment, probe=moment.probe._replace(fields={**moment.probe.fields, **texts}))
        columns = (
            _build_column(moment, amount, totals[index], f"amount-{index}") for index, amount in enumerate(self.columns)
        )
        says = self.says if moment.is_open else self.says_afterwards or self.says
        entered = " ".join(f"{drag.label}: {drag.text}." for drag in controls)
        position = _measure(moment, "line", self.line) / _measure_size(moment, "full", self.columns[-1].full)
        return TallyFigure(
            sentence=moment.fill(says) if moment.shows_outcome else entered,
            controls=controls,
            focus=find_focus(moment, "", controls),
            columns=tuple(columns),
            line=Line(min(1, position), self.line_label),
            gauges=tuple(gauge for gauge, _ in sliders),
        )


def _measure_total(moment: Moment, amount: Amount) -> float:
    if amount.measured and not moment.is_open:
        return _measure(moment, "measured", amount.measured)
    return _measure(moment, "total", amount.total)


def _build_column(moment: Moment, amount: Amount, total: float, column: str) -> Column:
    label = moment.fill(amount.label)
    if not moment.shows_outcome:
        return Column(column, label, "pending", "?", ())
    note = moment.fill(amount.note) or f"{_format(total)} {amount.unit}".strip()
    return Column(column, label, "plain", note, tuple(_iter_segments(moment, amount, total, column)))


def _iter_segments(moment: Moment, amount: Amount, total: float, column: str) -> Iterator[Segment]:
    """Yield the pieces, and then what is lost. Whatever goes beyond the column's end is cut off."""
    full = _measure_size(moment, "full", amount.full)
    pieces = _cut(total, _measure_size(moment, "piece", amount.piece)) if amount.piece else [total]
    parts = [(str(index), amount.piece_label, _STATES[amount.role], size) for index, size in enumerate(pieces)]
    if amount.lost:
        parts.append(("lost", amount.lost_label, "faded", _measure(moment, "lost", amount.lost)))
    room = full
    for key, label, state, size in parts:
        if min(size, room) > 0:
            yield Segment(f"{column}-{key}", label, state, min(size, room) / full, _format(size))
        room -= size


def _cut(total: float, piece: float) -> list[float]:
    """Return pieces that add up to a total. The last may be smaller."""
    if total / piece > MAX_PIECES:
        return [total]
    return [min(piece, total - index * piece) for index in range(ceil(total / piece - ROUNDING))]


def _measure(moment: Moment, key: str, expression: str) -> float:
    value = moment.measure(expression)
    if not (isinstance(value, int | float) and 0 <= value <= LIMIT):
        raise InvalidInput(key, expression, "an expression that gives a number from 0 up", is_key=True)
    return float(value)


def _measure_size(moment: Moment, key: str, expression: str) -> float:
    size = _measure(moment, key, expression)
    if not size:
        raise InvalidInput(key, expression, "an expression that gives a number above 0", is_key=True)
    return size


def _format(amount: float) -> str:
    return format_count(round(amount)) if amount >= 1000 else format_value(amount)
