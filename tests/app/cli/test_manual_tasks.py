"""The manual's instructions for paying a list and returning to an earlier future work as printed."""

import csv
from pathlib import Path

from app.terminal.shell.dialogs import TextDialog
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from tests.helpers.manual_pages import get_blocks, get_calls
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.undoing import count_signed, pay
from tests.helpers.wallet_player import PASSWORD, play_with_coins

WALLET_PAGE = "docs/wallet.md"
[PAYMENT_LIST] = get_blocks(WALLET_PAGE, "csv")


def test_the_command_pays_the_payment_list(chainroom, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("CHAINROOM_PASSWORD_FILE", "password")
    Path("password").write_text(PASSWORD, encoding="utf-8")
    Path("payments.csv").write_text(PAYMENT_LIST, encoding="utf-8")
    calls = get_calls(WALLET_PAGE)
    for word in ("create", "classroom", "--faucet", "--many", "--csv"):
        result = chainroom(*next(call for call in calls if word in call))
        assert result.exit_code == 0, result.stderr
        assert word != "--many" or "warning" not in result.stderr

    history = list(csv.DictReader(Path("history.csv").read_text("utf-8-sig").splitlines()))
    paid = [(row["name"], row["amount"], row["memo"]) for row in history if row["direction"] == "out"]
    assert paid == [("Omar", "-2.5", "lunch"), ("Mei", "-12", "concert tickets"), ("Kenji", "-0.75", "tea, with milk")]
    assert {row["state"] for row in history} == {"final"}


async def test_the_wallet_screen_pays_the_payment_list(home):
    async with play_with_coins(home, (120, 36)) as player:
        await player.press("plus")
        dialog = await player.expect(TextDialog)
        dialog.area.insert(PAYMENT_LIST)
        await player.click("Review")
        await player.expect(ReviewDialog)
        await player.see("Omar", "Mei", "Kenji", "15.25 CR")
        await player.press("enter")
        await player.until(lambda: count_signed(player.session) == 1)


async def test_branching_and_returning_to_the_earlier_future(home):
    async with play_with_coins(home, scenario="sandbox") as player:
        original = player.session
        await player.advance(10)
        paid_us = original.now_us
        await pay(player, "Omar", "5")
        await player.advance(30)
        while original.cursor_us >= paid_us:
            await player.press("{")
        await player.press("B")
        await player.see("You are now in a new future")
        branch = player.session
        assert count_signed(branch) == 0

        await player.press(*in_menu("Futures"), *"sandbox", "enter")
        await player.until(lambda: player.session is original)
        await player.press("0")
        assert original.is_live
        assert count_signed(original) == 1
        assert branch in player.app.futures
