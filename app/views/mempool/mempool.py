"""A node's mempool at a present or past point in time, with statistics."""

from collections import Counter
from typing import Final, NamedTuple

from app.base import formatting
from app.base.entities import Entity
from app.base.formatting import format_coins, format_count, format_span, name_node, plural, shorten_hash
from app.base.models import NamedValue
from app.run.blocks.index import RunIndex
from chain.consensus.block_tree import BlockRecord
from chain.ledger.fees import compute_effective_tip
from chain.ledger.parameters import TRANSFER_GAS, LedgerParameters
from chain.ledger.transaction import SignedTransaction
from chain.node.mempool import NodeMempool, compute_mempool
from chain.simulation.world import World
from chain.units import Hash, NodeId, TimeUs

INTERVAL_BLOCKS: Final = 30
"""Blocks over which the mean interval is computed."""


class Mempool(NamedTuple):
    """A node's mempool at a point in time."""

    node: NodeId
    at_us: TimeUs
    head: BlockRecord
    base_fee: int
    """Base fee of the next block, in units per gas."""
    ledger: LedgerParameters
    view: NodeMempool


def get_mempool(world: World, node: NodeId, at_us: TimeUs) -> Mempool:
    """Return a node's mempool on top of its head."""
    seen = world.view(node, at_us)
    head = seen.get_head()
    entries = [(arrival_us, record.signed) for arrival_us, record in seen.get_held(head)]
    view = compute_mempool(entries, world.ledger, head.hash, at_us)
    base_fee = world.ledger.next_base_fee(head.hash)
    return Mempool(node=node, at_us=at_us, head=head, base_fee=base_fee, ledger=world.setup.ledger, view=view)


def get_tip(signed: SignedTransaction, base_fee: int) -> int:
    """Return the effective tip that a proposer would earn, in units per gas."""
    transaction = signed.transaction
    return compute_effective_tip(transaction.max_fee_per_gas, transaction.max_tip_per_gas, base_fee)


def get_arrival_us(world: World, transaction: Hash, node: NodeId) -> int:
    """Return when a node received a transaction, or NEVER."""
    record = world.transactions.get(transaction)
    assert record is not None
    return record.spread.arrival_us(node)


def find_oldest(world: World, mempool: Mempool) -> tuple[SignedTransaction, int] | None:
    """Return the transaction that has waited longest at the node, and its waiting time in microseconds."""
    waiting = [*mempool.view.pending, *(hindrance.signed for hindrance in mempool.view.queued)]
    ages = [(get_arrival_us(world, signed.id, mempool.node), index) for index, signed in enumerate(waiting)]
    if not ages:
        return None
    arrival_us, position = min(ages)
    return waiting[position], mempool.at_us - arrival_us


def compute_interval_us(world: World, index: RunIndex, head: BlockRecord) -> int:
    """Return the mean interval of the latest blocks, or the protocol's target while there are too few."""
    first = max(0, head.height - INTERVAL_BLOCKS)
    if head.height - first < 3:
        return world.consensus.rules.interval_us
    start = index.get_branch(head)[first]
    return (head.block.header.time_us - start.block.header.time_us) // (head.height - first)


def _describe_queue(view: NodeMempool) -> str:
    """Return what most queued transactions wait for: behind an earlier one of their sender, what that waits for."""
    causes = {queued.signed.sender: queued.rule for queued in view.queued if queued.rule != "ledger/nonce"}
    reasons = Counter(causes.get(queued.signed.sender, queued.rule) for queued in view.queued).most_common(1)
    what = {"ledger/fee-cap": "lower fees", "ledger/balance": "coins"}
    return f"wait for {what.get(reasons[0][0], 'an earlier one')}" if reasons else ""


def build_fields(world: World, index: RunIndex, mempool: Mempool) -> tuple[NamedValue, ...]:
    """Return a summary of the mempool."""
    ledger = world.setup.ledger
    view = mempool.view
    head = mempool.head
    base_fee = mempool.base_fee
    size = sum(signed.size_bytes for signed in view.pending)
    queued = len(view.queued)
    oldest = find_oldest(world, mempool)
    before = head.block.header.base_fee_per_gas
    city = world.network.places[mempool.node].city
    if base_fee > before:
        trend = f"up from {formatting.format_price(before, ledger)}"
    elif base_fee < before:
        trend = f"down from {formatting.format_price(before, ledger)}"
    else:
        trend = "unchanged"
    name = name_node(world, mempool.node)
    interval_us = compute_interval_us(world, index, head)
    head_name = f"#{head.height} {shorten_hash(head.hash)}"
    fields = [
        NamedValue("node", "node", name, "accent", note=city, entity=Entity("node", mempool.node)),
        NamedValue("head", "head", head_name, "accent", entity=Entity("block", head.hash)),
        NamedValue(
            "pending", "pending", plural(len(view.pending), "transaction"), "strong", note=f"{format_count(size)} B"
        ),
        NamedValue("queued", "queued", format_count(queued), note=_describe_queue(view)),
        NamedValue("refused", "refused", format_count(len(view.refused)), "bad" if view.refused else "text"),
        NamedValue("base-fee", "base fee", formatting.format_per_gas(base_fee, ledger), note=trend),
        NamedValue("cost", "a payment", format_coins(TRANSFER_GAS * base_fee, ledger, 6), note="and the tip"),
        NamedValue("oldest", "oldest", "none", "muted"),
        NamedValue(
            "interval", "interval", format_span(interval_us) if interval_us else "by hand", note="between blocks"
        ),
    ]
    if oldest is not None:
        digest = oldest[0].id
        waited = format_span(oldest[1])
        entity = Entity("transaction", digest)
        fields[-2] = NamedValue("oldest", "oldest", shorten_hash(digest), "accent", note=waited, entity=entity)
    return tuple(fields)
