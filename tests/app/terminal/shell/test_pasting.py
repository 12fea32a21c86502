"""A paste arrives where the user pointed, whole and private."""

import pytest
from textual.widgets import Input

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.terminal.shell.forms import Dialog, Field, Form
from app.terminal.shell.menu import MenuScreen
from app.terminal.wallet_dialogs.steps import PasteNotice
from chain.wallet.secret import Secret
from tests.helpers.mouse import (
    check_returning_clicks,
    encode_click,
    encode_paste,
    find_cell,
    return_with_click,
    send_bytes,
)
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import PASSWORD, PHRASE, play, play_with_coins

MIDDLE = 1
RIGHT = 2
WAYS_TO_FORMS = {
    "Send": ["s"],
    "the fee ladder": ["4", "v", "v", "v"],
    "Lab": ["6", "c", "x"],  # stopped, as the progress of a comparison would change the screen
    "Find": ["slash"],
    "the menu": ["M"],
    "Bookmark": in_menu("Bookmark"),
    "Glossary": in_menu("Glossary"),
    "a playground": ["p", "enter"],
    "a new password": in_menu("Change the password"),
    "the editor": ["5", "n"],
}
"""Forms on pages, and some of those that have no class. ``test_forms.py`` goes through the classes of dialogs."""


async def paste(player, text):
    await send_bytes(player.pilot, encode_paste(text))


async def reach_password_form(player):
    await player.press("3", "r")
    await player.see("Restore a wallet")
    await paste(player, PHRASE)
    await player.press("enter")
    await player.see("The phrase is valid")
    return player.app.screen.form


async def test_a_returning_click_reaches_the_fields_of_pages(tmp_path):
    async with play_with_coins(tmp_path, (140, 44), scenario="sandbox", views=()) as player:
        for name, keys in WAYS_TO_FORMS.items():
            await player.press(*keys)
            await player.until(lambda: any(field.region for field in player.app.screen.query("Input, TextArea")), name)
            player.app.show()  # or the next frame would update the key line in the middle of the check
            await player.pause()
            assert await check_returning_clicks(player.pilot), name
            player.app.action_go("wallet")
            await player.pause()
            player.app.screen.set_focus(None)
        await reach_password_form(player)
        assert await check_returning_clicks(player.pilot) == 4


@pytest.mark.parametrize(
    ("code", "is_in_tab", "is_returning"),
    [(MIDDLE, False, False), (MIDDLE, False, True), (RIGHT, True, False), (RIGHT, False, True)],
)
async def test_another_button_only_focuses_a_field(tmp_path, monkeypatch, code, is_in_tab, is_returning):
    monkeypatch.setattr("app.terminal.shell.pointer.IS_IN_TAB", is_in_tab)
    async with play(tmp_path, scenario="quiet") as player:
        form = await reach_password_form(player)
        await player.press("tab", "tab")
        cell = form.query_one("#password").region.offset
        if is_returning:
            await return_with_click(player.pilot, cell, code)
        else:
            await send_bytes(player.pilot, encode_click(cell, code))
        await paste(player, PASSWORD)
        assert form.read()["password"] == Secret(PASSWORD)
        assert PASSWORD not in player.text


@pytest.mark.parametrize(
    ("reports", "name"),
    [("{paste}{release}", "password"), ("{release}{paste}", "password"), ("{paste}", "again")],
    ids=["release after", "release before", "by a key"],
)
async def test_a_middle_click_whose_press_is_not_reported_pastes_under_the_pointer(tmp_path, reports, name):
    async with play(tmp_path, scenario="quiet") as player:
        form = await reach_password_form(player)
        await player.press("tab")
        x, y = form.query_one("#password").region.offset
        await send_bytes(player.pilot, f"\x1b[<35;{x + 1};{y + 1}M")
        release = f"\x1b[<{MIDDLE};{x + 1};{y + 1}m"
        await send_bytes(player.pilot, reports.format(paste=encode_paste(PASSWORD), release=release))
        assert form.read()[name] == Secret(PASSWORD)


