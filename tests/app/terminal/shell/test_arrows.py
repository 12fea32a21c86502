"""The arrows alone reach every button of a form, also of those that are no dialogs."""

import pytest
from textual.widgets import Button

from app.terminal.course.playground import PlaygroundScreen
from app.terminal.shell.dialogs import TextDialog
from tests.helpers.card_player import play_cards
from tests.helpers.wallet_player import play_with_coins


async def check_buttons(player, form, arrows):
    """Press the arrows in turn, until each button that can have the focus has had it."""
    missing = {button for button in player.app.screen.focus_chain if isinstance(button, Button)}
    missing = {button for button in missing if form in button.ancestors}
    assert missing
    for arrow in arrows * 12:
        missing.discard(player.app.focused)
        await player.press(arrow)
    assert not missing


@pytest.mark.parametrize("arrow", ["right", "down"])
async def test_an_arrow_leads_from_try_to_sign_and_send(tmp_path, arrow):
    async with play_cards(tmp_path) as player:
        await player.press("5", "right", "right", "u", "enter")
        await player.until(lambda: player.app.focused.id == "form-try")
        await player.press(arrow)
        assert player.app.focused.id == "form-send"
        await player.press("left", "up", "up")
        assert player.app.focused.id == "form-from"


async def test_right_leads_on_from_the_end_of_an_address_where_down_lists_the_names(tmp_path):
    async with play_cards(tmp_path) as player:
        await player.press("5", "down", "right", "u", "enter")
        await player.type("[Omar]")
        await player.press("left", "right")
        assert player.app.focused.value == "[Omar]"
        await check_buttons(player, player.view.query_one("#panel-use"), ["right"])
        await player.press(*["up"] * 7, "down")
        await player.see("Select an address")


async def test_down_leads_from_the_amount_to_the_review_of_a_payment(tmp_path):
    async with play_with_coins(tmp_path) as player:
        await player.press("s", *"Omar", "enter", "5")
        await check_buttons(player, player.wallet.form, ["down"])


async def test_arrows_reach_the_buttons_of_a_playground_and_those_below_a_text(tmp_path):
    async with play_cards(tmp_path, (120, 36)) as player:
        await player.press("p")
        screen = await player.expect(PlaygroundScreen)
        await player.press(*["up"] * 12)
        await check_buttons(player, screen, ["down"])
        await player.press("escape")
        dialog = TextDialog("Write", "A text.", "one\ntwo", "Sign", lambda _: None)
        await player.app.push_screen(dialog)
        await player.pause()
        await check_buttons(player, dialog.form, ["down"])
        await player.press("escape")
        for arrow in ("right", "down"):
            dialog = TextDialog("Read", "A text.", "one\ntwo")
            await player.app.push_screen(dialog)
            await player.pause()
            await check_buttons(player, dialog.form, [arrow])
            await player.press("escape")
