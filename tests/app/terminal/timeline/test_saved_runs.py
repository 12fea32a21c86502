"""The list of runs: the own run first, then the user's saves to replay, rename and delete."""

import shutil
from pathlib import Path
from typing import Any

from textual.widgets import Input

from app.base.storage.paths import get_cache
from app.course.catalogue import get_own
from app.run.saves.run_list import STARTING_POINTS, RunList
from app.terminal.course.lesson import show_course
from app.terminal.menu import build_palette
from app.terminal.palette import list_offers
from app.terminal.shell.menu import find_entries
from app.terminal.timeline.run_list import OpenDialog

VIEWS = ("network",)


async def test_saves_can_be_renamed_and_deleted_in_their_list(start_still: Any) -> None:
    async with start_still((80, 24), seconds=10) as (app, pilot):
        assert [choice.key for choice in RunList(app.saves, app.run_shown).choices[1:9]] == [
            "open/",
            "",
            "new/",
            *STARTING_POINTS,
        ]
        await pilot.press("o", "down", "f8")
        await app.wait_until(lambda: "Only your own runs" in app.get_text())

        await pilot.press("escape", "ctrl+s", *"mine", "enter", "o", "f2", *"ours", "enter")
        await app.wait_until(lambda: isinstance(app.screen, OpenDialog))
        assert (app.saves.is_own("mine"), app.saves.is_own("ours")) == (False, True)
        assert "ours" in app.get_text()

        await pilot.press("right", "right", "enter")  # past the list, to the first button
        await app.wait_until(lambda: "“ours” will be deleted" in app.get_text())
        snapshot = get_cache() / "runs" / "0123-1-1-4567.run"
        snapshot.parent.mkdir(parents=True, exist_ok=True)
        snapshot.touch()
        await pilot.press("enter")
        await app.wait_until(lambda: isinstance(app.screen, OpenDialog))
        assert not app.saves.is_own("ours")
        assert not snapshot.exists()
        assert "saved by you" not in app.get_text()


async def test_the_palette_finds_the_main_tasks_under_their_usual_words(start_still: Any) -> None:
    expected = {
        "save": "Save the run",
        "replay": "Replay or open a run",
        "switch consensus": "Try another consensus",
        "switch to tendermint": "Switch to Tendermint",
        "manual": "Manual",
    }
    async with start_still(seconds=0) as (app, _):
        entries = [build_palette(app), *list_offers(app)]
        for query, title in expected.items():
            assert find_entries(entries, query)[0].title == title


async def test_files_of_any_name_are_listed_renamed_and_opened(start_still: Any, tmp_path: Path) -> None:
    async with start_still((80, 24), seconds=10) as (app, pilot):
        await pilot.press("ctrl+s", *"mine", "enter")
        await app.wait_until(lambda: app.saves.is_own("mine"))
        folder = app.saves.directory
        sent = shutil.copy(folder / "mine.json", tmp_path / "👩\u200d🏫 [2].JSON.txt")
        (folder / "mine.json").rename(folder / "run (1).json")
        (folder / "cut [b].json").write_text('{"chainroom"')
        await pilot.press("o")
        await app.wait_until(lambda: "is cut off" in app.get_text())
        await pilot.press("f2", *"ours", "enter")
        await app.wait_until(lambda: isinstance(app.screen, OpenDialog))
        assert (folder / "ours.json").exists()
        assert not (folder / "run (1).json").exists()

        await pilot.press("down", "f8")
        await app.wait_until(lambda: "“cut b” will be deleted" in app.get_text())
        await pilot.press("enter")
        await app.wait_until(lambda: isinstance(app.screen, OpenDialog))
        assert not (folder / "cut [b].json").exists()

        app.screen.query_one(Input).value = str(sent)
        await app.wait_until(lambda: "the run in this file" in app.get_text())
        await pilot.press("enter")
        await app.wait_until(lambda: app.run_shown.replay is not None)


async def test_the_course_names_a_lesson_that_it_cannot_read(start_still: Any) -> None:
    get_own().mkdir(parents=True)
    (get_own() / "cut [b].toml").write_text('title = "')
    async with start_still((80, 24), seconds=0) as (app, _):
        show_course(app)
        await app.wait_until(lambda: "cut [b].toml" in app.get_text())


async def test_the_beginning_of_a_name_finds_that_run_first(start_still: Any) -> None:
    async with start_still((80, 24), seconds=0) as (app, pilot):
        await pilot.press("ctrl+s", *"my split", "enter")
        await app.wait_until(lambda: app.saves.is_own("my split"))
        await pilot.press("o")
        await pilot.type("my sp")
        assert app.get_text().index("my split") < app.get_text().index("split-and-heal")
