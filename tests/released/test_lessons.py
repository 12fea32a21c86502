"""Homework is graded with today's files, so all that decides a mark in a released lesson, exam or set stays as it was.

Words, figures, solutions and claims are free to change. To change the rest, freeze it: app/course/editions/README.md.
"""

import tomllib
from contextlib import contextmanager
from pathlib import Path

import msgspec
import pytest
from msgspec.structs import replace

from app.course.catalogue import find_named_lesson
from app.course.sets import list_groups
from app.course.validation import parse_lesson
from chain.errors import ChainroomError
from tools import freeze

FILES = Path(__file__).parent / "files"
RULES = {"2f5a946c": 4, "f298316f": 5, "991971ae": 6}
"""The rules version of each release's homework."""
LESSONS = [(release, path.stem) for release in RULES for path in sorted(FILES.glob(f"{release}/lessons/*.toml"))]
UNITS = {
    (release, path.stem.lstrip("0123456789-")): tomllib.loads(path.read_text(encoding="utf-8"))
    for release in RULES
    for path in sorted(FILES.glob(f"{release}/units/*.toml"))
}


def name_tasks(release, key):
    tasks = enumerate(UNITS[release, key].get("exam", ()), 1)
    return {f"exam-{key}-{task.get('id', number)}": task for number, task in tasks}


TASKS = {(release, name): task for release, key in UNITS for name, task in name_tasks(release, key).items()}
REVISIONS = {release: freeze.read_revision(FILES / release) for release in RULES}

START = ("scenario", "seed", "dice", "settings", "before", "begin")
# Keys that decide no mark. A new key is guarded until it is listed here.
FREE_IN_LESSON = {
    "title",
    "idea",
    "story",
    "notes",
    "background",
    "words",
    "number",
    "part",
    "rules",
    "revision",
    "wrong",
    "claim",
}
FREE_IN_STEP = {"id", "text", "task", "hints", "keys", "show", "solution", "speed", "figure", "beside", "afterwards"}
FREE_IN_INPUT = {"label", "shows", "start"}


@contextmanager
def advising(*names):
    """Add the command that freezes these lessons to a failure."""
    try:
        yield
    except (AssertionError, ChainroomError) as error:
        command = " ".join(("python tools/freeze.py", *names))
        advice = f"Finished homework would get another mark. Run “{command}”, or undo your change to a frozen file."
        raise AssertionError(f"{advice}\n{error}") from error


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
        assert {key: read_one(key) for key in released_field.choices} == released_field.meanings


def read_released(release, name):
    path = FILES / release / "lessons" / f"{name}.toml"
    return parse_lesson(path.read_text(encoding="utf-8"), path, is_trusted=True)


def find_graded(release, name):
    return find_named_lesson(f"lesson-{name}", RULES[release], REVISIONS[release])


@pytest.mark.parametrize(("release", "name"), LESSONS)
def test_a_released_lesson_asks_for_the_same(release, name):
    released = read_released(release, name)
    with advising(name):
        graded_with = find_graded(release, name)
        assert outline_lesson(graded_with) == outline_lesson(released)
        for step, released_step in zip(graded_with.step, released.step, strict=True):
            check_choices(step, released_step)


@pytest.mark.parametrize(("release", "name"), TASKS)
def test_a_released_exam_task_asks_for_the_same(release, name):
    task = TASKS[release, name]
    source = read_released(release, task["lesson"])
    [released_step] = (step for number, step in enumerate(source.step, 1) if task["step"] in (step.id, number))
    with advising(task["lesson"]):
        graded_with = find_graded(release, name)
        [step] = graded_with.step
        assert outline_step(step) == outline_step(replace(released_step, practice=False))
        check_choices(step, released_step)
        assert {key: getattr(graded_with, key) for key in START} == {key: getattr(source, key) for key in START}


@pytest.mark.parametrize(("release", "key"), UNITS)
def test_a_released_unit_and_its_exam_have_the_same_parts(release, key):
    """A set's mark is the mean over its parts, so one more would lower it."""
    tasks = tuple(name_tasks(release, key))
    groups = {name: group.lessons for name, group in list_groups(REVISIONS[release]).items()}
    with advising():
        assert groups.get(key if key == "short-path" else f"unit-{key}") == (*UNITS[release, key]["lessons"], *tasks)
        assert groups.get(f"exam-{key}", ()) == tasks


def test_lessons_are_frozen_from_the_latest_release():
    assert [*RULES][-1] == freeze.RELEASE.name
