"""A token's table of balances, and each holder's share of the supply."""

from collections.abc import Iterator
from typing import Annotated

from msgspec import Meta

from app.course.subjects.picking import list_picked
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tally._balances import MAX_HOLDERS, Balances, Book, format_holder
from app.course.subjects.tally._controls import build_picks, build_slider, find_focus
from app.figures.model import State
from app.figures.tally import Column, Line, Member, Segment, TallyFigure
from app.run.actions.accounts import LEARNER
from chain.contracts.evm.message import Message
from chain.errors import InvalidInput


class Subject(BaseSubject, frozen=True):
    """Who has how many of a token, and what share of all that is, before and after the step.

    The learner picks a holder or drags a number. The balances are the contract's own answers.
    """

    token: str
    """Its symbol or contract, as in actions."""
    holders: Annotated[tuple[str, ...], Meta(min_length=1, max_length=MAX_HOLDERS)]
    """Up to five accounts, including `you`. Any others are added up."""
    rival: str = ""
    """A holder who is red, and is stacked against the line instead of the learner."""
    line: Annotated[int, Meta(ge=1, le=100)] = 50
    """Where the line is, in per cent of the supply."""
    line_label: Annotated[str, Meta(max_length=20)] = "half"
    """What it means."""
    pick: str = ""
    """An input whose choices have holders as their keys."""
    drag: str = ""
    """An input on a slider."""
    preview: str = ""
    """A function of the token. Until the commit, the step's calls of it are tried on a copy."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, self.drag))

    def build(self, moment: Moment) -> TallyFigure:
        self._check(moment)
        before = self._book.read(moment, moment.start)
        calls = self._list_previewed(moment)
        after = self._book.read(moment, moment.probe, calls)
        labels = moment.get_input(self.pick).labels if self.pick else {}
        sliders = [build_slider(moment, self.drag)] if self.drag else []
        controls = (*(build_picks(moment, self.pick, labels) if self.pick else ()), *(drag for _, drag in sliders))
        return TallyFigure(
            sentence=self._describe(before, after, is_preview=bool(calls)),
            controls=controls,
            focus=find_focus(moment, self.pick, controls),
            columns=(
                self._build_column("before", "Before", before),
                self._build_column("after", "After" if calls else "Now", after),
            ),
            line=Line(self.line / 100, "", self.line_label),
            members=tuple(self._build_member(moment, name, before, after) for name in self.holders),
            gauges=tuple(gauge for gauge, _ in sliders),
        )

    def _check(self, moment: Moment) -> None:
        choices = moment.get_input(self.pick).choices if self.pick else ()
        for name in filter(None, (LEARNER, self.rival, *choices)):
            if self.holders.count(name) != 1:
                raise InvalidInput("holders", ", ".join(self.holders), f"a list that has {name} once")

    def _list_previewed(self, moment: Moment) -> tuple[Message, ...]:
        is_chosen = not self.pick or list_picked(moment, self.pick)
        if not (self.preview and moment.is_open and moment.shows_outcome and is_chosen):
            return ()
        return self._book.list_calls(moment, self.preview)

    @property
    def _book(self) -> Book:
        return Book(self.token, self.holders)

    def _get_state(self, name: str) -> State:
        if name == self.rival:
            return "broken"
        return "yours" if name == LEARNER else "plain"

    def _build_column(self, column_id: str, label: str, table: Balances) -> Column:
        first = self.rival or LEARNER
        segments = tuple(
            Segment(
                id=f"{column_id}-{name}",
                label=format_holder(name),
                state=self._get_state(name),
                size=table.get_share(name),
                amount=table.token.format_whole(table.balances[name]),
            )
            for name in sorted(table.balances, key=lambda name: name != first)
            if table.balances[name]
        )
        return Column(column_id, label, "plain", f"{table.token.format_whole(table.supply)} in all", segments)

    def _build_member(self, moment: Moment, name: str, before: Balances, after: Balances) -> Member:
        whole = 10**after.token.decimal_count
        change = round((after.balances[name] - before.balances[name]) / whole)
        note = f"{change:+}".replace("-", "−") if change else after.format_share(name)
        state = self._get_state(name)
        if self.pick:
            is_picked = name in list_picked(moment, self.pick)
            state = "yours" if is_picked else "plain"
            if is_picked and after.refusal:
                note = "refused"
        amount = round(after.balances[name] / whole)
        return Member(
            f"{self.pick}-{name}", format_holder(name), state, amount=amount, unit=after.token.unit, note=note
        )

    def _describe(self, before: Balances, after: Balances, *, is_preview: bool) -> str:
        if after.refusal:
            return f"The contract would refuse: “{after.refusal}”."
        have = "would have" if is_preview else "have"
        has = "would have" if is_preview else "has"
        own = after.balances[LEARNER]
        share = after.format_share(LEARNER)
        sentence = f"You {have} {after.token.format_whole(own)} of {after.format(after.supply)}, which is {share}."
        if own == before.balances[LEARNER] and after.supply > before.supply:
            sentence = f"You keep {after.format(own)}, but {have} {share} instead of {before.format_share(LEARNER)}."
        return (
            f"{format_holder(self.rival)} {has} {after.format_share(self.rival)}. {sentence}"
            if self.rival
            else sentence
        )
