"""The block page: fields, transactions, state changes, propagation and competing blocks."""

from collections.abc import Collection
from typing import Final

import numpy as np
import numpy.typing as npt

from app.base.entities import Entity
from app.base.formatting import (
    count_zeros,
    format_amount,
    format_bytes,
    format_clock,
    format_coins,
    format_count,
    format_delay,
    format_hashes,
    format_per_gas,
    format_price,
    format_span,
    name_maker,
    name_node,
    plural,
    shorten_hash,
    widen_for_names,
)
from app.base.glyphs import PAYMENT
from app.base.models import Cell, Column, Explanation, NamedValue, Table
from app.run.address_holders import Holders
from app.run.blocks.credits import find_maker, read_block_reward
from app.run.blocks.earnings import describe_earning, find_earning, find_reward_status
from app.run.blocks.heads import get_canonical, get_finalized, name_block
from app.run.blocks.index import get_block, get_index
from app.run.blocks.known_chain import KnownChain
from app.run.blocks.tree import list_own_transactions
from app.run.payments.action_words import describe_action
from app.run.protocols.finality import get_promise
from app.run.protocols.presentation import get_making, get_presentation
from app.views.explorer.model import NotThere, Page
from app.views.explorer.raw import build_raw_table
from app.views.explorer.state_changes import build_changes_table
from app.views.explorer.status import BlockStatus, get_block_status
from chain.consensus.block_tree import BlockRecord
from chain.ledger.parameters import LedgerParameters
from chain.network.propagation import NO_PARENT
from chain.simulation.history import Record
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import COIN_SYMBOL, Address, Hash, TimeUs

Times = npt.NDArray[np.int64]
"""Arrival times in microseconds by node, NEVER if it has not arrived."""


def build_block_page(simulation: Simulation, holders: Holders, block: Hash, at_us: TimeUs) -> Page | NotThere:
    world = simulation.world
    record = get_block(world, block, at_us)
    if record is None:
        return _build_missing_block(world, block, at_us)
    status = get_block_status(world, record, at_us)
    title = f"block {name_block(world, record, at_us)}"
    return Page(
        title=title.capitalize(),
        state=f"{status.glyph} {status.words}",
        tone=status.tone,
        meaning=_describe_meaning(simulation, status),
        fields=build_block_fields(world, holders, record, at_us),
        tables=(
            build_transactions_table(world, holders, record),
            build_nodes_table(
                world, key=record.hash, arrival_us=record.known_us, at_us=at_us, start_us=record.published_us
            ),
            _build_siblings_table(world, record, at_us),
            build_changes_table(world, holders, record),
            build_raw_table(record.block.header),
        ),
        copy=(record.hash.hex(), f"the hash of {title}"),
        explain=lambda: _explain(world, record, status, at_us),
        previous=Entity("block", record.parent.hash) if record.parent else None,
        next=_find_child(world, record, at_us),
    )


def _describe_meaning(simulation: Simulation, status: BlockStatus) -> str:
    """Return what a block's status means, after a warning if its scenario is named after Bitcoin."""
    if simulation.scenario.name.startswith("bitcoin"):
        return f"This run models Bitcoin's network and mining, but uses an account ledger with gas. {status.meaning}"
    return status.meaning


def _explain(world: World, record: BlockRecord, status: BlockStatus, at_us: TimeUs) -> Explanation:
    """Return why the block is canonical or not."""
    rule = "consensus/finality" if status.confirmations else "consensus/fork-choice"
    head = get_canonical(world, at_us)
    final = get_finalized(world, at_us)
    promise = get_promise(world)
    describe_weight = get_presentation(world).describe_weight
    depth = f"; {promise.depth} make a block final" if promise.depth else ""
    numbers = (
        ("confirmations", f"{status.confirmations}{depth}"),
        describe_weight(record),
        ("canonical head", f"#{head.height} {shorten_hash(head.hash)}, {describe_weight(head)[1]}"),
        ("final", f"#{final.height} {promise.word}".strip() if promise.word else promise.final),
    )
    return Explanation(f"Block {name_block(world, record, at_us)}: {status.words}", rule, numbers, status.meaning)


def _find_child(world: World, record: BlockRecord, at_us: TimeUs) -> Entity | None:
    """Return the canonical child, or else the first one."""
    index = get_index(world)
    head = get_canonical(world, at_us)
    children = [child for child in index.get_at_height(record.height + 1, at_us) if child.parent is record]
    children.sort(key=lambda child: not index.is_on_branch(child, head))
    return Entity("block", children[0].hash) if children else None


