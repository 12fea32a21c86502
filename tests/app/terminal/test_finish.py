"""The main screens and dialogs of a well-used run have no cut number, no parted unit and no clipped button.

``CHAINROOM_FULL=1`` also tries the widths between the three usual windows.
"""

import os
from pathlib import Path

from textual.containers import Vertical
from textual.widgets import Button, Static

from app.run.contracts.calls import build_create
from app.run.faults.healing import heal
from app.terminal.main_screen import TABS
from app.terminal.shell.panels import Panels
from app.terminal.timeline.follow import FollowPage
from app.timeline.tour import choose_cut
from chain.contracts.library import load_artifact
from chain.simulation.commands import SetPayee
from tests.helpers.terminal_flaws import iter_finish_flaws
from tests.helpers.wallet_player import Player, play_with_coins

SIZES = [(80, 24), (120, 36), (200, 50)]
if os.environ.get("CHAINROOM_FULL"):
    SIZES += [(width, 24 + width % 27) for width in range(83, 200, 7)]
STRANGER = "cr1qe4jpvl483s89720p0kspwcsuq9wda830mygpcf"
PAGES = ("go.consensus", "go.safety", "go.lists")
DIALOGS = ("run.save", "run.open", "run.new", "run.switch", "run.moments", "do.fault", "go.attack", "app.menu")


async def pay(player: Player, recipient: str, amount: str, memo: str = "") -> None:
    await player.pay(recipient, amount, memo)
    await player.press("enter")
    if isinstance(player.app.screen, FollowPage):
        await player.leave_following()


async def use_run(player: Player) -> None:
    """Make a token, mine, and pay before, during and after a partition."""
    app = player.app
    token = build_create(load_artifact("token"), ("Pizza", "PZZ", 6, 5_000_000 * 10**6))
    app.payments.submit(app.payments.sign(app.payments.prepare(app.account, token, gas_limit=700_000)))
    app.submit(SetPayee(0, app.account.address))
    await player.advance(60)
    await pay(player, "Omar", "1234567.123456 PZZ")
    await player.advance(60)
    app.submit(choose_cut(app.world, 0))
    await pay(player, "Mei", "12.345678912", "rent for 12 months")
    await player.advance(90)
    heal(player.session)
    await player.advance(60)
    await pay(player, STRANGER, "20")
    await player.advance(2)
    await player.press("2", "left")  # the newest block is empty


class Inspector:
    """Goes from screen to screen, and notes their flaws."""

    def __init__(self, player: Player) -> None:
        self.player = player
        self.app = player.app
        self.flaws: dict[str, str] = {}
        """Where each flaw was first seen."""

    def inspect(self, location: str) -> None:
        for flaw in iter_finish_flaws(self.app):
            self.flaws.setdefault(flaw, f"{location} at {self.app.size.width}×{self.app.size.height}")

    async def inspect_tabs(self, location: str) -> None:
        """Turn the panels until each has been on screen."""
        self.app.clear_notifications()
        await self.player.pause()
        self.inspect(location)
        screen = self.app.screen
        owner = self.app.get_view(self.app.get_view_name()) if screen is self.app.home else screen
        if isinstance(owner, Panels) and not all(panel.widget.display for panel in owner._turning):
            for _ in owner._turning:
                await self.player.press("v")
                self.inspect(location)

    async def go_back(self) -> None:
        while self.app.screen is not self.app.home:
            await self.player.press("escape")

    async def visit(self, location: str) -> None:
        """Look at the page or dialog that is opening, and leave it."""
        await self.player.until(lambda: self.app.screen is not self.app.home, location)
        await self.inspect_tabs(location)
        await self.go_back()

    async def visit_all(self) -> None:
        for number, tab in enumerate(TABS, 1):
            await self.player.press(str(number))
            await self.inspect_tabs(tab.name)
        for keys, location in (("1", "a node"), ("2", "a block"), ("3", "a payment")):
            await self.player.press(keys, "enter")
            await self.visit(location)
        for command in (*PAGES, *DIALOGS, "thing.follow"):
            self.app.input_queue.call(lambda command=command: self.app.run_command(command))
            await self.visit(command)
        await self.player.pay("Omar", "1.23456789")
        await self.visit("the review")
        self.inspect("the send form")
        await self.player.press("escape")


async def test_no_number_is_cut_or_parted_from_its_unit_and_no_button_is_clipped(tmp_path: Path) -> None:
    async with play_with_coins(tmp_path, scenario="sandbox", views=()) as player:
        await use_run(player)
        inspector = Inspector(player)
        for size in SIZES:
            await player.pilot.resize_terminal(*size)
            await inspector.visit_all()
    assert not inspector.flaws, "\n".join(f"{location}: {flaw}" for flaw, location in inspector.flaws.items())


async def test_each_kind_of_flaw_is_found(stage) -> None:
    button = Button("Review and sign")
    button.styles.min_width = button.styles.width = 30
    app = stage(Vertical(Static("You paid 2…"), Static("every 1 min\n21 s"), button))
    async with app.run_test(size=(20, 8)):
        assert sorted(iter_finish_flaws(app)) == [
            "Static cuts a number: You paid 2…",
            "Static parts a unit: '1 min\\n21 s'",
            "the button “Review and sign” is clipped",
        ]
