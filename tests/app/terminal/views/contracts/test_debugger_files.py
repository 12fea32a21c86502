"""The debugger on a run whose contracts inherit, use libraries and stand behind a proxy. The run has their sources."""

import json
from functools import cache

import pytest

from app.base.entities import Entity
from app.run.contracts.contracts import ContractLibrary
from app.terminal.shell.keys_in_force import list_available
from app.terminal.views.contracts.debugger import DebuggerScreen
from app.terminal.views.explorer.entity import EntityPage
from app.terminal.widgets.source_view import SourceView
from chain.contracts.artifact import read_artifacts
from chain.contracts.source_steps import SourceSteps
from chain.ledger.actions import Call, Create, Transfer
from chain.scenario import build, convert_scenario
from chain.simulation.commands import PublishContract
from chain.units import SECOND, NodeId, TimeUs
from tests.chain.contracts.builds import read_bank

VIEWS = ("contracts",)
TABLE = {
    "name": "bank-test",
    "network": {"nodes": 2},
    "consensus": {"interval": "5s", "grind_hashes": 0},
    "ledger": {"gas_limit": 30_000_000, "initial_base_fee_per_gas": 10},
    "application": [{"name": "token", "people": 2, "rate_per_s": 0}],
}


@pytest.fixture(scope="module")
def bank_run():
    """The run, and its transactions by name."""
    simulation = build(convert_scenario(TABLE), 3)
    simulation.run_until(TimeUs(120 * SECOND))
    world = simulation.world
    sent = {}

    def send(name, action):
        signed = world.sign_action(world.actors[1].signers[1], NodeId(1), action, 100, 4, 2_000_000)
        world.submit_transaction(NodeId(1), signed)
        simulation.run_until(TimeUs(world.now_us + 60 * SECOND))
        block = next(record for record in world.tree.records if signed in record.block.transactions)
        sent[name] = signed.id
        return world.ledger.receipts(block.hash)[block.block.transactions.index(signed)].created

    artifacts = {artifact.name: artifact for artifact in read_artifacts(read_bank("optimized"))}
    for artifact in artifacts.values():
        simulation.submit(PublishContract(NodeId(1), json.dumps(artifact.to_json()).encode()))
    fee = send("fee", Create(0, artifacts["Fee"].bytecode))
    bank = send("bank", Create(0, artifacts["Bank"].link({"Fee": fee}).bytecode + (1000).to_bytes(32)))
    proxy = send("proxy", Create(0, artifacts["Proxy"].bytecode + bank.rjust(32, b"\0")))
    deposit = artifacts["Bank"].abi.get_function("deposit")
    send("deposit", Call(proxy, 0, deposit.encode_call([200])))
    send("too much", Call(proxy, 0, artifacts["Bank"].abi.get_function("pay").encode_call([fee, 999])))
    send("transfer", Transfer(b"\x07" * 20, 1))
    return simulation, sent


@pytest.fixture(autouse=True)
def empty_library(monkeypatch):
    get_library = cache(ContractLibrary)
    for module in (
        "app.run.contracts.contracts",
        "app.terminal.views.contracts.debugger",
        "app.views.explorer.transaction",
    ):
        monkeypatch.setattr(f"{module}.get_library", get_library)


async def open_page(app, transaction):
    app.open_entity(Entity("transaction", transaction))
    await app.wait_until(lambda: isinstance(app.screen, EntityPage) and transaction.hex()[:4] in app.get_text())


async def press(app, pilot, key, line):
    """Press a key, and wait for the Step panel to name a line."""
    await pilot.press(key)
    await app.wait_until(lambda: isinstance(app.screen, DebuggerScreen) and f" {line} " in read_step(app))


def read_step(app):
    return " ".join(f" {field.value} " for field in app.screen.query_one("#debugger-step").fields)


async def test_steps_into_over_and_out_of_functions_in_other_files(start_still, bank_run):
    simulation, sent = bank_run
    async with start_still(size=(80, 24), seconds=0, run=simulation) as (app, pilot):
        await open_page(app, sent["deposit"])
        await press(app, pilot, "d", "Bank.sol:58")
        await press(app, pilot, "w", "Owned.sol:10")
        assert "Owned.sol · gas per line" in app.get_text()
        assert "busy = true;" in app.get_text()
        await press(app, pilot, "u", "Bank.sol:20")
        await press(app, pilot, "n", "Bank.sol:21")
        await press(app, pilot, "right", "Books.sol:19")  # the linked library
        await press(app, pilot, "left", "Bank.sol:21")
        await press(app, pilot, "n", "Bank.sol:22")
        await press(app, pilot, "n", "Bank.sol:23")
        await press(app, pilot, "W", "Bank.sol:46")
        await press(app, pilot, "left", "Bank.sol:45")
        await press(app, pilot, "left", "Books.sol:34")
        await pilot.press("v", "v")
        await app.wait_until(lambda: "Bank._credit" in app.get_text())
        rows = [row.strip("│ ").split() for row in app.get_text().splitlines() if ".sol:" in row and "│" in row]
        assert [row[-2:] for row in rows] == [
            ["Books._credit", "Books.sol:34"],
            ["Bank._credit", "Bank.sol:45"],
            ["Bank.deposit", "Bank.sol:22"],
            ["Proxy.fallback", "Bank.sol:61"],
        ]
        await press(app, pilot, "home", "unmapped")


async def test_the_end_of_a_failed_transaction_is_its_revert(start_still, bank_run):
    simulation, sent = bank_run
    async with start_still(seconds=0, run=simulation) as (app, pilot):
        await open_page(app, sent["too much"])
        await press(app, pilot, "d", "Bank.sol:58")
        await press(app, pilot, "end", "Books.sol:39")
        assert "reverted: TooPoor(has=198)" in app.get_text()
        assert "busy · Proxy" in app.get_text()
        assert "Proxy · pay(" in app.screen.query_one("#debugger-calls").get_row(0)[0].text


async def test_a_transaction_offers_the_debugger_only_if_it_ran_code(start_still, bank_run):
    simulation, sent = bank_run
    async with start_still(size=(80, 24), seconds=0, run=simulation) as (app, _):
        for name, is_offered in (("deposit", True), ("transfer", False)):
            await open_page(app, sent[name])
            offered = [command.id for command in list_available(app.screen) if not command.obstacle]
            assert ("page.debug" in offered) == is_offered


async def test_an_unmapped_step_shows_its_function(start_still, bank_run, monkeypatch):
    simulation, sent = bank_run
    get = SourceSteps.get
    async with start_still(size=(80, 24), seconds=0, run=simulation) as (app, pilot):
        await open_page(app, sent["deposit"])
        await press(app, pilot, "d", "Bank.sol:58")
        await press(app, pilot, "w", "Owned.sol:10")
        await press(app, pilot, "u", "Bank.sol:20")
        app.screen.query_one(SourceView).show("another file")
        monkeypatch.setattr(SourceSteps, "get", lambda steps, index: get(steps, index)._replace(span=None))
        await press(app, pilot, ".", "unmapped")
        await app.wait_until(lambda: "function deposit" in app.get_text())
