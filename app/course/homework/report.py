"""What a teacher gets for a class's hand-ins. The command line and the desk only lay it out.

A set has two numbers: its completed lessons, and the mark of its exam. If one of its saves is not judged, it has
neither. Each student's set has the lessons and points of the revision of the course in which they began it.
"""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final, NamedTuple

from app.base.storage.errors import MissingFile, StorageError
from app.course.catalogue import list_titles
from app.course.editions import MARKED_REVISIONS, find_present_revision
from app.course.first_choices import ChoiceCount, count_first_choices
from app.course.homework.class_list import ClassList
from app.course.homework.class_results import Decisions, compute_results
from app.course.homework.gradebook import CountColumn, MarkColumn
from app.course.homework.grading import NOT_JUDGED, HomeworkGrade
from app.course.homework.outcome import Outcome, compute_outcome
from app.course.homework.problems import Problem, group_by_student, name_work
from app.course.homework.submissions import Submission
from app.course.lesson import Lesson
from app.course.points import count_points
from app.course.sets import LessonSet, build_set, choose_begun, find_groups, list_revised
from app.run.csv_export import build_csv, make_harmless

GRADE_COLUMNS: Final = ("STUDENT", "LESSON", "STEPS", "RESULT", "FILE", "HELP", "REVIEW", "PERCENT")
SET_COLUMNS: Final = ("LESSONS COMPLETED", "EXAM", "REMARK")
"""They follow ``GRADE_COLUMNS``."""
TITLE_COLUMN: Final = "TITLE"
"""Ends each file's rows. Scripts go by the names in ``LESSON``, so those stay."""
TWICE: Final = "taken twice"
CHOICE_COLUMNS: Final = ("LESSON", "PART", "QUESTION", "STUDENTS", "OF", "VERDICT", "FIRST CHOICE", "NOTE")
MAX_TITLES: Final = 3
"""How many lessons the heading of a set's column names at most."""


class LessonChoices(NamedTuple):
    """What a class chose first in a lesson."""

    lesson: str
    title: str
    counts: list[ChoiceCount]


class Total(NamedTuple):
    """A student's result in a set."""

    grade: HomeworkGrade
    lesson_set: LessonSet
    """As the student has begun it."""
    outcome: Outcome | None = None
    """None while one of its saves is not judged."""
    exam_percent: float | None = None
    """None unless the student has begun an exam of the set."""
    has_lessons: bool = False
    """Whether the student has handed in any of its lessons. Who resits only the exam may have completed them all."""

    @property
    def mark(self) -> float | None:
        """The percentage for the gradebook. Lessons alone earn no mark in an exam, not even 0."""
        return self.exam_percent if _has_two_numbers(self.lesson_set) else self.grade.percent


class ClassReport(NamedTuple):
    """The results of a class."""

    grades: list[HomeworkGrade]
    """The grade of each student in each lesson, and of each file without a student."""
    totals: list[Total]
    columns: list[MarkColumn]
    """What goes into the gradebook: the totals, and the lessons that are marked on their own."""
    completed: CountColumn | None
    choices: list[LessonChoices]
    problems: list[Problem]
    lessons: list[Lesson]
    """The lessons of the sets, including those that only an earlier revision has."""


def check_submissions(submissions: Sequence[Submission]) -> None:
    """Raise StorageError or MissingFile if there is nothing to grade."""
    if any(submission.path for submission in submissions):
        return
    for submission in submissions:
        if not submission.is_other_file:
            raise StorageError(f"{submission.parts[-1]} is unreadable: {submission.problem}")
    raise MissingFile("There is no saved homework here. Its files end with .json.")


