"""The Consensus page, as users operate it: open it with c, explain each number, and see it from another node."""

import os
from pathlib import Path
from typing import Any

import pytest
from textual.widgets import Button, Input

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.terminal.shell.dialogs import NameDialog
from app.terminal.timeline.new_run import NewRunScreen
from app.terminal.views.explorer.entity import EntityPage
from app.terminal.views.network.consensus import ConsensusPage, TallyView
from app.terminal.views.network.permissions import AccessPage
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.terminal.widgets.explanation import ExplanationModal
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.virtual_table import VirtualTable
from app.terminal.widgets.vote_grid import VoteGrid
from app.views.network.consensus import build_board
from chain.scenario import Scenario, apply_settings, build
from chain.simulation.commands import Partition
from chain.units import COIN, MINUTE, SECOND, TimeUs
from chain.wallet.secret import Secret
from tests.helpers.wallet_player import PASSWORD, PHRASE, Player, play

VIEWS = ("network",)
TITLES = {
    "proof-of-work": "Proof of Work",
    "ghost": "GHOST · stale blocks count",
    "proof-of-stake": "Gasper",
    "delegated-proof-of-stake": "Delegated Proof of Stake",
    "proof-of-authority": "Clique",
    "proof-of-authority aura": "Aura",
    "tendermint": "Tendermint",
    "snowman": "Snowman",
    "raft": "Raft",
}


def get_scenario(case: str) -> Scenario:
    """The classroom scenario with six nodes under a protocol; ``proof-of-authority aura`` selects the variant."""
    protocol, _, variant = case.partition(" ")
    settings = [f"consensus.protocol={protocol}", "network.nodes=6", "consensus.interval=4s"]
    settings += [f"consensus.variant={variant}"] if variant else []
    return apply_settings(read_shipped_scenario("classroom-pos" if case == "proof-of-stake" else "classroom"), settings)


def get_members(app: Any) -> VirtualTable:
    table: VirtualTable = app.screen.query_one("#consensus-members")
    return table


def show_run(app: Any, case: str) -> None:
    """Replace the run on screen, as opening another one does."""
    simulation = build(get_scenario(case), 7)
    simulation.run_until(TimeUs(41 * SECOND))
    app.session = Session(simulation, is_playing=False)
    app.session.go_live()
    app.show()


def check_numbers(app: Any, case: str) -> None:
    """Every number, cell and member has an explanation."""
    assert TITLES[case] in app.get_text()
    assert " are running" in app.screen.query_one(TallyView).figures[0].sentence
    fields = app.screen.query_one(FieldList)
    assert {"head", "final"} <= {field.key for field in fields.fields}
    fields.focus()
    for index in range(len(fields.fields)):
        fields.cursor = index
        why = app.screen.get_why()
        assert why is not None
        assert "/" in why.rule
        assert why.text
        assert why.numbers[-1][1].startswith("docs/protocols/")
    fields.cursor = 0
    grid = app.screen.query_one(VoteGrid)
    assert grid.grid.rows
    assert any(cell.words for row in grid.grid.rows for cell in row.cells)
    table = get_members(app)
    assert table.count == 6
    assert all(table.get_row(row) for row in range(6))


async def check_tabs(app: Any, pilot: Any) -> None:
    """In small windows, the page opens on the tally, and the others are tabs."""
    names = ["consensus-tally", None, "consensus-members", None]
    names += ["consensus-events"] if app.screen.query_one("#consensus-events").count else []
    seen = set()
    for name in names:
        assert [panel.id for panel in app.screen.query(".panel") if panel.display] == [name]
        assert "v next" in app.get_text()
        seen.add(app.get_text())
        await pilot.press("v")
    assert len(seen) == len(names)


async def test_every_number_has_an_explanation_and_panels_collapse_under_each_protocol(start_still: Any) -> None:
    async with start_still((120, 36), 1) as (app, pilot):
        await pilot.press("c")
        assert isinstance(app.screen, ConsensusPage)
        for case in TITLES:
            show_run(app, case)
            await pilot.pause()
            check_numbers(app, case)
        await pilot.resize_terminal(80, 24)
        for case in TITLES:
            show_run(app, case)
            await pilot.pause()
            await check_tabs(app, pilot)


