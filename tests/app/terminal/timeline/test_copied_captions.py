"""A caption that a replay has copied says which setup it was written for, until it is rewritten."""

import pytest
from click.testing import CliRunner

from app.base.storage.paths import get_saves
from app.base.storage.saves import Saves
from app.cli.root import cli
from app.run.saves.saving import save_session
from app.run.saves.starting import Source, build_session
from app.timeline.slides import list_slides
from chain.replay import Bookmark
from chain.units import SECOND
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play

LABEL = "Written for interval 10s"


@pytest.fixture(autouse=True)
def talk(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    session = build_session("sandbox", 1, None)
    session.simulation.run_until(40 * SECOND)
    session.go_live()
    session.bookmarks.add(Bookmark(20 * SECOND, "Two blocks so far", "Ask why"))
    session.bookmarks.add(Bookmark(30 * SECOND, "Three blocks so far"))
    save_session(Saves(get_saves()), session, "talk")


def read_output(*arguments) -> str:
    result = CliRunner().invoke(cli, list(map(str, arguments)))
    assert result.exit_code == 0, result.output
    return result.output


async def open_save(player, name):
    player.app.open_run(Source("save", name, is_presented=True))
    await player.until(lambda: player.session.tag.save.name == name and player.session.replay.is_finished)
    await player.press(*in_menu("Presenter mode"))


async def replay_with_interval(player, interval):
    await player.press(*in_menu("What if"))
    await player.see("Change any value")
    await player.press(*interval, "f3")
    await player.see("Go on with")
    await player.press("enter")


async def save_as(player, name):
    await player.press("ctrl+s", "ctrl+u", *name, "enter")
    await player.until(lambda: player.session.tag.save.name == name)


async def test_the_label_is_in_saves_exports_and_the_narration(tmp_path):
    async with play(tmp_path, (120, 36)) as player:
        await open_save(player, "talk")
        await replay_with_interval(player, "60s")
        await save_as(player, "mine")
    read_output("saves", "export", "mine", tmp_path / "mine.json")
    read_output("saves", "export", "mine", tmp_path / "mine.html")
    labelled = f"{LABEL}: Two blocks so far"
    assert labelled in read_output("saves", "show", "mine")
    assert labelled in read_output("saves", "show", tmp_path / "mine.json", "--json")
    assert labelled in read_output("tell", tmp_path / "mine.json")
    assert labelled in (tmp_path / "mine.html").read_text("utf-8")
    assert "Written for" not in read_output("saves", "show", "talk")


async def test_only_a_new_text_removes_the_label(tmp_path):
    async with play(tmp_path, (120, 36)) as player:
        await open_save(player, "talk")
        await replay_with_interval(player, "60s")
        await save_as(player, "mine")
    async with play(tmp_path, (120, 36)) as player:
        await open_save(player, "mine")
        await player.press(*in_menu("Captions"))
        await player.see(f"{LABEL}: Two blocks so far", f"{LABEL}: Three blocks so far")
        await player.press("home", "f2", "tab", "ctrl+u", *"Later", "enter")
        await player.until(lambda: list_slides(player.session)[0].note == "Later")
        await player.see(f"{LABEL}: Two blocks so far")
        await player.press("down", "f2", "ctrl+u", *"Slow", "enter")
        await player.until(lambda: list_slides(player.session)[1].name == "Slow")
        assert f"{LABEL}: Slow" not in player.text
        await player.press("escape")
        await replay_with_interval(player, "5s")
        await player.press(*in_menu("Go to a moment"))
        await player.see(f"{LABEL}: Two blocks so far", "Written for interval 1m: Slow")
