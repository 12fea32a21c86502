"""Finding a screen's commands: the key hints, the letters of jump mode, the palette."""

import re
from pathlib import Path
from typing import Any

import pytest
from textual.widgets import Button

from app.run.attacks import NETWORK_ATTACKS
from app.terminal.menu import build_palette
from app.terminal.palette import list_offers
from app.terminal.shell.menu import find_entries
from app.terminal.views.explorer.chain import ChainView
from app.terminal.wallet_dialogs.create import CreateWallet
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.key_hints import KeyHints
from chain.simulation.reorgs import find_forks
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play_with_coins


def read_keys(app: Any) -> str:
    return app.get_text().rstrip("\n").splitlines()[-1]


async def test_key_hints_follow_the_focus(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        assert "g layout" in read_keys(app)
        await pilot.press("5")
        assert "n new contract" in read_keys(app)
        await pilot.press("3")
        assert "w make a wallet  r restore" in read_keys(app)
        assert "new account" not in read_keys(app)
        await pilot.press("4")
        app.screen.query_one("#mempool-ladder Input").focus()
        await pilot.pause()
        shown = [hint.key for hint in app.screen.query_one(KeyHints).hints]
        assert {"f1", "f10"} <= set(shown)
        assert not {"space", "?", ","} & set(shown)  # the field takes them


async def test_one_key_jumps_to_a_panel_a_tab_and_a_view(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        await pilot.press("2", "ctrl+o")
        row = next(line for line in app.get_text().splitlines() if "Merkle tree" in line)
        await pilot.press(row[row.index("Merkle") - 1])
        await pilot.pause()
        assert app.screen.query_one(ChainView).query_one("MerkleTree").display
        fields = app.screen.query_one(ChainView).query_one(FieldList)
        await pilot.press("v", "v", "ctrl+o")  # past the overview
        letter = app.get_text().splitlines()[fields.region.y][fields.region.x]
        await pilot.press(letter)
        assert app.focused is fields
        await pilot.press("ctrl+o", "3")
        assert app.home.get_view().id == "wallet"
        await pilot.press("ctrl+o", "escape")
        assert app.screen is app.home
        await pilot.press("ctrl+s", "ctrl+o")
        button = app.screen_stack[-2].query(Button).last()
        await pilot.press(app.get_text().splitlines()[button.region.y][button.region.x])
        assert app.focused is button


async def test_the_palette_finds_commands_by_synonyms(start_still: Any) -> None:
    expected = {
        "faucet": "Get coins", "share": "Let others join", "export": "Export the run", "prove": "Find",
        "deploy": "Contracts", "undo": "Branch here", "restore": "Restore", "compare": "Compare",
        "hide": "Hide this account", "secret": "Make a wallet", "dark": "Theme", "free coins": "Get coins",
        "how long should a shop wait": "How long to wait", "safe": "How long to wait",
        "what is a hash": "Glossary: Hash",
        "transaction fee": "Lesson: Transaction fees", "copy coins": "Lesson: The rules of the ledger",
        "region": "Cut, stop, slow down", "outage": "Cut, stop, slow down", "outage europe": "stop europe",
        "private": "New run", "company": "Compare", "companies": "New run: Tendermint", "price": "Contracts",
    }  # fmt: skip
    async with start_still() as (app, _):
        entries = [build_palette(app), *list_offers(app)]
        for query, title in expected.items():
            assert title in [entry.title for entry in find_entries(entries, query)[:6]], query
        await app.run_command("wallet.faucet")
        assert app.home.get_view().id == "wallet"


async def test_the_palette_ranks_prefix_matches_first(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        for typed, first in (("partition north", "partition north-america"), ("stop n01 n02", "stop n01 n02")):
            await pilot.press("f", *typed)
            assert app.screen.find(typed)[0].title == first
            await pilot.press("escape")


async def test_going_to_a_fork_scrolls_it_into_view(start_still: Any) -> None:
    """An attacker's branch begins many blocks before the tip, because it is published late."""
    async with start_still((80, 24), views=("chain",)) as (app, pilot):
        attack = next(attack for attack in NETWORK_ATTACKS if attack.name == "double-spend")
        attack.start(app.run_shown, app.run_shown.simulation)
        app.play(240)
        await pilot.press("2", *in_menu("Go to a moment"), *"fork", "enter")
        assert f"Block #{next(find_forks(app.world)).rival.height}" in app.get_text()
        assert re.search("[┬┴]", app.get_text()), "where the branches split"


async def test_the_palette_omits_keys_that_are_shadowed(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        for view, is_named in (("1", True), ("3", False)):
            await pilot.press(view)
            (fault,) = (entry for entry in build_palette(app).group if entry.title.startswith("Cut, "))
            assert (fault.key == "f") == is_named


async def test_escape_leaves_the_tip_field_so_that_digits_switch_screens(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        await pilot.press("4")
        app.screen.query_one("#mempool-ladder Input").focus()
        await pilot.pause()
        await pilot.press("escape", "1")
        assert "g layout" in read_keys(app)


@pytest.mark.parametrize("size", [(100, 30), (200, 50)])
async def test_the_key_line_offers_no_wallet_to_someone_who_has_one(tmp_path: Path, size: tuple[int, int]) -> None:
    async with play_with_coins(tmp_path, size) as player:
        for widget in (*player.app.screen.focus_chain, None):
            player.app.screen.set_focus(widget)
            await player.pause()
            assert "make a wallet" not in player.text, widget
        await player.press("w")
        await player.expect(CreateWallet)
