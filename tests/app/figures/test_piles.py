"""The tallies of the lessons on faults and stake: logs, the lottery, penalties, quorums and designs."""

import pytest

from app.course.catalogue import iter_lessons
from app.course.conditions import evaluate
from app.course.gestures import build_moment, commit
from app.course.measurements.weights import read_weights, share_turns
from app.course.solving import Stages, play_entries
from app.terminal.figures import tally
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import draw, get_figure, read

LESSONS = {lesson.name: lesson for lesson in iter_lessons()}


def open_step(name, solved):
    run = Stages(LESSONS[name]).open(solved)
    run.leave_moment()
    return run


def list_states(pile):
    return [segment.state for segment in pile.segments]


@pytest.mark.parametrize("text", ["", "0 0", "3 many", "1 " * 15])
def test_weights_are_a_few_whole_numbers(text):
    with pytest.raises(InvalidInput):
        read_weights(text)


def test_the_lottery_follows_the_stakes():
    assert share_turns(read_weights("0 1 3"), 100) == {"n00": 0, "n01": 25, "n02": 75}
    assert sum(share_turns(read_weights("1 1 1"), 20).values()) == 20


def test_only_the_leader_that_is_cut_off_has_blocks_that_are_not_final():
    run = open_step("crashes", 2)
    figure = get_figure(run)
    (cut_off,) = (pile for pile in figure.piles.members if pile.state == "broken")
    (crashed,) = (pile for pile in figure.piles.members if pile.state == "faded")
    assert cut_off.note == "ex-leader"
    assert list_states(cut_off).count("pending") >= 2
    assert set(list_states(crashed)) == {"holds"}
    assert [gauge.state for gauge in figure.gauges] == ["broken", "holds"]
    assert "leader" in read(draw(tally, figure))


def test_a_prediction_about_logs_marks_no_majority():
    run = open_step("crashes", 3)
    run.enter(run.progress.step.solution)
    figure = get_figure(run)
    assert figure.tags == ()
    assert {(gauge.state, gauge.needed) for gauge in figure.gauges} == {("plain", None)}


@pytest.mark.parametrize(("cheats", "lost"), [("n00", [3]), ("n00 n01", [8, 11]), ("n01 n02", [15, 20])])
def test_cheats_lose_three_times_their_share(cheats, lost):
    run = open_step("slashing", 2)
    run.enter({"cheats": cheats})
    piles = get_figure(run).piles.members
    assert [pile.tags for pile in piles if pile.state == "yours"] == [(f"lost={coins}",) for coins in lost]


def test_a_predicted_penalty_shows_only_after_the_commit():
    run = open_step("slashing", 3)
    run.enter(run.progress.step.solution)
    assert "broken" not in list_states(get_figure(run).piles.members[0])
    assert play_entries(run)
    assert "broken" in list_states(get_figure(run).piles.members[0])


def test_one_liar_splits_a_majority_vote():
    run = open_step("liars", 0)
    assert get_figure(run).tags == ("final=1",)
    run.enter({"lying": "n03"})
    assert get_figure(run).tags == ("final=2",)


@pytest.mark.parametrize(
    ("design", "foreseen", "tried"), [("raft", "holds", "survived"), ("tendermint", "broken", "failed")]
)
def test_the_forecast_for_a_design_comes_true(design, foreseen, tried):
    run = open_step("design-a-network", 0)
    run.enter({"servers": "3 3 3 3", "design": design})
    assert get_figure(run).gauges[0].state == foreseen
    assert "Oslo" in read(draw(tally, get_figure(run)))
    commit(run)
    assert tried in get_figure(run).tags


def test_the_leak_on_paper_is_that_of_the_run():
    run = open_step("stall-finality", 2)
    run.enter(run.progress.step.solution)
    assert play_entries(run)
    probe = build_moment(run).probe
    lost = evaluate("stake_leaked / (300 * faulty_share)", probe)
    assert evaluate("1 - leak_leaves(11)", probe) == pytest.approx(lost, abs=0.01)


def test_a_recent_checkpoint_protects_whichever_keys_were_bought():
    run = open_step("old-keys", 0)
    run.enter({"bought": "n00 n01 n02 n03 n04 n05"})
    assert play_entries(run)
    run.go_on()
    oldest = evaluate("checkpoint_age(last_shared_height('n08') + 1)", build_moment(run).probe)
    run.enter({"age": str(oldest)})
    assert play_entries(run)
