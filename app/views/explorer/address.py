"""The address page: holder, balance, transactions and proposed blocks."""

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from itertools import filterfalse
from typing import Any, Final, NamedTuple

from app.base.commands import get_command, name_entry
from app.base.entities import Entity
from app.base.formatting import format_amount, format_bytes, format_clock, format_coins, name_node, plural, shorten_hash
from app.base.models import Cell, CellKind, Column, Explanation, NamedValue, Table, Tone
from app.run.address_holders import HolderKind, Holders
from app.run.blocks.earnings import find_earning
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import Selection, get_index
from app.run.blocks.known_chain import KnownChain
from app.run.blocks.movements import read_transfer
from app.run.contracts.contracts import Deployed, get_deployed, get_library
from app.run.payments.action_words import describe_action
from app.run.payments.income import Income, list_income
from app.run.payments.income_words import INCOME_MARKS, describe_income, explain_income, name_income
from app.run.payments.payment import Payment, format_change, format_signed, read_payment
from app.run.payments.token_payments import find_signed_payment, iter_token_transactions
from app.run.payments.tokens import get_token
from app.run.payments.transaction_view import TransactionViews
from app.run.payments.transaction_words import AT_RISK, get_mark
from app.views.explorer.contract_tables import build_contract_fields, build_contract_tables
from app.views.explorer.model import Page
from app.views.explorer.status import get_block_status
from chain.consensus.block_tree import BlockRecord
from chain.lazy_list import LazyList
from chain.node.transaction_records import TransactionRecord
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import Address, TimeUs
from chain.wallet.address import encode_ethereum_address

KIND_WORDS: Final[dict[HolderKind, str]] = {
    "own account": "one of your accounts",
    "other wallet": "an account in another of your wallets",
    "address book": "in your address book",
    "watched": "a watch-only address; your wallet has no key for it",
    "participant": "a participant in this class",
    "person": "a simulated person who sends and receives payments",
    "miner": "receives a node's rewards",
    "member": "a member of this network that signs for its own node",
    "contract": "an account controlled by its code",
    "faucet": "gives away the simulated coins that the network started with",
}


def build_address_page(simulation: Simulation, holders: Holders, address: Address, at_us: TimeUs) -> Page:
    """Return the page of an address, even if it was never used."""
    world = simulation.world
    index = get_index(world)
    holder = holders.get(address)
    views = TransactionViews(world, at_us)
    payments = index.get_history(address, at_us, views.head)
    history = _History(payments, list_income(views, address))
    blocks = index.get_proposed(address, at_us)
    has_token_payments = any(iter_token_transactions(views, address, most=1))
    is_used = bool(history) or index.is_used(address, at_us) or has_token_payments
    contract = get_deployed(world, address, at_us, get_library(), holders)
    known = contract if contract and contract.artifact else holder
    name = holders.name_contract(address) or (known.name if known else holders.shorten(address))
    kind: HolderKind | None = None
    if holder:
        kind = holder.kind
    elif contract:
        kind = "contract"
    meaning = KIND_WORDS[kind] if kind else "No name is known here for this account."
    tables: list[Table[Any]] = list(build_contract_tables(world, holders, contract, at_us)) if contract else []
    tables.append(_build_history(views, holders, address, history))
    if blocks:
        tables.append(_build_mined(world, blocks, at_us))
    return Page(
        title=f"{'Contract' if contract else 'Address'} {name}",
        state=f"● {kind or 'unknown holder'}" + ("" if is_used else " · never used"),
        tone="accent" if holder else "muted",
        meaning=meaning[0].upper() + meaning[1:],
        fields=tuple(
            _build_fields(world, holders, address, payments=payments, blocks=blocks, at_us=at_us, contract=contract)
        ),
        tables=tuple(tables),
        copy=(holders.write(address), f"the address of {name}"),
        explain=lambda: _explain_balance(world, address, at_us),
    )