def _build_missing_block(world: World, block: Hash, at_us: TimeUs) -> Page | NotThere:
    index = get_index(world)
    refused = index.refused_blocks.get(block)
    refusal = next((refusal for refusal in index.refusals.get(block, ()) if refusal.time_us <= at_us), None)
    if refused is None or refusal is None:
        return NotThere(
            f"Block {shorten_hash(block)}",
            f"No such block had been published by {format_clock(at_us)}. Go forward in time, or search with /.",
        )
    title = f"Block #{refused.header.height} {shorten_hash(block)}"
    return Page(
        title=title,
        state="✗ refused",
        tone="bad",
        meaning=f"{refusal.reason}. Peers refused this block, so it had no effect.",
        fields=build_refused_fields(world, refusal, refusal.rule, refusal.reason),
        tables=(),
        copy=(block.hex(), "the hash of the refused block"),
        explain=lambda: Explanation(f"{title} was refused", refusal.rule, (), refusal.reason),
    )


def count_real_work(target: int) -> int:
    """Return how many real hashes it takes on average to meet a target."""
    return max(1, round((1 << 256) / (target + 1)))


def build_refused_fields(world: World, refusal: Record, rule: str, message: str) -> tuple[NamedValue, ...]:
    """Return the fields of a refused block or transaction."""
    return (
        NamedValue("state", "state", "✗ refused", "bad", has_why=True),
        NamedValue("time", "time", format_clock(refusal.time_us)),
        NamedValue("node", "by", name_node(world, refusal.node), "accent", entity=Entity("node", refusal.node)),
        NamedValue("rule", "rule", rule, "warning"),
        NamedValue("message", "because", message),
    )


GENESIS_IS_EMPTY: Final = "The genesis block has no transactions. It sets the first balances."
BLOCK_IS_EMPTY: Final = "Empty block: the proposer's mempool had no transactions"
_TRANSACTION_COLUMNS: Final = (
    Column("#", 3, "right", kind="quantity"),
    Column("id", 9, is_spare=True),
    Column("from", 9, is_flexible=True),
    Column("to", 9, is_flexible=True),
    Column(COIN_SYMBOL, 9, "right", kind="quantity"),
    Column("fee", 8, "right", kind="cost"),
)


def build_transactions_table(
    world: World, holders: Holders, record: BlockRecord, own: Collection[Address] = ()
) -> Table[int]:
    """Return the table of a block's transactions, in which those from and to the ``own`` accounts are marked."""
    received = {found.id for found in list_own_transactions(world, own, record.published_us)}
    receipts = world.ledger.receipts(record.hash)
    transactions = record.block.transactions

    def build_row(index: int) -> tuple[Cell, ...]:
        signed = transactions[index]
        action = transactions[index].transaction.action
        phrase = describe_action(action, holders)
        sender = Cell(holders.describe(signed.sender))
        target = phrase.object if phrase.verb == "pay" else f"{phrase.verb} {phrase.object}"
        recipient = Cell(target, kind=phrase.object_kind)
        if signed.sender in own:
            sender = _mark(sender)
        elif signed.id in received:
            recipient = _mark(recipient)
        return (
            Cell(str(index), "muted"),
            Cell(shorten_hash(signed.id)),
            sender,
            recipient,
            Cell(format_amount(action.amount, world.setup.ledger, 4), "strong"),
            Cell(format_amount(receipts[index].fee, world.setup.ledger, 6), "muted"),
        )

    return Table(
        title=f"Transactions {len(transactions)}",
        columns=_TRANSACTION_COLUMNS,
        items=range(len(transactions)),
        build_row=build_row,
        name_entity=lambda index: Entity("transaction", transactions[index].id),
        empty=GENESIS_IS_EMPTY if record.parent is None else BLOCK_IS_EMPTY,
    )


def _mark(cell: Cell) -> Cell:
    return cell._replace(text=f"{PAYMENT} {cell.text}", tone="accent")


