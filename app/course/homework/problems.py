"""What a teacher should look at after grading: one line for each problem, in terms of students and titles."""

from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from app.course.homework.grading import NOT_JUDGED, HomeworkGrade
from app.course.syllabus import list_tasks


class Problem(NamedTuple):
    """A line, and what the teacher can decide about it."""

    text: str
    hand_in: str = ""
    """The name of a hand-in whose student the teacher can choose."""
    student: str = ""
    """For whom that counts at present; empty for nobody in the list."""
    code: str = ""
    """A code that the teacher can count instead."""
    aliases: tuple[str, ...] = ()
    """All that ``--match`` may call the hand-in, such as “Alex Kim [2]”, without a shell's signs."""
    candidates: tuple[str, ...] = ()
    """The students between whom a personal link is disputed, until the teacher has decided."""


def name_work(grades: Iterable[HomeworkGrade]) -> str:
    """Return the titles of some lessons, in which the tasks of an exam are that exam."""
    tasks = list_tasks()
    titles = (tasks[grade.lesson].title if grade.exam else grade.title for grade in grades)
    return ", ".join(f"“{title}”" for title in dict.fromkeys(titles))


def group_by_student(grades: Iterable[HomeworkGrade]) -> dict[str, list[HomeworkGrade]]:
    """Return the grades of each student."""
    by_student: dict[str, list[HomeworkGrade]] = {}
    for grade in grades:
        by_student.setdefault(grade.student, []).append(grade)
    return by_student


def iter_bad_files(grades: Sequence[HomeworkGrade]) -> Iterator[Problem]:
    """Yield a line for each student and reason for which files have no mark. Only nameless files are named."""
    groups: dict[tuple[str, str], list[HomeworkGrade]] = {}
    for grade in grades:
        groups.setdefault((grade.student or grade.file, grade.describe_result()), []).append(grade)
    for (_, result), group in groups.items():
        first = group[0]
        if not first.student:
            yield Problem(f"{first.file} names no student, and is {result}")
        elif first.result == NOT_JUDGED:
            yield Problem(f"{first.student} gets no mark while {name_work(group)} is {result}")
        else:
            yield Problem(f"A file for {first.student} is {result}")
