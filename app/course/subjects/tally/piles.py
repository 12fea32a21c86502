"""Piles that a lesson makes up, such as the servers of several networks."""

from collections.abc import Iterator, Sequence
from typing import Annotated, Final

from msgspec import Meta, Struct

from app.course.lesson import Long, Short
from app.course.subjects.comparing import Comparison, Words
from app.course.subjects.subject import Moment
from app.course.subjects.tally._controls import TOUCHED, build_picks, build_slider
from app.figures.model import Pick, State
from app.figures.tally import Member, Pile, Piles, Segment, TallyFigure
from chain.errors import InvalidInput

MAX_PIECES: Final = 30
PICKED: Final = "◆"


class Layer(Struct, frozen=True, forbid_unknown_fields=True):
    """A kind of thing in the piles."""

    label: Annotated[str, Meta(max_length=20)]
    state: State = "plain"


class Case(Struct, frozen=True, forbid_unknown_fields=True):
    """A pile."""

    name: Short
    amounts: Long
    note: Words = ""
    then: Words = ""


class Subject(Comparison, frozen=True, kw_only=True):
    """Up to seven piles of the same kinds of things. The learner picks piles, drags numbers, or chooses a card.

    It needs nothing from the run. Only `singles_out`, `outcome` and a pile's `then` wait for the outcome.

    Tags: a pile has its name.
    """

    title: Short
    """What the piles are."""
    layers: Annotated[tuple[Layer, ...], Meta(min_length=1, max_length=6)]
    """The kinds of things, from the foot up. Each has a `label` of one short word, and perhaps a `state`."""
    piles: Annotated[tuple[Case, ...], Meta(min_length=1, max_length=7)]
    """Each has a `name`, and `amounts` with a whole number for each layer, as in `"5 0 2"`. It may have a `note` of up
    to eleven letters, and other amounts for the outcome in `then`. All but the name may contain measurements."""
    has_pieces: bool = False
    """Whether each thing is drawn alone, instead of a layer with its number."""
    drag: Annotated[tuple[str, ...], Meta(max_length=2)] = ()
    """The inputs that get a slider."""
    cards: str = ""
    """An input whose choices are cards below the piles."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, self.cards, *self.drag))

    def build(self, moment: Moment) -> TallyFigure:
        amounts = {case.name: self._read_amounts(moment, case) for case in self.piles}
        full = max(1, *map(sum, amounts.values()))
        piles = [self._build_pile(moment, case, amounts[case.name], full) for case in self.piles]
        labels = {case.name: self._spell_out(moment, case, amounts[case.name]) for case in self.piles}
        cards = build_picks(moment, self.cards, moment.get_input(self.cards).labels) if self.cards else []
        sliders = [build_slider(moment, key) for key in self.drag]
        controls = (*self.list_picks(moment, labels), *cards, *(drag for _, drag in sliders))
        return TallyFigure(
            sentence=self.describe(moment),
            controls=controls,
            focus=moment.entries.get(TOUCHED) or next((control.id for control in controls), ""),
            piles=Piles(self.title, tuple(piles)),
            members=tuple(map(_build_card, cards)),
            gauges=tuple(gauge for gauge, _ in sliders),
        )

    def _read_amounts(self, moment: Moment, case: Case) -> list[int]:
        words = moment.fill(case.then if case.then and moment.shows_outcome else case.amounts).split()
        if len(words) != len(self.layers) or not all(word.isdecimal() for word in words):
            raise InvalidInput("amounts", " ".join(words), f"{len(self.layers)} whole numbers, one for each layer")
        amounts = [int(word) for word in words]
        if self.has_pieces and sum(amounts) > MAX_PIECES:
            raise InvalidInput("amounts", " ".join(words), f"up to {MAX_PIECES} pieces in a pile")
        return amounts

    def _build_pile(self, moment: Moment, case: Case, amounts: Sequence[int], full: int) -> Pile:
        label = f"{PICKED} {case.name}" if self.is_picked(moment, case.name) else case.name
        return Pile(
            id=self.identify(case.name),
            label=label,
            state=self.find_state(moment, case.name),
            segments=tuple(self._iter_segments(case.name, amounts, full)),
            note=moment.fill(case.note),
            tags=(case.name,),
        )

    def _iter_segments(self, name: str, amounts: Sequence[int], full: int) -> Iterator[Segment]:
        for index, (layer, amount) in enumerate(zip(self.layers, amounts, strict=True)):
            if self.has_pieces:
                for piece in range(amount):
                    yield Segment(f"{name}-{index}-{piece}", layer.label, layer.state, 1 / full, "")
            elif amount:
                yield Segment(f"{name}-{index}", layer.label, layer.state, amount / full, str(amount))

    def _spell_out(self, moment: Moment, case: Case, amounts: Sequence[int]) -> str:
        """Return all that a pile shows, for somebody who can't see it."""
        layers = (
            f"{layer.label} {amount}".strip() for layer, amount in zip(self.layers, amounts, strict=True) if amount
        )
        return ", ".join(filter(None, (case.name, *layers, moment.fill(case.note))))


def _build_card(pick: Pick) -> Member:
    if pick.is_on:
        return Member(pick.id, pick.label, "yours", 1, unit="", note="chosen")
    return Member(pick.id, pick.label, "plain", 1, unit="", note="")
