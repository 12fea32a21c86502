"""Plays what can be entered on all figures of a lesson."""

from collections.abc import Iterator

from app.course.lesson import Lesson
from app.course.solving import MAX_PLAYED, Survey, iter_solution, survey_figure


def iter_surveys(lesson: Lesson, limit: int = MAX_PLAYED) -> Iterator[Survey]:
    """Yield a survey for each step that has a figure. Raises FaultyLesson with the first problem."""
    for solved in iter_solution(lesson):
        if not solved.progress.is_done and solved.progress.step.figure:
            yield survey_figure(lesson, solved, limit)
