"""The menu lists what can be done now; arrows, enter and escape reach everything else, and so does typing."""

from pathlib import Path
from typing import Any

import pytest
from textual import events
from textual.widgets import Input, OptionList

from app.base import commands
from app.base.commands import COMMANDS, GLOBAL, CommandSpec
from app.base.entities import Entity
from app.terminal.menu import build_menu
from app.terminal.shell.forms import Dialog, Form, FormButton
from app.terminal.shell.menu import MenuScreen, find_entries, iter_entries
from app.terminal.views.network.node import NodePage
from app.terminal.widgets.network_map import NetworkMap
from chain.simulation.commands import StopNode
from tests.helpers.quiet_pilot import USER_TIME, in_menu, wait_for_posted
from tests.helpers.wallet_player import play_with_coins

VIEWS = ("network", "wallet")


def list_entries(app: Any) -> dict[str, str]:
    """The shortcuts of all entries by title, including those in groups."""
    return {entry.title: entry.key for entry in reversed([*iter_entries(build_menu(app)._replace(unlisted=()))])}


def list_titles(app: Any) -> list[str]:
    return [entry.title for entry in app.screen.entries]


async def choose(app: Any, pilot: Any, title: str) -> None:
    """Move down to an entry, and press enter."""
    for _ in app.screen.entries:
        if list_titles(app)[app.screen.options.highlighted] == title:
            await pilot.press("enter")
            return
        await pilot.press("down")
    raise AssertionError(f"{title} is not in the menu:\n{app.get_text()}")


