"""What a visitor has done so far, read from the saved runs."""

from dataclasses import dataclass

from app.base.storage.save_names import LAST
from app.base.storage.saves import Saves
from app.course.catalogue import find_own_lessons
from app.course.history import SavedAttempt, find_furthest, read_attempts, read_history
from app.course.runs import get_student
from app.course.sets import describe_sittings, list_results
from app.course.syllabus import choose_next, list_tasks, read_units
from app.run.lesson_records import read_records
from app.run.saves.journal import SUFFIX, read_journal
from app.run.session import Session
from app.run.tag import LESSON


@dataclass
class Visits:
    """The progress in the course."""

    finished: dict[str, str]
    """The least help that each lesson took, and the result of each exam."""
    begun: list[str]
    stored: list[str]
    """The lessons with anyone's save, or with a file of the visitor's own. They may not open with their question."""
    next: str
    """The lesson or exam that the course suggests."""
    resume: str
    """The part of a link after ``#`` that goes on where the visitor has stopped; empty if there is nothing."""


def read_visits(saves: Saves, present: str = "") -> Visits:
    """Return which lessons are finished or begun, and where to go on, perhaps from a present one."""
    attempts = read_attempts(saves)
    finished, begun = read_progress(attempts)
    course = [name for unit in read_units() for name in unit.lessons]
    stored = {attempt.lesson for attempt in attempts} | {*find_own_lessons()}
    return Visits(
        finished=finished,
        begun=sorted(begun),
        stored=sorted(stored),
        next=choose_next(course, finished, present),
        resume=_find_resume(saves, attempts, begun),
    )


def read_progress(attempts: list[SavedAttempt]) -> tuple[dict[str, str], set[str]]:
    """Return the finished lessons and exams, as ``Visits`` has them, and the begun ones."""
    done, _ = read_history(attempts)
    finished = {**done, **list_results(attempts)}
    begun = {attempt.lesson for attempt in attempts if not attempt.student} - {*done, *list_tasks()}
    for name, sitting in describe_sittings(attempts).items():
        if name not in finished and any(row.state != "open" for row in sitting.rows):
            begun.add(name)
    return finished, begun


def _find_resume(saves: Saves, attempts: list[SavedAttempt], begun: set[str]) -> str:
    """Only its link continues homework, since the next visitor on this device may be another student."""
    homework = {attempt.save for attempt in attempts if attempt.student}
    entries = (entry for entry in saves.get_own_entries() if entry.problem is None)
    own = [entry for entry in entries if entry.name not in homework]
    latest = max(own, key=lambda entry: entry.changed_at, default=None)
    if any(read_journal(path) for path in saves.directory.glob(f"*{SUFFIX}")) or (latest and latest.name == LAST):
        return "program"
    name = next((attempt.lesson for attempt in attempts if latest and attempt.save == latest.name), "")
    if (exam := list_tasks().get(name)) and exam.name in begun:
        return f"set={exam.name}"
    return f"lesson={name}" if name in begun else ""


def is_overtaken(saves: Saves, session: Session) -> bool:
    """Return whether the saves know more about a running lesson than its session, as after work in another tab."""
    simulation = session.simulation
    name = simulation.scenario.name.removeprefix(LESSON)
    furthest = find_furthest(read_attempts(saves), name, get_student(simulation))
    known = read_records(session.bookmarks)
    return furthest is not None and any(record not in known for record in furthest.records)
