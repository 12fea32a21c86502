"""Which lessons one grade stands for, if the teacher hasn't said. The hand-ins alone may show only a part of them."""

from collections.abc import Callable, Iterable, Sequence, Set
from contextlib import suppress
from functools import partial

from app.course.catalogue import SUFFIX, find_known_lesson, list_headings
from app.course.homework.codes import KeptCode
from app.course.homework.grading import HomeworkGrade
from app.course.homework.questions import OpenQuestion
from app.course.homework.report import gather_set
from app.course.lesson import Lesson
from app.course.sets import LessonSet, build_set
from app.course.syllabus import list_exams
from chain.errors import ChainroomError


def recall_set(
    graded: Sequence[HomeworkGrade], assignments: Sequence[KeptCode], find: Callable[[str], Lesson], named: Set[str]
) -> tuple[LessonSet, str] | None:
    """Return the assigned set whose code the hand-ins have, and that code. Raises OpenQuestion.

    Of its sittings, it is the one whose code the teacher has ``named``, or else the last in ``assignments``.
    Return None if nothing suggests a set: the work has no code, and is on one lesson or exam that no set here has.
    """
    grades = [grade for grade in graded if grade.is_accepted]
    fitting = [assigned for assigned in assignments if _fits(assigned, grades)]
    fitting = [assigned for assigned in fitting if assigned.code in named] or fitting
    if len({assigned.lessons for assigned in fitting}) == 1:
        with suppress(ChainroomError):  # a lesson of the teacher's own is gone
            return _build_set(fitting[-1].lessons, partial(_find_handed_in, grades, find)), fitting[-1].code
    names = [*dict.fromkeys(grade.exam or grade.lesson for grade in grades)]
    lessons = {grade.lesson for grade in grades}
    may_be_part = any(_is_more(assigned.lessons, grades) for assigned in assignments if assigned.lessons & lessons)
    codes = {grade.author.code for grade in grades} - {""}
    if not (codes or may_be_part or len(names) > 1):
        return None
    reason = "the codes of the hand-ins don't tell" if codes else "the hand-ins have no code that tells"
    cause = f"There is one column for the whole homework, and {reason} which lessons were assigned"
    raise OpenQuestion(cause, "set", candidates=names)


def parse_set(names: str) -> LessonSet:
    """Return the set that a value of ``--set`` names. Raises ChainroomError."""
    return build_set([name.strip() for name in names.split(",")])


def write_set(names: Sequence[str], graded: Sequence[HomeworkGrade]) -> str:
    """Return the value of ``--set``. A lesson that was assigned from a file is given as that file."""
    from_files = {grade.lesson for grade in graded if grade.fingerprint}
    return ",".join(name + SUFFIX if name in from_files else name for name in names)


def _list_students(grades: Iterable[HomeworkGrade], code: str) -> set[str]:
    return {grade.student for grade in grades if grade.author.code == code}


def _fits(assigned: KeptCode, grades: Sequence[HomeworkGrade]) -> bool:
    """Return whether a set has all work with its code. A stray file with that code doesn't outvote the others."""
    coded = {grade.lesson for grade in grades if grade.author.code == assigned.code}
    others = {grade.student for grade in grades if grade.lesson not in assigned.lessons}
    return bool(coded) and coded <= assigned.lessons and len(_list_students(grades, assigned.code)) >= len(others)


def _is_more(lessons: Set[str], grades: Sequence[HomeworkGrade]) -> bool:
    """Return whether some lessons include one that is neither handed in, nor a task of an exam that is."""
    exams = [exam for name, exam in list_exams().items() if any(grade.exam == name for grade in grades)]
    return bool(lessons - {grade.lesson for grade in grades} - {task for exam in exams for task in exam.task_names})


def _find_handed_in(grades: Sequence[HomeworkGrade], find: Callable[[str], Lesson], name: str) -> Lesson:
    """Return a lesson. No name finds one that was assigned from a file, but its hand-ins tell which text it had."""
    fingerprints = {grade.fingerprint for grade in grades if grade.lesson == name}
    if len(fingerprints) == 1 and "" not in fingerprints:
        return find_known_lesson(name, fingerprints.pop())
    return find(name)


def _build_set(names: Set[str], find: Callable[[str], Lesson]) -> LessonSet:
    """Return a set in the order of the course, since only which lessons it has is kept with a code."""
    tasks = (task for exam in list_exams().values() for task in exam.task_names)
    order = dict.fromkeys((*(heading.name for heading in list_headings()), *tasks, *sorted(names)))
    listed = build_set([name for name in order if name in names], find)
    return build_set(gather_set(listed.lessons, listed.revision).names, find)