async def test_a_disabled_field_takes_no_returning_click(tmp_path):
    async with play(tmp_path, scenario="quiet") as player:
        fields = [Field("first", "first"), Field("second", "second", disabled=True)]
        player.app.push_screen(Dialog(Form("Two", "", fields, "OK")))
        await player.see("second")
        await return_with_click(player.pilot, fields[1].control.region.offset)
        assert player.app.focused is fields[0].control


@pytest.mark.parametrize(
    ("keys", "title", "is_taken"),
    [(["l", "l"], "Unlock the", False), (["r"], "Restore a wallet", False), (["k"], "Add a contact", True)],
)
async def test_a_menu_over_a_secret_takes_no_paste(tmp_path, keys, title, is_taken):
    async with play_with_coins(tmp_path) as player:
        await player.press(*keys)
        await player.see(title)
        field = player.app.focused
        await send_bytes(player.pilot, encode_click(field.region.offset, RIGHT))
        await player.expect(MenuScreen)
        await paste(player, "zebra")
        assert ("zebra" in player.text) == is_taken
        assert ("Nothing was pasted" in player.text) != is_taken
        await player.press("escape")
        await paste(player, "zebra")
        assert field.value == "zebra"


@pytest.mark.parametrize(
    ("text", "line"), [("a b\n\n", "a b"), ("\r\na\r\rb\r", "a  b"), (" a \n", " a "), ("\n\n", "")]
)
async def test_a_paste_loses_the_line_breaks_at_its_ends(tmp_path, text, line):
    async with play(tmp_path, scenario="quiet") as player:
        await player.press("ctrl+s")
        await player.until(lambda: isinstance(player.app.focused, Input))
        player.app.focused.clear()
        await paste(player, text)
        assert player.app.focused.value == line


@pytest.mark.parametrize(
    ("stored", "pasted"), [(f"{PASSWORD} ", f"{PASSWORD}\n\n"), (f" {PASSWORD}", f"\r{PASSWORD}\r")]
)
async def test_an_older_wallet_opens_with_the_paste_that_made_it(tmp_path, stored, pasted):
    keystore = Keystore(tmp_path / "wallet.json", cost=CHEAPEST)
    keystore.create(Secret(PHRASE), Secret(stored))
    async with play(tmp_path, scenario="quiet") as player:
        await player.press("3", "l")
        await player.see("Unlock the wallet")
        await paste(player, PASSWORD)
        await player.press("enter")
        await player.see("That is not the password")
        await paste(player, pasted)
        await player.press("enter")
        await player.see("unlocked")

        await player.press(*in_menu("Change the password"))
        await player.see("old password")
        for _ in range(3):
            await paste(player, pasted)
            await player.press("enter")
        await player.home_again()
    assert keystore.reveal_phrase(Secret(PASSWORD))[0] == Secret(PHRASE)


async def test_the_form_says_how_older_versions_read_a_pasted_passphrase(tmp_path):
    async with play(tmp_path, (80, 24), scenario="quiet") as player:
        form = await reach_password_form(player)
        await player.click("Optional: passphrase")
        notice = form.query_one(PasteNotice)
        await paste(player, "otter\n")
        assert not notice.display
        await player.press("ctrl+u")
        await paste(player, "otter\n\n")
        await player.press("tab", "o")
        await player.see("The pasted passphrase has lost")
        assert "put 1 space after it" in str(notice.content)
        await player.press("shift+tab", "space")
        assert not notice.display
        assert form.read()["passphrase"] == Secret("otter ")


@pytest.mark.parametrize(
    ("text", "refusal"),
    [
        ("\u200eOmar", "1 is invisible: U+200E"),
        ("{}\u200b", "43 is invisible: U+200B"),
        ("Om\ufeffar", "3 is invisible"),
    ],
)
async def test_send_names_an_invisible_character(tmp_path, text, refusal):
    async with play_with_coins(tmp_path, scenario="sandbox") as player:
        await player.press("s")
        await paste(player, text.format(player.app.account.address_text))
        await player.see(refusal)
        assert find_cell(player.text, "Delete it.")
