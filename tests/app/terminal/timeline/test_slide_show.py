"""A demonstration is prepared with one command, and presented with a clicker."""

import json
import re
from collections import Counter
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner
from msgspec.structs import replace

from app.base.storage.encryption import CHEAPEST
from app.base.storage.keystore import Keystore
from app.cli.root import cli
from app.run.saves.starting import Source
from app.terminal.timeline.locations import PAGES, find_location, name_screen
from app.timeline.locations import Location, put_location
from chain.replay import Bookmark
from chain.simulation.commands import StopNode
from chain.wallet.address import encode_address
from chain.wallet.secret import Secret
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.real_terminal import Terminal

PAGE_DOWN = "\x1b[6~"
PAGE_UP = "\x1b[5~"
NOTE = "Ask who pays"
NEED_MORE = ("debugger", "diagram")
"""Pages for a contract call and for a protocol with messages, which the story doesn't have."""
in_module = pytest.mark.asyncio(loop_scope="module")


def write_caption(terminal: Terminal, keys: str, caption: str) -> None:
    terminal.press("\x10Bookmark\r")
    terminal.wait_for("Bookmark at")
    terminal.press(keys)
    terminal.wait_until(lambda shown: caption in shown and "Bookmark at" not in shown, "the caption never came")


@pytest.mark.e2e
@pytest.mark.needs("pseudo-terminals")
def test_three_captions_on_three_screens_are_presented_with_page_down_alone(tmp_path: Path) -> None:
    with closing(Terminal(tmp_path, "play", "classroom", "--seed", "7", columns=80, rows=24)) as author:
        author.wait_until(lambda shown: bool(re.search(r"#[3-9]", shown)), "no blocks came")
        author.press(" 2\x1b[H\x1b[C")
        author.wait_for("Block #1")
        write_caption(author, f"The first block\t{NOTE}\r", "The first block")
        author.press("4]]")
        author.wait_for("Bids at n02")
        write_caption(author, "What waits here\r", "What waits here")
        author.press("1.c")
        author.wait_for("esc back")
        write_caption(author, "Who makes blocks\r", "Who makes blocks")
        author.press("\x13\x15monday\r")
        author.wait_for("Saved as monday")

    with closing(Terminal(tmp_path, "play", "monday", "--present", columns=80, rows=24)) as stage:
        assert "PageDown plays to the next caption" in stage.wait_for("0/3")
        slides = [
            ("1/3", "The first block", "Block #1"),
            ("2/3", "What waits here", "Bids at n02"),
            ("3/3", "Who makes blocks", "hash rate"),
        ]
        for key, texts in (*((PAGE_DOWN, slide) for slide in slides), (2 * PAGE_UP, slides[0])):
            stage.press(key)
            stage.wait_until(lambda shown, texts=texts: all(text in shown for text in texts), f"{texts} never came")
        assert NOTE.encode() not in stage.raw

    printed = CliRunner().invoke(cli, ["saves", "show", "monday", "--json"], env={"CHAINROOM_HOME": str(tmp_path)})
    assert [caption["note"] for caption in json.loads(printed.stdout)["captions"]] == [NOTE, "", ""]


def put_slides(app: Any, *locations: Location) -> None:
    """Give the run a caption for each location, all at the moment on screen, and present them."""
    session = app.run_shown
    marks = [Bookmark(session.cursor_us, f"Slide {number}", NOTE) for number in range(len(locations) + 1)]
    session.bookmarks.replace_all([marks[0], *map(put_location, marks[1:], locations, strict=True)])
    session.bookmarks.slide = marks[0]


@in_module
async def test_every_page_is_opened_on_its_subject_and_left_again(story_app: Any, story: Any) -> None:
    block = story.simulation.world.tree.records[1].hash
    subjects = {"block": block.hex(), "transaction": story.transaction.hex(), "node": "4"}
    pages = {name: page.kinds[0] if page.kinds else "" for name, page in PAGES.items() if name not in NEED_MORE}
    locations = [Location(name, f"{kind} {subjects[kind]}" if kind else "") for name, kind in pages.items()]
    async with story_app((80, 24), "included") as (app, pilot):
        at_us = app.run_shown.cursor_us
        put_slides(app, *locations, Location("network", "node 3", layout="ring"))
        for location in locations:
            await pilot.press("pagedown")
            found = find_location(app)
            assert found.screen == location.screen
            assert location.subject in ("", found.subject)
            assert (len(app.screen_stack), app.run_shown.cursor_us) == (2, at_us)
        await pilot.press("pagedown")
        found = find_location(app)
        assert (found.screen, found.subject, found.layout) == ("network", "node 3", "ring")


