"""Steps with a button: forms, puzzles, setbacks, marks, terms and the map of the course."""

from pathlib import Path

import pytest

from app.course.catalogue import adopt_lesson, find_lesson
from app.course.homework.assignment import choose_seed
from app.course.homework.grading import grade
from app.course.lesson import Lesson
from app.course.syllabus import read_units
from tests.helpers.learner import begin_lesson

RIGHT = "Press E. Type “5”. Press Enter. Choose “For good”."


@pytest.fixture
def sample(still_app) -> Lesson:
    return adopt_lesson(str(Path(__file__).parents[2].joinpath("course/sample.toml")))


async def test_the_last_hint_solves_every_kind_of_step(sample: Lesson, still_app) -> None:
    async with begin_lesson(still_app, sample) as learner:
        for _ in sample.step:
            await learner.solve_step()
            assert not learner.app.run_shown.is_playing
        assert "✓ All 12 are." in learner.read_column()


async def test_homework_is_solved_alone_after_setbacks(sample: Lesson, still_app) -> None:
    async with begin_lesson(still_app, sample, choose_seed(sample, "Ana"), student="Ana") as learner:
        await learner.follow("Press E. Type “12”. Press Enter.")
        assert "a whole number from 0 to 9" in learner.app.get_text()
        await learner.follow("Type “5”. Press Enter. Choose “Five seconds”.")
        await learner.wait_for_outcome(0)
        assert "✗ 12 members were running. [E] Try again" in learner.read_column()
        await learner.follow(RIGHT)
        await learner.wait_for_outcome(0)
        assert len(learner.app.run_shown.simulation.log) == 1, "the failed attempt is gone"
        await learner.follow("Press E. Press Enter.")
        assert "✗ The other text is empty." in learner.app.get_text()
        await learner.follow(f"Set “other text” to “{learner.attempt.progress.step.solution['other']}”. Press Enter.")
        await learner.follow("Press E. Type “heal”. Press Enter. Wait. Press E. Choose “Seven”.")
        assert "That doesn't solve it yet." in learner.app.get_text()
        await learner.follow("Choose “Twelve”.")
        assert not [notice for notice in learner.app.notices if "Hand in" in notice]
        await learner.follow("Press E. Choose “Three”.")
        assert "✗ You said: Three" in learner.app.get_text()
        [file] = learner.app.saves.directory.glob("sample*.json")
        assert f"Hand in this file: {file}" in learner.app.notices
    assert grade(file)[2:7] == ("4 of 4", "done", "sample Ana.json", "solved alone", "wrong")


async def test_a_setback_stays_in_the_mark_if_the_lesson_counts_tries(tmp_path: Path, still_app) -> None:
    text = Path(__file__).parents[2].joinpath("course/sample.toml").read_text(encoding="utf-8")
    (tmp_path / "sample.toml").write_text(f"counts_tries = true\n{text}", encoding="utf-8")
    lesson = adopt_lesson(str(tmp_path / "sample.toml"))
    async with begin_lesson(still_app, lesson, choose_seed(lesson, "Ana"), student="Ana") as learner:
        await learner.follow("Press E. Type “5”. Press Enter. Choose “Five seconds”.")
        await learner.wait_for_outcome(0)
        await learner.follow(RIGHT)
        await learner.wait_for_outcome(0)
        assert grade(learner.app.saves.directory / "sample Ana.json").help == "with retries"


async def test_being_shown_counts_even_after_going_back(sample: Lesson, still_app) -> None:
    async with begin_lesson(still_app, sample, choose_seed(sample, "Ana"), student="Ana") as learner:
        await learner.follow("Press i. Choose “Show me”. Choose “Show the solution”. Press i. Choose “Undo”.")
        await learner.app.wait_until(lambda: not learner.app.run_shown.simulation.log)
        await learner.follow(RIGHT)
        await learner.wait_for_outcome(0)
        assert grade(learner.app.saves.directory / "sample Ana.json").help == "shown"


async def test_a_shortcut_fails_the_step(sample: Lesson, still_app) -> None:
    async with begin_lesson(still_app, sample) as learner:
        await learner.follow("Press f. Type “partition half”. Press Enter. Press space. Wait.")
        assert "has to be solved without “partition”" in learner.read_column()
        await learner.follow(RIGHT)
        await learner.wait_for_outcome(0)
        assert "✓ 7 members are enough." in learner.read_column()


async def test_a_term_opens_the_glossary(sample: Lesson, still_app) -> None:
    async with begin_lesson(still_app, sample) as learner:
        learner.spend(1)
        await learner.pilot.click(offset=learner.app.find_text(" Consens"))
        await learner.app.wait_until(lambda: "Glossary" in learner.app.get_text())
        await learner.follow("Press Esc. Press i. Choose “Consensus”.")
        assert "Glossary" in learner.app.get_text()


async def test_the_map_leads_through_a_unit_to_a_lesson(sample: Lesson, still_app) -> None:
    unit = read_units()[1]
    async with begin_lesson(still_app, sample) as learner:
        await learner.follow(f"Press i. Choose “Another lesson”. Choose “2 {unit.title}”. Choose “Objectives”.")
        assert "Further reading" in learner.app.get_text()
        await learner.follow("Press Esc. Choose “○”.")
        await learner.app.wait_until(lambda: learner.attempt.lesson.name == unit.lessons[0])


@pytest.mark.usefixtures("second_edition")
async def test_enter_presses_the_button_of_the_column_until_something_is_selected(still_app) -> None:
    async with begin_lesson(still_app, find_lesson("empty-wallet")) as learner:
        app = learner.app
        assert "enter go on" in app.get_text()
        await learner.press("right", "enter")
        assert type(app.screen).__name__ == "NodePage"
        await learner.press("escape", "E", "escape", "enter")
        assert type(app.screen).__name__ == "PlaygroundScreen"


@pytest.mark.usefixtures("second_edition")
async def test_given_words_cannot_be_typed_over(still_app) -> None:
    async with begin_lesson(still_app, find_lesson("empty-wallet")) as learner:
        await learner.press("E")
        words = learner.app.screen.query_one("#play-box-first").value
        for _ in range(6):
            await learner.pilot.press("end", "ctrl+u", "tab")
        assert words
        assert words in learner.app.get_text()
