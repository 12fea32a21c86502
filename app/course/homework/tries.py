"""Several files of one student for one exam. A miss that any of them records stays.

A file that only goes on where another one stopped has the same seed and the same first answers. Any other is a second
try.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from app.course.points import compute_score
from app.course.progress import Progress
from app.course.records import digest_entries, find_first_answer, grade_review
from app.run.lesson_records import LessonRecord


class Answer(NamedTuple):
    """The first answer to a step or to the last question."""

    part: int
    """Its place among the parts that earn points."""
    entries: str
    """A digest of what was entered."""
    points: int | None
    """None while its outcome is open."""


class Try(NamedTuple):
    """What a save records of an exam."""

    seed: int
    parts: int
    answers: tuple[Answer, ...]


def read_try(progress: Progress, records: Sequence[LessonRecord], seed: int) -> Try:
    """Return the first answers in a run that has points."""
    parts = compute_score(progress, records).parts
    counted = [number for number, step in enumerate(progress.lesson.step, 1) if not step.practice]
    answers = []
    for index, number in enumerate(counted):
        first = find_first_answer(records, number)
        points = parts[index].points
        if first is not None or points:
            is_judged = points or (first is not None and first.verdict in ("wrong", "shown"))
            entries = digest_entries(first.fields) if first else ""
            answers.append(Answer(index, entries, points if is_judged else None))
    if (review := grade_review(progress.lesson, records)) in ("right", "wrong"):
        answers.append(Answer(len(counted), review, parts[-1].points))
    return Try(seed, len(parts), tuple(answers))


def _iter_parts(tries: Sequence[Try]) -> Iterator[list[Answer]]:
    """Yield all answers to each part that has any."""
    answers = [answer for one in tries for answer in one.answers]
    for part in {answer.part for answer in answers}:
        yield [answer for answer in answers if answer.part == part]


def is_taken_twice(tries: Sequence[Try]) -> bool:
    """Return whether some saves can't be states of one try."""
    if len({one.seed for one in tries if one.answers}) > 1:
        return True
    for answers in _iter_parts(tries):
        entries = {answer.entries for answer in answers}
        outcomes = {answer.points for answer in answers} - {None}
        if len(entries) > 1 or len(outcomes) > 1:
            return True
    return False


def compute_joint_percent(tries: Sequence[Try]) -> float:
    """Return the mark if the worst first answer to each part counts."""
    outcomes = ([answer.points for answer in answers if answer.points is not None] for answers in _iter_parts(tries))
    points = sum(min(judged, default=0) for judged in outcomes)
    return 100 * max(0, points) / max(1, *(one.parts for one in tries))
