"""The figures and measurements of eclipses, selfish mining and diagnoses agree with what the lessons judge."""

import pytest

from app.course.gestures import build_moment, commit, touch
from app.terminal.figures import blocks
from chain.errors import InvalidInput
from tests.app.figures.chain_lessons import open_step
from tests.app.figures.number_lessons import begin, draw, get_figure, read

CHAIN_OF_PEERS = """
settings = [
  "network.nodes=6",
  "network.topology=explicit",
  "network.edges=[[0, 1], [1, 2], [2, 3], [2, 4], [3, 4]]",
  "consensus.mining=manual",
  "traffic.rate_per_s=0",
]
"""
PEERS = """
input = [{ key = "peers", label = "Peers", most = 2, choices = { n02 = "n02", n03 = "n03" } }]
solution = { peers = "n03" }
goal = { is = "puzzle", holds = "weak_link('n00', field('peers'), 'n03 n04') == ''", says = "Done." }

[step.figure]
is = "network"
of = "peers"
pick = "peers"
home = "n00"
struck = "weak_link('n00', field('peers'), 'n03 n04')"
"""


def test_a_refused_defence_is_shown_without_the_node_that_it_depends_on():
    run = begin(PEERS, CHAIN_OF_PEERS)
    touch(run, "node-2")
    figure = get_figure(run)
    assert len(figure.nodes) == 5
    assert (0, 2) in [(link.source, link.target) for link in figure.links]
    commit(run)
    figure = get_figure(run)
    assert [node.label for node in figure.nodes if node.state == "faded"] == ["n02"]
    assert [(link.source, link.target) for link in figure.links] == [(0, 1), (3, 4)]


def test_a_weak_link_is_a_node_on_every_path():
    measure = build_moment(begin(PEERS, CHAIN_OF_PEERS)).measure
    weak = [measure(f"weak_link('n00', '{peers}', 'n03 n04')") for peers in ("", "n02", "n03")]
    assert weak == ["n01", "n02", ""]
    assert (measure("weak_link('n05', '', 'n03')"), measure("hears('n05', 'n03')")) == ("n05", False)


def test_selfish_mining_loses_until_the_difficulty_falls():
    measure = build_moment(begin(PEERS, CHAIN_OF_PEERS)).measure
    assert measure("selfish_share(25, 50)") == pytest.approx(25)  # Eyal and Sirer's threshold for even ties
    assert min(range(60), key=lambda day: measure(f"selfish_gain(40, {day})")) == 20
    with pytest.raises(InvalidInput):
        measure("selfish_share(50, 0)")


def test_the_log_keeps_its_clues_until_the_diagnosis_is_right():
    run = open_step("diagnosis", 1)
    measure = build_moment(run).measure
    cards = get_figure(run).cards
    assert {card.state for card in cards} == {"plain"}
    clues = [card for card in cards if measure(f"case_shows(1, '{card.label}')")]
    touch(run, clues[-1].id)
    touch(run, f"cause-{measure('case_cause(1)').split()[0]}")
    commit(run)
    figure = get_figure(run)
    assert [card.id for card in figure.cards if card.state == "broken"] == [card.id for card in clues]
    assert "Selfish mining" in read(draw(blocks, figure))
