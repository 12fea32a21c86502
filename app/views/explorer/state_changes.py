"""State changes of blocks and transactions, with values before and after.

They are the difference of two Merkle maps. For a transaction, the block is re-executed up to it (``Ledger.open_run``).
Recent results are cached, because pages request them in every frame.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

from app.base.entities import Entity
from app.base.formatting import format_amount, format_coins
from app.base.models import Cell, CellKind, Column, Table, Tone
from app.run.address_holders import Holders
from app.run.cache import per_world
from chain.consensus.block_tree import BlockRecord
from chain.encoding import decode
from chain.ledger.state import CODE_MARK, EMPTY_ACCOUNT, AccountState
from chain.simulation.world import World
from chain.units import Address, Hash
from chain.wallet.address import ADDRESS_BYTES

MAX_KEPT: Final = 16


class ValueChange(NamedTuple):
    """A changed value."""

    address: Address
    what: str
    """``balance``, ``nonce``, ``code``, or a storage slot."""
    before: str
    after: str
    delta: int = 0
    """Change in units, for balances."""


_known = per_world(dict[tuple[Hash, int], tuple[ValueChange, ...]])


def get_changes(world: World, record: BlockRecord, position: int = -1) -> tuple[ValueChange, ...]:
    """Return the changes of a block, or of its transaction at ``place``."""
    known = _known(world)
    key = (record.hash, position)
    if key not in known:
        known[key] = tuple(_compute(world, record, position))
        while len(known) > MAX_KEPT:
            del known[next(iter(known))]
    return known[key]


def _compute(world: World, record: BlockRecord, position: int) -> Iterator[ValueChange]:
    if record.parent is None:
        return
    before = world.ledger.state(record.parent.hash)
    after = world.ledger.state(record.hash)
    if position >= 0:
        run = world.ledger.open_run(record.hash, position)
        before = run.changes.build_state()
        run.apply(record.block.transactions[position])
        after = run.changes.build_state()
    for key, old, new in before.iterate_differences(after):
        address = Address(key[:ADDRESS_BYTES])
        if len(key) == ADDRESS_BYTES:
            was, now = (EMPTY_ACCOUNT if encoded is None else decode(AccountState, encoded) for encoded in (old, new))
            if was.balance != now.balance:
                one, other = (format_amount(account.balance, world.setup.ledger) for account in (was, now))
                yield ValueChange(
                    address=address, what="balance", before=one, after=other, delta=now.balance - was.balance
                )
            if was.nonce != now.nonce:
                yield ValueChange(address, "nonce", str(was.nonce), str(now.nonce))
        elif key[ADDRESS_BYTES:] == CODE_MARK:
            yield ValueChange(address, "code", _describe_size(old), _describe_size(new))
        else:
            slot = int.from_bytes(key[ADDRESS_BYTES + 1 :])
            yield ValueChange(address, f"storage {slot:x}"[:24], _describe_word(old), _describe_word(new))


def _describe_size(code: bytes | None) -> str:
    return "none" if code is None else f"{len(code)} bytes"


def _describe_word(word: bytes | None) -> str:
    return "0" if word is None else f"0x{word.hex()}"


_COLUMNS: Final = (
    Column("account", 9, is_flexible=True),
    Column("what", 8, kind="sentence"),
    Column("before", 13, "right", is_flexible=True, kind="integer"),
    Column("after", 13, "right", is_flexible=True, kind="integer"),
    Column("change", 12, "right", kind="quantity"),
)


def build_changes_table(world: World, holders: Holders, record: BlockRecord, position: int = -1) -> Table[ValueChange]:
    """Return the changes of a block, or of its transaction at ``place``, as a table."""
    changes = get_changes(world, record, position)
    if position >= 0:  # so that the column adds up
        burned = world.ledger.execution(record.hash).receipts[position].burned
        changes = (
            *changes,
            ValueChange(
                address=Address(bytes(ADDRESS_BYTES)), what="burned", before="", after="destroyed", delta=-burned
            ),
        )

    def build_row(change: ValueChange) -> tuple[Cell, ...]:
        tone: Tone = "text"
        delta = ""
        if change.delta:
            tone = "good" if change.delta > 0 else "warning"
            sign = "+" if change.delta > 0 else "−"
            delta = sign + format_coins(abs(change.delta), world.setup.ledger, 4)
        kind: CellKind | None = "quantity" if change.what in ("balance", "code") else None
        return (
            Cell("nobody" if change.what == "burned" else holders.describe(change.address), "accent"),
            Cell(change.what),
            Cell(change.before, "muted", kind),
            Cell(change.after, kind=kind),
            Cell(delta, tone),
        )

    title = f"State changes {len(changes)}"
    empty = "No changes" if record.parent is not None else "Genesis defines the initial state"
    return Table(
        title=title,
        columns=_COLUMNS,
        items=changes,
        build_row=build_row,
        name_entity=lambda change: Entity("address", change.address),
        empty=empty,
    )