def build_report(
    submissions: Sequence[Submission],
    graded: Sequence[HomeworkGrade],
    class_list: ClassList | None,
    assigned: LessonSet | None,
    decisions: Decisions,
) -> ClassReport:
    """Return the results. Without ``assigned``, each lesson and each exam that was handed in has its own mark."""
    members = class_list.members if class_list else ()
    exams = dict.fromkeys(grade.exam for grade in graded if grade.exam)
    chosen = [assigned] if assigned else [build_set([exam]) for exam in exams]
    sets = [list_revised(lesson_set, {grade.revision for grade in graded}) for lesson_set in chosen]
    lessons = _list_expected(sets, graded)
    expected = [*lessons]
    grades, problems = compute_results(submissions, graded, members, decisions, expected, is_closed=bool(assigned))
    owed = {student: _list_owed(sets, own) for student, own in group_by_student(grades).items()}
    spared = {(student, name) for student in owed for name in expected if name not in owed[student]}
    grades = [grade for grade in grades if grade.result != "missing" or (grade.student, grade.lesson) not in spared]
    by_set = [[*_iter_totals(revised, grades)] for revised in sets if not revised[-1].is_single]
    totals = [total for own in by_set for total in own]
    accepted = [grade for grade in grades if grade.is_accepted]
    others = [grade for grade in accepted if grade.lesson not in owed[grade.student]]
    if assigned is None:
        alone = others
    else:
        alone = [grade for grade in accepted if grade.lesson in expected] if assigned.is_single else []
        for student, own in group_by_student(others).items():
            problems.append(
                Problem(f"{student} has also handed in {name_work(own)}, which is not part of this assignment")
            )
    listed = {member.label for member in members}
    counted = [grade for grade in accepted if grade.student in listed or not listed]
    problems += _note_editions(counted)
    columns = [*map(_build_set_column, filter(None, by_set)), *_iter_lesson_columns(alone)]
    choices = _count_choices(counted, expected)
    completed = _find_count_column(totals)
    return ClassReport(grades, totals, columns, completed, choices, problems, lessons=[*lessons.values()])


def _choose_own(revised: Sequence[LessonSet], own: Sequence[HomeworkGrade]) -> LessonSet:
    """Return the revision of a set that the student with these grades has begun."""
    return choose_begun(revised, {(grade.lesson, grade.revision) for grade in own if grade.is_accepted})


def _list_owed(sets: Sequence[Sequence[LessonSet]], own: Sequence[HomeworkGrade]) -> dict[str, Lesson]:
    """Return the lessons that the student with these grades owes, by name. ``sets`` has the revisions of each set."""
    return {lesson.name: lesson for revised in sets for lesson in _choose_own(revised, own).lessons}


def _list_expected(sets: Sequence[Sequence[LessonSet]], graded: Sequence[HomeworkGrade]) -> dict[str, Lesson]:
    """Return the lessons that any of the students owes, by name."""
    lessons: dict[str, Lesson] = {}
    for own in group_by_student(grade for grade in graded if grade.is_accepted).values():
        lessons |= _list_owed(sets, own)
    return lessons or _list_owed(sets, ())


# The mark of a set ----------------------------------------------------------------------------------------------------


def write_title(lesson_set: LessonSet) -> str:
    """Return the heading of a set's column in a gradebook."""
    groups = find_groups(lesson_set.revision)
    titles = {lesson.name: lesson.title for lesson in lesson_set.lessons}
    named = [groups[name].title if name in groups else titles[name] for name in lesson_set.names]
    return " + ".join(named) if len(named) <= MAX_TITLES else f"{named[0]} + {len(named) - 1} more"


def _iter_totals(revised: Sequence[LessonSet], grades: Sequence[HomeworkGrade]) -> Iterator[Total]:
    """Yield the result of each student who has an accepted save for one of a set's lessons."""
    name = ",".join(revised[-1].names)
    for student, accepted in group_by_student(grade for grade in grades if grade.is_accepted).items():
        begun = _choose_own(revised, accepted)
        names = {lesson.name for lesson in begun.lessons}
        own = [grade for grade in accepted if grade.lesson in names]
        total = HomeworkGrade(student, name, steps="", result=NOT_JUDGED, file="", title=write_title(begun))
        if unjudged := [grade.lesson for grade in own if grade.result == NOT_JUDGED]:
            yield Total(
                total._replace(reason=f"it includes {', '.join(unjudged)}, which has to be judged first"), begun
            )
        elif own:
            yield _add_up(total, own, begun)


