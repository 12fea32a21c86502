"""An open review shows everything in full while the window changes its size."""

import re
from pathlib import Path

import pytest

from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.terminal.wallet_dialogs.proposal import ProposalDialog
from app.terminal.wallet_dialogs.review import ReviewLines
from tests.helpers.wallet_player import Player, play, play_with_coins

BAKERY = "cr1qd27q4l9hcfl3mpg6vhj3z5cw7l0ajelr64dy0l"
MEMO = "rolls and coffee for the whole class, on the last day of term"


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


async def read_review(player: Player, columns: int) -> list[str]:
    """Resize the window, and return the review's lines on the screen."""
    await player.pilot.resize_terminal(columns, 40)
    await player.until(lambda: player.app.screen.size.width == columns)
    region = player.app.screen.query_one(ReviewLines).region
    return [line[region.x : region.right].rstrip() for line in player.text.split("\n")[region.y : region.bottom]]


async def check_wraps_again(player: Player) -> None:
    wide = await read_review(player, 120)
    narrow = await read_review(player, 60)
    assert len(narrow) > len(wide)
    assert re.sub(r"[\s,]", "", "".join(narrow)) == re.sub(r"[\s,]", "", "".join(wide))
    assert BAKERY in "".join(narrow).replace(" ", "")
    assert await read_review(player, 120) == wide


async def test_the_review_of_a_payment_wraps_again(home: Path) -> None:
    async with play_with_coins(home, (120, 40)) as player:
        await player.pay(BAKERY, "2", MEMO)
        await check_wraps_again(player)


async def test_a_partially_signed_payment_wraps_again(home: Path) -> None:
    async with play_with_coins(home, (60, 40)) as player:
        wallets = player.app.wallets
        wallets.add_account("Savings")
        wallets.add_policy(wallets.build_policy(2, ["Maya", "Savings"]), "Both")
        await player.press("f")
        await player.advance(1)
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        await player.press("s")
        player.wallet.form.fill(BAKERY, "2", MEMO)
        await player.press("tab", "tab", "enter")
        await player.expect(ProposalDialog)
        await check_wraps_again(player)


@pytest.mark.usefixtures("second_edition")
async def test_a_review_leaves_room_for_a_lesson_only_while_both_fit(home: Path) -> None:
    async with play(home, (120, 40)) as player:
        await player.press("l")
        await player.see("Yesterday you paid")
        while player.session.catch_up_us is not None:
            player.session.tick(0.1)
        await player.press("i", "enter", "3", "f")
        await player.advance_until(lambda: "step 2 of 4" in player.text)
        await player.pay(BAKERY, "2", MEMO)
        form = (await player.expect(ReviewDialog)).form
        await read_review(player, 60)
        assert form.region.width == 60
        await read_review(player, 100)
        assert form.region.right == player.app.home.query_one("#lesson").region.x
        await check_wraps_again(player)
