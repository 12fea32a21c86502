"""Homework: each student has a seed derived from who they are and from the assignment's code."""

import re
from collections.abc import Sequence
from typing import Final, NamedTuple
from unicodedata import normalize

from app.course.catalogue import explain_limit
from app.course.exam_lock import TIMED_CODE
from app.course.history import SavedAttempt, find_sitting
from app.course.lesson import Lesson
from app.course.runs import prepare_start, roll_seed
from app.course.sets import LessonSet
from app.course.students import Student, find_spelling, iter_seeds
from app.run.sharing import is_line
from chain.errors import InvalidInput
from chain.simulation.simulation import Simulation
from chain.wording import quote_value
from chain.work import WORK_PER_S, Job, finish, limit_job

START_WORK: Final = 15 * WORK_PER_S
"""What a lesson from a link may compute before its first step without asking."""
CODE: Final = re.compile(rf"([a-z0-9]{{1,32}}|{TIMED_CODE.pattern})(-[a-z0-9]{{1,16}}){{0,4}}")


class Assignment(NamedTuple):
    """A lesson and, if it is homework, whose."""

    lesson: Lesson
    student: str = ""
    """With the code of their link (app/course/students.py)."""

    def within(self, lesson_set: LessonSet) -> Assignment:
        """Return the assignment with its lesson as a set has it, whose revision may be an earlier one."""
        members = {lesson.name: lesson for lesson in lesson_set.lessons}
        return self._replace(lesson=members.get(self.lesson.name, self.lesson))

    def prepare_start(self, seed: int | None = None) -> Job[Simulation]:
        """Compute a new run. Homework has the student's seed, whatever is asked for.

        Raises ChainroomError. After TooMuchWork, front ends ask whether to trust the lesson, and then begin again.
        """
        if self.student:
            seed = choose_seed(self.lesson, self.student)
        elif seed is None:
            seed = roll_seed(self.lesson)
        job = prepare_start(self.lesson, seed, self.student)
        refusal = explain_limit(self.lesson)
        return limit_job(job, START_WORK, refusal) if refusal else job

    def prepare_next_start(self, attempts: Sequence[SavedAttempt]) -> Job[Simulation]:
        """Compute a new run that has no save yet. A task joins the latest sitting of its exam, and homework its try."""
        student = find_spelling(self.student, [attempt.student for attempt in attempts])
        sitting = find_sitting(attempts, self.lesson.name) if self.lesson.is_task else None
        return self._replace(student=student).prepare_start(sitting.seed if sitting else None)

    def build_start(self, seed: int | None = None) -> Simulation:
        """Return a new run at once. Raises ChainroomError."""
        return finish(self.prepare_start(seed))


def parse_student(typed: str, code: str = "") -> str:
    """Return the text that stands for a student with the code of their link; empty without a name.

    Raises InvalidInput.
    """
    name = " ".join(normalize("NFC", typed).split())
    assigned, *tags = parse_code(code).split("-")
    return Student(name, assigned, tuple(tags)).write() if name else ""


def parse_code(typed: str) -> str:
    """Return a code as links have it, or nothing. Raises InvalidInput."""
    code = typed.strip().lower()
    if code and not CODE.fullmatch(code):
        raise InvalidInput("code", typed, "the letters and digits after “code=” in the link")
    return code


def choose_seed(lesson: Lesson, student: str) -> int:
    """Return a student's seed. Raises InvalidInput if the lesson can't be homework."""
    if is_line(lesson.scenario):
        sentence = (
            f"The lesson can't be {quote_value(lesson.name) or 'empty'}. "
            "It must be one that begins with a scenario. A moment has the same seed for all."
        )
        raise InvalidInput(
            "lesson",
            lesson.name,
            "one that begins with a scenario. A moment has the same seed for all",
            sentence=sentence,
        )
    return next(iter_seeds(lesson.name, student))