def summarize_block(world: World, record: BlockRecord, at_us: TimeUs, cells: int) -> str:
    """Return who made a block and what has become of it, in the words of its fields; also where, if there is room."""
    if record.parent is None:
        return "#0 · genesis"
    made = f"#{format_count(record.height)} · {get_making(world)} by {name_maker(world, record)}"
    status = get_block_status(world, record, at_us).words
    whole = f"{made} in {world.network.places[record.origin].city} · {status}"
    is_by_its_node = find_maker(world, record) == record.origin
    return whole if is_by_its_node and len(whole) <= cells else f"{made} · {status}"


def _list_node_columns(at_us: TimeUs) -> tuple[Column, ...]:
    """Arrivals differ by milliseconds, so their column grows once times have a day."""
    return (
        Column("node", 6),
        Column("place", 10, is_flexible=True),
        Column("received at", len(format_clock(at_us)) + 1, "right", kind="quantity"),
        Column("delay", 10, "right", kind="quantity"),
        Column("from", 6),
    )


def build_nodes_table(world: World, key: Hash, arrival_us: Times, at_us: TimeUs, start_us: TimeUs) -> Table[int]:
    """Return the nodes by arrival of a block or transaction. Those that do not have it yet come last."""
    record = world.transactions.get(key)
    spread = record.spread if record is not None else world.spreads.get(key)

    def build_row(node: int) -> tuple[Cell, ...]:
        name = name_node(world, node)
        city = world.network.places[node].city
        time_us = int(arrival_us[node])
        if time_us > at_us:
            return Cell(name, "muted"), Cell(city, "muted"), Cell("◌ not yet", "pending"), Cell(""), Cell("")
        source = spread.parent_of(node) if spread is not None else NO_PARENT
        return (
            Cell(name),
            Cell(city, "muted"),
            Cell(format_clock(time_us)),
            Cell(format_delay(time_us - start_us) if time_us > start_us else "origin", "good"),
            Cell("–" if source == NO_PARENT else name_node(world, source), "muted"),
        )

    order = np.argsort(arrival_us, kind="stable").tolist()
    title = f"Nodes {np.count_nonzero(arrival_us <= at_us)}/{world.node_count}"
    return Table(
        title=title,
        columns=widen_for_names(world, _list_node_columns(at_us), "node", "from"),
        items=order,
        build_row=build_row,
        name_entity=lambda node: Entity("node", node),
    )


_SIBLING_COLUMNS: Final = (
    Column("", 2),
    Column("hash", 12),
    Column("made by", 8),
    Column("when", 13, "right", kind="quantity"),
    Column("state", 16, is_flexible=True, kind="sentence"),
)


def _build_siblings_table(world: World, record: BlockRecord, at_us: TimeUs) -> Table[BlockRecord]:
    """Return the other blocks at the same height."""
    siblings = [other for other in get_index(world).get_at_height(record.height, at_us) if other is not record]

    def build_row(sibling: BlockRecord) -> tuple[Cell, ...]:
        status = get_block_status(world, sibling, at_us)
        return (
            Cell(status.glyph, status.tone),
            Cell(shorten_hash(sibling.hash)),
            Cell(name_maker(world, sibling)),
            Cell(format_clock(sibling.published_us)),
            Cell(status.words, status.tone),
        )

    title = f"Siblings {len(siblings)}"
    empty = f"No other block was found at height {record.height}"
    return Table(
        title=title,
        columns=widen_for_names(world, _SIBLING_COLUMNS, "made by"),
        items=siblings,
        build_row=build_row,
        name_entity=lambda sibling: Entity("block", sibling.hash),
        empty=empty,
    )


def describe_reach(arrival_us: Times, at_us: TimeUs, start_us: TimeUs) -> str:
    """Return the propagation so far: ``12 of 12 nodes, the last +412 ms``."""
    known = arrival_us[arrival_us <= at_us]
    nodes = len(arrival_us)
    if len(known) == 0:
        return f"0 of {plural(nodes, 'node')}"
    return f"{len(known)} of {plural(nodes, 'node')}, the last {format_delay(int(known.max()) - start_us)}"


