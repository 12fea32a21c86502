"""The questions and the output of ``chainroom lesson assign``, and the question that its link for a class asks."""

import re
import sys
from collections.abc import Sequence
from contextlib import suppress
from datetime import date, datetime, timedelta
from pathlib import Path
from typing import Final

import click

from app.base.formatting import plural
from app.base.storage.atomic import STANDARD_STREAM
from app.base.storage.errors import StorageError
from app.base.storage.installation import name_program
from app.base.storage.paths import get_site
from app.cli.base import note, open_saves, print_json, print_table
from app.cli.lesson_questions import ask_for_resit, read_certain_list
from app.cli.list_questions import can_ask
from app.course.exam_lock import CLOCK, describe_opening, find_opening_s, is_locked, make_timed_code
from app.course.history import read_attempts
from app.course.homework.assignment import choose_seed, parse_code
from app.course.homework.class_list import ClassList
from app.course.homework.codes import NO_CODE, KeptCode, find_kept, keep_code, list_names, make_code, read_codes
from app.course.homework.gradebook import add_links
from app.course.homework.links import parse_site, write_desk_target, write_set_link
from app.course.homework.members import describe_namesakes
from app.course.homework.shell_words import quote_word
from app.course.sets import LessonSet, build_set
from app.course.students import Student, read_student
from app.run.destroying import Request, write_file
from chain.errors import InvalidInput

DEFAULT_WAIT: Final = timedelta(weeks=1)


def assign(
    *,
    names: tuple[str, ...],
    students: Path | None,
    site: str | None,
    target: Path | None,
    code: str,
    is_resit: bool,
    closes: str,
    yes: bool,
    encoding: str,
    force: bool,
    as_json: bool,
) -> None:
    """Print or write the links of an assignment, and keep its code."""
    if students is None and target is not None:
        raise click.UsageError("--csv writes the class list with the links, so it needs --class FILE")
    chosen = build_set(names)
    known = read_certain_list(students, encoding) if students else None
    kept = choose_code(chosen, code, is_resit, closes)
    if known and not yes:
        confirm_reading(known)
    if known:
        confirm_namesakes(known)
    handout = Handout(names, chosen, kept.code, site)
    rows = handout.list_rows(known)
    if known and target is not None:
        key = "link" if handout.address else "command"
        write_list(target, add_links(known, key.title(), {row["student"]: row[key] for row in rows}), force)
    remember_code(kept)
    if str(target) != STANDARD_STREAM:
        handout.show(rows, known, as_json=as_json)
    elif known and known.table.source.is_legacy:
        note(known.notes[0])
    note_results(chosen, kept, handout.address)


def ask_for_name(code: str) -> str:
    """Return who is doing the homework of a whole class. Whoever did it last is suggested. Raises ChainroomError."""
    if not sys.stdin.isatty():
        raise click.UsageError('This homework needs your full name or your ID. Add --student "NAME"')
    students = (read_student(attempt.student) for attempt in read_attempts(open_saves()))
    latest = next((student.name for student in students if student.personal_code == parse_code(code)), None)
    while True:
        name: str = click.prompt("Your full name, as your teacher has it, or your ID", latest, err=True).strip()
        if name == latest or (name and click.confirm(f"Begin as {name}?", default=True, err=True)):
            return name


def write_list(target: Path, content: bytes, force: bool) -> None:
    """Write a file that an option names."""
    write_file(target, content, Request.FORCE if force else None)
    if str(target) != STANDARD_STREAM:
        note(f"Written to {target}.")


def confirm_namesakes(known: ClassList) -> None:
    """Ask before namesakes are told apart by their order alone. A script is only warned."""
    if doubt := describe_namesakes(known.members):
        note(f"{doubt}. Add an “ID” column or their email addresses. If you don't, keep them in the same order.")
        if can_ask():
            click.confirm("Number them in the order of the list?", abort=True, err=True)


