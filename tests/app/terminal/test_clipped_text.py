"""The main screens and dialogs of a well-used run have no cut number, no parted unit and no clipped button.

``CHAINROOM_FULL=1`` also tries the widths between the three usual windows.
"""

import os
from pathlib import Path

from textual.containers import Vertical
from textual.widgets import Button, Static

from tests.helpers.screen_tour import ScreenTour, use_run
from tests.helpers.terminal_flaws import iter_finish_flaws
from tests.helpers.wallet_player import Player, play_with_coins

SIZES = [(80, 24), (120, 36), (200, 50)]
if os.environ.get("CHAINROOM_FULL"):
    SIZES += [(width, 24 + width % 27) for width in range(83, 200, 7)]
DIALOGS = ("run.save", "run.open", "run.new", "run.switch", "run.moments", "do.fault", "go.attack", "app.menu")


class Inspector(ScreenTour):
    """Notes the flaws of each screen."""

    def __init__(self, player: Player) -> None:
        super().__init__(player)
        self.flaws: dict[str, str] = {}
        """Where each flaw was first seen."""

    async def inspect(self, location: str) -> None:
        for flaw in iter_finish_flaws(self.app):
            self.flaws.setdefault(flaw, f"{location} at {self.app.size.width}×{self.app.size.height}")

    async def visit_all(self) -> None:
        await self.visit_main_screens()
        for command in DIALOGS:
            await self.visit_command(command)
        await self.player.pay("Omar", "1.23456789")
        await self.visit("the review")
        await self.inspect("the send form")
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
