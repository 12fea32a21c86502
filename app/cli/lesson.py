"""``chainroom lesson``: lessons for students, their teachers and authors."""

import os
from functools import partial
from pathlib import Path
from typing import Any

import click

from app.cli.base import (
    TargetFile,
    ascii_option,
    encoding_option,
    force_option,
    json_option,
    note,
    open_saves,
    print_result,
    saves_option,
    seed_option,
)
from app.cli.completion import offer
from app.cli.root import cli

code_option = click.option("--code", default="", help="Assignment code [default: the code saved for NAMES].")
resit_option = click.option(
    "--resit", "is_resit", is_flag=True, help="Create a new code, so that the questions use new numbers."
)


@cli.group("lesson")
@saves_option
def lesson() -> None:
    """Take, teach and write lessons."""


@lesson.command("list", short_help="List the lessons.")
@click.option("--units", "lists_units", is_flag=True, help="List the names that refer to groups of lessons.")
@json_option
def list_lessons(lists_units: bool, as_json: bool) -> None:
    """List the lessons of the course, then your own."""
    from app.course.catalogue import find_lessons, list_headings

    if lists_units:
        _list_groups(as_json)
        return
    problems: list[str] = []
    lessons = list_headings(problems.append)
    files = find_lessons()
    fields = [
        {
            "name": lesson.name,
            "number": lesson.number,
            "title": lesson.title,
            "idea": lesson.idea,
            "unit": lesson.part,
            "kind": lesson.kind,
            "path": str(files[lesson.name]),
        }
        for lesson in lessons
    ]
    rows = [
        (str(lesson.number) if lesson.number is not None else "", lesson.name, lesson.title, lesson.idea)
        for lesson in lessons
    ]
    print_result(as_json, fields, [("", "NAME", "TITLE", "IDEA"), *rows])
    for problem in problems:
        note(problem)


def _list_groups(as_json: bool) -> None:
    from app.course.sets import list_groups

    groups = list_groups()
    fields = [{"name": name, "title": group.title, "lessons": group.lessons} for name, group in groups.items()]
    print_result(as_json, fields, [("NAME", "TITLE"), *((name, group.title) for name, group in groups.items())])


@lesson.command("start", short_help="Start a lesson, or several.")
@click.argument("names", nargs=-1, required=True, shell_complete=offer("lesson"))
@click.option("--student", default="", help="Do the lessons as homework, with a seed derived from this name or ID.")
@click.option("--code", default="", help="The homework code, if you don't have a link.")
@seed_option
@saves_option
@ascii_option
def start_lesson(names: tuple[str, ...], student: str, code: str, seed: int | None) -> None:
    """Start the lessons NAMES, those in files, or those of a homework link.

    A name can also be unit-NAME, exam-NAME or short-path. Homework and lists of lessons resume where you left off.
    """
    from app.cli.lesson_assign import ask_for_name
    from app.cli.root import open_interface
    from app.cli.waiting import wait_or_ask
    from app.course.catalogue import trust_lesson
    from app.course.history import read_attempts
    from app.course.homework.assignment import Assignment, parse_code, parse_student
    from app.course.homework.links import add_student, find_class_code, read_set
    from app.course.saving import resume_lesson
    from app.course.sets import build_set, describe_set, remember_set, resume_set
    from app.run.sharing import is_link, write_line

    code = parse_code(code)
    if len(names) == 1 and is_link(names[0]) and not os.path.isfile(names[0]):
        fragment = names[0].strip().partition("#")[2]
        if code := find_class_code(fragment):
            fragment = add_student(fragment, student.strip() or ask_for_name(code))
        chosen, student = read_set(fragment)
    else:
        chosen = build_set(names)
        student = parse_student(student.strip() or ask_for_name(code), code) if code else parse_student(student)
    if chosen.is_single and not student:
        [only] = chosen.lessons
        start = wait_or_ask(partial(Assignment(only).prepare_start, seed), partial(trust_lesson, only))
        open_interface(write_line(start, start.now_us))
        return
    if seed is not None and not student:
        raise click.UsageError("--seed can only be used with a single lesson")
    saves = open_saves()
    remember_set(chosen, student)
    attempts = read_attempts(saves)
    chosen = resume_set(chosen, attempts, student)
    waiting = describe_set(chosen, attempts, student).next
    first = next((lesson for lesson in chosen.lessons if waiting and lesson.name == waiting.name), chosen.lessons[-1])
    line = None
    if not resume_lesson(saves, first, student):
        prepare = partial(Assignment(first, student).prepare_next_start, read_attempts(saves))
        start = wait_or_ask(prepare, partial(trust_lesson, first))
        line = write_line(start, start.now_us)
    open_interface(line, first_page=() if chosen.is_single else ("course.set_list:show_set", chosen, student))


