"""The written exams: each objective has a task of its own, which stands alone, depends on the dice, and has one try."""

import os

import msgspec
import pytest

from app.course.catalogue import find_lesson, find_lesson_of, iter_lessons
from app.course.gestures import list_figures
from app.course.hints import count_hints
from app.course.lesson import fill_lesson
from app.course.points import compute_percent
from app.course.runs import build_start
from app.course.sets import build_set, resume_set
from app.course.solving import Stages, copy_run, play_entries, try_lesson
from app.course.students import Student
from app.course.syllabus import choose_next, list_exams, read_short_path, read_units
from app.course.view import describe
from app.figures.blocks import Block
from app.figures.model import Drag, Part
from app.figures.tally import Segment
from app.web.hosted import HostedSet
from tools import exam_odds

IS_FULL = bool(os.environ.get("CHAINROOM_FULL"))
EXAMS = list_exams()
TASKS = [name for exam in EXAMS.values() for name in exam.tasks]
# Their subjects can't tick the right choices of these inputs.
UNTICKED = {
    "exam-foundations-sweep": "inputs",
    "exam-foundations-pair": "proof",
    "exam-foundations-rumour": "node",
    "exam-applications-refund": "swapped",
    "exam-design-tender": "protocol",
    "exam-design-audit": "price",
}
# Nothing is picked in these, and their subjects tick the branch that wins, or the trials that pass.
SELF_TICKING = {"exam-applications-lock", "exam-applications-branches"}


def test_five_exams_cover_the_short_path_and_all_units() -> None:
    assert [*EXAMS] == ["exam-short-path", "exam-foundations", "exam-consensus", "exam-applications", "exam-design"]
    assert [unit for exam in EXAMS.values() for unit in exam.units] == [read_short_path(), *read_units()]


@pytest.mark.parametrize("exam", EXAMS.values(), ids=EXAMS)
def test_every_objective_has_a_task(exam) -> None:
    objectives = {(unit.key, number) for unit in exam.units for number, _ in enumerate(unit.objectives, 1)}
    examined = [find_lesson(name).objective for name in exam.tasks]
    assert {(objective.unit, objective.number) for objective in examined} == objectives


def test_no_task_repeats_a_step_or_another_task() -> None:
    steps = [step for lesson in iter_lessons() for step in lesson.step]
    for name in TASKS:
        [task] = find_lesson(name).step
        assert task.text not in [step.text for step in steps], name
        assert (task.figure, task.goal["holds"]) not in [(step.figure, step.goal.get("holds")) for step in steps], name
        steps.append(task)


@pytest.mark.parametrize("name", TASKS)
def test_a_task_is_a_prediction_on_a_figure_and_belongs_to_its_runs(name: str) -> None:
    task = find_lesson(name)
    [step] = fill_lesson(task, task.seed).step
    assert (step.predict, bool(step.figure), step.hints, task.story, task.question) == (True, True, (), None, None)
    assert not step.is_either_or, "a coin would solve it"
    assert find_lesson_of(build_start(task)) == task


@pytest.mark.slow
@pytest.mark.parametrize("name", TASKS)
def test_a_task_is_solved_and_its_misconceptions_fail(name: str) -> None:
    task = find_lesson(name, is_checked=True)
    assert task.wrong
    for seed in range(100 if IS_FULL else 3):
        stages = Stages(task, seed)
        try_lesson(stages)
        assert compute_percent(stages.last.progress, stages.last.records) == 100
        run = stages.open(0)
        run.leave_moment()
        solution = run.progress.build_solution(run.world, run.session.now_us)
        assert solution != run.list_entries(), f"the figure begins with the answer on seed {seed}"


def iter_parts(value):
    """Yield the parts of figures, except those whose state is only a colour inside another part."""
    if isinstance(value, Part) and not isinstance(value, Segment | Block):
        yield value
    if isinstance(value, msgspec.Struct):
        value = msgspec.structs.astuple(value)
    for item in value if isinstance(value, tuple | list) else ():
        yield from iter_parts(item)


