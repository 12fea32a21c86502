"""The explorer's lists: accounts, reused nonces and contracts."""

from typing import Final

from app.base.entities import Entity
from app.base.formatting import (
    format_amount,
    format_bytes,
    format_clock,
    format_coins,
    format_count,
    plural,
    shorten_hash,
)
from app.base.models import Cell, Column, NamedValue, Table
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import NonceConflict, find_double_spends, get_index
from app.run.cache import per_world
from app.run.payments.transaction_view import TransactionViews
from app.views.explorer.model import Listing
from app.views.explorer.status import Status
from chain.ledger.state import State
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import Address, TimeUs

_ranked = per_world(dict[State, list[tuple[int, Address]]])


def rank_accounts(world: World, state: State) -> list[tuple[int, Address]]:
    """Return balances and accounts, richest first. The last result is cached for the next frames."""
    known = _ranked(world)
    if state not in known:
        known.clear()
        found = ((account.balance, address) for address, account in state.iterate_accounts() if account.balance)
        known[state] = sorted(found, key=lambda holding: (-holding[0], holding[1]))
    return known[state]


_RICHEST: Final = (
    Column("rank", 6, "right", kind="quantity"),
    Column("account", 12, is_flexible=True),
    Column("kind", 12, is_flexible=True),
    Column("balance", 20, "right", kind="quantity"),
    Column("share", 8, "right", kind="quantity"),
)


def build_rich_list(simulation: Simulation, holders: Holders, at_us: TimeUs) -> Listing:
    """Return all accounts by balance."""
    world = simulation.world
    head = get_canonical(world, at_us)
    ranked = rank_accounts(world, world.ledger.state(head.hash))
    total = sum(balance for balance, _ in ranked)

    def build_row(index: int) -> tuple[Cell, ...]:
        balance, address = ranked[index]
        holder = holders.get(address)
        unknown = "contract" if holders.name_contract(address) else "unknown"
        return (
            Cell(format_count(index + 1), "muted"),
            Cell(holders.describe(address), "accent"),
            Cell(holder.kind if holder else unknown, "muted"),
            Cell(format_amount(balance, world.setup.ledger, 4), "strong"),
            Cell(f"{balance * 10_000 // total / 100:.2f} %"),
        )

    after = f"after block #{head.height}"
    richest = sum(balance for balance, _ in ranked[:10])
    fields = (
        NamedValue("accounts", "accounts", format_count(len(ranked)), note="with a balance"),
        NamedValue("total", "total", format_coins(total, world.setup.ledger), "strong", note=after),
        NamedValue("ten", "richest ten", f"{richest * 1000 // max(1, total) / 10:.1f} %", note="of the total supply"),
    )
    title = f"Accounts {format_count(len(ranked))}"
    ranks = range(len(ranked))
    table = Table(
        title=title,
        columns=_RICHEST,
        items=ranks,
        build_row=build_row,
        name_entity=lambda index: Entity("address", ranked[index][1]),
        empty="No account has a balance",
        is_ranked=True,
    )
    meaning = (
        "These are the balances at the head of the canonical chain. One person can have many accounts, because the "
        "chain records only addresses."
    )
    return Listing(f"● {plural(len(ranked), 'account')}", meaning, fields, table)


_DOUBLES: Final = (
    Column("when", 13, "right", kind="quantity"),
    Column("account", 10, is_flexible=True),
    Column("nonce", 6, "right", kind="integer"),
    Column("first", 9),
    Column("became", 20, is_flexible=True, kind="sentence"),
    Column("second", 9),
    Column("became", 20, is_flexible=True, kind="sentence"),
)


def build_double_spends(simulation: Simulation, holders: Holders, at_us: TimeUs) -> Listing:
    """Return the pairs of transactions with the same sender and nonce."""
    world = simulation.world
    index = get_index(world)
    pairs = find_double_spends(index, at_us)[::-1]
    views = TransactionViews(world, at_us)  # on one chain, since each may be confirmed at its own node

    def build_row(pair: NonceConflict) -> tuple[Cell, ...]:
        first, second = (Status(views.get(transaction)) for transaction in pair)
        return (
            Cell(format_clock(pair.second.submitted_us), "muted"),
            Cell(holders.describe(pair.second.signed.sender), "accent"),
            Cell(str(pair.second.signed.transaction.nonce)),
            Cell(shorten_hash(pair.first.id)),
            Cell(str(first), first.tone),
            Cell(shorten_hash(pair.second.id)),
            Cell(str(second), second.tone),
        )

    fields = (NamedValue("pairs", "pairs", format_count(len(pairs)), "warning" if pairs else "text"),)
    table = Table(
        title=f"Pairs {len(pairs)}",
        columns=_DOUBLES,
        items=pairs,
        build_row=build_row,
        name_entity=lambda pair: Entity("transaction", pair.second.id),
        empty="No nonce has been used twice. Speed up a payment in the wallet, or try a double spend in the Lab",
        is_newest_first=True,
    )
    meaning = (
        "A chain accepts each nonce of an account only once, so it can include only one of the two transactions. "
        "A speed-up or a cancellation reuses a nonce, and so may a sender whose payment has expired or been undone. "
        "It is a double spend if a merchant has already relied on the transaction that loses."
    )
    return Listing(f"✗ {plural(len(pairs), 'pair')}", meaning, fields, table)


_CONTRACTS: Final = (
    Column("address", 14, is_flexible=True),
    Column("code", 10, "right", kind="quantity"),
    Column("balance", 14, "right", kind="quantity"),
    Column("since", 9, "right", kind="quantity"),
    Column("calls", 7, "right", kind="quantity"),
)


def build_contract_list(simulation: Simulation, holders: Holders, at_us: TimeUs) -> Listing:
    """Return the contracts on the canonical chain."""
    index = get_index(simulation.world)
    head = get_canonical(simulation.world, at_us)
    state = simulation.world.ledger.state(head.hash)
    found = [
        address for address, block in index.contracts.items() if block.published_us <= at_us and state.get_code(address)
    ]

    def build_row(address: Address) -> tuple[Cell, ...]:
        return (
            Cell(holders.describe(address), "accent"),
            Cell(format_bytes(len(state.get_code(address))), "muted"),
            Cell(format_amount(state.get_account(address).balance, holders.ledger, 4)),
            Cell(f"#{index.contracts[address].height}", "muted"),
            Cell(format_count(len(index.get_payments(address, at_us)))),
        )

    fields = (NamedValue("contracts", "contracts", format_count(len(found)), note=f"after block #{head.height}"),)
    empty = "No contracts yet. Deploy one from the library (Contracts, 5)"
    table = Table(
        title=f"Contracts {len(found)}",
        columns=_CONTRACTS,
        items=found,
        build_row=build_row,
        name_entity=lambda address: Entity("address", address),
        empty=empty,
    )
    meaning = "Accounts with code, such as tokens and exchanges. The code decides what a call does."
    return Listing(f"● {plural(len(found), 'contract')}", meaning, fields, table)
