"""The points of an exam, or of a lesson of 0.5.0. Only first answers count, since a setback tells what to do instead.

That a step is complete is proved by the run. What was answered first is only known from its records.
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

from app.base.formatting import plural
from app.course.editions import MARKED_REVISIONS
from app.course.lesson import Lesson, Step
from app.course.progress import Progress
from app.course.records import find_first_answer, grade_review, list_shown_steps
from app.run.lesson_records import LessonRecord

REASONS: Final = {"wrong": "Wrong at first", "shown": "Shown", "open": "Not done"}


class Part(NamedTuple):
    """A step that counts, or the last question."""

    name: str
    points: int
    reason: str
    """Why it has earned no point; empty if it has."""


class Score(NamedTuple):
    """What a learner has earned so far."""

    parts: list[Part]

    @property
    def points(self) -> int:
        """The sum, which is never negative."""
        return max(0, sum(part.points for part in self.parts))

    def describe(self) -> str:
        """Return ``3 of 4 points``."""
        return f"{self.points} of {plural(len(self.parts), 'point')}"

    def describe_losses(self) -> str:
        """Return where the other points went; empty if none is missing."""
        names: dict[str, list[str]] = {}
        for part in self.parts:
            if part.reason:
                names.setdefault(part.reason, []).append(part.name)
        return " ".join(f"{reason}: {', '.join(parts)}." for reason, parts in names.items())


def count_points(lesson: Lesson) -> int:
    """Return the points that can be earned in a lesson."""
    return sum(not step.practice for step in lesson.step) + (lesson.review is not None)


def count_miss(step: Step) -> int:
    """Return the points for a wrong first answer. Between two choices, tossing a coin would otherwise earn half."""
    return -1 if step.is_either_or else 0


def compute_score(progress: Progress, records: Sequence[LessonRecord]) -> Score:
    """Return the points of a lesson that has them."""
    steps = enumerate(progress.lesson.step, 1)
    parts = [_score_step(progress, number, records) for number, step in steps if not step.practice]
    if review := grade_review(progress.lesson, records):
        reason = {"right": "", "wrong": REASONS["wrong"]}.get(review, REASONS["open"])
        parts.append(Part("the last question", int(review == "right"), reason))
    return Score(parts)


def _score_step(progress: Progress, number: int, records: Sequence[LessonRecord]) -> Part:
    name = f"step {number}"
    first = find_first_answer(records, number)
    verdict = first.verdict if first else "right"  # a step that is done by hand has no answer to record
    if verdict == "wrong":
        points = count_miss(progress.lesson.step[number - 1])
        return Part(name, points, f"{REASONS[verdict]}, at a point each" if points else REASONS[verdict])
    if number > len(progress.reached):
        return Part(name, 0, REASONS["open"])
    return Part(name, int(verdict == "right"), REASONS.get(verdict, ""))


def compute_percent(progress: Progress, records: Sequence[LessonRecord]) -> float:
    """Return the share of the points, or else of the complete steps. Up to 0.4.0, shown steps don't count."""
    if progress.has_points:
        score = compute_score(progress, records)
        return 100 * score.points / max(1, len(score.parts))
    complete = set(range(1, len(progress.reached) + 1))
    if progress.lesson.revision in MARKED_REVISIONS:
        complete -= list_shown_steps(records)
    return 100 * len(complete) / len(progress.lesson.step)


def list_points(lessons: Sequence[Lesson], revision: int) -> dict[str, int]:
    """Return what can be earned in those lessons of a set that count towards its mark."""
    marked = (lesson for lesson in lessons if lesson.is_exam or revision in MARKED_REVISIONS)
    return {lesson.name: count_points(lesson) for lesson in marked}


def describe_rule(lesson: Lesson) -> str:
    """Return the rule in two sentences, without the parts that a lesson has no use for."""
    counted = [step for step in lesson.step if not step.practice]
    earning = "Each step and the last question earn" if lesson.review else "Each step earns"
    losing = "; a wrong choice between two costs one" if any(map(count_miss, counted)) else ""
    allowed = {
        "this guess": lesson.question is not None,
        "hints": not lesson.is_exam,
        "practice steps": len(counted) < len(lesson.step),
    }
    free = ", ".join(name for name, is_present in allowed.items() if is_present)
    trying = "all that you try before pressing the button"
    freedom = f"{free} and {trying} are free" if free else f"{trying} is free"
    limits = ", but an exam has no hints and no second answers" if lesson.is_exam else ""
    return f"{earning} a point if your first answer is right{losing}. {freedom.capitalize()}{limits}."


def describe_price(progress: Progress, records: Sequence[LessonRecord]) -> str:
    """Return what it costs to be shown the current step."""
    if not progress.has_points:
        return "Your mark will say so. In homework, the step then earns nothing."
    if progress.step.practice:
        return "This step is practice, so it costs no point."
    first = find_first_answer(records, progress.number)
    if first is None:
        return "It costs this step's point."
    if first.verdict == "open":
        return "You have answered already. Unless the solution is the same, your answer counts as wrong."
    return "Only your first answer counts, so it costs nothing more."
