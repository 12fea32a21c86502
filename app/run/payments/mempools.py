"""A node's whole mempool, and the turn of each transaction in it."""

from collections.abc import Callable
from typing import Any

from app.run import reasons
from app.run.blocks.block_projection import iter_fillings
from app.run.cache import Latest
from chain.consensus.block_tree import BlockRecord
from chain.ledger.parameters import LedgerParameters
from chain.node.mempool import NodeMempool
from chain.simulation.world import World
from chain.units import NEVER, SECOND, Hash, NodeId, TimeUs

Turn = reasons.NextBlock | reasons.Outbid | reasons.CrowdedOut

_calm_spans = Latest[range]()
_while_calm = Latest[dict[object, Any]]()
_for_a_moment = Latest[dict[object, Any]]()


def remember[T](world: World, at_us: TimeUs, head: BlockRecord, key: object, compute: Callable[[], T]) -> T:
    """Return something that follows from a mempool on top of a block. It must not refer to the world.

    Several parts of a page ask for the same, and so does a phone every two seconds while its payment waits.
    """
    changes, moment = identify_mempools(world, at_us, head)
    kept = _while_calm if moment is None else _for_a_moment
    known = kept.get(world, (changes, moment), dict)
    if (head.index, key) not in known:
        known[head.index, key] = compute()
    found: T = known[head.index, key]
    return found


def identify_mempools(world: World, at_us: TimeUs, head: BlockRecord) -> tuple[object, object]:
    """Return what stays equal as long as the mempools on a block do: the run's changes, and unless calm, the moment."""
    changes = len(world.history.records), world.network.links.count_changes(world.now_us)
    return changes, None if _is_calm(world, at_us, head, changes) else (at_us, world.kernel.steps)


def _is_calm(world: World, at_us: TimeUs, head: BlockRecord, changes: object) -> bool:
    """Return whether all that waits has arrived everywhere since the run's latest event, and nothing has expired."""
    records = world.history.records
    is_worth_checking = bool(records) and at_us >= records[-1].time_us + SECOND
    is_on_best = head is world.transactions.best  # on another block, more may wait than the table lists as open
    return is_worth_checking and is_on_best and at_us in _calm_spans.get(world, changes, lambda: _find_calm_span(world))


def _find_calm_span(world: World) -> range:
    arrived_us = 0
    expires_us: int = NEVER
    for record in world.transactions.open.values():
        arrival = record.spread.arrival
        arrived_us = int(arrival.max(where=arrival < NEVER, initial=arrived_us))
        expires_us = min(expires_us, record.submitted_us + world.ledger.parameters.expiry_us)
    return range(arrived_us, expires_us)


def get_mempool(world: World, node: NodeId, at_us: TimeUs, head: BlockRecord) -> NodeMempool:
    """Return a node's mempool on top of a block."""
    return remember(world, at_us, head, node, lambda: world.view(node, at_us).compute_mempool(head))


def get_queue(world: World, node: NodeId, at_us: TimeUs, head: BlockRecord) -> Queue:
    """Return the turns in that mempool."""

    def build() -> Queue:
        mempool = get_mempool(world, node, at_us, head)
        return Queue(mempool, world.ledger.next_base_fee(head.hash), world.ledger.parameters)

    return remember(world, at_us, head, (Queue, node), build)


class Queue:
    """The transactions that compete for a block at a node."""

    def __init__(self, mempool: NodeMempool, base_fee: int, parameters: LedgerParameters) -> None:
        fillings = iter_fillings(mempool.pending, base_fee, parameters.gas_limit)
        self._blocks = {signed.id: number for number, block in enumerate(fillings, 1) for signed in block.transactions}
        self._ranks = {signed.id: rank for rank, signed in enumerate(mempool.pending, 1)}
        self._crowded = {refused.signed.id for refused in mempool.refused if refused.rule == "mempool/full"}
        self._room = parameters.max_transactions

    def find_turn(self, transaction: Hash) -> Turn | None:
        """Return a transaction's turn, or None if it doesn't compete."""
        if transaction in self._crowded:
            return reasons.CrowdedOut(self._room)
        if transaction not in self._ranks:
            return None
        rank = self._ranks[transaction]
        number = self._blocks.get(transaction)
        if number == 1:
            return reasons.NextBlock(rank, len(self._ranks))
        return reasons.Outbid(rank, len(self._ranks), number)
