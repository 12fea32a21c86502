"""The next blocks that a node would build from its current mempool, and the transactions that wait for them."""

from bisect import bisect_right
from collections.abc import Iterable, Sequence
from itertools import pairwise
from typing import Final, NamedTuple

from app.base.entities import Entity
from app.base.formatting import format_amount, format_price, format_span, format_tip, name_node, shorten_hash
from app.base.models import Bar, Cell, Column, Table
from app.run.address_holders import Holders
from app.run.block_projection import Filling, iter_fillings
from app.run.index import RunIndex
from app.run.transaction_view import TransactionViews
from app.run.transaction_words import explain_transaction
from app.views.mempool.mempool import Mempool, get_arrival_us, get_tip
from chain.consensus.block_tree import BlockRecord
from chain.ledger.parameters import LedgerParameters
from chain.ledger.transaction import SignedTransaction
from chain.simulation.world import World
from chain.units import COIN_SYMBOL

BAND_EDGES: Final = (30, 80, 150, 300)
"""Lower bounds of the fee bands after the first, as effective tips in price steps."""


class ProjectedBlock(NamedTuple):
    """A block that the node would build."""

    height: int
    transactions: tuple[SignedTransaction, ...]
    base_fee: int
    gas: int
    gas_limit: int
    tips: tuple[int, ...]
    """Effective tip of each transaction, in units per gas."""
    gas_by_band: tuple[int, ...]


def project_blocks(mempool: Mempool) -> tuple[ProjectedBlock, ...]:
    """Return the next few blocks that the node would build."""
    fillings = iter_fillings(mempool.view.pending, mempool.base_fee, mempool.ledger.gas_limit)
    heights = enumerate(fillings, mempool.head.height + 1)
    return tuple(_build_block(filling, height, mempool.ledger) for height, filling in heights)


def _build_block(filling: Filling, height: int, ledger: LedgerParameters) -> ProjectedBlock:
    tips = tuple(get_tip(signed, filling.base_fee) for signed in filling.transactions)
    by_band = [0] * (len(BAND_EDGES) + 1)
    for signed, tip in zip(filling.transactions, tips, strict=True):
        by_band[get_band(tip, ledger)] += signed.transaction.gas_limit
    return ProjectedBlock(
        height=height,
        transactions=filling.transactions,
        base_fee=filling.base_fee,
        gas=filling.gas,
        gas_limit=ledger.gas_limit,
        tips=tips,
        gas_by_band=tuple(by_band),
    )


def get_band(tip: int, ledger: LedgerParameters) -> int:
    """Return the fee band of an effective tip, 0 to 4."""
    return bisect_right(BAND_EDGES, tip // ledger.price_step)


def list_bands(ledger: LedgerParameters) -> tuple[str, ...]:
    """Return the names of the fee bands."""
    edges = [format_price(edge * ledger.price_step, ledger) for edge in BAND_EDGES]
    return f"< {edges[0]}", *(f"{low}–{high}" for low, high in pairwise(edges)), f"≥ {edges[-1]}"


def build_block_bars(blocks: Iterable[ProjectedBlock]) -> tuple[Bar, ...]:
    """Return one bar per projected block, with its fee bands as shares of the gas limit, lowest tips first."""
    bars = []
    for index, block in enumerate(blocks):
        parts = tuple(gas / block.gas_limit for gas in block.gas_by_band)
        note = f"{len(block.transactions)} tx · {block.gas * 100 // block.gas_limit} %"
        bars.append(Bar(f"next #{block.height}" if index == 0 else f"+{index + 1} #{block.height}", parts, note))
    return tuple(bars)


def build_mined_bars(world: World, index: RunIndex, head: BlockRecord, count: int) -> tuple[Bar, ...]:
    """Return the latest blocks of a branch as bars, newest first."""
    bars = []
    for record in reversed(index.get_branch(head)[max(1, head.height + 1 - count) : head.height + 1]):
        by_band = [0] * (len(BAND_EDGES) + 1)
        gas_limit = record.block.header.gas_limit
        for receipt in world.ledger.receipts(record.hash):
            by_band[get_band(receipt.tip_per_gas, world.setup.ledger)] += receipt.gas_used
        note = f"{len(record.block.transactions)} tx · {record.block.header.gas_used * 100 // gas_limit} %"
        bars.append(Bar(f"✓ #{record.height}", tuple(gas / gas_limit for gas in by_band), note))
    return tuple(bars)


# Waiting transactions ----------------------------------------------------------------------------------------------


_COLUMNS: Final = (
    Column("", 3),
    Column("tip/gas", 7, "right"),
    Column("id", 9),
    Column("from", 9, is_flexible=True),
    Column("to", 9, is_flexible=True),
    Column(f"amount {COIN_SYMBOL}", 10, "right"),
    Column("waiting", 11, "right"),
)


class WaitingTransaction(NamedTuple):
    """A waiting transaction."""

    signed: SignedTransaction
    mark: Cell
    """Position of the projected block that includes it."""


def build_waiting_table(
    world: World, holders: Holders, mempool: Mempool, blocks: Sequence[ProjectedBlock]
) -> Table[WaitingTransaction]:
    """Return the node's transactions: pending ones by projected block, then queued, then refused."""
    view = mempool.view
    views = TransactionViews(world, mempool.at_us, mempool.node)
    title = f"Waiting at {name_node(world, mempool.node)}"
    taken = {signed.id: number for number, block in enumerate(blocks, 1) for signed in block.transactions}
    numbered = [(signed, taken.get(signed.id)) for signed in view.pending]
    entries = []
    for signed, block_number in numbered:
        text = f"+{block_number}" if block_number else "…"
        entries.append(WaitingTransaction(signed, Cell(text, "good" if block_number == 1 else "pending")))
    for hindrances, mark in ((view.queued, Cell("◌ ?", "pending")), (view.refused, Cell("✗ ?", "bad"))):
        entries += [WaitingTransaction(hindrance.signed, mark) for hindrance in hindrances]

    def build_row(entry: WaitingTransaction) -> tuple[Cell, ...]:
        signed = entry.signed
        action = entry.signed.transaction.action
        waited_us = mempool.at_us - get_arrival_us(world, signed.id, mempool.node)
        return (
            entry.mark,
            Cell(format_tip(get_tip(signed, mempool.base_fee), world.setup.ledger), "strong"),
            Cell(shorten_hash(signed.id)),
            Cell(holders.describe(signed.sender)),
            Cell(holders.describe(action.recipient)),
            Cell(format_amount(action.amount, world.setup.ledger, 4)),
            Cell(format_span(waited_us), "muted"),
        )

    return Table(
        title=f"Waiting {len(entries)}",
        columns=_COLUMNS,
        items=entries,
        build_row=build_row,
        name_entity=lambda entry: Entity("transaction", entry.signed.id),
        empty="The mempool is empty. Send a payment (s)",
        explain=lambda entry: explain_transaction(views, entry.signed.id, title),
    )
