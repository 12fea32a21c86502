"""Moving between marked moments, and captions of bookmarks, with the keyboard."""

import pytest
from textual import events

from app.base.text import wrap
from app.run.sharing import PREFIX, find_line, read_line
from app.terminal.shell.dialogs import ChoiceDialog
from app.terminal.shell.forms import Dialog
from app.terminal.timeline.bookmarks import find_moments, find_next_moment
from app.terminal.widgets.plain_input import PlainArea
from app.terminal.widgets.transport_bar import TransportBar
from app.timeline.captions import build_caption
from tests.app.conftest import Opened
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.screen_tour import pay
from tests.helpers.wallet_player import play_with_coins

pytestmark = pytest.mark.asyncio(loop_scope="module")


async def test_keys_jump_between_marks_on_any_screen(story_app: Opened) -> None:
    async with story_app() as (program, pilot):
        moments = find_moments(program)
        times = sorted({moment.time_us for moment in moments})
        assert {"fork", "reorg", "fault"} <= {moment.kind for moment in moments}
        program.run_shown.seek(0)
        await pilot.press("2", "right_curly_bracket", "right_curly_bracket")
        assert program.run_shown.cursor_us == times[1]
        await pilot.press("3", "left_curly_bracket")
        assert program.run_shown.cursor_us == times[0]
        await pilot.press("2", "left", "0")  # end would only choose the last block
        assert program.run_shown.is_live


async def test_the_next_moment_is_the_neighbour_in_the_list(story_app: Opened) -> None:
    async with story_app() as (program, _):
        moments = find_moments(program)
        for time_us in {moment.time_us + offset_us for moment in moments for offset_us in (-1, 0, 1)}:
            program.run_shown.seek(time_us)
            cursor_us = program.run_shown.cursor_us
            later = [moment for moment in moments if moment.time_us > cursor_us]
            earlier = [moment for moment in moments if moment.time_us < cursor_us]
            assert find_next_moment(program, 1) == min(later, default=None)
            assert find_next_moment(program, -1) == max(earlier, default=None)


async def test_the_keys_reach_payments_in_both_directions(tmp_path, monkeypatch) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    async with play_with_coins(tmp_path) as player:
        await pay(player, "Omar", "5")
        paid_us = player.payments[0].time_us
        await player.advance(1)
        moments = find_moments(player.app)
        player.session.seek(paid_us - 1)
        assert find_moments(player.app) == moments
        await player.press("right_curly_bracket")
        await player.see("payment: −5 → Omar")
        assert player.session.cursor_us == paid_us


async def test_the_timeline_explains_its_marks(story_app: Opened) -> None:
    async with story_app((80, 24)) as (program, pilot):
        program.run_shown.seek(0)
        program.screen.query_one(TransportBar).focus()
        await pilot.press("right_square_bracket", "question_mark")
        assert program.notices[-1].startswith("✕ fault: ")
        assert "✕ fault" in program.get_text()


async def test_a_moment_is_chosen_from_a_list(story_app: Opened) -> None:
    async with story_app((80, 24)) as (program, pilot):
        for name in ("one", "another"):  # at the same moment
            program.run_shown.bookmark(name)
        await pilot.press(*in_menu("Go to a moment"))
        assert isinstance(program.screen, ChoiceDialog)
        await pilot.press(*"reorg", "enter")
        await pilot.pause()
        first = next(moment for moment in find_moments(program) if moment.kind == "reorg")
        assert program.run_shown.cursor_us == first.time_us


async def test_the_chain_shows_the_block_that_a_moment_is_about(story_app: Opened) -> None:
    async with story_app((80, 24)) as (program, pilot):
        program.run_shown.bookmark("look at #3")
        await pilot.press("2", "home", *in_menu("Go to a moment"), *"look", "enter")
        assert "Block #3" in program.get_text()


async def test_a_moment_is_copied_and_opened_again(
    story_app: Opened, monkeypatch: pytest.MonkeyPatch, tmp_path
) -> None:
    async with story_app((80, 24)) as (program, pilot):
        first = program.run_shown
        first.seek(first.now_us // 3)
        await pilot.press(*in_menu("Copy this moment"))
        line = program.clipboard
        opened = []
        assert line.startswith(PREFIX)
        assert program.screen.query_one(PlainArea).text == line  # for terminals that don't support copying
        await pilot.press("escape")
        program._clipboard = ""
        program.screen.query_one(TransportBar).focus()
        await pilot.press("y", "escape")
        assert program.clipboard == line
        monkeypatch.setattr(program, "open_run", opened.append)
        (tmp_path / "moment.txt").write_text(line)
        for pasted in (
            "  ▎  │\n│  ▊ ".join(wrap(line, 30)),
            str(tmp_path / "moment.txt"),
        ):  # copied with the mouse, a file
            await pilot.press("o")
            program.post_message(events.Paste(pasted))
            await pilot.pause()
            await pilot.press("enter")
            await pilot.pause()
        assert [find_line(file.name) for file in opened] == [line, line]
        assert read_line(opened[0].name).at_us == first.cursor_us


async def test_a_bookmark_and_its_caption_take_one_command(story_app: Opened) -> None:
    async with story_app() as (program, pilot):
        session = program.run_shown
        session.bookmarks.replace_all([])
        await pilot.press(*in_menu("Bookmark"))
        assert [bookmark.name for bookmark in session.bookmarks] == ["bookmark 1"]
        assert "bookmark" not in build_caption(session)
        assert isinstance(program.screen, Dialog)
        await pilot.press(*"Who wins?", "tab", *"ask them", "enter")
        await pilot.pause()
        [mark] = session.bookmarks
        assert (mark.name, mark.note) == ("Who wins?", "ask them")
        assert build_caption(session) == "Who wins?"
        await pilot.press(*in_menu("Bookmark"))
        await pilot.click(program.screen.query("Button").first())
        await pilot.pause()
        assert session.bookmarks == []
