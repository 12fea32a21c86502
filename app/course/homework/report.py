"""What a teacher gets for a class's hand-ins. The command line and the desk only lay it out.

A set has one mark: the share of its exams' points or, without an exam, how much of its lessons is complete. If one of
its saves is not judged, it has no mark. Each student's set has the lessons and points of the revision of the course in
which they began it.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from app.base.storage.errors import MissingFile, StorageError
from app.course.first_choices import ChoiceCount, count_first_choices
from app.course.homework.class_list import ClassList
from app.course.homework.class_results import compute_results
from app.course.homework.grading import NOT_JUDGED, HomeworkGrade
from app.course.homework.submissions import NO_SAVE, Submission
from app.course.lesson import Lesson
from app.course.points import list_points
from app.course.sets import LessonSet, build_set, choose_begun, find_groups, list_revised
from app.run.csv_export import build_csv, make_harmless

GRADE_COLUMNS: Final = ("STUDENT", "LESSON", "STEPS", "RESULT", "FILE", "HELP", "REVIEW", "PERCENT")
CHOICE_COLUMNS: Final = ("LESSON", "PART", "QUESTION", "STUDENTS", "OF", "VERDICT", "FIRST CHOICE", "NOTE")
MAX_TITLES: Final = 3
"""How many lessons the heading of a set's column names at most."""


class LessonChoices(NamedTuple):
    """What a class chose first in a lesson."""

    lesson: str
    title: str
    counts: list[ChoiceCount]


class ClassReport(NamedTuple):
    """The results of a class."""

    grades: list[HomeworkGrade]
    """The grade of each student in each lesson, and of each file without a student."""
    totals: list[HomeworkGrade]
    """The mark of each student in each set."""
    marks: list[HomeworkGrade]
    """What goes into the gradebook: the totals, and the lessons that are marked on their own. Some may have no mark."""
    choices: list[LessonChoices]
    notes: list[str]
    lessons: list[Lesson]
    """The lessons of the sets, including those that only an earlier revision has."""


def check_submissions(submissions: Sequence[Submission]) -> None:
    """Raise StorageError or MissingFile if there is nothing to grade."""
    if any(submission.path for submission in submissions):
        return
    for submission in submissions:
        if submission.problem != NO_SAVE:
            raise StorageError(f"{submission.parts[-1]} is unreadable: {submission.problem}")
    raise MissingFile("There is no saved homework here. Its files end with .json.")


def build_report(
    submissions: Sequence[Submission],
    graded: Sequence[HomeworkGrade],
    class_list: ClassList | None,
    assigned: LessonSet | None,
) -> ClassReport:
    """Return the results. Without ``assigned``, each lesson and each exam that was handed in has its own mark."""
    listed = dict(zip(class_list.students, (row.cells for row in class_list.rows), strict=True)) if class_list else {}
    exams = dict.fromkeys(grade.exam for grade in graded if grade.exam)
    chosen = [assigned] if assigned else [build_set([exam]) for exam in exams]
    sets = [list_revised(lesson_set, {grade.revision for grade in graded}) for lesson_set in chosen]
    lessons = _list_expected(sets, graded)
    expected = [*lessons]
    grades, notes = compute_results(submissions, graded, listed, expected, is_closed=assigned is not None)
    owed = {student: _list_owed(sets, own) for student, own in _group_by_student(grades).items()}
    spared = {(student, name) for student in owed for name in expected if name not in owed[student]}
    grades = [grade for grade in grades if grade.result != "missing" or (grade.student, grade.lesson) not in spared]
    totals = [total for revised in sets if not revised[-1].is_single for total in _iter_totals(revised, grades)]
    accepted = [grade for grade in grades if grade.is_accepted]
    others = [grade for grade in accepted if grade.lesson not in owed[grade.student]]
    if assigned is None:
        marks = totals + others
    else:
        marks = [grade for grade in accepted if grade.lesson in expected] if assigned.is_single else totals
        notes += [f"{grade.file} doesn't count, since {grade.lesson} was not assigned" for grade in others]
    counted = [grade for grade in accepted if grade.student in listed or not listed]
    unmarked = (mark for mark in marks if mark.percent is None)
    notes += [f"{mark.student} gets no mark for {mark.lesson} until it is judged" for mark in unmarked]
    notes += _note_editions(counted)
    choices = _count_choices(counted, expected)
    return ClassReport(grades, totals, marks, choices, notes, lessons=[*lessons.values()])


def _group_by_student(grades: Iterable[HomeworkGrade]) -> dict[str, list[HomeworkGrade]]:
    by_student: dict[str, list[HomeworkGrade]] = {}
    for grade in grades:
        by_student.setdefault(grade.student, []).append(grade)
    return by_student


def _choose_own(revised: Sequence[LessonSet], own: Sequence[HomeworkGrade]) -> LessonSet:
    """Return the revision of a set that the student with these grades has begun."""
    return choose_begun(revised, {(grade.lesson, grade.revision) for grade in own if grade.is_accepted})


