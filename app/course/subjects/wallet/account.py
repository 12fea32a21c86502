"""An account's wallet, in which the learner picks a reply or a row, and signs what that leads to."""

from collections.abc import Iterator
from functools import partial
from itertools import pairwise
from typing import Annotated, Final, Literal, NamedTuple

import msgspec
from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import group_address
from app.course.lesson import StepInput
from app.course.subjects.subject import BaseSubject, Moment
from app.course.subjects.wallet._holdings import Holdings, Listed, find_named, get_holdings
from app.course.subjects.wallet._review import REJECT, SIGN, build_review, build_risk, describe_signing, get_action
from app.figures.model import COMMIT, Control, Drag, Entries, Part, Pick
from app.figures.wallet import AMOUNT, Message, Row, WalletFigure
from app.run.actions.accounts import LEARNER
from app.run.actions.language import is_own_action, parse_timed
from app.run.payments.signing_warnings import find_party, is_approval
from chain.errors import InvalidInput
from chain.ledger.actions import Action

OPENED: Final = "wallet.opened"
"""The entry that says that the sheet is up."""
REJECTED: Final = "wallet.rejected"
"""The entry with the key of the option whose sheet was rejected last."""
MAX_REPLIES: Final = 4
Name = Annotated[str, Meta(min_length=1, max_length=40)]


