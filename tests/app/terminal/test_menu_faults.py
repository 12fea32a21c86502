"""The menu takes a fault as it is typed in full, and still finds commands by ordinary words."""

from pathlib import Path

import pytest

from app.run.faults.syntax import parse_fault
from app.terminal.shell.menu import MenuScreen
from tests.helpers.wallet_player import play


@pytest.mark.parametrize("text", ["traffic 20/s", "Stop n03 n05 for 1m", "lag europe by 7s", "partition asia"])
async def test_starts_the_typed_fault(tmp_path: Path, text: str) -> None:
    async with play(tmp_path, (80, 24), ("network",)) as player:
        await player.press("escape", "M", *text, "enter")
        await player.until(lambda: player.app.world.faults)
        assert [fault.command for fault in player.app.world.faults] == [parse_fault(text)]


async def test_a_flood_says_that_blocks_will_not_fill(tmp_path: Path) -> None:
    async with play(tmp_path, (80, 24), ("network",), scenario="sandbox") as player:
        await player.press("escape", "M", *"traffic 30/s")
        await player.see("try to pay 30 times", "skip")
        await player.press("enter")
        await player.see("Blocks won't fill", "“classroom”")


@pytest.mark.parametrize("text", ["stop n99", "traffic 2.5/s"])
async def test_a_wrong_number_starts_no_similar_fault(tmp_path: Path, text: str) -> None:
    async with play(tmp_path, (80, 24), ("network",)) as player:
        await player.press("escape", "M", *text, "enter")
        await player.see("Not now.")
        assert not player.session.simulation.log


@pytest.mark.parametrize("text", ["stop", "stop mining", "stop the clock"])
async def test_ordinary_words_find_commands_first(tmp_path: Path, text: str) -> None:
    async with play(tmp_path, (80, 24), ("network",)) as player:
        await player.press("escape", "M", *text)
        menu = await player.expect(MenuScreen)
        assert menu.entries[0].title[0].isupper(), "faults are written in lower case"
