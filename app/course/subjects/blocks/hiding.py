"""What becomes of the same work if a pool publishes its blocks, or hides them."""

from collections.abc import Iterator
from typing import Final

from msgspec.structs import replace

from app.course.lesson import Long
from app.course.subjects.blocks._picking import offer_lanes
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import SMALL_SIZE, Banner, Block, BlocksFigure, Lane
from app.figures.model import State
from chain.errors import InvalidInput
from chain.theory.selfish_mining import compute_growth, compute_revenue_share

BLOCKS: Final = 60


class Subject(BaseSubject, frozen=True):
    """The chain that honest and selfish mining give in the same time, by the formula of Eyal and Sirer.

    Nobody joins the pool in a tie. Each lane is sorted: the pool's blocks, the others', and the stale ones.

    Tags: the lanes `honest`, `hiding` and `adjusted` have the pool's `rewards=`.
    """

    percent: Long
    """The pool's share of the hash rate, below 50, as an expression."""
    adjusts: bool = False
    """Whether a third lane shows hiding once the difficulty has adjusted."""
    drag: str = ""
    """The input on the scale below the lanes, in per cent."""
    pick: str = ""
    """An input with a choice for each lane."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.drag, self.pick))

    def build(self, moment: Moment) -> BlocksFigure:
        percent = moment.measure(self.percent)
        if not (isinstance(percent, int) and 0 < percent < 50):
            raise InvalidInput("percent", self.percent, "an expression that gives a whole number from 1 to 49")
        share = percent / 100
        hidden_share = compute_revenue_share(share, 0)
        hiding = "Hiding, old difficulty" if self.adjusts else "Hiding"
        lanes = [
            _build_lane("honest", "Publishing at once", share, 1),
            _build_lane("hiding", hiding, hidden_share, compute_growth(share)),
        ]
        if self.adjusts:
            lanes.append(_build_lane("adjusted", "Hiding, lower difficulty", hidden_share, 1))
        change = "raises" if hidden_share > share else "lowers"
        sentence = f"Hiding {change} your share of the chain from {percent} % to about {100 * hidden_share:.0f} %."
        if not moment.shows_outcome:
            lanes = [lanes[0], *map(_cover, lanes[1:])]
            sentence = f"Your pool has {percent} % of the hash rate. Each row covers the same time."
        figure = BlocksFigure(
            sentence=sentence,
            lanes=tuple(lanes),
            columns=BLOCKS,
            banner=Banner("banner", "Tall blocks are yours", "plain", "grey ones are stale"),
        )
        if self.drag:
            ruler, drag = build_ruler(moment, self.drag, "%")
            figure = replace(figure, ruler=ruler, controls=(drag,), focus=drag.id)
        return offer_lanes(moment, self.pick, figure)


def _build_lane(name: str, label: str, share: float, growth: float) -> Lane:
    kept = round(BLOCKS * growth)
    own = round(BLOCKS * growth * share)
    states: list[State] = ["yours"] * own
    states += ["holds"] * (kept - own)
    states += ["faded"] * (BLOCKS - kept)
    blocks = (
        Block(f"{name}-{column}", "", state, column, size=1 if state == "yours" else SMALL_SIZE)
        for column, state in enumerate(states)
    )
    note = f"yours: {own} of {kept}"
    return Lane(name, label, "plain", tuple(blocks), note, is_apart=True, tags=(f"rewards={own}",))


def _cover(lane: Lane) -> Lane:
    blocks = (replace(block, state="pending", size=SMALL_SIZE) for block in lane.blocks)
    return replace(lane, blocks=tuple(blocks), note="yours: ?", tags=())
