"""Closing a channel before its deadline, when blocks may be full."""

from typing import Annotated, Final

from msgspec import Meta

from app.base.formatting import plural
from app.course.subjects.queue._futures import LATER, Margin, build_unknown, fill_up, read_cases
from app.course.subjects.subject import Moment
from app.figures.futures import Future, Futures
from app.figures.model import Caption, Part, State
from app.figures.queue import QueueFigure

KEY: Final = (
    Part("key-selling", "you earn a coin", "yours"),
    Part("key-jammed", "jammed", "broken"),
    Part("key-taken", "takes your closing", "holds"),
    LATER,
    Part("key-late", "too late", "faded"),
)


class Subject(Margin, frozen=True, kw_only=True):
    """A payee earns a coin in each block, and drags to the one after which the closing is sent. Then a jam begins.

    Tags: each future has `paid` or `late`.
    """

    blocks: Annotated[int, Meta(ge=2, le=18)]
    """How many come before the deadline."""
    jams: str
    """For each future, how many blocks leave the closing out: `"0 2 5"`."""

    def build(self, moment: Moment) -> QueueFigure:
        sent = self.read_choice(moment)
        jams = read_cases("jams", self.jams)
        if moment.shows_outcome:
            rows = [self._build_future(number, sent, jam) for number, jam in enumerate(jams)]
            paid = sum(row.state == "holds" for row in rows)
            sentence = f"In {paid} of the {len(rows)} cases, a block takes your closing before the deadline."
        else:
            rows = [build_unknown(number, self.blocks + 1, "paid or lost?", sent) for number in range(len(jams))]
            sentence = f"You earn {plural(sent, 'coin')}, and leave {plural(self.blocks - sent, 'block')} for closing."
        futures = Futures(rows=tuple(rows), key=KEY, deadline=self.blocks, deadline_label="Deadline")
        return self.build_figure(moment, Caption(sentence), futures)

    def _build_future(self, number: int, sent: int, jam: int) -> Future:
        blocks: list[State] = ["yours"] * sent
        blocks += ["broken"] * jam
        if len(blocks) >= self.blocks:
            late = fill_up(blocks[: self.blocks], self.blocks + 1, "faded")
            return Future(f"future-{number}", f"{sent} coins lost", "broken", late, tags=("late",))
        timely = (*fill_up([*blocks, "holds"], self.blocks), *fill_up([], 1, "faded"))
        return Future(f"future-{number}", f"{sent} coins paid", "holds", timely, tags=("paid",))
