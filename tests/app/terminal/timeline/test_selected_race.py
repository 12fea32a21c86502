"""“Try another consensus” opens on the payment that was selected."""

from pathlib import Path

import pytest

from app.run.futures.payment_comparison import MAX_PAYMENTS
from app.terminal.timeline.protocol_comparison import RaceDialog
from tests.helpers.wallet_player import play_with_coins


@pytest.mark.parametrize(("size", "grants"), [((80, 24), 0), ((120, 36), 0), ((80, 24), 2 * MAX_PAYMENTS)])
async def test_opens_on_the_selected_payment(tmp_path: Path, size: tuple[int, int], grants: int) -> None:
    async with play_with_coins(tmp_path, size, "sandbox") as player:
        for name, amount in (("Omar", "7"), ("Zuri", "11")):
            await player.pay(name, amount)
            await player.sign()
            await player.advance(5)
        for number in range(grants):
            player.app.payments.request_coins(bytes([number + 1] * 20))
        await player.advance(30)
        player.app.screen.query_one("#wallet-history").focus()
        await player.press("home", "down", "M", *"Try another consensus", "enter")
        await player.see("Replay under another consensus")
        await player.press(*"tendermint", "enter")
        await player.expect(RaceDialog)
        conclusion = str(player.app.screen.query_one(".conclusion").content)
        assert "7 CR to Omar" in player.text
        assert "Zuri" not in conclusion
        assert "Omar" in conclusion or "Zuri" not in player.text


@pytest.mark.parametrize("whose", ["your", "the"])
async def test_only_the_users_own_payment_is_called_theirs(tmp_path: Path, whose: str) -> None:
    async with play_with_coins(tmp_path, (120, 36), "sandbox") as player:
        await player.pay("Omar", "7")
        await player.sign()
        await player.advance(30)
        if whose == "the":
            player.session.own_from = len(player.session.simulation.log)  # as in a shared run
        await player.press("M", *"Try another consensus", "enter")
        await player.see("Replay under another consensus")
        await player.press(*"tendermint", "enter")
        await player.expect(RaceDialog)
        assert f"{whose} payment to Omar" in str(player.app.screen.query_one(".conclusion").content)
