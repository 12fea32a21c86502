"""Lists, proofs, transaction history, tampering and playgrounds, operated by keyboard and mouse."""

import json
import os
import re
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from textual.pilot import Pilot
from textual.widgets import Input

from app.base.entities import Entity
from app.course.playgrounds.playground import build_levels
from app.run.blocks.heads import get_node_head
from app.run.session import Session
from app.terminal.application import ChainroomApp
from app.terminal.course.playground import PlaygroundScreen
from app.terminal.shell.dialogs import NameDialog
from app.terminal.shell.forms import Dialog
from app.terminal.shell.rules import describe_rule
from app.terminal.views.explorer.entity import EntityPage
from app.terminal.views.explorer.proof import ProofPage
from app.terminal.views.explorer.tampering import TamperPage
from app.terminal.widgets.explanation import ExplanationModal
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.timeline import Timeline
from app.terminal.widgets.virtual_table import VirtualTable
from app.views.explorer.pages import LISTS
from app.views.explorer.tampering import suggest_block
from chain.ledger.actions import Transfer
from chain.ledger.transaction import encode_transaction
from chain.proofs import verify
from chain.scenario import build, load_scenario
from chain.simulation.commands import MineBlock, SubmitTransaction
from chain.units import COIN, SECOND, Address, TimeUs
from tests.helpers.quiet_pilot import get_text, paint

pytestmark = pytest.mark.asyncio(loop_scope="module")
SIZES = [(80, 24), (120, 36)]
ONE_SIZE = SIZES if os.environ.get("CHAINROOM_FULL") else SIZES[:1]
Opened = Callable[..., Any]


@pytest.fixture
def opened(story_app: Opened) -> Opened:
    """The shared interface under the name that these tests use."""
    return story_app


async def press(app: ChainroomApp, pilot: Pilot[None], *keys: str) -> None:
    for key in keys:
        await pilot.press(key)
        app.show()
        paint(app)
    await pilot.pause()


async def open_entity(app: ChainroomApp, pilot: Pilot[None], kind: Any, key: bytes) -> None:
    app.open_entity(Entity(kind, key))
    await pilot.pause()
    app.show()
    await pilot.pause()


# Lists -----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("size", SIZES, scope="module")
async def test_lists_fit_the_window_and_open_their_entries(opened: Opened, size: tuple[int, int]) -> None:
    async with opened(size) as (app, pilot):
        for name, spec in LISTS.items():
            await open_entity(app, pilot, "list", name)
            assert spec.title in get_text(app)
            table = app.screen.query(VirtualTable).first()
            if table.count and size == SIZES[0]:
                table.focus()
                await press(app, pilot, "enter")
                assert app.screen is not app.home
                await press(app, pilot, "escape")
            await press(app, pilot, "escape")
            assert app.screen is app.home


async def test_search_finds_lists_events_and_validators(opened: Opened) -> None:
    async with opened() as (app, pilot):
        await press(app, pilot, "slash", *"stale")
        await press(app, pilot, "enter")
        await pilot.pause()
        assert isinstance(app.screen, EntityPage)
        assert "Stale blocks" in get_text(app)
        await press(app, pilot, "escape", "slash", *"partition", "enter")
        await pilot.pause()
        app.show()
        await pilot.pause()
        assert "Event " in get_text(app)
        await press(app, pilot, "escape", "slash", *"validator 3", "enter")
        await pilot.pause()
        assert "n03" in get_text(app)


# Proofs ----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("size", ONE_SIZE, scope="module")
async def test_exports_a_proof_from_a_page_by_keyboard(
    opened: Opened, story: Any, size: tuple[int, int], tmp_path: Path
) -> None:
    async with opened(size) as (app, pilot):
        await open_entity(app, pilot, "transaction", story.transaction)
        await press(app, pilot, "p")
        assert isinstance(app.screen, ProofPage)
        assert "✓ Proven" in get_text(app)
        assert re.search(r" paid\s+[\d.]+\s+CR\s+to\s+cr1", get_text(app))
        await press(app, pilot, "k")
        assert "✗ Not proven" in get_text(app)
        await press(app, pilot, "k", "x")
        assert isinstance(app.screen, Dialog)
        target = tmp_path / "my proof.json"
        app.screen.query_one(Input).value = str(target)
        await press(app, pilot, "enter")
        assert verify(json.loads(target.read_text(encoding="utf-8"))).is_good
        await press(app, pilot, "x")
        app.screen.query_one(Input).value = str(target)
        await press(app, pilot, "enter")
        assert "already exists" in get_text(app), "a file is never overwritten"
        await press(app, pilot, "escape", "escape", "escape")
        assert app.screen is app.home


