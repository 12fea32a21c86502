"""Lessons can be finished at 80×24 by their hints or on their figures, with the guard against double presses on."""

from functools import partial

import pytest

from app.course.catalogue import find_lesson, list_headings
from app.course.lesson import Lesson
from app.figures.model import Drag
from tests.helpers.learner import begin_lesson
from tests.helpers.lesson_files import choose_sample, list_second_edition, sample_course, sample_tasks
from tests.helpers.terminal_flaws import iter_flaws

MAX_PRESSES = 4
LESSONS = choose_sample(list_second_edition())


@pytest.mark.parametrize("lesson", LESSONS, ids=lambda lesson: lesson.name)
async def test_a_learner_finishes_the_lesson_by_its_hints(lesson: Lesson, still_app) -> None:
    async with begin_lesson(still_app, lesson) as learner:
        for _ in lesson.step:
            await learner.solve_step()
        review = learner.attempt.lesson.review
        assert "One question is left" in learner.read_column()
        await learner.press("E")
        await learner.choose(review.right_answer)
        assert " · complete" in learner.app.get_text()
        assert "You said" not in learner.app.get_text().partition(review.reveal[:20])[0]
        await learner.press("escape")
        assert "The lesson is complete." in learner.read_column()


@pytest.mark.parametrize("lesson", sample_course(), ids=lambda lesson: lesson.name)
async def test_arrows_and_enter_finish_a_lesson_on_figures(lesson: Lesson, still_app) -> None:
    """On the way, no text is clipped or drawn over."""
    flaws = []
    async with begin_lesson(still_app, lesson, guesses=False) as learner:
        attempt = learner.attempt
        progress = attempt.progress

        async def inspect(moment: str, *texts: str) -> None:
            await learner.pilot.pause()
            flaws.extend(f"{moment}: {flaw}" for flaw in iter_flaws(learner.app.screen))
            assert " ".join(" ".join(texts).split()) in learner.read_screen(), moment

        if attempt.lesson.story:
            await inspect("story", *attempt.lesson.story.says)
            await learner.press("enter")
        await inspect("guess", attempt.lesson.question.ask)
        assert attempt.lesson.idea not in learner.read_screen(), "it may be the answer"
        await learner.press("enter")
        mistake = next((wrong for wrong in attempt.lesson.wrong if wrong.values), None)
        for number, step in enumerate(attempt.lesson.step, 1):
            await inspect(f"{number}-start", f"step {number} of {len(lesson.step)}", step.text, step.task)
            if mistake and mistake.step == number:
                await learner.commit(mistake.values)
                entered = dict(attempt.entries)
                await inspect(f"{number}-wrong", "→" if step.practice else "✗", progress.setback or progress.objection)
                await learner.press("enter")
                assert step.task in learner.read_screen()
                assert attempt.entries.items() >= entered.items()
            await learner.commit(step.solution, when_ready=partial(inspect, f"{number}-ready"))
            assert len(progress.reached) == number, learner.app.get_text()
            await inspect(f"{number}-done", "✓", progress.reached[-1].text)
            await learner.press("enter")
        review = attempt.lesson.review
        await inspect("review", review.ask)
        await learner.go_to(str(review.right - 1))
        await learner.press("enter")
        await inspect("summary", "✓ The lesson is complete.", attempt.lesson.idea)
        assert "You said" not in learner.read_screen().partition(review.reveal[:20])[0]
        await learner.read_on()
        await learner.press("enter")
        menu = learner.read_screen().replace("│ │ ", "")
        assert "Next: " in menu
        assert not [other.name for other in list_headings() if other.idea[:40] in menu], "it may be the answer"
        assert not [notice for notice in learner.app.notices if "too soon" in notice]
    assert flaws == []


@pytest.mark.parametrize("name", [task.name for task in sample_tasks()])
async def test_arrows_and_enter_solve_a_task_of_an_exam(name: str, still_app) -> None:
    task = find_lesson(name)
    async with begin_lesson(still_app, task, task.seed) as learner:
        [step] = learner.attempt.lesson.step

        async def inspect(text: str) -> None:
            await learner.pilot.pause()
            assert [*iter_flaws(learner.app.screen)] == []
            assert " ".join(text.split()) in learner.read_screen()

        await learner.commit(step.solution, when_ready=partial(inspect, f"{step.text} {step.task}"))
        await inspect(learner.attempt.progress.reached[0].text)


async def test_a_task_asks_once_before_its_try_is_spent_on_an_untouched_slider(still_app) -> None:
    task = find_lesson("exam-foundations-jam")
    async with begin_lesson(still_app, task, task.seed) as learner:
        await learner.press("enter", "enter")
        assert "You haven't set" in learner.read_screen()
        assert not learner.attempt.records
        await learner.press("enter")
        assert learner.attempt.is_missed


@pytest.mark.parametrize("name", ["your-first-payment", "free-token", "forks"])
@pytest.mark.usefixtures("third_edition")
async def test_enter_and_one_arrow_lead_to_an_outcome_of_every_step(name, still_app) -> None:
    async with begin_lesson(still_app, find_lesson(name)) as learner:
        attempt = learner.attempt
        progress = attempt.progress
        for number in range(1, len(attempt.lesson.step) + 1):
            for _ in range(MAX_PRESSES):
                if progress.attempt is None:
                    is_on_scale = isinstance(learner.figure.control, Drag) and not attempt.is_touched
                    await learner.press("right" if is_on_scale else "enter")
            assert progress.attempt is not None, learner.app.get_text()
            await learner.wait_for_outcome(number - 1)
            if progress.setback:
                await learner.press("enter")
                await learner.commit(progress.step.solution)
            await learner.press("enter")
        assert progress.is_done
