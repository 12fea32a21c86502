"""The lesson column, operated by keyboard in the smallest common terminal."""

import errno
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from typing import Any

import pytest
import pytest_asyncio
from textual.pilot import Pilot
from textual.widgets._toast import Toast

from app.base.storage.import_export import get_exports
from app.course.catalogue import find_lesson, read_lesson
from app.course.runs import build_start
from app.course.solving import solve
from app.run.saves.last_run import continue_document
from app.run.sharing import write_line
from app.terminal.course import attempt
from app.terminal.course.attempt import get_attempt
from app.terminal.course.lesson import open_lesson
from chain.simulation.simulation import Simulation
from tests.helpers.lesson_files import FIRST_EDITION
from tests.helpers.quiet_pilot import USER_TIME, in_menu

pytestmark = pytest.mark.usefixtures("first_edition")


@pytest_asyncio.fixture
async def lesson(still_app: Callable[..., Any]) -> AsyncIterator[tuple[Any, Pilot[None]]]:
    """The lesson on forks at its start."""
    async with open_moment(still_app, build_start(read_lesson(FIRST_EDITION / "forks.toml"))) as opened:
        yield opened


@asynccontextmanager
async def open_moment(still_app: Callable[..., Any], run: Simulation) -> AsyncIterator[tuple[Any, Pilot[None]]]:
    app = still_app(scenario=write_line(run, run.now_us))
    async with app.run_test(size=(80, 24), notifications=True) as pilot:
        await app.wait_for_run()
        while app.run_shown.catch_up_us is not None:
            app.run_shown.tick(0.1)
        app.follow_run()
        app.show()
        await pilot.pause()
        yield app, pilot


async def test_a_lesson_asks_for_a_guess_and_is_saved_when_finished(lesson: tuple[Any, Pilot[None]]) -> None:
    app, pilot = lesson
    assert "Two miners find" in app.get_text()
    for _ in range(2):
        app.show_notice("An old message, which would cover the answers")
    await pilot.pause()
    assert len(app._notifications) == 1
    await pilot.press("i")
    assert not app._notifications
    await pilot.press("enter")
    assert "Press z" in app.get_text()
    await pilot.press(*in_menu("Notes for the teacher"))
    assert "What comes next: While the clock is stopped" in app.get_text()
    assert "What many believe: “The first one wins.”" in app.get_text()
    await pilot.press("w", "enter")
    assert "What comes next" in (get_exports() / "notes-forks.txt").read_text(encoding="utf-8")
    assert any("notes-forks.txt" in notice for notice in app.notices)
    drawn = {
        screen.query(Toast).last().region for screen in app.screen_stack if screen.query(Toast)
    }  # some may be over by now
    assert len(drawn) <= 1, "the message is drawn twice"
    assert "clock stopped" not in app.get_text()
    await pilot.press("escape", "z", "left", "z")
    assert "clock stopped: space" in app.get_text()
    app.play(1)
    await pilot.pause()
    assert "Press 2" in app.get_text()
    with USER_TIME.hurry():
        app.play(60)
        await pilot.pause()
        text = app.get_text()
        await pilot.click(offset=app.find_text("next lesson"))
    assert "✓ All nodes" in text
    assert "Your guess: " in text
    assert app.screen is app.home, "a finger was on its way when the link appeared"
    assert "You clicked too soon" in app.notices[-1]
    await pilot.click(offset=app.find_text("next lesson"))
    assert app.screen is not app.home
    marks = app.saves.read("forks")["bookmarks"]
    assert [(mark["values"]["kind"], mark["values"].get("step")) for mark in marks] == [
        ("guess", None),
        ("hint", 1),
        ("step", 1),
        ("step", 2),
    ]


async def test_a_shared_finished_lesson_shows_the_answer_without_asking(still_app: Callable[..., Any]) -> None:
    run = solve(read_lesson(FIRST_EDITION / "forks.toml")).session.simulation
    async with open_moment(still_app, run) as (app, _):
        assert "The answer" in app.get_text()
        assert "make a guess" not in app.get_text()