def _add_up(total: HomeworkGrade, own: Sequence[HomeworkGrade], lesson_set: LessonSet) -> Total:
    done = {grade.lesson for grade in own if grade.result == "done"}
    percents = {grade.lesson: grade.percent or 0 for grade in own}
    points = {lesson.name: count_points(lesson) * percents.get(lesson.name, 0) / 100 for lesson in lesson_set.lessons}
    outcome = compute_outcome(lesson_set, done, points)
    exams = lesson_set._replace(lessons=tuple(lesson for lesson in lesson_set.lessons if lesson.is_exam))
    count = len(lesson_set.lessons)
    over = done | {grade.lesson for grade in own if grade.verdict == "wrong"}
    total = total._replace(
        result="done" if len(over) == count else "not done",
        steps=outcome.describe_points() if outcome.possible else outcome.describe_lessons(),
        percent=outcome.mark if outcome.possible else sum(percents.values()) / count,
        is_mark=bool(outcome.possible),
        is_twice=any(grade.is_twice for grade in own),
    )
    has_sat = any(lesson.name in percents for lesson in exams.lessons)
    exam_percent = compute_outcome(exams, done, points).mark if has_sat else None
    return Total(total, lesson_set, outcome, exam_percent, has_lessons=any(not grade.is_exam for grade in own))


def _note_editions(grades: Sequence[HomeworkGrade]) -> Iterator[Problem]:
    """Yield a line on each student who has done an earlier form of a lesson than their classmates."""
    latest: dict[str, tuple[int, int]] = {}
    for grade in grades:
        latest[grade.lesson] = max(grade.edition, latest.get(grade.lesson, grade.edition))
    for student, own in group_by_student(grade for grade in grades if grade.edition < latest[grade.lesson]).items():
        yield Problem(f"{student} has done {name_work(own)} as an earlier release had it, and is marked by its rules")


# The columns of the gradebook -----------------------------------------------------------------------------------------


def _iter_lesson_columns(grades: Sequence[HomeworkGrade]) -> Iterator[MarkColumn]:
    titles = {grade.lesson: grade.title for grade in reversed(grades)}
    known = list_titles() if grades else []
    for lesson in dict.fromkeys(grade.lesson for grade in grades):
        own = [grade for grade in grades if grade.lesson == lesson]
        others = (heading.title for heading in known if heading.name == lesson)
        percents = {grade.student: grade.percent for grade in own}
        is_mark = any(grade.is_mark for grade in own)
        yield MarkColumn((titles[lesson], lesson, *others), percents, is_mark=is_mark, name=lesson)


def _build_set_column(totals: Sequence[Total]) -> MarkColumn:
    """Return the column of one set. If that has both lessons and an exam, it is the exam's."""
    split = [total.lesson_set for total in totals if _has_two_numbers(total.lesson_set)]
    exams = [write_title(_gather_part(split[0], is_exam=True))] if split else []
    headings = (*exams, *(total.grade.title for total in totals), totals[0].grade.lesson, *_iter_former_titles(totals))
    is_mark = any(total.grade.is_mark for total in totals)
    return MarkColumn(headings, {total.grade.student: total.mark for total in totals}, is_mark=is_mark)


def _find_count_column(totals: Sequence[Total]) -> CountColumn | None:
    """Return the completed lessons, if the set has both lessons and an exam. Only an assigned one can."""
    split = [total for total in totals if _has_two_numbers(total.lesson_set)]
    if not split:
        return None
    lessons = _gather_part(split[0].lesson_set, is_exam=False)
    counts = {total.grade.student: total.outcome.completed for total in split if total.has_lessons and total.outcome}
    return CountColumn(f"Lessons completed in {write_title(lessons)}", counts, len(lessons.lessons))


