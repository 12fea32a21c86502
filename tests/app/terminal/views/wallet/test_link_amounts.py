"""A payment link and an amount that disagree are refused."""

import pytest
from textual import events

from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from tests.helpers.wallet_player import play_with_coins
from tests.helpers.wallet_steps import FIRST, SECOND, write

LINK = f"{FIRST}?amount=2.75&memo=rolls"
REFUSAL = "The link asks for 2.75 CR, but the amount is 27.5."


async def paste_link(player, link):
    field = player.wallet.form.to_field
    field.focus()
    field.post_message(events.Paste(link))
    await player.pause()


@pytest.mark.parametrize("correction", ["2,750000", ""])
async def test_the_form_refuses_a_link_against_the_typed_amount_until_that_is_corrected(tmp_path, correction):
    async with play_with_coins(tmp_path) as player:
        await player.press("s", *"Omar", "enter", *"27.5")
        await paste_link(player, LINK)
        await player.press("enter", "enter")
        await player.see(REFUSAL)
        assert player.app.screen is player.app.home
        await player.press("ctrl+a", "backspace", *correction, "enter")
        action = (await player.expect(ReviewDialog)).draft.transaction.action
        assert (action.amount, action.memo) == (2_750_000_000, "rolls")


async def test_a_link_replaces_the_amount_of_an_earlier_link_and_keeps_a_typed_one_if_it_has_none(tmp_path):
    async with play_with_coins(tmp_path) as player:
        amount = player.wallet.form.amount_field
        await player.press("s", *"Omar", "enter", "4")
        await paste_link(player, f"{SECOND}?memo=tip")
        await player.until(lambda: (player.wallet.form.memo, amount.value) == ("tip", "4"))
        amount.clear()
        for link, asked in ((LINK, "2.75"), (f"{SECOND}?amount=3", "3")):
            await paste_link(player, link)
            await player.until(lambda asked=asked: amount.value == asked)


async def test_a_list_refuses_a_link_against_the_amount_in_its_row(tmp_path):
    async with play_with_coins(tmp_path, (120, 36)) as player:
        await player.press("plus")
        await write(player, f"Omar, 1\n{LINK}, 27.5")
        await player.see(f"line 2: {REFUSAL}")
        await write(player, f"Omar, 1\n{LINK}, 2.75")
        assert (await player.expect(ReviewDialog)).draft.transaction.action.amount == 3_750_000_000
