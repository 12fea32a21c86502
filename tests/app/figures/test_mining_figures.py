import pytest

from app.course.conditions import evaluate
from app.course.gestures import build_moment, commit, touch
from app.course.solving import play_entries
from app.terminal.figures import chart, tally
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read

MINERS = """
begin = "30s"
settings = [
  "nodes.hash_rates_per_s=[1000000000000, 4000000000000, 3000000000000]",
  "consensus.grind_hashes=16",
  "ledger.initial_subsidy=8_000_000_000",
  "ledger.halving_interval_blocks=5",
  "traffic.rate_per_s=0",
]
"""
SIGNERS = """
settings = ["consensus={protocol='proof-of-authority', interval='1s', signers=3}", "traffic.rate_per_s=0"]
"""


def measure(run, expression):
    return evaluate(expression, build_moment(run).probe)


def begin_trace(fields):
    step = f"""
    figure = {{ is = "chart", of = "run", label = "Value", says = "So.", drag = "rate", {fields} }}
    input = [{{ key = "rate", label = "TH/s", min = 1, max = 9 }}]
    do = ["0s spread {{rate}} TH/s over 1 of n00-n00"]
    solution = {{ rate = "1" }}
    goal = {{ is = "condition", holds = "seconds >= 100", says = "Done." }}
    """
    return begin(step, MINERS)


def test_a_trace_has_the_value_of_each_moment_and_its_axis_grows():
    run = begin_trace('y = "seconds", y_range = [0, 200], until = 60, levels = { aim = 50 }, moments = { then = 30 }')
    assert len(get_figure(run).curve) == 1
    assert play_entries(run)
    figure = get_figure(run)
    assert [sample.x * 120 for sample in figure.curve] == pytest.approx([sample.y * 200 for sample in figure.curve])
    assert (figure.point.reading, [guide.position for guide in figure.guides]) == ("100", [0.25, 0.25])
    assert all(word in read(draw(chart, figure)) for word in ("aim", "then", "TH/s"))


@pytest.mark.parametrize(("since", "height"), [("genesis", "height"), ("step", "height - before(height)")])
def test_a_trace_over_blocks_is_measured_at_each_of_them(since, height):
    run = begin_trace(f'y = "{height}", y_range = [0, 50], until = 50, over = "blocks", since = "{since}"')
    assert play_entries(run)
    curve = get_figure(run).curve
    assert len(curve) == measure(run, height) + 1
    assert all(sample.x == sample.y for sample in curve)


@pytest.mark.parametrize("fields", ["y = \"'text'\", y_range = [0, 1]", 'y = "1", y_range = [1, 1]'])
def test_a_trace_refuses_what_cannot_be_drawn(fields):
    with pytest.raises(InvalidInput):
        get_figure(begin_trace(f"{fields}, until = 60"))


GUESS = """
input = [{ key = "line", label = "Line", max = 100 }]
solution = { line = "72" }
goal = { is = "puzzle", holds = "number('line') == 72", says = "Done." }
[step.figure]
is = "chart"
of = "guess"
y = "mined_coins_by(number('x'))"
label = "Coins"
x_label = "Blocks"
known = "height"
until = 9
drag = "line"
says = "Block {= number('x')}."
"""


def test_the_rest_of_a_guessed_curve_appears_only_after_the_commit():
    run = begin(GUESS, MINERS)
    touch(run, "line", "40")
    figure = get_figure(run)
    assert (figure.point.y, figure.guides[0].position) == (measure(run, "mined_coins") / 100, 0.4)
    commit(run)
    figure = get_figure(run)
    assert (figure.sentence, figure.point.reading, figure.guides[0].state) == ("Block 9.", str(4 * 8 + 5 * 4), "broken")
    draw(chart, figure)


def begin_picks(action, run=""):
    step = f"""
    figure = {{ is = "tally", of = "hash_rate", yours = "n00", pick = "rivals", cost = "7", budget = 6 }}
    input = [{{ key = "rivals", label = "Rivals", most = 2, choices = {{ n01 = "1", n02 = "2" }} }}]
    do = ["0s {action}"]
    solution = {{ rivals = "n01" }}
    goal = {{ is = "condition", holds = "seconds >= 2", says = "Done." }}
    """
    started = begin(step, MINERS + run)
    touch(started, "rivals-n01")
    return started


def test_a_stopped_rival_lowers_the_half_line():
    run = begin_picks("stop-node node={rivals}")
    figure = get_figure(run)
    assert (figure.columns[0].note, figure.line.position, figure.gauges[0].state) == ("You: 25 %", 0.25, "broken")
    assert play_entries(run)
    assert measure(run, "hash_share('n00')") == 0.25


def test_a_challenge_does_not_show_what_a_plan_leads_to():
    run = begin_picks("stop-node node={rivals}", 'kind = "challenge"')
    assert get_figure(run).line.position == 0.5


def test_a_rival_who_mines_on_becomes_yours():
    run = begin_picks("turn-byzantine node={rivals} behaviour=censoring")
    assert get_figure(run).columns[0].note == "You: 62 %"
    assert measure(run, "dishonest_share") == 0
    assert play_entries(run)
    assert measure(run, "dishonest_share") == 0.5


NAMES = """
figure = { is = "tally", of = "signers", yours = "n02-n05", drag = "last" }
input = [{ key = "last", label = "Last key", min = 3, max = 5 }]
do = ["0s propose-signer node=0-{last} other=3-{last} authorize=true"]
solution = { last = "4" }
goal = { is = "condition", holds = "signers('n00-n05') == 5", says = "Done." }
"""


def test_foresees_the_keys_that_are_then_admitted():
    run = begin(NAMES, SIGNERS)
    touch(run, "last", "1")
    preview = get_figure(run)
    assert (preview.sentence, preview.line.label) == ("Once all are admitted, you hold 3 of 5 votes.", "majority")
    assert play_entries(run)
    assert [column.note for column in preview.columns] == ["1 vote + 2", "2 votes"]
    assert [column.note for column in get_figure(run).columns] == ["3 votes", "2 votes"]
    draw(tally, preview)


def test_refuses_a_run_without_signers():
    with pytest.raises(InvalidInput, match="Clique"):
        get_figure(begin(NAMES, MINERS))
