"""The list of captions: going to one, changing it, and presenting from it."""

import pytest

from app.run.saves.starting import Source
from app.terminal.timeline.caption_list import CaptionList
from app.terminal.timeline.locations import name_screen
from app.timeline.locations import Location, put_location, read_location
from chain.replay import Bookmark, read
from tests.helpers.lecture import CAPTIONS, NOTE, record_lecture, save_lecture
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))


async def open_list(player, *keys):
    await player.press(*in_menu("Captions"))
    await player.expect(CaptionList)
    await player.press(*keys)


def read_saved(player, name="lecture"):
    return read(player.app.saves.read(name)).bookmarks


async def test_a_lecturer_corrects_deletes_and_presents_from_one_list(tmp_path):
    async with record_lecture(tmp_path, (80, 24)) as player:
        await save_lecture(player)
        first, second, third, last = read_saved(player)
        await open_list(player)
        await player.see(*CAPTIONS, "1  00:00:04  Network", "2  00:00:06  Wallet   note", "4  00:00:09  Chain")

        await player.press(*"pending", "f2")
        await player.see("Caption 2, at 00:00:06")
        await player.type("It is on its way.")
        await player.press("enter")
        await player.expect(CaptionList)
        corrected = read_saved(player)[1]
        assert (corrected.name, corrected.note, corrected.values) == ("It is on its way.", NOTE, second.values)

        await player.press("home", "f8")
        await player.see("Delete caption 1?")
        await player.press("escape")
        assert read_saved(player) == (first, corrected, third, last)
        await player.press("end")
        await player.click(CAPTIONS[0])
        await player.click("Delete")
        await player.see("Delete caption 1?")
        await player.press("enter")
        await player.see("1  00:00:06  Wallet")
        assert read_saved(player) == (corrected, third, last)

        await player.press("down", "f5")
        await player.until(lambda: name_screen(player.app) == "mempool")
        await player.see(CAPTIONS[2], "2/3")
        assert player.app.is_presenting
        assert not player.session.is_playing
        await player.press("pageup")
        await player.until(lambda: name_screen(player.app) == "wallet")


async def test_notes_are_neither_shown_nor_found_nor_lost_while_presenting(tmp_path):
    async with record_lecture(tmp_path) as player:
        await open_list(player, *"whisper")
        await player.see(CAPTIONS[1], NOTE)
        await player.press("f5")
        await open_list(player)
        await player.see(CAPTIONS[1])
        assert "note" not in player.text
        await player.press("f2")
        await player.see("Caption 2")
        assert NOTE not in player.text
        await player.type("Other words")
        await player.press("enter")
        await player.see("Other words")
        await player.press(*"whisper")
        await player.see("Nothing")
        await player.press("f8")
        await player.see("Select a caption first.")
        assert [bookmark.note for bookmark in player.session.bookmarks] == ["", NOTE, "", ""]


async def test_of_two_equal_captions_only_the_selected_one_goes(tmp_path):
    async with play(tmp_path, scenario="quiet") as player:
        twins = [Bookmark(0, "Same"), Bookmark(0, "Between"), Bookmark(0, "Same")]
        player.session.bookmarks.replace_all(twins)
        await open_list(player, "end", "f8")
        await player.see("Delete caption 3?")
        await player.press("enter")
        assert list(map(id, player.session.bookmarks)) == list(map(id, twins[:2]))
        for number in (2, 1):
            await player.expect(CaptionList)
            await player.press("f8")
            await player.see(f"Delete caption {number}?")
            await player.press("enter")
        await player.home_again()
        await player.press(*in_menu("Captions"))
        await player.see("This run has no captions.")


async def test_editing_gives_no_caption_the_screen_behind_the_list(tmp_path):
    async with play(tmp_path, scenario="quiet") as player:
        unknown = put_location(Bookmark(0, "From a later release"), Location("hologram"))
        player.session.bookmarks.replace_all([Bookmark(0, "From an early release"), unknown])
        await open_list(player)
        await player.see("any screen  From an early release", "any screen  From a later release")
        for key in ("home", "end"):
            await player.press(key, "f2", "backspace", "enter")
            await player.see("Write a caption.")
            await player.type("New words")
            await player.press("enter")
            await player.expect(CaptionList)
        assert [bookmark.values for bookmark in player.session.bookmarks] == [{}, unknown.values]


async def test_a_recording_is_changed_in_a_copy_and_opens_at_any_caption(tmp_path):
    async with play(tmp_path, views=(), scenario="quiet") as player:
        shipped = read_saved(player, "first-payment")
        player.app.open_run(Source("save", "first-payment", is_presented=True))
        await player.until(lambda: player.session.replay and not player.app.life_cycle.is_switching)
        await open_list(player, "home", "f8")
        await player.see("Delete caption 1?")
        await player.press("enter")
        await player.see("This is a new copy")
        assert read_saved(player, "first-payment") == shipped
        assert read_saved(player, player.session.tag.save.name) == shipped[1:]
        await player.click(shipped[-1].name[:20])
        await player.expect(CaptionList)
        await player.click("3  00:")
        await player.until(lambda: name_screen(player.app) == read_location(shipped[-1]).screen)
        await player.until(lambda: player.session.cursor_us == shipped[-1].time_us)


async def test_a_long_list_keeps_the_selected_caption_in_view(tmp_path):
    async with play(tmp_path, (80, 24), scenario="quiet") as player:
        await player.advance(1)
        player.session.bookmarks.replace_all(Bookmark(number, f"Words {number}") for number in range(1, 31))
        await open_list(player)
        await player.see("30  00:00:00")
        await player.press("up", "f8")
        await player.see("Delete caption 29?")
        await player.press("enter")
        await player.see("29  00:00:00  any screen  Words 30")
