"""Links to the page that runs chainroom in a browser tab. The part after ``#`` says what to open:

``moment:…`` (app/run/sharing.py), ``lesson=forks``, ``scenario=classroom`` or, for a recording, ``play=a-fork``.
``&view=chain`` names the view to show. ``&student=Ana`` makes a lesson homework, and ``&file=…`` holds a lesson that
is not in the course, compressed and in URL-safe Base64. ``set=forks,fees`` is the list of a set. After
``lesson=fees``, it says where that lesson leads back to. A set carries each lesson of its own as ``&file-NAME=…``.
``&code=…`` is the code of an assignment. Without a student, such a link is for a whole class, and asks for a name.

Links are untrusted, so they can contain names but no paths, and the work of their lessons is limited.
"""

import re
import zlib
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Sequence
from functools import partial
from typing import Final
from urllib.parse import parse_qsl, quote, unquote, urlsplit

from app.base.storage.errors import MissingFile
from app.base.storage.saves import SaveDocument, Saves
from app.course.catalogue import MAX_BYTES, adopt_text, find_lesson, is_known, read_own_text, trust_lesson
from app.course.editions import list_frozen_revisions
from app.course.history import SavedAttempt, read_attempts
from app.course.homework.assignment import Assignment, parse_student
from app.course.lesson import Lesson
from app.course.sets import LessonSet, build_set, resume_set
from app.course.students import read_student
from app.run.saves.starting import read_shipped_scenario
from app.run.sharing import find_line, is_line, read_line, write_line
from chain.characters import is_storable
from chain.errors import InvalidInput
from chain.scenario import Scenario
from chain.work import Job

LESSON_KEY: Final = "lesson="
SET_KEY: Final = "set="
MAX_NAME_LETTERS: Final = 200
_TARGET: Final = re.compile(
    r"(?:https?://[^\s#]*)?#(lesson|scenario|play)=([a-z0-9-]{1,64})(?:&view=\w*)?(?:&present)?", re.ASCII
)
_FILE_NAME: Final = re.compile(r"[^\0-\x1f/\\]{1,255}")


def prepare_link(text: str, saves: Saves) -> Job[tuple[Scenario | str | None, SaveDocument | None]]:
    """Compute the scenario or moment, or the saved run, that a link opens. Raises ChainroomError."""
    if is_line(text):
        read_line(text)
        return find_line(text), None
    fragment = text.strip().partition("#")[2]
    if fragment.startswith(SET_KEY):
        raise MissingFile("this link has several lessons: give it to the command “lesson start”")
    has_details = any(f"&{key}" in fragment for key in ("student=", "code=", SET_KEY))
    if not (fragment.startswith(LESSON_KEY) and has_details):
        match = _TARGET.fullmatch(unquote(text).strip())
        if match is None:
            raise MissingFile("the part after # is not a moment, lesson, scenario or recording")
        kind, name = match.groups()
        if kind != "lesson":
            return _read_shipped(kind, name, saves)
        fragment = f"{LESSON_KEY}{name}"
    attempts = read_attempts(saves)
    start = yield from resume_assignment(fragment, attempts).prepare_next_start(attempts)
    return write_line(start, start.now_us), None


def _read_shipped(kind: str, name: str, saves: Saves) -> tuple[Scenario | None, SaveDocument | None]:
    try:
        return (read_shipped_scenario(name), None) if kind == "scenario" else (None, saves.read(name))
    except MissingFile, FileNotFoundError:
        raise MissingFile(f"there is no {kind.replace('play', 'recording')} '{name}'") from None


def read_assignment(fragment: str) -> Assignment:
    """Return the lesson and student in the part of a link after ``#``. Raises ChainroomError."""
    fields = dict(parse_qsl(fragment))
    student = _read_student(fields)
    return Assignment(_read_lesson(fields, fields.get("lesson", "")), student)


def resume_assignment(fragment: str, attempts: Sequence[SavedAttempt]) -> Assignment:
    """Return the assignment of a link in the revision in which its set was begun. Raises ChainroomError."""
    assignment = read_assignment(fragment)
    frozen = list_frozen_revisions()
    if not any(attempt.revision in frozen for attempt in attempts):
        return assignment
    lesson_set, student = read_set(fragment)
    return assignment.within(resume_set(lesson_set, attempts, student))


def trust_link(link: str) -> None:
    """Lift the limit on the work of the lesson that a link opens. Raises ChainroomError."""
    trust_lesson(read_assignment(link.strip().partition("#")[2]).lesson)


def read_set(fragment: str) -> tuple[LessonSet, str]:
    """Return the set and the student of a link. Without a set, a task stands for its exam, and a lesson for itself.

    Raises ChainroomError.
    """
    fields = dict(parse_qsl(fragment))
    student = _read_student(fields)
    find = partial(_read_lesson, fields)
    if "set" in fields:
        return build_set(_split_set(fields), find), student
    lesson = find(fields.get("lesson", ""))
    return build_set([lesson.exam_name or lesson.name], find), student


