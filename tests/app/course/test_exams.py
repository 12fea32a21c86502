"""The tasks of the units' exams: each stands alone, depends on the dice, and has one try."""

import os

import pytest

from app.course.catalogue import find_lesson, find_lesson_of, list_exams, read_units
from app.course.gestures import commit, list_figures
from app.course.hints import count_hints
from app.course.lesson import fill_lesson
from app.course.points import compute_percent
from app.course.runs import build_start
from app.course.solving import Stages, play_entries, try_lesson
from app.course.view import describe

SEEDS = range(100 if os.environ.get("CHAINROOM_FULL") else 3)
# A task that several exams share is played once.
TASKS = {
    (task.lesson, task.step): name
    for unit in read_units()
    for name, task in zip(unit.task_names, unit.exam, strict=True)
}


def test_an_exam_has_tasks_of_its_unit_and_of_earlier_ones() -> None:
    earlier: set[str] = set()
    for unit in read_units():
        sources = {task.lesson for task in unit.exam}
        if unit.exam:
            assert sources & set(unit.lessons), unit.key
            assert sources <= {*earlier, *unit.lessons}, unit.key
            assert bool(sources & earlier) == bool(earlier), unit.key
        earlier |= set(unit.lessons)


@pytest.mark.statistics
@pytest.mark.parametrize("name", TASKS.values())
def test_a_task_is_solved_alone_and_its_answer_depends_on_the_dice(name: str) -> None:
    task = find_lesson(name)
    assert try_lesson(Stages(task)).reached, "its wrong solutions fail, too"
    solutions = {str(fill_lesson(task, seed).step[0].solution) for seed in range(20)}
    for seed in SEEDS:
        run = Stages(task, seed).open(0)
        run.leave_moment()
        solution = run.progress.build_solution(run.world, run.session.now_us)
        assert solution != run.list_entries(), f"the figure begins with the answer on seed {seed}"
        solutions.add(str(solution))
        run.enter(solution)
        assert play_entries(run), f"seed {seed}: {run.progress.setback or run.progress.objection}"
        assert compute_percent(run.progress, run.marks) == 100
    assert len([solution for solution in solutions if "{=" not in solution]) > 1


@pytest.mark.parametrize("name", TASKS.values())
def test_a_task_is_a_prediction_and_belongs_to_its_runs(name: str) -> None:
    task = find_lesson(name)
    [step] = fill_lesson(task, task.seed).step
    assert step.predict
    assert not step.is_either_or, "a coin would solve it"
    assert name in list_exams()[task.exam_name].task_names
    assert find_lesson_of(build_start(task)) == task


@pytest.mark.parametrize("source", [("merkle", "own-proof"), ("ledger-rules", "nonce")], ids=["a puzzle", "a run"])
def test_a_task_has_no_help_and_no_second_try(source: tuple[str, str]) -> None:
    run = Stages(find_lesson(TASKS[source])).open(0)
    run.leave_moment()
    assert count_hints(run.progress) == 0
    run.show()
    assert not run.marks
    solution = run.progress.build_solution(run.world, run.session.now_us)
    run.enter(run.progress.fill_values(run.lesson.wrong[0].values, run.world, run.session.now_us))
    assert not play_entries(run)
    run.go_back()
    run.enter(solution)
    assert not play_entries(run)
    step = describe(run).step
    assert step.lead == "leave"
    assert step.setback or step.objection
    assert compute_percent(run.progress, run.marks) == 0


def test_the_fee_is_not_shown_before_the_answer() -> None:
    run = Stages(find_lesson(TASKS["coins", "two-inputs"])).open(0)
    run.enter(run.progress.build_solution(run.world, run.session.now_us))
    [figure] = list_figures(run)
    assert "?" in str(figure.holders)
    assert "fee" not in f"{figure.sentence} {figure.controls}"
    commit(run)
    assert "?" not in str(list_figures(run)[0].holders)
