"""The vault: coins that move only when enough of their owners have signed."""

from collections.abc import Iterator, Sequence
from functools import partial
from itertools import islice
from typing import Final, NamedTuple

from app.base.formatting import format_span, plural
from app.views.contracts.cards.answers import Answers, refuse
from app.views.contracts.cards.cast import YOU, Cast
from app.views.contracts.cards.live import LiveContract
from app.views.contracts.cards.model import (
    MAX_OFFERS,
    MAX_ROWS,
    Card,
    Gate,
    Key,
    Offer,
    Question,
    Scene,
    Step,
    offer_step,
)
from app.views.contracts.cards.ranking import rank
from chain.units import SECOND, Address

_USUAL_PAYMENT_COINS: Final = 2


class Proposal(NamedTuple):
    """A proposal as the contract stores it, and what has become of it."""

    number: int
    proposer: Address
    target: Address
    amount: int
    data: bytes
    ready_s: int
    signers: tuple[Address, ...]
    is_executed: bool


def _list_questions(cast: Cast) -> list[Question]:
    owners = [YOU, *cast.list_others(2)]
    able = len(owners) if cast.has_actors else 1  # a participant may have only a phone, which calls no vault
    return [
        Question("owners", "owners", ", ".join(owners), "names, with commas between them"),
        Question("threshold", "how many must sign", str(min(2, able)), "a number"),
        Question("delay", "then wait for", "0 seconds", "a duration in which owners can object"),
        Question("coins", "you put in", "10 CR", "in coins"),
    ]


def _list_steps(answers: Answers) -> list[Step]:
    cast = answers.cast
    owners = answers.read_people("owners")
    answers.check_distinct("owners", owners)
    threshold = answers.read_count("threshold", len(owners))
    if cast.you not in owners:
        raise refuse("owners", f"Add “{YOU}”. Only owners can propose a payment, so your coins would be out of reach.")
    if not cast.has_actors and threshold > sum(owner not in cast.people for owner in owners):
        reason = "Simulated people don't sign in a class or a lesson, so the coins could never leave."
        raise refuse("owners", f"{reason} Name others, or let fewer sign.")
    delay_s = answers.read_span_s("delay", least_s=0)
    coins = answers.read_coins("coins")
    names = ", ".join(map(cast.name_in_full, owners))
    words = f"Put {cast.write_coins(coins)} into a new vault of {names}. {threshold} of {len(owners)} must sign"
    if delay_s:
        words += f", and then wait for {format_span(delay_s * SECOND)}"
    return [Step(words, "vault", arguments=(owners, threshold, delay_s), value=coins)]


def _build_scene(live: LiveContract, cast: Cast) -> Scene:
    owners = live.read("get_owners")
    threshold = live.read("threshold")
    proposal = _find_proposal(live, owners)
    signers = proposal.signers if proposal else ()
    gate = Gate(
        keys=_list_keys(owners, proposal, cast),
        tally=f"{len(signers)} of {len(owners)} signed" if proposal else f"needs {threshold} of {len(owners)}",
        is_open=len(signers) >= threshold,
        balance=cast.write_coins(live.get_balance(live.contract.address)),
        payment=_describe(proposal, cast) if proposal else "",
        is_paid=proposal is not None and proposal.is_executed,
    )
    if proposal is None or proposal.is_executed:
        offers = _iter_idle_offers(live, cast)
    else:
        offers = _iter_offers(live, proposal, cast)
    return Scene(_describe_state(live, proposal, cast), gate, tuple(islice(offers, MAX_OFFERS)))


def _find_proposal(live: LiveContract, owners: Sequence[Address]) -> Proposal | None:
    """Return the newest open proposal, or else the one that was executed last."""
    executed = [number for (number,) in live.list_events("Executed")]
    closed = {*executed, *(number for (number,) in live.list_events("Cancelled"))}
    numbers = [number for number in range(live.read("proposal_count")) if number not in closed] or executed
    if not numbers:
        return None
    number = numbers[-1]
    proposer, target, amount, data, ready_s, _ = live.read("proposals", number)
    return Proposal(
        number=number,
        proposer=proposer,
        target=target,
        amount=amount,
        data=data,
        ready_s=ready_s,
        signers=tuple(owner for owner in owners if live.read("has_approved", number, owner)),
        is_executed=number in executed,
    )


