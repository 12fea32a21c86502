"""What describes a card: the questions of its form, the steps that set it up, and the scene of its live contract."""

from collections.abc import Callable, Sequence
from typing import Any, Final, Literal, NamedTuple

from app.views.contracts.cards.answers import Answers
from app.views.contracts.cards.cast import Cast
from app.views.contracts.cards.live import LiveContract
from chain.units import Address

MAX_OFFERS: Final = 2
MAX_ROWS: Final = 5
"""Of a picture, so that the smallest terminal has room for calls below it."""


class Question(NamedTuple):
    """A field of a form."""

    name: str
    label: str
    value: str
    hint: str


class Made(NamedTuple):
    """Stands for the address of the library's contract that an earlier step deploys."""

    name: str


class Step(NamedTuple):
    """A transaction that has no sender, nonce or fee yet."""

    words: str
    contract: str
    """Its name in the library."""
    function: str = ""
    """Empty to deploy it."""
    arguments: tuple[Any, ...] = ()
    value: int = 0


# Pictures -------------------------------------------------------------------------------------------------------------

Emphasis = Literal["yours", "plain", "holds", "gone"]


class Bar(NamedTuple):
    """An amount on a scale from 0 to 1."""

    label: str
    amount: str
    size: float
    emphasis: Emphasis = "plain"
    note: str = ""
    start: float = 0


class Bars(NamedTuple):
    """Amounts on one scale, which may have a line to reach."""

    rows: tuple[Bar, ...]
    line: float | None = None
    line_label: str = ""


class Key(NamedTuple):
    """One of those who can sign."""

    label: str
    state: str
    has_signed: bool
    emphasis: Emphasis = "plain"


class Gate(NamedTuple):
    """Keys that lead to a lock, with the coins behind it and the payment that would leave."""

    keys: tuple[Key, ...]
    tally: str
    is_open: bool
    balance: str
    payment: str = ""
    is_paid: bool = False


class Offer(NamedTuple):
    """Something to do with a live contract, as a button."""

    title: str
    build_step: Callable[[Answers], Step]
    questions: tuple[Question, ...] = ()
    lead: str = ""
    """Stands above the questions."""
    person: Address | None = None
    """The simulated person who signs it, and whom the title names; None for the user."""


class Scene(NamedTuple):
    """A live contract at one moment."""

    headline: str
    picture: Bars | Gate
    offers: tuple[Offer, ...] = ()


class Card(NamedTuple):
    """A contract of the library that a short form sets up."""

    name: str
    title: str
    lead: str
    list_questions: Callable[[Cast], Sequence[Question]]
    list_steps: Callable[[Answers], Sequence[Step]]
    build_scene: Callable[[LiveContract, Cast], Scene] | None = None
    way_on: str = ""
    """How to use a contract that has no scene, once it is set up."""
    used_through: str = ""
    """The contract that people call, if that isn't the card's own."""


def offer_step(title: str, step: Step, person: Address | None = None) -> Offer:
    """Return an offer that asks nothing."""
    return Offer(title, lambda _: step, person=person)
