"""The questions and the output of ``chainroom lesson assign``, and the question that its link for a class asks."""

import re
import sys
from collections.abc import Sequence
from pathlib import Path

import click

from app.base.formatting import plural
from app.base.storage.errors import StorageError
from app.base.storage.installation import name_program
from app.base.storage.paths import get_site
from app.cli.base import note, open_saves, print_json, print_table
from app.course.history import read_attempts
from app.course.homework.assignment import choose_seed, parse_code
from app.course.homework.class_list import ClassList, read_class_list
from app.course.homework.codes import NO_CODE, KeptCode, find_code, keep_code, make_code, read_codes
from app.course.homework.links import write_set_link
from app.course.homework.members import describe_namesakes
from app.course.sets import LessonSet
from app.course.students import Student, read_student
from chain.errors import InvalidInput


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


def read_list(path: Path, encoding: str) -> ClassList:
    """Return a class list, whose notes name the option for a guessed encoding. Raises ChainroomError."""
    known = read_class_list(path, encoding)
    advice = ["To choose an encoding, use --encoding"] if known.table.notes else []
    return known._replace(notes=(*known.notes, *advice))


def confirm_namesakes(known: ClassList) -> None:
    """Ask before namesakes are told apart by their order alone. A script is only warned."""
    if doubt := describe_namesakes(known.members):
        note(f"{doubt}. Add an “ID” column or their email addresses. If you don't, keep them in the same order.")
        if sys.stdin.isatty() and sys.stderr.isatty():
            click.confirm("Number them in the order of the list?", abort=True, err=True)


def choose_code(chosen: LessonSet, typed: str, is_resit: bool) -> str:
    """Return the code that the options ask for. Raises ChainroomError."""
    if typed and is_resit:
        raise click.UsageError("--resit creates a new code, so leave out --code")
    code = parse_code(typed).partition("-")[0]
    if code == NO_CODE:
        sentence = f"The code '{NO_CODE}' is reserved for links without a code. Choose another one."
        allowed = "another word, since this one stands for links without a code"
        raise InvalidInput("code", typed, allowed, sentence=sentence)
    return make_code() if is_resit else code or find_code(recall_codes(), chosen) or make_code()


def recall_codes() -> list[KeptCode]:
    """Return the codes that this computer keeps. If they can't be read, say so, and go on as another computer would."""
    try:
        return read_codes()
    except StorageError as error:
        note(f"Codes from earlier assignments were skipped. {error.describe()}")
        return []


def remember_code(chosen: LessonSet, code: str) -> None:
    """Keep the code of an assignment, or else say how to do without."""
    try:
        keep_code(chosen, code)
    except StorageError as error:
        note(f"The code could not be saved. {error.describe()}")
        advice = _advise_option(f"--code {code}", "--resit" if _is_given("is_resit") else "")
        note(f"To repeat this assignment, and to grade it, {advice}.")


def _is_given(parameter: str) -> bool:
    return bool(click.get_current_context().params.get(parameter))


def _advise_option(option: str, excluded: str) -> str:
    """Say to add an option, or to use it in place of a given one that it can't be combined with."""
    return f"use {option} in place of {excluded}" if excluded else f"add {option}"


class Handout:
    """The links and commands of an assignment."""

    def __init__(self, names: Sequence[str], chosen: LessonSet, code: str, site: str | None) -> None:
        self._arguments = " ".join(name if re.fullmatch(r"[\w./-]+", name) else f'"{name}"' for name in names)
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
        advice = _advise_option("--resit", "--code" if _is_given("code") else "")
        note(f"The code for this assignment is {self.code}. For new numbers, {advice}.")
