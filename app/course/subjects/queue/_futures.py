"""What the queues share in which one choice faces several futures."""

from collections.abc import Iterator
from typing import Annotated, Final

from msgspec import Meta

from app.course.lesson import Short
from app.course.playgrounds.exercises import read_numbers
from app.course.subjects.queue._controls import build_drag
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.futures import MAX_FUTURES, Future, Futures
from app.figures.model import Caption, Part, State
from app.figures.queue import QueueFigure
from app.figures.ruler import Ruler
from chain.errors import InvalidInput

LATER: Final = Part("key-later", "later", "plain")
"""The key to the blocks after the one that takes the transaction."""


class Margin(BaseSubject, frozen=True, kw_only=True):
    """The fields of such a figure."""

    drag: str
    """The input for the learner's choice."""
    step: Annotated[int, Meta(ge=1)] = 1
    """By how much it moves."""
    title: Short
    """What the rows are."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.drag

    def read_choice(self, moment: Moment) -> int:
        """Return the number that the learner has dragged to."""
        return moment.read_number(self.drag, moment.get_input(self.drag).min)

    def build_figure(self, moment: Moment, caption: Caption, futures: Futures) -> QueueFigure:
        """Return the futures above a ruler."""
        drag = build_drag(moment, self.drag, self.step)
        return QueueFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            controls=(drag,),
            focus=drag.id,
            box=Part("futures", self.title, "plain"),
            ruler=Ruler(drag.id, drag.label, "yours", drag.text, position=drag.value, stops=len(drag.stops)),
            futures=futures,
        )


def read_cases(key: str, text: str) -> list[int]:
    """Return the number that a lesson gives for each future. Raises InvalidInput."""
    cases = list(read_numbers(text))
    if not 0 < len(cases) <= MAX_FUTURES:
        raise InvalidInput(key, text, f"1 to {MAX_FUTURES} whole numbers", is_key=True)
    return cases


def fill_up(blocks: list[State], columns: int, rest: State = "plain") -> tuple[State, ...]:
    """Return exactly so many blocks."""
    return (*blocks, *[rest] * columns)[:columns]


def build_unknown(number: int, columns: int, label: str, known: int = 0) -> Future:
    """Return a future that a prediction hides, apart from the blocks before the transaction is sent."""
    return Future(f"future-{number}", label, "pending", fill_up(["yours"] * known, columns, "pending"))
