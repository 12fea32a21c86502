"""A fee cap against a base fee that rises for nobody knows how long."""

from typing import Annotated, Final

from msgspec import Meta

from app.course.subjects.queue._futures import LATER, Margin, build_unknown, fill_up, read_cases
from app.course.subjects.subject import Moment
from app.figures.futures import Future, Futures
from app.figures.model import Caption, Part, State
from app.figures.queue import QueueFigure

BLOCKS: Final = 10
RISE: Final = 8
"""A full block raises the base fee by one part in so many (EIP-1559)."""
KEY: Final = (
    Part("key-full", "full of higher tips", "broken"),
    Part("key-taken", "takes you", "holds"),
    LATER,
    Part("key-dear", "above your cap", "faded"),
)


class Subject(Margin, frozen=True, kw_only=True):
    """The learner drags a fee cap. In each future, a rush of full blocks raises the base fee before there is room.

    The blocks after the rush are half full, so the base fee stays where it is.

    Tags: each future has `stuck`, or what was `paid=` per gas.
    """

    base_fee: Annotated[int, Meta(ge=1)]
    """That of the next block."""
    tip: Annotated[int, Meta(ge=0)]
    """The learner's."""
    rushes: str
    """For each future, how many blocks are full of higher tips: `"0 2 5"`."""

    def build(self, moment: Moment) -> QueueFigure:
        cap = self.read_choice(moment)
        rushes = read_cases("rushes", self.rushes)
        if moment.shows_outcome:
            rows = [self._build_future(number, cap, rush) for number, rush in enumerate(rushes)]
            taken = sum(row.state == "holds" for row in rows)
            sentence = f"With a cap of {cap}, a block takes you in {taken} of the {len(rows)} cases."
        else:
            rows = [build_unknown(number, BLOCKS, "you pay ?") for number in range(len(rushes))]
            sentence = f"Your cap is {cap}."
        return self.build_figure(moment, Caption(sentence), Futures(rows=tuple(rows), key=KEY))

    def _build_future(self, number: int, cap: int, rush: int) -> Future:
        full: list[State] = ["broken"] * rush
        base_fee = self.base_fee
        for _ in full:
            base_fee += base_fee // RISE
        if base_fee > cap:
            return Future(f"future-{number}", "stuck", "broken", fill_up(full, BLOCKS, "faded"), tags=("stuck",))
        paid = min(cap, base_fee + self.tip)
        blocks = fill_up([*full, "holds"], BLOCKS)
        return Future(f"future-{number}", f"you pay {paid}", "holds", blocks, tags=(f"paid={paid}",))
