"""The lanes of ``blocks of chains`` are the run's real branches."""

import pytest

from app.course.gestures import build_moment
from app.terminal.figures import blocks
from chain.errors import InvalidInput
from tests.app.figures.chain_lessons import iter_figures
from tests.app.figures.number_lessons import begin, draw, get_figure, read

SPLIT = """
settings = ["network.nodes=6", "consensus.grind_hashes=1", "consensus.mining=manual", "traffic.rate_per_s=0"]
before = ["0s find 1 block at n03", "2s partition n00 n01", "3s pay 5 to Ana", "5s find 2 blocks at n00"]
begin = "10s"
"""
RACE = """
figure = {{ is = "blocks", of = "chains", drag = "found", {fields} }}
input = [{{ key = "found", label = "Found", max = 5, start = "1" }}]
do = ["0s find {{found}} blocks at n04", "5s heal"]
solution = {{ found = "3" }}
goal = {{ is = "condition", holds = "seconds >= 10", says = "Done." }}
"""
WATCH = """
figure = {{ is = "blocks", of = "chains" }}
do = ["0s {action}"]
goal = {{ is = "condition", holds = "{until}", says = "Done." }}
"""


def list_states(lane):
    return [block.state for block in lane.blocks]


def test_each_side_has_a_lane_with_its_real_and_planned_blocks():
    figure = get_figure(begin(RACE.format(fields='names = { you = "n00" }, yours = "n00", pays = "Ana"'), SPLIT))
    own, other = figure.lanes
    assert (own.label, other.label) == ("You and 1 more node", "4 nodes")
    assert list_states(own) == ["plain", "holds", "yours", "yours"]
    assert [block.label for block in own.blocks if block.mark] == ["2"]
    assert [(block.label, block.state) for block in other.blocks] == [("2", "pending")]
    assert own.label in read(draw(blocks, figure))


@pytest.mark.parametrize(("found", "labels"), [("2", ["n00 and n01", "4 nodes"]), ("3", ["All 6 nodes", "Stale"])])
def test_a_tie_keeps_both_lanes_and_one_more_block_makes_the_other_stale(found, labels):
    *_, figure = iter_figures(begin(RACE.format(fields="back = 0"), SPLIT), found=found)
    assert [lane.label for lane in figure.lanes] == labels
    assert [block.label for block in figure.lanes[1].blocks] == ["2", "3"]


def test_final_blocks_are_marked_on_the_side_that_has_a_quorum():
    settings = """settings = ["consensus={protocol='tendermint'}", "network.nodes=4", "traffic.rate_per_s=0"]\n"""
    run = begin(WATCH.format(action="partition n03", until="new_blocks >= 3"), settings)
    *_, figure = iter_figures(run)
    moment = build_moment(run)
    final = [int(block.label) for block in figure.lanes[0].blocks if block.mark]
    assert final[-1] == moment.measure("final_height_at('n00')") > moment.measure("final_height_at('n03')")
    assert (figure.lanes[1].label, figure.lanes[1].blocks) == ("n03", ())


def test_a_selfish_miners_blocks_are_secret():
    action = 'turn-byzantine node=0 behaviour=selfish", "1s find 3 blocks at n00'
    settings = 'settings = ["consensus.grind_hashes=1", "consensus.mining=manual"]\n'
    *_, figure = iter_figures(begin(WATCH.format(action=action, until="seconds >= 3"), settings))
    assert [(lane.is_secret, len(lane.blocks)) for lane in figure.lanes] == [(False, 1), (True, 3)]


@pytest.mark.parametrize("fields", ['yours = "n06"', """marks = { "◆" = "'a text'" }"""])
def test_what_the_run_lacks_is_refused(fields):
    with pytest.raises(InvalidInput):
        get_figure(begin(RACE.format(fields=fields), SPLIT))
