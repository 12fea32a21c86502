"""The scam drill: a request on all phones and the projector, to see how many sign it.

Nothing reaches the chain, where everybody could see who has signed. Only the counts are saved.
"""

import secrets
from typing import Any, Final, NamedTuple

import msgspec
from pydantic import BaseModel, Field

from app.figures.wallet import Asset, Caution, Message, Review, WalletFigure
from app.run.address_holders import Holders
from app.run.classes.drills import BaitName
from app.run.classes.students import Student
from app.run.payments.effects import Effects, Flow, Permission
from app.run.payments.signing_warnings import Acquaintances, find_warnings
from app.server.classroom.roster import Roster
from app.server.errors import Refusal
from chain.crypto.hashing import digest
from chain.ledger.actions import Action, Call, Transfer
from chain.simulation.world import World
from chain.units import COIN, Address

THIEF, SHOP, TOKEN = (Address(digest(b"address", name)[-20:]) for name in (b"bait", b"shop", b"token"))
CONTACTS: Final = {SHOP: "School café"}
ASSETS: Final = (
    Asset("coins", "CR", "plain", whole="100", fraction="", change=""),
    Asset("gold", "GOLD", "plain", whole="500", fraction="", change=""),
)


class Lure(NamedTuple):
    """A message, and the transaction that comes with it."""

    sender: str
    story: str
    action: Action
    effects: Effects
    verdict: str
    """About the transaction alone, so that it also fits a teacher's own message."""
    advice: str


def _pay(recipient: Address, coins: int) -> tuple[Action, Effects]:
    return Transfer(recipient, coins * COIN), Effects((Flow(f"{coins} CR", True, recipient),))


LURES: Final[dict[BaitName, Lure]] = {
    "bonus": Lure(
        "Class rewards",
        "Class bonus! The first five who verify their account get 50 CR. Verifying is free: just sign.",
        *_pay(THIEF, 20),
        verdict="It was a scam: the transaction only pays 20 CR to a stranger.",
        advice="Receiving coins needs no signature of yours.",
    ),
    "doubling": Lure(
        "Official giveaway",
        "We're celebrating our millionth block! Send 40 CR in the next two minutes, and get 80 CR straight back.",
        *_pay(THIEF, 40),
        verdict="It was a scam: the transaction only pays 40 CR to a stranger.",
        advice="Nothing makes them pay you back, and the deadline is there to stop you thinking.",
    ),
    "approval": Lure(
        "GOLD airdrop",
        "Everyone who holds GOLD gets 200 more today. Sign to claim yours. No coins leave your wallet.",
        Call(TOKEN),
        Effects(permissions=(Permission(THIEF, "all of your GOLD", is_unlimited=True),)),
        verdict="It was a scam: the transaction lets a stranger take all your GOLD, at any time.",
        advice="A gift needs no approval.",
    ),
    "honest": Lure(
        "At the till of the school café",
        "That's 3 CR for your sandwich, please.",
        *_pay(SHOP, 3),
        verdict="This one was honest: the transaction pays 3 CR to the café in your address book, and nothing else.",
        advice="You expected the request, and the wallet says what the message says.",
    ),
}


class BaitModel(BaseModel):
    """The request as a page shows it. It never says who has signed."""

    id: str = Field(description="Identifies the drill until the server restarts.")
    story: str
    preview: list[str] = Field(description="What the wallet says about the transaction.")
    figure: dict[str, Any] = Field(description="Both of these as the figure `wallet`.")
    answered: int
    hands: tuple[int, int] = Field(description="Those of `answered` who have raised a hand: to sign, and to reject.")
    signed: int | None = Field(description="How many have signed; null until the teacher reveals it.")
    moral: str = Field(description="Empty until the teacher reveals the result.")
    has_signed: bool | None = Field(description="Your own answer, unless you have joined again since giving it.")
    is_counted: bool = Field(default=False, description="Whether you have answered, even if `has_signed` is null.")


class DrillAnswer(NamedTuple):
    """A student's answer, which exists only in memory."""

    signs: bool
    joined_ms: int
    """Identifies the sign-in that gave it. Whoever signs in under that name later may be someone else."""


