"""The lesson on screen: its driver, and what only the terminal adds to it, such as saving the run."""

import math
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import cached_property
from typing import Final, NamedTuple

from app.base.background import IS_POSSIBLE
from app.base.storage.accounts import WalletAccount
from app.course.catalogue import find_lesson_of
from app.course.driver import LessonRun
from app.course.homework.hand_in import name_set_hand_in
from app.course.lesson import Lesson, Values
from app.course.progress import Progress, is_for_each_student
from app.course.runs import get_lesson_name, get_student
from app.course.saving import save_lesson
from app.course.sets import LessonSet, find_set
from app.course.wording import Reader
from app.run.cache import per_world
from app.run.session import SPEEDS, Session
from app.terminal.shell.program import Program
from chain.errors import ChainroomError
from chain.simulation.double_spend_attack import get_people

HURRY: Final = 10
"""How many times faster the clock runs after each press of enter."""
RETRY_S = 3.0
"""Time between attempts to save a lesson after one has failed."""
HAND_IN: Final = "Hand in this file:"
_get_lessons: Final = per_world(dict[str, Lesson | None])
"""A run's lesson by its name; None if it could not be read."""


class Position(NamedTuple):
    """Where a learner is on the lesson's own screen."""

    seen: int
    entries: Values
    objection: str
    hints: list[str]
    is_story_due: bool = False
    is_touched: bool = False


class Attempt(LessonRun):
    """An attempt at a lesson; one per session."""

    def __init__(self, lesson: Lesson, session: Session) -> None:
        reader = Reader.TERMINAL if session.send is None else Reader.CLASS_TERMINAL
        super().__init__(session, Progress(lesson, session.simulation, reader))
        self.written = lesson
        """With the placeholders that its file has."""
        self.is_closed = False
        """Whether the column is hidden while the run continues."""
        self.name = ""
        """The save that holds the run."""
        self.is_saved = not (session.replay is None and self.progress.is_done and get_student(session.simulation))
        """Whether the save has all completed steps. Finished homework may come from a journal or a moment."""
        self.tried_s = -math.inf
        """When saving was last tried."""
        self.noticed = self.count_results()
        self.is_screen_due = True
        """Whether the lesson's own screen opens as soon as there is something for it to show."""
        self.is_browsing = False
        """Whether the learner has used the program's keys since the lesson's button, so that enter is theirs."""
        self.opened_step = 0
        """The number of the step whose page the button has opened."""
        self.is_mirrored = False
        """Whether this is a second screen, and the first one shows the lesson's own screen."""
        self.unhurried_speed = 0.0
        """The speed to return to after an attempt that the learner has hurried."""

    @cached_property
    def lesson_set(self) -> LessonSet | None:
        """The set that the lesson leads back to."""
        return find_set(self.written, get_student(self.session.simulation))

    @property
    def may_have_screen(self) -> bool:
        """Whether the lesson's own screen can be used. Replays and classes have the column."""
        session = self.session
        is_own = self.is_mirrored if session.is_copy else session.replay is None and session.send is None
        return is_own and not self.is_closed

    @property
    def is_on_figures(self) -> bool:
        """Whether this lesson is shown on figures."""
        return self.may_have_screen and any(step.figure for step in self.lesson.step)

    @property
    def has_screen(self) -> bool:
        """Whether the present stage is shown on the lesson's own screen, instead of the column."""
        if not self.is_on_figures:
            return self.may_have_screen and self.stage == "story"
        return self.stage not in ("step", "reached") or bool(self.lesson.step[self.seen].figure)

    def find_account(self) -> WalletAccount | None:
        """Return the account that the figures call “you”, as long as they are played. Only they can sign for it."""
        people = get_people(self.world)
        if not people or self.progress.is_done or self.is_missed or not self.has_screen:
            return None
        label = f"{self.world.setup.person_names.get(len(people) - 1)}, in this lesson"
        return WalletAccount(number=0, label=label, address=people[-1].address, path=None, public_key=None)

    def describe_position(self) -> Position:
        """Return what a second screen needs besides the run."""
        return Position(
            seen=self.seen,
            entries=dict(self.entries),
            objection=self.progress.objection,
            hints=list(self.hints),
            is_story_due=self.is_story_due,
            is_touched=self.is_touched,
        )

    def mirror(self, position: Position | None) -> None:
        """Show what the first screen shows, as far as this copy of the run has got. None is one of its views."""
        self.is_mirrored = position is not None
        if position is None or position.seen > len(self.progress.reached):
            return
        if position.seen != self.seen:
            self.memo = {}
        self.seen, self.entries, self.progress.objection, self.hints, self.is_story_due, self.is_touched = position

    def hurry(self) -> None:
        """Let the rest of an attempt pass faster."""
        session = self.session
        self.unhurried_speed = self.unhurried_speed or session.speed
        session.speed = min(SPEEDS[-1], session.speed * HURRY)

    @property
    def is_complete(self) -> bool:
        """Whether all steps are done, and the review question, if there is one, is answered. A task may be missed."""
        return self.stage == "summary" or self.is_task_over

    def count_results(self) -> tuple[int, bool]:
        """Return what grading would find: how many steps are done, and whether the lesson is complete."""
        return len(self.progress.reached), self.is_complete


