"""A newcomer who sets up the cards of the Contracts screen, and reads contracts without their pictures."""

import asyncio
import re
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

from textual.widgets import Input

from app.run.blocks.heads import get_canonical
from app.run.contracts.calls import read_function
from app.run.contracts.contracts import Deployed
from app.terminal.shell.forms import Dialog
from app.terminal.views.contracts.card_dialogs import PlanReview
from app.terminal.views.contracts.setting_up import FOLLOW_EVERY_S
from app.terminal.wallet_dialogs.dialogs import ReviewDialog
from app.views.contracts.cards import CARDS
from tests.helpers.wallet_player import Player, play

VIEWS = ("wallet", "contracts")


class CardPlayer(Player):
    @property
    def view(self) -> Any:
        return self.app.get_view("contracts")

    @property
    def contract(self) -> Deployed:
        return self.view.get_deployed()

    @property
    def commands(self) -> list[Any]:
        return [entry.command for entry in self.session.simulation.log]

    def read(self, name: str, *arguments: object, contract: Deployed | None = None) -> Any:
        """Ask a contract itself, at the moment on screen."""
        contract = contract or self.contract
        head = get_canonical(self.app.world, self.session.cursor_us)
        host, context = self.app.world.ledger.open_next(head.hash, self.session.cursor_us + 1)
        function = contract.abi.get_function(name)
        values = read_function(host, context, contract.address, function, arguments, contract.abi)
        return values[0] if len(values) == 1 else values

    def find(self, name: str) -> Deployed:
        return next(contract for contract in self.view._deployed if contract.artifact.name == name)

    def shows(self, pattern: str) -> bool:
        return re.search(pattern, self.text) is not None

    async def run_until(self, is_so: Callable[[], object] | str) -> None:
        """Let time pass, slowly enough for a setup to send its next steps. A text is a pattern for the screen."""
        for _ in range(150):
            if self.shows(is_so) if isinstance(is_so, str) else is_so():
                return
            await self.advance(4)
            await asyncio.sleep(1.5 * FOLLOW_EVERY_S)
            await self.pause()
        raise AssertionError(f"never {is_so}:\n{self.text}")

    async def open_card(self, name: str) -> None:
        row, column = divmod([*CARDS].index(name), 3)
        await self.press("5", "C", "up", "left", "left", *["down"] * row, *["right"] * column, "enter")

    async def fill(self, **texts: str) -> None:
        await self.expect(Dialog)
        for name, text in texts.items():
            self.app.screen.query_one(f"#{name}", Input).value = text

    async def sign_card(self, name: str, **texts: str) -> None:
        await self.open_card(name)
        await self.fill(**texts)
        await self.press("enter")
        await self.expect(PlanReview)
        await self.press("enter")
        await self.see(f"Setting up the {name}")

    async def finish(self, name: str) -> None:
        await self.run_until(lambda: not self.view.setting_up.setups.open)
        shown = CARDS[name].used_through or name
        await self.until(lambda: self.contract is not None and self.contract.artifact.name == shown)

    async def set_up(self, name: str, **texts: str) -> None:
        await self.sign_card(name, **texts)
        await self.finish(name)

    async def take(self, title: str, **texts: str) -> None:
        """Click a button of Story, and confirm its form and its review."""
        await self.click(f"{title} …")
        await self.until(lambda: isinstance(self.app.screen, Dialog))
        if type(self.app.screen) is Dialog:
            await self.fill(**texts)
            await self.press("enter")
        await self.until(lambda: isinstance(self.app.screen, PlanReview | ReviewDialog))
        await self.press("enter")
        await self.see(f"“{title}” waits for a block")


@asynccontextmanager
async def play_cards(
    home: Path, size: tuple[int, int] = (80, 24), scenario: Any = "sandbox", **options: Any
) -> AsyncIterator[CardPlayer]:
    async with play(home, size, VIEWS, scenario=scenario, **options) as player:
        yield CardPlayer(player.app, player.pilot)