async def test_help_shows_the_solution_and_a_step_can_be_undone(lesson: tuple[Any, Pilot[None]]) -> None:
    app, pilot = lesson
    await pilot.press("i", "enter", "i", "enter")
    assert "Hint: Both blocks" in app.get_text()
    await pilot.press("i", "down", "enter", "down", "enter")
    app.play(2)
    await pilot.pause()
    assert "Press 2" in app.get_text()
    await pilot.press("i", "down", "down", "enter")
    await app.wait_until(lambda: len(app.futures) == 2)
    app.show()
    await pilot.pause()
    assert "Press z" in app.get_text()
    assert app.run_shown.parent is app.futures[0]


async def test_a_closed_lesson_survives_a_restart(lesson: tuple[Any, Pilot[None]]) -> None:
    app, pilot = lesson
    await pilot.press("i", "enter", "z", "left", "z")
    app.play(1)
    await pilot.press("i", *["down"] * 4, "enter")
    assert "Press 2" not in app.get_text()
    assert "step 1 of 2" not in app.get_text(), "it would be below the blocks"
    await pilot.press("i")
    assert "Continue: Forks" in app.get_text()
    await pilot.press("enter")
    assert "Press 2 to see" in app.get_text()
    session = continue_document(app.saves.read("forks"), lambda _: None, 10**6)
    assert [mark.step for mark in get_attempt(session).progress.reached] == [1]


async def test_one_key_returns_to_an_unchanged_run_after_several_lessons(still_app: Any) -> None:
    app = still_app(scenario="classroom", seed=7)
    async with app.run_test(size=(80, 24), notifications=True) as pilot:
        await app.wait_for_run()
        app.play(20)
        for name in ("forks", "double-spend"):
            open_lesson(app, find_lesson(name))
            await app.wait_until(lambda name=name: app.run_shown.simulation.scenario.name == f"lesson-{name}")
        await pilot.press("O")
        await app.wait_until(lambda: app.run_shown.simulation.scenario.name == "classroom")
        assert (app.run_shown.simulation.seed, app.run_shown.now_us >= 20_000_000) == (7, True)


async def test_one_key_returns_to_the_previous_run(still_app: Callable[..., Any]) -> None:
    app = still_app(scenario="classroom", seed=7)
    async with app.run_test(size=(80, 24), notifications=True) as pilot:
        await app.wait_for_run()
        app.play(20)
        await pilot.press("z", "i", "enter")
        await app.wait_until(lambda: "Yesterday you paid" in app.get_text() or app.show())
        await pilot.press("O")
        await app.wait_until(lambda: app.run_shown.simulation.seed == 7)
        assert app.run_shown.now_us >= 20_000_000
        assert len(app.run_shown.simulation.log) == 1
        own = app.run_shown
        await pilot.press("O")
        await app.wait_until(
            lambda: (
                "You are in your own network."
                in [str(notification.message)[:28] for notification in app._notifications]
            )
        )
        assert app.run_shown is own
        await pilot.press("i")
        assert "Continue: Your first payment" in app.get_text()


async def test_homework_is_named_only_once_it_has_been_written(
    still_app: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    def fail(*_: object) -> None:
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setattr(attempt, "RETRY_S", 0)
    start = build_start(find_lesson("forks"), student="Ana")
    async with open_moment(still_app, start) as (app, pilot):
        file = app.saves.directory / "forks Ana.json"
        await pilot.press("i", "enter")
        with monkeypatch.context() as full_disk:
            full_disk.setattr("os.fsync", fail)
            await pilot.press("z", "left", "z")
            app.play(120)
            await pilot.pause()
            app.clear_notifications()
            await pilot.pause()
            assert "Not saved yet" in app.get_text()
            assert "Hand in" not in app.get_text() + "".join(app.notices)
            assert not file.exists()
        app.play(1)
        await pilot.pause()
        assert f"Hand in this file: {file}" in app.notices
        assert "Not saved yet" not in app.get_text()
        assert len(app.saves.read("forks Ana")["bookmarks"]) >= 2
