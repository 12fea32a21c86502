"""The automatic lock, on a computer whose monotonic clock stands still while it sleeps."""

import time
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace

import pytest

from app.base.storage import auto_lock
from app.terminal.wallet_dialogs.create import CreateWallet
from app.terminal.wallet_dialogs.manage import RevealDialog, SheetDialog
from tests.helpers.wallet_player import PASSWORD, play_with_coins
from tests.helpers.wallet_steps import choose

Sleep = Callable[[int], None]


@pytest.fixture
def sleep(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Sleep:
    """Return a function that lets the computer sleep for some minutes."""
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    minutes: list[int] = []
    monkeypatch.setattr(auto_lock, "time", SimpleNamespace(time=lambda: time.time() + 60 * sum(minutes)))
    return minutes.append


async def test_sleep_locks_the_wallet_and_closes_the_backup(tmp_path: Path, sleep: Sleep) -> None:
    async with play_with_coins(tmp_path) as player:
        await player.press("escape")
        await choose(player, "show_paper")
        await player.expect(SheetDialog)
        sleep(16)
        await player.home_again()
        assert player.app.wallets.is_locked

        await choose(player, "show_paper")
        await player.expect(SheetDialog)
        await player.press("r")
        dialog = await player.expect(RevealDialog)
        await player.type(PASSWORD)
        await player.press("enter")
        await player.see("12 about")
        for _ in range(2):
            sleep(10)
            await player.press("r")
        assert not dialog._idle.is_up
        sleep(16)
        player.app.wallets.touch()  # the key that wakes the computer comes too late
        await player.home_again()
        await player.see("Backup on paper was closed after 15 minutes of inactivity.")
        await player.press("l")
        await player.see("locks again when you quit, or after 15 minutes")


async def test_the_lock_does_not_interrupt_making_a_wallet(tmp_path: Path, sleep: Sleep) -> None:
    async with play_with_coins(tmp_path) as player:
        await player.press("escape", "w")
        dialog = await player.expect(CreateWallet)
        await player.press("1")
        await player.see("your recovery phrase")
        sleep(16)
        await player.press("r")
        assert player.app.wallets.is_locked
        assert player.app.screen is dialog
