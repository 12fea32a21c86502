"""Which lessons a learner has finished or begun, read from the saved runs."""

from typing import NamedTuple

import msgspec

from app.lessons.marks import Independence, compute_independence
from app.run.lesson_marks import read_marks
from app.run.session import LESSON
from app.storage.saves import Saves
from chain.errors import ChainroomError
from chain.replay import Bookmark


class Begun(NamedTuple):
    """An unfinished lesson."""

    lesson: str
    save: str
    step: int
    """The next one, from 1."""


def read_history(saves: Saves) -> tuple[dict[str, Independence], Begun | None]:
    """Return the finished lessons, each with its best mark, and the lesson left unfinished most recently."""
    finished: dict[str, Independence] = {}
    begun: list[Begun] = []
    entries = [entry for entry in saves.get_entries() if not entry.is_shipped and entry.problem is None]
    for entry in sorted(entries, key=lambda entry: entry.changed_at, reverse=True):
        if not (scenario := str(entry.summary.get("scenario", ""))).startswith(LESSON):
            continue
        try:
            marks = read_marks(msgspec.convert(saves.read(entry.name).get("bookmarks", ()), list[Bookmark]))
        except (ChainroomError, msgspec.ValidationError):
            continue
        steps = [mark for mark in marks if mark.kind == "step"]
        name = scenario.removeprefix(LESSON)
        if any(mark.step == mark.steps for mark in steps):
            earlier = finished.get(name, Independence.SHOWN)
            finished[name] = min(earlier, compute_independence(marks), key=list(Independence).index)
        else:
            begun.append(Begun(name, entry.name, 1 + max((mark.step for mark in steps), default=0)))
    return finished, next((attempt for attempt in begun if attempt.lesson not in finished), None)
