"""The sentences about a transaction: what it did, and why it is in its state. Each is whole, in one place."""

from typing import Final

from app.base.formatting import (
    FULL_CELLS,
    format_coins,
    format_per_gas,
    format_span,
    name_node,
    plural,
    shorten_hash,
    to_sentence,
)
from app.base.models import Explanation, Tone
from app.base.text import clean
from app.run import reasons
from app.run.address_holders import Holders
from app.run.blocks.heads import get_letter, name_block
from app.run.blocks.movements import read_transfer
from app.run.faults.side_words import describe_quorum, describe_turnout, name_holders, name_present
from app.run.payments.action_words import describe_action
from app.run.payments.payment import Payment
from app.run.payments.transaction_view import SideStanding, State, TransactionView, TransactionViews
from app.run.protocols.finality import get_promise
from chain.consensus.block_tree import BlockRecord
from chain.contracts.abi import Abi
from chain.ledger.actions import Batch, Call, Create, Deposit, Exit, Transfer, Vote
from chain.simulation.world import World
from chain.simulation.wrong_clocks import is_held_up
from chain.units import SECOND, Hash

YOU: Final = "You"
DECLINED: Final = "The token returned “false” and moved nothing, so only the fee was paid."
STATE_MARKS: Final[dict[State, tuple[str, Tone]]] = {
    "final": ("✔", "final"),
    "confirmed": ("✓", "good"),
    "failed": ("✖", "bad"),
    "pending": ("◔", "pending"),
    "queued": ("◌", "pending"),
    "replaced": ("✖", "stale"),
    "expired": ("✖", "stale"),
    "refused": ("✖", "bad"),
}
TOO_LATE: Final = "too late"
AT_RISK: Final = "at risk"
RISK_MARK: Final[tuple[str, Tone]] = ("▲", "warning")


def name_state(payment: Payment) -> str:
    """Return a payment's state as people read it."""
    if payment.state == "replaced" and has_come_too_late(payment.view):
        return TOO_LATE
    return AT_RISK if payment.is_at_risk else payment.state


def has_come_too_late(view: TransactionView) -> bool:
    """Return whether a transaction, such as a speed-up, has lost to the earlier one that it was meant to replace."""
    return isinstance(view.reason, reasons.Replaced) and view.reason.is_late


def get_exported_state(payment: Payment) -> State:
    """Return a payment's state as programs read it, who don't know ``at risk`` and would rely on ``final``."""
    return "confirmed" if payment.is_at_risk else payment.state


def get_mark(payment: Payment) -> tuple[str, Tone]:
    """Return the glyph and the tone that go with ``name_state``."""
    return RISK_MARK if payment.is_at_risk else STATE_MARKS[payment.state]


# What it did ---------------------------------------------------------------------------------------------------------

_DEEDS: Final = {
    "payment": ("{who} paid {whom} {coins}", "{whose} payment of {coins} to {whom}"),
    "own payment": ("{who} moved {coins} within one account", "{whose} payment of {coins} to the same account"),
    "cancellation": ("{who} cancelled {whom}", "{whose} attempt to cancel {whom}"),
    "call": ("{who} called {whom}", "{whose} call to {whom}"),
    "paid call": ("{who} called {whom} with {coins}", "{whose} call to {whom} with {coins}"),
    "creation": ("{who} deployed {whom}", "{whose} deployment of {whom}"),
    "vote": ("{who} voted for {whom}", "{whose} vote for {whom}"),
    "deposit": ("{who} staked {coins} with {whom}", "{whose} stake of {coins} with {whom}"),
    "exit": ("{who} asked to withdraw from {whom}", "{whose} request to withdraw from {whom}"),
    "other": ("{who} sent a transaction to {verb} {whom}", "{whose} transaction to {verb} {whom}"),
}
"""By kind: the sentence if it has taken effect, and its name as the subject of one of ``_OUTCOMES``."""
_OUTCOMES: Final = {
    "refused": "{deed} was refused",
    "pending": "{deed} is waiting for a block",
    "queued": "{deed} is held up",
    "replaced": "{deed} was replaced",
    "expired": "{deed} expired",
    "failed": "{deed} failed",
}


def find_token_payment(view: TransactionView) -> Payment | None:
    """Return a transaction as its sender's payment of tokens, if it is one."""
    if read_transfer(view.action) is None:
        return None
    from app.run.payments.token_payments import find_signed_payment  # slow import

    return find_signed_payment(view, view.sender)


def has_no_effect(view: TransactionView) -> bool:
    """Return whether a block has a transaction, but its code has reverted, or its token has declined it."""
    return view.has_failed or _is_declined(view)


