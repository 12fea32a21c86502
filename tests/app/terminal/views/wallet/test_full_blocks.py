"""From the sandbox to a stuck payment, by what the screens say."""

from pathlib import Path

import pytest

from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from chain.units import SECOND
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play


async def test_the_dialog_leads_to_rising_fees_and_a_payment_to_speed_up(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play(tmp_path, (80, 24), scenario="sandbox") as player:
        await player.press("1", "f", *"flood")
        await player.see("try to pay 8 times", "Blocks won't fill", "“classroom”", "blocks”.")
        await player.press("escape", *in_menu("full blocks"))
        await player.until(lambda: player.session.simulation.scenario.name == "classroom")
        player.session.is_playing = False  # from here on, only the test moves the clock
        await player.advance(30 - player.session.now_us / SECOND)
        await player.press("3", "f")
        await player.advance_until(
            lambda: player.app.payments.compute_account(player.app.account.address).balance.spendable
        )
        world = player.session.simulation.world
        calm_fee = world.ledger.next_base_fee(world.view(0).get_head().hash)
        await player.press("1", "f", *"flood", "enter", "3")
        await player.advance(90)
        assert world.ledger.next_base_fee(world.view(0).get_head().hash) > calm_fee
        await player.press("s", *"Omar", "tab", "5", "tab", "tab", "left")
        await player.see("● slow")
        await player.press("enter")
        review = await player.expect(ReviewDialog)
        assert review.draft.choice.blocks > 1
        await player.sign()
        await player.advance(1)
        await player.press("u")
        await player.see("Speed up by replacing")
        await player.sign()
        await player.advance_until(lambda: any(payment.state == "replaced" for payment in player.payments))
