"""The teacher's desk: ``lesson assign`` and ``lesson grade`` for a web page. site/desk.js draws it.

Its files are in a temporary folder, which is also its data directory. So the browser stores nothing of a class, and no
lesson that a link has left among the visitor's own files can stand in for the teacher's.
"""

import os
import re
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from hashlib import sha256
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final

import msgspec

from app.base.formatting import to_sentence
from app.base.storage.archives import is_litter
from app.base.storage.errors import MissingFile, StorageError
from app.base.storage.file_names import remove_suffix
from app.base.storage.texts import read_text
from app.course.catalogue import MAX_BYTES, SUFFIX, adopt_text, find_lesson, is_known
from app.course.editions import find_present_revision
from app.course.exam_lock import describe_opening, is_key, is_locked, make_timed_code
from app.course.homework.assignment import parse_code
from app.course.homework.class_list import ClassList, read_class_list
from app.course.homework.class_results import Decisions
from app.course.homework.codes import NO_CODE, KeptCode, make_code
from app.course.homework.columns import parse_points
from app.course.homework.gradebook import Target, add_links, name_marks_file
from app.course.homework.grading import HomeworkGrade, begin_grading
from app.course.homework.links import write_set_link
from app.course.homework.lock import Lock
from app.course.homework.marking import Marked, Marking
from app.course.homework.members import describe_namesakes
from app.course.homework.own_failure import OwnFailure, explain_failure
from app.course.homework.owners import find_owners
from app.course.homework.report import check_submissions, gather_set, write_choices, write_grades, write_title
from app.course.homework.submissions import Finder, Submission
from app.course.lesson import Lesson
from app.course.sets import LessonSet, build_set, find_groups
from app.course.students import Student
from app.course.syllabus import list_exams
from app.web.desk_answer import open_task
from app.web.desk_letters import ask_letters, check_letters, list_encodings
from app.web.desk_results import describe_report
from app.web.scorm import build_package
from chain.errors import ChainroomError, InvalidInput, TooMuchWork, describe_error
from chain.work import UNLIMITED, Job

TOO_LARGE: Final = "it is too large for a browser. Unpack it, and use the folder"
SKIPPED: Final = "it was skipped"
USE_CHOOSER: Final = "choose its encoding below, or save it as UTF-8"
START_AGAIN: Final = "Close other tabs, reload this page, and add the files again."


class Choices(msgspec.Struct, frozen=True, rename="camel"):
    """What the teacher has ticked and typed."""

    lessons: tuple[str, ...] = ()
    encoding: str = ""
    column: str = ""
    points: str = ""
    code: str = ""
    """Empty until the links are made. The hand-ins then say which code the assignment has."""
    reused_code: str = ""
    """A code whose links the teacher wants although its results are open."""
    keys: tuple[str, ...] = ()
    """The teacher's keys that this browser or its address has (app/course/exam_lock.py)."""
    assignments: tuple[tuple[tuple[str, ...], str], ...] = ()
    """The lessons and the code of each sitting that this browser has made, earlier ones first."""
    is_accepted: bool = False
    """Whether the list's doubtful lines may be read as they are."""
    is_numbered: bool = False
    """Whether namesakes without an ID may be told apart by their order."""
    matches: dict[str, str] = {}
    """The student that the teacher has chosen for a hand-in; empty for nobody."""
    opened: int | None = None
    """The submission whose task the teacher is looking at."""


