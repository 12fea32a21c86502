"""The subjects and measurements of the lessons on proof of stake."""

import pytest

from app.course.conditions import evaluate
from app.course.gestures import build_moment, commit, touch
from app.course.solving import Stages, play_entries
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, get_figure
from tests.helpers.lesson_files import read_released

EVIDENCE = """
figure = { is = "blocks", of = "votes", votes = "n01:7 n02:8 / n01:8 n02:8", pick = "found" }
input = [{ key = "found", label = "Votes", least = 2, most = 2, choices = { 1 = "1", 2 = "2", 3 = "3", 4 = "4" } }]
solution = { found = "2 4" }
goal = { is = "puzzle", holds = "evidence('n01:7 n02:8 / n01:8 n02:8', field('found')) == 'slashable'", says = "Yes." }
"""
ELECTION = """
figure = { is = "tally", of = "election", pick = "backed", coins = 1, cartel = "n00" }
input = [{ key = "backed", label = "Back", choices = { n01 = "deposit-stake node=1 amount=1000000000" } }]
do = ["0s {backed}"]
solution = { backed = "n01" }
goal = { is = "condition", holds = "seconds > 1", says = "Done." }
"""


def open_step(name, solved):
    run = Stages(read_released(name)).open(solved)
    run.leave_moment()
    return run


def measure(run, expression):
    return evaluate(expression, build_moment(run).probe)


@pytest.mark.parametrize(
    ("pair", "verdict"), [("24", "convicts n02"), ("13", "proves no offence"), ("23", "proves no offence")]
)
def test_only_two_votes_of_one_signer_in_one_epoch_convict(pair, verdict):
    run = begin(EVIDENCE)
    for number in pair:
        touch(run, f"found-{number}")
    assert get_figure(run).banner.state == "pending"
    commit(run)
    assert get_figure(run).banner.note == verdict


def test_a_third_vote_begins_a_new_pair():
    run = begin(EVIDENCE)
    for number in "1324":
        touch(run, f"found-{number}")
    commit(run)
    assert get_figure(run).banner.note == "convicts n02"


def test_a_validator_that_loses_everything_has_nothing_left():
    run = open_step("slashing", 1)
    giants = run.lesson.wrong[2].values["liars"]
    run.enter({"liars": giants})
    play_entries(run)
    assert measure(run, "slashed_stake") > 120
    assert measure(run, "slashed_loss") == pytest.approx(1, abs=0.001)
    assert measure(run, f"stake_left('{giants[:3]}')") < 0.01


def test_the_forecast_of_an_election_comes_true():
    run = open_step("cartel", 0)
    run.enter(run.progress.step.solution)
    forecast = get_figure(run).columns
    assert play_entries(run)
    assert get_figure(run).columns == forecast
    seats = round(measure(run, "7 * voting_share('n00-n04')"))
    assert forecast[0].note == f"cartel: {seats} seats"


@pytest.mark.parametrize(("beyond", "banner"), [(0, "follows the forgery"), (1, "follows the real history")])
def test_the_newcomer_trusts_the_block_that_is_marked(beyond, banner):
    run = open_step("old-keys", 1)
    height = measure(run, "last_shared_height('n08')") + beyond
    touch(run, "age", str(height))
    real, forged = get_figure(run).lanes
    assert [block.label for block in real.blocks if block.mark] == [str(height)]
    assert forged.note.startswith("lacks") == bool(beyond)
    play_entries(run)
    assert measure(run, "checkpoint_height") == height
    assert get_figure(run).banner.note == banner


@pytest.mark.parametrize(
    ("step", "complaint"),
    [(ELECTION, "delegated proof of stake"), (EVIDENCE.replace('n02:8", pick', 'n02:8 n03:9", pick'), "1 to 5")],
)
def test_refuses_a_lesson_that_does_not_fit(step, complaint):
    with pytest.raises(InvalidInput, match=complaint):
        get_figure(begin(step))
