"""A presenter knows what the audience sees, and a branch keeps the story's account."""

import subprocess
import sys
from functools import partial

import pytest

from app.base.storage.paths import get_saves
from app.base.storage.saves import Saves
from app.run.saves.journal import find_journal, read_writer
from app.run.saves.saving import save_session
from app.run.saves.spectators import Seat, has_spectators
from app.run.saves.starting import Source, build_session
from app.terminal.audience import Audience
from app.terminal.timeline.follow import FollowPage
from app.terminal.timeline.locations import find_selection, name_screen, show_location
from app.terminal.views.network.node import NodePage
from app.terminal.views.network.permissions import AccessPage
from app.timeline.locations import Location, put_location, read_location
from app.timeline.slides import find_slide
from chain.replay import Bookmark
from chain.units import SECOND
from tests.helpers.projector import add_caption, watch
from tests.helpers.quiet_pilot import get_text, in_menu, wait_until
from tests.helpers.wallet_player import play, play_with_coins

SPECTATOR = """
import pathlib, sys
from app.run.saves.spectators import Seat
seat = Seat()
seat.take(pathlib.Path(sys.argv[1]))
print(flush=True)
input()
"""


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    monkeypatch.setattr("app.timeline.slides.WAY_S", 0.05)
    monkeypatch.setattr("app.terminal.application.NOTE_EVERY_S", 0.2)


async def test_the_projector_shows_the_account_and_the_presenter_sees_what_it_lacks(tmp_path):
    async with play(tmp_path, (120, 36), ("network", "wallet", "lab")) as player:
        await player.press("3", "f")
        await wait_until(lambda: list(get_saves().glob("*.journal")))
        assert "projector" not in player.text
        projector = Audience(get_saves())
        async with projector.run_test(size=(100, 30)):
            await player.see("The projector follows")
            address = player.app.account.address_text
            await wait_until(lambda: address in get_text(projector), lambda: get_text(projector))
            assert "Throwaway" in get_text(projector)
            assert "Get coins" not in get_text(projector)
            await player.press("1", "c")
            await player.see("can't show this page")
            await player.press(*in_menu("Bookmark"), "A", "enter")
            await player.see("The projector follows")
            await wait_until(lambda: name_screen(projector) == "consensus")
            await player.press("escape")
            await wait_until(lambda: name_screen(projector) == "network")
            await player.press("6", "c", "x")
            await player.see("can't show this experiment")
        await player.until(lambda: "projector" not in player.text)


async def test_a_killed_spectator_is_not_attached_but_the_other_one_is(tmp_path):
    async with play(tmp_path, (80, 24), ("network",)) as player:
        await player.until(lambda: list(get_saves().glob("*.journal")))
        journal = find_journal(get_saves())
        command = [sys.executable, "-c", SPECTATOR, str(journal)]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as killed:
            killed.stdout.readline()
            assert not has_spectators(get_saves(), "another program")
            other = Seat()
            other.take(journal)
            other.leave()
            await player.see("The projector")
            other.take(journal)
            killed.kill()
        assert has_spectators(get_saves(), read_writer(journal))
        assert len(list(get_saves().glob(".*.spectator.lock"))) == 1
        other.leave()
        await player.until(lambda: "projector" not in player.text)


def save_mayas_story():
    story = build_session("quiet", 1, None)
    story.simulation.run_until(10 * SECOND)
    location = Location("wallet", f"address {story.simulation.world.faucet.address.hex()}", label="Maya")
    story.bookmarks.add(put_location(Bookmark(5 * SECOND, "Her coins"), location))
    save_session(Saves(get_saves()), story, "talk")


async def branch_at_first_slide(player):
    player.app.open_run(Source("save", "talk", is_presented=True))
    await player.until(lambda: player.session.replay is not None)
    await player.press("pagedown")
    await player.until(lambda: find_slide(player.session))
    await player.press("B")
    await player.until(lambda: player.session.is_at_work)


@pytest.mark.parametrize(("has_account", "key"), [(False, "f"), (True, "f"), (True, "s"), (True, "]")])
async def test_a_branch_shows_the_storys_account_until_the_presenter_turns_to_their_own(tmp_path, has_account, key):
    save_mayas_story()
    async with play(tmp_path, (120, 36), ("network", "wallet")) as player:
        if has_account:
            player.app.wallets.take_account()
        await branch_at_first_slide(player)
        await player.see("Maya · read-only", "the story's account")
        await player.press(key)
        await player.see("Throwaway · unlocked")