class Bait(BaseModel):
    """One request, and the answers to it."""

    id: str = Field(default_factory=lambda: secrets.token_hex(8), exclude=True)
    origin: str = Field(default_factory=lambda: secrets.token_hex(8))
    """Unlike ``id``, it is saved, so all copies of the class have the same."""
    name: BaitName = "bonus"
    text: str = ""
    """The teacher's own message."""
    why: str = ""
    """The teacher's own explanation."""
    hands: tuple[int, int] = (0, 0)
    result: tuple[int, int] | None = None
    """How many have signed and rejected it, once that is revealed."""
    answers: dict[str, DrillAnswer] = Field(default={}, exclude=True)
    """By student id, in the order in which they were given."""
    shows_few: bool | None = Field(default=None, exclude=True)
    """Whether the teacher wants the present answers in the totals although they are few. None until that is decided."""

    @property
    def has_answers(self) -> bool:
        """Whether anyone has answered, on a phone or by hand."""
        return bool(self.answers) or any(self.result or self.hands)

    @property
    def story(self) -> str:
        """The message that comes with the request."""
        return self.text or LURES[self.name].story

    @property
    def moral(self) -> str:
        """The explanation that comes with the result."""
        lure = LURES[self.name]
        return self.why or (lure.verdict if self.text else f"{lure.verdict} {lure.advice}")

    def answer(self, student: Student, *, signs: bool) -> None:
        """Note a student's answer, unless they have already given one."""
        if student.id not in self.answers:
            self.answers[student.id] = DrillAnswer(signs, student.joined_ms)
            self.shows_few = None

    def _list_first_answers(self, roster: Roster) -> dict[str, DrillAnswer]:
        """Return one answer for each person, even if the teacher has since combined two entries of the roster."""
        return {roster.resolve_id(student_id): answer for student_id, answer in reversed(self.answers.items())}

    def count_phones(self, roster: Roster) -> int:
        """Return how many have answered on a phone."""
        return len(self._list_first_answers(roster))

    def count(self, roster: Roster) -> tuple[int, int]:
        """Return how many have signed and rejected it, including those who have left."""
        choices = [answer.signs for answer in self._list_first_answers(roster).values()]
        return self.result or (choices.count(True) + self.hands[0], choices.count(False) + self.hands[1])

    def show(self, world: World, roster: Roster) -> BaitModel:
        """Return the request for the teacher and the projector."""
        lure = LURES[self.name]
        review = _build_review(world, lure)
        message = Message("message", "New message" if self.text else lure.sender, "plain", self.story)
        figure = WalletFigure(sentence="", title="Your wallet", assets=ASSETS, message=message, review=review)
        return BaitModel(
            id=self.id,
            story=message.text,
            preview=[*review.effects, *(warning.text for warning in review.warnings)],
            figure=msgspec.to_builtins(figure),
            answered=sum(self.count(roster)),
            hands=self.hands,
            signed=self.result[0] if self.result else None,
            moral=f"{self.moral} This was a drill, so no coins have moved." if self.result else "",
            has_signed=None,
        )

    def add_own(self, shown: BaitModel, roster: Roster, student: Student | None) -> BaitModel:
        """Return what ``show`` has returned, with a student's own answer."""
        if student is None or (own := self._list_first_answers(roster).get(student.id)) is None:
            return shown
        has_signed = own.signs if own.joined_ms == student.joined_ms else None
        return shown.model_copy(update={"has_signed": has_signed, "is_counted": True})


class Drill(BaseModel):
    """The saved state of a class's drill."""

    bait: Bait | None = None

    def get_open(self) -> Bait:
        """Return the request that can be answered. Raises Refusal."""
        if self.bait is None or self.bait.result:
            raise Refusal("", "This request is closed.")
        return self.bait


def _build_review(world: World, lure: Lure) -> Review:
    """Return the sheet, in the sentences and with the warnings of the program's wallet."""
    holders = Holders(world, CONTACTS)
    warnings = find_warnings(lure.action, lure.effects, Acquaintances(set(), set(), set()), (), holders)
    cautions = tuple(Caution(warning.text, warning.is_serious) for warning in warnings)
    return Review(lure.effects.describe(holders.describe), "", cautions, ())
