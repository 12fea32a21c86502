"""The one file that a student hands in for a set: a zip file with the save of each lesson that they have begun."""

import io
import zipfile

from app.base.storage.errors import MissingFile
from app.base.storage.save_names import SUFFIX
from app.base.storage.saves import Saves
from app.course.history import gather_attempt, read_attempts
from app.course.runs import build_file_name
from app.course.sets import LessonSet, resume_set


def build_set_hand_in(saves: Saves, lesson_set: LessonSet, student: str) -> tuple[str, bytes]:
    """Return the name and content of the file. Raises MissingFile if nothing is begun, and StorageError."""
    attempts = read_attempts(saves)
    lesson_set = resume_set(lesson_set, attempts, student)
    names = [gather_attempt(saves, attempts, lesson, student) for lesson in lesson_set.lessons]
    if not any(names):
        raise MissingFile("none of these lessons has been begun here")
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        for lesson, name in zip(lesson_set.lessons, names, strict=True):
            if name:
                member = f"{build_file_name(lesson.name, student)}{SUFFIX}"
                archive.writestr(member, saves.get_entry(name).path.read_bytes())
    return name_set_hand_in(lesson_set, student), content.getvalue()


def name_set_hand_in(lesson_set: LessonSet, student: str) -> str:
    """Return the name of the file."""
    first, *others = lesson_set.names
    subject = f"{first} and {len(others)} more" if others else first
    return f"{build_file_name(subject, student)}.zip"
