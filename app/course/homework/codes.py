"""The code of an assignment, which enters every seed. Nobody knows it before the links are made.

The command line keeps its codes here, and the desk in the browser (site/desk-codes.js). Neither keeps any student.
"""

import os
import secrets
from collections.abc import Sequence
from pathlib import Path
from typing import Final

import msgspec

from app.base.storage.atomic import read_whole, write_whole
from app.base.storage.errors import StorageError
from app.base.storage.paths import get_home
from app.course.editions import list_frozen_revisions
from app.course.sets import LessonSet, list_revised

LETTERS: Final = "bcdfghjkmnpqrstvwxz23456789"
"""They spell no words, and none looks like another."""
LENGTH: Final = 6
NO_CODE: Final = "none"
"""What a teacher names to count the work from links without a code."""
LIMIT_BYTES: Final = 2**24


class KeptCode(msgspec.Struct, frozen=True, omit_defaults=True):
    """An assignment that was made on this computer."""

    lessons: frozenset[str]
    code: str
    key: str = ""
    """The teacher's key, if the code has a time (app/course/exam_lock.py)."""
    is_for_package: bool = False
    """Whether it was made for a SCORM package, and so without a time."""


def make_code() -> str:
    """Return a new code without a time."""
    return "".join(secrets.choice(LETTERS) for _ in range(LENGTH))


def _get_file() -> Path:
    return get_home() / "assignments.json"


def list_names(lesson_set: LessonSet) -> frozenset[str]:
    """Return what an assignment's code is kept under."""
    return frozenset(lesson.name for lesson in lesson_set.lessons)


def read_codes() -> list[KeptCode]:
    """Return the code of each assignment, after that of an earlier package of it. Raises StorageError."""
    path = _get_file()
    if not os.path.exists(path):
        return []
    try:
        return msgspec.json.decode(read_whole(path, LIMIT_BYTES), type=list[KeptCode])
    except msgspec.DecodeError:
        raise StorageError(f"{path} is damaged. Delete it: the code of an assignment is also in its links") from None


def find_kept(all_kept: Sequence[KeptCode], lesson_set: LessonSet) -> KeptCode | None:
    """Return what is kept for some lessons, in whatever order. A unit may have had others when it was assigned."""
    by_lessons = {kept.lessons: kept for kept in all_kept}
    newest_first = reversed(list_revised(lesson_set, {*list_frozen_revisions()}))
    return next((by_lessons[names] for names in map(list_names, newest_first) if names in by_lessons), None)


def list_present(all_kept: Sequence[KeptCode]) -> list[KeptCode]:
    """Return the codes that count, without those of earlier packages."""
    return [*{kept.lessons: kept for kept in all_kept}.values()]


def find_code(all_kept: Sequence[KeptCode], lesson_set: LessonSet) -> str:
    """Return the code that is kept for some lessons; else empty."""
    kept = find_kept(all_kept, lesson_set)
    return kept.code if kept else ""


def list_codes_by_lesson(all_kept: Sequence[KeptCode]) -> dict[str, set[str]]:
    """Return the codes of all assignments that have a lesson."""
    codes: dict[str, set[str]] = {}
    for kept in all_kept:
        for lesson in kept.lessons:
            codes.setdefault(lesson, set()).add(kept.code)
    return codes


def keep_code(new: KeptCode) -> list[KeptCode]:
    """Make this the code of its lessons, and return what it replaces. Raises StorageError."""
    all_kept = read_codes()
    if new in all_kept:
        return []
    replaced = [kept for kept in all_kept if kept.lessons == new.lessons]
    if new.key:  # a package keeps its code, which has no time
        replaced = [kept for kept in replaced if not kept.is_for_package]
    others = [kept for kept in all_kept if kept not in replaced]
    write_whole(_get_file(), msgspec.json.encode([*others, new], order="deterministic"))
    return [kept for kept in replaced if kept.code != new.code]