async def test_a_cell_can_be_explained_opened_and_viewed_from_one_node(start_still: Any) -> None:
    async with start_still((120, 36), 41, get_scenario("tendermint")) as (app, pilot):
        await pilot.press("c")
        grid = app.screen.query_one(VoteGrid)
        grid.focus()
        await pilot.press("right", "question_mark")
        assert isinstance(app.screen, ExplanationModal)
        assert "precommit" in app.screen.why.text
        await pilot.press("escape", "enter")
        assert isinstance(app.screen, EntityPage)
        await pilot.press("escape")
        assert isinstance(app.screen, ConsensusPage)
        assert "as heard by everyone" in app.get_text()
        await pilot.press("right_square_bracket")
        assert "as heard by n00" in app.get_text()
        await pilot.press("left_square_bracket", "left_square_bracket")
        assert "as heard by n05" in app.get_text()


async def test_a_validator_is_stopped_from_its_card_and_the_tally_follows(start_still: Any) -> None:
    async with start_still((80, 24), 41, get_scenario("tendermint")) as (app, pilot):
        await pilot.press("c")
        assert "6 validators are running, and 5 must vote." in app.get_text()
        for _ in range(2):
            await pilot.press("right", "enter", *"stop", "enter")
        assert app.world.network.links.get_online_now().tolist() == [0, 3, 4, 5]
        assert "2 of 6 validators are off, and 5 must vote. The chain has halted." in app.get_text()
        assert "4: waits" in app.get_text()


def test_partitioned_halves_draw_different_proposers_without_equivocating() -> None:
    run = build(get_scenario("proof-of-stake"), 7)
    run.run_until(TimeUs(60 * SECOND))
    run.submit(Partition(((0, 1, 2), (3, 4, 5))))
    seen = ""
    for minute in range(2, 14):
        run.run_until(TimeUs(minute * MINUTE))
        seen += "".join(row.cells[0].text for row in build_board(run.world, run.now_us).grid.rows)
    assert "◆" in seen
    assert "!" not in seen


async def test_the_past_shows_only_what_was_known_then(start_still: Any) -> None:
    async with start_still((120, 36), 41, get_scenario("proof-of-stake")) as (app, pilot):
        await pilot.press("c")
        now = app.screen.query_one(FieldList).fields
        first = app.run_shown.simulation.world.tree.records[1]
        app.run_shown.seek(TimeUs(first.published_us + 1))
        app.screen.renew()
        then = {field.key: field.value for field in app.screen.query_one(FieldList).fields}
        assert then["head"].startswith("#1 ")
        assert then != {field.key: field.value for field in now}


async def test_typing_a_hash_rate_changes_the_miner(start_still: Any) -> None:
    async with start_still((120, 36), 41, get_scenario("proof-of-work")) as (app, pilot):
        await pilot.press("c")
        node = app.screen.get_node()
        await pilot.press("e", "enter")
        assert isinstance(app.screen, NameDialog)
        app.screen.query_one(Input).value = "much"
        await pilot.press("enter")
        assert "such as 500G or 1.2T" in app.get_text()
        app.screen.query_one(Input).value = "7.5T"
        await pilot.press("enter")
        assert app.run_shown.simulation.world.consensus.agents[node].hash_rate_per_s == 7_500_000_000_000


async def test_signers_vote_another_out_on_screen(start_still: Any) -> None:
    async with start_still((120, 36), 41, get_scenario("proof-of-authority")) as (app, pilot):
        await pilot.press("c")
        node = app.screen.get_node()
        buttons = {str(button.label): button for button in app.screen.query(Button) if button.display}
        buttons["Vote out"].press()
        await pilot.pause()
        app.play(60)
        await pilot.press("v", "v", "v")
        assert f"n{node:02d} was voted out" in app.get_text()
        assert len(app.run_shown.simulation.world.get_canonical().state.snapshot.signers) == 5


async def test_a_refused_change_is_reported_with_its_rule(start_still: Any) -> None:
    async with start_still((120, 36), 41, get_scenario("raft")) as (app, pilot):
        await pilot.press("c")
        app.run_shown.seek(0)
        app.show()
        buttons = {str(button.label): button for button in app.screen.query(Button) if button.display}
        buttons["Stop"].press()
        await pilot.pause()
        assert app.last_refusal is not None
        assert app.last_refusal.rule == "session/past"


