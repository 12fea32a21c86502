"""The two numbers that a student earns in a set: lessons completed, and the mark of its exam.

The desk, the command line and a SCORM package all report these.
"""

from collections.abc import Mapping, Set
from typing import NamedTuple

from app.base.formatting import plural
from app.course.points import list_points
from app.course.sets import LessonSet


class Outcome(NamedTuple):
    """What a student has earned in a set."""

    completed: int
    lessons: int
    """How many lessons the set has besides its exams."""
    points: float
    possible: int
    """The points of its exams; 0 without one. In a set that was begun with 0.5.0, lessons have points too."""

    @property
    def mark(self) -> float | None:
        """The percentage of the points; None if the set has none."""
        return 100 * self.points / self.possible if self.possible else None

    def describe_lessons(self) -> str:
        """Return ``2 of 3 lessons``."""
        return f"{self.completed} of {plural(self.lessons, 'lesson')}"

    def describe_points(self) -> str:
        """Return ``3 of 4 points``."""
        return f"{round(self.points, 1):g} of {plural(self.possible, 'point')}"


def compute_outcome(lesson_set: LessonSet, completed: Set[str], points: Mapping[str, float]) -> Outcome:
    """Return the outcome, from the names of the lessons whose steps are all done, and the points earned in each."""
    lessons = {lesson.name for lesson in lesson_set.lessons if not lesson.is_exam}
    possible = list_points(lesson_set.lessons, lesson_set.revision)
    earned = sum(min(points.get(name, 0), most) for name, most in possible.items())
    return Outcome(len(lessons & completed), len(lessons), earned, sum(possible.values()))
