"""The results at the teacher's desk, with a row for each student. site/desk-results.js draws them."""

from collections.abc import Sequence
from typing import Any, Final

from app.base.formatting import to_sentence
from app.course.editions import MARKED_REVISIONS
from app.course.homework.class_list import ClassList
from app.course.homework.grading import HomeworkGrade
from app.course.homework.report import TWICE, ClassReport, Total, format_percent
from app.course.lesson import Lesson
from app.course.syllabus import list_exams

Cell = dict[str, object]
COMPLETED: Final = "Lessons completed"
MISSING: Final = HomeworkGrade("", "", steps="", result="missing", file="")


def describe_report(report: ClassReport, class_list: ClassList | None, *, is_set: bool) -> dict[str, Any]:
    """Return the table, the problems and the first choices. The totals come first, and then each lesson and task."""
    listed = [member.label for member in class_list.members] if class_list else []
    students = [student for student in dict.fromkeys((*listed, *(grade.student for grade in report.grades))) if student]
    titles = {lesson.name: _name_column(lesson) for lesson in report.lessons}
    if not is_set:
        others = (grade for grade in report.grades if grade.is_accepted and grade.lesson not in titles)
        titles = {grade.lesson: grade.title for grade in others} | titles
    grades = {(grade.student, grade.lesson): grade for grade in report.grades}
    completed, marks = _list_total_columns(report, is_set)
    totals = [COMPLETED, *marks] if completed else [*marks]
    exams = {lesson.name for lesson in report.lessons if lesson.is_exam}
    rows = []
    for student in students:
        own = [grades.get((student, lesson)) or grades.get((student, ""), MISSING) for lesson in titles]
        lessons = [grade for grade in own if grade.lesson not in exams]
        cells = [completed.get(student) or _explain_absence(lessons)] if completed else []
        cells += (column.get(student) or _explain_absence(own) for column in marks.values())
        cells += map(_describe_grade, own)
        remark = TWICE if any(grade.is_twice for grade in own) else ""
        if listed and student not in listed:
            remark = "not in the list"
        rows.append({"student": student, "remark": remark, "cells": cells})
    tasks = {lesson.name: lesson.title for lesson in report.lessons if lesson.is_task}
    marked = {name for column in report.columns for name, percent in column.percents.items() if percent is not None}
    marked.update(report.completed.counts if report.completed else ())
    return {
        "columns": [
            *({"title": title, "isTotal": True} for title in totals),
            *({"title": title, "task": tasks.get(name)} for name, title in titles.items()),
        ],
        "rows": rows,
        "students": listed,
        "accepted": len(marked & {*(listed or students)}),
        "problems": [problem._asdict() | {"text": to_sentence(problem.text)} for problem in report.problems],
        "choices": [
            {
                "title": table.title,
                "counts": [
                    choice._asdict() | {"students": learners, "of": answered}
                    for choice, learners, answered in table.counts
                ],
            }
            for table in report.choices
        ],
    }


def _explain_absence(grades: Sequence[HomeworkGrade]) -> Cell:
    """Return the cell of a student who has no total of these grades."""
    return _describe_grade(next((grade for grade in grades if grade.reason), MISSING))


def _name_column(lesson: Lesson) -> str:
    if not lesson.is_task:
        return lesson.title
    return f"Task {list_exams(lesson.revision)[lesson.exam_name].task_names.index(lesson.name) + 1}"


def _list_total_columns(report: ClassReport, is_set: bool) -> tuple[dict[str, Cell], dict[str, dict[str, Cell]]]:
    """Return the cells of the students who have a total: their completed lessons, and their marks by heading."""
    completed = {}
    marks: dict[str, dict[str, Cell]] = {}
    for total in report.totals:
        grade, _, outcome, *_ = total
        if outcome and outcome.lessons:
            label = f"{outcome.completed} of {outcome.lessons}"
            completed[grade.student] = _build_cell(grade, 100 * outcome.completed / outcome.lessons, label)
        if outcome and outcome.possible:
            cell = _build_cell(grade if grade.is_withheld else MISSING, None)
            if total.mark is not None:
                cell = _build_cell(grade, total.mark, _write_percent(total.mark), outcome.describe_points())
            marks.setdefault(_name_mark(total) if is_set else grade.title, {})[grade.student] = cell
    return completed, marks


def _name_mark(total: Total) -> str:
    has_marked_lessons = total.lesson_set.revision in MARKED_REVISIONS and total.outcome and total.outcome.lessons
    return "Mark" if has_marked_lessons else "Exam"


def _write_percent(percent: float) -> str:
    return f"{format_percent(percent)} %"


def _build_cell(grade: HomeworkGrade, percent: float | None, label: str = "", detail: str = "") -> Cell:
    rounded = None if percent is None else round(percent)
    result = "handed in" if percent is None and grade.is_withheld else grade.result
    return {"result": result, "percent": rounded, "label": label, "detail": detail}


def _describe_grade(grade: HomeworkGrade) -> Cell:
    if grade.percent is None:
        return _build_cell(grade, None)
    if grade.exam:
        return _build_cell(grade, grade.percent, grade.verdict) | {"submission": grade.submission}
    progress = grade.help if grade.result == "done" else f"{grade.steps} steps"
    if grade.is_mark:
        return _build_cell(grade, grade.percent, _write_percent(grade.percent), progress)
    return _build_cell(grade, grade.percent, "completed" if grade.result == "done" else "begun", progress)
