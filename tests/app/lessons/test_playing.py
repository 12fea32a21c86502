"""Lessons can be finished at 80×24 by following its printed hints, with the guard against double presses on."""

import pytest
from learner import begin_lesson

from app.lessons.catalogue import iter_lessons
from app.lessons.lesson import Lesson
from tests.app.lesson_files import choose_sample

LESSONS = choose_sample([lesson for lesson in iter_lessons() if lesson.part])


@pytest.mark.parametrize("lesson", LESSONS, ids=lambda lesson: lesson.name)
async def test_a_learner_finishes_the_lesson_by_its_hints(lesson: Lesson, still_app, monkeypatch) -> None:
    async with begin_lesson(still_app, monkeypatch, lesson) as learner:
        for _ in lesson.step:
            await learner.solve_step()
        review = learner.attempt.lesson.review
        assert "One question is left" in learner.read_column()
        await learner.press("E")
        await learner.choose(review.right_answer)
        assert "with hints" in learner.app.get_text()
        assert "You said" not in learner.app.get_text().partition(review.reveal[:20])[0]
        await learner.press("escape")
        assert "Complete: with hints" in learner.read_column()
