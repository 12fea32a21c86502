import pytest

from app.figures.screens import tally
from app.lessons.conditions import evaluate
from app.lessons.gestures import build_moment, touch
from app.lessons.solving import play_entries
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read

MINERS = """
begin = "1s"
settings = ["nodes.hash_rates_per_s=[3000000000000, 1000000000000]", "consensus.grind_hashes=16"]
"""
SHARES = """
figure = { is = "tally", of = "hash_rate", yours = "n01-n05", drag = ["names", "rate"], blocks = 20 }
input = [{ key = "names", label = "Names", min = 1, max = 6 }, { key = "rate", label = "TH/s", min = 1, max = 9 }]
do = ["0s spread {rate} TH/s over {names} of n01-n05"]
solution = { names = "1", rate = "9" }
goal = { is = "condition", holds = "new_blocks >= 20", says = "Done." }
"""


def sum_yours(column):
    return sum(segment.size for segment in column.segments if segment.state == "yours")


def test_more_names_divide_the_same_share():
    run = begin(SHARES, MINERS)
    touch(run, "names", "3")
    figure = get_figure(run)
    rate, blocks = figure.columns
    assert [segment.state for segment in rate.segments] == ["yours", "yours", "yours", "plain"]
    assert sum_yours(rate) == pytest.approx(0.25)
    assert not blocks.segments
    assert "You: 25 %" in read(draw(tally, figure))


def test_the_preview_and_the_blocks_agree_with_the_run():
    run = begin(SHARES, MINERS)
    touch(run, "names", "3")
    touch(run, "rate", "7")
    preview = get_figure(run).columns[0]
    assert play_entries(run)
    rate, blocks = get_figure(run).columns
    probe = build_moment(run).probe
    assert rate == preview
    assert sum_yours(rate) == pytest.approx(evaluate("hash_share('n01-n05')", probe))
    assert sum_yours(blocks) == pytest.approx(evaluate("share_of_blocks('n01-n05')", probe))
    draw(tally, get_figure(run))


def test_refuses_more_names_than_nodes():
    run = begin(SHARES, MINERS)
    touch(run, "names", "6")
    with pytest.raises(InvalidInput, match="1 to 5"):
        get_figure(run)