@in_module
async def test_what_the_run_or_the_program_lacks_is_left_out(story_app: Any) -> None:
    missing = [
        Location("a later screen"),
        Location("node", "node 6"),
        Location("node", "block 00"),
        Location("page", "list 00"),
        Location("page", "address 00"),
        Location("page", "event -1"),
        Location("follow", "transaction 00"),
        Location("tamper"),
    ]
    views = ("network", "chain", "mempool", "wallet", "contracts", "analytics")
    vague = [Location(view, "node -1", panel=99, part="VirtualTable", row=10**30, layout="cube") for view in views]
    async with story_app((80, 24)) as (app, pilot):
        put_slides(app, *missing, *vague)
        for number, location in enumerate((*missing, *vague), 1):
            await pilot.press("pagedown")
            assert name_screen(app) == (location.screen if location in vague else "network")
            assert f"Slide {number} " in app.get_text()


@in_module
async def test_a_caption_returns_to_its_tab_and_line_in_a_smaller_window(story_app: Any) -> None:
    async with story_app((120, 36)) as (app, pilot):
        await pilot.press("2", "home", "right", "tab", "tab", "tab", "down", "down")
        written = find_location(app)
        assert written.row == 2
        await pilot.press(*in_menu("Bookmark"), *"Here", "enter")
        await pilot.press("up", "right", "1")
        await pilot.resize_terminal(80, 24)
        await pilot.press("2", "v", "1", "pageup", "pagedown", "pagedown")
        assert find_location(app) == written


@in_module
async def test_a_list_keeps_the_page_keys_unless_captions_are_presented(story_app: Any, story: Any) -> None:
    async with story_app((80, 24)) as (app, pilot):
        await pilot.press("pagedown")
        assert "This run has no captions." in app.get_text()
        app.run_shown.bookmarks.replace_all([Bookmark(story.moments["lost"], "Lost")])
        app.action_page("views.explorer.lists:open_list", "events")
        await pilot.pause()
        await pilot.press("pagedown")
        assert app.focused.cursor > 0
        await pilot.press("pageup")
        assert app.run_shown.cursor_us == story.moments["deep"]
        await pilot.press(*in_menu("Presenter mode"), "pageup")
        assert app.run_shown.cursor_us == story.moments["lost"]
        await pilot.press(*in_menu("Presenter mode"))


@in_module
async def test_the_command_edits_the_caption_on_screen_and_hides_its_note_from_the_audience(story_app: Any) -> None:
    async with story_app((80, 24)) as (app, pilot):
        session = app.run_shown
        await pilot.press(*in_menu("Bookmark"), "A", "tab", *"psst", "enter")
        await pilot.press("4", *in_menu("Bookmark"), "B", "enter", "pageup")
        await pilot.press(*in_menu("Presenter mode"), *in_menu("Bookmark"))
        assert "caption 1 of 2" in app.get_text()
        assert "psst" not in app.get_text()
        await pilot.press("C")
        await pilot.click(offset=app.find_text("Add another"))
        await pilot.press("D", "enter", *in_menu("Presenter mode"))
        assert [(bookmark.name, bookmark.note) for bookmark in session.bookmarks] == [
            ("C", "psst"),
            ("D", ""),
            ("B", ""),
        ]


async def check_return(app: Any, pilot: Any, choose: Callable[[int], object]) -> None:
    """Put a caption on the second of two things, choose the first, and step to the caption."""
    app.show()
    choose(1)
    app.show()
    written = find_location(app)
    put_slides(app, written)
    choose(0)
    app.show()
    assert find_location(app).subject != written.subject
    await pilot.press("pagedown")
    assert find_location(app).subject == written.subject


async def test_a_caption_returns_to_its_account(start_still: Any) -> None:
    async with start_still(seconds=1, views=("wallet",)) as (app, pilot):
        keystore = Keystore(app.keystore.path, cost=CHEAPEST)
        keystore.create(Secret("abandon " * 11 + "about"), Secret("violet tractor 81"), label="Maya")
        keystore.add_watch_only(encode_address(app.world.faucet.address), "Faucet")
        app.wallets.reload()
        await pilot.press("3")
        await check_return(app, pilot, lambda index: setattr(app.wallets, "chosen", index))