class Desk:
    """A class list, some lessons and their hand-ins."""

    def __init__(self, site: str) -> None:
        self._site = site
        self._scratch = TemporaryDirectory()
        self._folder = Path(self._scratch.name)
        self._free_paths = (self._folder / f"given-{number}" for number in count())
        self._finder = Finder(self._folder)
        self.choices = Choices()
        self._own: dict[str, Lesson] = {}
        self._list_path: Path | None = None
        self._seen: set[tuple[tuple[str, ...], bytes]] = set()
        self._submissions: list[Submission] = []
        self._graded: dict[int, HomeworkGrade] = {}
        self._waiting: deque[int] = deque()
        self._job: Job[HomeworkGrade] | None = None
        """Grades the first file that is waiting."""
        self._share = 0.0
        self._unlimited: set[int] = set()
        """The files that the teacher has chosen to go on with."""
        self._failure: OwnFailure | None = None
        """What has ended the grading. The other files alone would give marks that are too low."""

    def close(self) -> None:
        """Delete all that it was given."""
        self._waiting.clear()
        self._scratch.cleanup()

    @contextmanager
    def _at_home(self) -> Iterator[None]:
        before = os.environ.get("CHAINROOM_HOME", "")
        os.environ["CHAINROOM_HOME"] = str(self._folder / "home")
        try:
            yield
        finally:
            os.environ["CHAINROOM_HOME"] = before

    def _store(self, name: str, content: bytes) -> Path:
        """Keep a file under its own name, which messages mention. Raises OwnFailure."""
        folder = next(self._free_paths)
        path = folder / (re.sub(r"[^\w .()-]", "_", name).lstrip(".")[-60:] or "file")
        try:
            folder.mkdir()
            path.write_bytes(content)
        except (OSError, MemoryError) as error:
            raise explain_failure(error, name) from None
        return path

    @contextmanager
    def _ending_at_failure(self) -> Iterator[None]:
        try:
            yield
        except OwnFailure as failure:
            self._fail(failure)

    def _fail(self, failure: OwnFailure) -> None:
        self._failure = self._failure or failure
        self._submissions = []
        self._graded = {}
        self._waiting.clear()
        self._job = None

    def _check_failure(self) -> None:
        if self._failure is not None:
            raise StorageError(f"{self._failure.fact}. {START_AGAIN}")

    # What the teacher gives -------------------------------------------------------------------------------------------

    def add_lesson(self, name: str, content: bytes) -> str:
        """Add a lesson of the teacher's own, and return its name. Raises ChainroomError."""
        with self._at_home():
            lesson = adopt_text(
                remove_suffix(Path(name).name, SUFFIX), read_text(self._store(name, content), MAX_BYTES)
            )
        self._own[lesson.name] = lesson
        refused = [index for index, grade in self._graded.items() if grade.result == "rejected"]
        self._grade_again(refused)  # they may have been waiting for it
        return lesson.name

    def _grade_again(self, indices: Sequence[int]) -> None:
        for index in indices:
            del self._graded[index]
            self._waiting.append(index)

    def set_list(self, name: str, content: bytes) -> None:
        """Replace the class list."""
        self._list_path = None
        with self._ending_at_failure():
            self._list_path = self._store(name, content) if content.strip() else None

    def make_code(self, opens_s: int | None) -> tuple[str, str]:
        """Return a new code and its key. Only an exam has a key, and needs the time. Raises ChainroomError."""
        with self._at_home():
            chosen = self._build_set()
        if chosen is None or not chosen.has_tasks:
            return make_code(), ""
        if opens_s is None:
            raise InvalidInput("time", "", sentence="Choose the date and time at which the results open.")
        return make_timed_code(opens_s)

    def add_hand_in(self, parts: tuple[str, ...], content: bytes | None) -> None:
        """Add a file under the names of its folders and its own. Without content, it was too large to be read."""
        key = parts, sha256(content or b"").digest()
        if key in self._seen or is_litter(parts) or self._failure:
            return
        self._seen.add(key)
        with self._ending_at_failure():
            self._unpack(parts, content)

    def fail_to_read(self, parts: tuple[str, ...]) -> None:
        """End the grading, since the browser couldn't read a file or a folder."""
        if not is_litter(parts):
            self._fail(OwnFailure(parts[-1], "The browser can't read it. Check that it is on this computer"))

    def _unpack(self, parts: tuple[str, ...], content: bytes | None) -> None:
        found = [Submission(parts, None, TOO_LARGE)]
        if content is not None:
            path = self._store(parts[-1], content)
            found = list(self._finder.iter_file(path, parts))
            if all(submission.path != path for submission in found):
                path.unlink()
        self._waiting += range(len(self._submissions), len(self._submissions) + len(found))
        self._submissions += found

    @property
    def is_grading(self) -> bool:
        """Whether files are waiting."""
        return bool(self._waiting)

    def grade_next(self) -> None:
        """Do a slice of the grading."""
        index = self._waiting[0]
        if self._job is None:
            self._job = begin_grading(self._submissions[index], UNLIMITED if index in self._unlimited else 1)
        self._continue(self._job.__next__)

    def skip(self) -> None:
        """Leave the file that is being graded without a mark."""
        if self._job is not None:
            self._continue(partial(self._job.throw, TooMuchWork(SKIPPED)))

    def _continue(self, resume: Callable[[], float]) -> None:
        try:
            with self._at_home(), self._ending_at_failure():
                self._share = resume()
        except StopIteration as end:
            self._graded[self._waiting.popleft()] = end.value
            self._job = None
            self._share = 0.0

    def _list_unjudged(self) -> list[int]:
        return [index for index, grade in self._graded.items() if grade.may_go_on]

    def go_on(self) -> None:
        """Grade the files again that were skipped or needed too much work, now without a limit."""
        unjudged = self._list_unjudged()
        self._unlimited.update(unjudged)
        self._grade_again(unjudged)

    # What follows from it ---------------------------------------------------------------------------------------------

    def _find_lesson(self, name: str) -> Lesson:
        if name in self._own:
            return self._own[name]
        if not is_known(name):  # the address of the page names the lessons, and must not name a path
            raise MissingFile(f"there is no lesson '{name}'. If it is your own, add its file")
        return find_lesson(name)

    def _build_set(self) -> LessonSet | None:
        """Return the chosen lessons. A whole unit goes by its name, for a short link and its title."""
        if not self.choices.lessons:
            return None
        chosen = build_set(self.choices.lessons, self._find_lesson)
        gathered = gather_set(chosen.lessons, chosen.revision)
        may_be_from_earlier_release = not any(lesson.exam_name in list_exams() for lesson in chosen.lessons)
        return chosen if self._own or (may_be_from_earlier_release and len(gathered.names) > 1) else gathered

    def _list_titles(self) -> dict[str, str]:
        """Return the titles of what is chosen. A bookmark may name what the course no longer lists."""
        return {name: write_title(build_set([name], self._find_lesson)) for name in self.choices.lessons}

    def _read_code(self) -> str:
        return parse_code(self.choices.code).partition("-")[0]

    def _read_list(self) -> ClassList | None:
        return read_class_list(self._list_path, self.choices.encoding, USE_CHOOSER) if self._list_path else None

    def _describe_links(self, chosen: LessonSet, class_list: ClassList | None) -> dict[str, Any]:
        """Return the links, or first the questions about the list."""
        code = self._read_code()
        check_letters(class_list)
        if class_list and class_list.doubts and not self.choices.is_accepted:
            return {"isInDoubt": True}
        if class_list and not self.choices.is_numbered and (doubt := describe_namesakes(class_list.members)):
            return {"namesakes": to_sentence(doubt)}
        if code in ("", NO_CODE):
            return {}
        sitting = {
            "code": code,
            "opens": describe_opening(code),
            "isLocked": is_locked(code),
            "hasKey": any(is_key(key, code) for key in self.choices.keys),
        }
        if chosen.has_tasks and not is_locked(code) and code != self.choices.reused_code:
            return sitting | {"hasOpened": True}
        link = partial(write_set_link, self._site, chosen)
        members = class_list.members if class_list else ()
        links = [(member.label, link(member.assign(code).write())) for member in members]
        return sitting | {"classLink": link(Student("", code).write()), "links": links or None}

    def _list_graded(self) -> list[HomeworkGrade]:
        return [self._graded[index] for index in range(len(self._submissions))]

    def _build_lock(self) -> Lock:
        return Lock(self._list_graded(), self.choices.keys)

    def find_next_opening_s(self) -> int | None:
        """Return when the desk can next show more results than it does."""
        return None if self.is_grading else self._build_lock().find_next_opening_s()

    def _list_assignments(self) -> list[KeptCode]:
        members = {name: group.lessons for name, group in find_groups(find_present_revision()).items()}
        return [
            KeptCode(frozenset(lesson for name in names for lesson in members.get(name, (name,))), code)
            for names, code in self.choices.assignments
        ]

    def _read_target(self) -> Target:
        points = self.choices.points.strip()
        return Target(self.choices.column.strip(), parse_points(points) if points else None)

    def _mark(self, chosen: LessonSet | None, class_list: ClassList | None) -> Marked:
        """Return the results. They don't wait for a full mark that is half typed."""
        self._check_failure()
        check_submissions(self._submissions)
        check_letters(class_list)
        target = Target(self.choices.column.strip())
        with suppress(InvalidInput):
            target = self._read_target()
        return Marking(
            submissions=self._submissions,
            graded=self._list_graded(),
            class_list=class_list,
            chosen=chosen,
            decisions=Decisions({self._read_code()} - {""}, matches=self.choices.matches),
            target=target,
            assignments=() if chosen else self._list_assignments(),  # with its lessons, the page chooses a code
            find_lesson=self._find_lesson,
            keys=self.choices.keys,
        ).compute()

    def _describe_locked(self, class_list: ClassList | None) -> list[dict[str, Any]]:
        """Return the time of each locked code, and who has handed in with it."""
        lock = self._build_lock()
        members = class_list.members if class_list else ()
        students: dict[str, set[str]] = {}
        for grade, _ in find_owners(self._submissions, self._list_graded(), members, self.choices.matches):
            if lock.hides(grade):
                students.setdefault(grade.author.code, set()).add(grade.student)
        return [{"opens": describe_opening(code), "students": sorted(students[code])} for code in sorted(students)]

    def _describe_opened(self) -> dict[str, Any] | None:
        index = self.choices.opened
        if index is None or index not in self._graded or not self._graded[index].verdict:
            return None
        if self._build_lock().hides(self._graded[index]):
            return None
        path = self._submissions[index].path
        assert path is not None
        return {"submission": index, **msgspec.to_builtins(open_task(path))}

    def _describe_marks(self, marked: Marked) -> dict[str, Any]:
        """Return the notes and the files for the gradebook, or first a question."""
        self._read_target()
        if asked := marked.question:
            cause = to_sentence(str(asked))
            return {"question": {"cause": cause, "subjects": asked.subjects, "candidates": asked.candidates}}
        files, notes, _ = marked.marks
        if files and marked.lesson_set and marked.recalled_code:
            title = write_title(marked.lesson_set)
            notes = [f"The hand-ins have the code of “{title}”, and are marked as that set", *notes]
        return {"marks": [*map(to_sentence, notes)], "marksFiles": [file.headings[0] for file in files]}

    def build_package(self, code: str) -> tuple[str, bytes]:
        """Return the name and content of a SCORM package. Raises ChainroomError."""
        with self._at_home():
            chosen = self._build_set()
            if chosen is None:
                raise MissingFile("choose a lesson first")
            return build_package(self._site, chosen, parse_code(code).partition("-")[0])

    def build_file(self, kind: str, number: int = 1) -> tuple[str, bytes]:
        """Return the name and content of ``links``, ``marks``, ``grades`` or ``misconceptions``.

        The marks may have several files, which are counted from 1. Raises ChainroomError.
        """
        with self._at_home():
            chosen = self._build_set()
            class_list = self._read_list()
            if self.is_grading and kind != "links":
                raise MissingFile("wait until all files are graded")
            if kind in ("grades", "misconceptions"):
                write = write_grades if kind == "grades" else write_choices
                return f"{kind}.csv", write(self._mark(chosen, class_list).report).encode("utf-8-sig")
            if self._list_path is None or class_list is None:
                raise MissingFile("this needs the class list")
            name = f"{self._list_path.stem}-{kind}{self._list_path.suffix or '.csv'}"
            if kind == "marks":
                self._read_target()
                marked = self._mark(chosen, class_list)
                if marked.question:
                    raise marked.question
                files = marked.marks.files
                if len(files) < number:
                    raise MissingFile("no student on the list has a mark")
                return name_marks_file(Path(name), number).name, files[number - 1].content
            if chosen is None:
                raise MissingFile("choose a lesson first")
            links = self._describe_links(chosen, class_list).get("links")
            if not links:
                raise MissingFile("make the links first")
            return name, add_links(class_list, "Link", dict(links))

    def describe_progress(self) -> dict[str, float]:
        """Return how many files are graded, how far the next one is, and how many the teacher may go on with."""
        return {
            "graded": len(self._graded),
            "files": len(self._submissions),
            "share": self._share,
            "unjudged": len(self._list_unjudged()),
        }

    def describe(self) -> dict[str, Any]:
        """Return what the page shows. Each section has its own problem, and the others go on without it."""
        problems: dict[str, str] = {}
        own = [{"name": lesson.name, "title": lesson.title} for lesson in self._own.values()]
        view: dict[str, Any] = {"own": own, "titles": {}, "problems": problems, "progress": self.describe_progress()}
        view["encodings"] = list_encodings()
        chosen = None
        class_list = None
        with self._at_home():
            with _noting(problems, "lessons"):
                chosen = self._build_set()
                view["titles"] = self._list_titles()
            with _noting(problems, "list"):
                class_list = self._read_list()
            if class_list and self._list_path:
                view["list"] = {
                    "name": self._list_path.name,
                    "students": len(class_list.students),
                    "notes": class_list.notes,
                    "doubts": class_list.doubts,
                    "isGuessed": class_list.table.source.is_legacy,
                    "letters": ask_letters(class_list, self._list_path.name),
                }
            if chosen:
                view["hasExam"] = chosen.has_tasks
                with _noting(problems, "links"):
                    view |= self._describe_links(chosen, class_list)
            with _noting(problems, "files"):
                self._check_failure()
                if self._submissions and not self.is_grading and "lessons" not in problems:
                    marked = self._mark(chosen, class_list)
                    view["results"] = describe_report(marked.report, class_list, is_set=marked.lesson_set is not None)
                    view["locked"] = self._describe_locked(class_list)
                    with _noting(problems, "opened"):
                        view["opened"] = self._describe_opened()
                    if class_list:
                        with _noting(problems, "marks"):
                            view |= self._describe_marks(marked)
        return view


@contextmanager
def _noting(problems: dict[str, str], section: str) -> Iterator[None]:
    try:
        yield
    except ChainroomError as error:
        problems[section] = describe_error(error)
