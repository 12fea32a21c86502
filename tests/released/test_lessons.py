"""Homework is graded with today's files, so all that decides a mark in a released lesson, exam or set stays as it was.

Words, figures, solutions and claims are free to change. app/course/editions/README.md says how to change the rest.
"""

import tomllib
from pathlib import Path

import msgspec
import pytest
from msgspec.structs import replace

from app.course.catalogue import find_named_lesson
from app.course.sets import list_groups
from app.course.validation import parse_lesson

FILES = Path(__file__).parent / "files"
RULES = {"2f5a946c": 4, "f298316f": 5, "991971ae": 6}
"""The rules version of each release's homework."""
LESSONS = [(release, path.stem) for release in RULES for path in sorted(FILES.glob(f"{release}/lessons/*.toml"))]
UNITS = {
    path.stem.lstrip("0123456789-"): tomllib.loads(path.read_text(encoding="utf-8"))
    for path in sorted(FILES.glob("991971ae/units/*.toml"))
}
TASKS = {
    f"exam-{key}-{number}": task for key, unit in UNITS.items() for number, task in enumerate(unit.get("exam", ()), 1)
}

START = ("scenario", "seed", "dice", "settings", "before", "begin")
# Keys that decide no mark. A new key is guarded until it is listed here.
FREE_IN_LESSON = {"title", "idea", "notes", "background", "words", "number", "part", "rules", "wrong", "claim"}
FREE_IN_STEP = {"id", "text", "task", "hints", "keys", "show", "solution", "speed", "figure", "beside", "afterwards"}
FREE_IN_INPUT = {"label", "shows", "start"}
ADVICE = "finished homework would get another mark: see app/course/editions/README.md"


def omit(value, keys):
    return {key: part for key, part in msgspec.to_builtins(value).items() if key not in keys}


def outline_question(question):
    return question and {"answers": len(question.answers), "right": question.right}


def outline_step(step):
    return omit(step, FREE_IN_STEP) | {
        "button": bool(step.button),
        "goal": omit(step.goal, {"says"}),
        "input": [omit(field, FREE_IN_INPUT) | {"choices": [*field.meanings.values()]} for field in step.input],
        "setback": [setback.holds for setback in step.setback],
    }


def outline_lesson(lesson):
    return omit(lesson, FREE_IN_LESSON) | {
        "step": [outline_step(step) for step in lesson.step],
        "question": outline_question(lesson.question),
        "review": outline_question(lesson.review),
    }


def check_choices(step, released_step):
    """Hand-ins hold the keys of choices. A key may since have become a label, but must mean the same."""
    for field, released_field in zip(step.input, released_step.input, strict=True):
        read_one = replace(field, least=1, most=1).read
        assert {key: read_one(key) for key in released_field.choices} == released_field.meanings, ADVICE


def read_released(release, name):
    path = FILES / release / "lessons" / f"{name}.toml"
    return parse_lesson(path.read_text(encoding="utf-8"), path, is_trusted=True)


@pytest.mark.parametrize(("release", "name"), LESSONS)
def test_a_released_lesson_asks_for_the_same(release, name):
    graded_with = find_named_lesson(f"lesson-{name}", RULES[release])
    released = read_released(release, name)
    assert outline_lesson(graded_with) == outline_lesson(released), ADVICE
    for step, released_step in zip(graded_with.step, released.step, strict=True):
        check_choices(step, released_step)


@pytest.mark.parametrize("name", TASKS)
def test_a_released_exam_task_asks_for_the_same(name):
    source = read_released("991971ae", TASKS[name]["lesson"])
    graded_with = find_named_lesson(f"lesson-{name}", RULES["991971ae"])
    released_step = replace(source.step[TASKS[name]["step"] - 1], practice=False)
    [step] = graded_with.step
    assert outline_step(step) == outline_step(released_step), ADVICE
    check_choices(step, released_step)
    assert {key: getattr(graded_with, key) for key in START} == {key: getattr(source, key) for key in START}, ADVICE


@pytest.mark.parametrize("key", UNITS)
def test_a_released_unit_and_its_exam_have_the_same_parts(key):
    """A set's mark is the mean over its parts, so one more would lower it."""
    unit = UNITS[key]
    tasks = tuple(f"exam-{key}-{number}" for number in range(1, len(unit.get("exam", ())) + 1))
    groups = list_groups()
    assert groups[key if key == "short-path" else f"unit-{key}"].lessons == (*unit["lessons"], *tasks), ADVICE
    if tasks:
        assert groups[f"exam-{key}"].lessons == tasks, ADVICE
