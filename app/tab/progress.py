"""Says which progress in the course some saves hold, in the words of the map."""

from collections.abc import Collection, Sequence
from contextlib import suppress
from typing import Final

from app.base.formatting import join_names, plural
from app.course.catalogue import find_listed_lesson
from app.course.history import SavedAttempt
from app.course.students import read_student
from app.course.syllabus import list_exams
from app.web.history import read_progress
from chain.errors import ChainroomError

MAX_NAMED: Final = 3
"""More are only counted."""


def describe_progress(attempts: Sequence[SavedAttempt]) -> str:
    """Return a phrase such as ``53 finished lessons, 1 begun exam (“Design”)``; empty if there is no progress."""
    finished, begun = read_progress([attempt for attempt in attempts if not attempt.student])
    exams = list_exams().keys()
    groups = {
        "finished lesson": finished.keys() - exams,
        "begun lesson": begun - exams,
        "finished exam": finished.keys() & exams,
        "begun exam": begun & exams,
    }
    parts = [_describe_group(noun, names) for noun, names in groups.items() if names]
    students = sorted({read_student(attempt.student).name for attempt in attempts if attempt.student})
    if students:
        parts.append(f"the homework of {join_names(students)}")
    return ", ".join(parts)


def _describe_group(noun: str, names: Collection[str]) -> str:
    count = plural(len(names), noun)
    if len(names) > MAX_NAMED:
        return count
    return f"{count} ({', '.join(f'“{_find_title(name)}”' for name in sorted(names))})"


def _find_title(name: str) -> str:
    if name in list_exams():
        return list_exams()[name].title
    with suppress(ChainroomError):  # the file of a teacher's own lesson may be missing
        return find_listed_lesson(name).title
    return name