def get_attempt(session: Session) -> Attempt | None:
    """Return the session's attempt; None if the run has no lesson, or one that is left to a class."""
    attempt = next((guide for guide in session.guides if isinstance(guide, Attempt)), None)
    lesson = _find_lesson(session) if attempt is None else attempt.written
    if lesson is not None and not _is_left_to_class(lesson, session):
        return attempt or _begin_attempt(lesson, session)
    if attempt is not None:  # the first student has joined
        session.guides.remove(attempt)
    return None


def _begin_attempt(lesson: Lesson, session: Session) -> Attempt | None:
    try:
        return Attempt(lesson, session)
    except ChainroomError:  # its dice may not fit its texts with this run's seed
        _get_lessons(session.simulation.world)[get_lesson_name(session.simulation)] = None
        return None


def find_class_lesson(session: Session) -> Lesson | None:
    """Return the run's lesson if this terminal has no part in it."""
    lesson = _find_lesson(session)
    return lesson if lesson is not None and _is_left_to_class(lesson, session) else None


def _is_left_to_class(lesson: Lesson, session: Session) -> bool:
    """Where each student does a step, an attempt that is none of theirs would take their payments for its own."""
    is_onlooker = bool(session.simulation.world.tables.owners) and session.send is None
    return is_onlooker and any(is_for_each_student(lesson, step) for step in lesson.step)


def _find_lesson(session: Session) -> Lesson | None:
    name = get_lesson_name(session.simulation)
    known = _get_lessons(session.simulation.world)
    if name and name not in known:
        known[name] = None
        with suppress(ChainroomError):
            known[name] = find_lesson_of(session.simulation)
    return known.get(name)


@contextmanager
def driving(app: Program, attempt: Attempt) -> Iterator[None]:
    """Bring the program up to date with what the driver does: show the run that has gone back, and save results."""
    before = attempt.session
    try:
        yield
    finally:
        if attempt.session is not before:
            app.futures = [attempt.session if future is before else future for future in app.futures]
            app.session = attempt.session
        _keep_results(app, attempt)


def follow_lesson(app: Program) -> None:
    """Let the driver catch up, and start the clock once the learner has done a step by hand."""
    attempt = get_attempt(app.run_shown)
    if attempt is None:
        return
    with driving(app, attempt):
        attempt.advance()
        attempt.leave_moment()  # keys can give commands at any time
        if _is_done_by_hand(attempt):
            attempt.begin(())


def _is_done_by_hand(attempt: Attempt) -> bool:
    """Return whether the learner has given as many commands as the solution, without starting the clock."""
    progress = attempt.progress
    if not progress.is_waiting or progress.attempt is not None or attempt.session.is_copy:
        return False
    step = progress.step
    if step.figure and not progress.reader.is_in_class:
        return False
    has_commands = bool(step.button and step.show) and progress.count_commands(attempt.world) >= len(step.show)
    return has_commands and attempt.session.is_at_work


def _keep_results(app: Program, attempt: Attempt) -> None:
    session = attempt.session
    if attempt.unhurried_speed and not session.is_playing:
        session.speed = attempt.unhurried_speed
        attempt.unhurried_speed = 0.0
    is_watched = session.replay is not None or session.is_copy
    if (attempt.progress.is_done or is_watched) and not attempt.is_on_figures:
        attempt.go_on()  # the column shows the last outcome above what follows
    results = attempt.count_results()
    is_new = results > attempt.noticed
    attempt.noticed = results
    if is_new and attempt.session.replay is None:
        attempt.is_saved = False
        app.attempt(lambda: _save(app, attempt))
        _warn_of_old_hand_in(app, attempt)
    elif not attempt.is_saved and time.monotonic() >= attempt.tried_s + RETRY_S:
        with suppress(ChainroomError):  # the first failure has been reported, and the column keeps saying it
            _save(app, attempt)


def _warn_of_old_hand_in(app: Program, attempt: Attempt) -> None:
    """Say that the file of a set lacks the latest result, if it has been made already."""
    student = get_student(attempt.session.simulation)
    if not (student and attempt.lesson_set):
        return
    name = name_set_hand_in(attempt.lesson_set, student)
    if (app.saves.directory / name).exists():
        app.withdraw(lambda notice: notice.severity == "information")  # such as the advice to hand in that file
        app.show_notice("Your zip file lacks this result. Hand in again from the lesson list.", "warning")


def _save(app: Program, attempt: Attempt) -> None:
    """Save the run, and name the file if it is finished homework. In a browser tab, a button downloads it."""
    attempt.tried_s = time.monotonic()
    attempt.name = save_lesson(app.saves, attempt.session, attempt.name)
    attempt.is_saved = True
    if IS_POSSIBLE and attempt.is_complete and get_student(attempt.session.simulation) and not attempt.lesson_set:
        app.show_notice(f"{HAND_IN} {app.saves.directory / attempt.name}.json")
