"""What one node saw lately: the only input of the diagnosis, and the only module of it that reads a run.

A node knows the blocks and payments that reached it, when they did, what they contain, and which chain it follows. It
doesn't know who sent them, anybody's hash rate, or which commands were given.

Times are in target block intervals before the moment of the observation, so they are negative or zero, and the same
for a chain with blocks every second as for one with blocks every ten minutes.

Simplifications: The observing node measures arrivals with a correct clock. A block above its size limit counts as
rejected once a neighbour has it.
"""

from dataclasses import dataclass
from itertools import islice
from typing import Final, NamedTuple

from chain.consensus.block_tree import BlockRecord
from chain.ledger.actions import Transfer
from chain.ledger.transaction import SignedTransaction
from chain.node.view import NodeView
from chain.simulation.joining import is_voted
from chain.simulation.world import World
from chain.units import Address, Hash, TimeUs

WINDOW: Final = 60
"""The block intervals that a diagnosis is about."""
STEP: Final = 6
"""The block intervals between two windows in a row."""
MIN_SPAN: Final = 15
"""The block intervals that a run must have lasted before it is diagnosed."""
PAYMENT_MEMORY: Final = 90
"""The block intervals for which payments are remembered, to compare the window with the time before it."""
MAX_BLOCKS: Final = 600
MAX_PAYMENTS: Final = 4000
"""Only the latest blocks and payments are read, which limits the cost on long and busy runs."""
NOT_INCLUDED: Final = 2**31 - 1


class SeenBlock(NamedTuple):
    """A valid block that reached the node."""

    hash: Hash
    parent: Hash
    height: int
    producer: Address
    arrival: float
    timestamp: float
    is_on_chain: bool
    """Whether it is part of the chain that the node follows now."""
    gas_used: int
    gas_limit: int
    base_fee_per_gas: int
    reversed_payments: int
    """Its payments whose sender and nonce the node's chain has used for something else."""
    convictions: int
    """Its proofs that a validator signed two conflicting messages."""


class SeenPayment(NamedTuple):
    """A transaction that reached the node, and that its chain includes or could include."""

    sender: Address
    arrival: float
    is_transfer: bool
    gas_limit: int
    max_fee_per_gas: int
    first_height: int
    """The lowest block that could include it: the one with its sender's previous transaction, or 0."""
    height: int
    """The block of the node's chain that includes it, or NOT_INCLUDED."""


@dataclass(frozen=True, slots=True)
class Observation:
    """A node's records at one moment."""

    span: float
    """The length of the window: WINDOW, or less at the start of a run."""
    blocks: list[SeenBlock]
    """In order of arrival, including those before the window."""
    payments: list[SeenPayment]
    """In order of arrival, including those before the window."""
    rejected_blocks: int
    """Invalid blocks that neighbours sent within the window."""
    is_voted: bool = False
    """Whether nodes vote on each block, so that those off the node's chain were only proposals to it."""


_Slot = tuple[Address, int]
"""A sender and a nonce. A chain has at most one transaction for each."""


def observe(world: World, node: int, at_us: TimeUs) -> Observation:
    """Return what a node had seen by a time."""
    view = world.view(node, at_us)
    interval_us = world.consensus.rules.interval_us
    window_start_us = at_us - WINDOW * interval_us
    memory_start_us = at_us - PAYMENT_MEMORY * interval_us
    known = [record for record in islice(view.iter_known_back(), MAX_BLOCKS) if record.height]
    known.sort(key=lambda record: (view.get_known_us(record), record.height, record.hash))
    lowest = min((record.height for record in known), default=1)
    head = view.get_head()
    chain = list(islice(world.tree.iter_branch(head), max(0, head.height - lowest + 1)))
    on_chain = {record.hash for record in chain}
    included = {
        _get_slot(signed): (record.height, signed)
        for record in chain
        if view.get_known_us(record) > memory_start_us
        for signed in record.block.transactions
    }
    has_votes = is_voted(world)
    blocks = []
    for record in known:
        header = record.block.header
        is_replaced = not has_votes and record.hash not in on_chain and view.get_known_us(record) > memory_start_us
        blocks.append(
            SeenBlock(
                hash=record.hash,
                parent=header.parent,
                height=record.height,
                producer=header.proposer,
                arrival=(view.get_known_us(record) - at_us) / interval_us,
                timestamp=(header.time_us - at_us) / interval_us,
                is_on_chain=record.hash in on_chain,
                gas_used=header.gas_used,
                gas_limit=header.gas_limit,
                base_fee_per_gas=header.base_fee_per_gas,
                reversed_payments=_count_reversed(record, included) if is_replaced else 0,
                convictions=len(world.consensus.traits.list_convicted(record)),
            )
        )
    return Observation(
        span=min(WINDOW, at_us / interval_us),
        blocks=blocks,
        payments=_list_payments(world, view, included),
        rejected_blocks=_count_rejected(world, node, window_start_us, at_us),
        is_voted=has_votes,
    )


def _count_rejected(world: World, node: int, start_us: int, end_us: TimeUs) -> int:
    """Count the blocks that broke a rule of all nodes, or this node's own size limit."""
    count = sum(receiver == node and start_us < time_us <= end_us for time_us, receiver, _, _ in world.invalid_blocks)
    if not world.tables.limits:
        return count
    neighbours = list(world.network.topology.get_neighbors(node))
    for record in world.tree.records[: world.tree.count_published(end_us)][-MAX_BLOCKS:]:
        if record.block.header.gas_used > world.tables.get_limit(node, record.height):
            count += any(start_us < time_us <= end_us for time_us in record.known_us[neighbours].tolist())
    return count


def _get_slot(signed: SignedTransaction) -> _Slot:
    return signed.sender, signed.transaction.nonce


def _count_reversed(stale: BlockRecord, included: dict[_Slot, tuple[int, SignedTransaction]]) -> int:
    """Count the payments of a stale block that were replaced. The same payment with a higher fee doesn't count."""
    return sum(
        included[slot][1].transaction.action != signed.transaction.action
        for signed in stale.block.transactions
        if (slot := _get_slot(signed)) in included
    )


def _list_payments(
    world: World, view: NodeView, included: dict[_Slot, tuple[int, SignedTransaction]]
) -> list[SeenPayment]:
    """Return the transactions of the latest blocks and the pending ones, if they reached the node by themselves."""
    interval_us = world.consensus.rules.interval_us
    pending = {_get_slot(signed): (NOT_INCLUDED, signed) for signed in view.compute_mempool().pending}
    slots = included | pending
    payments = []
    for (sender, nonce), (height, signed) in [*islice(included.items(), MAX_PAYMENTS), *pending.items()]:
        record = world.transactions.get(signed.id)
        if record is None or (arrival_us := record.spread.arrival.item(view.node)) > view.now_us:
            continue
        previous = slots.get((sender, nonce - 1))
        transaction = signed.transaction
        payments.append(
            SeenPayment(
                sender=sender,
                arrival=(arrival_us - view.now_us) / interval_us,
                is_transfer=isinstance(transaction.action, Transfer),
                gas_limit=transaction.gas_limit,
                max_fee_per_gas=transaction.max_fee_per_gas,
                first_height=previous[0] if previous else 0,
                height=height,
            )
        )
    return sorted(payments, key=lambda payment: payment.arrival)
