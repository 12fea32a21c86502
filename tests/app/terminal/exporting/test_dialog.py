"""Export the run: a file of the run as it is now, which gives nothing private away and touches no save."""

import re
from multiprocessing import active_children

import pytest
from PIL import Image

from app.base.entities import Entity
from app.base.storage.saves import read_save_file
from app.course.catalogue import find_lesson
from app.run.saves.starting import build_session
from app.terminal.course.lesson import open_lesson
from app.terminal.exporting.dialog import ExportDialog
from app.terminal.exporting.formats import FORMATS
from app.timeline.slides import compute_reading_s
from chain.replay import Replay, read
from tests.helpers.lecture import CAPTIONS, NOTE, PRIVATE, record_lecture, save_lecture
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.wallet_player import play


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))


async def open_dialog(player):
    player.app.clear_notifications()
    await player.press(*in_menu("Export the run"))
    return await player.expect(ExportDialog)


async def type_file(player, path):
    player.app.screen.query_one("#file").focus()
    await player.pause()
    await player.type(str(path))


async def export_to(player, path):
    await open_dialog(player)
    await type_file(player, path)
    await player.press("enter")


async def see_notice(player, words):
    await player.until(lambda: words in " ".join(player.text.replace("▌", "").split()), words)


def read_saves(home):
    return {path.name: path.read_bytes() for path in (home / "saves").glob("*.json*")}


def read_words(html):
    return re.sub(r"(?s)<style>.*?</style>|<[^>]*>", "", html).replace("&#160;", " ")


async def test_a_lecturer_exports_a_save_a_handout_and_a_gif_without_private_words(tmp_path):
    exports = tmp_path / "exports"
    async with record_lecture(tmp_path) as player:
        await save_lecture(player)
        saves = read_saves(tmp_path)
        await player.advance(3)  # the save no longer has all of the run
        await player.press(*in_menu("Captions"), "home", "down", "enter")
        for words, name in (("save", "lecture.json"), ("handout", "lecture.html"), ("gif", "lecture.gif")):
            await open_dialog(player)
            await player.press(*words, "enter", "enter")
            await see_notice(player, "was exported as")
            assert name in player.text
            assert [word for word in PRIVATE if word.encode() in (exports / name).read_bytes()] == []
        assert read_saves(tmp_path) == saves
        end_us = player.session.now_us
        slides = list(player.session.bookmarks)

    replay = Replay(read_save_file(exports / "lecture.json"))
    while not replay.is_finished:
        replay.advance()
    assert replay.simulation.now_us == end_us
    assert build_session(None, None, read_save_file(exports / "lecture.json")).cursor_us == 0
    assert tuple(bookmark.name for bookmark in replay.document.bookmarks) == CAPTIONS

    figures = [read_words(part) for part in (exports / "lecture.html").read_text().split("<figure>")[1:]]
    for figure, caption, own in zip(figures, CAPTIONS, ("peers", "−4 CR", "Bids", "Merkle"), strict=True):
        assert figure.count(caption) == 1
        assert own in figure
        assert not re.search("|".join(("Press", "replay\\.", *PRIVATE)), figure)

    with Image.open(exports / "lecture.gif") as gif:
        times_s = [gif.seek(number) or gif.info["duration"] / 1000 for number in range(gif.n_frames)]
    waits_s = [time_s for time_s in times_s[:-1] if time_s > 2]
    assert waits_s == pytest.approx([compute_reading_s(slide) for slide in slides], abs=0.02)


async def test_notes_are_included_only_for_the_export_that_chooses_them(tmp_path):
    folder = tmp_path / "for me"
    async with record_lecture(tmp_path) as player:
        for name, keys, has_notes in (("own.json", "inc", True), ("next.json", "", False), ("own.html", "inc", True)):
            await open_dialog(player)
            await type_file(player, folder / name)
            await player.see("leave them out")
            if keys:
                await player.press("shift+tab", *keys, "enter")
            await player.press("enter")
            await see_notice(player, f"It {'includes' if has_notes else 'leaves out'} 1 speaker note.")
            assert (NOTE in (folder / name).read_text()) == has_notes
        assert read_saves(tmp_path) == {}

        await open_dialog(player)
        await player.press("tab", *"inc", "enter", "shift+tab", "shift+tab", *"save", "enter")
        await player.see("leave them out")
        await player.press("shift+tab", "shift+tab", *"table", "enter")
        assert "leave them out" not in player.text


async def test_a_file_is_replaced_only_after_a_question(tmp_path):
    target = tmp_path / "talks" / "mine.csv"
    target.parent.mkdir()
    target.write_text("Her own notes")
    async with play(tmp_path, scenario="quiet") as player:
        await export_to(player, target)
        await player.see("Replace the file?")
        await player.press("escape", "escape")
        await player.home_again()
        assert target.read_text() == "Her own notes"
        await export_to(player, target)
        await player.see("Replace the file?")
        await player.press("enter")
        await see_notice(player, "The table was exported")
    assert target.read_bytes().startswith(b'\xef\xbb\xbf"block"')


