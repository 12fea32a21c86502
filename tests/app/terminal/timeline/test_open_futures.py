"""Beginning futures, telling them apart, and comparing them."""

import asyncio
import re

import pytest

from app.terminal.autosave import Autosave
from app.terminal.shell.dialogs import TextDialog
from chain.units import SECOND
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.undoing import pay, undo
from tests.helpers.wallet_player import play, play_with_coins


@pytest.fixture
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    return tmp_path


async def test_compare_begins_with_the_own_account_and_the_recipient(home):
    async with play_with_coins(home, scenario="sandbox") as player:
        await pay(player, "Kenji", "0.5")
        await player.advance(240)
        await undo(player)
        await player.press(*in_menu("Futures"), "up", "f3")
        dialog = await player.expect(TextDialog)
        await player.see("Maya (you)")
        _, names, own, recipient, *_ = (re.split(" {2,}", line.strip()) for line in dialog.area.text.splitlines())
        assert names == ["without…to Kenji", "sandbox"]
        assert own[:2] == ["Maya (you)", "100 CR"]
        assert 99.4 < float(own[2].removesuffix(" CR")) <= 99.5
        assert recipient[0] == "Kenji"


async def test_the_header_distinguishes_open_futures(home):
    async with play(home, (80, 24), scenario="quiet") as player:
        other = player.session.branch()
        other.tag.label = "a fast network with only a few miners in it"
        player.session.tag.label = "a slow network with only a few miners in it"
        player.app.futures.append(other)
        await player.advance(1)
        await player.see("chainroom  a slow…")


async def test_branches_while_the_past_plays_and_saving_is_slow(home, monkeypatch):
    save_future = Autosave.save_future

    async def save_slowly(autosave):
        await asyncio.sleep(0.5)
        await save_future(autosave)

    monkeypatch.setattr(Autosave, "save_future", save_slowly)
    async with play(home, scenario="quiet") as player:
        await player.advance(600)
        first = player.session
        first.seek(10 * SECOND)
        first.speed = 1
        first.is_playing = True
        await player.press("B")
        await player.until(lambda: re.search("You are now in a new future|No branch was created", player.text))
        assert player.session.parent is first
        assert player.session.tag.branched_us == first.cursor_us
        await player.until(lambda: player.session.now_us > first.cursor_us)


async def test_a_name_typed_in_futures_means_the_run_before_the_scenario(home):
    async with play_with_coins(home) as player:
        await pay(player, "Omar", "5")
        paid = player.session
        await undo(player)
        undone = player.session
        await player.press(*in_menu("Futures"), *"quiet", "enter")
        await player.until(lambda: player.session is not undone)
        assert player.session is paid