def build_block_fields(world: World, holders: Holders, record: BlockRecord, at_us: TimeUs) -> tuple[NamedValue, ...]:
    """Return all fields of a block, with links to its parent, proposer and node."""
    status = get_block_status(world, record, at_us)
    header = record.block.header
    is_genesis = record.parent is None
    return (
        NamedValue(
            "state",
            "state",
            f"{status.glyph} {status.words}",
            status.tone,
            has_why=True,
            entity=None if is_genesis else Entity("block", record.hash),
        ),
        NamedValue("height", "height", format_count(header.height)),
        *_build_proof_fields(world, record),
        *_build_origin_fields(world, holders, record),
        *_build_money_fields(world, record, at_us),
        *_build_space_fields(world, record),
        NamedValue("transactions-root", "tx root", header.transactions_root.hex(), "muted"),
        NamedValue("receipts-root", "receipts root", header.receipts_root.hex(), "muted"),
        NamedValue("state-root", "state root", header.state_root.hex(), "muted"),
        NamedValue(
            "nonce", "nonce", header.nonce.hex(), note=get_presentation(world).nonce, why=_explain_hash(world, record)
        ),
    )


# The hash --------------------------------------------------------------------------------------------------------


def _build_proof_fields(world: World, record: BlockRecord) -> list[NamedValue]:
    """Return the hash and, for mined blocks, the target."""
    digits = record.hash.hex()
    rules = world.consensus.rules
    presentation = get_presentation(world)
    why = _explain_hash(world, record)
    work = presentation.get_work(record.state) if record.parent is not None else 0
    if not work:
        return [NamedValue("hash", "hash", digits, "strong", why=why)]
    difficulty = NamedValue("work", "difficulty", f"{format_hashes(work)} expected", why=why)
    if not rules.grind_scale:  # type: ignore[attr-defined]
        return [NamedValue("hash", "hash", digits, "strong", note="no hashing in this scenario", why=why), difficulty]
    target = presentation.get_target(rules, record.state)
    digits_allowed = f"{target:064x}"
    scale = f"scaled: 1 in {format_count(count_real_work(target))}"
    return [
        NamedValue(
            key="hash",
            label="hash",
            value=digits,
            tone="strong",
            zeros=count_zeros(digits),
            note="≤ target ✓",
            has_why=True,
            why=why,
        ),
        NamedValue(
            key="target",
            label="target",
            value=digits_allowed,
            tone="text",
            zeros=count_zeros(digits_allowed),
            note=scale,
            why=why,
        ),
        difficulty,
    ]


def _explain_hash(world: World, record: BlockRecord) -> Explanation:
    presentation = get_presentation(world)
    rules = world.consensus.rules
    header = record.block.header
    work = presentation.get_work(record.state) if record.parent is not None else 0
    numbers = [("hash", f"{record.hash.hex()[:32]}…"), ("nonce", header.nonce.hex())]
    if not work:
        text = (
            "The hash of the header identifies the block and commits to all earlier blocks, so any change results in "
            "a different hash. The header's seal, rather than leading zeros, proves the right to propose the block."
        )
        return Explanation("The hash of the header", "ledger/parent", tuple(numbers), text)
    target = f"{presentation.get_target(rules, record.state):064x}"
    numbers += [("target", f"{target[:32]}…"), ("claimed work", format_hashes(work))]
    scale = format_count(rules.grind_scale)  # type: ignore[attr-defined]
    text = (
        "Read as a number, the hash must not exceed the target, which is why it begins with zeros. The miner tried "
        "one nonce after another until it found such a hash. Any change to the block changes the hash, and the "
        f"search starts again. To save time, the simulator uses a target that is {scale} times easier. Waiting times "
        "are the same."
    )
    return Explanation("The hash meets the target", presentation.explained["proposer"][0], tuple(numbers), text)


# Origin ----------------------------------------------------------------------------------------------------------


def _build_origin_fields(world: World, holders: Holders, record: BlockRecord) -> list[NamedValue]:
    if record.parent is None:
        return []
    header = record.block.header
    parent = record.parent
    node = name_maker(world, record)
    gap = format_span(header.time_us - parent.block.header.time_us)
    maker = find_maker(world, record)
    note = world.network.places[record.origin].city
    if maker != record.origin:
        note = f"with {name_node(world, maker)}'s key"
    rule, text = get_presentation(world).explained["proposer"]
    numbers = (
        ("proposed by", node),
        ("reward to", holders.write(header.proposer)),
        ("seal", f"{header.consensus.hex()[:32]}…"),
    )
    why = Explanation(f"Why {node} proposed it", rule, numbers, text)
    before = parent.hash.hex()
    proposer = Entity("address", header.proposer)
    origin = Entity("node", record.origin)
    return [
        *(field._replace(entity=entity) for field, entity in get_presentation(world).list_block_values(world, record)),
        NamedValue(
            key="parent",
            label="parent",
            value=before,
            tone="accent",
            zeros=count_zeros(before),
            entity=Entity("block", parent.hash),
        ),
        NamedValue("time", "time", format_clock(header.time_us), note=f"{gap} after parent"),
        NamedValue("node", f"{get_making(world)} by", node, "accent", note=note, entity=origin, why=why),
        NamedValue("proposer", "reward to", holders.describe(header.proposer), "accent", entity=proposer, why=why),
    ]


