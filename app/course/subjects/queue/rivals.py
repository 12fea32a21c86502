"""A tip against rivals who haven't bid yet."""

from typing import Final

from app.course.subjects.queue._futures import LATER, Margin, build_unknown, fill_up, read_cases
from app.course.subjects.subject import Moment
from app.figures.futures import Future, Futures
from app.figures.model import Caption, Part, State
from app.figures.queue import QueueFigure

BLOCKS: Final = 6
EASING: Final = 0.85
"""What is left of the tip to beat after each block. It is invented."""
KEY: Final = (Part("key-outbid", "block full of higher tips", "broken"), Part("key-taken", "takes you", "holds"), LATER)


class Subject(Margin, frozen=True, kw_only=True):
    """The learner drags a tip. In each future, blocks leave the payment out until the rivals' tips fall below it.

    Tags: a future in which the next block takes the payment has `at-once`.
    """

    tips: str
    """For each future, the tip to beat in the next block: `"70 130 95"`. It falls by 15 % with each block."""

    def build(self, moment: Moment) -> QueueFigure:
        tip = self.read_choice(moment)
        rivals = read_cases("tips", self.tips)
        if moment.shows_outcome:
            rows = [_build_future(number, tip, rival) for number, rival in enumerate(rivals)]
            prompt = sum(tip > rival for rival in rivals)
            sentence = f"With a tip of {tip}, the very next block takes you in {prompt} of the {len(rows)} cases."
        else:
            rows = [build_unknown(number, BLOCKS, "rivals tip ?") for number in range(len(rivals))]
            sentence = f"You offer a tip of {tip}. The rivals bid after you."
        return self.build_figure(moment, Caption(sentence), Futures(rows=tuple(rows), key=KEY))


def _build_future(number: int, tip: int, rival: int) -> Future:
    outbid: list[State] = ["broken" for block in range(BLOCKS) if tip <= rival * EASING**block]
    blocks = fill_up([*outbid, "holds"], BLOCKS)
    if outbid:
        return Future(f"future-{number}", f"rivals tip {rival}", "broken", blocks)
    return Future(f"future-{number}", f"rivals tip {rival}", "holds", blocks, tags=("at-once",))
