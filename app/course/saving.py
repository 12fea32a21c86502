"""Saving the run of a lesson, from the terminal and from its web page."""

from contextlib import suppress
from itertools import chain, count

import msgspec

from app.base.storage.errors import DamagedFile, NewerFile
from app.base.storage.save_names import SUFFIX
from app.base.storage.saves import SaveDocument, Saves
from app.course.editions import get_edition
from app.course.history import add_misses, gather_attempt, is_ahead, read_attempts, read_saved_records, replace_records
from app.course.lesson import Lesson
from app.course.runs import get_revision, get_save_name, get_student
from app.run.destroying import Remains, WouldLoseWork, replace_save
from app.run.lesson_records import read_records
from app.run.saves.last_run import keep_run, save_killed
from app.run.saves.starting import record_session
from app.run.session import Session
from app.run.tag import find_tag, put_class
from app.run.work import PAUSED, continues
from chain.errors import ChainroomError, InvalidReplay
from chain.replay import read


def save_lesson(saves: Saves, session: Session, name: str) -> str:
    """Save the run of a lesson, and return the name of the save. Raises StorageError.

    The save ``name`` is updated if it can be. Otherwise the lesson's name is used, with a number if another run has it.
    """
    session.settle()
    _recall_misses(saves, session)
    document = put_class(record_session(session), session.tag)
    stem = get_save_name(session.simulation)
    numbered = (f"{stem} {number}" for number in count(2))
    reason = Remains(dropped=session.stamp().dropped)
    return next(free for free in chain([name or stem, stem], numbered) if _update(saves, free, document, reason))


def _update(saves: Saves, name: str, document: SaveDocument, reason: Remains) -> bool:
    """Write a lesson's run under a name that is free, or that of its earlier save. Return whether it was either."""
    with saves.lock(name), suppress(WouldLoseWork, DamagedFile, NewerFile, InvalidReplay):
        if not saves.is_free(name):
            saved = saves.read(name)
            read(saved)
            if find_tag(saved) or not continues(document, saved):  # one with a tag is the user's
                return False
        replace_save(saves, name, document, reason)
        return True
    return False


def _recall_misses(saves: Saves, session: Session) -> None:
    """Give homework the misses of its other saves, however it was begun again. Its seed is the student's own."""
    run = session.simulation
    if get_student(run) and get_edition(run.rules_version).has_points:
        others = [attempt for attempt in read_attempts(saves, run.seed) if attempt.revision == get_revision(run)]
        records = add_misses(read_records(session.bookmarks), others)
        session.bookmarks.replace_all(replace_records(list(session.bookmarks), records))


def can_replace(saves: Saves, name: str, session: Session) -> bool:
    """Return whether a save holds nothing that another tab or terminal has added. Puzzles leave only records."""
    try:
        return not is_ahead(read_saved_records(saves.read(name)), read_records(session.bookmarks))
    except ChainroomError, msgspec.ValidationError:
        return True


def resume_lesson(saves: Saves, lesson: Lesson, student: str) -> bool:
    """Make the furthest attempt the last run, to be continued. Return whether there is one. Raises StorageError."""
    save_killed(saves)
    name = gather_attempt(saves, read_attempts(saves), lesson, student)
    return bool(name) and not keep_run(saves, _stop_clock(saves.read(name)))


def _stop_clock(document: SaveDocument) -> SaveDocument:
    """Return a lesson's run so that it opens paused, as on its page. Its step could otherwise pass unseen."""
    highlights = [highlight for highlight in document.get("highlights", ()) if highlight["kind"] != PAUSED]
    return document | {"highlights": [*highlights, {"time_us": document["end_us"], "kind": PAUSED, "text": ""}]}


def build_hand_in(saves: Saves, session: Session) -> tuple[str, bytes]:
    """Save homework, and return the name and content of its file. Saves hold no keys. Raises StorageError."""
    name = save_lesson(saves, session, "")
    return f"{get_save_name(session.simulation)}{SUFFIX}", saves.get_entry(name).path.read_bytes()
