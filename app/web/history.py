"""What a visitor has done so far, read from the saved runs."""

from dataclasses import dataclass

from app.homework.assignment import Assignment
from app.lessons.history import read_history
from app.lessons.lesson import get_saved_student, get_scenario_name
from app.run.journal import SUFFIX, read_journal
from app.run.session import LESSON
from app.storage.saves import LAST, SaveEntry, Saves


@dataclass
class Visits:
    """The progress in the course."""

    finished: dict[str, str]
    """The best mark of each lesson."""
    begun: list[str]
    resume: str
    """The part of a link after ``#`` that goes on where the visitor has stopped; empty if there is nothing."""


def _list_own(saves: Saves) -> list[SaveEntry]:
    """Return the visitor's saves, newest first."""
    entries = [entry for entry in saves.get_entries() if not entry.is_shipped and entry.problem is None]
    return sorted(entries, key=lambda entry: entry.changed_at, reverse=True)


def _get_lesson(entry: SaveEntry) -> str:
    scenario = str(entry.summary.get("scenario", ""))
    return scenario.removeprefix(LESSON) if scenario.startswith(LESSON) else ""


def _get_student(saves: Saves, entry: SaveEntry) -> str:
    return get_saved_student(saves.read(entry.name)) if _get_lesson(entry) else ""


def find_attempt(saves: Saves, assignment: Assignment) -> str:
    """Return the name of the newest save of a lesson by this student, or else without one; empty if there is none."""
    scenario = get_scenario_name(assignment.lesson)
    entries = (entry for entry in _list_own(saves) if entry.summary.get("scenario") == scenario)
    return next((entry.name for entry in entries if _get_student(saves, entry) == assignment.student), "")


def read_visits(saves: Saves) -> Visits:
    """Return which lessons are finished or begun, and where to go on.

    Only its link continues homework, since the next visitor on this device may be another student.
    """
    entries = [entry for entry in _list_own(saves) if not _get_student(saves, entry)]
    finished, _ = read_history(saves)
    begun = {_get_lesson(entry) for entry in entries} - set(finished) - {""}
    has_journal = any(read_journal(path) for path in saves.directory.glob(f"*{SUFFIX}"))
    resume = ""
    if has_journal or (entries and entries[0].name == LAST):
        resume = "program"
    elif entries and _get_lesson(entries[0]) in begun:
        resume = f"lesson={_get_lesson(entries[0])}"
    return Visits(dict(finished), sorted(begun), resume)
