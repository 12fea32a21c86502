"""Forecasts of two chains agree with the engine and the formulas, and a prediction hides them."""

import pytest

from app.course.catalogue import iter_lessons
from app.course.conditions import evaluate
from app.course.gestures import build_moment, commit, touch
from app.course.solving import copy_run, iter_solution, play_entries
from app.terminal.figures import blocks
from tests.app.figures.number_lessons import draw, get_figure, read


def open_step(name, step_id):
    lesson = next(lesson for lesson in iter_lessons() if lesson.name == name)
    run = copy_run(lesson, next(run for run in iter_solution(lesson) if run.progress.step.id == step_id))
    run.guess(0)
    return run


@pytest.mark.parametrize(("miners", "outcome"), [("2", "both"), ("7", "only-strict")])
def test_a_contest_foresees_what_the_engine_does(miners, outcome):
    run = open_step("hard-fork", "small-blocks")
    run.enter({"miners": miners})
    figure = get_figure(run)
    assert figure.tags == (outcome,)
    assert len(figure.lanes[1].blocks) == int(miners)
    assert "╌ limit" in read(draw(blocks, figure))
    play_entries(run)
    assert (evaluate("nodes_off_chain", build_moment(run).probe) > 0) == (outcome == "both")


def test_lanes_are_picked_before_they_show_what_hiding_earns():
    run = open_step("selfish-mining", "break-even")
    touch(run, "hiding")
    figure = get_figure(run)
    assert [bool(lane.tags) for lane in figure.lanes] == [True, False, False]
    assert read(draw(blocks, figure)).count("[x]") == 1
    commit(run)
    honest, hiding, adjusted = (sum(block.state == "yours" for block in lane.blocks) for lane in get_figure(run).lanes)
    assert hiding < min(honest, adjusted)


def test_a_network_foresees_who_would_hear_of_the_next_blocks():
    run = open_step("eclipse", "isolate")
    out = run.progress.step.solution["out"].split()
    for count, is_reached in ((1, True), (2, False)):
        run.enter({"out": " ".join(out[:count])})
        figure = get_figure(run)
        assert (figure.nodes[1].camp is not None) == is_reached
        assert sum(control.is_on for control in figure.controls) == count
    assert evaluate("online == nodes and new_blocks == 0", build_moment(run).probe)
