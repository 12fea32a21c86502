"""A second mempool: what a node must hold, what it must admit, and what its block must take.

It is worked out from all transactions that have reached the node and from the accounts after its head. So a payment
whose block is undone has to return. Source: the rules at the top of chain/node/mempool.py.
"""

from collections import defaultdict
from collections.abc import Iterable
from typing import NamedTuple

from chain.access import Right
from chain.consensus.block_tree import BlockRecord
from chain.lab.chaos.audits.base import Audit
from chain.lab.chaos.violation import Violation, name_block
from chain.ledger.actions import SetBalance
from chain.ledger.multisig import Policy
from chain.ledger.transaction import SignedTransaction, Transaction
from chain.node.view import NodeView
from chain.simulation import commands as c
from chain.simulation.history import Record
from chain.simulation.world import World
from chain.units import Address, TimeUs, format_time


class _Arrival(NamedTuple):
    at_us: int
    number: int
    signed: SignedTransaction


class _Mempool(NamedTuple):
    pending: list[SignedTransaction]
    queued: list[SignedTransaction]


def is_edited(audit: Audit) -> bool:
    """Return whether accounts or mempools were changed by hand, as a chain for tests allows."""
    return audit.world.setup.ledger.is_for_tests and audit.was_given(c.SetAccount, c.DropTransactions, c.Reorg)


def check_mempool(world: World, view: NodeView) -> None:
    """Check which transactions wait at a node, and in which order."""
    head = view.get_head()
    due = _compute_mempool(world, view.node, head, view.now_us, world.ledger.next_base_fee(head.hash))
    if due is None:
        return
    found = view.compute_mempool(head)
    name = f"at {format_time(view.now_us)}, n{view.node:02d}"
    _compare(f"{name}'s pending transactions", list(found.pending), due.pending)
    _compare(f"{name}'s queued transactions", [hindrance.signed for hindrance in found.queued], due.queued)


def check_body(world: World, parent: BlockRecord, block: BlockRecord) -> None:
    """Check that a block has always taken the best tip that its proposer could, until nothing more would fit."""
    header = block.block.header
    body = list(block.block.transactions)
    mempool = _compute_mempool(world, block.origin, parent, block.published_us, header.base_fee_per_gas)
    if mempool is None or any(isinstance(signed.transaction.action, SetBalance) for signed in body):
        return
    gas_used = {receipt.transaction: receipt.gas_used for receipt in world.ledger.receipts(block.hash)}
    waiting = mempool.pending
    gas_left = header.gas_limit
    due = []
    while able := [signed for signed in _list_next(waiting) if _fits(signed.transaction, gas_left, header.time_us)]:
        best = max(able, key=lambda signed: _compute_tip(signed.transaction, header.base_fee_per_gas))
        due.append(best)
        waiting.remove(best)
        gas_left -= gas_used.get(best.id, best.transaction.gas_limit)
    _compare(f"the transactions of {name_block(block)}", body, due)


def check_admission(world: World, signed: SignedTransaction, answer: Record) -> None:
    """Check a node's answer to a transaction that is well formed and new."""
    reasons = _find_reasons(world, world.view(answer.node, answer.time_us), signed)
    if reasons is None:
        return
    name = f"n{answer.node:02d}"
    if answer.kind == "transaction" and (broken := [rule for rule, applies in reasons.items() if applies]):
        raise Violation("mempool", f"{name} admits {_name(signed)} against the rule {broken[0]}")
    if answer.kind != "transaction" and not reasons.get(answer.rule, True):
        raise Violation("mempool", f"{name} refuses {_name(signed)}, which keeps the rule {answer.rule}")


def is_locked(transaction: Transaction, at_us: int) -> bool:
    """Return whether a time lock forbids a transaction."""
    return isinstance(transaction.authority, Policy) and at_us < transaction.authority.not_before_us


def _find_reasons(world: World, view: NodeView, signed: SignedTransaction) -> dict[str, bool] | None:
    """Return whether a transaction breaks each rule of admission; None if a rival may have expired."""
    transaction = signed.transaction
    head = view.get_head()
    account = world.ledger.state(head.hash).get_account(signed.sender)
    rivals = [
        record
        for record in world.transactions.get_recent(-1, view.now_us - 1)
        if (record.signed.sender, record.signed.transaction.nonce) == (signed.sender, transaction.nonce)
    ]
    if any(rival.submitted_us <= view.now_us - world.setup.ledger.expiry_us for rival in rivals):
        return None
    known = [rival.signed.transaction for rival in rivals if rival.spread.arrival[view.node] <= view.now_us]
    return {
        "ledger/nonce": transaction.nonce < account.nonce,
        "ledger/fee-cap": transaction.max_fee_per_gas < world.ledger.next_base_fee(head.hash),
        "ledger/balance": _compute_cost(transaction) > account.balance,
        "ledger/locked": is_locked(transaction, view.now_us),
        "mempool/replacement": not all(_outbids(world, transaction, rival) for rival in known),
    }


