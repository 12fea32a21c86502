"""From graded files to one result for each student and lesson.

A student's best save counts, so backups and second copies do no harm. One that is not judged may be the best, so only
the full mark takes its place. A copy of someone else's work counts against the student who has uploaded it, and never
against its author.
"""

import math
from collections.abc import Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from app.base.formatting import plural
from app.course.homework.grading import NOT_JUDGED, HomeworkGrade
from app.course.homework.roster import Roster
from app.course.homework.submissions import NO_SAVE, Submission, name_files
from app.course.students import split_name

UNJUDGED_RANK: Final = math.nextafter(100, 0)
"""Above every mark but the full one."""


class ClassResults(NamedTuple):
    """The rows of the table, and what the teacher should know."""

    grades: list[HomeworkGrade]
    notes: list[str]


def compute_results(
    submissions: Sequence[Submission],
    graded: Sequence[HomeworkGrade],
    listed: Mapping[str, Sequence[str]],
    expected: Sequence[str] = (),
    *,
    is_closed: bool = False,
) -> ClassResults:
    """Return the results. ``listed`` has the row of each student in the class list, if there is one.

    Students owe the ``expected`` lessons and, unless that list ``is_closed``, all that others have handed in.
    """
    grades = [grade._replace(file=name) for grade, name in zip(graded, name_files(submissions), strict=True)]
    accepted = [grade for grade in grades if grade.is_accepted]
    roster = Roster(listed or {grade.student: () for grade in accepted})
    handed_in = [] if is_closed else [grade.lesson for grade in accepted]
    lessons = [*dict.fromkeys((*expected, *handed_in))]
    notes: list[str] = []
    owned = list(_iter_owned(submissions, grades, roster, notes))
    owned = [grade._replace(lesson=_guess_lesson(grade, lessons)) for grade in owned]
    results = _choose_best(owned, lessons, notes)
    missing = _list_missing(results, lessons, [*listed])
    strangers = {grade.student: None for grade in results if grade.is_accepted and grade.student not in listed}
    if listed and strangers:
        notes.append(f"Not in the class list: {'; '.join(strangers)}")
    if missing and (nameless := sum(not grade.student for grade in results)):
        notes.append(f"{plural(nameless, 'file')} without a name may be from a student who is listed as missing")
    return ClassResults(results + missing, notes)


def _iter_owned(
    submissions: Sequence[Submission], grades: Sequence[HomeworkGrade], roster: Roster, notes: list[str]
) -> Iterator[HomeworkGrade]:
    """Yield each grade under the name of the student for whom it counts."""
    senders = [roster.find_sender(submission.parts) for submission in submissions]
    for submission, grade, sender in zip(submissions, grades, senders, strict=True):
        author = roster.find(grade.student) or grade.student
        mentioned = roster.find_mentioned(submission.parts)
        if not grade.is_accepted:
            student = sender or author or mentioned
            if student or submission.problem != NO_SAVE:
                yield grade._replace(student=student)
        elif sender in ("", author):
            if set(split_name(author)) != set(split_name(grade.student)):
                notes.append(f"{grade.file} was done as {grade.student}, and counts for {author}")
            yield grade._replace(student=author)
            if not sender and mentioned not in ("", author):
                yield _reject_copy(grade, mentioned)
        else:
            users = {user for user, other in zip(senders, grades, strict=True) if other.student == grade.student}
            if users == {sender} and _may_be_called(roster, sender, grade.student):
                notes.append(f"{grade.file} was done as {grade.student}, and counts for {sender}, who handed it in")
                yield grade._replace(student=sender)
            else:
                yield _reject_copy(grade, sender)


def _may_be_called(roster: Roster, student: str, name: str) -> bool:
    """Return whether a name may be a student's although it isn't listed so: a namesake's, or a part of their own."""
    namesakes = roster.list_namesakes(name)
    if namesakes:
        return student in namesakes
    return not set(split_name(student)).isdisjoint(split_name(name))


def _reject_copy(grade: HomeworkGrade, student: str) -> HomeworkGrade:
    reason = f"it is the homework of {grade.student}"
    return HomeworkGrade(student, grade.lesson, steps="", result="rejected", file=grade.file, reason=reason)


def _guess_lesson(grade: HomeworkGrade, lessons: Sequence[str]) -> str:
    """Return the lesson of a file, even of one that can't be read; empty if it is unknown."""
    if grade.lesson or not grade.student:
        return grade.lesson
    named = lessons if len(lessons) == 1 else [lesson for lesson in lessons if lesson in grade.file]
    return max(named, key=len, default="")


def _rank(grade: HomeworkGrade) -> tuple[float, int, bool, bool, int]:
    """Prefer more points, then a later state of the same run, then a save, then a name without “(1)” or “.bak”."""
    percent = -1 if grade.percent is None else grade.percent
    if grade.result == NOT_JUDGED:
        percent = UNJUDGED_RANK
    return percent, grade.completed, grade.review != "not answered", grade.reason != NO_SAVE, -len(grade.file)


def _choose_best(grades: Sequence[HomeworkGrade], lessons: Sequence[str], notes: list[str]) -> list[HomeworkGrade]:
    """Return the best file for each student and lesson, and all that have no student."""
    groups: dict[tuple[str, str], list[HomeworkGrade]] = {}
    for grade in grades:
        if grade.student:
            groups.setdefault((grade.student, grade.lesson), []).append(grade)
    results = []
    for (student, lesson), group in groups.items():
        best = max(group, key=_rank)
        if lesson or not lessons or any((student, name) not in groups for name in lessons):
            results.append(best)
            group.remove(best)
        saves = [grade for grade in group if grade.reason != NO_SAVE]
        unused = [f"{grade.file} ({grade.steps or grade.describe_result()})" for grade in saves]
        if unused:
            notes.append(f"Not used for {student}, who has another file: {'; '.join(unused)}")
    return results + [grade for grade in grades if not grade.student]


def _list_missing(
    grades: Sequence[HomeworkGrade], lessons: Sequence[str], students: Sequence[str]
) -> list[HomeworkGrade]:
    """Return an entry for each lesson that others have handed in, unless one of a student's files may be it."""
    handed_in = {(grade.student, grade.lesson) for grade in grades}
    return [
        HomeworkGrade(student=student, lesson=lesson, steps="", result="missing", file="")
        for lesson in lessons or [""]
        for student in students
        if handed_in.isdisjoint({(student, lesson), (student, "")})
    ]
