import pytest

from app.course.conditions import evaluate
from app.course.gestures import build_moment, touch
from app.course.solving import iter_solution, play_entries
from app.figures.model import COMMIT
from app.terminal.figures import tally
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read
from tests.helpers.lesson_files import read_released
from tests.helpers.surveys import iter_surveys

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
    run.enter({"names": "3"})
    figure = get_figure(run)
    rate, blocks = figure.columns
    assert [segment.state for segment in rate.segments] == ["yours", "yours", "yours", "plain"]
    assert sum_yours(rate) == pytest.approx(0.25)
    assert not blocks.segments
    assert "You: 25 %" in read(draw(tally, figure))


def test_the_preview_and_the_blocks_agree_with_the_run():
    run = begin(SHARES, MINERS)
    run.enter({"names": "3", "rate": "7"})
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
    run.enter({"names": "6"})
    with pytest.raises(InvalidInput, match="1 to 5"):
        get_figure(run)


BRIBES = """
figure = { is = "tally", of = "validators", pick = "liars", budget = 2 }
input = [{ key = "liars", label = "Liars", least = 2, most = 2, choices = { a = "n00", b = "n01", c = "n02" } }]
do = ["0s collude {liars}"]
solution = { liars = "a b" }
goal = { is = "condition", holds = "conflict_height > 0", says = "Done." }
"""
FOUR_EQUALS = """
settings = ["consensus={protocol='tendermint'}", "network={nodes=4, degree=3}", "nodes.stakes_coins=[1, 1, 1, 1]"]
"""


def bribe(*names):
    run = next(iter_solution(read_released("buy-a-fork")))
    run.guess(0)
    for name in names:
        touch(run, f"bribed-{name}")
    return run


def test_shows_only_the_bribed_before_the_commit_and_keeps_to_the_budget():
    figure = get_figure(bribe("n03", "n01", "n06"))
    for column in figure.columns:
        assert [(segment.label, segment.state) for segment in column.segments] == [("n01", "broken"), ("n03", "broken")]
    assert [control.is_on for control in figure.controls] == [True, True]
    assert figure.focus == COMMIT
    assert "35 of 36 coins" in read(draw(tally, figure))


@pytest.mark.parametrize(("names", "finals"), [("n01 n03", 2), ("n00 n05", 1), ("n05 n06", 0)])
def test_a_column_reaches_the_line_if_its_block_is_final(names, finals):
    run = bribe(*names.split())
    assert play_entries(run) == (finals == 2)
    figure = get_figure(run)
    assert [column.state for column in figure.columns].count("holds") == finals
    for column in figure.columns:
        votes = sum(int(segment.amount) for segment in column.segments)
        assert column.note.startswith(f"{votes} votes")
        assert (votes >= 67) == (column.state == "holds")
    honest = [sum(int(part.amount) for part in column.segments if part.state == "plain") for column in figure.columns]
    assert build_moment(run).measure("smaller_group") == min(honest)
    voters = sorted(segment.label for column in figure.columns for segment in column.segments)
    assert voters == sorted([*names.split(), *(member.label for member in figure.members)])
    draw(tally, figure)


def test_only_two_of_the_affordable_bribes_work():
    [survey] = iter_surveys(read_released("buy-a-fork"))
    assert survey.is_whole
    assert [outcome.entries["bribed"] for outcome in survey.outcomes if outcome.is_right] == ["n01 n03", "n02 n03 n05"]


def test_counts_the_votes_of_other_validators():
    run = begin(BRIBES, FOUR_EQUALS)
    touch(run, "liars-a")
    touch(run, "liars-b")
    assert play_entries(run)
    assert [column.note for column in get_figure(run).columns] == ["3 votes: final"] * 2


def test_refuses_a_run_without_votes():
    with pytest.raises(InvalidInput, match="Tendermint"):
        get_figure(begin(BRIBES, MINERS))