def _split_set(fields: dict[str, str]) -> list[str]:
    """Return the names in a set. Those of the lessons that the link carries may have commas."""
    carried = [key.removeprefix("file-") for key in fields if key.startswith("file-")]
    forms = [*map(re.escape, sorted(carried, key=len, reverse=True)), "[^,]*"]
    return re.findall(f"({'|'.join(forms)}),", f"{fields['set']},")


def find_class_code(fragment: str) -> str:
    """Return the code of a link for a whole class, which has no student yet; empty for any other link."""
    fields = dict(parse_qsl(fragment))
    return "" if fields.get("student", "").strip() else fields.get("code", "")


def add_student(fragment: str, name: str) -> str:
    """Return a class's link as that of the student who has typed this name. Raises InvalidInput."""
    if not parse_student(name).isprintable():
        raise InvalidInput("name", name, "printable characters", sentence="Type your name without special characters.")
    return f"{fragment}&student={_quote(name)}"


def _read_student(fields: dict[str, str]) -> str:
    name = parse_student(fields.get("student", ""))
    if len(name) > MAX_NAME_LETTERS or not is_storable(name) or "\ufffd" in name:
        raise MissingFile("the name in this link is damaged: copy all of the link again")
    if "code" in fields and not name:
        raise MissingFile("this link is for a whole class: give it to the command “lesson start”, with your name")
    return parse_student(name, fields.get("code", ""))


def _write_student(student: str) -> list[str]:
    """Return the fields of a link. The name is last, since a personal link still works if that is cut short."""
    parts = read_student(student)
    values = {"code": parts.personal_code, "student": parts.name}
    return [f"{key}={_quote(value)}" for key, value in values.items() if value]


def _read_lesson(fields: dict[str, str], name: str) -> Lesson:
    code = fields.get(f"file-{name}" if "set" in fields else "file")
    if code is not None and _FILE_NAME.fullmatch(name):
        return adopt_text(name, _unpack(code), is_from_link=True)
    if not is_known(name):
        raise MissingFile(f"there is no lesson '{name}'")
    return find_lesson(name)


def _unpack(code: str) -> str:
    reader = zlib.decompressobj()
    try:
        text = reader.decompress(urlsafe_b64decode(code + "=" * (-len(code) % 4)), MAX_BYTES).decode()
    except ValueError, zlib.error:
        text = ""
    if not (text and reader.eof):
        raise MissingFile("part of this link is missing: copy all of it again")
    return text


def write_homework_link(site: str, assignment: Assignment) -> str:
    """Return a student's link. Raises InvalidInput if ``site`` is not an address or a link can't name the lesson."""
    lesson = assignment.lesson
    fields = [f"{LESSON_KEY}{_quote(lesson.name)}", *_write_student(assignment.student)]
    if packed := _pack(lesson):
        fields.append(f"file={packed}")
    return f"{parse_site(site)}#{'&'.join(fields)}"


def write_set_link(site: str, lesson_set: LessonSet, student: str) -> str:
    """Return a student's link for any choice of lessons. Raises the errors of ``write_homework_link``."""
    if lesson_set.is_single:
        return write_homework_link(site, Assignment(lesson_set.lessons[0], student))
    return f"{parse_site(site)}#{write_set_target(lesson_set, student)}"


def write_set_target(lesson_set: LessonSet, student: str) -> str:
    """Return the part after ``#`` of the link to a set's list. Raises InvalidInput if it can't name a lesson."""
    fields = [f"{SET_KEY}{','.join(map(_quote, lesson_set.names))}", *_write_student(student)]
    fields += (f"file-{_quote(lesson.name)}={code}" for lesson in lesson_set.lessons if (code := _pack(lesson)))
    return "&".join(fields)


def write_desk_target(lesson_set: LessonSet, code: str, key: str) -> str:
    """Return the part after ``#`` of the teacher's link, whose key marks an exam before its results open."""
    return f"desk={','.join(map(_quote, lesson_set.names))}&code={code}&key={key}"


def _pack(lesson: Lesson) -> str:
    """Return the file of a lesson as a link carries it; empty for one of the course."""
    text = read_own_text(lesson)
    if not text:
        return ""
    if not _FILE_NAME.fullmatch(lesson.name):
        raise InvalidInput("lesson", lesson.name, "a file whose name has no backslash and no line break")
    return urlsafe_b64encode(zlib.compress(text.encode(), 9)).decode().rstrip("=")


def _quote(text: str) -> str:
    return quote(text, safe="").replace(".", "%2E")  # mail programs drop a dot at the end of a link


def parse_site(site: str) -> str:
    """Return the address of the browser version, without what a copied address may have after it."""
    try:
        parts = urlsplit(site.strip())
    except ValueError:
        parts = urlsplit("")
    if parts.scheme not in ("http", "https") or not parts.netloc or " " in parts.netloc:
        raise InvalidInput("site", site, "the address of the browser version, such as https://example.org/chainroom/")
    path = parts.path if parts.path.endswith(("/", ".html")) else f"{parts.path}/"
    return f"{parts.scheme}://{parts.netloc}{quote(path, safe='/%')}"
