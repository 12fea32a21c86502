"""The layout of the message diagram covers nothing, and keeps the order in which nodes act."""

import pytest

from app.run.blocks.heads import name_block
from app.run.saves.starting import read_shipped_scenario
from app.views.network.diagram.layout import Style, count_rows, lay_out
from app.views.network.diagram.waves import build_waves, is_action
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.trace.tracer import compute_trace
from chain.units import SECOND, TimeUs


def build_disturbed_run(protocol: str) -> Simulation:
    settings = [f"consensus.protocol={protocol}", "network.nodes=7", "consensus.interval=2s"]
    run = build(apply_settings(read_shipped_scenario("classroom"), settings), 7)
    run.run_until(TimeUs(7 * SECOND))
    run.submit(c.StartTwin(0, 3))
    run.submit(c.HoldMessages((1, 2), (4,), 3 * SECOND, 4 * SECOND))
    run.submit(c.Partition(groups=((0, 2, 4), (1, 3, 5, 6)), duration="9s"))
    run.run_until(TimeUs(24 * SECOND))
    return run


@pytest.mark.parametrize("protocol", ["tendermint", "raft"])
def test_nothing_is_covered_and_actions_keep_their_order_at_every_height(protocol: str) -> None:
    run = build_disturbed_run(protocol)
    trace = compute_trace(run, 0, run.now_us)
    waves = build_waves(trace)
    least, most = count_rows(trace)
    for rows in range(least, most + 1, 2):
        picture = lay_out(trace, waves, Style(rows))
        assert picture.height <= rows
        strokes = [stroke for stroke in picture.strokes if stroke.role not in ("barrier", "off")]
        cells = [(stroke.x + offset, stroke.y) for stroke in strokes for offset in range(len(stroke.text))]
        assert len(cells) == len(set(cells))
        assert picture.positions.keys() == {step.number for step in trace.steps}
        labels = {stroke.text.removeprefix("late ") for stroke in strokes if stroke.role == "label"}
        assert labels == {message.label for message in trace.messages.values()}
        actions = {step.number for step in trace.steps if is_action(step)}
        for row in picture.lanes:
            acts = [stroke for stroke in strokes if stroke.y == row and stroke.role in ("sent", "final")]
            steps = [stroke.step for stroke in sorted(acts) if stroke.step in actions]
            assert steps == sorted(steps)


@pytest.mark.slow
def test_a_timer_is_drawn_before_the_proposal_and_the_votes_that_follow_it() -> None:
    run = build(apply_settings(read_shipped_scenario("classroom"), ["consensus.protocol=tendermint"]), 7)
    run.run_until(TimeUs(22 * SECOND))
    trace = compute_trace(run, 0, run.now_us)
    waves = build_waves(trace)
    assert not [wave for wave in waves if wave.is_late and wave.label.startswith("Proposal")]
    picture = lay_out(trace, waves, Style(count_rows(trace)[1]))
    for row in picture.lanes:
        marks = [stroke for stroke in picture.strokes if stroke.y == row and stroke.step is not None]
        timers = [stroke for stroke in marks if stroke.role == "timer"]
        assert timers
        for timer in timers:
            assert all(stroke.x > timer.x for stroke in marks if stroke.step > timer.step)


def test_no_two_blocks_have_one_name() -> None:
    settings = ["network.nodes=6", "consensus.interval=1s"]
    run = build(apply_settings(read_shipped_scenario("classroom"), settings), 7)
    run.submit(c.Partition(groups=((0, 1), (2, 3), (4, 5)), duration="60s"))
    run.run_until(TimeUs(30 * SECOND))
    names = [name_block(run.world, record, run.now_us) for record in run.world.tree.records]
    assert len(names) == len(set(names))
    assert {name.removesuffix("′") for name in names} >= {"#1a", "#1b", "#1c"}
