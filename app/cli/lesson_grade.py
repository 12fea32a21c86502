"""The output of ``chainroom lesson grade``."""

import sys
from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from functools import partial
from itertools import groupby
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

import click

from app.base.storage.atomic import STANDARD_STREAM
from app.cli.base import note, print_table, print_text, show_progress
from app.cli.lesson_assign import recall_codes
from app.course.homework.assignment import parse_code
from app.course.homework.class_list import ClassList
from app.course.homework.class_results import Decisions
from app.course.homework.codes import find_code, list_codes_by_lesson
from app.course.homework.gradebook import MarkedList, NoFullMark, add_marks
from app.course.homework.grading import HomeworkGrade, grade_submission
from app.course.homework.report import (
    GRADE_COLUMNS,
    SET_COLUMNS,
    ClassReport,
    build_report,
    check_submissions,
    list_rows,
    write_choices,
    write_grades,
)
from app.course.homework.roster import Roster
from app.course.homework.submissions import Submission, find_submissions, name_files
from app.course.sets import LessonSet
from app.run.csv_export import write_csv
from app.views.lab.batches import iter_results
from chain.errors import InvalidInput
from chain.work import UNLIMITED

STEPS_PER_FILE: Final = 100


def read_decisions(
    codes: Sequence[str], matches: Sequence[str], class_list: ClassList | None, assigned: LessonSet | None
) -> Decisions:
    """Return what the options say, with the codes that this computer keeps. Raises ChainroomError."""
    named = {parse_code(code).partition("-")[0] for code in codes} - {""}
    kept = [] if named else recall_codes()
    if assigned and not named:
        named = {find_code(kept, assigned)} - {""}
    roster = Roster(class_list.members if class_list else ())
    students = {}
    for match in matches:
        hand_in, _, student = (part.strip() for part in match.rpartition("="))
        found = [member for member in roster.members if member.label == student] or roster.list_called(student)
        if not hand_in or len(found) != 1:
            raise InvalidInput("match", match, "NAME=STUDENT, with the name or ID of one student of the class list")
        students[hand_in] = found[0].label
    return Decisions(named, {} if assigned else list_codes_by_lesson(kept), students)


def grade_files(
    files: tuple[Path, ...], class_list: ClassList | None, assigned: LessonSet | None, budgets: int, decided: Decisions
) -> ClassReport:
    """Return the results, and print their problems."""
    with TemporaryDirectory() as scratch:
        submissions = find_submissions(files, Path(scratch))
        check_submissions(submissions)
        graded = _grade_all(submissions, budgets)
        waiting = [index for index, grade in enumerate(graded) if grade.may_go_on]
        names = name_files(submissions)
        if waiting and _ask_to_go_on([names[index] for index in waiting]):
            with suppress(KeyboardInterrupt):  # the other marks are not lost
                for index in waiting:
                    [graded[index]] = _grade_all([submissions[index]], UNLIMITED)
    report = build_report(submissions, graded, class_list, assigned, decided)
    asked = {name for problem in report.problems for name in (problem.hand_in, problem.alias)}
    for hand_in in decided.matches.keys() - asked:
        note(f"--match has no effect on {hand_in}, since no hand-in of that name is in doubt")
    for text in (*(problem.text for problem in report.problems), *_iter_advice(report, budgets)):
        note(text)
    return report


def _iter_advice(report: ClassReport, budgets: int) -> Iterator[str]:
    """Yield the options that do what the desk has buttons for."""
    if problem := next((problem for problem in report.problems if problem.hand_in), None):
        yield f'To say whose work it is, add --match "{problem.hand_in}=STUDENT", with a name or ID from the list'
    if problem := next((problem for problem in report.problems if problem.code), None):
        yield f"To mark that sitting instead, add --code {problem.code}"
    if any(grade.may_go_on for grade in report.grades):
        yield f"To grade it anyway, use a larger --budget, such as {100 * budgets}"


def _grade_all(submissions: Sequence[Submission], budgets: int) -> list[HomeworkGrade]:
    """Grade files, with a progress bar on a terminal that also moves during a long one."""
    graded: list[HomeworkGrade] = []
    work = partial(grade_submission, budgets=budgets)
    with show_progress("grading", STEPS_PER_FILE * len(submissions)) as advance:

        def report(share: float) -> None:
            advance(int(STEPS_PER_FILE * (len(graded) + share)))

        with closing(iter_results(submissions, work, work_here=partial(work, report=report))) as grades:
            for grade in grades:
                graded.append(grade)
                report(0)
    return graded


def _ask_to_go_on(names: Sequence[str]) -> bool:
    if not (sys.stdin.isatty() and sys.stderr.isatty()):
        return False
    for name in names:
        note(f"{name} needs far more computation than its events account for.")
    try:
        return click.confirm(
            "Continue without a limit? You can press Ctrl+C to stop and keep the other marks.", err=True
        )
    except click.Abort:
        return False


def mark_list(class_list: ClassList, report: ClassReport, title: str, points: float | None) -> MarkedList:
    """Return the class list with the marks. Raises StorageError."""
    try:
        return add_marks(class_list, report.columns, title, points)
    except NoFullMark as error:
        raise NoFullMark(f"{error} with --points") from None


def show_grades(report: ClassReport, target: Path, *, force: bool) -> None:
    """Print the table of results, and write it."""
    if str(target) == STANDARD_STREAM:
        write_csv(target, "\ufeff" + write_grades(report))
        return
    rows = list_rows(report, has_reasons=False)
    columns = zip((*GRADE_COLUMNS, *SET_COLUMNS), *rows, strict=True)
    shown = [column for column in columns if column[0] in GRADE_COLUMNS or any(column[1:])]
    print_table([*zip(*shown, strict=True)])
    _write_table(target, write_grades(report), "--csv FILE or --force", force=force)


def show_choices(report: ClassReport, target: Path, *, force: bool) -> None:
    """Print what the class chose first, and write it."""
    if not report.choices:
        note("No answers are recorded in these files.")
        return
    for table in report.choices:
        for part, group in groupby(table.counts, key=lambda count: count.choice.part):
            counts = list(group)
            print_text("")
            print_text(f"{table.lesson}, {part}: {counts[0].choice.prompt}")
            rows: list[tuple[str, ...]] = []
            shown = {""}
            for choice, learners, answered in counts:
                rows.append(("", f"{learners} of {answered}", choice.verdict, choice.label))
                if choice.note not in shown:  # a question has one note for all its wrong answers
                    rows.append(("", "", "", f"Note: {choice.note}"))
                    shown.add(choice.note)
            print_table(rows)
    _write_table(target, write_choices(report), "--force", force=force)


def _write_table(target: Path, table: str, remedy: str, *, force: bool) -> None:
    if target.exists() and not force:
        note(f"{target} already exists and was not changed. To write the table, use {remedy}.")
        return
    write_csv(target, table, overwrite=force)
    note(f"Written to {target}.")
