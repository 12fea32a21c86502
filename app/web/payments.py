"""Payments with their progress, for the component ``payment.js``."""

import re
from dataclasses import dataclass, field
from typing import Final

from app.base.formatting import FULL_CELLS, format_coins, name_maker, plural
from app.run.address_holders import Holders
from app.run.blocks.index import get_index
from app.run.cache import per_world
from app.run.payments.payment import Payment, read_payment
from app.run.payments.refusals import list_refused
from app.run.payments.token_payments import find_signed_payment
from app.run.payments.transaction_view import State, Submission, TransactionViews
from app.run.payments.transaction_words import (
    describe_difference,
    describe_reason,
    describe_risk,
    describe_why,
    get_exported_state,
    name_inclusion,
)
from app.run.protocols.finality import get_promise
from app.views.wallet.payment_history import format_fee
from chain.ledger.actions import Action, Batch
from chain.node.transaction_records import TransactionRecord
from chain.simulation.world import World
from chain.units import COIN_SYMBOL, Address, NodeId, TimeUs

NEWEST: Final = 8
"""Number of payments on a page."""
POOL_MEMO: Final = "share of block"
"""With a height, the message of the payments in which a class's pool shares a reward."""
_STEPS: Final[dict[State, int]] = {"pending": 0, "queued": 0, "confirmed": 1, "final": 2}
_POOL_MESSAGE: Final = re.compile(rf"{POOL_MEMO} [0-9]+")


@dataclass
class PaymentModel:
    """A payment and its progress."""

    text: str = field(metadata={"examples": ["-2.5 CR · Ben · lunch"]})
    step: int = field(metadata={"description": "0: pending; 1: in a block; 2: final; -1: failed."})
    where: str = field(metadata={"examples": ["31 of 40 nodes have it. There has been no block for 2 min."]})
    state: State
    is_held_up: bool = field(metadata={"description": "Whether it waits for more than its turn; `where` says why."})
    is_at_risk: bool = field(
        metadata={"description": "Whether it is final on your side of a split, but not on the main chain."}
    )


def is_payout(action: Action) -> bool:
    """Return whether an action shares a pool's reward."""
    return isinstance(action, Batch) and all(_POOL_MESSAGE.fullmatch(payment.memo) for payment in action.transfers)


def list_payments(
    world: World,
    now_us: TimeUs,
    node: int,
    address: Address,
    *,
    has_messages: bool = True,
    network: TransactionViews | None = None,
) -> list[PaymentModel]:
    """Return the recent payments of an address as a node sees them, newest first.

    Of a pool's frequent payments, only the newest is listed.
    """
    views = TransactionViews(world, now_us, NodeId(node), network)
    holders = Holders(world)
    refused = (
        refused for refused in list_refused(world, now_us) if (refused.signed.sender, refused.origin) == (address, node)
    )
    submissions: list[Submission] = [*refused, *reversed(_select(world, now_us, address))]
    submissions.sort(key=lambda submission: submission.submitted_us)  # in one moment, a correction follows a refusal
    newest = (views.get(submission) for submission in reversed(submissions[-NEWEST:]))
    payments = (find_signed_payment(view, address) or read_payment(view, address) for view in newest)
    return [
        PaymentModel(
            text=_describe_payment(world, holders, payment, has_messages=has_messages),
            step=_STEPS.get(get_exported_state(payment), -1),
            where=_describe_progress(payment),
            state=get_exported_state(payment),
            is_held_up=payment.view.obstacle is not None,
            is_at_risk=payment.is_at_risk,
        )
        for payment in payments
    ]


_get_payouts = per_world(dict[int, bool])
"""Whether each transaction is a payout, by its index."""


def _select(world: World, now_us: TimeUs, address: Address) -> list[TransactionRecord]:
    payouts = _get_payouts(world)
    records = world.transactions.records
    count = len(get_index(world).get_payments(address, now_us))
    found = list[int]()
    has_payout = False
    for index in reversed(get_index(world).payments.get(address, [])[:count]):
        if index not in payouts:
            payouts[index] = is_payout(records[index].signed.transaction.action)
        if not (has_payout and payouts[index]):
            found.append(index)
        has_payout |= payouts[index]
        if len(found) == NEWEST:
            break
    return [records[index] for index in found]


def _describe_payment(world: World, holders: Holders, payment: Payment, *, has_messages: bool) -> str:
    """Return the amount, the other party and the memo of a payment."""
    parts = [_describe_amount(world, payment)]
    if payment.view.sender == world.faucet.address:
        parts.append("a gift from the network")
    elif is_payout(payment.action):
        parts += ["your pool", payment.action.get_payments()[0].memo]
    else:
        if payment.other:
            parts.append(holders.describe(payment.other))
        if has_messages:
            parts.append(payment.memo)
    return " · ".join(filter(None, parts))


def _describe_amount(world: World, payment: Payment) -> str:
    moves_something = bool(payment.tokens or payment.amount)
    amount = payment.tokens or format_coins(abs(payment.amount), world.setup.ledger)
    if payment.view.ending is not None or payment.is_declined:
        return f"{payment.state}: {amount} not paid" if moves_something else payment.state
    if payment.is_own:
        return f"{amount} to yourself"
    if not moves_something:
        return "contract"
    return f"-{amount}" if (payment.signed_tokens or payment.signed_amount) < 0 else f"+{amount}"


def _describe_progress(payment: Payment) -> str:
    view = payment.view
    world = view.observer.world
    if view.block is None and view.trouble is not None:
        return describe_why(view)
    if view.block is None:
        return f"{view.nodes_reached} of {plural(world.node_count, 'node')} have it. {describe_why(view)}"
    where = f"In block {name_inclusion(view, is_yours=True)}, made by {name_maker(world, view.block, FULL_CELLS)}"
    if payment.is_outgoing:
        where += f", for a fee of {format_fee(view.fee, world.setup.ledger)} {COIN_SYMBOL}"
    if payment.state == "failed":
        return f"{where}. {describe_why(view)}"
    if view.is_at_risk:
        return f"{where}. {describe_risk(view, is_yours=True)}"
    if view.state == "final" and view.side is not None:
        return f"{where}. {describe_difference(view, is_yours=True)}"
    if view.state == "final":
        return f"{where}. It is hard to reverse now."
    progress = get_promise(world).describe_progress(view.confirmations)
    return f"{where}: {progress}. {describe_reason(view.obstacle, world)}".strip()
