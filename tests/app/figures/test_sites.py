"""A design's figure shows the trial that judges it."""

import pytest

from app.course.gestures import build_moment, touch
from app.course.solving import play_entries
from app.terminal.figures import network
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read

DESIGN = """
solution = { design = "bft", servers = "2 2 2 1" }
goal = { is = "puzzle", holds = "design_wait(servers(1), 30) > 0 and not design_splits('collude', 2, 60)", says = "!" }
[step.figure]
is = "network"
of = "sites"
sites = ["A", "B", "C", "D"]
disasters = [{ fault = "stop", seconds = 30 }, { fault = "collude", seconds = 60 }]
[[step.input]]
key = "servers"
label = "Servers"
letters = 7
start = "1 2 0 0"
[[step.input]]
key = "design"
label = "Protocol"
choices = { raft = "consensus.protocol=raft", bft = "consensus.protocol=tendermint" }
"""


def test_a_slot_fills_or_empties_its_site_up_to_the_given_servers():
    run = begin(DESIGN)
    touch(run, "slot-2-2")
    touch(run, "slot-2-1")
    touch(run, "slot-1-0")
    assert [site.note for site in get_figure(run).sites] == ["1 server", "2 servers", "1 server", "0 servers"]


@pytest.mark.parametrize(
    ("design", "servers", "effect", "outcome"),
    [
        ("bft", "1 2 2 2", "lost", "the chain goes on"),
        ("bft", "1 2 2 1", "lost", "no new block is final in time"),
        ("raft", "1 2 2 2", "lying", "lying, final blocks conflict"),
    ],
)
def test_shows_the_first_disaster_that_a_design_fails(design, servers, effect, outcome):
    run = begin(DESIGN)
    run.enter({"design": design, "servers": servers})
    assert not get_figure(run).trunk
    assert play_entries(run) == (outcome == "the chain goes on")
    figure = get_figure(run)
    assert outcome in figure.sentence
    assert [site.state for site in figure.sites] == ["plain", "broken", "plain", "plain"]
    assert effect in read(draw(network, figure))


def test_refuses_what_does_not_fit():
    run = begin(DESIGN)
    run.enter({"design": "bft", "servers": "4 0 0 0"})
    with pytest.raises(InvalidInput, match="4 numbers up to 3"):
        get_figure(run)
    with pytest.raises(InvalidInput, match="at least two"):
        build_moment(run).measure("design_splits('collude', 1, 10)")
