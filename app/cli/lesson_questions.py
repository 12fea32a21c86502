"""What the ``lesson`` commands ask at a terminal. A script fails instead, and is told the option that answers."""

from collections.abc import Callable
from pathlib import Path

import click

from app.cli.base import USE_ENCODING, clean_text
from app.cli.list_questions import ask_choice, ask_encoding, can_ask
from app.course.exam_lock import describe_opening
from app.course.homework.class_list import ClassList, read_class_list
from app.course.homework.columns import parse_points
from app.course.homework.marking import Marked, Marking
from app.course.homework.problems import Problem
from app.course.homework.questions import OpenQuestion
from app.course.homework.whole_set import parse_set, write_set
from app.course.sets import LessonSet
from chain.errors import ChainroomError, describe_error


def read_certain_list(path: Path, encoding: str) -> ClassList:
    """Return a class list, once the letters of its names are certain. Raises ChainroomError."""
    known = read_class_list(path, encoding, USE_ENCODING)
    if not known.uncertain:
        return known
    return read_class_list(path, ask_encoding(known.table.source, path.name, known.uncertain), USE_ENCODING)


def ask_for_resit(code: str) -> bool:
    """Return whether an exam whose results are open gets a new code. Otherwise it keeps this one."""
    opening = describe_opening(code)
    state = f"opened its results on {opening}" if opening else "has no time for its results"
    cause = f"The saved code {code} {state}, so any desk shows the solutions."
    if not can_ask():
        raise click.ClickException(
            f"{cause} No links were made. For new links, add --resit. For the same ones again, add --code {code}"
        )
    choices = {"1": "New links, with a new code and new numbers", "2": "The same links again"}
    return ask_choice(cause, "Which links do you want?", choices) == "1"


def ask_about_marks(marking: Marking, marked: Marked) -> Marking | None:
    """Return the marking with the answer to its next question; None if there is none that a terminal can answer."""
    if disputed := [problem for problem in marked.report.problems if problem.candidates]:
        matches = {**marking.decisions.matches, **{problem.hand_in: _ask_owner(problem) for problem in disputed}}
        return marking._replace(decisions=marking.decisions._replace(matches=matches))
    question = marked.question
    if question is None or marking.target is None or not question.subjects:
        return None
    if "set" in question.subjects:
        return marking._replace(chosen=_ask_set(question, marking))
    if "column" in question.subjects:
        return marking._replace(target=marking.target._replace(column=_ask_column(question)))
    points = _ask_value(f"{question}.", "Out of what?", parse_points)
    return marking._replace(target=marking.target._replace(points=points))


def _ask_owner(problem: Problem) -> str:
    """Return the student for whom a disputed hand-in counts; empty for nobody."""
    students = {str(number): student for number, student in enumerate(problem.candidates, 1)}
    answer = ask_choice(f"{problem.text}.", "Whose work is it?", students | {"0": "Nobody's"}, "0")
    return students.get(answer, "")


def _ask_set(question: OpenQuestion, marking: Marking) -> LessonSet:
    handed_in = write_set(question.candidates, marking.graded)
    example = f" The hand-ins have {handed_in}." if handed_in else ""
    return _ask_value(f"{question}.{example}", "Which lessons did you assign?", parse_set)


def _ask_column(question: OpenQuestion) -> str:
    headings = {str(number): heading for number, heading in enumerate(question.candidates, 1)}
    answer = ask_choice(f"{question}.", "Which column?", headings | {"0": "A new one"})
    return headings.get(answer) or _ask_value("", "Its heading", str)


def _ask_value[T](introduction: str, question: str, parse: Callable[[str], T]) -> T:
    """Ask until the answer is valid."""
    while True:
        if introduction:
            click.echo(clean_text(introduction), err=True)
        try:
            if answer := click.prompt(question, err=True).strip():
                return parse(answer)
        except ChainroomError as error:
            introduction = describe_error(error)