def confirm_reading(known: ClassList) -> None:
    """Ask before links are made for a list in which a line is left out or cut on a guess."""
    if not known.doubts:
        return
    for doubt in known.doubts:
        note(doubt)
    question = f"Make links for {plural(len(known.students), 'student')}, with the list read like this?"
    advice = "No links were made. Correct the class list, or add --yes to accept this reading."
    if not (can_ask() and click.confirm(question, err=True)):
        raise click.ClickException(advice)


def choose_package_code(chosen: LessonSet, typed: str, is_resit: bool) -> KeptCode:
    """Return the code of a SCORM package. A new one has no time. Raises ChainroomError."""
    packages_last = sorted(recall_codes(), key=lambda kept: kept.is_for_package)
    known = _find_asked_code(chosen, typed, is_resit, packages_last)
    return known or KeptCode(list_names(chosen), make_code(), is_for_package=True)


def choose_code(chosen: LessonSet, typed: str, is_resit: bool, closes: str) -> KeptCode:
    """Return the code of the links that the options ask for. Raises ChainroomError."""
    known = _find_asked_code(chosen, typed, is_resit, recall_codes())
    opens_s = _parse_time(closes) if closes else None
    if not chosen.has_tasks:
        if closes:
            raise click.ClickException("Only the exams of the course have results that open later. Leave out --closes.")
        return KeptCode(list_names(chosen), known.code if known else make_code())
    if known and not typed:
        needs_new_code = known.is_for_package or (not is_locked(known.code) and ask_for_resit(known.code))
        known = None if needs_new_code else known
    if known is None:
        in_a_week_s = int(CLOCK.read_s() + DEFAULT_WAIT.total_seconds()) // 60 * 60
        return KeptCode(list_names(chosen), *make_timed_code(in_a_week_s if opens_s is None else opens_s))
    if opens_s not in (None, find_opening_s(known.code)):
        opening = describe_opening(known.code)
        state = f"opens its results on {opening}" if opening else "has no time"
        raise click.ClickException(
            f"The code {known.code} {state}, and that can't be changed. "
            f"For new links with this time and new numbers, {_advise_resit()}."
        )
    return known


def _parse_time(typed: str) -> int:
    """Return the Unix time of a date and time, which is local unless it has an offset. A day lasts until 23:59."""
    text = typed.strip()
    with suppress(ValueError):
        text = f"{date.fromisoformat(text)} 23:59"
    try:
        return int(datetime.fromisoformat(text).timestamp())
    except ValueError, OverflowError, OSError:
        raise InvalidInput("closing time", typed, 'a date and time such as "2030-06-28 14:00"') from None


def _find_asked_code(chosen: LessonSet, typed: str, is_resit: bool, saved: Sequence[KeptCode]) -> KeptCode | None:
    """Return the typed or the saved code; None if a new one is needed."""
    if typed and is_resit:
        raise click.UsageError("--resit creates a new code, so leave out --code")
    code = parse_code(typed).partition("-")[0]
    if code == NO_CODE:
        sentence = f"The code '{NO_CODE}' is reserved for links without a code. Choose another one."
        allowed = "another word, since this one stands for links without a code"
        raise InvalidInput("code", typed, allowed, sentence=sentence)
    if code:
        key = next((kept.key for kept in saved if kept.code == code), "")
        return KeptCode(list_names(chosen), code, key)
    return None if is_resit else find_kept(saved, chosen)


def recall_codes() -> list[KeptCode]:
    """Return the codes that this computer keeps. If they can't be read, say so, and go on as another computer would."""
    try:
        return read_codes()
    except StorageError as error:
        note(f"Codes from earlier assignments were skipped. {error.describe()}")
        return []


def remember_code(kept: KeptCode) -> None:
    """Keep the code of an assignment, or else say how to do without."""
    try:
        for old in keep_code(kept):
            note(f"This replaces the saved code {old.code}. To grade work that has it, use --code {old.code}")
    except StorageError as error:
        note(f"The code could not be saved. {error.describe()}")
        advice = _advise_option(f"--code {kept.code}", "--resit" if _is_given("is_resit") else "")
        note(f"To repeat this assignment, and to grade it, {advice}.")


