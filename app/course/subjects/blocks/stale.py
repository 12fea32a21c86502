"""The blocks that a slow network wastes, on average."""

from collections.abc import Iterator
from typing import Final

from app.base.formatting import plural
from app.course.lesson import Long, Short
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import Banner, Block, BlocksFigure, Lane
from app.figures.model import State
from chain.errors import InvalidInput

FOUND: Final = 20
"""How many blocks the honest miners find."""


class Subject(BaseSubject, frozen=True, kw_only=True):
    """Twenty blocks, of which some lose against a rival of the same height. They are spread evenly, as an average.

    Tags: the caption has the number of `stale=` blocks that are drawn, and of `secret=` ones.
    """

    drag: str
    """The input on the scale below the lanes."""
    unit: str = ""
    """What follows its number."""
    stale: str
    """A measurement of the share that goes stale, up to a half."""
    is_guess: bool = False
    """Whether the input is the learner's guess of how many go stale. It is drawn until the commit."""
    share: str = ""
    """A measurement of the learner's share of all hash rate, if they mine in secret."""
    title: Short
    """What the banner says, with measurements."""
    note: str = ""
    """Its second part, likewise."""
    says: Long
    """The sentence, with measurements. It is left out while the outcome is hidden."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.drag

    def build(self, moment: Moment) -> BlocksFigure:
        ruler, drag = build_ruler(moment, self.drag, self.unit)
        is_guessing = self.is_guess and not moment.shows_outcome
        stale = moment.read_number(self.drag) if is_guessing else round(FOUND * moment.measure(self.stale))
        if not 0 <= stale <= FOUND // 2:
            raise InvalidInput("stale", self.stale, "a share from 0 to a half", is_key=True)
        kept = FOUND - stale
        rivalled = [number * kept // (stale + 1) for number in range(1, stale + 1)]
        lost: State = "pending" if is_guessing else "faded"
        lanes = [
            _build_lane("chain", "The honest chain", "holds", list(range(kept))),
            _build_lane("stale", "Stale, you guess" if is_guessing else "Stale", lost, rivalled),
        ]
        tags = [f"stale={stale}"]
        if self.share:
            share = moment.measure(self.share)
            secret = min(FOUND, round(FOUND * share / (1 - share)))
            lanes.append(_build_lane("secret", "Your secret chain", "yours", list(range(secret))))
            tags.append(f"secret={secret}")
        guess = f"You expect {stale} of every {FOUND} blocks to go stale."
        return BlocksFigure(
            sentence=guess if is_guessing else moment.fill(self.says),
            tags=tuple(tags),
            controls=(drag,),
            focus=drag.id,
            lanes=tuple(lanes),
            columns=FOUND,
            banner=Banner("banner", moment.fill(self.title), "plain", moment.fill(self.note)),
            ruler=ruler,
        )


def _build_lane(name: str, label: str, state: State, columns: list[int]) -> Lane:
    blocks = tuple(Block(f"{name}-{index}", "", state, column) for index, column in enumerate(columns))
    return Lane(name, label, state, blocks, plural(len(blocks), "block"), is_secret=state == "yours")
