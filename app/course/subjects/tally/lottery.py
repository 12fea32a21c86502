"""Turns to make a block, drawn by stake."""

from collections.abc import Iterator
from typing import Annotated

from msgspec import Meta

from app.base.formatting import plural
from app.course.measurements.weights import read_weights, share_turns
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._controls import build_slider
from app.figures.model import State
from app.figures.tally import Pile, Piles, Segment, TallyFigure


class Subject(BaseSubject, frozen=True):
    """The learner drags their stake, and sees how a lottery by stake shares out blocks on average.

    Tags: each pile has its number of `blocks=`.
    """

    drag: str
    """The input for the learner's stake."""
    others: str
    """The stakes of up to six other validators, such as `2 4 6 8`."""
    turns: Annotated[int, Meta(ge=1, le=100)] = 30
    """How many blocks are made."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.drag

    def build(self, moment: Moment) -> TallyFigure:
        gauge, drag = build_slider(moment, self.drag)
        stakes = read_weights(f"{moment.read_number(self.drag)} {self.others}")
        won = share_turns(stakes, self.turns if moment.shows_outcome else 0)
        you = next(iter(stakes))
        size = 1 / max(self.turns * 2 // 3, *won.values(), 1)
        piles = []
        for name, stake in stakes.items():
            state: State = "yours" if name == you else "plain"
            blocks = tuple(Segment(f"{name}-{number}", "", state, size, "") for number in range(won[name]))
            label = "You" if name == you else name
            piles.append(Pile(name, label, state, blocks, plural(stake, "coin"), tags=(f"blocks={won[name]}",)))
        sentence = f"You hold {stakes[you]} of the {sum(stakes.values())} staked coins."
        if moment.shows_outcome:
            sentence += f" You make about {won[you]} of every {self.turns} blocks."
        return TallyFigure(
            sentence=sentence,
            controls=(drag,),
            focus=drag.id,
            piles=Piles(f"Who makes {self.turns} blocks, on average", tuple(piles)),
            gauges=(gauge,),
        )