@lesson.command("check", short_help="Test a lesson file.")
@click.argument("file", shell_complete=offer("lesson"))
@click.option(
    "--seeds",
    default=20,
    show_default=True,
    type=click.IntRange(1, 1000),
    help="Number of seeds to test.",
)
@click.option("--outcomes", "lists_outcomes", is_flag=True, help="Print the outcome of each value that was tried.")
def check_lesson(file: str, seeds: int, lists_outcomes: bool) -> None:
    """Test the lesson in FILE, or the one with this name. Exit with 1 if it is faulty.

    On each seed, its solution must pass, its wrong solutions and doing nothing must fail, and its claims must hold.
    Each value that it tries on a figure must succeed or end in a setback. Of long sliders, texts and figures with very
    many values, it tries only a sample, and says so.
    """
    from app.cli.lesson_check import check
    from app.course.catalogue import find_lesson, find_own_file, is_known
    from app.course.public import list_internal

    lesson = find_lesson(file, is_checked=True)
    if find_own_file(lesson) or not is_known(file):
        for internal in list_internal(lesson):
            note(f"It uses {internal}, which is internal to the course: it is not in the manual, and may change.")
    check(lesson, seeds, lists_outcomes=lists_outcomes)


@lesson.command("draft", short_help="Draft a lesson from a saved run with bookmarks.")
@click.argument("save", shell_complete=offer("save"))
@click.option("--with-notes", is_flag=True, help="Include your speaker notes, which students can then read.")
def draft_lesson(save: str, with_notes: bool) -> None:
    """Draft a lesson from SAVE, a run with a bookmark at the start of each step."""
    from app.base.storage.atomic import SHARED_MODE, make_directory, write_new
    from app.base.storage.installation import name_command
    from app.cli.run import reopen
    from app.course.catalogue import get_own
    from app.course.draft import write_draft
    from app.timeline.slides import describe_notes, name_notes

    path = get_own() / f"{Path(save).stem}-draft.toml"
    replay = reopen(save)
    text = write_draft(replay, Path(save).stem, with_notes=with_notes)
    make_directory(path.parent)
    write_new(path, text.encode(), mode=SHARED_MODE)
    if notes := name_notes(replay.document.bookmarks):
        left_out = f"Left out: {notes}. For a draft with notes, delete this one, and draft again with --with-notes."
        note(describe_notes(replay.document.bookmarks) if with_notes else left_out)
    note(f"Written to {path}. To play it, run: {name_command('lesson', 'start', path.stem)}")


@lesson.command("assign", short_help="Assign lessons using one link for the class or one per student.")
@click.argument("names", nargs=-1, required=True, shell_complete=offer("lesson"))
@click.option(
    "--class",
    "students",
    type=click.Path(path_type=Path),
    help="Class list, such as a CSV file [default: one link for the whole class].",
)
@click.option(
    "--site",
    metavar="URL",
    help="Address of the published browser version, for links [default: CHAINROOM_SITE].",
)
@click.option("--csv", "target", type=TargetFile(), help="Output file for the class list with links added.")
@code_option
@resit_option
@click.option(
    "--closes",
    default="",
    metavar="TIME",
    help='When an exam\'s results open, such as "2030-06-28 14:00" [default: the saved time, or in a week].',
)
@click.option("--yes", is_flag=True, help="Accept the reading of a class list with doubtful lines or headings.")
@encoding_option
@force_option
@json_option
def assign_lesson(**options: Any) -> None:
    """Print each student's link or command for the lessons NAMES. For a single lesson, also print their seed.

    Lessons are assigned in the order given. A name can also be unit-NAME, exam-NAME or short-path (see "lesson list
    --units"). The assignment's code is saved, so the same lessons get the same links until you ask for a resit.
    Once an exam's results are open, you have to choose between --resit and --code.
    """
    from app.cli.lesson_assign import assign

    assign(**options)


