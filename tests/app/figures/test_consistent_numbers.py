"""A figure's numbers agree with each other, and with the text of its lesson."""

from app.course.catalogue import find_lesson
from app.course.gestures import build_moment, commit, touch
from app.course.solving import copy_run, iter_solution
from app.course.subjects.tally._holders import weigh
from app.course.subjects.tally._roster import Roster
from tests.app.figures.number_lessons import get_figure
from tests.helpers.figure_steps import open_step


def test_both_chains_show_the_same_stakes_before_the_partition():
    lesson = find_lesson("stall-finality")
    run = copy_run(lesson, next(run for run in iter_solution(lesson, seed=1) if run.progress.step.id == "partition"))
    run.guess(0)
    moment = build_moment(run)
    assert moment.probe.head.published_us == moment.probe.at_us, "the first block of an epoch is still on its way"
    stakes = [weigh(Roster(nodes="n00-n06", columns=()), moment, f"n0{node}") for node in range(7)]
    assert all(seen == stakes[0] for seen in stakes)


def test_moving_down_the_scale_lowers_the_negative_entry():
    run = open_step("reserves", "negative")
    drag = get_figure(run).controls[0]
    touch(run, drag.id, str(drag.value - 1))
    figure = get_figure(run)
    assert figure.ruler.text == "−1"
    assert figure.ruler.position == drag.most - 1


def test_the_total_loss_names_the_part_that_no_theft_explains():
    run = open_step("eclipse", "how-many")
    run.enter({"count": "8"})
    commit(run)
    assert "including 800 USD (cost of peers)" in get_figure(run).sentence