def _build_fields(
    world: World,
    holders: Holders,
    address: Address,
    payments: Sequence[TransactionRecord],
    blocks: list[BlockRecord],
    at_us: TimeUs,
    contract: Deployed | None,
) -> list[NamedValue]:
    ledger = world.setup.ledger
    index = get_index(world)
    head = get_canonical(world, at_us)
    allocation = world.setup.allocations.get(address, 0)
    account = world.ledger.state(head.hash).get_account(address)
    after = f"after block #{head.height}"
    fields = [
        NamedValue("balance", "balance", format_coins(account.balance, ledger), "strong", note=after, has_why=True),
        NamedValue("nonce", "nonce", str(account.nonce), note="sent so far", why=_NONCE),
    ]
    if waiting := _count_waiting(world, payments, at_us):
        words = plural(waiting, "transaction")
        note = "not in a block yet"
        fields.append(NamedValue("waiting", "waiting", words, "pending", note=note, why=_WAITING))
    fields.append(NamedValue("address", "address", holders.write(address), "accent", why=_ADDRESS))
    if allocation:
        genesis = Entity("block", world.tree.records[0].hash)
        fields.append(NamedValue("allocation", "at genesis", format_coins(allocation, ledger), entity=genesis))
    if address in (proposers := world.setup.proposers + world.tables.proposers):  # initial and current proposers
        node = proposers.index(address) % world.node_count
        city = world.network.places[node].city
        entity = Entity("node", node)
        fields.append(NamedValue("node", "node", name_node(world, node), "accent", note=city, entity=entity))
    if blocks:
        count, units = index.get_earnings(address, head)
        known = KnownChain(world, at_us)
        beside = filterfalse(known.is_on_chain, blocks)
        lost = sum(known.get_status(block) == "lost" and known.has_joined(block) for block in beside)
        note = plural(count, "block") + (f", {lost} lost" if lost else "")
        fields.append(NamedValue("rewards", "rewards", format_coins(units, ledger), "good", note=note, why=_REWARDS))
    creation = index.contracts.get(address)
    if contract is not None and creation is not None:
        size = format_bytes(len(contract.code))
        since = f"since block #{creation.height}"
        made = Entity("block", creation.hash)
        fields.append(NamedValue("code", "contract", f"{size} of code", "accent", note=since, entity=made))
        fields += build_contract_fields(contract)
        if (token := get_token(world, address, at_us)) is not None:
            fields.append(NamedValue("token", "calls itself", token.title, "accent", note="unverified"))
    return [
        *fields,
        NamedValue(
            "payments", "payments", plural(len(payments), "transaction"), note="sent and received", why=_PAYMENTS
        ),
        NamedValue("bytes", "20 bytes", encode_ethereum_address(address), "muted", why=_BYTES),
    ]


_NONCE: Final = Explanation(
    "The nonce of an account",
    "ledger/nonce",
    (),
    "The number of this account's transactions in the chain. The next transaction must carry this number, "
    "so none can be executed twice "
    "or out of order.",
)
_WAITING: Final = Explanation(
    "Waiting transactions",
    "",
    (),
    "Submitted transactions that are not in a canonical block and have not expired. They do not affect balances yet.",
)
_ADDRESS: Final = Explanation(
    "The address",
    "",
    (),
    "The last 20 bytes of a hash of the public key, policy or contract, encoded with a checksum that detects typos "
    "(bech32m).",
)
_REWARDS: Final = Explanation(
    "Rewards",
    "ledger/subsidy",
    (),
    "What this account's blocks have earned on the canonical branch: subsidies, tips and, under GHOST, uncle rewards.",
)
_PAYMENTS: Final = Explanation("Payments", "", (), "All transactions submitted so far that involve this address.")
_BYTES: Final = Explanation(
    "The bytes",
    "",
    (),
    "The address as stored on the chain, in Ethereum's notation. Its capitalisation acts as a checksum (EIP-55).",
)


def _explain_balance(world: World, address: Address, at_us: TimeUs) -> Explanation:
    head = get_canonical(world, at_us)
    account = world.ledger.state(head.hash).get_account(address)
    numbers = (
        ("balance", format_coins(account.balance, world.setup.ledger)),
        ("next nonce", str(account.nonce)),
        ("after", f"block #{head.height}"),
        ("state root", f"{head.block.header.state_root.hex()[:32]}…"),
    )
    text = (
        f"The account's balance after block #{head.height}, the canonical head at {format_clock(at_us)}. Pending "
        "payments do not count, and those in the newest blocks can still be undone. "
        f"Press {name_entry(get_command('page.proof').title)} for a proof."
    )
    return Explanation("Balance", "ledger/account", numbers, text)


def _count_waiting(world: World, payments: Sequence[TransactionRecord], at_us: TimeUs) -> int:
    """Return the number of unexpired payments that are not in a block."""
    oldest_us = at_us - world.ledger.parameters.expiry_us
    recent = payments[bisect_right(payments, oldest_us, key=lambda record: record.submitted_us) :]
    views = TransactionViews(world, at_us)
    return sum(views.get(record).is_waiting for record in recent)


# History ---------------------------------------------------------------------------------------------------------

_HISTORY_COLUMNS: Final = (
    Column("", 1),
    Column("when", 12, kind="quantity"),
    Column("", 2),
    Column("other side", 10, is_flexible=True),
    Column("amount", 13, "right", kind="quantity"),
    Column("block", 9, "right", kind="integer"),
    Column("memo", 8, is_flexible=True),
)


_Row = TransactionRecord | Income


