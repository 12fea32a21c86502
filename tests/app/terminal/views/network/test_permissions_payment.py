"""Payments in a private network: refused, with the rule, until the account is on the list."""

import os
from pathlib import Path

import pytest

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.terminal.views.network.permissions import AccessPage
from app.terminal.widgets.explanation import ExplanationModal
from chain.access import Right
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import PASSWORD, PHRASE, play


@pytest.fixture(autouse=True)
def home(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


@pytest.mark.parametrize("size", [(80, 24), (120, 36)] if os.environ.get("CHAINROOM_FULL") else [(80, 24)])
async def test_refuses_a_payment_until_the_sender_is_on_the_allowlist(home: Path, size: tuple[int, int]) -> None:
    account = Keystore(home / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    async with play(home, size, scenario="classroom-private") as player:
        world = player.session.simulation.world
        player.app.wallets.unlock(Secret(PASSWORD))
        await player.advance(10)
        assert not world.access.is_allowed(Right.SEND, account.address, world.now_us)
        await player.press("3", "f")  # the faucet is on the list, so it can send coins
        await player.until(lambda: player.payments, "coins on their way")
        await player.advance_until(lambda: player.payments[0].state == "final")

        await player.pay("Omar", "5")
        await player.see("would refuse this", "access/send", "Send it anyway")
        await player.sign()
        await player.until(lambda: player.payments[0].state == "refused", "refused")
        await player.see("✖ refused")
        await player.press("question_mark")
        await player.expect(ExplanationModal)
        await player.see("access/send", "may not send")

        await player.press("escape", *in_menu("Permissions"))
        await player.until(lambda: isinstance(player.app.screen, AccessPage), "who may do what")
        await player.press("w")
        assert world.access.is_allowed(Right.SEND, account.address, world.now_us)
        await player.press("escape")
        await player.home_again()
        await player.advance(20)  # the list applies from the first height without a published block

        await player.pay("Omar", "5")
        assert "would refuse" not in player.text
        await player.sign()
        await player.until(lambda: player.payments[0].state != "refused", "the payment on its way")
        await player.advance_until(lambda: player.payments[0].state == "final")
        await player.see("· by majority")
