"""The figure network shows whom each node follows, before, during and after a step."""

import pytest
from msgspec.structs import replace

from app.course.gestures import build_moment, touch
from app.course.solving import solve
from app.run.blocks.heads import get_node_head
from app.terminal.figures import network
from chain.errors import InvalidInput
from tests.app.figures.chain_lessons import iter_figures, open_step
from tests.app.figures.number_lessons import begin, draw, get_figure, read
from tests.helpers.lesson_files import read_released

SPLIT = """
figure = { is = "network", of = "branches" }
do = ["0s stop n01", "0s partition half for 5m"]
goal = { is = "condition", holds = "split_depth >= 3", says = "Split." }
"""


CRASH = """
figure = { is = "network", of = "nodes", pick = "down", verb = "Crash", names = { shop = "n01" } }
input = [{ key = "down", label = "Nodes", most = 2, choices = { a = "n00", b = "n01", c = "2", d = "n09" } }]
do = ["0s heal", "5s stop {down}"]
solution = { down = "a" }
goal = { is = "condition", holds = "seconds >= 30", says = "Crashed." }
"""
RAFT = """settings = ["consensus={protocol='raft'}", "network.nodes=4"]\nbefore = ["25s stop n02"]\n"""


def list_settings(nodes, topology):
    network_settings = f'"network.nodes={nodes}", "network.topology={topology}"'
    return f'settings = [{network_settings}, "consensus.grind_hashes=16", "traffic.rate_per_s=0"]\n'


@pytest.mark.parametrize(("miner", "delay"), [(0, 1), (3, 3), (4, 3), (6, 6)])
def test_the_dashed_block_is_where_the_real_one_will_be(miner, delay):
    run = open_step("forks", 1)
    digest = run.session.simulation.compute_digest()
    touch(run, "delay", str(delay - 1))
    touch(run, f"node-{miner}")
    foreseen = get_figure(run)
    assert run.session.simulation.compute_digest() == digest
    assert sum(node.camp == 0 for node in foreseen.nodes) == min(12, 2 * delay + 1)
    *_, played = iter_figures(run)
    for dashed, real in zip(foreseen.branches, played.branches, strict=True):
        assert [(block.id, block.state) for block in dashed.blocks] == [(block.id, "pending") for block in real.blocks]


def test_nodes_change_their_branch_when_the_message_arrives():
    run = open_step("forks", 2)
    assert "9 nodes on n00's branch, and 3 on n06's" in get_figure(run).sentence
    figures = iter_figures(run, miner="n05")
    earlier = next(figures)
    for figure in figures:
        makers = [get_node_head(run.world, node, run.session.now_us).get_ancestor(3).origin for node in range(12)]
        assert [node.camp for node in figure.nodes] == [int(maker == 6) for maker in makers]
        changed = {index for index, node in enumerate(figure.nodes) if node.camp != earlier.nodes[index].camp}
        assert changed <= {message.target for message in earlier.messages}
        draw(network, figure)
        earlier = figure
    assert [branch.state for branch in figure.branches] == ["faded", "plain"]
    assert "by n06 · 12 nodes" in read(draw(network, figure))


@pytest.mark.parametrize(("nodes", "topology"), [(5, "complete"), (9, "ring"), (30, "random")])
def test_a_teachers_network_shows_a_stopped_node_and_a_partition(nodes, topology):
    run = begin(SPLIT, list_settings(nodes, topology))
    assert get_figure(run).is_ring == (topology == "ring")
    *_, figure = iter_figures(run)
    assert [node.label for node in figure.nodes if node.state == "faded"] == ["n01"]
    assert len({node.turn for node in figure.nodes}) == nodes
    assert not all(link.is_open for link in figure.links)
    assert len({node.camp for node in figure.nodes} - {None}) >= 2
    assert build_moment(run).phase == "done"
    assert figure.branches[0].label in read(draw(network, figure))


def test_forks_can_be_played_on_the_larger_ring_of_a_class():
    lesson = read_released("forks")
    run = solve(replace(lesson, settings=(*lesson.settings, "network.nodes=60")))
    assert run.progress.is_done
    run.seen = 1
    figure = get_figure(run)
    assert [branch.label for branch in figure.branches] == ["by n00 · 0 nodes", "by n06 · 60 nodes"]
    assert sum(not node.is_small for node in figure.nodes) == 12
    assert all(f"n{node:02d}" in read(draw(network, figure)) for node in range(12))


def test_refuses_more_nodes_than_it_can_draw():
    with pytest.raises(InvalidInput, match="up to 500"):
        get_figure(begin(SPLIT, list_settings(501, "ring")))


def test_offers_the_nodes_that_will_run_after_healing_until_the_input_is_full():
    run = begin(CRASH, RAFT)
    digest = run.session.simulation.compute_digest()
    assert [control.id for control in get_figure(run).controls] == ["node-0", "node-1", "node-2"]
    touch(run, "node-2")
    touch(run, "node-1")
    figure = get_figure(run)
    assert [control.sets for control in figure.controls] == [{"down": "c"}, {"down": "b"}]
    assert figure.sentence == "You crash n01 and n02."
    assert "shop" in read(draw(network, figure))
    assert run.session.simulation.compute_digest() == digest


def test_a_leader_without_a_majority_makes_only_dashed_blocks():
    run = begin(CRASH, RAFT)
    leader = run.world.get_canonical().origin
    followers = [key for node, key in enumerate("abc") if node != leader][:2]
    *_, figure = iter_figures(run, down=" ".join(followers))
    assert "leader" in figure.nodes[leader].note
    assert figure.sentence.startswith("Running: 2 of 4 nodes.")
    assert {block.state for block in figure.branches[0].blocks} == {"pending"}


def test_only_nodes_can_be_picked():
    with pytest.raises(InvalidInput, match="values are nodes"):
        get_figure(begin(CRASH.replace('"n09"', '"europe"'), RAFT))