def _is_declined(view: TransactionView) -> bool:
    payment = find_token_payment(view)
    return payment is not None and payment.is_declined


def describe_deed(view: TransactionView, holders: Holders, who: str = "", function: str = "") -> str:
    """Return what a transaction did, from its sender's side, without a full stop: ``You paid Omar 5 CR``.

    ``who`` is ``YOU`` or a name, by default the sender's. A call is named after ``function``, or else its contract.
    """
    who = who or holders.describe(view.sender)
    action = view.action
    phrase = describe_action(action, holders)
    whom = phrase.object
    kind = _classify(view)
    state = view.state
    coins = format_coins(action.amount, holders.ledger)
    if cancelled := name_cancelled(view, holders):
        whom = cancelled
    elif isinstance(action, Batch):
        recipients = view.recipients
        whom = holders.describe(recipients[0]) if len(recipients) == 1 else plural(len(recipients), "recipient")
    elif isinstance(action, Call) and function:
        whom = clean(function, 80)
    elif payment := find_token_payment(view):
        whom = holders.describe(payment.other)
        kind = "own payment" if payment.is_own else "payment"
        state = payment.state
        coins = str(payment.tokens)
    values = {
        "who": who,
        "whose": "Your" if who == YOU else f"{who}'s",
        "whom": whom,
        "verb": phrase.verb,
        "coins": coins,
    }
    done, deed = (template.format(**values) for template in _DEEDS[kind])
    if view.is_waiting and view.is_undone:
        return f"{deed} was undone and is pending again"
    if view.is_waiting and (view.undecided_block or view.block_elsewhere):
        return f"{deed} is not confirmed yet"
    return _OUTCOMES[state].format(deed=deed) if state in _OUTCOMES else done


def name_cancelled(view: TransactionView, holders: Holders) -> str:
    """Return what a transaction cancels: ``the payment to Omar``; nothing for any other transaction."""
    if view.cancelled is None:
        return ""
    action = view.cancelled.signed.transaction.action
    action = read_transfer(action) or action
    return f"the payment to {holders.describe(action.recipient)}" if isinstance(action, Transfer) else "a transaction"


def name_approval(view: TransactionView, holders: Holders) -> str:
    """Return what a transaction has allowed, the kind first: ``unlimited approval: Omar``; nothing for another one."""
    approval = view.approval
    if approval is None:
        return ""
    kind = "unlimited approval" if approval.is_endless else "approval"
    kind = "revoked" if approval.is_revocation else kind
    return f"{kind}: {holders.describe(approval.spender)}" if any(approval.spender) else kind


def _classify(view: TransactionView) -> str:
    if view.cancelled is not None:
        return "cancellation"
    match view.action:
        case Transfer() | Batch():
            return "own payment" if view.is_to_self else "payment"
        case Call(_, value):
            return "paid call" if value else "call"
        case action:
            return {Create: "creation", Vote: "vote", Deposit: "deposit", Exit: "exit"}.get(type(action), "other")


# Where ---------------------------------------------------------------------------------------------------------------

_SIDES: Final[dict[SideStanding | None, str]] = {
    None: "",
    "split": " on {whose} side",
    "forked": " on {whose} side of a fork",
    "behind": " on {whose} side, which is behind",
}


def name_own_node(view: TransactionView, *, is_yours: bool) -> str:
    """Return what to call a transaction's node: ``your node``, or ``n03``."""
    return "your node" if is_yours else _name(view.observer.world, view.node)


def number_block(view: TransactionView, block: BlockRecord) -> str:
    """Return one of a transaction's blocks: ``14`` on the canonical chain, and ``14′`` beside it."""
    observer = view.observer
    if observer.see_from(None).known.is_on_chain(block):
        return str(block.height)
    return name_block(observer.world, block, observer.at_us).removeprefix("#")


def name_inclusion(view: TransactionView, *, is_yours: bool) -> str:
    """Return its block's number, and its side if the network differs: ``14′ on your side, which is behind``."""
    assert view.block is not None
    if view.side is None:
        return str(view.height)
    return number_block(view, view.block) + _SIDES[view.side].format(whose=_name_owner(view, is_yours=is_yours))


def _name_owner(view: TransactionView, *, is_yours: bool) -> str:
    return "your" if is_yours else f"{_name(view.observer.world, view.node)}'s"


def name_difference(view: TransactionView, *, is_brief: bool = False) -> str:
    """Return where a payment is, for a row of the user's wallet; nothing if her node and the network agree."""
    if view.block is None:
        elsewhere = view.block_out_of_reach
        return "" if elsewhere is None else f"in block {elsewhere.height} elsewhere"
    if view.side is None:
        return ""
    if is_brief:
        return "your side is behind" if view.side == "behind" else "on your side only"
    return f"block {name_inclusion(view, is_yours=True)}"


