"""Opens the steps of lessons on figures, makes entries and commits them."""

from app.course.catalogue import iter_lessons
from app.course.conditions import evaluate
from app.course.gestures import build_moment
from app.course.own_dice import roll_dice
from app.course.solving import copy_run, iter_solution, play_entries
from tests.app.figures.number_lessons import get_figure


def open_step(name, step_id):
    lesson = next(lesson for lesson in iter_lessons() if lesson.name == name)
    run = copy_run(lesson, next(run for run in iter_solution(lesson) if run.progress.step.id == step_id))
    run.guess(0)
    return run


def roll(stages, die):
    return roll_dice(stages.lesson.dice, stages.lesson.seed)[die]


def enter(stages, step, **entries):
    run = stages.open(step - 1)
    run.leave_moment()
    run.enter({key: str(value) for key, value in entries.items()})
    return run


def play(stages, step, **entries):
    """Return the figure before and after the commit, and a function that measures the run."""
    run = enter(stages, step, **entries)
    foreseen = get_figure(run)
    play_entries(run)
    return foreseen, get_figure(run), lambda expression: evaluate(expression, build_moment(run).probe)
