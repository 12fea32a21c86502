"""Differences between the nodes' mempools at a point in time, computed as a matrix of transactions and nodes."""

from collections.abc import Sequence
from typing import Final, NamedTuple

import numpy as np
import numpy.typing as npt

from app.base.entities import Entity
from app.base.formatting import format_count, name_node, widen_for_names
from app.base.models import Cell, Column, Table
from app.run.blocks.heads import get_canonical, get_node_head
from chain.consensus.block_tree import BlockRecord
from chain.node.transaction_records import TransactionRecord
from chain.simulation.world import World
from chain.units import NodeId, TimeUs


class Difference(NamedTuple):
    """Comparison of a node's mempool with the selected node's."""

    node: NodeId
    head: BlockRecord
    waiting: int
    """Transactions in its mempool."""
    missing: int
    """Transactions that only the selected node has."""
    extra: int
    """Transactions that only this node has."""
    is_online: bool


def get_candidates(world: World, at_us: TimeUs, heads: Sequence[BlockRecord]) -> Sequence[TransactionRecord]:
    """Return the transactions that may have been pending on top of any of the heads."""
    transactions = world.transactions
    if at_us < transactions.changed_us:
        return transactions.get_recent(at_us - world.ledger.parameters.expiry_us, at_us)
    found = dict(transactions.open)
    for head in {head.index: head for head in heads}.values():
        found |= {record.index: record for record in transactions.iter_above(head, world.tree)}
    return [found[index] for index in sorted(found)]


def compare_nodes(world: World, chosen: NodeId, at_us: TimeUs) -> list[Difference]:
    """Compare every node's mempool with the selected one's.

    This counts pending, queued and refused transactions: all that have arrived, have not expired, and whose nonce is
    unused at the node's head.
    """
    nodes = range(world.node_count)
    heads = [world.view(node, at_us).get_head() for node in nodes]
    records = get_candidates(world, at_us, heads)
    waiting = _compute_waiting(world, records, heads, at_us)
    mine = waiting[:, chosen, None]
    counts = waiting.sum(axis=0)
    missing = (mine & ~waiting).sum(axis=0)
    extra = (waiting & ~mine).sum(axis=0)
    links = world.network.links
    return [
        Difference(
            node=NodeId(node),
            head=get_node_head(world, node, at_us),
            waiting=int(counts[node]),
            missing=int(missing[node]),
            extra=int(extra[node]),
            is_online=links.is_online(node, at_us),
        )
        for node in nodes
    ]


def _compute_waiting(
    world: World, records: Sequence[TransactionRecord], heads: list[BlockRecord], at_us: TimeUs
) -> npt.NDArray[np.bool_]:
    """Return a matrix (transaction × node) of whether a node's mempool has a transaction."""
    if not records:
        return np.zeros((0, len(heads)), dtype=np.bool_)
    arrivals = np.stack([record.spread.arrival for record in records])
    waiting = (arrivals <= at_us) & (arrivals > at_us - world.ledger.parameters.expiry_us)
    for head in {record.index: record for record in heads}.values():
        state = world.ledger.state(head.hash)
        nonces = {sender: state.get_account(sender).nonce for sender in {record.signed.sender for record in records}}
        unused = [record.signed.transaction.nonce >= nonces[record.signed.sender] for record in records]
        followers = [node for node, node_head in enumerate(heads) if node_head is head]
        waiting[:, followers] &= np.array(unused)[:, None]
    return waiting


_COLUMNS: Final = (
    Column("node", 5),
    Column("head", 9, is_flexible=True, kind="sentence"),
    Column("pending", 7, "right", kind="quantity"),
    Column("missing", 7, "right", kind="quantity"),
    Column("extra", 5, "right", kind="quantity"),
)


def build_nodes_table(world: World, chosen: NodeId, at_us: TimeUs) -> Table[Difference]:
    """Return the nodes, with the differences between their mempools and the selected one's."""
    best = get_canonical(world, at_us)

    def build_row(difference: Difference) -> tuple[Cell, ...]:
        is_chosen = difference.node == chosen
        behind = best.height - difference.head.height
        head = f"#{difference.head.height} {difference.head.hash.hex()[-4:]}" + (f" −{behind}" if behind > 0 else "")
        name = ("▸" if is_chosen else "") + name_node(world, difference.node)
        if not difference.is_online:
            return Cell(name, "muted"), Cell("○ off", "muted"), Cell("–"), Cell("–"), Cell("–")
        missing = f"−{difference.missing}" if difference.missing else "="
        extra = f"+{difference.extra}" if difference.extra else "="
        return (
            Cell(name, "strong" if is_chosen else "text"),
            Cell(head, "text" if difference.head is best else "warning"),
            Cell(format_count(difference.waiting), "strong"),
            Cell("–" if is_chosen else missing, "warning" if difference.missing else "muted"),
            Cell("–" if is_chosen else extra, "accent" if difference.extra else "muted"),
        )

    differences = compare_nodes(world, chosen, at_us)
    differing = sum(difference.missing > 0 or difference.extra > 0 for difference in differences)
    verb = "differs" if differing == 1 else "differ"
    title = f"Nodes · {differing} {verb}" if differing else "Nodes · all alike"
    return Table(
        title=title,
        columns=widen_for_names(world, _COLUMNS, "node"),
        items=differences,
        build_row=build_row,
        name_entity=lambda difference: Entity("node", difference.node),
    )
