"""Chain shows first who paid whom in a block, and who made it."""

import re

import pytest

from app.timeline.locations import OVERVIEW, Location
from tests.helpers.screen_tour import STRANGER
from tests.helpers.wallet_player import play, play_with_coins


async def test_a_small_window_opens_on_the_transactions_with_the_users_own_marked(tmp_path):
    async with play_with_coins(tmp_path, views=("wallet", "chain")) as player:
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        await player.press("2")
        await player.see("▸Transactions 1", "#1 · found by n00 in New York · 1 of 6 confirmations")
        assert re.search("faucet +◆ Maya +100", player.text)
        await player.press("3")
        await player.pay(STRANGER, "7")
        await player.sign()
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        await player.press("2")
        await player.until(lambda: re.search("◆ Maya +cr1.* 7 ", player.text))
        await player.press("home")
        await player.see("#0 · genesis", "The genesis block has no transactions.")


async def test_other_peoples_payments_are_not_marked_and_the_border_has_the_protocols_words(tmp_path):
    async with play(tmp_path, (120, 36), views=("chain",), scenario="classroom-pos") as player:
        await player.advance(100)
        await player.press("2")
        await player.until(lambda: re.search(r"#\d+ · proposed by n\d+ in ", player.text))
        assert player.text.count("◆") == 1  # in the legend
        titles = next(row for row in player.text.splitlines() if "╭─ Transactions" in row)
        assert titles.index("Transactions") < titles.index("Block #")


async def test_a_caption_without_a_tab_opens_on_the_fields_and_presenter_mode_on_the_overview(tmp_path):
    async with play(tmp_path, (80, 24), views=("chain",), scenario="sandbox") as player:
        await player.advance(50)
        await player.press("2")
        player.app.set_presenting(True)
        await player.advance(0)
        view = player.app.get_view("chain")
        assert view.get_location().panel == OVERVIEW.panel
        view.show_location(Location("chain"))
        await player.see("▸Block #", "difficulty")


@pytest.mark.parametrize(("size", "order"), [((80, 24), [2, 3, 0, 1]), ((120, 36), [1, 2, 3, 0])])
async def test_v_goes_through_all_panels(tmp_path, size, order):
    async with play(tmp_path, size, views=("chain",), scenario="sandbox") as player:
        await player.advance(50)
        await player.press("2")
        for panel in order:
            await player.press("v")
            assert player.app.get_view("chain").get_location().panel == panel


async def test_the_transactions_have_more_rows_than_the_tree_which_keeps_its_root(tmp_path):
    async with play(tmp_path, (120, 36), views=("chain",), scenario="sandbox") as player:
        await player.advance(300)
        await player.press("2")
        await player.see("Transactions 11")
        view = player.app.get_view("chain")
        assert view._transactions.size.height > view._merkle.size.height
        assert len(re.findall(r"^│ +\d+  \w+", player.text, re.MULTILINE)) >= 8
        await player.see(f"●{view._merkle.levels[-1][0]}")
