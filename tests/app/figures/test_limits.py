"""After a change of the block size, the lanes and the measurements agree with the nodes' rules."""

import pytest

from app.course.gestures import build_moment
from app.course.solving import play_entries
from app.terminal.figures import blocks
from tests.app.figures.chain_lessons import open_step
from tests.app.figures.number_lessons import draw, get_figure, read


@pytest.fixture(scope="module")
def split():
    run = open_step("hard-fork", 2)
    run.enter(run.progress.step.solution)
    assert play_entries(run)
    return run


def test_only_the_lane_with_the_large_limit_has_large_blocks(split):
    figure = get_figure(split)
    large, small = figure.lanes
    assert small.label.startswith("Small limit")
    assert large.blocks[0].mark == "▲"
    assert not any(block.mark for block in small.blocks if block.column >= large.blocks[0].column)
    assert "Two chains" in read(draw(blocks, figure))


def test_the_latest_change_of_a_nodes_rule_counts(split):
    moment = build_moment(split)
    limits = split.world.tables.get_limit
    strict = [f"n{node:02d}" for node in range(5) if limits(node, moment.probe.head.height) == 22_000]
    assert moment.measure("first_strict(50)") == strict[0]
    assert moment.measure(f"limit_at('{strict[-1]}', 50)") == "small"
    assert moment.measure("strict_share(50)") == moment.measure(f"hash_rate('{' '.join(strict)}')")
    assert moment.measure("strict_share(49)") == 0
    assert moment.measure("strict_lead(50)") == moment.measure(f"height_at('{strict[0]}') - height")
