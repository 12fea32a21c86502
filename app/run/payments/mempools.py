"""A node's whole mempool, and the turn of each transaction in it."""

from app.run import reasons
from app.run.blocks.block_projection import iter_fillings
from app.run.cache import Latest
from chain.consensus.block_tree import BlockRecord
from chain.ledger.parameters import LedgerParameters
from chain.node.mempool import NodeMempool
from chain.simulation.world import World
from chain.units import Hash, NodeId, TimeUs

Turn = reasons.NextBlock | reasons.Outbid | reasons.CrowdedOut

_latest = Latest[NodeMempool]()
"""Several parts of a page ask for the same one."""


def get_mempool(world: World, node: NodeId, at_us: TimeUs, head: BlockRecord) -> NodeMempool:
    """Return a node's mempool on top of a block."""
    key = node, at_us, head.hash, world.kernel.steps, len(world.history.records)
    return _latest.get(world, key, lambda: world.view(node, at_us).compute_mempool(head))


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
