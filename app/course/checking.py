"""What ``lesson check`` finds on one seed, and how much of a lesson its claims cover."""

from collections.abc import Set
from typing import NamedTuple

from app.base.formatting import plural
from app.course.claims import Examination, Refutation
from app.course.lesson import Lesson, Setback
from app.course.solving import FaultyLesson, MetSetback, SetbackId, try_lesson


class SeedResult(NamedTuple):
    """The result of playing a lesson's solutions and claims on a seed."""

    problem: str
    """What is wrong with the solution or a wrong solution; empty if nothing is."""
    met: set[MetSetback]
    refutations: list[Refutation]


class Coverage(NamedTuple):
    """Which of the texts that judge a learner are backed by a claim or a source."""

    summary: str
    gaps: list[str]


def check_seed(lesson: Lesson, seed: int) -> SeedResult:
    """Play the solution and the wrong solutions to their ends, and test the claims. Raises ChainroomError."""
    examination = Examination(lesson, seed)
    problem = ""
    met: set[MetSetback] = set()
    try:
        met = try_lesson(examination.get_stages()).met
    except FaultyLesson as fault:
        problem = f"with seed {seed}, {fault}"
    return SeedResult(problem, met, examination.find_refutations())


def measure_coverage(lesson: Lesson, met: Set[SetbackId] | None) -> Coverage:
    """Return which right answers and setbacks have a claim or a source.

    ``met`` has the setbacks that were shown while the lesson was played. With None, they only need to have a claim.
    """
    quoted = {claim.says for claim in lesson.claim}
    answers = [question.right_answer for question in (lesson.question, lesson.review) if question]
    open_answers = [f"the right answer “{answer}” has no claim" for answer in answers if answer not in quoted]
    setbacks = {
        (step_number, number): setback
        for step_number, step in enumerate(lesson.step, 1)
        for number, setback in enumerate(step.setback, 1)
    }
    open_setbacks = [
        f"setback {number} of step {step_number} {gap}"
        for (step_number, number), setback in setbacks.items()
        if (gap := _describe_gap(setback, quoted, was_met=met is None or (step_number, number) in met))
    ]
    counts = (
        f"{len(answers) - len(open_answers)} of {plural(len(answers), 'right answer')}",
        f"{len(setbacks) - len(open_setbacks)} of {plural(len(setbacks), 'setback')}",
    )
    return Coverage(f"{' and '.join(counts)} have a claim or a source", [*open_answers, *open_setbacks])


def _describe_gap(setback: Setback, quoted: Set[str], *, was_met: bool) -> str:
    if not (setback.claim or setback.source or any(says in setback.says for says in quoted)):
        return "has no claim"
    return "" if was_met else "was never met, so its claim is untested"
