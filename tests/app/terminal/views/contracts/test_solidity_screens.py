"""A contract as courses write it, from the paste to the debugger."""

import re
from pathlib import Path

import pytest

from app.run.saves.starting import DEFAULT_SCENARIO
from app.terminal.views.contracts.debugger import DebuggerScreen
from app.views.contracts.ether import WORKSHOP
from chain.contracts.artifact import read_artifact
from chain.simulation.commands import PublishContract
from tests.helpers.contract_author import Student

pytestmark = pytest.mark.usefixtures("solidity")
VIEWS = ("contracts", "wallet")
PAWNSHOP = (Path(__file__).parents[4] / "chain/contracts/material/Pawnshop.sol").read_text(encoding="utf-8")


async def test_a_contract_with_prices_in_ether_works_after_a_plain_start(start_still):
    async with start_still(size=(80, 24), scenario=DEFAULT_SCENARIO) as (app, pilot):
        student = Student(app, pilot)
        await student.compile(PAWNSHOP, "Choose one of 2")
        await student.see(r"although the pragma specifies 0\.8\.19", "enter")
        await student.arrive(WORKSHOP)
        assert "line 22, column 9: This declaration shadows" in app.get_text()
        await student.see(r"deploy\(\)", "enter")
        await student.send()

        await student.choose("receive")
        assert "only sends coins" in await student.send("2")
        await student.see(r"Pawnshop \(\S+ +2 +2 CR")
        await student.choose("double")
        assert (await student.press("ask", "3 gwei")).startswith("6 000 000 000\nconsole: doubling 3000000000\n")
        await student.choose("deposit")
        refusal = await student.press("try", "7", "9999999999999999 wei")
        assert re.search(r"(?s)would fail.*line 20.*console: Throwaway sends 9{16}\n", refusal)
        assert re.search(
            r"would succeed.*\nconsole: Throwaway sends 10{18}\n", await student.press("try", "7", "1 ether")
        )

        student.desk.query_one("#form-debug").press()
        await student.see(r"(?s)▸18 .*rate +uint256 +7")
        await student.see("Line 17 is not reached", "up", "enter")
        await student.see(r"(?s)▸20 .*of an ether", "right", "right")
        await student.see(
            r"(?s)▸23 .*interest +uint256 +0\.07 ether.*owed +uint256 +1\.07 ether", "down", "down", "down", "enter"
        )
        await student.see("✔ +Throwaway sends", "v")
        await pilot.press("escape")
        assert not isinstance(app.screen, DebuggerScreen)

        await student.choose("offer")
        assert "Open or Repaid" in await student.press("try", "5", "2")
        assert "returns Terms(amount: 5, state: Repaid)" in await student.press("try", "5", "Repaid")
        await student.send("5", "1")
        await student.see(r"Ticket@\w+ \S* +1 ")
        commands = [entry.command for entry in app.run_shown.simulation.log]
        published = [read_artifact(command.artifact) for command in commands if isinstance(command, PublishContract)]
        assert [artifact.name for artifact in published] == ["Pawnshop", "Ticket"]
        assert (await student.inspect_step("events"))[0].endswith("Offered | state Repaid")
        assert "offers[Throwaway].state | enum Pawnshop.State | Repaid" in await student.inspect_step("storage")

        await student.see("Library", "F")
        await student.see(r"Pawnshop \(not", *"Pawn", "enter")
        await student.see(r"deploy\(\)", "enter")
        await student.send()
        assert student.view.query_one("#contracts-deployed").cursor == 2

        await pilot.press("O")
        await student.arrive(DEFAULT_SCENARIO)


async def test_a_run_with_nine_decimals_offers_one_that_counts_in_ether(start_still):
    async with start_still(scenario="classroom") as (app, pilot):
        student = Student(app, pilot)
        source = "pragma solidity ^0.8.0;\ncontract Fee { constructor() payable { require(msg.value == 1 ether); } }"
        await student.compile(source, r"Fee \(not deployed")
        await student.see(f"open {WORKSHOP}", "enter")
        await pilot.press("enter")
        await student.arrive(WORKSHOP)
        await student.see("coins to send")
        assert "would succeed" in await student.press("try", "1")


async def test_asks_before_an_import_leaves_the_project(start_still, tmp_path, monkeypatch):
    (tmp_path / "project").mkdir()
    (tmp_path / "project/foundry.toml").touch()
    (tmp_path / "Client.sol").write_text("contract Client {}", encoding="utf-8")
    monkeypatch.chdir(tmp_path / "project")
    async with start_still() as (app, pilot):
        student = Student(app, pilot)
        await student.compile(
            'pragma solidity ^0.8.0;\nimport "../Client.sol";\ncontract A is Client {}', "another folder"
        )
        await student.see("it is outside", "escape")
        await student.see("another folder", "ctrl+r")
        await student.see(r"A \(not deployed", "enter")
