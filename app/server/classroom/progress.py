"""Who may act in a class's lesson: each person in steps such as paying, and the teacher in all others."""

from collections.abc import Sequence

from msgspec.structs import replace

from app.course.driver import LessonRun
from app.course.forms import is_plain_payment, read_amount
from app.course.goals import evaluate_goal, is_personal
from app.course.lesson import Lesson, Step, Values, adapt_lesson, name_controls
from app.course.payment_goal import iter_own
from app.course.progress import Progress, is_for_each_student
from app.course.records import find_first
from app.course.wording import Reader
from app.run.blocks.heads import get_node_tip
from app.run.lesson_records import LessonRecord
from app.run.session import Session
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import COIN, TimeUs


class ClassProgress(Progress):
    """The steps that a class has completed. A record ends each personal step."""

    def __init__(self, lesson: Lesson, run: Simulation, *, is_demonstrated: bool = False) -> None:
        super().__init__(lesson, run, Reader.CLASS)
        self.has_personal_steps = any(is_personal(step.goal) for step in lesson.step)
        self.is_demonstrated = is_demonstrated
        """Whether the teacher also does the personal steps, for a class without phones."""
        if is_demonstrated and all(step.figure for step in lesson.step):  # with the words and figures of one learner
            self.lesson = name_controls(adapt_lesson(lesson, run.seed, run.rules_version, Reader.PAGE), Reader.PAGE)
            self.written = self.lesson
        self.is_watched = False
        """Whether the class has played a step on its figure, and so sees the outcome there before it goes on."""
        self._own_outcomes: dict[tuple[int, int], tuple[object, str]] = {}
        """By node and step: what an outcome was worked out for, and the outcome."""

    @property
    def is_personal(self) -> bool:
        """Whether each person has to do the current step."""
        return not self.is_done and self.is_for_each(self.step)

    def is_for_each(self, step: Step) -> bool:
        """Return whether each person has to do a step."""
        return is_for_each_student(self.lesson, step) and not self.is_demonstrated

    @property
    def has_setbacks(self) -> bool:
        """Whether the teacher has begun an attempt. Until then, the class may do as it likes."""
        return self.attempt is not None and self.next_us > self.attempt.time_us

    def describe_outcome(self, world: World, at_us: TimeUs) -> str:
        """Return what happened if the current step's goal is reached at a moment. Personal steps wait for records."""
        return "" if self.is_personal else super().describe_outcome(world, at_us)

    def build_end(self, at_us: TimeUs, text: str) -> LessonRecord:
        """Return the record that ends a personal step. Students' terminals go on only when their own step is done."""
        return replace(self.build_record(at_us, text), kind="end")

    def _check_next(self, world: World, records: Sequence[LessonRecord]) -> bool:
        if self.is_personal and (end := find_first(records, "end")):
            self._reach(end)
            return True
        return super()._check_next(world, records)

    def waits_for_teacher(self) -> bool:
        """Return whether the clock should stand until the teacher presses a button."""
        if self.is_done or self.setback:
            return True
        return bool(self.step.button) and not self.is_personal and self.attempt is None

    def stops_clock(self, ended: Step) -> bool:
        """Return whether the class has something to read or to decide. Personal steps need a running clock.

        So do those who catch up after the last one.
        """
        return self.waits_for_teacher() and not (self.is_done and self.is_for_each(ended))

    # The teacher ------------------------------------------------------------------------------------------------------

    def get_driver(self, session: Session) -> LessonRun:
        """Return the driver of this progress in the class's session."""
        drivers = (guide for guide in session.guides if isinstance(guide, LessonRun) and guide.progress is self)
        return next(drivers, None) or LessonRun(session, self)

    def follow(self, session: Session) -> None:
        """Catch up with the run. Without a figure, a class sees an outcome and the next step together."""
        driver = self.get_driver(session)
        driver.follow()
        if not self.is_watched:
            driver.go_on()

    def shows_outcome(self, session: Session) -> bool:
        """Return whether the class is still looking at the figure of a step that is complete."""
        return self.get_driver(session).stage == "reached"

    def go_on(self, session: Session) -> None:
        """Leave the outcome of a step for what follows."""
        self.is_watched = False
        self.follow(session)

    def perform_due(self, session: Session) -> None:
        """Perform the actions of the teacher's attempt whose time has come."""
        self.get_driver(session).perform_due()

    def begin_attempt(self, session: Session, values: Values) -> None:
        """Commit the class's decision. Raises ChainroomError."""
        self.is_watched = bool(self.step.figure)
        self.get_driver(session).commit(values)

    # Each student ----------------------------------------------------------------------------------------------------

    def find_amount(self, step: Step) -> str:
        """Return the coins that each student has to pay in a step, or an empty string if any number will do.

        A step that was written for a figure has no field for them, and its button names them.
        """
        is_fixed = is_plain_payment(step) and any(own.figure for own in self.source.step if own.id == step.id)
        amount = read_amount(step) if is_fixed else ""
        return amount if amount.isdecimal() else ""

    def _has_paid(self, step: Step, world: World, at_us: TimeUs, node: int) -> bool:
        amount = self.find_amount(step)
        own = iter_own(world, TimeUs(0), at_us, node=node)
        return not amount or any(record.signed.transaction.action.amount == int(amount) * COIN for record, _ in own)

    def _get_own_outcome(self, index: int, world: World, since_us: TimeUs, at_us: TimeUs, node: int) -> str:
        """Return how a node's owner has done a personal step, or an empty string. Only a block can change that."""
        basis = get_node_tip(world, node, at_us).hash, world.tables.owners[node].address, since_us
        known_basis, outcome = self._own_outcomes.get((node, index), (None, ""))
        if known_basis != basis:
            step = self.lesson.step[index]
            is_paid = self._has_paid(step, world, at_us, node)
            outcome = evaluate_goal(step.goal, world, since_us, at_us, node=node) if is_paid else ""
            self._own_outcomes[node, index] = basis, outcome
        return outcome

    def find_own(self, world: World, at_us: TimeUs, node: int) -> tuple[str, Step | None]:
        """Return what the owner of a node has done last, and their step: None if they have done the class's.

        It is an earlier one if the class has gone on without them.
        """
        happened = ""
        since_us = self.begin_us
        for index, step in enumerate(self.lesson.step[: len(self.reached) + 1]):
            reached = self.reached[index] if index < len(self.reached) else None
            if self.is_for_each(step):
                progress = self._get_own_outcome(index, world, since_us, at_us, node)
            else:
                progress = reached.text if reached else ""
            if not progress:
                return happened, step
            happened = progress
            since_us = reached.time_us if reached else since_us
        return happened, None
