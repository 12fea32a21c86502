"""A function that a lesson makes up, two of whose lines the learner swaps."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta, Struct

from app.course.lesson import Long, Short
from app.course.measurements.orders import swap_words
from app.course.subjects.code._listing import INDENT
from app.course.subjects.picking import list_picked, toggle_with_room
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.code import CodeFigure, CodeLine, Passage
from app.figures.model import COMMIT, Pick, State
from app.views.contracts.function_calls import split_tokens
from chain.errors import InvalidInput

PAIR: Final = 2
PICKED: Final = "◆"


class Change(Struct, frozen=True, forbid_unknown_fields=True):
    """What stands beside a line as its outcome."""

    when: Long
    note: Short
    state: State


class Line(Struct, frozen=True, forbid_unknown_fields=True):
    """A line of the function's body."""

    source: Short
    then: tuple[Change, ...] = ()


class Subject(BaseSubject, frozen=True):
    """The lines of one function, of which the learner picks two that then change places. Nothing is compiled or run:
    the measurement `in_order` judges the same swap.

    Tags: a line has its key.
    """

    heading: Short
    """The function's first line."""
    order: Long
    """The keys of its lines before the swap, separated by spaces."""
    pick: str
    """An input for two of these keys. The labels of its choices say what the lines mean."""
    lines: Annotated[dict[str, Line], Meta(min_length=2, max_length=7)]
    """By their keys. Each has its `source`, and perhaps outcomes, of which the first that holds is shown:
    `then = [{ when = "CONDITION", state = "broken", note = "too late" }]`."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> CodeFigure:
        asked = moment.get_input(self.pick)
        if asked.most != PAIR or not sorted(asked.choices) == sorted(self.lines) == sorted(self.order.split()):
            raise InvalidInput("pick", self.pick, f"an input for two of the lines {self.order}", is_key=True)
        picked = list_picked(moment, self.pick)
        keys = swap_words(self.order, " ".join(picked))
        picks = tuple(
            Pick(
                id=key,
                label=f"{asked.label}: {asked.labels[key]}",
                sets={self.pick: " ".join(toggle_with_room(asked, picked, key))},
                is_on=key in picked,
            )
            for key in keys
        )
        passages = (
            Passage(key, PICKED, "yours", row, 1) if key in picked else Passage(key, "", "plain", row, 1)
            for row, key in enumerate(keys)
        )
        is_swapped = len(picked) == PAIR
        return CodeFigure(
            sentence="The marked lines have changed places." if is_swapped else "The lines run from top to bottom.",
            controls=picks,
            focus=COMMIT if is_swapped else picks[0].id,
            heading=split_tokens(self.heading),
            lines=tuple(self._build_line(moment, key, asked.labels[key], is_swapped=is_swapped) for key in keys),
            passages=tuple(passages),
        )

    def _build_line(self, moment: Moment, key: str, meaning: str, *, is_swapped: bool) -> CodeLine:
        line = self.lines[key]
        outcomes = line.then if is_swapped and moment.shows_outcome else ()
        shown = next((change for change in outcomes if moment.measure(change.when)), Change("True", meaning, "plain"))
        source = f"{INDENT}{line.source}"
        return CodeLine(f"line {key}", source, shown.state, split_tokens(source), shown.note, tags=(key,))