@lesson.command("scorm", short_help="Write a SCORM package of lessons for a learning platform.")
@click.argument("names", nargs=-1, required=True, shell_complete=offer("lesson"))
@click.option("--site", metavar="URL", help="Address of the browser version [default: CHAINROOM_SITE].")
@click.option("--out", "target", type=TargetFile(), help="File for the package [default: NAME-scorm.zip].")
@code_option
@resit_option
@force_option
def write_scorm(
    names: tuple[str, ...], site: str | None, target: Path | None, code: str, is_resit: bool, force: bool
) -> None:
    """Write a SCORM 1.2 package of the lessons, units or exams NAMES, for Moodle and other learning platforms.

    The package embeds the browser version, resumes on any device, and reports a score. That score is not verified.
    """
    from app.base.storage.paths import get_site
    from app.cli.lesson_assign import choose_package_code, remember_code, write_list
    from app.course.sets import build_set
    from app.web.scorm import build_package

    chosen = build_set(names)
    kept = choose_package_code(chosen, code, is_resit)
    address = site or get_site()
    if not address:
        raise click.UsageError("The package shows the browser version. Specify its address with --site URL")
    package = build_package(address, chosen, kept.code)
    write_list(target or Path(package.file_name), package.content, force)
    remember_code(kept)
    if not address.strip().lower().startswith("https:"):
        note("A platform that uses HTTPS cannot show this address. For students, publish the site over HTTPS.")
    note("The score is reported by the student's browser, and is not verified.")


@lesson.command("grade", short_help="Grade saved homework.")
@click.argument("files", nargs=-1, required=True, type=click.Path(path_type=Path))
@click.option("--csv", "target", default="grades.csv", type=TargetFile(), help="File for the table.")
@click.option(
    "--class",
    "students",
    type=click.Path(path_type=Path),
    help="Class list, used to report missing homework and fill in marks.",
)
@click.option(
    "--set",
    "assigned",
    metavar="NAMES",
    help="The lessons that were assigned together, such as forks,fees. They share one result "
    "[default: one each; for a single column, the saved set whose code the hand-ins have].",
)
@click.option(
    "--code",
    "codes",
    multiple=True,
    help='Mark only exams taken with this code, or "none" [default: the saved code, or else the most common one].',
)
@click.option(
    "--match", "matches", multiple=True, metavar="NAME=STUDENT", help="Credit the unidentified hand-in NAME to STUDENT."
)
@click.option(
    "--misconceptions",
    "shows_choices",
    is_flag=True,
    help="Also print and save a summary of the students' first answers.",
)
@click.option("--marks", type=TargetFile(), help="File for the class list with marks [default: LIST-marks.csv].")
@click.option(
    "--column",
    default="",
    help="Heading of the one column for the marks, even if it is filled [default: the homework's title].",
)
@click.option(
    "--points",
    type=click.FloatRange(0, 10**6, min_open=True),
    help="Maximum mark [default: the one in the list; for a new column, 100].",
)
@click.option(
    "--budget",
    "budgets",
    default=1,
    type=click.IntRange(min=1),
    help="Multiplier for the computation limit used in grading. Raise it for hand-ins with long idle periods.",
)
@encoding_option
@force_option
def grade_homework(**options: Any) -> None:
    """Replay the saved homework in FILES, folders or zip files, and show who has reached the goals.

    With --class, also write a copy of that list with the marks, which Moodle and Canvas can import. Of a gradebook's
    export, it has only the marks that were given. If the column, its maximum or the set is unclear, you are asked. In a
    script, nothing is written.

    Earlier results under the default names are moved aside if they differ. A file named by an option needs --force.
    """
    from app.cli.lesson_grade import grade

    grade(**options)