async def test_a_branch_before_the_first_caption_shows_the_storys_account(tmp_path):
    save_mayas_story()
    async with play(tmp_path, (120, 36), ("network", "wallet")) as player:
        player.app.open_run(Source("save", "talk", is_presented=True))
        await player.until(lambda: player.session.replay is not None)
        await player.press("B")
        await player.until(lambda: player.session.is_at_work)
        await player.press("3")
        await player.see("Maya · read-only")


async def test_a_branch_keeps_the_block_of_its_slide(tmp_path):
    story = build_session("classroom", 7, None)
    story.simulation.run_until(40 * SECOND)
    location = Location("chain", f"block {story.simulation.world.tree.records[1].hash.hex()}")
    story.bookmarks.add(put_location(Bookmark(30 * SECOND, "The first block"), location))
    save_session(Saves(get_saves()), story, "talk")
    async with play(tmp_path, (120, 36), ("network", "chain")) as player:
        await branch_at_first_slide(player)
        await player.see("Block #1")


async def test_an_added_caption_follows_the_edited_one_also_in_the_save(tmp_path):
    story = build_session("quiet", 1, None)
    story.simulation.run_until(10 * SECOND)
    for name, screen in (("First", "network"), ("Second", "wallet"), ("Third", "network")):
        story.bookmarks.add(put_location(Bookmark(5 * SECOND, name, f"{name} note"), Location(screen)))
    save_session(Saves(get_saves()), story, "talk")
    async with play(tmp_path, (120, 36), ("network", "wallet")) as player:
        player.app.open_run(Source("save", "talk", is_presented=True))
        await player.until(lambda: player.session.replay is not None)
        for name in ("First", "Second"):
            await player.press("pagedown")
            await player.until(lambda name=name: (slide := find_slide(player.session)) and slide.name == name)
        await player.press(*in_menu("Bookmark"), "E")
        await player.click("Add another")
        await player.press("N", "enter")
    saved = build_session(None, None, Saves(get_saves()).read("talk")).bookmarks
    assert [(caption.name, caption.note, read_location(caption).screen) for caption in saved] == [
        ("First", "First note", "network"),
        ("E", "Second note", "wallet"),
        ("N", "", "wallet"),
        ("Third", "Third note", "network"),
    ]


async def test_closing_a_followed_payment_stays_on_the_caption(tmp_path):
    async with play_with_coins(tmp_path, (120, 36)) as player:
        await player.press(*in_menu("Follow the payment"))
        page = await player.expect(FollowPage)
        player.session.is_playing = False
        player.session.go_live()
        await player.press(*in_menu("Bookmark"), "C")
        await player.click("Add another")
        await player.press("D", "enter")
        await player.until(lambda: find_slide(player.session).name == "D")
        await player.press("escape")
        await player.until(lambda: not page.is_attached)
        assert find_slide(player.session).name == "D"


@pytest.mark.parametrize("page", [Location("access"), Location("node", "node 1")], ids=lambda page: page.screen)
async def test_a_page_that_is_still_opening_changes_nothing_for_the_projector(tmp_path, page):
    async with play(tmp_path, (120, 36), ("network",)) as presenter, watch(presenter):
        app = presenter.app
        await show_location(app, page)
        await add_caption(presenter)
        await presenter.until(lambda: app.autosave.projection.page == page)
        app.pop_screen()
        app.push_screen(NodePage(1) if page.subject else AccessPage())
        assert find_selection(app) == Location(page.screen)
        app._project()  # as its timer may do now
        assert app.autosave.projection.page == page
        await presenter.until(lambda: app.screen.is_ready)


@pytest.mark.parametrize("is_attached_first", [False, True])
async def test_the_projector_shows_a_live_captions_block_and_then_an_attacks_overview(tmp_path, is_attached_first):
    async with play(tmp_path, (120, 36), ("network", "chain"), scenario="classroom") as player:
        await player.advance(90)
        await player.press("2", "left", "left")
        block = find_selection(player.app).subject
        write_caption = partial(player.press, *in_menu("Bookmark"), "A", "enter")
        if not is_attached_first:
            await write_caption()
        async with watch(player) as projector:
            if is_attached_first:
                await projector.until(lambda: name_screen(projector.app) == "chain")
                await write_caption()
            await projector.until(lambda: find_selection(projector.app).subject == block)
            await player.press("a")
            await player.see("Take a payment back")
            await player.press("enter")
            await player.advance(30)
            await projector.see("The honest chain")
