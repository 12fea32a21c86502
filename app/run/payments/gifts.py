"""Whether the faucet's payments to an account are lost.

In a split, the faucet can sign one nonce on both sides, and only one of these gifts survives.
"""

from typing import Final

from app.run.blocks.heads import get_canonical, get_finalized
from app.run.blocks.index import get_including_block, get_index
from chain.consensus.block_tree import BlockRecord
from chain.simulation.world import World
from chain.units import Address, TimeUs

SETTLED_DEPTH: Final = 6
"""Blocks after which a gift's fate counts as settled. Finality can take a hundred, as under proof of stake."""


def get_settled(world: World, at_us: TimeUs) -> BlockRecord:
    """Return the highest block that is final or deep in the chain."""
    final = get_finalized(world, at_us)
    head = get_canonical(world, at_us)
    height = head.height - SETTLED_DEPTH
    return head.get_ancestor(height) if height > final.height else final


def can_get_gift(world: World, address: Address, at_us: TimeUs, *, among_first: int | None = None) -> bool:
    """Return whether a gift to an account is in the chain, or can still get in. By default, all its gifts count."""
    faucet = world.faucet.address
    settled = get_settled(world, at_us)
    next_nonce = world.ledger.state(settled.hash).get_account(faucet).nonce
    expired_us = settled.published_us - world.ledger.parameters.expiry_us
    head = get_canonical(world, at_us)
    gifts = [payment for payment in get_index(world).get_payments(address, at_us) if payment.signed.sender == faucet]
    for gift in gifts[:among_first]:
        is_open = gift.signed.transaction.nonce >= next_nonce and gift.submitted_us > expired_us
        if is_open or get_including_block(world, gift, at_us, head) is not None:
            return True
    return False