def _iter_former_titles(totals: Sequence[Total]) -> Iterator[str]:
    """Yield the titles of a set whose lessons were a whole unit when they were begun, and no longer are."""
    for begun in {total.lesson_set.revision: total.lesson_set for total in totals}.values():
        gathered = gather_set(begun.lessons, begun.revision)
        if gathered.names != gather_set(begun.lessons, find_present_revision()).names:
            yield write_title(gathered)


def _has_two_numbers(lesson_set: LessonSet) -> bool:
    kinds = {lesson.is_exam for lesson in lesson_set.lessons}
    return len(kinds) > 1 and lesson_set.revision not in MARKED_REVISIONS


def _gather_part(lesson_set: LessonSet, *, is_exam: bool) -> LessonSet:
    """Return the exams of a set, or its other lessons."""
    return gather_set(tuple(lesson for lesson in lesson_set.lessons if lesson.is_exam == is_exam), lesson_set.revision)


def gather_set(lessons: tuple[Lesson, ...], revision: int) -> LessonSet:
    """Return the set of some lessons, in which a whole unit or exam goes by its name."""
    exams = {lesson.exam_name for lesson in lessons}
    known = find_groups(revision).items()
    groups = [(name, group.lessons) for name, group in known if group.revision == revision or name in exams]
    longest_first = sorted(groups, key=lambda group: -len(group[1]))
    left = tuple(lesson.name for lesson in lessons)
    names = []
    while left:
        whole = (group for group in longest_first if left[: len(group[1])] == group[1])
        name, members = next(whole, (left[0], left[:1]))
        names.append(name)
        left = left[len(members) :]
    return LessonSet(tuple(names), lessons, revision)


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


def format_percent(percent: float, decimals: int = 2) -> str:
    """Return a mark without needless zeros."""
    return f"{round(percent, decimals):g}"


def list_rows(report: ClassReport, *, is_for_file: bool) -> list[list[str]]:
    """Return the rows for ``GRADE_COLUMNS`` and ``SET_COLUMNS``. A file has reasons, and whole percentages."""
    rows = [_list_cells(grade, "", None, is_for_file) for grade in report.grades]
    for grade, _, outcome, exam_percent, _ in report.totals:
        completed = f"{outcome.completed} of {outcome.lessons}" if outcome and outcome.lessons else ""
        rows.append(_list_cells(grade, completed, exam_percent, is_for_file))
    return rows


def _list_cells(grade: HomeworkGrade, completed: str, exam_percent: float | None, is_for_file: bool) -> list[str]:
    result = grade.describe_result() if is_for_file else grade.result
    if grade.verdict == "wrong":
        result = grade.verdict
    decimals = 0 if is_for_file else 2
    numbers = grade.percent, exam_percent
    percent, exam = ("" if number is None else format_percent(number, decimals) for number in numbers)
    cells = [grade.student, grade.lesson, grade.steps, result, grade.file, grade.help, grade.review, percent]
    return [*cells, completed, exam, TWICE if grade.is_twice else ""]


def write_grades(report: ClassReport) -> str:
    """Return the results as CSV."""
    titles = {lesson.name: lesson.title for lesson in report.lessons}
    grades = (*report.grades, *(total.grade for total in report.totals))
    listed = zip(list_rows(report, is_for_file=True), grades, strict=True)
    rows = ([*cells, grade.title or titles.get(grade.lesson, "")] for cells, grade in listed)
    return _write_csv((*GRADE_COLUMNS, *SET_COLUMNS, TITLE_COLUMN), rows)


def write_choices(report: ClassReport) -> str:
    """Return the table of misconceptions as CSV."""
    rows = []
    for table in report.choices:
        for first, learners, answered in table.counts:
            question = [table.lesson, first.part, first.prompt]
            rows.append([*question, str(learners), str(answered), first.verdict, first.label, first.note, table.title])
    return _write_csv((*CHOICE_COLUMNS, TITLE_COLUMN), rows)


def _write_csv(columns: Sequence[str], rows: Iterable[Sequence[str]]) -> str:
    return build_csv(columns, [[*map(make_harmless, row)] for row in rows])
