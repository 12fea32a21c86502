"""Two camps of miners who disagree about some blocks, at their average pace."""

from collections.abc import Iterator
from math import inf
from typing import Annotated, Final, Literal

from msgspec import Meta, Struct
from msgspec.structs import replace

from app.base.formatting import plural
from app.course.lesson import Long, Short
from app.course.subjects.blocks._picking import offer_lanes
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import SMALL_SIZE, Banner, Block, BlocksFigure, Lane
from app.figures.model import State
from chain.errors import InvalidInput

Words = Annotated[str, Meta(max_length=400)]
Outcome = Literal["unknown", "only-strict", "only-tolerant", "both"]
_TITLES: Final[dict[Outcome, str]] = {
    "unknown": "What happens next?",
    "only-strict": "One chain remains",
    "only-tolerant": "One chain remains",
    "both": "Two chains go on",
}


class Camp(Struct, frozen=True, forbid_unknown_fields=True):
    """Miners with the same rules."""

    name: Short
    """The heading of their lane, with measurements."""
    rate: Long
    """Their hash rate in any unit, as an expression."""
    is_yours: bool = False
    """Whether their blocks are amber."""


class Subject(BaseSubject, frozen=True):
    """A disputed block. Tolerant miners build on it, and strict ones reject it: censorship, or a soft or hard fork.

    Each camp finds blocks at its average pace, without luck. The strict chain is valid for all, so the tolerant miners
    drop theirs if it grows faster. Avoid equal rates, which settle nothing.

    Tags: the caption has `only-strict`, `only-tolerant` or `both`: the chains that last.
    """

    tolerant: Camp
    """Those who accept both chains. Theirs is the first lane."""
    strict: Camp
    """Those who accept only their own."""
    mark: Annotated[str, Meta(min_length=1, max_length=1)]
    """The character on a disputed block."""
    legend: Short
    """Follows that character in the banner: “pays Omar”."""
    says: Long
    """The sentence while the outcome is hidden."""
    says_if_dropped: Words = ""
    """The sentence if the tolerant chain is dropped."""
    says_if_kept: Words = ""
    """The sentence if both chains go on."""
    is_about_size: bool = False
    """Whether all blocks of the tolerant miners are disputed for their size, and drawn larger."""
    lead: Annotated[int, Meta(ge=1, le=10)] = 1
    """The blocks that the tolerant chain has already."""
    blocks: Annotated[int, Meta(ge=5, le=41)] = 13
    """The blocks that both camps find together, the last of those included. An odd number can't give a tie."""
    drag: str = ""
    """The input on the scale below the lanes."""
    unit: Annotated[str, Meta(max_length=20)] = ""
    """Follows the number on that scale."""
    pick: str = ""
    """An input with a choice for each lane."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.drag, self.pick))

    def build(self, moment: Moment) -> BlocksFigure:
        tolerant, strict = (_measure_rate(moment, camp) for camp in (self.tolerant, self.strict))
        if not tolerant:
            raise InvalidInput("rate", self.tolerant.rate, "a hash rate above 0 for the tolerant miners")
        outcome = _foresee(tolerant, strict) if moment.shows_outcome else "unknown"
        strict_count = round(self.blocks * strict / (tolerant + strict))
        figure = BlocksFigure(
            sentence=moment.fill(self._choose_sentence(outcome)),
            tags=() if outcome == "unknown" else (outcome,),
            lanes=(
                self._build_tolerant(moment, outcome, self.blocks - strict_count),
                self._build_strict(moment, outcome, strict_count),
            ),
            columns=self.lead + self.blocks,
            banner=Banner("banner", _TITLES[outcome], "plain", f"{self.mark} {self.legend}"),
        )
        if self.drag:
            ruler, drag = build_ruler(moment, self.drag, self.unit)
            figure = replace(figure, ruler=ruler, controls=(drag,), focus=drag.id)
        return offer_lanes(moment, self.pick, figure)

    def _choose_sentence(self, outcome: Outcome) -> str:
        return {
            "unknown": self.says,
            "only-strict": self.says_if_dropped or "The lower chain grows faster, so everyone switches to it.",
            "only-tolerant": "Nobody mines the lower chain, so only the upper one goes on.",
            "both": self.says_if_kept or "The upper chain stays ahead, but the other miners never accept it.",
        }[outcome]

    def _build_tolerant(self, moment: Moment, outcome: Outcome, found: int) -> Lane:
        is_dropped = outcome == "only-strict"
        state: State = "faded" if is_dropped else _get_state(self.tolerant)
        count = self.lead + (0 if outcome == "unknown" else max(0, found - 1))
        blocks = [Block("shared", "", "plain", 0, size=self._small_size)]
        for column in range(1, count + 1):
            mark = self.mark if column == 1 or self.is_about_size else ""
            blocks.append(Block(f"tolerant-{column}", "", state, column, mark))
        note = f"{count} dropped" if is_dropped else plural(count, "block")
        if outcome == "unknown":
            blocks.append(Block("tolerant-next", "", "pending", count + 1, "?"))
            note = ""
        return Lane("tolerant", moment.fill(self.tolerant.name), state, tuple(blocks), note)

    def _build_strict(self, moment: Moment, outcome: Outcome, found: int) -> Lane:
        state = _get_state(self.strict)
        size = self._small_size
        blocks = [Block(f"strict-{column}", "", state, column, size=size) for column in range(1, found + 1)]
        note = plural(found, "block")
        if outcome == "unknown":
            blocks = [Block("strict-next", "", "pending", 1, "?", size=size)]
            note = ""
        limit = size if self.is_about_size else None
        return Lane("strict", moment.fill(self.strict.name), state, tuple(blocks), note, limit=limit)

    @property
    def _small_size(self) -> float:
        return SMALL_SIZE if self.is_about_size else 1


def _foresee(tolerant: float, strict: float) -> Outcome:
    if not strict:
        return "only-tolerant"
    return "only-strict" if strict > tolerant else "both"


def _get_state(camp: Camp) -> State:
    return "yours" if camp.is_yours else "holds"


def _measure_rate(moment: Moment, camp: Camp) -> float:
    rate = moment.measure(camp.rate)
    if not (isinstance(rate, int | float) and 0 <= rate < inf):
        raise InvalidInput("rate", camp.rate, "an expression that gives a number from 0 up")
    return rate