async def test_permissions_and_a_new_run_are_one_click_away(start_still: Any) -> None:
    async with start_still((120, 36), 5) as (app, pilot):
        await pilot.press("c")
        await pilot.click("#go-access")
        await pilot.pause()
        assert isinstance(app.screen, AccessPage)
        await pilot.press("escape")
        await pilot.click("#run-new")
        await pilot.pause()
        assert isinstance(app.screen, NewRunScreen)


def find_button(app: Any, title: str) -> Button:
    """The button for a change, which must be visible."""
    button: Button = next(
        candidate for candidate in app.screen.query(Button) if candidate.display and str(candidate.label) == title
    )
    return button


async def choose_member(player: Player, node: int) -> None:
    """Select a node in the members list, so that the buttons apply to it."""
    get_members(player.app).choose(player.app.screen._board.member_nodes.index(node))
    await player.see(f"n{node:02d}:")


async def agree(player: Player) -> None:
    """Read the review, and sign."""
    review = await player.expect(ReviewDialog)
    await player.press("enter")
    await player.until(lambda: player.app.screen is not review, "signed")


@pytest.mark.parametrize("size", [(80, 24), (120, 36)] if os.environ.get("CHAINROOM_FULL") else [(80, 24)])
async def test_a_user_stakes_votes_for_two_nodes_and_withdraws(tmp_path: Path, size: tuple[int, int]) -> None:
    """Delegated proof of stake, operated from its page: votes are counted, and then the producers change."""
    Keystore(tmp_path / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    more = ["consensus.producers=3", "nodes.stakes_coins=[9, 8, 7, 6, 5, 4]", "traffic.rate_per_s=0"]
    more += ["consensus.election_interval=20s", "consensus.refund_delay=30s"]
    scenario = apply_settings(get_scenario("delegated-proof-of-stake"), more)
    async with play(tmp_path, size, scenario=scenario, seed=7) as player:
        player.app.wallets.unlock(Secret(PASSWORD))
        await player.advance(1)
        await player.press("3", "f")
        await player.until(lambda: player.payments, "coins on their way")
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        app = player.app
        world = player.session.simulation.world
        voter = player.app.wallets.accounts[0].address
        await player.press("c")
        page = await player.expect(ConsensusPage)
        await player.advance(1)

        find_button(app, "Stake").press()
        dialog = await player.expect(NameDialog)
        dialog.query_one(Input).value = "60"
        await player.press("enter")
        await agree(player)
        for node in (4, 5):  # the second vote is sent while the first is pending, and both count
            await choose_member(player, node)
            find_button(app, "Vote").press()
            await agree(player)
        await player.advance_until(lambda: voter in dict(world.get_canonical().state.electorate.ballots))
        electorate = world.get_canonical().state.electorate
        rules = world.consensus.rules
        assert electorate.book.compute_stakes()[voter] == 60 * COIN
        indices = tuple(rules.candidates[world.tables.proposers[node]] for node in (4, 5))
        assert dict(electorate.ballots)[voter] == indices
        await player.advance(90)  # counted, proposed, pending, active
        await player.press(*"vvvv" if size == (80, 24) else "vvv")  # only a small window has a tab for the figure
        await player.see("n04 was elected", "n05 was elected")
        assert {record.origin for record in world.tree.records[-9:]} == {0, 4, 5}

        find_button(app, "Vote").press()  # n05 has it already
        await player.until(lambda: any("is already voting for" in notice for notice in app.notices), "refused")
        await choose_member(player, 4)
        find_button(app, "Unvote").press()
        await agree(player)
        find_button(app, "Unstake").press()
        await agree(player)
        await player.advance_until(lambda: not world.get_canonical().state.electorate.book.compute_stakes().get(voter))
        assert dict(world.get_canonical().state.electorate.ballots)[voter] == indices[1:]
        await player.advance(150)
        assert {record.origin for record in world.tree.records[-9:]} == {0, 1, 2}
        assert app.screen is page
