"""Tables on the explorer's pages: raw bytes by part, state before and after, events, lists."""

from pathlib import Path
from typing import Any

import numpy as np
import pytest

from app.base.cells import shorten_cell
from app.base.entities import Entity
from app.base.formatting import format_coins
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.views.explorer.address import build_address_page
from app.views.explorer.block import build_block_page, build_nodes_table
from app.views.explorer.events import build_event_page
from app.views.explorer.light_client import check_seal
from app.views.explorer.model import Page
from app.views.explorer.pages import LISTS, build_page
from app.views.explorer.raw import build_parts, build_raw_table, explain_part
from app.views.explorer.state_changes import build_changes_table, get_changes
from app.views.explorer.tampering import build_cost, build_figure, open_copy
from chain.crypto.signatures import get_public_key
from chain.encoding import encode
from chain.ledger.actions import Batch, Call, Commit, Create, Deposit, Transfer, Vote
from chain.ledger.multisig import build_policy
from chain.ledger.transaction import SignedTransaction, Transaction
from chain.scenario import build, load_scenario
from chain.units import DAY, MINUTE, Address, Hash, TimeUs

ROOT = Path(__file__).resolve().parents[4]
WHO = Address(b"w" * 20)
KEYS = tuple(get_public_key(bytes([n]) * 32) for n in range(1, 4))
ACTIONS = (
    Transfer(WHO, 5, "[/x] \u202e memo"),
    Batch((Transfer(WHO, 1), Transfer(WHO, 2, "é" * 80))),
    Create(0, b"\x60" * 300),
    Call(WHO, 3, b"data"),
    Vote((WHO,)),
    Deposit(7, WHO),
    Commit(Hash(b"c" * 32)),
)


@pytest.fixture(scope="module")
def simulation() -> Any:
    text = (ROOT / "chain" / "scenarios" / "classroom.toml").read_text(encoding="utf-8")
    simulation = build(load_scenario(text.replace("grind_hashes = 1024", "grind_hashes = 0"), "classroom"), 3)
    simulation.run_until(TimeUs(6 * MINUTE))
    return simulation


@pytest.mark.parametrize("action", ACTIONS, ids=lambda action: type(action).__name__)
def test_raw_parts_concatenate_to_the_encoded_transaction(action: Any) -> None:
    single = SignedTransaction(Transaction(1, KEYS[0], 7, 21_000, 9, 1, action), bytes(64))
    policy = SignedTransaction(
        Transaction(1, build_policy(2, KEYS), 7, 21_000, 9, 1, action), ((0, bytes(64)), (2, bytes(64)))
    )
    for value in (single, policy):
        parts = build_parts(value)
        assert b"".join(part.data for part in parts) == encode(value)
        assert all(explain_part(part).text for part in parts)
        table = build_raw_table(value)
        assert "".join(table.get_row(row)[1].text for row in range(table.count)) == encode(value).hex()


def test_raw_parts_concatenate_to_the_encoded_header(simulation: Any) -> None:
    header = simulation.world.tree.records[-1].block.header
    assert b"".join(part.data for part in build_parts(header)) == encode(header)


def test_transaction_and_reward_changes_add_up_to_the_block_s(simulation: Any) -> None:
    world = simulation.world
    record = max(world.tree.records, key=lambda record: len(record.block.transactions))
    totals: dict[Address, int] = {}
    for index in range(len(record.block.transactions)):
        for change in get_changes(world, record, index):
            totals[change.address] = totals.get(change.address, 0) + change.delta
    proposer = record.block.header.proposer
    totals[proposer] = totals.get(proposer, 0) + world.ledger.execution(record.hash).subsidy
    block = {change.address: change.delta for change in get_changes(world, record) if change.what == "balance"}
    assert block == {address: delta for address, delta in totals.items() if delta}
    table = build_changes_table(world, Holders(world, {}), record, 0)
    receipt = world.ledger.execution(record.hash).receipts[0]
    assert table.get_row(table.count - 1)[-1].text == f"−{format_coins(receipt.burned, world.setup.ledger, 4)}"


def test_a_light_client_accepts_every_header(simulation: Any) -> None:
    assert [check_seal(simulation.world, record) for record in simulation.world.tree.records] == [""] * len(
        simulation.world.tree
    )


@pytest.mark.parametrize("name", LISTS)
def test_every_row_of_every_list_can_be_built_at_any_moment(simulation: Any, name: bytes) -> None:
    holders = Holders(simulation.world)
    for at_us in (TimeUs(0), TimeUs(simulation.now_us // 2), simulation.now_us):
        page = build_page(simulation, holders, Entity("list", name), at_us)
        assert isinstance(page, Page) != (name == b"public"), "only a hybrid network has a public chain beside it"
        for table in page.tables if isinstance(page, Page) else ():
            for row in range(table.count):
                assert len(table.get_row(row)) == len(table.columns)
                assert table.get_entity(row) is not None


def test_every_event_has_a_page_once_it_has_happened(simulation: Any) -> None:
    holders = Holders(simulation.world)
    records = simulation.history.records
    for index in range(0, len(records), 13):
        page = build_event_page(simulation, holders, index, records[index].time_us)
        assert isinstance(page, Page)
        assert page.next is None or records[index + 1].time_us == records[index].time_us  # the others follow later
        assert not isinstance(build_event_page(simulation, holders, index, TimeUs(-1)), Page)
    assert get_canonical(simulation.world, simulation.now_us).height > 10


PROTOCOLS = (
    "proof-of-work",
    "ghost",
    "proof-of-stake",
    "delegated-proof-of-stake",
    "proof-of-authority",
    "tendermint",
    "snowman",
    "raft",
)


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_pages_and_explanations_work_under_every_protocol(protocol: str) -> None:
    text = f'[network]\nnodes = 5\n[consensus]\nprotocol = "{protocol}"\n'
    simulation = build(load_scenario(text, protocol), 9)
    simulation.run_until(TimeUs(40 * MINUTE if protocol in ("proof-of-work", "ghost") else 2 * MINUTE))
    world = simulation.world
    holders = Holders(simulation.world)
    head = get_canonical(world, simulation.now_us)
    assert head.height > 1, head.height
    for record in (head, world.tree.records[1]):
        page = build_block_page(simulation, holders, record.hash, simulation.now_us)
        assert isinstance(page, Page)
        assert all(field.why is None or field.why.text for field in page.fields)
        assert page.explain().text
    page = build_address_page(simulation, holders, head.block.header.proposer, simulation.now_us)
    assert isinstance(page, Page)
    copy = open_copy(world, 0, world.tree.records[1], simulation.now_us)
    if not isinstance(copy, str):
        assert not copy.get_opinion(0).rule
        copy.edit("state_root", "ab" * 32)
        assert copy.get_opinion(0).rule
        assert {wagon.state for wagon in build_figure(copy, holders, 1).wagons} == {"broken"}
        assert build_cost(copy, 0, simulation.now_us)


def test_arrivals_keep_their_milliseconds_after_the_first_day(simulation: Any) -> None:
    world = simulation.world
    at_us = TimeUs(12 * DAY)
    table = build_nodes_table(world, Hash(bytes(32)), np.full(world.node_count, at_us), at_us, at_us)
    column = table.columns[2]
    assert shorten_cell(table.build_row(0)[2].text, column.width, column.kind) == "day 12 00:00:00.000"
