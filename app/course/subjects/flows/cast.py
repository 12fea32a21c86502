"""Flows between parties that a lesson makes up, about any subject."""

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Annotated, Final

from msgspec import Meta, Struct, field

from app.course.conditions import check_template, evaluate, fill_template, parse_condition
from app.course.subjects.picking import list_picked, toggle_with_room
from app.course.subjects.planning import build_ruler
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.cast import Cast, Icon, Link, Member, find_seats
from app.figures.flows import FlowsFigure
from app.figures.model import COMMIT, Control, Pick, State
from app.figures.ruler import Ruler
from chain.errors import InvalidInput

Words = Annotated[str, Meta(max_length=160)]
MISSING: Final = "…"


class Change(Struct, frozen=True, forbid_unknown_fields=True, kw_only=True):
    """What a party or an arrow turns into."""

    when: str = "True"
    """A condition."""
    state: State | None = None
    """The state that it then has."""
    note: Words | None = None
    """The note that it then has."""


class Piece(Struct, frozen=True, forbid_unknown_fields=True, kw_only=True):
    """What parties and arrows have in common."""

    note: Words = ""
    """A few words below its name or label."""
    state: State = "plain"
    """Its colour and mark."""
    when: str = ""
    """If given, it is part of the outcome, and shown only if this condition holds."""
    then: tuple[Change, ...] = ()
    """The first of these whose condition holds is its outcome."""


class Party(Piece, frozen=True, kw_only=True):
    """Somebody or something."""

    name: Annotated[str, Meta(min_length=1, max_length=40)]
    icon: Icon = "person"
    """Its picture."""


class Arrow(Piece, frozen=True, kw_only=True):
    """What passes from one party to another."""

    source: str = field(name="from")
    target: str = field(name="to")
    label: Words = ""
    """What passes, in a word or two."""


