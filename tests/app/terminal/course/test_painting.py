"""Drawing a run changes neither the run nor a file. All changes happen in the clock's tick."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from app.course.catalogue import read_lesson
from app.course.runs import build_start
from app.run.sharing import write_line
from app.terminal.course.attempt import get_attempt
from chain.simulation.commands import MineBlock
from chain.units import SECOND
from tests.helpers.lesson_files import FIRST_EDITION

pytestmark = pytest.mark.usefixtures("first_edition")


async def test_painting_a_lesson_changes_nothing(still_app: Callable[..., Any], tmp_path: Path) -> None:
    start = build_start(read_lesson(FIRST_EDITION / "forks.toml"))
    app = still_app(scenario=write_line(start, start.now_us))
    async with app.run_test(size=(120, 36), notifications=True) as pilot:
        await app.wait_for_run()
        await app.wait_until(lambda: app.run_shown.catch_up_us is None or app.run_shown.tick(0.1))
        await pilot.press("i", "enter")  # a guess
        app.play(0)
        await pilot.press("i", "down", "enter", "down", "enter")  # the solution is shown
        session = app.run_shown
        simulation = app.run_shown.simulation
        session.submit(MineBlock(0))
        session.submit(MineBlock(1))
        simulation.run_until(simulation.now_us + 5 * SECOND)  # a step has been reached, but not processed yet
        session.go_live()

        def take_snapshot() -> tuple[Any, ...]:
            files = {path: path.read_bytes() for path in tmp_path.rglob("*") if path.is_file()}
            done = len(simulation.log), len(simulation.history.records), simulation.now_us
            return files, done, list(session.bookmarks), len(get_attempt(session).progress.reached)

        before = take_snapshot()
        for key in "1234567c":
            await pilot.press(key)
            for _ in range(5):
                app.show()
                await pilot.pause()
        assert take_snapshot() == before
        await pilot.press("escape")
        app.follow_run()
        assert take_snapshot()[2] != before[2], "the step is noticed"
        assert len(app.saves.read("forks")["bookmarks"]) == 4, "the guess, the help, the try and the step"