def _compute_mempool(world: World, node: int, head: BlockRecord, at_us: TimeUs, base_fee: int) -> _Mempool | None:
    senders = _collect_unused(world, node, head, at_us)
    if senders is None:
        return None
    state = world.ledger.state(head.hash)
    pending = []
    queued = []
    for sender, arrivals in senders.items():
        account = state.get_account(sender)
        funds = account.balance
        ready: list[_Arrival] = []
        for nonce, arrival in sorted(_settle_rivals(world, arrivals).items()):
            transaction = arrival.signed.transaction
            is_next = nonce == account.nonce + len(ready)
            if is_next and transaction.max_fee_per_gas >= base_fee and _compute_cost(transaction) <= funds:
                funds -= _compute_cost(transaction)
                ready.append(arrival)
                tip = min(_compute_tip(earlier.signed.transaction, base_fee) for earlier in ready)
                pending.append((-tip, max(ready), nonce, arrival.signed))
            else:
                queued.append((-_compute_tip(transaction, base_fee), arrival, nonce, arrival.signed))
    kept = [signed for *_, signed in sorted(pending) + sorted(queued)][: world.setup.ledger.max_transactions]
    return _Mempool(kept[: len(pending)], kept[len(pending) :])


def _collect_unused(world: World, node: int, head: BlockRecord, at_us: TimeUs) -> dict[Address, list[_Arrival]] | None:
    """Return by sender what has reached a node, is not lost and has an unused nonce; None if that is left open."""
    expired_us = at_us - world.setup.ledger.expiry_us
    crashes = [fault for fault in world.faults if isinstance(fault.command, c.Crash) and node in fault.nodes]
    lost_us = max([expired_us, *(fault.since_us for fault in crashes if fault.since_us <= at_us)])
    state = world.ledger.state(head.hash)
    nonces: dict[Address, int] = {}
    senders = defaultdict[Address, list[_Arrival]](list)
    for record in world.transactions.get_recent(-1, at_us):
        signed = record.signed
        if signed.sender not in nonces:
            nonces[signed.sender] = state.get_account(signed.sender).nonce
        if signed.transaction.nonce < nonces[signed.sender]:
            continue
        arrival_us = record.spread.arrival_us(node)
        if lost_us < arrival_us <= at_us and world.access.is_allowed_in(Right.SEND, signed.sender, head.height + 1):
            if record.submitted_us <= expired_us:  # it came late, and is dropped with the next block of any node
                return None
            if record.submitted_us == at_us:  # before or after whatever else happened at that moment
                return None
            senders[signed.sender].append(_Arrival(arrival_us, record.index, signed))
    return senders


def _settle_rivals(world: World, arrivals: list[_Arrival]) -> dict[int, _Arrival]:
    """Return the transaction that stays for each nonce."""
    slots: dict[int, _Arrival] = {}
    for arrival in sorted(arrivals):
        transaction = arrival.signed.transaction
        holder = slots.get(transaction.nonce)
        if holder is None or _outbids(world, transaction, holder.signed.transaction):
            slots[transaction.nonce] = arrival
    return slots


def _outbids(world: World, new: Transaction, old: Transaction) -> bool:
    percent = 100 + world.setup.ledger.replacement_bump_percent
    fees = (new.max_fee_per_gas, old.max_fee_per_gas), (new.max_tip_per_gas, old.max_tip_per_gas)
    return all(offer > before and 100 * offer >= percent * before for offer, before in fees)


def _compute_cost(transaction: Transaction) -> int:
    return transaction.action.amount + transaction.gas_limit * transaction.max_fee_per_gas


def _compute_tip(transaction: Transaction, base_fee: int) -> int:
    return min(transaction.max_tip_per_gas, transaction.max_fee_per_gas - base_fee)


def _list_next(waiting: list[SignedTransaction]) -> Iterable[SignedTransaction]:
    """Return each sender's first transaction, in order."""
    first: dict[Address, SignedTransaction] = {}
    for signed in waiting:
        first.setdefault(signed.sender, signed)
    return first.values()


def _fits(transaction: Transaction, gas_left: int, at_us: int) -> bool:
    return transaction.gas_limit <= gas_left and not is_locked(transaction, at_us)


def _compare(subject: str, found: list[SignedTransaction], due: list[SignedTransaction]) -> None:
    if found == due:
        return
    if lacking := [signed for signed in due if signed not in found]:
        raise Violation("mempool", f"{subject} lack {_name(lacking[0])}")
    if surplus := [signed for signed in found if signed not in due]:
        raise Violation("mempool", f"{subject} wrongly include {_name(surplus[0])}")
    raise Violation("mempool", f"{subject} are not in order of tip and arrival")


def _name(signed: SignedTransaction) -> str:
    return f"transaction {signed.id.hex()[:8]}"
