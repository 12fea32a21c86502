"""Grading of homework. Saves are re-executed, so they can't be written by hand, and a copied one has another's seed.

A file may contain anything, and costs only its own row. Nothing is computed until its name and seed are a student's.
A save has a digest for each event, which shows that its author has computed the run, so it is replayed however long it
is. Only work that no digest vouches for is limited (chain/work.py). A run that isn't judged to its end gets no mark.
"""

from pathlib import Path
from typing import Final, Literal, NamedTuple

from msgspec.structs import replace

from app.base.storage.errors import MissingFile, StorageError
from app.base.storage.save_limits import HAND_IN
from app.base.storage.saves import SaveDocument, read_save_file
from app.base.text import clean
from app.course.catalogue import find_last_revision, find_named_lesson
from app.course.editions import MARKED_REVISIONS, get_edition
from app.course.first_choices import FirstChoice, list_first_choices
from app.course.homework.own_failure import check_cause, find_own_cause
from app.course.homework.submissions import MAX_NAME_LETTERS, Submission
from app.course.homework.tries import Try, read_try
from app.course.lesson import Lesson
from app.course.points import compute_percent
from app.course.progress import Progress
from app.course.records import compute_independence, grade_review
from app.course.runs import get_saved_revision, get_saved_student, parse_scenario_name, prepare_start
from app.course.students import Student, iter_seeds, list_endings, read_student
from app.course.verdicts import judge_task
from app.run.lesson_records import LessonRecord, read_records
from chain.errors import ChainroomError, InvalidReplay, InvalidScenario, TooMuchWork, describe_error
from chain.replay import Replay, RunDocument, check_rules_version, read
from chain.scenario import Scenario, convert_scenario
from chain.simulation.commands import SetPayee
from chain.simulation.simulation import Simulation
from chain.snapshot import Report, ignore_progress
from chain.work import WORK_PER_S, Job, finish, limit_job, limit_work, scale_job

IDLE_WORK: Final = 60 * WORK_PER_S
"""The work allowed from one event to the next, and for judging a run without events: about a week of virtual time."""
RECORD_WORK: Final = WORK_PER_S // 10
"""The work that each event adds to the limit for judging: more than the seconds between two blocks of Bitcoin need."""
SLICE_EVENTS: Final = 10
SLICE_SECONDS: Final = 100
TOO_MUCH: Final = "it needs far more computing than its events explain"
FIRST_RULES_WITH_CODES: Final = 7
NOT_JUDGED: Final = "not judged"
TEXTS: Final = ("title", "description", "student")
"""Keys of a scenario that a release may reword or lack."""
MAX_REASON_LETTERS: Final = 400
Result = Literal["done", "not done", "not judged", "not counted", "missing", "rejected", "unreadable"]


class HomeworkGrade(NamedTuple):
    """The result of grading a save."""

    student: str
    lesson: str
    steps: str
    result: Result
    file: str
    help: str = ""
    """A value of ``Independence``, such as ``with hints``; empty for a save from before help was recorded."""
    review: str = ""
    """``right``, ``wrong`` or ``not answered``; empty if the lesson has no review question."""
    percent: float | None = None
    """The mark (app/course/points.py); None if the save is not accepted, or not judged to its end."""
    title: str = ""
    """The title of the lesson."""
    reason: str = ""
    """Why it has no mark."""
    completed: int = 0
    """The number of complete steps."""
    exam: str = ""
    """The exam that the lesson is a task of."""
    revision: int = 1
    """The revision of the course that the save names."""
    edition: tuple[int, int] = (0, 0)
    """Which form of the lesson it is marked by: the ``rules`` of its edition, and the last revision that has it."""
    choices: tuple[FirstChoice, ...] = ()
    may_go_on: bool = False
    """Whether it is not judged only because that would have taken more work."""
    is_mark: bool = True
    """Otherwise ``percent`` only says how much is complete."""
    author: Student = Student("")
    """Whose work the save says it is. ``student`` is the one for whom it counts."""
    is_exam: bool = False
    is_before_codes: bool = False
    """Whether it has no code, and may be from a release that had none."""
    exam_try: Try | None = None
    is_twice: bool = False
    """Whether the student has handed in two tries at this exam."""
    submission: int | None = None
    """The index of its file among those of the class. Their names may repeat."""
    fingerprint: str = ""
    """Of the lesson's text, if that came from a file or a link."""
    is_withheld: bool = False
    """Whether it stands for a result that a desk can't show yet (lock.py)."""
    is_other_file: bool = False
    """Whether its file is no homework at all."""

    def refuse(self, result: Result, reason: str) -> HomeworkGrade:
        """Return the row for a sound save that doesn't count."""
        return HomeworkGrade(self.student, self.lesson, steps="", result=result, file=self.file, reason=reason)

    def describe_result(self) -> str:
        """Return the result with its reason."""
        return f"{self.result}: {self.reason}" if self.reason else self.result

    @property
    def verdict(self) -> str:
        """For a task with a mark: ``right``, ``wrong`` or ``not answered``. Otherwise empty."""
        if not self.exam or self.percent is None:
            return ""
        if self.percent:
            return "right"
        answers = self.exam_try.answers if self.exam_try else ()
        return "wrong" if any(answer.points is not None for answer in answers) else "not answered"

    @property
    def is_accepted(self) -> bool:
        """Whether the save is a student's run of the lesson, as far as it was judged."""
        return self.result in ("done", "not done", NOT_JUDGED)


