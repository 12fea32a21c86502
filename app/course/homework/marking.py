"""Grading a class. The desk and the command line pass in the teacher's answers, and show the result or its question."""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from app.course.catalogue import find_lesson
from app.course.homework.class_list import ClassList
from app.course.homework.class_results import Decisions
from app.course.homework.codes import KeptCode, find_code
from app.course.homework.gradebook import MarkedList, Target, add_marks, has_one_column
from app.course.homework.grading import HomeworkGrade
from app.course.homework.lock import Lock, withhold_totals
from app.course.homework.questions import OpenQuestion
from app.course.homework.report import ClassReport, build_report
from app.course.homework.submissions import Submission
from app.course.homework.whole_set import recall_set
from app.course.lesson import Lesson
from app.course.sets import LessonSet


class Marked(NamedTuple):
    """The results of a class. With a question, there are no marks for the gradebook yet."""

    report: ClassReport
    lesson_set: LessonSet | None
    """What the hand-ins are graded as."""
    recalled_code: str = ""
    """The code that has told which set it is, if the teacher hasn't."""
    marks: MarkedList = MarkedList([], [])
    question: OpenQuestion | None = None


class Marking(NamedTuple):
    """Graded files, and all that the teacher has said about them."""

    submissions: Sequence[Submission]
    graded: Sequence[HomeworkGrade]
    class_list: ClassList | None
    chosen: LessonSet | None
    decisions: Decisions
    target: Target | None
    """None if no marks are wanted for a gradebook."""
    assignments: Sequence[KeptCode]
    """What was assigned on this computer or in this browser, earlier sittings first."""
    find_lesson: Callable[[str], Lesson] = find_lesson
    keys: Sequence[str] | None = None
    """Of the exams that may be marked before their results open. None if all may."""

    def compute(self) -> Marked:
        """Return the results, and the marks or the question that comes first."""
        if self.class_list is None or self.target is None:
            return self._grade_as(self.chosen)
        marked = None
        try:
            recalled = None
            if self.chosen is None and has_one_column(self.class_list, self.target):
                recalled = recall_set(self.graded, self.assignments, self.find_lesson, self.decisions.codes)
            marked = self._grade_as(*recalled) if recalled else self._grade_as(self.chosen)
            marks = add_marks(self.class_list, marked.report.columns, marked.report.completed, self.target)
        except OpenQuestion as question:
            return (marked or self._grade_as(None))._replace(question=question)
        return marked._replace(marks=marks)

    def _grade_as(self, chosen: LessonSet | None, recalled_code: str = "") -> Marked:
        """Unless the teacher has named a code, a set counts with its saved one."""
        decisions = self.decisions
        if chosen:
            decisions = decisions._replace(kept={})
        if chosen and self.assignments and not decisions.codes:
            decisions = decisions._replace(codes={recalled_code or find_code(self.assignments, chosen)} - {""})
        lock = Lock(self.graded, self.keys)
        decisions = decisions._replace(kept={**decisions.kept, **lock.find_sittings()})
        shown = lock.list_shown(has_list=self.class_list is not None)
        report = build_report(self.submissions, shown, self.class_list, chosen, decisions)
        return Marked(withhold_totals(report), chosen, recalled_code)