# Rewards, gas and fees -------------------------------------------------------------------------------------------


def _build_money_fields(world: World, record: BlockRecord, at_us: TimeUs) -> list[NamedValue]:
    ledger = world.setup.ledger
    if record.parent is None:
        allocated = sum(world.setup.allocations.values())
        return [NamedValue("allocated", "allocated", format_coins(allocated, ledger), note="the initial supply")]
    execution = world.ledger.execution(record.hash)
    interval = ledger.halving_interval_blocks
    burned = format_coins(execution.burned, ledger)
    numbers = (
        ("subsidy", format_coins(execution.subsidy, ledger)),
        ("tips", format_coins(execution.tips, ledger)),
        ("burned", burned),
        ("next halving", f"at #{(record.height // interval + 1) * interval}"),
    )
    text = "The subsidy consists of new coins and halves at fixed heights. Senders pay the tips."
    known = KnownChain(world, at_us)
    why = Explanation("The block's reward", "ledger/subsidy", numbers, f"{describe_earning(known, record)} {text}")
    return [
        _build_reward(known, record)._replace(why=why),
        NamedValue("burned", "burned", burned, "warning", note="base fees, destroyed", why=why),
    ]


def _build_reward(known: KnownChain, record: BlockRecord) -> NamedValue:
    """Return what a block has earned, or else what it would earn on the chain."""
    ledger = known.world.setup.ledger
    earning = find_earning(known, record)
    credit = earning or read_block_reward(known.world, record)
    match find_reward_status(known, record):
        case "on chain":
            new = format_amount(credit.amount - credit.fees, ledger)
            note = f"{new} new + {format_amount(credit.fees, ledger, 4)} tips"
        case "uncle":
            note = f"as an uncle in #{credit.block.height}"
        case "possible uncle":
            note = "unpaid; an uncle may get some"
        case "unpaid":
            note = "lost with the block" if known.get_status(record) == "lost" else "if the block stays"
    return NamedValue(
        "reward", "reward", format_coins(credit.amount, ledger), "good" if earning else "stale", note=note
    )


def _build_space_fields(world: World, record: BlockRecord) -> list[NamedValue]:
    header = record.block.header
    block = record.block
    ledger = world.setup.ledger
    next_fee = world.ledger.next_base_fee(record.hash)
    base_fee = header.base_fee_per_gas
    if next_fee > base_fee:
        direction = "up"
    elif next_fee < base_fee:
        direction = "down"
    else:
        direction = "unchanged"
    gas = f"{format_count(header.gas_used)} · {header.gas_used * 100 // header.gas_limit} % full"
    target = f"target {format_count(header.gas_limit // 2)}"
    coming = f"next {format_price(next_fee, ledger)}, {direction}"
    count = format_count(len(block.transactions))
    why = _explain_base_fee(record, ledger)
    return [
        NamedValue("transactions", "transactions", count, note=format_bytes(block.size_bytes)),
        NamedValue("gas", "gas", gas, note=target, has_why=True, why=why),
        NamedValue("base-fee", "base fee", format_per_gas(base_fee, ledger), note=coming, why=why),
    ]


def _explain_base_fee(record: BlockRecord, ledger: LedgerParameters) -> Explanation | None:
    if record.parent is None:
        return None
    before = record.parent.block.header
    header = record.block.header
    numbers = (
        ("parent's base fee", format_per_gas(before.base_fee_per_gas, ledger)),
        ("parent's gas", f"{format_count(before.gas_used)} of {format_count(before.gas_limit)}"),
        ("target", format_count(before.gas_limit // 2)),
        ("this base fee", format_per_gas(header.base_fee_per_gas, ledger)),
    )
    text = (
        "The next base fee rises if a block uses more than half of the gas limit and falls if it uses less, in each "
        "case by up to an eighth. The base fee is burned, so proposers gain nothing from filling their own blocks."
    )
    return Explanation("How the base fee was calculated", "ledger/base-fee", numbers, text)
