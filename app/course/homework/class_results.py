"""From graded files to one result for each student and lesson.

A student's best save counts, so backups and second copies do no harm. One that is not judged may be the best, so only
the full mark takes its place. In an exam, a miss stays (tries.py). It counts only with the assignment's code.
"""

import math
from collections.abc import Iterator, Mapping, Sequence, Set
from typing import Final, NamedTuple

from app.base.text import clean
from app.course.homework.assignment import CODE
from app.course.homework.codes import NO_CODE
from app.course.homework.grading import NOT_JUDGED, HomeworkGrade
from app.course.homework.members import Member
from app.course.homework.owners import Owned, find_owners
from app.course.homework.problems import Problem, group_by_student, iter_bad_files, name_work
from app.course.homework.submissions import Submission, name_files
from app.course.homework.tries import compute_joint_percent, is_taken_twice

UNJUDGED_RANK: Final = math.nextafter(100, 0)
"""Above every mark but the full one."""
MAX_CODE_LETTERS: Final = 32


class Decisions(NamedTuple):
    """What the teacher has settled about the hand-ins."""

    codes: Set[str] = frozenset()
    """The codes that count. Without any, it is those that are ``kept``, or else the one that most students have."""
    kept: Mapping[str, Set[str]] = {}
    """The codes of earlier assignments, by lesson."""
    matches: Mapping[str, str] = {}
    """The student for each ``Problem.hand_in``."""


class ClassResults(NamedTuple):
    """The rows of the table, and what the teacher should know."""

    grades: list[HomeworkGrade]
    problems: list[Problem]


def compute_results(
    submissions: Sequence[Submission],
    graded: Sequence[HomeworkGrade],
    members: Sequence[Member],
    decisions: Decisions,
    expected: Sequence[str] = (),
    *,
    is_closed: bool = False,
) -> ClassResults:
    """Return the results. ``members`` is the class list, if there is one.

    Students owe the ``expected`` lessons and, unless that list ``is_closed``, all that others have handed in.
    """
    names = name_files(submissions)
    grades = [grade._replace(file=names[index], submission=index) for index, grade in enumerate(graded)]
    handed_in = [] if is_closed else [grade.lesson for grade in grades if grade.is_accepted]
    lessons = [*dict.fromkeys((*expected, *handed_in))]
    owned = find_owners(submissions, grades, members, decisions.matches)
    owned = [entry for entry in owned if entry.grade.student or not entry.grade.is_other_file]
    for together in [lessons] if is_closed else _group_by_exam(grades):
        owned = _check_codes(owned, together, decisions)
    counted = [grade._replace(lesson=_guess_lesson(grade, lessons)) for grade, _ in owned]
    results = _choose_best(counted, lessons)
    bad = [grade for grade, (_, problem) in zip(counted, owned, strict=True) if _is_bad(grade, problem, results)]
    problems = [*dict.fromkeys(problem for _, problem in owned if problem), *iter_bad_files(bad), *_iter_twice(results)]
    missing = _list_missing(results, lessons, [member.label for member in members])
    return ClassResults(results + missing, problems)


def _is_bad(grade: HomeworkGrade, problem: Problem | None, results: Sequence[HomeworkGrade]) -> bool:
    """Return whether a file needs a line of its own. A photo beside the homework doesn't."""
    if grade.result == NOT_JUDGED or grade.is_other_file:
        return grade in results
    return bool(grade.reason) and problem is None and not grade.is_withheld


def _iter_twice(results: Sequence[HomeworkGrade]) -> Iterator[Problem]:
    for student, own in group_by_student(grade for grade in results if grade.is_twice).items():
        yield Problem(f"{student} has taken {name_work(own)} twice. What was missed in either try stays missed")


# Codes ----------------------------------------------------------------------------------------------------------------


def _group_by_exam(grades: Sequence[HomeworkGrade]) -> list[list[str]]:
    """Return the lessons that have been handed in, each on its own, but the tasks of an exam together."""
    groups: dict[str, list[str]] = {}
    for grade in grades:
        if grade.is_accepted:
            groups.setdefault(grade.exam or grade.lesson, []).append(grade.lesson)
    return [*groups.values()]


def _get_code(grade: HomeworkGrade) -> str:
    return clean(grade.author.code, MAX_CODE_LETTERS) or NO_CODE