class _History(LazyList[_Row]):
    """Transactions and income, newest first. Only the transactions that are shown get unpacked."""

    def __init__(self, payments: Selection, income: list[Income]) -> None:
        self._payments = payments
        self._income = income
        earlier = (payments.count_before(row.time_us) for row in income)
        self._positions = [above + len(payments) - count for above, count in enumerate(earlier)]

    def __len__(self) -> int:
        return len(self._payments) + len(self._income)

    def _build(self, position: int) -> _Row:
        above = bisect_left(self._positions, position)
        return self._income[above] if position in self._positions else self._payments[above - position - 1]


def _build_history(views: TransactionViews, holders: Holders, address: Address, history: _History) -> Table[_Row]:
    def build_row(record: _Row) -> tuple[Cell, ...]:
        if isinstance(record, Income):
            return _build_income_row(record, holders)
        view = views.get(record)
        payment = read_payment(view, address)
        if not payment.amount:
            payment = find_signed_payment(view, address) or payment
        mark, tone = get_mark(payment)
        side = _get_side(holders, payment)
        outside = "waiting" if view.is_waiting else view.state
        location = outside if view.block is None else f"#{view.height}"
        return (
            Cell(mark, tone),
            Cell(format_clock(record.submitted_us), "muted"),
            Cell(side.arrow),
            Cell(side.other, kind=side.other_kind),
            Cell(side.amount, "muted" if view.ending else side.tone),
            Cell(AT_RISK if payment.is_at_risk else location, tone),
            side.note,
        )

    title = f"History {len(history)}"
    empty = "No payments in coins yet. Send some to this address, or use the faucet"
    return Table(
        title=title,
        columns=_HISTORY_COLUMNS,
        items=history,
        build_row=build_row,
        name_entity=_name_entity,
        empty=empty,
        explain=lambda row: explain_income(row) if isinstance(row, Income) else None,
        identify=lambda row: row.key if isinstance(row, Income) else row.id,
        is_newest_first=True,
    )


def _name_entity(row: _Row) -> Entity:
    return Entity("block", row.block.hash) if isinstance(row, Income) else Entity("transaction", row.id)


def _build_income_row(income: Income, holders: Holders) -> tuple[Cell, ...]:
    mark, tone = INCOME_MARKS[income.state]
    is_gain = income.amount > 0
    paid_tone: Tone = "good" if is_gain else "text"
    return (
        Cell(mark, tone),
        Cell(format_clock(income.time_us), "muted"),
        Cell("←" if is_gain else "→"),
        Cell(name_income(income)),
        Cell(format_signed(income.amount, holders.ledger, 4), paid_tone if income.is_paid else "muted"),
        Cell(f"#{income.block.height}" if income.is_paid else income.state, tone),
        Cell(describe_income(income, 4), "muted"),
    )


class _Side(NamedTuple):
    """A transaction from the perspective of one address."""

    arrow: str
    other: str
    amount: str
    tone: Tone
    note: Cell
    other_kind: CellKind = "text"


def _get_side(holders: Holders, payment: Payment) -> _Side:
    action = (payment.tokens and read_transfer(payment.action)) or payment.action
    phrase = describe_action(action, holders)
    is_payment = bool(action.get_payments())
    note = Cell(payment.memo, "muted") if is_payment else Cell(phrase.note, "muted", "sentence")
    amount = format_change(payment, holders.ledger, 4)
    if payment.is_own:
        return _Side("↻", "itself", amount, "text", note)
    if not payment.is_outgoing:
        return _Side("←", holders.describe(payment.other), amount, "good" if payment.amount >= 0 else "text", note)
    other = phrase.object if is_payment else f"{phrase.verb} {phrase.object}"
    return _Side(arrow="→", other=other, amount=amount, tone="text", note=note, other_kind=phrase.object_kind)


_MINED_COLUMNS: Final = (
    Column("", 1),
    Column("height", 8, "right", kind="integer"),
    Column("hash", 9),
    Column("when", 12, kind="quantity"),
    Column("reward", 13, "right", kind="quantity"),
    Column("state", 12, is_flexible=True, kind="sentence"),
)


def _build_mined(world: World, blocks: list[BlockRecord], at_us: TimeUs) -> Table[BlockRecord]:
    """Return the address's blocks, newest first."""
    known = KnownChain(world, at_us)

    def build_row(record: BlockRecord) -> tuple[Cell, ...]:
        status = get_block_status(world, record, at_us)
        earning = find_earning(known, record)
        reward = format_amount(earning.amount, world.setup.ledger, 4) if earning else "–"
        return (
            Cell(status.glyph, status.tone),
            Cell(f"#{record.height}"),
            Cell(shorten_hash(record.hash)),
            Cell(format_clock(record.published_us), "muted"),
            Cell(reward, "good" if earning else "stale"),
            Cell(status.words, status.tone),
        )

    title = f"Blocks {len(blocks)}"
    return Table(
        title=title,
        columns=_MINED_COLUMNS,
        items=blocks[::-1],
        build_row=build_row,
        name_entity=lambda record: Entity("block", record.hash),
        is_newest_first=True,
    )
