"""Compares today's lessons, exams and units with the released ones, in all that decides a mark."""

from contextlib import contextmanager

import msgspec
import tomli
from msgspec.structs import replace

from app.course.catalogue import find_named_lesson
from app.course.sets import list_groups
from app.course.syllabus import list_exams
from app.course.validation import parse_lesson
from chain.errors import ChainroomError
from tests.released.releases import FILES, RELEASES


def list_released(pattern):
    return [(release, path) for release in RELEASES for path in sorted(FILES.glob(f"{release}/{pattern}"))]


def name_file(path):
    """Units and tasks have their position before their name."""
    return path.stem.lstrip("0123456789-")


LESSONS = [(release, path.stem) for release, path in list_released("lessons/*.toml")]
UNITS = {
    (release, name_file(path)): tomli.loads(path.read_text(encoding="utf-8"))
    for release, path in list_released("units/*.toml")
}
EXAMS = [(release, path.name) for release, path in list_released("exams/*")]


def name_reused_steps(release, key):
    """Return the tasks of a unit's own exam, which 0.5.0 made of its lessons' steps."""
    tasks = enumerate(UNITS[release, key].get("exam", ()), 1)
    return {f"exam-{key}-{task.get('id', number)}": task for number, task in tasks}


REUSED = {(release, name): task for release, key in UNITS for name, task in name_reused_steps(release, key).items()}
START = ("scenario", "seed", "dice", "settings", "before", "begin")
# Keys that decide no mark. A new key is guarded until it is listed here.
FREE_IN_TASK = {"rules", "wrong", "claim"}
FREE_IN_LESSON = FREE_IN_TASK | {"idea", "story", "notes", "background", "words", "number", "part", "revision"}
FREE_IN_STEP = {"id", "text", "task", "hints", "keys", "show", "solution", "speed", "figure", "beside", "afterwards"}
FREE_IN_INPUT = {"label", "shows", "start"}


@contextmanager
def advising(name):
    """Add the command that freezes a lesson, an exam or the units to a failure."""
    try:
        yield
    except (AssertionError, ChainroomError) as error:
        advice = f"Run “python tools/freeze.py {name}”, or undo your change to a frozen file."
        raise AssertionError(f"Finished homework, plans or gradebooks rely on this. {advice}\n{error}") from error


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
        "dice": [*lesson.dice.items()],
        "step": [outline_step(step) for step in lesson.step],
        "question": outline_question(lesson.question),
        "review": outline_question(lesson.review),
    }


def outline_task(path):
    """A mark is defended with the task as it was asked, so its words and its figure count, too."""
    task = read_file(path)
    steps = [replace(step, setback=[(setback.holds, setback.says) for setback in step.setback]) for step in task.step]
    return omit(replace(task, name=name_file(path), step=steps, dice=[*task.dice.items()]), FREE_IN_TASK)


def check_choices(step, released_step):
    """Hand-ins hold the keys of choices. A key may since have become a label, but must mean the same."""
    for field, released_field in zip(step.input, released_step.input, strict=True):
        read_one = replace(field, least=1, most=1).read
        assert {key: read_one(key) for key in released_field.choices} == released_field.meanings


def read_file(path):
    return parse_lesson(path.read_text(encoding="utf-8"), path, is_trusted=True)


def read_released(release, name):
    return read_file(FILES / release / "lessons" / f"{name}.toml")


def find_graded(release, name):
    return find_named_lesson(f"lesson-{name}", RELEASES[release]["rules"], RELEASES[release]["revision"])


def check_lesson(release, name):
    released = read_released(release, name)
    with advising(name):
        graded_with = find_graded(release, name)
        assert outline_lesson(graded_with) == outline_lesson(released)
        for step, released_step in zip(graded_with.step, released.step, strict=True):
            check_choices(step, released_step)


def check_exam(release, key):
    released = sorted(FILES.glob(f"{release}/exams/{key}/*.toml"))
    exams = list_exams(RELEASES[release]["revision"])
    with advising(f"exam-{key}"):
        graded_with = exams[f"exam-{key}"].tasks.values() if f"exam-{key}" in exams else ()
        assert [*map(outline_task, graded_with)] == [*map(outline_task, released)]


def check_reused_step(release, name):
    task = REUSED[release, name]
    source = read_released(release, task["lesson"])
    [released_step] = (step for number, step in enumerate(source.step, 1) if task["step"] in (step.id, number))
    with advising(task["lesson"]):
        graded_with = find_graded(release, name)
        [step] = graded_with.step
        assert outline_step(step) == outline_step(replace(released_step, practice=False))
        check_choices(step, released_step)
        assert {key: getattr(graded_with, key) for key in START} == {key: getattr(source, key) for key in START}


def check_unit(release, key):
    """A set's mark is the mean over its parts, so one more would lower it."""
    unit = UNITS[release, key]
    revision = RELEASES[release]["revision"]
    tasks = tuple(name_reused_steps(release, key))
    group = list_groups(revision).get(key if key == "short-path" else f"unit-{key}")
    exams = [exam for exam in list_exams(revision).values() if key in (member.key for member in exam.units)]
    with advising("units"):
        assert group is not None
        assert (group.title, group.lessons) == (unit["title"], (*unit["lessons"], *tasks))
        if tasks:
            assert [(exam.name, exam.task_names) for exam in exams] == [(f"exam-{key}", tasks)]
        elif "part" in unit:
            assert [exam.title for exam in exams] == [f"Exam: {unit['part']}"]