def _find_usual_code(grades: Sequence[HomeworkGrade]) -> set[str]:
    """Return the code that most students have; nothing if two are equally common.

    Work without a code votes only in an exam that could have had one. The rest may be from an earlier link.
    """
    students: dict[str, set[str]] = {}
    for grade in grades:
        if grade.author.code or (grade.is_exam and not grade.is_before_codes):
            students.setdefault(_get_code(grade), set()).add(grade.student)
    most = max(map(len, students.values()), default=0)
    leading = {code for code, having in students.items() if len(having) == most}
    coded = leading - {NO_CODE}
    return set() if len(coded) > 1 else coded or {NO_CODE}


def _check_codes(owned: Sequence[Owned], lessons: Sequence[str], decisions: Decisions) -> list[Owned]:
    """Return the files, of which those for the exams of one assignment count only with its code. Lessons always count.

    An exam from before there were codes counts, unless its student has taken it again with the code.
    """
    grades = {index: grade for index, (grade, _) in enumerate(owned) if grade.is_accepted and grade.lesson in lessons}
    kept = {code for lesson in lessons for code in decisions.kept.get(lesson, ())}
    wanted = decisions.codes or kept or _find_usual_code([*grades.values()])
    with_code = {grade.student for grade in grades.values() if grade.is_exam and _get_code(grade) in wanted}
    groups: dict[tuple[str, bool], list[int]] = {}
    for index, grade in grades.items():
        if _get_code(grade) not in wanted:
            is_spared = not grade.is_exam or (grade.is_before_codes and grade.student not in with_code)
            groups.setdefault((_get_code(grade), is_spared), []).append(index)
    checked = list(owned)
    for (code, is_spared), group in groups.items():
        students = "; ".join(dict.fromkeys(grades[index].student for index in group))
        reason = _explain_code(code, wanted)
        work = "Work from an old link without a code" if code == NO_CODE else f"Work on lessons with the code {code}"
        remark = Problem(f"{work} still counts. It is from {students}")
        offered = code if CODE.fullmatch(code) else ""  # a student may have written anything into the file
        refusal = Problem(f"Some work doesn't count: {reason}. It is from {students}", code=offered)
        for index in group:
            grade, problem = owned[index]
            refused = Owned(grade.refuse("not counted", reason), refusal)
            checked[index] = Owned(grade, problem or remark) if is_spared else refused
    return checked


def _explain_code(code: str, wanted: Set[str]) -> str:
    done = "it was done without a code" if code == NO_CODE else f"it was done with the code {code}"
    if not wanted:
        return f"{done}, and as many students have another"
    return f"{done}, and this assignment has {' or '.join(sorted(wanted))}"


# One file for each student and lesson ---------------------------------------------------------------------------------


def _guess_lesson(grade: HomeworkGrade, lessons: Sequence[str]) -> str:
    """Return the lesson of a file, even of one that can't be read; empty if it is unknown."""
    if grade.lesson or not grade.student:
        return grade.lesson
    named = lessons if len(lessons) == 1 else [lesson for lesson in lessons if lesson in grade.file]
    return max(named, key=len, default="")


def _rank(grade: HomeworkGrade) -> tuple[float, int, int, bool, bool, int]:
    """Prefer more points, then a later state of the same run, then a save, then a name without “(1)” or “.bak”."""
    percent = -1 if grade.percent is None else grade.percent
    if grade.result == NOT_JUDGED:
        percent = UNJUDGED_RANK
    is_reviewed = grade.review != "not answered"
    return percent, grade.completed, len(grade.choices), is_reviewed, not grade.is_other_file, -len(grade.file)


def _choose(group: Sequence[HomeworkGrade]) -> HomeworkGrade:
    """Return the file that counts among those of one student for one lesson."""
    best = max(group, key=_rank)
    tries = [grade.exam_try for grade in group if grade.exam_try]
    if not tries or best.percent is None:
        return best
    percent = compute_joint_percent(tries)
    alike = [grade for grade in group if grade.percent == percent]
    return max(alike, key=_rank, default=best)._replace(percent=percent, is_twice=is_taken_twice(tries))


def _choose_best(grades: Sequence[HomeworkGrade], lessons: Sequence[str]) -> list[HomeworkGrade]:
    """Return one file for each student and lesson, and all that have no student."""
    groups: dict[tuple[str, str], list[HomeworkGrade]] = {}
    for grade in grades:
        if grade.student:
            groups.setdefault((grade.student, grade.lesson), []).append(grade)
    results = [
        _choose(group)
        for (student, lesson), group in groups.items()
        if lesson or not lessons or any((student, name) not in groups for name in lessons)
    ]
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
