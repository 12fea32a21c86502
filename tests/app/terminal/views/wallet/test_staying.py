"""Which payments open their journey, and how a waiting one is replaced from there."""

import re

import pytest

from app.base.formatting import format_coins
from app.terminal.shell.menu import MenuScreen
from app.terminal.timeline.follow import FollowPage, follow_transaction
from app.terminal.views.wallet.menu import FIRST_STEPS, FREQUENT, GROUPS
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from chain.simulation.commands import MineBlock
from tests.helpers.wallet_player import play, play_with_coins

OFFER = "Press u to speed it up"


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


async def open_first_journey(player):
    await player.pay("Omar", "5")
    await player.press("enter")
    page = await player.expect(FollowPage)
    await player.advance(2)
    return page


async def list_menu(player):
    await player.press("M")
    menu = await player.expect(MenuScreen)
    titles = [entry.title for entry in menu.entries]
    await player.press("escape")
    return titles


@pytest.mark.parametrize("size", [(80, 24), (120, 36)])
async def test_later_payments_stay_on_the_wallet_and_offer_to_follow(home, size):
    async with play_with_coins(home, size) as player:
        await open_first_journey(player)
        await player.press("escape")
        for name, is_by_mouse in (("Mei", False), ("Kenji", True)):
            await player.pay(name, "2")
            await player.press("enter")
            await player.home_again()
            await player.see(f"→ {name}", "j follow it", "Press space to continue")
            assert player.session.is_live
            await (player.click("j follow it") if is_by_mouse else player.press("j"))
            await player.expect(FollowPage)
            await player.see(f"Maya → {name}")
            await player.press("escape")


@pytest.mark.parametrize(("key", "title"), [("u", "Speed up by replacing"), ("x", "Cancel by replacing")])
async def test_a_journey_in_the_past_returns_to_the_present_to_replace_the_payment(home, key, title):
    async with play_with_coins(home) as player:
        await open_first_journey(player)
        await player.press("escape")
        old = player.payments[0].view.signed
        player.session.seek(player.session.now_us - 1_000_000)
        follow_transaction(player.app, old.id)
        await player.see(OFFER)
        assert "Speed up" in await list_menu(player)
        await player.press(key)
        review = await player.expect(ReviewDialog)
        assert player.session.is_live
        await player.see(title, "Sign and send")
        for label, transaction in (("old", old.transaction), ("new", review.draft.transaction)):
            highest = format_coins(transaction.gas_limit * transaction.max_fee_per_gas, player.app.ledger, 9)
            assert re.search(f"{label} fee +about .*, at most {highest}", player.text)
        await player.press("enter")
        await player.home_again()
        await player.advance(1)
        assert player.session.is_live
        assert player.wallet.get_payment().view.signed.transaction == review.draft.transaction


async def test_a_click_speeds_up_the_payment_of_another_account_and_the_run_goes_on(home):
    async with play_with_coins(home) as player:
        await open_first_journey(player)
        player.app.wallets.add_account("Savings")
        player.session.is_playing = True
        await player.click("speed it up")
        await player.expect(ReviewDialog)
        assert not player.session.is_playing
        await player.press("enter")
        await player.home_again()
        assert (player.app.account.label, player.session.is_playing) == ("Maya", True)
        assert "paused" not in player.text


async def test_a_journey_says_when_the_payment_only_waits_in_the_past(home):
    async with play_with_coins(home) as player:
        page = await open_first_journey(player)
        player.app.submit(MineBlock(0))
        await player.advance(2)
        await player.click("mempool   ")
        await player.see("In the mempool", "In the present, it is already")
        assert OFFER not in player.text
        assert not {"Speed up", "Cancel"} & {*await list_menu(player)}
        await player.press("u")
        await player.see("It is too late")
        assert (player.app.screen, player.session.is_live) == (page, False)


async def test_a_journey_offers_nothing_for_the_payment_of_someone_else(home):
    async with play_with_coins(home) as player:
        await player.press("f")
        await player.advance(1)
        follow_transaction(player.app, player.payments[0].id)
        page = await player.expect(FollowPage)
        await player.press("x")
        await player.see("your own payments")
        assert OFFER not in player.text
        assert player.app.screen is page


@pytest.mark.parametrize("has_account", [False, True])
async def test_more_shows_the_frequent_entries_and_all_groups_in_a_small_window(home, has_account):
    async with play(home, (80, 24), scenario="classroom") as player:
        await player.press("3", *(["f"] if has_account else []), "e")
        menu = await player.expect(MenuScreen)
        first = FREQUENT if has_account else FIRST_STEPS
        assert [entry.title for entry in menu.entries] == [*first, *GROUPS, "Mining"]
        await player.see(*first, *(f"{title} ▸" for title in (*GROUPS, "Mining")))
        await player.click("Safety ▸")
        await player.see("Change the password")
        await player.press("escape")
        for item in (item for group in GROUPS.values() for item in group):
            menu.field.value = item.title
            await player.until(lambda item=item: item.title in [entry.title for entry in menu.entries[:2]], item.title)
