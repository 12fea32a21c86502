"""The teacher's desk: ``lesson assign`` and ``lesson grade`` for a web page. site/desk.js draws it.

Its files are in a temporary folder, which is also its data directory. So the browser stores nothing of a class, and no
lesson that a link has left among the visitor's own files can stand in for the teacher's.
"""

import os
import re
from collections import deque
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from functools import partial
from hashlib import sha256
from itertools import count
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any, Final

import msgspec

from app.base.formatting import to_sentence
from app.base.storage.archives import is_litter
from app.base.storage.errors import MissingFile
from app.base.storage.file_names import remove_suffix
from app.base.storage.texts import read_text
from app.course.catalogue import MAX_BYTES, SUFFIX, adopt_text, find_lesson, is_known, list_exams
from app.course.homework.class_list import ClassList, read_class_list
from app.course.homework.gradebook import MarkedList, add_links, add_marks
from app.course.homework.grading import HomeworkGrade, begin_grading
from app.course.homework.links import write_set_link
from app.course.homework.report import (
    ClassReport,
    build_report,
    check_submissions,
    write_choices,
    write_grades,
    write_title,
)
from app.course.homework.submissions import Finder, Submission
from app.course.lesson import Lesson
from app.course.sets import LessonSet, build_set, list_groups
from app.web.scorm import build_package
from chain.errors import ChainroomError, InvalidInput, TooMuchWork
from chain.work import UNLIMITED, Job

MAX_POINTS: Final = 10**6
TOO_LARGE: Final = "it is too large for a browser. Unpack it, and use the folder"
SKIPPED: Final = "it was skipped. To judge it, press “Go on” at the desk"


class Choices(msgspec.Struct, frozen=True):
    """What the teacher has ticked and typed."""

    lessons: tuple[str, ...] = ()
    encoding: str = ""
    column: str = ""
    points: str = ""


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
        """Keep a file under its own name, which messages mention."""
        folder = next(self._free_paths)
        folder.mkdir()
        path = folder / (re.sub(r"[^\w .()-]", "_", name).lstrip(".")[-60:] or "file")
        path.write_bytes(content)
        return path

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
        self._list_path = self._store(name, content) if content.strip() else None

    def add_hand_in(self, parts: tuple[str, ...], content: bytes | None) -> None:
        """Add a file under the names of its folders and its own. Without content, it was too large to be read."""
        key = parts, sha256(content or b"").digest()
        if key in self._seen or is_litter(parts):
            return
        self._seen.add(key)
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
            with self._at_home():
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
        names = tuple(lesson.name for lesson in chosen.lessons)
        groups = (name for name, group in list_groups().items() if group.lessons == names)
        group = None if self._own else next(groups, None)
        return chosen._replace(names=(group,)) if group else chosen

    def _read_list(self) -> ClassList | None:
        return read_class_list(self._list_path, self.choices.encoding) if self._list_path else None

    def _write_links(self, chosen: LessonSet, class_list: ClassList) -> dict[str, str]:
        return {student: write_set_link(self._site, chosen, student) for student in class_list.students}

    def _build_report(self, chosen: LessonSet | None, class_list: ClassList | None) -> ClassReport:
        check_submissions(self._submissions)
        graded = [self._graded[index] for index in range(len(self._submissions))]
        return build_report(self._submissions, graded, class_list, chosen)

    def _add_marks(self, class_list: ClassList, report: ClassReport) -> MarkedList:
        points = self.choices.points.strip().replace(",", ".")
        if points and not (re.fullmatch(r"[0-9]+(\.[0-9]+)?", points) and 0 < float(points) <= MAX_POINTS):
            raise InvalidInput("full mark", points, "a number above 0")
        return add_marks(class_list, report.marks, self.choices.column.strip(), float(points) if points else None)

    def build_file(self, kind: str) -> tuple[str, bytes]:
        """Return the name and content of ``scorm``, ``links``, ``marks``, ``grades`` or ``misconceptions``.

        Raises ChainroomError.
        """
        with self._at_home():
            chosen = self._build_set()
            if kind == "scorm" and chosen:
                return build_package(self._site, chosen)
            class_list = self._read_list()
            if self.is_grading and kind != "links":
                raise MissingFile("wait until all files are graded")
            if kind in ("grades", "misconceptions"):
                write = write_grades if kind == "grades" else write_choices
                return f"{kind}.csv", write(self._build_report(chosen, class_list)).encode("utf-8-sig")
            if self._list_path is None or class_list is None:
                raise MissingFile("this needs the class list")
            name = f"{self._list_path.stem}-{kind}{self._list_path.suffix or '.csv'}"
            if kind == "marks":
                return name, self._add_marks(class_list, self._build_report(chosen, class_list)).content
            if chosen is None:
                raise MissingFile("choose a lesson first")
            return name, add_links(class_list, "Link", self._write_links(chosen, class_list))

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
        view: dict[str, Any] = {"own": own, "problems": problems, "progress": self.describe_progress()}
        chosen = None
        class_list = None
        with self._at_home():
            with _noting(problems, "lessons"):
                chosen = self._build_set()
            with _noting(problems, "list"):
                class_list = self._read_list()
            if class_list and self._list_path:
                view["list"] = {
                    "name": self._list_path.name,
                    "students": len(class_list.students),
                    "notes": class_list.notes,
                    "isGuessed": bool(class_list.table.notes),
                }
            if chosen and class_list:
                with _noting(problems, "links"):
                    view["links"] = [*self._write_links(chosen, class_list).items()]
            if self._submissions and not self.is_grading and "lessons" not in problems:
                with _noting(problems, "files"):
                    report = self._build_report(chosen, class_list)
                    view["results"] = _describe_report(report, chosen, class_list)
                    if class_list:
                        with _noting(problems, "marks"):
                            view["marks"] = self._add_marks(class_list, report).notes
        return view


