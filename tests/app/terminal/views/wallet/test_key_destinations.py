"""The wallet's keys, buttons and names lead where they say."""

from contextlib import closing
from pathlib import Path

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from tests.helpers.real_terminal import Terminal
from tests.helpers.wallet_player import play_with_coins

PAGE_DOWN = "\x1b[6~"
ESCAPE = "\x1b"


@pytest.mark.e2e
@pytest.mark.needs("pseudo-terminals")
def test_the_send_form_takes_the_keys_after_branching_from_a_recording(tmp_path: Path) -> None:
    with closing(Terminal(tmp_path, "play", "first-payment", "--present", columns=110, rows=32)) as terminal:
        terminal.wait_for("0/4")
        for slide in ("1/4", "2/4"):
            terminal.press(PAGE_DOWN)
            terminal.wait_until(lambda shown, slide=slide: slide in shown and "◌ paused" in shown, f"no slide {slide}")
        terminal.press("s")
        terminal.wait_for("To pay, press B")
        terminal.press("B")
        terminal.wait_for("new future")
        terminal.press("s")
        terminal.wait_for("Review and sign")
        terminal.press("Omar")
        terminal.wait_for("to      Omar")


@pytest.mark.parametrize("goes_on", [False, True])
async def test_a_command_names_the_save_with_later_work(tmp_path: Path, monkeypatch, goes_on: bool) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play_with_coins(tmp_path) as player:
        await player.press("ctrl+s", *"mine", "enter")
        await player.see("Saved as mine")
        if goes_on:
            await player.pay("Omar", "7", "later")
            await player.sign()
        await player.advance(5)
        await player.press("q")

    def read_history(save: str):
        return CliRunner().invoke(cli, ["wallet", "history", "--run", save])

    assert ("Your later work is in “last”." in read_history("mine").stderr) == goes_on
    assert ("Omar" in read_history("last").stdout) == goes_on