async def test_a_balance_is_proved_and_its_steps_explained(opened: Opened, story: Any) -> None:
    async with opened() as (app, pilot):
        await open_entity(app, pilot, "address", story.stranger)
        await press(app, pilot, "p", "down", "enter")
        assert isinstance(app.screen, ExplanationModal)
        assert app.screen.why.rule == "proof/steps"
        assert app.screen.source == describe_rule(app.screen.why.rule, "proof-of-work") != ""


@pytest.mark.parametrize("size", ONE_SIZE, scope="module")
async def test_proof_steps_have_the_focus_on_opening(opened: Opened, story: Any, size: tuple[int, int]) -> None:
    async with opened(size) as (app, pilot):
        await open_entity(app, pilot, "transaction", story.transaction)
        await press(app, pilot, "p", "down")
        assert isinstance(app.focused, Timeline)
        assert app.focused.cursor == 1
        assert "k: change a digit" in " ".join(get_text(app).split())
        await press(app, pilot, "escape", "escape")


async def test_a_transaction_outside_any_block_has_no_proof(opened: Opened, story: Any) -> None:
    async with opened() as (app, pilot):
        assert app.session is not None
        app.session.seek(story.moments["healed"])
        await open_entity(app, pilot, "transaction", story.transaction)
        await press(app, pilot, "p")
        assert "there is nothing to prove yet" in get_text(app)


# History of a transaction ----------------------------------------------------------------------------------------


@pytest.mark.parametrize("size", SIZES, scope="module")
async def test_shows_the_history_of_a_transaction(opened: Opened, story: Any, size: tuple[int, int]) -> None:
    async with opened(size) as (app, pilot):
        await open_entity(app, pilot, "transaction", story.transaction)
        texts = [event.text for event in app.screen.query_one(Timeline).events]
        parts = (
            "submitted to",
            "in block #2′",
            "undone: #2′",
            "in block #4",
            "final by depth",
        )
        positions = [next(index for index, text in enumerate(texts) if part in text) for part in parts]
        assert positions == sorted(positions)


# Why -------------------------------------------------------------------------------------------------------------


async def test_an_explanation_quotes_its_rule(opened: Opened, story: Any) -> None:
    async with opened() as (app, pilot):
        await open_entity(app, pilot, "transaction", story.transaction)
        fields = app.screen.query_one(FieldList)
        for key, rule in (("fee", "ledger/base-fee"), ("nonce", "ledger/nonce"), ("signature", "ledger/signature")):
            fields.cursor = [field.key for field in fields.fields].index(key)
            await press(app, pilot, "question_mark")
            assert isinstance(app.screen, ExplanationModal)
            assert app.screen.why.rule == rule
            assert app.screen.source == describe_rule(app.screen.why.rule, "proof-of-work") != ""
            await press(app, pilot, "escape")