def note_results(chosen: LessonSet, kept: KeptCode, address: str) -> None:
    """Say when an exam's results open, and print the teacher's link. Standard output is for students, so not there."""
    if not chosen.has_tasks:
        return
    opening = describe_opening(kept.code)
    if not opening:
        note(f"This code has no time, so any desk shows the solutions. To set one, {_advise_resit()}, with --closes.")
    elif not is_locked(kept.code):
        note(f"Results opened on {opening}, so any desk shows the solutions. For a new time, {_advise_resit()}.")
    else:
        note(f"Results open on {opening}, local time. For another time, {_advise_resit()}, with --closes.")
        note("You can mark at any time with “lesson grade”.")
    if kept.key:
        target = write_desk_target(chosen, kept.code, kept.key)
        link = f"{parse_site(address)}#{target}" if address else f"add #{target} to the browser version's address"
        note(f"Your desk, which always marks. Keep this link from students: {link}")


def _advise_resit() -> str:
    return _advise_option("--resit", "--code" if _is_given("code") else "")


def _is_given(parameter: str) -> bool:
    return bool(click.get_current_context().params.get(parameter))


def _advise_option(option: str, excluded: str) -> str:
    """Say to add an option, or to use it in place of a given one that it can't be combined with."""
    return f"use {option} in place of {excluded}" if excluded else f"add {option}"


class Handout:
    """The links and commands of an assignment."""

    def __init__(self, names: Sequence[str], chosen: LessonSet, code: str, site: str | None) -> None:
        self._arguments = " ".join(map(quote_word, names))
        self._chosen = chosen
        self._site = site
        self.code = code
        self.address = site or get_site()

    def list_rows(self, known: ClassList | None) -> list[dict[str, str]]:
        """Return a row for each student or, without a list, one for the class. Raises ChainroomError."""
        if known is None:
            return [self._build_row("", Student("", self.code))]
        return [self._build_row(member.label, member.assign(self.code)) for member in known.members]

    def _build_row(self, label: str, student: Student) -> dict[str, str]:
        command = f"chainroom lesson start {self._arguments} --code {student.personal_code}"
        seeds = [choose_seed(lesson, student.write()) for lesson in self._chosen.lessons]
        return {
            "student": label,
            "seed": str(seeds[0]) if label and self._chosen.is_single else "",
            "command": f'{command} --student "{student.name}"' if label else command,  # cmd knows only double quotes
            "link": write_set_link(self.address, self._chosen, student.write()) if self.address else "",
            "code": self.code,
        }

    def show(self, rows: Sequence[dict[str, str]], known: ClassList | None, *, as_json: bool) -> None:
        """Print the rows, and what the teacher should know."""
        keys = [key for key in ("student", "seed", "command", "link") if rows[0][key]]
        if self._site:
            keys.remove("command")
        if as_json:
            print_json([row | {"seed": int(row["seed"]) if row["seed"] else None} for row in rows])
        else:
            print_table([[key.upper() for key in keys], *([row[key] for key in keys] for row in rows)], wraps=False)
        if not self.address:
            note("For links that require no installation, give the address of the browser version with --site.")
        elif re.match(r"https?://(localhost|127\.|\[::1\])", self.address):
            note("These links work only on this computer. For students, use an address that their devices can reach.")
        if not self._site and name_program() != "chainroom":
            note(f"If the shell can't find chainroom, type its path instead. On this computer: {name_program()}")
        if known is None:
            note("This is for the whole class: each student enters a name or ID. For personal links, add --class FILE.")
        for text in (*known.notes, plural(len(rows), "student")) if known else ():
            note(text)
        note(f"The code for this assignment is {self.code}. For new numbers, {_advise_resit()}.")
