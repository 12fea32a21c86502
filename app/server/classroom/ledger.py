"""The payments that wait, and those in the newest blocks, with names. Their messages are never shown here."""

from collections.abc import Iterable
from itertools import islice
from operator import attrgetter
from typing import Final, NamedTuple

from pydantic import BaseModel, Field

from app.base.formatting import FULL_CELLS, format_coins, name_maker, plural
from app.run.address_holders import Holders
from app.run.payments.mempools import get_mempool
from app.run.payments.transaction_view import TransactionViews, list_recipients
from chain.ledger.transaction import SignedTransaction
from chain.simulation.world import World
from chain.units import Address, Hash, TimeUs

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


def describe_entry(world: World, signed: SignedTransaction, holders: Holders) -> LedgerEntryModel:
    """Return who pays whom how much."""
    action = signed.transaction.action
    recipients = list_recipients(action)
    if len(recipients) > 1:
        recipient = plural(len(recipients), "person", "people")
    else:
        recipient = holders.describe(recipients[0]) if recipients else "the network"
    is_gift = signed.sender == world.faucet.address
    return LedgerEntryModel(
        id=signed.id.hex(),
        sender="The network" if is_gift else holders.describe(signed.sender),
        recipient=recipient,
        amount=format_coins(action.amount, holders.ledger, 3),
        is_by_student=signed.sender in holders.participants,
    )


class _Line(NamedTuple):
    """What decides whether a payment is among the first few."""

    parties: frozenset[Address]
    is_by_student: bool
    number: int
    signed: SignedTransaction


class Ledgers:
    """The ledgers of one moment, which have most of their payments in common."""

    def __init__(self, world: World) -> None:
        self._world = world
        self._holders = Holders(world)
        self._lines: dict[Hash, _Line] = {}
        self._ranked: dict[int, list[_Line]] = {}
        """By the index of their block."""
        self._entries: dict[int, LedgerEntryModel] = {}

    def describe(self, now_us: TimeUs, node: int | None = None, *, skips_empty: bool = False) -> list[LedgerBoxModel]:
        """Return the waiting payments and then the newest blocks, as a participant's node or the best chain has them.

        With ``skips_empty``, blocks with payments stay in view while empty ones confirm them.
        """
        world = self._world
        views = TransactionViews(world, now_us, None if node is None else world.get_used_node(node))
        own = None if node is None else world.tables.owners[node].address
        boxes = [self._fill_box(own, self._rank(_find_waiting(views)))]
        searched = min(SEARCHED_BLOCKS if skips_empty else SHOWN_BLOCKS, views.head.height)
        newest = islice(world.tree.iter_branch(views.head), searched)
        shown = sorted(newest, key=lambda block: not block.block.transactions)[:SHOWN_BLOCKS]
        for block in sorted(shown, key=lambda block: -block.height):
            if block.index not in self._ranked:
                self._ranked[block.index] = self._rank(block.block.transactions)
            box = self._fill_box(own, self._ranked[block.index])
            box.height = block.height
            box.confirmations = views.head.height - block.height + 1
            box.maker = name_maker(world, block, FULL_CELLS)
            box.is_by_student = world.tables.is_by_owner(block)
            boxes.append(box)
        return boxes

    def _rank(self, transactions: Iterable[SignedTransaction]) -> list[_Line]:
        lines = (self._lines.get(signed.id) or self._add_line(signed) for signed in transactions)
        return sorted(filter(None, lines), key=attrgetter("is_by_student", "number"), reverse=True)

    def _fill_box(self, own: Address | None, ranked: list[_Line]) -> LedgerBoxModel:
        own_lines = [line for line in ranked if own in line.parties]
        others = (line for line in ranked if own not in line.parties)
        entries = [self._get_own_entry(line) for line in own_lines[:MAX_ENTRIES]]
        entries += map(self._get_entry, islice(others, MAX_ENTRIES - len(entries)))
        return LedgerBoxModel(count=len(ranked), entries=entries)

    def _add_line(self, signed: SignedTransaction) -> _Line | None:
        """Return None for a transaction that was never published."""
        record = self._world.transactions.get(signed.id)
        if record is None:
            return None
        recipients = (payment.recipient for payment in signed.transaction.action.get_payments())
        is_by_student = signed.sender in self._holders.participants
        self._lines[signed.id] = _Line(frozenset((signed.sender, *recipients)), is_by_student, record.index, signed)
        return self._lines[signed.id]

    def _get_entry(self, line: _Line) -> LedgerEntryModel:
        if line.number not in self._entries:
            self._entries[line.number] = describe_entry(self._world, line.signed, self._holders)
        return self._entries[line.number]

    def _get_own_entry(self, line: _Line) -> LedgerEntryModel:
        return self._get_entry(line).model_copy(update={"is_own": True})


def _find_waiting(views: TransactionViews) -> list[SignedTransaction]:
    table = views.world.transactions
    if views.node is None:
        known = (*table.open.values(), *table.iter_above(views.head, views.world.tree))
        submitted = (record for record in known if record.submitted_us <= views.at_us)
        return [record.signed for record in submitted if views.get(record).is_waiting]
    mempool = get_mempool(views.world, views.node, views.at_us, views.head)  # cheaper than a view of each
    return [*mempool.pending, *(hindrance.signed for hindrance in mempool.queued)]