async def test_a_file_that_appears_meanwhile_stays_and_the_work_is_kept(tmp_path, monkeypatch):
    target = tmp_path / "exports" / "run.csv"

    def work_slowly(build, report):
        target.parent.mkdir()
        target.write_text("Her own notes")
        return build(report)

    monkeypatch.setattr("app.terminal.exporting.job.work_apart", work_slowly)
    async with play(tmp_path, scenario="quiet") as player:
        await export_to(player, target)
        await player.see("The file was not written")
        await player.press("enter")
        await see_notice(player, "The table was exported")
    assert target.read_text() == "Her own notes"
    assert '"block"' in target.with_stem("run-2").read_text()


@pytest.mark.parametrize(
    ("typed", "words"),
    [
        ("talk.pdf", "can't be exported as .pdf"),
        ("saves/talk.json", "keeps its own files"),
        ("saves/", "keeps its own files"),
        ("wallet.json", "keeps its own files"),
    ],
)
async def test_refuses_other_formats_and_the_folders_of_the_program(tmp_path, typed, words):
    async with play(tmp_path, scenario="quiet") as player:
        await export_to(player, f"{tmp_path}/{typed}")
        await player.see(words)
        assert isinstance(player.app.screen, ExportDialog)
    assert not (tmp_path / typed).is_file()


@pytest.mark.parametrize(("typed", "written"), [("new/", "new/quiet.json"), ("new/week 1.2", "new/week 1.2.json")])
async def test_a_folder_gets_the_proposed_name_and_a_name_gets_its_suffix(tmp_path, typed, written):
    async with play(tmp_path, scenario="quiet") as player:
        await export_to(player, f"{tmp_path}/{typed}")
        await see_notice(player, "The save file was exported")
    assert read(read_save_file(tmp_path / written)).scenario["name"] == "quiet"


async def test_escape_ends_an_export_and_its_process(tmp_path, monkeypatch):
    monkeypatch.setattr("app.terminal.shell.waiting.SHOW_EVERY_S", 0.05)
    async with play(tmp_path, scenario="classroom") as player:
        await player.advance(300)
        await open_dialog(player)
        await player.press(*"gif", "enter", "enter")
        await player.until(lambda: re.search(r"Exporting the animation · [1-9]\d* %", player.text))
        player.app.open_entity(Entity("node", 0))
        await player.until(lambda: "esc back" in player.text)
        await player.press("escape")
        await player.see("esc cancel")
        await player.press("escape")
        await see_notice(player, "The export was cancelled")
        assert active_children() == []
    assert not (tmp_path / "exports").exists()


async def test_quitting_says_that_an_export_was_not_finished(tmp_path, monkeypatch):
    monkeypatch.setattr("app.terminal.shell.waiting.SHOW_EVERY_S", 0.05)
    messages = []
    async with play(tmp_path, scenario="classroom") as player:
        await player.advance(300)
        await player.press(*in_menu("Presenter mode"))
        await open_dialog(player)
        await player.press(*"gif", "enter", "enter")
        await player.see("Exporting the animation · esc to cancel")
        monkeypatch.setattr(player.app, "exit", lambda message, **_: messages.append(str(message)))
        await player.app.action_quit()
    assert messages == ["Exporting the animation was cancelled, so no file was written."]


async def test_offers_every_format_and_in_a_browser_those_that_work_there(tmp_path, monkeypatch):
    async with play(tmp_path, scenario="quiet") as player:
        dialog = await open_dialog(player)
        assert list(dialog.query_one("#format").values.values()) == list(FORMATS)
        await player.press("escape")
        monkeypatch.setattr("app.terminal.exporting.dialog.IS_POSSIBLE", False)
        await export_to(player, tmp_path / "exports" / "talk.gif")
        await player.see("A browser can't make a .gif file.")
        assert list(player.app.screen.query_one("#format").values.values()) == [".json", ".csv"]


async def test_a_lesson_that_is_being_taken_exports_no_answers(tmp_path):
    lesson = find_lesson("forks")
    async with play(tmp_path, views=(), scenario="quiet") as player:
        open_lesson(player.app, lesson)
        await player.until(lambda: player.session.is_lesson and not player.app.life_cycle.is_switching)
        player.app.action_go("network")
        await open_dialog(player)
        await type_file(player, tmp_path / "exports" / "forks.html")
        assert "leave them out" not in player.text
        await player.press("enter")
        await see_notice(player, "The handout was exported")
    page = (tmp_path / "exports" / "forks.html").read_text()
    assert "Guess first" in page
    assert "For the teacher" not in page
    assert 'class="screen"' not in page