# Tampering -------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("size", ONE_SIZE, scope="module")
async def test_tampers_with_a_block_by_keyboard(opened: Opened, story: Any, size: tuple[int, int]) -> None:
    before = story.simulation.history.compute_digest()
    async with opened(size) as (app, pilot):
        await press(app, pilot, "2", "left", "left", "left", "t")
        page = app.screen
        assert isinstance(page, TamperPage)
        assert get_text(app).count("✓ valid") == 6
        await press(app, pilot, "v")
        assert "balances hash" in get_text(app)
        page._fields.cursor = [field.label for field in page._fields.fields].index("time")
        await press(app, pilot, "enter")
        assert isinstance(app.screen, NameDialog)
        app.screen.query_one(Input).value = "not a number"
        await press(app, pilot, "enter")
        assert "a whole number" in get_text(app)
        app.screen.query_one(Input).value = str(page._copy.blocks[0].header.time_us + 1)  # type: ignore[union-attr]
        await press(app, pilot, "enter")
        assert app.screen is page
        copy = page._copy
        assert copy is not None
        assert all(copy.get_opinion(index).rule for index in range(4))
        await press(app, pilot, "r", "r", "r", "r")
        assert not any(copy.get_opinion(index).rule for index in range(4))
        await press(app, pilot, "u")
        assert not page._copy.is_changed
        await press(app, pilot, "right_square_bracket", "v", "v", "v", "question_mark", "escape", "escape")
        assert app.screen is app.home
    assert story.simulation.history.compute_digest() == before


async def test_tampering_begins_before_the_tip_unless_that_was_chosen(start_still: Any) -> None:
    async with start_still((80, 24), seconds=150, views=("network", "chain")) as (app, pilot):
        tip = app.world.get_canonical(app.session.cursor_us).height
        await press(app, pilot, "2", "t")
        assert int(re.search(r"Tamper with #(\d+)", get_text(app))[1]) <= tip - 3
        await press(app, pilot, "escape", "left", "right", "t")
        assert f"Tamper with #{tip} " in get_text(app)


async def test_tampers_with_a_block_by_mouse(opened: Opened) -> None:
    async with opened() as (app, pilot):
        await press(app, pilot, "2", "left", "left", "left", "t")
        await pilot.click("#tamper-edit")
        await pilot.pause()
        assert isinstance(app.screen, NameDialog)
        await press(app, pilot, "escape")
        await pilot.click("#tamper-resync")
        await pilot.pause()
        assert isinstance(app.screen, TamperPage)


async def test_tampering_acts_on_the_selected_payment_block_and_field_also_by_button(start_still: Any) -> None:
    async with start_still((120, 36), seconds=150, views=("network", "chain")) as (app, pilot):
        record = get_node_head(app.world, 0, app.session.cursor_us).parent
        while len(record.block.transactions) < 2:
            record = record.parent
        await press(app, pilot, "2")
        view = app.home.get_view()
        view.choose(record)
        view._transactions.focus()
        await press(app, pilot, "down", "t", "enter")
        assert "“amount” of payment 2" in get_text(app)
        await press(app, pilot, *"99", "enter", "right")
        await pilot.click("#tamper-drop")
        await pilot.pause()
        assert f"You have changed block {record.height}." in get_text(app)
        assert "removed" not in get_text(app)
        await pilot.click(offset=app.find_text("gas limit"))
        await pilot.click("#tamper-edit")
        await pilot.pause()
        assert "Edit “gas limit”" in get_text(app)


async def test_tampers_on_the_figure_which_follows_the_run_until_an_edit(start_still: Any) -> None:
    async with start_still((80, 24), seconds=150, views=("network", "chain")) as (app, pilot):

        async def see(words: str) -> None:
            await app.wait_until(lambda: app.show() or words in " ".join(app.get_text().split()))

        def count_from(height: int) -> int:
            return get_node_head(app.world, 0, app.session.cursor_us).height - height + 1

        block = suggest_block(get_node_head(app.world, 0, app.session.cursor_us))
        assert count_from(block.height) >= 4
        app.push_screen(TamperPage(block.hash, 0))
        await see(f"Tamper with #{block.height} ")
        await pilot.press("left")
        await see(f"Tamper with #{block.height - 1} ")
        await pilot.press("right")
        app.play(60)
        await see(f"Tamper with #{block.height} ")
        await pilot.press("enter", *"99", "enter")
        refused = f"All {count_from(block.height)} blocks would be rejected."
        await see(f"{refused} Block {block.height}'s payments no longer match")
        assert app.get_text().count("✗ refused") == 4
        app.play(60)
        await pilot.press("r")
        await see(f"{refused} Block {block.height} has a new header, but the old signature")
        assert [wagon.is_coupled for wagon in app.screen._chain.figures[0].wagons[2:5]] == [True, False, True]
        await pilot.press("right", "enter")
        await see(f"You have changed block {block.height}.")
        await pilot.press("u")
        await app.wait_until(lambda: app.get_text().count("✓ valid") == 6)


