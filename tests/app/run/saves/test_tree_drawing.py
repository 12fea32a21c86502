"""The drawing of a family of futures keeps the order of time, and connects each future to the right line."""

import random
from itertools import pairwise

import pytest

from app.run.saves.family_tree import Future, arrange
from app.run.saves.tree_drawing import draw_lines, measure_width
from app.run.tag import RunTag


def build_future(tag, end_us, protocol="raft"):
    scenario = {"consensus": {"protocol": protocol}}
    return Future(tag, {"end_us": end_us, "commands": [], "digests": {"short": ""}, "scenario": scenario})


@pytest.mark.parametrize("count", [3, 12, 40])
@pytest.mark.parametrize("seed", range(5))
def test_the_drawing_shows_the_order_of_time_and_the_line_that_each_future_left(count, seed):
    dice = random.Random(seed)
    family = [build_future(RunTag(), 10**9)]
    pasts = [[(0, 0)]]  # for each future: from when on its past is that of which future
    for index in range(1, count):
        parent = dice.choice([index - 1, dice.randrange(index)])
        at_us = family[parent].document["end_us"] - dice.randrange(10**7)
        family.append(build_future(family[parent].tag.derive(branched_us=at_us), at_us + dice.choice([0, 10**7])))
        pasts.append([*(part for part in pasts[parent] if part[0] <= at_us), (at_us, index)])
    branches = arrange(family)
    for width in (3, measure_width(branches), 60):
        lines = draw_lines(branches, width)
        points = [(branch.end_us, line.index("●")) for branch, line in zip(branches, lines, strict=True)]
        for row, branch in enumerate(branches):
            if row and width >= measure_width(branches):
                column = max(map(lines[row].find, "┗┣"))
                above = next(above for above in reversed(range(row)) if lines[above][column] not in "┃┣")
                assert (lines[above][column], branches[above].future) == ("┳", pasts[branch.future][-2][1])
                points.append((family[branch.future].tag.branched_us, column))
        assert all(early[1] <= late[1] for early, late in pairwise(sorted(points)))
        assert {*map(len, lines)} == {width}


def test_a_future_stays_on_the_line_of_its_protocol_when_it_goes_back_before_the_switch():
    root = build_future(RunTag(), 100)
    switched = build_future(root.tag.derive(branched_us=80, is_switched=True), 90, "tendermint")
    undone = build_future(switched.tag.derive(branched_us=20), 30, "tendermint")
    branches = arrange([root, switched, undone])
    assert [(branch.drawn_from, branch.start_us) for branch in branches] == [(None, 0), (0, 20), (1, 20)]
