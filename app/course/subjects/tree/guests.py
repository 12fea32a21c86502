"""Checking several identity cards against the chain."""

from collections.abc import Iterator
from typing import Annotated, Final, NamedTuple

import msgspec
from msgspec import Meta

from app.base.formatting import join_names
from app.course.measurements.credentials import PRETENCE, VALID, Registration, alter, find_registration, judge
from app.course.subjects.picking import list_picked, toggle
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.tree._cards import MAX_CARDS, chain_levels
from app.course.subjects.tree.credential import abbreviate
from app.figures.model import COMMIT, Pick, State
from app.figures.tree import Node, TreeFigure
from app.run.actions.credentials import ADULT, build_card
from app.run.actions.language import find_address
from chain.errors import InvalidInput
from chain.units import Address, Hash
from chain.wallet.address import encode_address

SHOWN_LETTERS: Final = 4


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


class Subject(BaseSubject, frozen=True):
    """Guests who all show “over 18: yes”, each above what the chain holds of their card. The learner picks some.

    A guest whose card says “no” has altered it. The measurement `card_verdict` judges the same cards.
    """

    guests: Annotated[tuple[Guest, ...], Meta(min_length=2, max_length=MAX_CARDS)]
    """Each has a `name`, the `age` in the action `certify`, and perhaps the age that they `really` are."""
    issuer: str
    """The account that the verifier trusts."""
    issuer_label: str
    """What to call its address."""
    pick: str
    """The input with a choice for each guest, in the same order. The figure sorts them by name."""
    is_checked: bool = False
    """Whether the verdicts are shown even before the commit."""

    def iter_inputs(self) -> Iterator[str]:
        yield self.pick

    def build(self, moment: Moment) -> TreeFigure:
        field = moment.get_input(self.pick)
        if len(field.choices) != len(self.guests):
            raise InvalidInput("pick", self.pick, f"an input with {len(self.guests)} choices")
        guests = dict(sorted(zip(field.choices, self.guests, strict=True), key=lambda pair: pair[1].name))
        checks = moment.remember(
            ("checks", moment.probe.head.hash),
            lambda: {choice: self._check(moment, guest) for choice, guest in guests.items()},
        )
        picked = list_picked(moment, self.pick)
        is_checked = self.is_checked or moment.phase != "trying"
        trusted = find_address(moment.world, self.issuer)
        columns = [
            (
                _build_guest(guest, checks[choice], is_picked=choice in picked),
                *_build_record(guest, checks[choice], trusted, is_checked=is_checked),
            )
            for choice, guest in guests.items()
        ]
        picks = [
            Pick(
                id=f"guest-{guest.name}",
                label=f"{field.label}: {guest.name}",
                sets={self.pick: " ".join(toggle(field, picked, choice))},
                is_on=choice in picked,
            )
            for choice, guest in guests.items()
            if len(toggle(field, picked, choice)) <= field.most
        ]
        passing = [guest.name for choice, guest in guests.items() if checks[choice].verdict == VALID]
        sentence = "Each guest shows “over 18: yes”, with hashes that lead to a root."
        if is_checked:
            sentence = f"Every check passes for {join_names(passing) if passing else 'nobody'}."
        return TreeFigure(
            sentence=sentence,
            controls=tuple(picks),
            focus=COMMIT if picked else picks[0].id,
            levels=chain_levels(zip(*columns, strict=True)),
            climbs=False,
            header=Node("header", self.issuer_label, "plain", value=_shorten(trusted)),
        )

    def _check(self, moment: Moment, guest: Guest) -> Check:
        card = alter(build_card(moment.world.setup.seed, guest.name, guest.age), PRETENCE)
        verdict = judge(moment.probe, guest.name, card, [ADULT], self.issuer)
        return Check(card.root, find_registration(moment.probe, guest.name), verdict)


def _shorten(address: Address) -> str:
    return f"…{encode_address(address)[-SHOWN_LETTERS:]}"


def _build_guest(guest: Guest, check: Check, *, is_picked: bool) -> Node:
    note = f"really {guest.really}" if guest.really else "over 18"
    state: State = "yours" if is_picked else "plain"
    return Node(f"guest-{guest.name}", guest.name, state, value=abbreviate(check.root), note=note)


def _build_record(guest: Guest, check: Check, trusted: Address, *, is_checked: bool) -> tuple[Node, Node]:
    """Return what the chain holds of a card: its root, and its issuer."""

    def get_state(*, is_good: bool) -> State:
        if not is_checked:
            return "plain"
        return "holds" if is_good else "broken"

    registration = check.registration
    status = "revoked" if registration.is_revoked else "in force"
    root = Node(
        f"root-{guest.name}",
        "root",
        get_state(is_good=check.root == registration.root and not registration.is_revoked),
        value=abbreviate(registration.root),
        note="differs" if is_checked and check.root != registration.root else status,
        via="what the chain holds of each card",
    )
    issuer = Node(
        f"issuer-{guest.name}",
        "issuer",
        get_state(is_good=registration.issuer == trusted),
        value=_shorten(registration.issuer),
        via="and whose key put it there",
    )
    return root, issuer