class Letter(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A message as a lesson has it."""

    sender: Name = msgspec.field(name="from")
    text: Annotated[str, Meta(max_length=160)]
    address: str = ""
    replies: tuple[str, ...] = ()


class Option(NamedTuple):
    """Something that the learner can pick."""

    key: str
    label: str
    sets: Entries
    actions: tuple[Action, ...]
    """What they would sign."""


class Subject(BaseSubject, frozen=True):
    """Balances, a message, and the history or the approvals. Whatever the learner would sign raises the sheet first.

    A choice is offered on the row whose address it pays or whose approval it changes, and otherwise as a reply. The
    sheet reviews the step's first plain `pay` or `call`, and those at the same time.

    Tags: an entry of the history has `sent` or `received`, and one in a token has `tokens=`, such as `tokens=0 GOLD`.
    The sheet's warning about a similar address has `look-alike`.
    """

    account: str = LEARNER
    """Whose wallet it is. Only that of `you` has a sheet."""
    title: Name = "Your wallet"
    """What its card says."""
    input: str = ""
    """The input whose choices are picked."""
    amount: str = ""
    """Instead, an input that is dragged on the sheet: a number, or choices in rising order."""
    lists: Literal["history", "approvals", "nothing"] = "history"
    """What is listed below the message."""
    rows: Annotated[int, Meta(ge=1, le=4)] = 2
    """How many of the newest rows are listed."""
    message: Letter | None = None
    """It has `from` and `text`. `address` is an account to spell out; `replies` are choices that no row gets."""
    insists: Letter | None = None
    """The message that follows once the learner has rejected a sheet. Only then are its `replies` offered, unless
    the first message names them too."""
    contacts: Annotated[dict[Name, str], Meta(max_length=8)] = {}
    """The address book, as in `{ "Trading bot" = "1-of-bot" }`."""
    warns: bool = True
    """Whether the sheet has its warnings. Without them, the learner has to compare addresses alone."""
    at_risk: str = ""
    """A token's symbol. A bar on the sheet shows how much of it the dragged approval puts within reach."""

    def iter_inputs(self) -> Iterator[str]:
        yield from filter(None, (self.input, self.amount))

    def build(self, moment: Moment) -> WalletFigure:
        if self.input and self.amount:
            sentence = "The figure has an 'input', so it can't have an 'amount'."
            raise InvalidInput("amount", self.amount, "nothing, since the figure has an 'input'", sentence=sentence)
        holdings = get_holdings(moment, self.account, self.contacts)
        letter = self.insists if self.insists and moment.entries.get(REJECTED) else self.message
        listed = self._list_rows(holdings)
        figure = WalletFigure(
            sentence=holdings.describe(),
            title=self.title,
            assets=holdings.assets,
            message=build_message(moment, holdings, letter) if letter else None,
            heading="" if self.lists == "nothing" else self.lists.capitalize(),
            rows=tuple(row for row, _ in listed),
        )
        options = self._list_options(moment, letter) if moment.is_open else []
        chosen = next((option for option in options if option.sets.items() <= moment.entries.items()), None)
        if chosen is not None and chosen.actions:
            return self._raise_sheet(moment, figure, holdings, chosen, letter)
        if not options:
            return replace(figure, focus=COMMIT)
        offer = self._offer(figure, options, chosen, listed, letter)
        following = {reply.id: after.id for reply, after in pairwise(offer.replies)}
        rejected = f"reply {moment.entries.get(REJECTED)}"
        return offer if chosen else replace(offer, focus=following.get(rejected, offer.focus))

    def _list_rows(self, holdings: Holdings) -> list[Listed]:
        if self.lists == "nothing":
            return []
        return (holdings.history if self.lists == "history" else holdings.approvals)[: self.rows]

    def _list_options(self, moment: Moment, letter: Letter | None) -> list[Option]:
        """Return the choices that are on offer. Without any, the step's button becomes a reply if it signs."""
        if not self.input:
            is_own_step = {*self.iter_inputs()} == {field.key for field in moment.step.input}
            actions = self._list_actions(moment, self._read_amount(moment)) if is_own_step else ()
            return [Option("open", moment.step.button, {OPENED: "yes"}, actions)] if actions else []
        field = moment.get_input(self.input)
        if not field.choices or field.takes_several:
            raise InvalidInput("input", self.input, "one with choices, of which one is picked")
        later = [*map(field.parse, self.insists.replies)] if self.insists else []
        named = [*map(field.parse, letter.replies)] if letter else []
        is_later = bool(later) and letter is self.insists
        return [
            Option(key, label, {self.input: key}, self._list_actions(moment, {self.input: key}))
            for key, label in field.labels.items()
            if key in named or not (is_later or key in later)
        ]

    def _read_amount(self, moment: Moment) -> Entries:
        if not self.amount:
            return {}
        field = moment.get_input(self.amount)
        return {self.amount: moment.entries.get(self.amount) or next(iter(field.choices), str(field.min))}

    def _list_actions(self, moment: Moment, entries: Entries) -> tuple[Action, ...]:
        if self.account != LEARNER:
            return ()
        step = moment.step
        timed = map(parse_timed, (*step.build_actions(moment.entries | entries), *step.show))
        own = [(at_us, text) for at_us, text in timed if is_own_action(text)]
        return tuple(get_action(moment, text) for at_us, text in own if at_us == min(own)[0])

    def _offer(
        self,
        figure: WalletFigure,
        options: list[Option],
        chosen: Option | None,
        listed: list[Listed],
        letter: Letter | None,
    ) -> WalletFigure:
        """Return the wallet with a control for each option."""
        named = letter.replies if letter else ()
        controls: list[Control] = []
        rows: list[Row] = []
        placed = set[str]()
        verb = "Pay" if self.lists == "history" else "Revoke"
        for row, party in listed:
            fitting = (option for option in options if self._fits(option, party) and option.key not in named)
            option = next(fitting, None)
            rows.append(replace(row, verb=verb) if option else row)
            if option is not None:
                placed.add(option.key)
                label = f"{verb} {row.party}. {row.label} {row.what}".strip()
                controls.append(Pick(id=row.id, label=label, sets=option.sets))
        replies = [option for option in options if option.key not in placed]
        if len(replies) > MAX_REPLIES:
            raise InvalidInput("replies", len(replies), f"at most {MAX_REPLIES}")
        parts = [Part(f"reply {reply.key}", reply.label, "yours" if reply is chosen else "plain") for reply in replies]
        picks = [
            Pick(id=part.id, label=part.label, sets=reply.sets, is_on=None if reply.actions else reply is chosen)
            for part, reply in zip(parts, replies, strict=True)
        ]
        sentence = self._describe_offer() if placed else figure.sentence
        return replace(
            figure,
            sentence=f"Your choice: {chosen.label}." if chosen else sentence,
            controls=(*picks, *controls),
            focus=COMMIT if chosen else (*picks, *controls)[0].id,
            has_button=not all(option.actions for option in options),
            replies=tuple(parts),
            rows=tuple(rows),
        )

    def _fits(self, option: Option, party: bytes | None) -> bool:
        """Return whether an option belongs on the row of an address."""
        if not (self.input and option.actions):
            return False
        action = option.actions[0]
        return find_party(action) == party and is_approval(action) == (self.lists == "approvals")

    def _describe_offer(self) -> str:
        if self.lists == "approvals":
            return "Whoever is listed under Approvals can take these tokens at any time, without asking."
        return "The history has the newest entry at the top. Pick one to pay its address."

    def _raise_sheet(
        self, moment: Moment, figure: WalletFigure, holdings: Holdings, chosen: Option, letter: Letter | None
    ) -> WalletFigure:
        known = {letter.sender: find_named(moment, letter.address)} if letter and letter.address else {}
        build = partial(build_review, holdings, chosen.actions, known, warns=self.warns)
        review = moment.remember(("review", chosen.actions), build)
        if self.at_risk and is_approval(chosen.actions[0]):
            review = replace(review, bars=(build_risk(moment, self.at_risk, chosen.actions[0]),))
        amount = self._read_amount(moment)
        drags = [build_drag(moment.get_input(key), entry) for key, entry in amount.items()]
        reject = Pick(
            id=REJECT, label="Reject", sets=dict.fromkeys(chosen.sets, "") | {REJECTED: chosen.key}, is_in_bar=True
        )
        sign = Pick(id=SIGN, label="Sign", sets=amount, is_in_bar=True, commits=True)
        is_reply = self.input and self.lists == "nothing"  # the sheet hides the replies, so name the one that led here
        return replace(
            figure,
            sentence=f"This request is behind “{chosen.label}”." if is_reply else describe_signing(chosen.actions[0]),
            controls=(*drags, reject, sign),
            focus=AMOUNT if drags else SIGN,
            has_button=False,
            review=review,
        )


def build_message(moment: Moment, holdings: Holdings, letter: Letter) -> Message:
    """Return a lesson's message as the wallet shows it. Raises InvalidInput."""
    address = group_address(holdings.holders.write(find_named(moment, letter.address))) if letter.address else ""
    return Message("message", letter.sender, "plain", moment.fill(letter.text), address)


def build_drag(field: StepInput, entry: str) -> Drag:
    """Return the scale of an input: a number, or choices in rising order."""
    drag = partial(Drag, id=AMOUNT, label=field.label, key=field.key, text=field.get_label(entry))
    if not field.choices:
        return drag(value=int(entry), least=field.min, most=field.max)
    stops = tuple(field.choices)
    return drag(value=stops.index(field.parse(entry)), least=0, most=len(stops) - 1, stops=stops)
