"""Payments that commands have submitted: refusals, fees and mempools."""

from collections.abc import Callable, Hashable, Iterator
from itertools import takewhile

from app.course.probe import Probe
from app.run.actions.accounts import LEARNER, read_lesson_account
from app.run.actions.language import find_address
from chain.consensus.block_tree import BlockRecord
from chain.errors import InvalidTransaction
from chain.ledger.fees import compute_effective_tip
from chain.ledger.transaction import SignedTransaction, decode_transaction
from chain.node.mempool import check_admissible
from chain.simulation.commands import SubmitTransaction
from chain.units import MILLISECOND, Address, NodeId


def measure_refusals(probe: Probe, rule: str = "") -> int:
    """Return how many transactions submitted during the step were refused, or refused under a rule."""
    records = probe.world.history.records
    count = 0
    for index, _ in _iter_submissions(probe):
        outcome = records[index + 1]
        count += outcome.kind == "refused-transaction" and outcome.rule.startswith(rule)
    return count


def measure_broken_rule(probe: Probe) -> str:
    """Return the ledger's rule that the step's latest transaction would break if it were new; empty if none."""
    ledger = probe.world.ledger
    for _, signed in _iter_submissions(probe):
        try:
            check_admissible(signed, ledger.state(probe.head.hash), measure_next_base_fee(probe), ledger.parameters)
        except InvalidTransaction as error:
            return error.rule
        break
    return ""


def measure_submitted(probe: Probe, field: str, name: str = LEARNER) -> float:
    """Return the ``amount``, ``nonce``, ``tip`` or ``cap`` of an account's latest transaction in the step, or -1."""
    ledger = probe.world.setup.ledger
    for signed in _iter_submitted_by(probe, name):
        transaction = signed.transaction
        fields = {
            "amount": transaction.action.amount / ledger.coin,
            "nonce": transaction.nonce,
            "tip": transaction.max_tip_per_gas // ledger.price_step,
            "cap": transaction.max_fee_per_gas // ledger.price_step,
        }
        return fields[field]
    return -1


def measure_tips_offered(probe: Probe, name: str = LEARNER) -> int:
    """Return the sum of the tips per gas in the transactions that an account has submitted during the step."""
    tips = sum(signed.transaction.max_tip_per_gas for signed in _iter_submitted_by(probe, name))
    return tips // probe.world.setup.ledger.price_step


def measure_paid_by(probe: Probe, name: str) -> float:
    """Return the coins in an account's payments that were submitted during the step and are in a block."""
    submitted = frozenset(signed.id for signed in _iter_submitted_by(probe, name))
    return _sum_coins(probe, ("paid with", submitted), lambda signed: signed.id in submitted)


def measure_paid_to(probe: Probe, name: str) -> float:
    """Return the coins that an account has received in the step's blocks."""
    address = find_address(probe.world, name)
    return _sum_coins(probe, ("paid to", address), lambda signed: signed.transaction.action.recipient == address)


def measure_fee_paid(probe: Probe, part: str, name: str = LEARNER) -> int:
    """Return the ``burned`` base fee or the ``tip`` per gas of an account's latest payment in the step's blocks."""
    address = read_lesson_account(probe.world, name).address
    record = next(iter_blocks_signed_by(probe, address), None)
    if record is None:
        return 0
    latest = next(signed.transaction for signed in reversed(record.block.transactions) if signed.sender == address)
    base_fee = record.block.header.base_fee_per_gas
    tip = compute_effective_tip(latest.max_fee_per_gas, latest.max_tip_per_gas, base_fee)
    return {"burned": base_fee, "tip": tip}[part] // probe.world.setup.ledger.price_step


def measure_next_base_fee(probe: Probe) -> int:
    """Return the base fee per gas of the next block."""
    return probe.world.ledger.next_base_fee(probe.head.hash)


def measure_next_nonce(probe: Probe, name: str) -> int:
    """Return the number of an account's transactions in the chain, which is the nonce of its next one."""
    return probe.world.ledger.state(probe.head.hash).get_account(find_address(probe.world, name)).nonce


def measure_pending_at(probe: Probe, node: str) -> int:
    """Return the number of transactions in a node's mempool that are ready for a block."""
    return len(_list_pending(probe, probe.read_node(node)))


def measure_mempools_paying(probe: Probe, name: str, nodes: str = "") -> int:
    """Return the number of nodes, or of some nodes, at which a payment to an account is pending."""
    address = find_address(probe.world, name)
    asked = probe.read_nodes(nodes) if nodes else range(probe.world.node_count)
    mempools = (_list_pending(probe, NodeId(node)) for node in asked)
    return sum(any(signed.transaction.action.recipient == address for signed in pending) for pending in mempools)


def measure_gossip(probe: Probe, part: str) -> int:
    """Return how the step's latest transaction has spread so far: ``milliseconds``, or ``direct`` recipients."""
    for _, signed in _iter_submissions(probe):
        if record := probe.world.transactions.get(signed.id):
            is_reached = record.spread.arrival <= probe.at_us
            last_us = int(record.spread.arrival[is_reached].max())
            is_direct = is_reached & (record.spread.parent == record.origin)
            is_direct[record.origin] = False
            parts = {"milliseconds": (last_us - record.submitted_us) // MILLISECOND, "direct": int(is_direct.sum())}
            return parts[part]
    return 0


def _list_pending(probe: Probe, node: NodeId) -> tuple[SignedTransaction, ...]:
    view = probe.world.view(node, probe.at_us)
    return view.compute_mempool(view.get_head()).pending


def _iter_submissions(probe: Probe) -> Iterator[tuple[int, SignedTransaction]]:
    """Yield the step's submitted transactions, newest first, each with the index of its command in the history."""
    history = probe.world.history
    recent = takewhile(lambda index: history.records[index].time_us >= probe.since_us, reversed(history.commands))
    for index in recent:
        command = history.commands[index]
        is_counted = history.records[index].time_us < probe.at_us and not probe.is_by_onlooker(command)
        if isinstance(command, SubmitTransaction) and is_counted:
            yield index, decode_transaction(command.transaction)


def _iter_submitted_by(probe: Probe, name: str) -> Iterator[SignedTransaction]:
    address = read_lesson_account(probe.world, name).address
    return (signed for _, signed in _iter_submissions(probe) if signed.sender == address)


def _sum_coins(probe: Probe, key: Hashable, is_counted: Callable[[SignedTransaction], bool]) -> float:
    """Return the coins in some of the transactions in the step's blocks."""

    def measure(record: BlockRecord) -> int:
        return sum(signed.transaction.action.amount for signed in record.block.transactions if is_counted(signed))

    return probe.sum_new_blocks(key, measure) / probe.world.setup.ledger.coin


def iter_blocks_signed_by(probe: Probe, address: Address) -> Iterator[BlockRecord]:
    """Yield those of the step's blocks that have a transaction of an account, newest first."""

    def is_signed(record: BlockRecord) -> bool:
        return any(signed.sender == address for signed in record.block.transactions)

    return probe.iter_some_new_blocks(("signed by", address), is_signed)
