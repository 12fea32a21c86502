import pytest

from app.course.gestures import touch
from app.course.solving import play_entries
from app.figures.model import COMMIT
from app.terminal.figures import tally
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read

VALIDATORS = """
settings = ["consensus={protocol='tendermint'}", "network={nodes=4, degree=3}", "nodes.stakes_coins=[5, 4, 2, 1]"]
"""
OUTAGE = """
do = ["0s stop {off}"]
solution = { off = "n01" }
goal = { is = "condition", holds = "seconds_without_block > 20", says = "Done." }
setback = [{ holds = "seconds > 40", says = "It goes on." }]

[[step.input]]
key = "off"
label = "Stop"
most = 3
choices = { n00 = "n00", n01 = "n01", n02 = "n02", n03 = "n03" }

[step.figure]
is = "tally"
of = "members"
nodes = "n00-n03"
pick = "off"
picked_is = "absent"
budget = 4
line = "quorum"
columns = [{ label = "Voting", passes = "final", fails = "stuck" }]
"""
KEYS = """
input = [{ key = "needed", label = "Keys needed", min = 1, max = 3 }]
solution = { needed = "2" }
goal = { is = "puzzle", holds = "number('needed') == 2", says = "Done." }

[step.figure]
is = "tally"
of = "members"
named = { phone = 1, laptop = 1, safe = 1 }
unit = "keys"
drag = ["needed"]
line = "number('needed')"
says = "The thief has {= field('first')} of {= field('total')}."
columns = [
  { label = "Thief", has = "phone", passes = "can sign", fails = "can't", is_threat = true },
  { label = "You", has = "laptop safe", passes = "can sign", fails = "can't" },
]
"""


@pytest.mark.parametrize(("names", "note"), [("n01", "8: stuck"), ("n02 n03", "9: final")])
def test_the_preview_agrees_with_the_run_on_both_sides_of_the_quorum(names, note):
    run = begin(OUTAGE, VALIDATORS)
    for name in names.split():
        touch(run, f"off-{name}")
    figure = get_figure(run)
    assert figure.columns[0].note == note
    assert figure.focus == COMMIT
    assert "9: quorum" in read(draw(tally, figure))
    assert play_entries(run) == note.endswith("stuck")
    assert get_figure(run).columns == figure.columns


def test_keeps_to_the_budget():
    run = begin(OUTAGE, VALIDATORS)
    touch(run, "off-n02")
    assert [control.id for control in get_figure(run).controls] == ["off-n02", "off-n03"]


def test_a_challenge_gives_no_verdict_before_the_commit():
    [column] = get_figure(begin(OUTAGE, f'kind = "challenge"{VALIDATORS}')).columns
    assert (column.state, column.note) == ("plain", "12 coins")


def test_a_dragged_line_judges_named_members():
    run = begin(KEYS)
    verdicts = []
    for position in "012":
        touch(run, "needed", position)
        verdicts.append([column.state for column in get_figure(run).columns])
    assert verdicts == [["broken", "holds"], ["holds", "holds"], ["holds", "broken"]]
    assert get_figure(run).sentence == "The thief has 1 of 3."


def test_offers_only_choices_that_are_members_and_needs_some():
    figure = get_figure(begin(OUTAGE.replace("n00-n03", "n01-n02"), VALIDATORS))
    assert [member.label for member in figure.members] == ["n01", "n02"]
    with pytest.raises(InvalidInput, match="choices name some"):
        get_figure(begin(OUTAGE.replace('nodes = "n00-n03"', "named = { phone = 1 }"), VALIDATORS))
