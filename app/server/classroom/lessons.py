"""Follows the lesson that a class takes, if its run has one. steps.py starts and ends lessons."""

import secrets
from contextlib import suppress
from typing import NamedTuple

from pydantic import BaseModel, Field

from app.course.catalogue import find_lesson_of
from app.course.driver import LessonRun
from app.course.forms import is_offered
from app.course.lesson import Lesson, Step
from app.course.records import find_first
from app.course.runs import get_lesson_name
from app.course.wording import PHONE, list_commands
from app.run.actions.language import FORMS, describe_contract_action, parse_timed
from app.run.session import Session
from app.server.classroom.ballots import StepVote
from app.server.classroom.progress import ClassProgress
from app.server.host import SessionHost
from chain.errors import ChainroomError
from chain.simulation.halts import is_on_demand
from chain.simulation.simulation import Simulation


def is_led_by_teacher(lesson: Lesson) -> bool:
    """Return whether every step is a form on the teacher's page."""
    return not any(step.is_manual or step.is_personal for step in lesson.step)


def _asks_for_blocks(written: Step) -> bool:
    return "mine" in list_commands(written.task, PHONE)


def keeps_network(lesson: Lesson, rules_version: int) -> bool:
    """Return whether a class shares a lesson's nodes, so that they stay as its words describe them.

    That is so if the class only votes. Saved classes of earlier rules have no seats.
    """
    return rules_version >= 7 and is_led_by_teacher(lesson) and not any(map(_asks_for_blocks, lesson.step))


def needs_seats(run: Simulation) -> bool:
    """Return whether a run makes room for a class with seats, and not with more nodes."""
    with suppress(ChainroomError):  # the lesson may have been deleted
        return bool(get_lesson_name(run)) and keeps_network(find_lesson_of(run), run.rules_version)
    return False


def has_staged_blocks(run: Simulation) -> bool:
    """Return whether only the teacher's buttons make blocks. Students' coins would take the lesson's room in them."""
    if not (get_lesson_name(run) and is_on_demand(run.world)):
        return False
    with suppress(ChainroomError):  # the lesson may have been deleted
        return is_led_by_teacher(find_lesson_of(run))
    return False


class LessonNotes(BaseModel):
    """What is saved about the class's lesson."""

    is_demonstrated: bool = False
    """Whether the teacher has begun its personal steps without participants. Those who join later only watch them."""
    vote: StepVote = StepVote()
    has_hands: bool = False
    """Whether the teacher has asked for shows of hands beside the phones."""
    left_votes: dict[int, StepVote] = Field(default={}, exclude=True)
    """The last vote on each step that the class has left, by the step's number."""

    def begin_vote(self, step: int) -> None:
        """Open the vote on a step. One that the class returns to has its votes again; a new attempt has none."""
        kept = self.left_votes.pop(step, StepVote())
        if self.vote.step not in (0, step):
            self.left_votes[self.vote.step] = self.vote
        candidates = self.vote.candidates if self.vote.step == step and self.vote.is_played else kept.candidates
        number = self.vote.number + 1
        self.vote = StepVote(
            id=secrets.token_hex(8),
            number=number,
            step=step,
            ballots=kept.ballots,
            hands=kept.hands,
            candidates=candidates,
        )

    def begin_lesson(self) -> None:
        """Forget what belongs to the lesson before."""
        self.is_demonstrated = False
        self.left_votes = {}
        self.vote = StepVote(number=self.vote.number)

    def drop_ballots(self, student: str) -> None:
        """Drop the ballots of a student who is removed. Those of closed votes have already been scored."""
        for vote in (self.vote, *self.left_votes.values()):
            vote.ballots.pop(student, None)

    def reassign(self, old_id: str, new_id: str) -> None:
        """Give a student's ballots to another id."""
        for vote in (self.vote, *self.left_votes.values()):
            if old_id in vote.ballots:
                vote.ballots.setdefault(new_id, vote.ballots.pop(old_id))


class LeftLesson(NamedTuple):
    """A lesson of the plan, as the class has left it."""

    position: int
    session: Session
    is_playing: bool
    round_id: str
    """Of the question that was on the pages, if any."""


class LessonFollower:
    """The lesson of a host's run."""

    def __init__(self, host: SessionHost, notes: LessonNotes) -> None:
        self.host = host
        self.notes = notes
        self.own: Session | None = None
        """The class's own run during a lesson, unless the server has restarted since."""
        self.left: LeftLesson | None = None
        """The plan's latest lesson, until another one starts or the server restarts."""
        self._followed: Simulation | None = None  # the run whose lesson has been looked for

    def list_calls(self, node: int) -> dict[str, str]:
        """Return the contract calls that a participant's step of the lesson offers, by description."""
        progress = self.get_progress()
        if progress is None:
            return {}
        _, step = progress.find_own(self.host.world, self.host.now_us, node)
        if step is None or step.goal["is"] != "contract" or progress.is_demonstrated:
            return {}
        texts = [parse_timed(line)[1] for line in (*step.show, *step.build_actions(step.solution))]
        return {describe_contract_action(text): text for text in texts if text.startswith(("deploy ", "call "))}

    def list_actions(self) -> list[str]:
        """Return the actions of the lesson's current step that are up to the teacher."""
        progress = self.get_progress()
        if progress is None or progress.is_done or progress.step.goal["is"] == "points":  # teams pay for theirs
            return []
        if is_offered(progress.step):  # it has its own form, and the class has to find the solution
            return []
        texts = (parse_timed(line)[1] for line in progress.list_solving_actions(self.host.world, self.host.now_us))
        return [text for text in texts if text.split()[0] not in (*FORMS, "mine-block")]

    def allows_mining(self) -> bool:
        """Return whether participants can find blocks without work. In most steps, these would change the result."""
        progress = self.get_progress()
        if progress is None or progress.is_done:
            return progress is None
        return _asks_for_blocks(progress.written.step[len(progress.reached)])

    def get_progress(self) -> ClassProgress | None:
        """Return the class's progress in the current lesson, or None."""
        session = self.host.session
        run = session.simulation
        if not get_lesson_name(run):
            return None
        progress = self._find_progress() or ClassProgress(find_lesson_of(run), run)
        if progress.has_personal_steps:
            progress = self._fit_to_participants(progress)
        progress.follow(session)
        return progress

    def _fit_to_participants(self, progress: ClassProgress) -> ClassProgress:
        """Return a progress that leaves personal steps to the teacher, or to the participants if there are any."""
        session = self.host.session
        driver = progress.get_driver(session)
        has_participants = bool(self.host.world.tables.owners or find_first(driver.records, "end"))
        is_demonstrated = self.notes.is_demonstrated or not has_participants
        if is_demonstrated == progress.is_demonstrated:
            return progress
        session.guides.remove(driver)
        return ClassProgress(progress.source, session.simulation, is_demonstrated=is_demonstrated)

    def _find_progress(self) -> ClassProgress | None:
        known = (guide.progress for guide in self.host.session.guides if isinstance(guide, LessonRun))
        return next((progress for progress in known if isinstance(progress, ClassProgress)), None)

    def follow(self) -> None:
        """Stop the clock where a step ends, and perform the actions that are due, whether or not a page is open."""
        session = self.host.session
        if not session.is_at_work or session.is_busy:
            return
        if self._followed is session.simulation and self._find_progress() is None:
            return  # it has no lesson, or one that can't be read
        self._followed = session.simulation
        with suppress(ChainroomError):  # the pages report it
            if (progress := self.get_progress()) is not None:
                progress.perform_due(session)