async def test_a_node_on_another_branch_stores_other_blocks(opened: Opened, story: Any) -> None:
    async with opened() as (app, pilot):
        stale = next(
            record for record in story.simulation.world.tree.records if record.height == 2 and record.origin == 4
        )
        app.push_screen(TamperPage(stale.hash, 4))
        await pilot.pause()
        assert "is not following #2" in get_text(app)
        await press(app, pilot, "e", "x", "r", "R", "u", "question_mark", "escape")


# Hostile text ----------------------------------------------------------------------------------------------------

HOSTILE = "[/x][bold red]$(rm)[/] " + "漢é" * 30


async def test_hostile_text_stays_text_on_every_page(opened: Opened, monkeypatch: pytest.MonkeyPatch) -> None:
    path = Path(__file__).parents[5] / "chain" / "scenarios" / "quiet.toml"
    simulation = build(load_scenario(path.read_text(encoding="utf-8"), "quiet"), 7)
    world = simulation.world
    faucet = simulation.world.faucet
    signed = faucet.sign(1, 0, Transfer(Address(bytes(range(20))), COIN, HOSTILE), 1000, 10)
    simulation.submit(SubmitTransaction(0, encode_transaction(signed)))
    for _ in range(2):
        simulation.run_until(TimeUs(simulation.now_us + 20 * SECOND))
        simulation.submit(MineBlock(0))
    block = next(record for record in world.tree.records if record.block.transactions)
    async with opened((80, 24)) as (app, pilot):
        app.session = Session(simulation, is_playing=False)
        app.session.go_live()
        for kind, key in (("transaction", signed.id), ("address", faucet.address), ("block", block.hash)):
            await open_entity(app, pilot, kind, key)
            seen = get_text(app)
            for _ in range(4 if kind == "transaction" else 2):
                await press(app, pilot, "v")
                seen += get_text(app)
            if kind == "transaction":
                assert "[/x][bold" in seen
                await press(app, pilot, "question_mark", "escape", "p", "k", "escape")
            await press(app, pilot, "escape")
            assert app.screen is app.home
        app.push_screen(TamperPage(block.hash, 0))
        await pilot.pause()
        await press(app, pilot, "v")
        fields = app.screen.query_one("#tamper-fields", FieldList)
        fields.cursor = [field.key for field in fields.fields].index("memo-0")
        await press(app, pilot, "e")
        app.screen.query_one(Input).value = "\x1b[2J[/x]\u202e" * 20
        await press(app, pilot, "enter")
        assert isinstance(app.screen, TamperPage)
        assert "\x1b" not in get_text(app)
        await press(app, pilot, "slash", "left_square_bracket", "x", "enter", "escape", "escape")


# Playgrounds -----------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("size", ONE_SIZE, scope="module")
async def test_every_playground_works_by_keyboard_and_mouse(opened: Opened, size: tuple[int, int]) -> None:
    async with opened(size) as (app, pilot):
        await press(app, pilot, "p")
        assert isinstance(app.screen, PlaygroundScreen)
        seen = get_text(app)
        for _ in range(4):
            await press(app, pilot, "f2", "ctrl+g")
            seen += get_text(app)
        for words in ("avalanche", "of 3 zeros", "✓ valid", "Proof", "6 address"):
            assert words in seen, words
        assert "Forge" not in seen, "exercises belong to their lessons"
        await press(app, pilot, "f3")
        await pilot.click(offset=app.find_text(build_levels("bread")[0][0]))
        await app.wait_until(lambda: "“bread” is one of 5" in get_text(app))
        await pilot.click("#play-tab-0")
        await pilot.pause()
        await press(app, pilot, "end", "x")
        await press(app, pilot, "shift+tab", "3")  # meant for a field, but a button has the focus
        await press(app, pilot, "escape")
        assert app.screen is app.home