def _list_owed(sets: Sequence[Sequence[LessonSet]], own: Sequence[HomeworkGrade]) -> dict[str, Lesson]:
    """Return the lessons that the student with these grades owes, by name. ``sets`` has the revisions of each set."""
    return {lesson.name: lesson for revised in sets for lesson in _choose_own(revised, own).lessons}


def _list_expected(sets: Sequence[Sequence[LessonSet]], graded: Sequence[HomeworkGrade]) -> dict[str, Lesson]:
    """Return the lessons that any of the students owes, by name."""
    lessons: dict[str, Lesson] = {}
    for own in _group_by_student(grade for grade in graded if grade.is_accepted).values():
        lessons |= _list_owed(sets, own)
    return lessons or _list_owed(sets, ())


# The mark of a set ----------------------------------------------------------------------------------------------------


def write_title(lesson_set: LessonSet) -> str:
    """Return the heading of a set's column in a gradebook."""
    groups = find_groups(lesson_set.revision)
    titles = {lesson.name: lesson.title for lesson in lesson_set.lessons}
    named = [groups[name].title if name in groups else titles[name] for name in lesson_set.names]
    return " + ".join(named) if len(named) <= MAX_TITLES else f"{named[0]} + {len(named) - 1} more"


def _iter_totals(revised: Sequence[LessonSet], grades: Sequence[HomeworkGrade]) -> Iterator[HomeworkGrade]:
    """Yield the mark of each student who has an accepted save for one of a set's lessons."""
    lesson_set = revised[-1]
    for student, accepted in _group_by_student(grade for grade in grades if grade.is_accepted).items():
        begun = _choose_own(revised, accepted)
        title = write_title(begun)  # a gradebook may have its column already
        names = {lesson.name for lesson in begun.lessons}
        own = [grade for grade in accepted if grade.lesson in names]
        total = HomeworkGrade(student, ",".join(lesson_set.names), steps="", result=NOT_JUDGED, file="", title=title)
        if unjudged := [grade.lesson for grade in own if grade.result == NOT_JUDGED]:
            yield total._replace(reason=f"it includes {', '.join(unjudged)}, which has to be judged first")
        elif own:
            yield _add_up(total, own, begun)


def _add_up(total: HomeworkGrade, own: Sequence[HomeworkGrade], lesson_set: LessonSet) -> HomeworkGrade:
    count = len(lesson_set.lessons)
    done = sum(grade.result == "done" for grade in own)
    total = total._replace(result="done" if done == count else "not done")
    weights = list_points(lesson_set.lessons, lesson_set.revision)
    possible = sum(weights.values())
    if not possible:
        percent = sum(grade.percent or 0 for grade in own) / count
        return total._replace(steps=f"{done} of {count} lessons", percent=percent, is_mark=False)
    points = sum(weights.get(grade.lesson, 0) * (grade.percent or 0) / 100 for grade in own)
    return total._replace(steps=f"{round(points, 1):g} of {possible} points", percent=100 * points / possible)


def _note_editions(grades: Sequence[HomeworkGrade]) -> Iterator[str]:
    """Yield a note on each student who has done an earlier form of a lesson than their classmates."""
    latest: dict[str, tuple[int, int]] = {}
    for grade in grades:
        latest[grade.lesson] = max(grade.edition, latest.get(grade.lesson, grade.edition))
    for grade in grades:
        if grade.edition < latest[grade.lesson]:
            yield f"{grade.student} has done {grade.lesson} as an earlier release had it, and is marked by its rules"


# Misconceptions -------------------------------------------------------------------------------------------------------


def _count_choices(grades: Sequence[HomeworkGrade], order: Sequence[str]) -> list[LessonChoices]:
    """Return what the class chose first. Each form of a lesson is counted apart, since it has other questions."""
    groups: dict[tuple[str, tuple[int, int]], list[HomeworkGrade]] = {}
    for grade in grades:
        if grade.choices:
            groups.setdefault((grade.lesson, grade.edition), []).append(grade)
    tables = [
        LessonChoices(name, group[0].title, count_first_choices(choice for grade in group for choice in grade.choices))
        for (name, _), group in groups.items()
    ]
    return sorted(tables, key=lambda table: [*order, table.lesson].index(table.lesson))


# Tables ---------------------------------------------------------------------------------------------------------------


def list_cells(grade: HomeworkGrade, result: str) -> list[str]:
    """Return a row for ``GRADE_COLUMNS``."""
    percent = "" if grade.percent is None else f"{grade.percent:.0f}"
    return [grade.student, grade.lesson, grade.steps, result, grade.file, grade.help, grade.review, percent]


def write_grades(report: ClassReport) -> str:
    """Return the results as CSV."""
    grades = [*report.grades, *report.totals]
    return _write_csv(GRADE_COLUMNS, (list_cells(grade, grade.describe_result()) for grade in grades))


def write_choices(report: ClassReport) -> str:
    """Return the table of misconceptions as CSV."""
    rows = (
        [table.lesson, first.part, first.prompt, str(learners), str(answered), first.verdict, first.label, first.note]
        for table in report.choices
        for first, learners, answered in table.counts
    )
    return _write_csv(CHOICE_COLUMNS, rows)


def _write_csv(columns: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return build_csv(columns, [[*map(make_harmless, row)] for row in rows])
