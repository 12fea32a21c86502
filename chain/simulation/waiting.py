"""The payments that a chain still owes a block: valid, affordable, and next in line for their sender."""

from collections.abc import Sequence
from typing import Final

from chain.access import Right
from chain.consensus.block_tree import BlockRecord
from chain.node.mempool import compute_mempool
from chain.node.transaction_records import TransactionRecord
from chain.simulation.facts import is_included
from chain.simulation.world import World

MANY_BLOCKS: Final = 10
"""A payment is worth a note once this many blocks have left it out."""


def list_waiting(world: World, head: BlockRecord, at_us: int) -> list[TransactionRecord]:
    """Return the payments that could follow a block at a time, oldest first, by the rules of a mempool."""
    recent = world.transactions.get_recent(at_us - world.ledger.parameters.expiry_us, at_us)
    access = world.access
    candidates = [
        record
        for record in recent
        if not is_included(world, record, head)
        and not _is_dropped(world, record, at_us)
        and (access.is_public or access.is_allowed_in(Right.SEND, record.signed.sender, head.height + 1))
    ]
    if not candidates:  # the state of an old block is costly to restore
        return []
    entries = [(record.submitted_us, record.signed) for record in candidates]
    pending = {signed.id for signed in compute_mempool(entries, world.ledger, head.hash, at_us).pending}
    return [record for record in candidates if record.id in pending]


def list_passed_over(world: World, path: Sequence[BlockRecord], spread_us: int) -> list[TransactionRecord]:
    """Return the waiting payments that each of the last blocks of a chain could have included, oldest first.

    ``path`` begins with genesis. ``spread_us`` is the time that a payment may need to reach the proposers.
    """
    if len(path) <= MANY_BLOCKS:
        return []
    parent, *blocks = path[-MANY_BLOCKS - 1 :]
    sent_us = min(blocks[0].block.header.time_us, blocks[-1].published_us - spread_us)
    old = [record for record in list_waiting(world, path[-1], world.now_us) if record.submitted_us <= sent_us]
    if not old:
        return []
    ready = set(list_waiting(world, parent, sent_us))
    base_fee = max(record.block.header.base_fee_per_gas for record in blocks)
    blocked = set()
    passed_over = []
    for record in sorted(old, key=lambda record: record.signed.transaction.nonce):
        if record not in ready or record.signed.transaction.max_fee_per_gas < base_fee:
            blocked.add(record.signed.sender)
        if record.signed.sender not in blocked:
            passed_over.append(record)
    return sorted(passed_over, key=lambda record: record.index)


def _is_dropped(world: World, record: TransactionRecord, at_us: int) -> bool:
    """Return whether a payment was removed on request, or every node that had it has lost it in a crash."""
    if world.transactions.is_forgotten(record.id):
        return True
    crashes = world.tables.crashes
    return record.origin in crashes and all(
        any(arrival_us <= crash_us <= at_us for crash_us in crashes.get(node, ()))
        for node, arrival_us in enumerate(record.spread.arrival.tolist())
        if arrival_us <= at_us
    )
