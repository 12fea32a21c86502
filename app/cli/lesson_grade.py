"""What ``chainroom lesson grade`` does, prints and writes."""

from collections.abc import Iterator, Sequence
from contextlib import closing, suppress
from functools import partial
from itertools import groupby
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Final

import click
from click.core import ParameterSource

from app.base.storage.atomic import STANDARD_STREAM
from app.base.storage.errors import StorageError
from app.cli.base import note, print_table, print_text, show_progress
from app.cli.lesson_assign import recall_codes
from app.cli.lesson_questions import ask_about_marks, read_certain_list
from app.cli.lesson_results import Output, check_outputs, list_further_files, write_outputs
from app.cli.list_questions import can_ask
from app.course.homework.assignment import parse_code
from app.course.homework.class_list import ClassList
from app.course.homework.class_results import Decisions
from app.course.homework.codes import list_codes_by_lesson, list_present
from app.course.homework.gradebook import MarkedList, Target, name_marks_file
from app.course.homework.grading import HomeworkGrade, grade_submission
from app.course.homework.marking import Marking
from app.course.homework.questions import OpenQuestion
from app.course.homework.report import (
    GRADE_COLUMNS,
    SET_COLUMNS,
    ClassReport,
    check_submissions,
    list_rows,
    write_choices,
    write_grades,
)
from app.course.homework.roster import Roster
from app.course.homework.shell_words import drop_shell_signs, quote_text, quote_word
from app.course.homework.submissions import Submission, find_submissions, name_files
from app.course.homework.whole_set import parse_set, write_set
from app.views.lab.batches import iter_results
from chain.errors import InvalidInput
from chain.work import UNLIMITED

STEPS_PER_FILE: Final = 100


def grade(
    *,
    files: tuple[Path, ...],
    target: Path,
    students: Path | None,
    assigned: str | None,
    codes: tuple[str, ...],
    matches: tuple[str, ...],
    shows_choices: bool,
    marks: Path | None,
    column: str,
    points: float | None,
    budgets: int,
    encoding: str,
    force: bool,
) -> None:
    """Grade homework, and write the tables and the marks."""
    if students is None and (marks or column or points):
        raise click.UsageError("--marks, --column and --points need the class list. Add --class FILE")
    if shows_choices and STANDARD_STREAM in (str(target), str(marks)):
        raise click.UsageError("--misconceptions prints a table, so --csv and --marks need files")
    chosen = parse_set(assigned) if assigned else None
    is_asked = click.get_current_context().get_parameter_source("target") is ParameterSource.COMMANDLINE
    table_output = Output(target, "--csv FILE", is_named=is_asked) if str(marks) != STANDARD_STREAM else None
    choices_output = (
        Output(target.with_name("misconceptions.csv"), "--csv FOLDER/FILE", is_named=False) if shows_choices else None
    )
    marks_output = _place_marks(students, marks, target)
    check = partial(check_outputs, given=files, class_list=students, force=force)
    check([*filter(None, (table_output, choices_output, marks_output))])
    known = read_certain_list(students, encoding) if students else None
    for text in known.notes if known else ():
        note(text)
    named = {parse_code(code).partition("-")[0] for code in codes} - {""}
    saved = list_present(recall_codes())
    owners = _read_matches(matches, known)
    submissions, graded = grade_files(files, budgets)
    marking = Marking(
        submissions=submissions,
        graded=graded,
        class_list=known,
        chosen=chosen,
        decisions=Decisions(named, list_codes_by_lesson(saved), owners),
        target=Target(column, points) if marks_output else None,
        assignments=saved,
    )
    report, marked = _settle(marking, budgets)
    outputs = []
    if table_output:
        outputs.append(table_output._replace(content=write_grades(report).encode("utf-8-sig")))
    if choices_output:
        content = write_choices(report).encode("utf-8-sig") if report.choices else None
        outputs.append(choices_output._replace(content=content))
    if marks_output:
        outputs += _list_marks_outputs(marks_output, marked)
    check(outputs)
    if table_output and not table_output.is_stream:
        show_grades(report)
    if choices_output:
        show_choices(report)
    if marks_output and not marked.files:
        note(f"No student on the list has a mark, so {marks_output.path} was not written.")
    for text in marked.notes:
        note(text)
    write_outputs(outputs, force=force)


def _place_marks(students: Path | None, marks: Path | None, target: Path) -> Output | None:
    """Return where the marks go, if they are wanted."""
    if marks is not None:
        return Output(marks, "--marks FILE", is_named=True, may_be_list=True)
    if students is None or str(target) == STANDARD_STREAM:
        return None
    return Output(target.with_name(f"{students.stem}-marks{students.suffix or '.csv'}"), "--marks FILE", is_named=False)