@pytest.mark.parametrize("size", [(80, 24), (120, 36)])
async def test_an_authors_account_is_only_shown_and_leaves_with_her_captions(start_still: Any, size: Any) -> None:
    async with start_still(size, seconds=1, views=("wallet",)) as (app, pilot):
        await pilot.press("space", "3", "f")
        faucet = app.world.faucet.address
        of_release = Location("wallet", f"address {faucet.hex()}")
        put_slides(app, of_release, replace(of_release, label="[b]Maya\x1b"), Location("wallet", "address 00"))
        for name in ("Author", "[b]Maya", "[b]Maya"):
            await pilot.press("pagedown")
            assert f"{name} · read-only" in app.get_text()
            assert encode_address(faucet) in app.get_text()
        assert "◆ the author's" in app.get_text()
        await pilot.press("s")
        assert "only view it" in app.notices[-1]
        assert len(app.wallets.accounts) == 1
        await pilot.press("f")
        assert "Throwaway · unlocked" in app.get_text()
        assert app.get_view("wallet").strip.picture.whose == "yours"  # a notice has the legend's row


async def test_a_caption_does_not_give_away_an_account_that_plays_no_part(start_still: Any) -> None:
    async with start_still(seconds=1, views=("wallet",)) as (app, pilot):
        app.wallets.take_account()
        assert (find_location(app).account, find_location(app).label) == ("", "")
        await pilot.press("3", "f", "1")
        assert find_location(app).label == "Throwaway"


async def test_a_refused_command_leaves_the_caption_to_be_edited(start_still: Any) -> None:
    async with start_still(seconds=1, views=("network",)) as (app, pilot):
        await pilot.press("space", *in_menu("Bookmark"), "A", "enter")
        assert not app.submit(StopNode(99))
        await pilot.press(*in_menu("Bookmark"), "B", "enter")
        assert [bookmark.name for bookmark in app.run_shown.bookmarks] == ["B"]


async def test_a_caption_is_edited_from_another_page_unless_the_user_has_turned_away(start_still: Any) -> None:
    async with start_still(seconds=60, views=("network", "chain", "wallet")) as (app, pilot):
        bookmarks = app.run_shown.bookmarks
        await pilot.press("space", "3", "f", *in_menu("Bookmark"), "A", "enter")
        written = bookmarks[0].values
        await pilot.press("home", "1", "end", *in_menu("Bookmark"))
        assert "It stays on the screen" in app.get_text()
        await pilot.press("B", "enter")
        assert [(bookmark.name, bookmark.values) for bookmark in bookmarks] == [("B", written)]
        await pilot.press("2", *in_menu("Bookmark"), "C", "enter")
        await pilot.press("left", *in_menu("Bookmark"), "escape", *in_menu("Bookmark"), "D", "enter")
        await pilot.press(*in_menu("Bookmark"), "E", "enter")
        assert [bookmark.name for bookmark in bookmarks] == ["B", "C", "E"]


async def test_a_recording_waits_for_its_readers_and_its_presenter_hears_refusals(start_still: Any) -> None:
    async with start_still((80, 24), seconds=0, views=("network", "chain")) as (app, pilot):
        app.open_run(Source("save", "a-fork"))
        await app.wait_until(lambda: app.run_shown.replay is not None)
        session = app.run_shown
        waits_s = Counter[str]()
        while session.is_playing:
            session.tick(app.clock.pace_replay(session, 0.1))
            if session.bookmarks.slide is not None:
                waits_s[session.bookmarks.slide.name] += 0.1
        assert list(waits_s) == [bookmark.name for bookmark in session.bookmarks]
        assert all(wait_s > len(text) / 15 for text, wait_s in waits_s.items())

        app.set_presenting(True)
        refusals = {
            ("1", "f", *"stop n01", "enter"): "This is a replay",
            ("home", "left_curly_bracket"): "There are no marks before",
        }
        for keys, answer in refusals.items():
            await pilot.press(*keys)
            assert answer in app.get_text()
        app.show_notice("The disk is full.", "warning")
        app.show_notice("By the way")
        assert app.notices[-1] == "The disk is full."


async def test_a_caption_returns_to_its_contract(start_still: Any) -> None:
    async with start_still(scenario="token-launch", views=("contracts",)) as (app, pilot):
        await pilot.press("5")
        view = app.get_view()
        await check_return(app, pilot, lambda index: view.choose(address=view._deployed[index].address))


async def test_a_caption_returns_to_its_metric(start_still: Any) -> None:
    async with start_still(views=("analytics",)) as (app, pilot):
        await pilot.press("7")
        view = app.get_view()
        view._readings.read(60)
        await check_return(app, pilot, lambda index: view.select(("height", "fee_mean")[index]))


@in_module
async def test_a_caption_in_the_lab_does_not_promise_its_result(story_app: Any) -> None:
    async with story_app((120, 36), "included") as (app, pilot):
        await pilot.press("6", *in_menu("Bookmark"))
        assert "it doesn't bring back" in app.get_text()
        await pilot.press("escape")
