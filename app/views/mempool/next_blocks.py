"""The next blocks that a node would build from its current mempool, and the transactions that wait for them."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from app.base.entities import Entity
from app.base.formatting import format_amount, format_span, format_tip, name_node, shorten_hash
from app.base.models import Cell, Column, Table
from app.run.address_holders import Holders
from app.run.blocks.block_projection import Filling, iter_fillings
from app.run.payments.transaction_view import TransactionViews
from app.run.payments.transaction_words import explain_transaction
from app.views.mempool.mempool import Mempool, get_arrival_us, get_tip
from chain.ledger.transaction import SignedTransaction
from chain.simulation.world import World
from chain.units import COIN_SYMBOL


def project_blocks(mempool: Mempool) -> tuple[Filling, ...]:
    """Return the next few blocks that the node would build."""
    return tuple(iter_fillings(mempool.view.pending, mempool.base_fee, mempool.ledger.gas_limit))


# Waiting transactions ----------------------------------------------------------------------------------------------


_COLUMNS: Final = (
    Column("", 3, kind="sentence"),
    Column("tip/gas", 7, "right", kind="cost"),
    Column("id", 9),
    Column("from", 9, is_flexible=True),
    Column("to", 9, is_flexible=True),
    Column(f"amount {COIN_SYMBOL}", 10, "right", kind="quantity"),
    Column("waiting", 11, "right", kind="quantity"),
)


class WaitingTransaction(NamedTuple):
    """A waiting transaction."""

    signed: SignedTransaction
    mark: Cell
    """Position of the projected block that includes it."""


def name_waiting(mempool: Mempool) -> str:
    """Return the title of the waiting transactions, with their number."""
    view = mempool.view
    return f"Waiting {len(view.pending) + len(view.queued) + len(view.refused)}"


def build_waiting_table(
    world: World, holders: Holders, mempool: Mempool, blocks: Sequence[Filling]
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
        title=name_waiting(mempool),
        columns=_COLUMNS,
        items=entries,
        build_row=build_row,
        name_entity=lambda entry: Entity("transaction", entry.signed.id),
        empty="The mempool is empty. Send a payment (s)",
        explain=lambda entry: explain_transaction(views, entry.signed.id, title),
        is_ranked=True,
    )