async def test_reaches_every_command_and_new_ones_join(start_still: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    async with start_still((80, 24)) as (app, pilot):
        expected = {spec.title for spec in COMMANDS if spec.scope in GLOBAL and spec.id != "run.adopt"}  # on visits
        assert expected - set(list_entries(app)) == {"Menu", "Back"}
        for title in expected - {"Menu", "Back"}:
            assert find_entries([build_menu(app)], title)[0].title == title, "texts say to type it"
        assert list_entries(app)["Previous mark"] == "left_curly_bracket"
        new = CommandSpec("novel.command", "", "Something new", "It has no group.", "heal", scope=commands.RUN)
        for module in ("app.base.commands", "app.terminal.shell.keys_in_force"):
            monkeypatch.setattr(f"{module}.COMMANDS", (*COMMANDS, new))
        assert "Something new" in list_entries(app)

        await pilot.press("M")
        await choose(app, pilot, "All commands")
        await choose(app, pilot, "Pages")
        await pilot.press("escape")
        assert isinstance(app.screen, MenuScreen), "escape only leaves the group"
        await pilot.press("enter")
        await choose(app, pilot, "Wallet")
        assert app.get_view_name() == "wallet"


async def test_files_commands_by_topic(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        await pilot.press("M")
        await choose(app, pilot, "All commands")
        await choose(app, pilot, "Wallet and accounts")
        await choose(app, pilot, "Receive and pay")
        assert {"Send coins", "Follow the payment", "Undo this payment"} <= set(list_titles(app))
        await pilot.press("escape")
        await choose(app, pilot, "Mining")
        assert "Mine now" in list_titles(app)
        await pilot.press("escape", "escape")
        await choose(app, pilot, "Lessons and playgrounds")
        assert {"Lessons", "Playgrounds", "Notes for the teacher"} <= set(list_titles(app))


async def test_digits_choose_letters_search_and_shortcuts_work(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        await pilot.press("m")
        digit = str(list_titles(app).index("Save the run") + 1)
        assert f"{digit}  Save the run" in app.get_text()
        assert not app.run_shown.simulation.log, "a missed shift key mines no block"
        for keys in ((digit,), ("M", "ctrl+s")):
            await pilot.press(*keys)
            assert "[↵] Save" in app.get_text()
            await pilot.press("escape")

        await pilot.press("M", "o")
        assert list_titles(app)[0] == "Replay or open a run"
        assert "Without the menu: o" in app.get_text()
        await pilot.press("5", "1")
        assert (app.screen.field.value, list_titles(app)) == ("o51", [])
        await pilot.press("enter")
        assert "Nothing found" in app.get_text()
        await pilot.press("escape", *"multis")
        assert list_titles(app)[0] == "New multisig account"
        assert "You don't have an account yet" in app.get_text()
        await pilot.press("escape", "escape", *in_menu("Lists"), "down", "enter")
        assert "Rich list" in app.get_text()
        assert not app.screen.is_modal


async def test_a_payment_offers_only_what_can_be_done_with_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play_with_coins(tmp_path, (80, 24)) as player:
        app = player.app
        await player.pay("Omar", "5")
        await player.sign()
        await player.press("M")
        assert list_titles(app)[:3] == ["Speed up", "Cancel", "Follow the payment"]
        await player.press("escape")
        await player.advance_until(lambda: player.payments[0].state == "final")
        assert "speed up" not in player.text.splitlines()[-1]
        await player.press("x")
        await player.see("It is too late")

        await player.press("M")
        assert len(list_titles(app)) == 9
        assert not {"Speed up", "Cancel"} & set(list_titles(app))
        await player.press(*"speed", "enter")
        assert isinstance(app.screen, MenuScreen)
        await player.see("Speed up · It is too late")
        await player.press("escape", "1")
        await player.press("M")
        assert "Follow the payment" not in list_titles(app)


async def test_a_warning_goes_when_an_entry_is_chosen_but_not_when_the_menu_is_left(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        app.show_notice("Search the menu.", "warning")
        await pilot.press("M", "escape")
        assert "Search the menu." in app.get_text()
        await pilot.press(*in_menu("Bookmark"))
        assert "Search the menu." not in app.get_text()


async def test_a_right_click_selects_a_node_and_offers_its_commands(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        picture = app.screen.query_one(NetworkMap)
        area = picture.content_region
        cells = ((x, y) for y in range(area.height) for x in range(area.width))
        x, y = area.offset + next(cell for cell in cells if picture.get_entity(*cell) == 5)
        for kind in (events.MouseDown, events.MouseUp):
            app.post_message(kind(None, x, y, 0, 0, 3, False, False, False, x, y))
        await wait_for_posted(app)
        await pilot.pause()
        assert "Node n05" in app.get_text()
        assert not {"Start", "Reconnect"} & list_entries(app).keys()
        await choose(app, pilot, "Stop")
        await app.wait_until(lambda: bool(app.run_shown.simulation.log))
        assert app.run_shown.simulation.log[-1].command == StopNode(5)
        assert isinstance(app.screen, NodePage)
        entries = list_entries(app)
        assert ("Stop" in entries, entries["Start"]) == (False, "x")


async def test_offers_only_keys_that_work(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        app.open_entity(Entity("address", app.world.faucet.address))
        await pilot.pause()
        keys = app.get_text().splitlines()[-1]
        assert keys.endswith("esc back  M menu")
        assert ("proof" in keys, "tamper" in keys) == (True, False)

        await pilot.press("t")
        assert "“Tamper” needs a block or a transaction. Select one, then press t." in app.notices
        assert list_entries(app)["Replay or open a run"] == "o"

        await pilot.press("s")
        await app.wait_until(lambda: isinstance(app.focused, Input))
        await pilot.pause()
        assert app.get_text().splitlines()[-1].endswith("f10 menu"), "the field would take the letter"
        assert list_entries(app)["Send coins"] == ""

        await pilot.press("ctrl+s")
        app.show()
        keys = app.get_text().splitlines()[-1]
        assert ("enter save" in keys, "pause" in keys) == (True, False)


async def test_arrows_reach_the_buttons_of_a_dialog_and_its_advice_works(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        answers = []
        for keys in (("left", "enter"), ("M", "down", "enter"), ("3",)):
            other = FormButton("Other", lambda _: "other")
            form = Form("A question", "For coins, press 3, then f.", button="Main", others=[other])
            await app.push_screen(Dialog(form), answers.append)
            await pilot.pause()
            await pilot.press(*keys)
            await app.wait_until(lambda: app.screen is app.home)
        await app.wait_until(lambda: app.get_view_name() == "wallet")
        assert answers == ["other", "other", None]


async def test_a_dropped_enter_says_so(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        with USER_TIME.hurry():
            await app.push_screen(Dialog(Form("A question", "Really?", button="Yes")))
            await pilot.pause()
            await pilot.press("enter")
        assert "You pressed enter too soon" in app.get_text()


async def test_a_search_field_stays_in_place_and_alt_d_deletes_a_word(start_still: Any) -> None:
    async with start_still((120, 36)) as (app, pilot):
        await pilot.press("o")
        field = app.screen.query_one(Input)
        region = field.region
        await pilot.type("split heal")
        assert app.screen.query_one(OptionList).option_count < 5
        assert field.region == region
        await pilot.press("ctrl+left")
        app.post_message(events.Key("alt+d", "d"))
        await app.wait_until(lambda: field.value == "split ")
        assert app.focused is field


async def test_the_menu_of_a_dialog_says_how_to_reach_other_commands(start_still: Any) -> None:
    async with start_still((80, 24)) as (app, pilot):
        await pilot.press("ctrl+s", "f10", *"mine")
        assert "Mine into my wallet" in list_titles(app)
        assert "Close this dialog first." in app.get_text()
