"""Whether the faucet's payments to an account are lost.

In a split, the faucet can sign one nonce on both sides, and only one of these gifts survives.
"""

from typing import Final

from app.run.blocks.heads import get_canonical, get_finalized, get_node_head
from app.run.blocks.index import get_including_block, get_index
from app.run.payments.repeating import is_nonce_used
from chain.consensus.block_tree import BlockRecord
from chain.node.transaction_records import TransactionRecord
from chain.simulation.facts import is_ancestor
from chain.simulation.world import World
from chain.units import Address, NodeId, TimeUs

GIFT_TRIES: Final = 10
"""Requests for one gift after which a class gives up, since a network may refuse the faucet for good."""
SETTLED_DEPTH: Final = 6
"""Blocks after which a gift's fate counts as settled. Finality can take a hundred, as under proof of stake."""


def get_settled(world: World, at_us: TimeUs) -> BlockRecord:
    """Return the highest block that is final or deep in the chain."""
    final = get_finalized(world, at_us)
    head = get_canonical(world, at_us)
    height = head.height - SETTLED_DEPTH
    return head.get_ancestor(height) if height > final.height else final


def is_agreed(world: World, block: BlockRecord) -> bool:
    """Return whether all nodes that are switched on have a block in their chain."""
    online = (NodeId(node) for node in range(world.node_count) if world.network.links.is_online(node, world.now_us))
    return all(is_ancestor(world, block, get_node_head(world, node, world.now_us)) for node in online)


def is_lost(world: World, gift: TransactionRecord, at_us: TimeUs) -> bool:
    """Return whether a gift is not in the chain, and can no longer get in."""
    if get_including_block(world, gift, at_us) is not None:
        return False
    settled = get_settled(world, at_us)
    is_expired = gift.submitted_us <= settled.published_us - world.ledger.parameters.expiry_us
    return is_expired or is_nonce_used(world, gift.signed, settled)


def can_get_gift(world: World, address: Address, at_us: TimeUs) -> bool:
    """Return whether a gift to an account is in the chain, or can still get in."""
    payments = get_index(world).get_payments(address, at_us)
    gifts = (payment for payment in payments if payment.signed.sender == world.faucet.address)
    return any(not is_lost(world, gift, at_us) for gift in gifts)
