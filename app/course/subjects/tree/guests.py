"""Checking several identity cards against the chain."""

from collections.abc import Iterator
from itertools import groupby
from typing import Annotated, NamedTuple

import msgspec
from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import join_names
from app.course.measurements.credentials import PRETENCE, VALID, Registration, alter, find_registration, judge
from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._cards import MAX_CARDS
from app.figures.layers import Card, Frame, Layers, Link, connect, spread
from app.figures.model import COMMIT, Pick, State
from app.figures.tree import TreeFigure
from app.run.actions.credentials import ADULT, build_card
from app.run.actions.language import find_address
from chain.errors import InvalidInput
from chain.units import Address, Hash


class Guest(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """Somebody at the door."""

    name: str
    age: int
    """The age that was certified."""
    really: int = 0
    """The true age, if it is to be shown."""


class Check(NamedTuple):
    """What the verifier finds."""

    root: Hash
    """To which the guest's claim leads."""
    registration: Registration
    verdict: str


class Column(NamedTuple):
    """A guest, and what stands above them in the figure."""

    choice: str
    guest: Guest
    check: Check
    trusted: Address
    is_checked: bool

    @property
    def guest_id(self) -> str:
        return f"guest-{self.guest.name}"

    @property
    def entry_id(self) -> str:
        return f"entry-{self.guest.name}"

    @property
    def is_trusted(self) -> bool:
        return self.check.registration.issuer == self.trusted

    def _judge(self, *, is_good: bool) -> State:
        if not self.is_checked:
            return "plain"
        return "holds" if is_good else "broken"

    def build_signer(self, trusted_label: str) -> Card:
        label, note = (trusted_label, "the key that you trust") if self.is_trusted else ("Stranger", "other key")
        return Card(f"issuer-{self.guest.name}", label, self._judge(is_good=self.is_trusted), icon="key", note=note)

    def build_entry(self) -> Card:
        is_revoked = self.check.registration.is_revoked
        note = "revoked" if is_revoked else "in force"
        return Card(self.entry_id, "Entry", self._judge(is_good=not is_revoked), note=note)

    def link_guest(self) -> Link:
        is_same = self.check.root == self.check.registration.root
        return Link(self.entry_id, self.guest_id, self._judge(is_good=is_same), "matches" if is_same else "differs")

    def build_guest(self, *, is_picked: bool) -> Card:
        note = f"really {self.guest.really}" if self.guest.really else ""
        return Card(self.guest_id, self.guest.name, "yours" if is_picked else "plain", icon="person", note=note)


class Subject(BaseSubject, frozen=True):
    """Guests who all show “over 18: yes”, each below what the chain holds of their card. The learner picks some.

    A guest whose card says “no” has altered it. The measurement `card_verdict` judges the same cards.
    """

    guests: Annotated[tuple[Guest, ...], Meta(min_length=2, max_length=MAX_CARDS)]
    """Each has a `name`, the `age` in the action `certify`, and perhaps the age that they `really` are."""
    issuer: str
    """The account that the verifier trusts."""
    issuer_label: str
    """What to call its address."""
    pick: str
    """The input with a choice for each guest, in the same order. The figure sorts them by issuer and name."""
    is_checked: bool = False
    """Whether the verdicts are shown even before the commit."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        field = moment.get_input(self.pick)
        if len(field.choices) != len(self.guests):
            raise InvalidInput("pick", self.pick, f"an input with {len(self.guests)} choices", is_key=True)
        guests = dict(zip(field.choices, self.guests, strict=True))
        checks = moment.remember(
            ("checks", moment.probe.head.hash),
            lambda: {choice: self._check(moment, guest) for choice, guest in guests.items()},
        )
        trusted = find_address(moment.world, self.issuer)
        picked = list_picked(moment, self.pick)
        is_checked = self.is_checked or moment.phase != "trying"
        columns = sorted(
            (Column(choice, guest, checks[choice], trusted, is_checked) for choice, guest in guests.items()),
            key=lambda column: (not column.is_trusted, column.check.registration.issuer, column.guest.name),
        )
        picks = [
            Pick(
                id=column.guest_id,
                label=f"{field.label}: {column.guest.name}",
                sets={self.pick: " ".join(toggle(field, picked, column.choice))},
                is_on=column.choice in picked,
            )
            for column in columns
            if len(toggle(field, picked, column.choice)) <= field.most
        ]
        passing = [column.guest.name for column in columns if column.check.verdict == VALID]
        sentence = "Each guest shows “over 18: yes”. A line says whether their root matches the entry."
        if is_checked:
            sentence = f"Every check passes for {join_names(passing) if passing else 'nobody'}."
        return TreeFigure(
            sentence=sentence,
            controls=tuple(picks),
            focus=COMMIT if len(picked) == field.most else picks[0].id,
            layers=self._draw(columns, picked),
        )

    def _draw(self, columns: list[Column], picked: list[str]) -> Layers:
        entries = spread([column.build_entry() for column in columns])
        signers = []
        links = []
        for _, group in groupby(zip(columns, entries, strict=True), key=lambda pair: pair[0].check.registration.issuer):
            signed, own = zip(*group, strict=True)
            signer = replace(signed[0].build_signer(self.issuer_label), start=own[0].start, end=own[-1].end)
            signers.append(signer)
            links += [Link(signer.id, entry.id, signer.state, ending="arrow") for entry in own]
        links += [column.link_guest() for column in columns]
        guests = spread([column.build_guest(is_picked=column.choice in picked) for column in columns])
        return Layers(rows=connect([signers, entries, guests], links), frame=Frame("On the chain", 0, 1))

    def _check(self, moment: Moment, guest: Guest) -> Check:
        card = alter(build_card(moment.world.setup.seed, guest.name, guest.age), PRETENCE)
        verdict = judge(moment.probe, guest.name, card, [ADULT], self.issuer)
        return Check(card.root, find_registration(moment.probe, guest.name), verdict)
