"""A presenter branches to answer a question, and returns to the slide."""

import pytest

from app.base.storage.paths import get_saves
from app.base.storage.saves import Saves
from app.run.saves.last_run import build_document, keep_run
from app.run.saves.run_list import RunList
from app.run.saves.saving import save_session
from app.run.saves.starting import build_session
from app.run.saves.transfer import export_save
from app.timeline.locations import Location, put_location
from app.timeline.slides import find_slide, list_slides
from chain.replay import Bookmark
from chain.units import SECOND
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play

VIEWS = ("network", "chain", "mempool")


@pytest.fixture(autouse=True)
def saves(tmp_path, monkeypatch):
    """The user's own run is saved as talk, and exported. Its second and third captions share a moment."""
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    saves = Saves(get_saves())
    session = build_session("classroom", 1, None)
    session.simulation.run_until(40 * SECOND)
    session.go_live()
    for at_s, screen in (5, "chain"), (20, "network"), (20, "mempool"), (40, "chain"):
        session.bookmarks.add(put_location(Bookmark(at_s * SECOND, f"On {screen}", "secret note"), Location(screen)))
    save_session(saves, session, "talk")
    keep_run(saves, build_document(session))
    export_save(saves, "talk", tmp_path / "talk.json", None, overwrite=False)
    return saves


async def present(player, typed=""):
    before = player.session
    await player.press("o")
    if typed:
        await player.type(typed)
    await player.press("f5")
    await player.until(lambda: player.session is not before and player.session.awaited_us is None)


async def branch_at_slide(player, number):
    for slide in list_slides(player.session)[:number]:
        await player.press("pagedown")
        await player.until(lambda slide=slide: find_slide(player.session) is slide)
    await player.press("B")
    await player.until(lambda: player.session.is_at_work)


@pytest.fixture(autouse=True)
def quick_slides(monkeypatch):
    monkeypatch.setattr("app.timeline.slides.WAY_S", 0.05)


@pytest.mark.parametrize(("source", "width"), [("split-and-heal", 80), ("talk", 60), ("{home}/talk.json", 80)])
async def test_f5_returns_to_the_slide_once_and_the_branch_is_kept(saves, tmp_path, source, width):
    async with play(tmp_path, (width, 24), VIEWS) as player:
        await present(player, source.format(home=tmp_path))
        link = player.session.tag.save
        slide = list_slides(player.session)[2]
        await branch_at_slide(player, 3)
        await player.see("To return to slide 3")
        branch_id = player.session.tag.id
        view = player.app.get_view_name()
        await player.press(*in_menu("Presenter mode"), "1")
        await present(player)
        await player.see("◂ 3/")
        await player.until(lambda: player.app.get_view_name() == view)
        assert find_slide(player.session) == slide
        assert player.session.tag.save == link
        assert player.app.is_presenting
        assert not player.session.is_playing
        assert "secret" not in player.text
        assert branch_id in {row.run.tag.id for row in RunList(saves, player.session).rows.values() if row.run}
        await present(player, source.format(home=tmp_path))
        assert player.session.cursor_us == 0


async def test_the_slide_follows_a_renamed_save_but_not_a_file_of_its_name(tmp_path):
    async with play(tmp_path, (80, 24), VIEWS) as player:
        await present(player, "talk")
        await branch_at_slide(player, 1)
        await player.press("o", "f2", "ctrl+u", *"lecture", "enter")
        await player.see("lecture: f5 returns to slide 1")
        await player.press("escape")
        await present(player, str(tmp_path / "talk.json"))
        assert player.session.cursor_us == 0
        await present(player, "lecture")
        await player.see("◂ 1/4")


async def test_a_branch_without_any_work_is_kept(saves, tmp_path):
    async with play(tmp_path, (80, 24), VIEWS) as player:
        await present(player, "talk")
        await branch_at_slide(player, 0)
        await present(player)
    keep_run(saves, build_document(other := build_session("quiet", 1, None)))
    assert "branch at 0:00" in {row.name for row in RunList(saves, other).rows.values()}


@pytest.mark.parametrize(("scenario", "has_captions"), [(None, True), ("quiet", False)])
async def test_sharing_a_line_says_that_captions_need_an_export(tmp_path, scenario, has_captions):
    async with play(tmp_path, (80, 24), VIEWS, scenario=scenario) as player:
        await player.press(*in_menu("Copy this moment"))
        await player.see("Your clipboard should")
        assert ("Export" in player.text) == has_captions


async def test_captions_under_another_protocol_say_which_one_they_were_written_for(tmp_path):
    async with play(tmp_path, (80, 24), VIEWS) as player:
        await present(player, "talk")
        await player.until(lambda: player.session.replay.is_finished)
        for protocol in ("Raft", "Tendermint"):
            await player.press(*in_menu("Try another consensus"), *protocol, "enter")
            await player.see(f"Go on with {protocol}")
            await player.press("enter")
            await player.see("Written for Proof of Work: On chain")
        assert list_slides(player.session)[0].name == "On chain"


async def test_saving_a_branch_says_how_the_way_back_has_changed(tmp_path):
    async with play(tmp_path, (120, 36), VIEWS) as player:
        await present(player, "talk")
        await branch_at_slide(player, 1)
        await player.press("ctrl+s", "ctrl+u", *"idea", "enter")
        await player.see("To return to slide 1, press o, select “talk” and press f5.")
        await present(player, "talk")
        await player.see("◂ 1/4")


async def test_editing_a_file_says_that_the_change_went_into_a_copy(tmp_path):
    async with play(tmp_path, (120, 36), VIEWS) as player:
        await present(player, str(tmp_path / "talk.json"))
        await player.press(*in_menu("Bookmark"), *"Hello", "enter")
        await player.see("saved in talk 2.", "the original is unchanged")