def grade_submission(submission: Submission, budgets: int = 1, report: Report = ignore_progress) -> HomeworkGrade:
    """Grade a file, with a multiple of the usual limits. Raises OwnFailure; any other error becomes its result."""
    return finish(begin_grading(submission, budgets), report)


def grade(path: Path, budgets: int = 1) -> HomeworkGrade:
    """Grade the save at a path."""
    return grade_submission(Submission((path.name,), path), budgets)


def begin_grading(submission: Submission, budgets: int = 1) -> Job[HomeworkGrade]:
    """Grade a file in slices. To give up after a slice, throw TooMuchWork with the reason into the job."""
    path = submission.path
    if path is None:
        unreadable = _build_unreadable(submission.parts[-1], submission.problem)
        return unreadable._replace(is_other_file=submission.is_other_file)
    try:
        document = read_save_file(path, HAND_IN)
    except Exception as error:
        check_cause(error, submission.parts[-1])
        return _build_unreadable(path.name, _explain_unreadable(error))
    student = ""
    try:
        student = _find_claimed_student(document)
        result = yield from _grade_run(document, student, budgets)
    except Exception as error:
        check_cause(error, submission.parts[-1])
        result = HomeworkGrade("", lesson="", steps="", result="rejected", file="", reason=_explain(error))
    author = read_student(student)
    name = clean(author.name, MAX_NAME_LETTERS)
    return result._replace(student=name, author=author._replace(name=name), file=path.name)


def _build_unreadable(file: str, reason: str) -> HomeworkGrade:
    reason = clean(reason, MAX_REASON_LETTERS)
    return HomeworkGrade(student="", lesson="", steps="", result="unreadable", file=file, reason=reason)


def _explain_unreadable(error: Exception) -> str:
    if isinstance(error, MissingFile):
        return "there is no such file"
    return f"it {error.reason}" if isinstance(error, StorageError) else _explain(error)


def _explain(error: Exception) -> str:
    if isinstance(error, ChainroomError):
        return clean(describe_error(error), MAX_REASON_LETTERS)
    return f"chainroom fails on it ({type(error).__name__})"


def _find_claimed_student(document: SaveDocument) -> str:
    """Return the student of a save. If it has none, return the name that its title ends with, for its rejection."""
    scenario = document.get("scenario")
    endings = list_endings(str(scenario.get("title", ""))) if isinstance(scenario, dict) else []
    return get_saved_student(document) or next(reversed(endings), "")


