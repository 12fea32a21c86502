"""Grading of homework. Saves are re-executed, so they can't be written by hand, and a copied one has another's seed."""

from pathlib import Path
from typing import Literal, NamedTuple

from msgspec.structs import replace

from app.homework.assignment import iter_seeds
from app.homework.submissions import Submission
from app.lessons.catalogue import find_lesson_of
from app.lessons.editions import get_edition
from app.lessons.lesson import build_start, get_lesson_name, get_saved_student, get_student
from app.lessons.marks import compute_independence, grade_review, list_shown_steps
from app.lessons.progress import Progress
from app.run.lesson_marks import read_marks
from app.storage.errors import MissingFile, StorageError
from app.storage.saves import read_save_file
from app.widgets.text import clean
from chain.errors import ChainroomError, InvalidReplay
from chain.replay import Replay
from chain.scenario import Scenario


class HomeworkGrade(NamedTuple):
    """The result of grading a save."""

    student: str
    lesson: str
    steps: str
    result: Literal["done", "not done", "missing", "rejected", "unreadable"]
    file: str
    help: str = ""
    """A value of ``Independence``, such as ``with hints``; empty for a save from before help was recorded."""
    review: str = ""
    """``right``, ``wrong`` or ``not answered``; empty if the lesson has no review question."""
    percent: float | None = None
    """The share of the steps that were completed without being shown; None if the save is not accepted."""
    title: str = ""
    """The lesson's."""
    reason: str = ""
    """Why it is rejected or unreadable."""
    completed: int = 0
    """The number of steps."""

    def describe_result(self) -> str:
        """Return the result with its reason."""
        return f"{self.result}: {self.reason}" if self.reason else self.result

    @property
    def is_accepted(self) -> bool:
        """Whether the save is a true run of the lesson, finished or not."""
        return self.percent is not None


def grade_submission(submission: Submission) -> HomeworkGrade:
    """Grade a file, or say why it is unreadable."""
    if submission.path is None:
        return _build_unreadable(submission.parts[-1], submission.problem)
    return grade(submission.path)


def _build_unreadable(file: str, reason: str) -> HomeworkGrade:
    return HomeworkGrade(student="", lesson="", steps="", result="unreadable", file=file, reason=reason)


def grade(path: Path) -> HomeworkGrade:
    """Re-execute a save and count its completed steps."""
    try:
        document = read_save_file(path)
    except MissingFile:
        return _build_unreadable(path.name, "there is no such file")
    except StorageError as error:
        return _build_unreadable(path.name, f"it {error.reason}")
    try:
        replay = Replay(document)
        replay.check_comparable()
        while not (replay.advance() and replay.is_finished):
            pass
        run = replay.simulation
        if not get_lesson_name(run):
            raise InvalidReplay("it is not a saved lesson")
        lesson = find_lesson_of(run)
        student = get_student(run)
        if not student or run.seed not in iter_seeds(lesson, student):
            raise InvalidReplay(f"its seed is not that of {student or 'a student'}")
        start = build_start(lesson, run.seed, student, run.rules_version)
        assert isinstance(run.scenario, Scenario)
        assert isinstance(start.scenario, Scenario)
        texts = {name: getattr(start.scenario, name) for name in ("title", "description")}  # a release may reword them
        if replace(run.scenario, **texts) != start.scenario or run.log[: len(start.log)] != start.log:
            raise InvalidReplay("it does not begin like the lesson")
    except ChainroomError as error:
        claimed = clean(get_saved_student(document))
        return HomeworkGrade(student=claimed, lesson="", steps="", result="rejected", file=path.name, reason=str(error))
    progress = Progress(lesson, run)
    bookmarks = replay.document.bookmarks
    marks = read_marks(bookmarks)
    progress.advance(run.world, marks)
    records_help = get_edition(run.rules_version).records_help or any(bookmark.values for bookmark in bookmarks)
    is_help_known = bool(progress.reached) and records_help
    steps = f"{len(progress.reached)} of {len(lesson.step)}"
    earned = set(range(1, len(progress.reached) + 1)) - list_shown_steps(marks)
    return HomeworkGrade(
        student=student,
        lesson=lesson.name,
        steps=steps,
        result="done" if progress.is_done else "not done",
        file=path.name,
        help=compute_independence(marks) if is_help_known else "",
        review=grade_review(progress.lesson, marks),
        percent=100 * len(earned) / len(lesson.step),
        title=lesson.title,
        completed=len(progress.reached),
    )