def _list_keys(owners: Sequence[Address], proposal: Proposal | None, cast: Cast) -> tuple[Key, ...]:
    keys = []
    for share in rank(dict.fromkeys(owners, 1), cast, MAX_ROWS):
        signed_count = sum(owner in proposal.signers for owner in share.holders) if proposal else 0
        if proposal is None:
            state = ""
        elif len(share.holders) > 1:
            state = f"{signed_count} signed"
        elif signed_count:
            state = "signed"
        else:
            state = "not needed" if proposal.is_executed else "not yet"
        keys.append(Key(share.label, state, signed_count > 0, "yours" if share.holders == (cast.you,) else "plain"))
    return tuple(keys)


def _describe(proposal: Proposal, cast: Cast) -> str:
    payment = f"{cast.write_coins(proposal.amount)} to {cast.name(proposal.target)}"
    return f"a call with {payment}" if proposal.data else payment


def _describe_state(live: LiveContract, proposal: Proposal | None, cast: Cast) -> str:
    threshold = live.read("threshold")
    if proposal is None:
        return f"Nothing leaves this vault without {plural(threshold, 'signature')}. No payment is proposed."
    what = _describe(proposal, cast)
    missing = threshold - len(proposal.signers)
    if proposal.is_executed:
        return f"The vault has sent {what}."
    if missing > 0 or not proposal.ready_s:  # one that was signed before the threshold fell needs a new signature
        needed = plural(missing, "more signature") if missing > 0 else "a new proposal, since the rule has changed"
        return f"Proposed: {what}. It needs {needed}."
    if cast.now_s < proposal.ready_s:
        return f"Signed: {what}. It must wait for {format_span((proposal.ready_s - cast.now_s) * SECOND)} more."
    if proposal.amount > live.get_balance(live.contract.address):
        return f"Signed: {what}. But the vault doesn't have that much."
    return f"Signed: {what}. Any owner can now send it."


def _iter_idle_offers(live: LiveContract, cast: Cast) -> Iterator[Offer]:
    balance = live.get_balance(live.contract.address)
    if balance and cast.you in live.read("get_owners"):
        amount = min(balance, _USUAL_PAYMENT_COINS * cast.ledger.coin)
        questions = (
            Question("to", "to", "".join(cast.list_others(3)[-1:]), "a name or an address"),
            Question("amount", "amount", cast.write_coins(amount), "in coins"),
        )
        lead = f"The vault has {cast.write_coins(balance)}. Your proposal counts as the first signature."
        yield Offer("Propose a payment", partial(_propose, balance), questions, lead)


def _propose(balance: int, answers: Answers) -> Step:
    cast = answers.cast
    target = answers.read_person("to")
    amount = answers.read_coins("amount")
    if amount > balance:
        raise refuse("amount", f"The vault has only {cast.write_coins(balance)}.")
    words = f"Propose that the vault pays {cast.write_coins(amount)} to {cast.name_in_full(target)}"
    return Step(words, "vault", "propose", (target, amount, b""))


def _iter_offers(live: LiveContract, proposal: Proposal, cast: Cast) -> Iterator[Offer]:
    """Yield what can be done with an open proposal, the most useful first."""
    owners = live.read("get_owners")
    what = _describe(proposal, cast)

    def build_step(verb: str, function: str) -> Step:
        return Step(f"{verb} proposal #{proposal.number}: {what}", "vault", function, (proposal.number,))

    unsigned = [owner for owner in owners if owner not in proposal.signers]
    if len(proposal.signers) < live.read("threshold"):
        if cast.you in unsigned:
            yield offer_step("Sign it", build_step("Sign", "approve"))
        if person := cast.find_actor(unsigned):
            yield offer_step(f"{cast.name(person)} signs", build_step("Sign", "approve"), person)
    elif 0 < proposal.ready_s <= cast.now_s and cast.you in owners:
        yield offer_step("Send it", build_step("Carry out", "execute"))
    if proposal.proposer == cast.you:
        yield offer_step("Cancel it", build_step("Cancel", "cancel"))


CARD: Final = Card(
    name="vault",
    title="A vault with several owners",
    lead="An owner proposes a payment, and the coins leave only when enough of the owners have signed it.",
    list_questions=_list_questions,
    list_steps=_list_steps,
    build_scene=_build_scene,
)
