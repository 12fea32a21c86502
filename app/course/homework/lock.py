"""What a desk without the teacher's key may know of an exam whose results aren't open: who has handed it in.

The grades of its tasks are replaced before a report is built, so no table or download can depend on an answer.
"""

from collections import Counter
from collections.abc import Sequence
from typing import Final

from app.course.exam_lock import find_opening_s, is_key, is_locked
from app.course.homework.grading import HomeworkGrade
from app.course.homework.report import ClassReport

NOT_OPEN: Final = "it is handed in, but its results aren't open yet"


class Lock:
    """The exams among some graded files that a desk can't mark yet. Without ``keys``, there is no lock."""

    def __init__(self, graded: Sequence[HomeworkGrade], keys: Sequence[str] | None) -> None:
        self._graded = graded
        codes = {grade.author.code for grade in graded if grade.exam and keys is not None}
        self._codes = {code for code in codes if is_locked(code) and not any(is_key(key, code) for key in keys or ())}

    def hides(self, grade: HomeworkGrade) -> bool:
        """Return whether a file is a task of a locked exam."""
        return bool(grade.exam) and grade.author.code in self._codes

    def find_next_opening_s(self) -> int | None:
        """Return when the next of the locked exams opens."""
        return min(filter(None, map(find_opening_s, self._codes)), default=None)

    def list_shown(self, *, has_list: bool) -> list[HomeworkGrade]:
        """Return the grades without the results of the locked exams."""
        return [_withhold(grade, has_list=has_list) if self.hides(grade) else grade for grade in self._graded]

    def find_sittings(self) -> dict[str, set[str]]:
        """Return the tasks whose usual code is locked. A stray file with another code must not be marked instead."""
        counts: dict[str, Counter[str]] = {}
        for grade in self._graded:
            counts.setdefault(grade.lesson, Counter())[grade.author.code] += 1
        sittings: dict[str, set[str]] = {}
        for grade in filter(self.hides, self._graded):
            if counts[grade.lesson][grade.author.code] == max(counts[grade.lesson].values()):
                sittings.setdefault(grade.lesson, set()).add(grade.author.code)
        return sittings


def _withhold(grade: HomeworkGrade, *, has_list: bool) -> HomeworkGrade:
    author = grade.author if has_list else grade.author._replace(tags=())  # only a list tells whose tags they are
    return grade.refuse("not counted", NOT_OPEN)._replace(
        author=author, exam=grade.exam, title=grade.title, is_withheld=True
    )


def withhold_totals(report: ClassReport) -> ClassReport:
    """Keep the numbers of completed lessons, but don't add up withheld tasks as if they had earned nothing."""
    waiting = {(grade.student, grade.lesson) for grade in report.grades if grade.is_withheld}
    totals = []
    for total in report.totals:
        is_waiting = any((total.grade.student, lesson.name) in waiting for lesson in total.lesson_set.lessons)
        withheld = total._replace(grade=_withhold(total.grade, has_list=False), exam_percent=None)
        totals.append(withheld if is_waiting else total)
    return report._replace(totals=totals)
