"""Saving the run of a lesson, from the terminal and from its web page."""

from itertools import count

from app.lessons.lesson import get_save_name
from app.run.last_run import is_continued, update_save
from app.run.session import Session
from app.run.starting import record_session
from app.storage.saves import SUFFIX, Saves


def save_lesson(saves: Saves, session: Session, name: str) -> str:
    """Update the save ``name``, or else use the lesson's name, with a number if another run has it.

    Return the name of the save. Raises StorageError.
    """
    session.settle()
    document = record_session(session)
    stem = get_save_name(session.simulation)
    candidates = (f"{stem} {number}" if number > 1 else stem for number in count(1))
    free = (candidate for candidate in candidates if is_continued(saves, candidate, document))
    while not (name and update_save(saves, name, document)):
        name = next(free)
    return name


def build_hand_in(saves: Saves, session: Session) -> tuple[str, bytes]:
    """Save homework, and return the name and content of its file. Saves hold no keys. Raises StorageError."""
    name = save_lesson(saves, session, "")
    return f"{get_save_name(session.simulation)}{SUFFIX}", saves.get_entry(name).path.read_bytes()