def waits_for_clock(view: TransactionView) -> bool:
    """Return whether the main chain has a transaction, and only its node's clock keeps that node from seeing so."""
    observer = view.observer
    block = view.in_network.block
    if block is None or view.at_node.block is not None:
        return False
    return is_held_up(observer.world, block, view.node, observer.at_us)


def describe_difference(view: TransactionView, *, is_yours: bool = False) -> str:
    """Return what the rest of the network makes of a transaction, if that differs from its node's view."""
    own = view.at_node
    network = view.in_network
    node = name_own_node(view, is_yours=is_yours)
    if view.is_at_risk and network.block is not None:
        outcome = "failed" if network.has_failed else "is not final yet"
        return f"The main chain has it in block {network.height}, where it {outcome}."
    if own.block is network.block:
        if own.side is not None:
            return "Nodes on the other side don't have this block."
        return "Other nodes already consider it final." if network.standing == "final" != own.standing else ""
    if waits_for_clock(view):
        return f"The main chain has it in block {network.height}, which is dated too far ahead of {node}'s clock."
    if own.block is None:
        return f"The main chain has it in block {network.height}, but {node}'s chain doesn't."
    if network.block is not None:
        return f"The main chain has it in another block, at height {network.height}."
    return f"It is not on the main chain, so it will be undone if {node} switches to that chain."


def describe_risk(view: TransactionView, *, is_yours: bool = False) -> str:
    """Return why a transaction is at risk."""
    whose = _name_owner(view, is_yours=is_yours)
    final = get_promise(view.observer.world).final
    warning = f"Don't rely on it yet: it is {final} only on {whose} side."
    return f"{warning} {describe_difference(view, is_yours=is_yours)}"


# Why -----------------------------------------------------------------------------------------------------------------

_TITLES: Final[dict[type, str]] = {
    reasons.NodeRefusal: "refused",
    reasons.Replaced: "replaced",
    reasons.Expired: "expired",
    reasons.Reverted: "the contract failed",
    reasons.BelowBaseFee: "below the base fee",
    reasons.TooFewCoins: "too few coins",
    reasons.Outbid: "outbid",
    reasons.EarlierNonce: "behind an earlier one",
    reasons.CrowdedOut: "the mempool is full",
    reasons.NotHeld: "not in the mempool",
    reasons.NodeOff: "the node is off",
    reasons.Partitioned: "the network is split",
    reasons.Halted: "the chain has halted",
    reasons.NotReceived: "not received yet",
    reasons.ManualMining: "manual mining",
    reasons.NextBlock: "in the mempool",
    reasons.Undecided: "undecided",
    reasons.Confirming: "not final yet",
}


def name_reason(reason: reasons.Reason) -> str:
    """Return a reason in a few words, for a cell or a title: ``too few validators``."""
    if isinstance(reason, reasons.TooFewValidators):
        return f"too few {name_holders(reason.turnout)}"
    return _TITLES[type(reason)]


def describe_why(view: TransactionView) -> str:
    """Return why a transaction is in its state, after what a reorg did to it; nothing if it has succeeded for good."""
    world = view.observer.world
    reason = describe_reason(view.reason, world)
    if view.block is not None:
        return DECLINED if _is_declined(view) else reason
    if view.at_node.block is not None:
        inclusion = name_inclusion(view.at_node, is_yours=False)
        return f"It is in block #{inclusion}. {describe_reason(view.trouble, world)}".strip()
    if view.block_elsewhere is not None:
        return f"{describe_difference(view)} {describe_reason(view.trouble, world)}".strip()
    if view.lost_block is None:
        return reason
    if view.was_only_proposed:
        return f"It was in a proposal for block #{view.lost_block.height}, which was never decided. {reason}"
    letter = get_letter(world, view.lost_block, view.observer.at_us)
    return f"It was in block #{view.lost_block.height}{letter}′, which went stale. {reason}"


def explain_transaction(views: TransactionViews, transaction: Hash, title: str) -> Explanation | None:
    """Return the reason for a transaction's state with its rule, for the ``?`` key."""
    view = views.find(transaction)
    if view is None or view.reason is None:
        return None
    return Explanation(title, view.reason.rule, (), describe_why(view))