def _grade_run(document: SaveDocument, student: str, budgets: int) -> Job[HomeworkGrade]:
    """Re-execute a save, and judge it. Raises ChainroomError if it is not the student's run of a lesson."""
    saved = read(document)
    lesson = _identify(saved, student)
    unjudged = HomeworkGrade(
        student=student,
        lesson=lesson.name,
        steps="",
        result=NOT_JUDGED,
        file="",
        title=lesson.title,
        exam=lesson.exam_name,
        revision=lesson.revision,
        edition=(get_edition(saved.rules_version).rules, find_last_revision(lesson)),
        is_exam=lesson.is_exam,
        fingerprint=lesson.fingerprint,
        is_before_codes=not read_student(student).code and saved.rules_version < FIRST_RULES_WITH_CODES,
    )
    try:
        start = yield from scale_job(prepare_start(lesson, saved.seed, student, saved.rules_version), 0, 0.1)
        _check_start(saved, start)
        run = yield from scale_job(_replay(document, budgets * IDLE_WORK), 0.1, 0.7)
        work = budgets * (IDLE_WORK + RECORD_WORK * len(run.history.records))
        judging = _judge(lesson, run, read_records(saved.bookmarks))
        progress, records = yield from scale_job(limit_job(judging, work, TOO_MUCH), 0.7, 1)
    except InvalidReplay:
        raise
    except TooMuchWork as error:
        return unjudged._replace(reason=str(error), may_go_on=True)
    except Exception as error:  # it may be the fault of the lesson, and not of the student
        if find_own_cause(error):
            raise
        return unjudged._replace(reason=f"{_explain(error).rstrip('.')}. Open the file, and mark it by hand")
    records_help = get_edition(run.rules_version).records_help or any(bookmark.values for bookmark in saved.bookmarks)
    return unjudged._replace(
        steps=f"{len(progress.reached)} of {len(lesson.step)}",
        result="done" if progress.is_done else "not done",
        help=compute_independence(records) if progress.reached and records_help else "",
        review=grade_review(progress.lesson, records),
        percent=compute_percent(progress, records),
        is_mark=lesson.is_exam or lesson.revision in MARKED_REVISIONS,
        completed=len(progress.reached),
        choices=tuple(list_first_choices(progress, records)),
        exam_try=read_try(progress, records, saved.seed) if lesson.is_exam and progress.has_points else None,
    )


def _identify(saved: RunDocument, student: str) -> Lesson:
    """Return the lesson of a save whose seed is the student's. Raises ChainroomError."""
    check_rules_version(saved.rules_version)
    scenario_name = str(saved.scenario.get("name", ""))
    if not parse_scenario_name(scenario_name)[0]:
        raise InvalidReplay("it is not a saved lesson")
    lesson = find_named_lesson(scenario_name, saved.rules_version, get_saved_revision(saved.scenario))
    is_name = student and student.encode(errors="replace").decode() == student
    if not is_name or saved.seed not in iter_seeds(lesson.name, student):
        raise InvalidReplay(f"its seed is not that of {read_student(student).name or 'a student'}")
    return lesson


def _check_start(saved: RunDocument, start: Simulation) -> None:
    """Raise InvalidReplay unless a save could be a run of its lesson. Its network is not built for that."""
    assert isinstance(start.scenario, Scenario)
    try:
        with limit_work(IDLE_WORK, TOO_MUCH):
            scenario = convert_scenario(saved.scenario, saved.rules_version)
    except InvalidScenario as error:
        raise InvalidReplay(f"this run is damaged: {describe_error(error)}") from None
    texts = {name: getattr(start.scenario, name) for name in TEXTS}
    if replace(scenario, **texts) != start.scenario or [*saved.commands[: len(start.log)]] != start.log:
        raise InvalidReplay("it does not begin like the lesson")
    if any(isinstance(entry.command, SetPayee) for entry in saved.commands[len(start.log) :]):
        raise InvalidReplay("it mines into a wallet, which no lesson allows")


def _replay(document: SaveDocument, idle_work: int) -> Job[Simulation]:
    """Re-execute a save. Raises InvalidReplay, and TooMuchWork if it needs more than ``idle_work`` for an event."""
    replay = Replay(document)
    run = replay.simulation
    left = idle_work
    while not replay.is_finished:
        compared = len(run.history.records)
        with limit_work(left, TOO_MUCH) as budget:
            replay.advance(SLICE_EVENTS)
        left = idle_work if len(run.history.records) > compared else left - budget.spent
        yield run.now_us / max(1, replay.document.end_us)
    return run


def _judge(lesson: Lesson, run: Simulation, records: list[LessonRecord]) -> Job[tuple[Progress, list[LessonRecord]]]:
    """Return how far a run has got, and its records with the verdicts that the file of an assigned exam lacks."""
    judged = yield from judge_task(lesson, run.seed, records, run.rules_version)
    if judged is not None:
        return judged.progress, judged.records
    progress = Progress(lesson, run)
    while not progress.advance(run.world, records, SLICE_SECONDS):
        yield min(1, progress.next_us / max(1, run.now_us))
    return progress, records