class Subject(BaseSubject, frozen=True, kw_only=True):
    """Two to four parties as little pictures, with arrows between them. It needs nothing from the run, so it suits a
    story, and a step about any subject.

    In a step, the learner picks parties or drags a number. In all notes, labels and captions, `{key}` is the entry of
    an input, and `{= …}` is computed. `when`, `then` and `outcome` draw what the entries lead to: in play after every
    gesture, and in a prediction only after the commit. So put nothing that gives the answer away anywhere else.

    Tags: a party has its name, and `chosen` while it is picked. An arrow has `from=NAME` and `to=NAME`.
    """

    cast: Annotated[tuple[Party, ...], Meta(min_length=2, max_length=4)]
    """Each has a `name`, an `icon`, and perhaps a short `note` and a `state`: plain, yours, holds, broken, pending or
    faded. The icons are person, people, thief, shop, bank, contract, wallet, key, lock, coins, block, chain, node,
    network, miner, document, phone, house, judge, factory, hash, clock and vote. With `when = "CONDITION"`, it appears
    only as an outcome. `then = [{ when = "CONDITION", state = "broken", note = "robbed" }]` changes it as an outcome;
    the first that holds counts, and one without `when` always holds."""
    arrows: Annotated[tuple[Arrow, ...], Meta(max_length=8)] = ()
    """Each has the names `from` and `to`, and a `label` of a word or two. `note`, `state`, `when` and `then` are as for
    a party. There is room for two at a time between the same parties."""
    pick: str = ""
    """An input whose choices are parties: each has a party's name as its key or its label."""
    drag: str = ""
    """An input that is dragged on a scale below the parties: a number, or one of some choices."""
    unit: Annotated[str, Meta(max_length=20)] = ""
    """The word after that number."""
    says: Annotated[str, Meta(max_length=400)] = ""
    """The caption in a step."""
    outcome: Annotated[str, Meta(max_length=400)] = ""
    """The caption once the outcome is shown."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.pick, self.drag))

    def check_keys(self) -> None:
        self.draw(None)
        for piece in (*self.cast, *self.arrows):
            parse_condition(piece.when or "True")
            check_template(piece.note)
            for change in piece.then:
                parse_condition(change.when)
                check_template(change.note or "")
        for text in (self.says, self.outcome, *(arrow.label for arrow in self.arrows)):
            check_template(text)

    def build(self, moment: Moment) -> FlowsFigure:
        controls: list[Control] = [*self._iter_picks(moment)]
        if not self.drag:
            return self.draw(moment, controls)
        ruler, drag = build_ruler(moment, self.drag, self.unit)
        entry = drag.stops[drag.value]  # a scale shows its first value until it is dragged
        fields = {**moment.probe.fields, self.drag: moment.get_input(self.drag).read(entry)}
        probe = moment.probe._replace(fields=fields)
        dragged = replace(moment, entries=moment.entries | {self.drag: entry}, probe=probe)
        return self.draw(dragged, [*controls, drag], ruler)

    def draw(self, moment: Moment | None, controls: Sequence[Control] = (), ruler: Ruler | None = None) -> FlowsFigure:
        """Return the figure. Without a moment, its words are left as they are, and it has no outcome."""
        reading = _Reading(moment)
        chosen = {control.id for control in controls if isinstance(control, Pick) and control.is_on}
        members = [reading.build_member(party, chosen) for party in self.cast if reading.shows(party)]
        seen = {member.id for member in members}
        links = [reading.build_link(arrow, index) for index, arrow in enumerate(self.arrows) if reading.shows(arrow)]
        ids = [_identify(party.name) for party in self.cast]
        joined = self._list_joined()
        cast = Cast(
            members=tuple(members),
            links=tuple(link for link in links if {link.source, link.target} <= seen),
            seats=find_seats(ids, joined, is_wide=False),
            wide_seats=find_seats(ids, joined, is_wide=True),
            ruler=ruler,
        )
        is_decided = bool(chosen) and ruler is None and moment is not None and moment.get_input(self.pick).most == 1
        caption = self.outcome if self.outcome and reading.has_outcome else self.says
        return FlowsFigure(
            sentence=reading.fill(caption),
            controls=tuple(controls),
            focus=COMMIT if is_decided else next((control.id for control in controls), ""),
            holders=(),
            cast=cast,
        )

    def _list_joined(self) -> list[frozenset[str]]:
        names = [party.name for party in self.cast]
        if len(set(names)) < len(names):
            sentence = "Each name may appear only once."
            raise InvalidInput("cast", ", ".join(names), "each name once", sentence=sentence)
        for arrow in self.arrows:
            if len({arrow.source, arrow.target} & {*names}) < 2:
                sentence = (
                    f"'from' and 'to' can't be '{arrow.source}, {arrow.target}'. "
                    f"They must be two of {', '.join(names)}."
                )
                raise InvalidInput(
                    "from and to", f"{arrow.source}, {arrow.target}", f"two of {', '.join(names)}", sentence=sentence
                )
        return [frozenset(map(_identify, (arrow.source, arrow.target))) for arrow in self.arrows]

    def _iter_picks(self, moment: Moment) -> Iterator[Pick]:
        if not self.pick:
            return
        asked = moment.get_input(self.pick)
        names = [party.name for party in self.cast if not party.when]
        entry = moment.entries.get(self.pick, "")
        picked = list_picked(moment, self.pick) if asked.takes_several else [entry]
        for key, label in asked.labels.items():
            name = key if key in names else label
            if name not in names:
                raise InvalidInput("choice", label, f"a party without 'when': {', '.join(names)}")
            sets = {self.pick: " ".join(toggle_with_room(asked, picked, key))}
            yield Pick(id=_identify(name), label=label, sets=sets, is_on=key in picked)


def _identify(name: str) -> str:
    return f"party {name}"


class _Reading:
    """The author's words and conditions at a moment."""

    def __init__(self, moment: Moment | None) -> None:
        self.moment = moment
        self.is_entered = moment is not None and moment.step.is_complete(moment.entries)
        self.has_outcome = moment is not None and self.is_entered and moment.shows_outcome

    def fill(self, text: str) -> str:
        if self.moment is None:
            return text
        try:
            computed = fill_template(text, self.moment.probe)
        except InvalidInput:
            if self.is_entered:
                raise
            return MISSING  # it needs an entry
        return self.moment.step.fill_entries(computed, self.moment.entries)

    def holds(self, condition: str) -> bool:
        return self.moment is not None and self.has_outcome and bool(evaluate(condition, self.moment.probe))

    def shows(self, piece: Piece) -> bool:
        return not piece.when or self.holds(piece.when)

    def read(self, piece: Piece) -> tuple[State, str]:
        """Return the present state and note."""
        change = next((change for change in piece.then if self.holds(change.when)), Change())
        return change.state or piece.state, self.fill(piece.note if change.note is None else change.note)

    def build_member(self, party: Party, chosen: set[str]) -> Member:
        state, note = self.read(party)
        own_id = _identify(party.name)
        tags = (party.name, "chosen") if own_id in chosen else (party.name,)
        return Member(own_id, party.name, state, party.icon, note, is_chosen=own_id in chosen, tags=tags)

    def build_link(self, arrow: Arrow, index: int) -> Link:
        state, note = self.read(arrow)
        source, target = map(_identify, (arrow.source, arrow.target))
        tags = (f"from={arrow.source}", f"to={arrow.target}")
        return Link(f"arrow {index}", self.fill(arrow.label), state, source, target, note=note, tags=tags)