def describe_reason(reason: reasons.Reason | None, world: World) -> str:
    """Return a reason with its numbers, in whole sentences; nothing for None."""
    if reason is None:
        return ""
    if isinstance(reason, reasons.Ending):
        return _describe_ending(reason)
    if isinstance(reason, reasons.Outage):
        return _describe_outage(reason, world)
    if isinstance(reason, reasons.Hindrance):
        return _describe_hindrance(reason, world)
    return _describe_course(reason, world)


def _describe_hindrance(reason: reasons.Hindrance, world: World) -> str:
    ledger = world.setup.ledger
    match reason:
        case reasons.BelowBaseFee(fee_cap, base_fee):
            offered, asked = (format_per_gas(price, ledger) for price in (fee_cap, base_fee))
            return f"Its fee cap is {offered}, but the base fee is {asked}."
        case reasons.TooFewCoins(max_cost, available):
            cost, left = (format_coins(amount, ledger) for amount in (max_cost, available))
            return f"It could cost up to {cost}, but the sender has only {left} available."
        case reasons.EarlierNonce(nonce, awaited, cause):
            if cause is None:
                return f"It has nonce {nonce} and is waiting for nonce {awaited}, which the node has not received."
            return (
                f"It has nonce {nonce} and is waiting for nonce {awaited}, which is held up. "
                f"{describe_reason(cause, world)}"
            )
        case reasons.Outbid(rank, waiting, blocks):
            if blocks is None:
                return (
                    f"It is number {rank} of {waiting} in the queue, and transactions with higher tips will fill "
                    "the next blocks."
                )
            return (
                f"It is number {rank} of {waiting} in the queue, and higher tips go first. "
                f"It may take about {blocks} blocks, or more if others bid higher."
            )
        case reasons.CrowdedOut(capacity):
            return (
                f"The mempool is full ({plural(capacity, 'transaction')}), and this one's tip is too low to displace "
                "any of them."
            )
        case reasons.NotHeld(node):
            return f"{_name(world, node)} has dropped it, but other nodes may still have it."


def _describe_course(reason: reasons.UsualCourse, world: World) -> str:
    match reason:
        case reasons.NextBlock(rank, waiting):
            if waiting == 1:
                return "It is the only pending transaction and will fit in the next block."
            return f"It is number {rank} of {waiting} in the queue and fits in the next block."
        case reasons.NotReceived(node):
            return f"{_name(world, node)} has not received it yet."
        case reasons.ManualMining():
            return "It is waiting for someone to mine a block."
        case reasons.Undecided(height):
            return f"It is in a block at height {height} that the network has not agreed on yet."
        case reasons.Confirming(confirmations, needed):
            if needed is None:
                return "No block ever becomes final here."
            if needed > confirmations:
                return f"It needs {plural(needed - confirmations, 'more block')} to become final."
            return "It is not final yet."


def _describe_ending(reason: reasons.Ending) -> str:
    match reason:
        case reasons.NodeRefusal(_, message):
            return to_sentence(message)
        case reasons.Replaced(nonce, rival, height, is_late):
            if rival is None:
                return f"Its nonce, {nonce}, has already been used."
            if height is None:
                return f"Transaction {shorten_hash(rival)} has the same nonce, {nonce}, and took its place."
            which = "It came too late. The earlier transaction" if is_late else "Transaction"
            return f"{which} {shorten_hash(rival)} has the same nonce, {nonce}, and is in block #{height}."
        case reasons.Expired(expiry_us):
            return f"No block included it within {format_span(expiry_us)}, so the mempools have dropped it."
        case reasons.Reverted(error, output):
            cause = clean(Abi().explain_revert(output) if output else error, 200)
            return f"It failed ({cause}), so only the fee was paid."


def _describe_outage(reason: reasons.Outage, world: World) -> str:
    match reason:
        case reasons.NodeOff(node):
            return f"{_name(world, node)} is switched off, so it can't send or receive anything."
        case reasons.Halted(silence_us):
            return f"There has been no block for {format_span(silence_us // SECOND * SECOND)}."
        case reasons.TooFewValidators(turnout):
            return describe_turnout(turnout)
        case reasons.Partitioned(turnout, nodes):
            side = _describe_side(turnout)
            if len(nodes) == 1:
                return f"{_name(world, nodes[0])} is cut off from all other nodes. {side}"
            return f"A partition separates {len(nodes)} of {world.node_count} nodes from the rest. {side}"


def _describe_side(turnout: reasons.Turnout) -> str:
    present = f"That side has {name_present(turnout)}"
    if not turnout.holders_present:
        return f"{present}."
    if turnout.needed == 1:
        return f"{present}, and its blocks will count only if its branch wins."
    return f"{present}, and {describe_quorum(turnout)}."


def _name(world: World, node: int) -> str:
    return name_node(world, node, FULL_CELLS)
