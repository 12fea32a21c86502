"""Which lessons the tests play."""

import os
from pathlib import Path

from app.course import editions
from app.course.catalogue import read_lesson
from app.course.forms import is_plain_payment
from app.course.validation import parse_lesson

FIRST_EDITION = editions.FOLDER / "first"
RELEASED = Path(__file__).parents[1] / "released/files/991971ae"


def read_released(name):
    """Return a lesson of 0.5.0, with its claims and wrong solutions. Teachers' lessons on figures are like these."""
    path = RELEASED / "lessons" / f"{name}.toml"
    return parse_lesson(path.read_text(encoding="utf-8"), path, is_trusted=True)


def list_second_edition():
    """Return the frozen lessons with forms and playgrounds, as teachers' files of that release have them."""
    return [read_lesson(path) for path in sorted((editions.FOLDER / "second").glob("*.toml"))]


def list_kinds(lesson):
    """Return the kinds of a lesson's steps, as far as they differ for a front end."""
    kinds = set()
    for step in lesson.step:
        fields = {"choice" if field.choices else "number" for field in step.input} or {"none"}
        has_evidence = any(field.shows for field in step.input)
        traits = (step.is_manual, is_plain_payment(step), "page" in step.goal, "press" in step.solution, has_evidence)
        kinds |= {(step.goal["is"], field, *traits) for field in fields}
    return kinds


def choose_sample(lessons):
    """Return a few lessons that have every kind of step between them, or all under CHAINROOM_FULL."""
    if os.environ.get("CHAINROOM_FULL"):
        return list(lessons)
    missing = set().union(*map(list_kinds, lessons))
    sample = []
    while missing:
        sample.append(max(lessons, key=lambda lesson: len(list_kinds(lesson) & missing)))
        missing -= list_kinds(sample[-1])
    return sample