@pytest.mark.slow
@pytest.mark.parametrize("name", sorted({*TASKS} - SELF_TICKING))
def test_a_tick_marks_what_should_have_been_picked_and_a_cross_never_does(name: str) -> None:
    task = find_lesson(name)
    for seed in range(30 if IS_FULL else 4):
        paper = exam_odds.Paper(task, seed)
        begun = paper.run
        right = {
            field.key: {
                control.id
                for control in paper.controls
                if exam_odds.read_pick(control, field) in paper.solution[field.key].split()
            }
            for field in paper.step.input
        }
        wanted = {part for key, parts in right.items() if key != UNTICKED.get(name) for part in parts}
        sliders = {control.id for control in paper.controls if isinstance(control, Drag)}
        mistakes = (
            begun.progress.fill_values(wrong.values, begun.world, begun.session.now_us) for wrong in begun.lesson.wrong
        )
        for answer in filter(paper.step.is_complete, (paper.solution, *mistakes)):
            run = copy_run(task, begun)
            run.enter(answer)
            is_right = play_entries(run)
            parts = [*iter_parts(list_figures(run))]
            ticked = {part.id for part in parts if part.state == "holds"} - sliders
            crossed = {part.id for part in parts if part.state == "broken"}
            if wanted or not is_right:  # with nothing to pick, a figure may tick a right answer
                assert ticked == wanted, (seed, answer)
            assert not crossed & set().union(*right.values()), (seed, answer)


@pytest.mark.slow
@pytest.mark.parametrize("exam", EXAMS.values(), ids=EXAMS)
def test_neither_guessing_nor_a_recipe_passes(exam) -> None:
    odds = exam_odds.average([exam_odds.measure_task(name, 100 if IS_FULL else 25) for name in exam.tasks])
    assert odds.solved == 1
    assert max(odds.guessed, odds.by_recipe) < 0.4


def test_the_odds_expose_a_task_whose_answer_is_always_the_cheapest(tmp_path) -> None:
    (tmp_path / "cheap.toml").write_text(CHEAPEST, encoding="utf-8")
    odds = exam_odds.measure_task(str(tmp_path / "cheap.toml"), 12)
    assert (odds.solved, odds.by_recipe, odds.recipe) == (1, 1, "number 1 by rising number 1")
    assert 0.1 < odds.guessed < 0.6


CHEAPEST = """
title = "Cheap"
idea = "Take the cheapest."
rules = 7
scenario = "quiet"
begin = "1s"

[dice]
"ana, ben, kim" = { min = 100, max = 999 }
least = "{= min({ana}, {ben}, {kim})}"

[[step]]
text = ""
task = "Pick."
button = "Pick"
solution = { seller = "{least}" }
goal = { is = "puzzle", holds = "number('seller') == {least}", says = "Right." }

[[step.input]]
key = "seller"
label = "Seller"
choices.ana = { label = "Ana asks {ana}", value = "{ana}" }
choices.ben = { label = "Ben asks {ben}", value = "{ben}" }
choices.kim = { label = "Kim asks {kim}", value = "{kim}" }
"""


@pytest.mark.parametrize("name", [exam.task_names[0] for exam in EXAMS.values()])
def test_a_task_has_no_help_and_no_second_try(name: str) -> None:
    run = Stages(find_lesson(name)).open(0)
    run.leave_moment()
    assert count_hints(run.progress) == 0
    run.show()
    assert not run.records
    solution = run.progress.build_solution(run.world, run.session.now_us)
    run.enter(run.progress.fill_values(run.lesson.wrong[0].values, run.world, run.session.now_us))
    assert not play_entries(run)
    run.go_back()
    run.enter(solution)
    assert not play_entries(run)
    step = describe(run).step
    assert step.lead == "leave"
    assert step.setback or step.objection
    assert compute_percent(run.progress, run.records) == 0


def test_the_course_leads_to_each_exam_after_its_last_lesson() -> None:
    names = [name for unit in read_units() for name in unit.lessons]
    for exam in EXAMS.values():
        finished = [name for unit in exam.units for name in unit.lessons]
        assert choose_next(names, finished, finished[-1]) == exam.name


def test_the_exams_of_units_still_open() -> None:
    earlier = build_set(["exam-uses"])
    assert [(task.name, task.revision) for task in earlier.lessons] == [(f"exam-uses-{n}", 1) for n in (1, 2, 3, 4)]


@pytest.mark.parametrize(("code", "tasks"), [("", 4), ("k7m2qx", 0)])
def test_a_unit_keeps_its_exam_in_links_of_earlier_releases(code: str, tasks: int) -> None:
    homework = resume_set(build_set(["unit-uses"]), [], Student("Ana", code).write())
    assert sum(lesson.is_task for lesson in homework.lessons) == tasks


def test_a_platform_gets_the_lessons_and_the_mark_apart() -> None:
    tasks = EXAMS["exam-short-path"].task_names
    steps = len(find_lesson("keys").step)
    state = f"1.2;keys:0:{steps}:0:0:r;token:0:1:0::r;{tasks[0]}:1:1:::r;{tasks[1]}:0:0:::w"
    kept = HostedSet("set=keys,token,exam-short-path&code=k7m2qx&student=s-1042", state).suspend()
    assert (kept.lessons_percent, kept.exam_percent) == (50, pytest.approx(100 / len(tasks), abs=0.01))
    assert kept.percent == kept.exam_percent
