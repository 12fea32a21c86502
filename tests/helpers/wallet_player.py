"""A simulated user, for tests of the wallet on the screen."""

from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from functools import partial
from pathlib import Path
from typing import Any

from rich.cells import cell_len
from textual import events
from textual.pilot import Pilot
from textual.screen import Screen
from textual.widgets import Input

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.run.faults.liveness import get_interval_us
from app.run.payments.payment import Payment
from app.run.session import Session
from app.terminal.application import ChainroomApp
from app.terminal.shell.forms import Field
from app.terminal.timeline.follow import FollowPage
from app.terminal.views.wallet.wallet import WalletView
from app.terminal.wallet_dialogs.create import CreateWallet
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.terminal.wallet_dialogs.steps import WordGrid
from chain.simulation.commands import MineBlock
from chain.units import SECOND, TimeUs
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import get_text, mount_only, wait_for_rest, wait_until

PASSWORD = "violet tractor 81"
PHRASE = "abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon abandon about"


class HeldApp(ChainroomApp):
    """The program with a run that is paused at its first moment, however late a test looks."""

    views: tuple[str, ...] = ()

    def start_clock(self) -> None:
        assert self.session is not None
        self.session.is_playing = False
        super().start_clock()
        mount_only(self.home, self.views)


class Player:
    """A simulated user who controls the run's clock: time passes only in ``advance``."""

    def __init__(self, app: ChainroomApp, pilot: Pilot[None]) -> None:
        self.app = app
        self.pilot = pilot
        self.press = pilot.press
        self.pause = pilot.pause

    @property
    def session(self) -> Session:
        assert self.app.session is not None
        return self.app.session

    @property
    def wallet(self) -> WalletView:
        return self.app.home.query_one(WalletView)

    @property
    def payments(self) -> tuple[Payment, ...]:
        return self.wallet.view.payments if self.wallet.view is not None else ()

    @property
    def text(self) -> str:
        """The screen as text."""
        return get_text(self.app)

    async def until(self, is_so: Callable[[], object], what: str = "") -> None:
        await wait_until(is_so, lambda: f"{self.text}\n{what}")
        await wait_for_rest(self.app)

    async def see(self, *texts: str) -> None:
        """Wait until all texts are on the screen."""
        for text in texts:
            await self.until(partial(self._shows, text), f"saw '{text}'")

    def _shows(self, text: str) -> bool:
        return text in self.text

    async def expect[D: "Screen[Any]"](self, kind: type[D]) -> D:
        """Wait for a dialog."""
        await self.until(lambda: type(self.app.screen) is kind, kind.__name__)
        assert isinstance(self.app.screen, kind)
        return self.app.screen

    async def click(self, text: str) -> None:
        """Click on a text, or on its last occurrence."""
        await self.see(text)
        await self.until(lambda: not self.app.screen.query("Button.-active"))  # one that is still down ignores clicks
        rows = self.text.split("\n")
        y = max(index for index, row in enumerate(rows) if text in row)
        await self.pilot.click(offset=(cell_len(rows[y][: rows[y].rindex(text)]) + len(text) // 2, y))

    async def home_again(self) -> None:
        await self.until(lambda: self.app.screen is self.app.home, "home again")

    async def type(self, text: str) -> None:
        """Paste into the focused field, as a terminal does."""
        await self.until(lambda: isinstance(self.app.screen.focused, Input), "in a field")
        focused = self.app.screen.focused
        assert isinstance(focused, Input)
        focused.post_message(events.Paste(text))
        await self.until(lambda: text in focused.value, f"typed into {focused}")

    async def advance(self, seconds: float) -> None:
        self.session.simulation.run_until(TimeUs(self.session.now_us + round(seconds * SECOND)))
        self.session.go_live()
        self.app.follow_run()
        self.app.show()
        await self.pause()

    async def advance_until(self, is_so: Callable[[], object]) -> None:
        """Let time pass. If blocks are mined on demand, mine them."""
        is_manual = get_interval_us(self.session.simulation.world) is None
        for _ in range(100):
            if is_so():
                return
            if is_manual:
                self.app.submit(MineBlock(0))
            await self.advance(3)
        raise AssertionError(f"never in 300 s of the run:\n{self.text}")

    async def pay(self, name: str, amount: str, memo: str = "") -> None:
        """Fill in the form, and continue up to the review."""
        await self.press("s")
        self.wallet.form.fill(name, amount, memo)
        await self.press("tab", "tab", "enter")
        await self.expect(ReviewDialog)

    async def sign(self) -> None:
        """Confirm the review of a payment, and leave its journey if it is the first one."""
        is_first = not self.app.has_shown_journey
        await self.press("enter")
        await (self.leave_following() if is_first else self.home_again())

    async def leave_following(self) -> None:
        await self.expect(FollowPage)
        await self.press("escape")
        await self.home_again()


async def make_wallet(player: Player, passphrase: str = "") -> str:
    """Go through the steps of a new wallet as a user does, and return the recovery phrase."""
    await player.press("w")
    await player.expect(CreateWallet)
    await player.press("1")
    return await _finish_wallet(player, passphrase)


async def keep_account(player: Player) -> str:
    """Store the throwaway account as a user does, and return its recovery phrase."""
    await player.press("w")
    return await _finish_wallet(player)


async def _finish_wallet(player: Player, passphrase: str = "") -> str:
    phrase = await store_wallet(player, passphrase)
    await player.press("enter")
    await player.home_again()
    return phrase


async def store_wallet(player: Player, passphrase: str = "") -> str:
    """Go from the words to the dialog's last step, and return the recovery phrase."""
    dialog = await player.expect(CreateWallet)
    await player.press("r")
    phrase = dialog.query_one(WordGrid)._phrase.reveal()
    await player.see(*phrase.split())
    await player.press("enter")
    await player.see("check your copy")
    for field in dialog.form.query(Field):
        await player.type(phrase.split()[int(str(field.name).removeprefix("word-"))])
        await player.press("enter")
    await player.see("a password")
    await player.type(PASSWORD)
    await player.press("enter")
    await player.type(PASSWORD)
    if passphrase:
        await player.click("Optional: passphrase")
        await player.type(passphrase)
        await player.press("enter")
        await player.type(passphrase)
    await player.press("enter")
    await player.see("Your wallet is ready")
    return phrase


@asynccontextmanager
async def play(
    home: Path, size: tuple[int, int] = (120, 36), views: tuple[str, ...] = ("wallet",), **options: Any
) -> AsyncIterator[Player]:
    """Start the program with these views only, or with all if none are given."""
    app = HeldApp(**options)
    app.views = views
    app.keystore = Keystore(home / "wallet.json", cost=CHEAPEST)
    app.animation_level = "none"
    async with app.run_test(size=size, notifications=True) as pilot:
        player = Player(app, pilot)
        await player.until(lambda: not app.life_cycle.is_starting, "started")
        yield player


@asynccontextmanager
async def play_with_coins(
    home: Path, size: tuple[int, int] = (80, 24), scenario: str = "quiet", views: tuple[str, ...] = ("wallet",)
) -> AsyncIterator[Player]:
    """The program with an unlocked wallet of 100 coins, in a network whose blocks are mined on demand."""
    Keystore(home / "wallet.json", cost=CHEAPEST).create(Secret(PHRASE), Secret(PASSWORD), label="Maya")
    async with play(home, size, views, scenario=scenario) as player:
        player.app.wallets.unlock(Secret(PASSWORD))
        await player.advance(1)
        await player.press("3", "f")
        await player.until(lambda: player.payments, "coins on their way")
        await player.advance_until(lambda: player.payments[0].state == "confirmed")
        yield player