def _list_marks_outputs(first: Output, marked: MarkedList) -> list[Output]:
    """Return the files with marks, and those of an earlier grading that have none now. Raises StorageError."""
    if first.is_stream and len(marked.files) > 1:
        raise StorageError("The columns have different students, so each needs its own file. Use --marks FILE")
    outputs = {}
    for number, file in enumerate(marked.files, 1):
        path = name_marks_file(first.path, number)
        label = f", with “{file.headings[0]}”" if len(marked.files) > 1 else ""
        outputs[path] = first._replace(path=path, content=file.content, label=label, may_be_list=marked.is_whole)
    for path in () if first.is_stream else (first.path, *list_further_files(first.path)):
        outputs.setdefault(path, first._replace(path=path, may_be_list=False))
    return [*outputs.values()]


def _settle(marking: Marking, budgets: int) -> tuple[ClassReport, MarkedList]:
    """Return the results and the marks, once a terminal has answered their questions. Raises ChainroomError."""
    marked = marking.compute()
    while can_ask() and (answered := ask_about_marks(marking, marked)):
        marking = answered
        marked = marking.compute()
    if marked.lesson_set and marked.recalled_code:
        names = quote_word(write_set(marked.lesson_set.names, marking.graded))
        note(f"The hand-ins have the code {marked.recalled_code}, so they are graded as with --set {names}")
    _note_problems(marked.report, marking.decisions, budgets)
    if marked.question:
        sentences = (str(marked.question), "Nothing was written", *_iter_options(marked.question, marking))
        raise StorageError(". ".join(sentences))
    return marked.report, marked.marks


def _iter_options(question: OpenQuestion, marking: Marking) -> Iterator[str]:
    """Yield a sentence on each option that answers a question."""
    if "set" in question.subjects:
        example = quote_word(write_set(question.candidates, marking.graded))
        yield f"Add --set with all that you assigned. If that is just what was handed in, add --set {example}"
    if "column" in question.subjects:
        options = " or ".join(f"--column {quote_text(heading)}" for heading in question.candidates)
        yield f"Add {options}. For a new column, give --column another heading"
    if "points" in question.subjects:
        has_points = marking.target and marking.target.points
        yield "Leave out --points, or correct the list" if has_points else "Add --points with the full mark"


def _read_matches(matches: Sequence[str], class_list: ClassList | None) -> dict[str, str]:
    """Return the student for each hand-in that ``--match`` names. Raises InvalidInput."""
    roster = Roster(class_list.members if class_list else ())
    students = {}
    for match in matches:
        hand_in, _, student = (part.strip() for part in match.rpartition("="))
        found = [member for member in roster.members if member.label == student] or roster.list_called(student)
        if not hand_in or len(found) != 1:
            raise InvalidInput("match", match, "NAME=STUDENT, with the name or ID of one student of the class list")
        students[hand_in] = found[0].label
    return students


def grade_files(files: tuple[Path, ...], budgets: int) -> tuple[list[Submission], list[HomeworkGrade]]:
    """Return what was handed in, and the grade of each. Raises ChainroomError."""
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
    return submissions, graded


def _note_problems(report: ClassReport, decided: Decisions, budgets: int) -> None:
    asked = {alias for problem in report.problems for alias in problem.aliases}
    for hand_in in decided.matches:
        if drop_shell_signs(hand_in) not in asked:
            note(f"--match has no effect on {hand_in}, since no hand-in of that name is in doubt")
    for text in (*(problem.text for problem in report.problems), *_iter_advice(report, decided, budgets)):
        note(text)


def _iter_advice(report: ClassReport, decided: Decisions, budgets: int) -> Iterator[str]:
    """Yield the options that do what the desk has buttons for."""
    matched = set(map(drop_shell_signs, decided.matches))
    undecided = [problem for problem in report.problems if problem.hand_in and matched.isdisjoint(problem.aliases)]
    if problem := min(undecided, key=lambda problem: bool(problem.student), default=None):
        option = f'--match "{drop_shell_signs(problem.hand_in)}=STUDENT"'
        yield f"To say whose work it is, add {option}, with a name or ID from the list"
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
    if not can_ask():
        return False
    for name in names:
        note(f"{name} needs far more computation than its events account for.")
    try:
        return click.confirm(
            "Continue without a limit? You can press Ctrl+C to stop and keep the other marks.", err=True
        )
    except click.Abort:
        return False


def show_grades(report: ClassReport) -> None:
    """Print the table of results."""
    rows = list_rows(report, is_for_file=False)
    columns = zip((*GRADE_COLUMNS, *SET_COLUMNS), *rows, strict=True)
    shown = [column for column in columns if column[0] in GRADE_COLUMNS or any(column[1:])]
    print_table([*zip(*shown, strict=True)])


def show_choices(report: ClassReport) -> None:
    """Print what the class chose first."""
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