@contextmanager
def _noting(problems: dict[str, str], section: str) -> Iterator[None]:
    try:
        yield
    except ChainroomError as error:
        problems[section] = str(error)


def _describe_report(report: ClassReport, chosen: LessonSet | None, class_list: ClassList | None) -> dict[str, Any]:
    """Return the results with a row for each student, and a column for each lesson and each set."""
    titles = {lesson.name: _name_column(lesson) for lesson in report.lessons}
    if not chosen:
        titles = {grade.lesson: grade.title for grade in report.grades if grade.is_accepted}
    heading = "Mark" if any(total.is_mark for total in report.totals) else "Completed"
    sets = {total.lesson: heading if chosen else total.title for total in report.totals}
    columns = sets | titles
    cells = {(grade.student, grade.lesson): grade for grade in (*report.grades, *report.totals)}
    students = dict.fromkeys((*(class_list.students if class_list else ()), *(student for student, _ in cells)))
    rows = [
        {"student": student, "cells": [_describe_cell(student, lesson, cells) for lesson in columns]}
        for student in students
        if student
    ]
    return {
        "title": write_title(chosen) if chosen else "",
        "columns": [{"title": title, "isTotal": name in sets} for name, title in columns.items()],
        "rows": rows,
        "accepted": len({grade.student for grade in report.marks if grade.percent is not None}),
        "troubles": _list_troubles(report.grades),
        "notes": report.notes,
        "choices": [
            {
                "title": table.title,
                "counts": [
                    choice._asdict() | {"students": students, "of": answered}
                    for choice, students, answered in table.counts
                ],
            }
            for table in report.choices
        ],
    }


def _name_column(lesson: Lesson) -> str:
    if not lesson.is_task:
        return lesson.title
    return f"Task {list_exams(lesson.revision)[lesson.exam_name].task_names.index(lesson.name) + 1}"


def _describe_cell(student: str, lesson: str, cells: dict[tuple[str, str], HomeworkGrade]) -> dict[str, object]:
    grade = cells.get((student, lesson)) or cells.get((student, ""))
    if grade is None or grade.percent is None:
        return {"result": grade.result if grade else "missing", "percent": None, "label": "", "detail": ""}
    percent = round(grade.percent)
    steps = f"{grade.steps} steps" if grade.file else grade.steps
    is_done = grade.result == "done" and bool(grade.help)
    if grade.is_mark:
        label = f"{percent} %"
        detail = grade.help if is_done else steps
    else:
        label = "completed" if is_done else steps
        detail = grade.help if is_done else ""
    return {"result": grade.result, "percent": percent, "label": label, "detail": detail}


def _list_troubles(grades: Sequence[HomeworkGrade]) -> list[dict[str, str]]:
    return [
        {"student": grade.student, "file": grade.file, "text": to_sentence(grade.describe_result())}
        for grade in grades
        if grade.reason
    ]
