"""The payments that wait, and those in the newest blocks, with names. Their messages are never shown here."""

from collections.abc import Iterable
from itertools import islice
from typing import Final

from pydantic import BaseModel, Field

from app.base.formatting import FULL_CELLS, format_coins, name_maker, plural
from app.run.address_holders import Holders
from app.run.payments.transaction_view import TransactionView, TransactionViews
from chain.node.transaction_records import TransactionRecord
from chain.simulation.world import World
from chain.units import TimeUs

SHOWN_BLOCKS: Final = 2
SEARCHED_BLOCKS: Final = 100
MAX_ENTRIES: Final = 8


class LedgerEntryModel(BaseModel):
    """A payment. It keeps its id when it enters a block."""

    id: str
    sender: str
    recipient: str
    amount: str = Field(examples=["2.5 CR"])
    is_by_student: bool
    is_own: bool = Field(default=False, description="Whether you send or receive it.")


class LedgerBoxModel(BaseModel):
    """A block, or the payments that wait for one."""

    height: int | None = Field(default=None, description="Null for those that wait.")
    maker: str = ""
    is_by_student: bool = False
    count: int
    confirmations: int = Field(default=0, description="Of the payments in a block.")
    entries: list[LedgerEntryModel] = Field(description="The first few: yours, then students', the newest first.")


def describe_entry(view: TransactionView, holders: Holders) -> LedgerEntryModel:
    """Return who pays whom how much."""
    names = [holders.describe(recipient) for recipient in view.recipients] or ["the network"]
    is_gift = view.sender == view.observer.world.faucet.address
    return LedgerEntryModel(
        id=view.id.hex(),
        sender="The network" if is_gift else holders.describe(view.sender),
        recipient=names[0] if len(names) == 1 else plural(len(names), "person", "people"),
        amount=format_coins(view.action.amount, holders.ledger, 3),
        is_by_student=view.sender in holders.participants,
    )


def describe_ledger(
    world: World, now_us: TimeUs, node: int | None = None, *, skips_empty: bool = False
) -> list[LedgerBoxModel]:
    """Return the waiting payments and then the newest blocks, as a participant's node or the best chain has them.

    With ``skips_empty``, blocks with payments stay in view while empty ones confirm them.
    """
    views = TransactionViews(world, now_us, None if node is None else world.get_used_node(node))
    own = None if node is None else world.tables.owners[node].address
    boxes = [_fill_box(views, own, _find_waiting(views))]
    searched = min(SEARCHED_BLOCKS if skips_empty else SHOWN_BLOCKS, views.head.height)
    newest = islice(world.tree.iter_branch(views.head), searched)
    shown = sorted(newest, key=lambda block: not block.block.transactions)[:SHOWN_BLOCKS]
    for block in sorted(shown, key=lambda block: -block.height):
        records = filter(None, (world.transactions.get(signed.id) for signed in block.block.transactions))
        box = _fill_box(views, own, records)
        box.height = block.height
        box.confirmations = views.head.height - block.height + 1
        box.maker = name_maker(world, block, FULL_CELLS)
        box.is_by_student = world.tables.is_by_owner(block)
        boxes.append(box)
    return boxes


def _find_waiting(views: TransactionViews) -> Iterable[TransactionRecord]:
    table = views.world.transactions
    if views.node is None:
        known = (*table.open.values(), *table.iter_above(views.head, views.world.tree))
        return (record for record in known if record.submitted_us <= views.at_us and views.get(record).is_waiting)
    mempool = views.world.view(views.node, views.at_us).compute_mempool(views.head)  # cheaper than a view of each
    waiting = (*mempool.pending, *(hindrance.signed for hindrance in mempool.queued))
    return filter(None, (table.get(signed.id) for signed in waiting))


def _fill_box(views: TransactionViews, own: bytes | None, records: Iterable[TransactionRecord]) -> LedgerBoxModel:
    holders = Holders(views.world)

    def is_own(record: TransactionRecord) -> bool:
        payments = record.signed.transaction.action.get_payments()
        return own in (record.signed.sender, *(payment.recipient for payment in payments))

    def weigh(record: TransactionRecord) -> tuple[bool, bool, int]:
        return is_own(record), record.signed.sender in holders.participants, record.index

    ranked = sorted(records, key=weigh, reverse=True)
    entries = []
    for record in ranked[:MAX_ENTRIES]:
        entry = describe_entry(views.get(record), holders)
        entry.is_own = is_own(record)
        entries.append(entry)
    return LedgerBoxModel(count=len(ranked), entries=entries)
