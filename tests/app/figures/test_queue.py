import pytest

from app.course.gestures import commit, touch
from app.course.solving import copy_run, iter_solution, play_entries
from app.terminal.figures import queue
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read
from tests.helpers.lesson_files import read_released

FEES = read_released("fees")
CROWD = """
begin = "1s"
settings = ['consensus.mining="manual"', "ledger.gas_limit=210_000", "traffic.rate_per_s=0", "traffic.people=48"]
"""
BID = """
figure = {{ is = "queue", {subject} }}
input = [{{ key = "price", label = "Price", max = 900 }}]
do = [{actions}]
solution = {{ price = "900" }}
goal = {{ is = "condition", holds = "new_blocks > 0", says = "Done." }}
"""
BIDS = 'of = "bids", tip = "price"'
TWENTY_RIVALS = f'"0s bids {" ".join(str(10 * tip) for tip in range(1, 21))}"'
PAY = '"0s pay 1 to Omar tip {price}", "1s mine-block node=0"'


@pytest.fixture(scope="module")
def steps():
    return [copy_run(FEES, run) for run in iter_solution(FEES)]


def enter(start, **entries):
    run = copy_run(FEES, start)
    run.guess(0)
    run.leave_moment()
    run.enter({key: str(value) for key, value in entries.items()})
    return run


def iter_bids(steps):
    """Yield a run for each value of the sliders of the first two steps."""
    for tip in range(FEES.step[0].input[0].max + 1):
        yield enter(steps[0], tip=tip)
    for nonce in range(4):
        for tip in range(0, FEES.step[1].input[1].max + 1, 5):
            yield enter(steps[1], nonce=nonce, tip=tip)


def test_the_preview_of_every_bid_is_what_the_miner_then_does(steps):
    for run in iter_bids(steps):
        preview = get_figure(run)
        play_entries(run)
        outcome = get_figure(run)
        assert (outcome.inside, outcome.outside) == (preview.inside, preview.outside), run.entries
        assert (outcome.box.state == "holds") != outcome.sentence.startswith("Nodes refuse")
        assert ("would get into" in preview.sentence) == ("took you" in outcome.sentence)


def test_a_preview_leaves_the_run_alone_and_the_figure_stays_while_the_miner_works(steps):
    run = enter(steps[1], nonce=1, tip=150)
    records = len(run.world.history.records)
    preview = get_figure(run)
    assert len(run.world.history.records) == records
    commit(run)
    run.memo.clear()
    assert (get_figure(run).inside, get_figure(run).outside) == (preview.inside, preview.outside)


@pytest.mark.parametrize(
    ("nonce", "tip", "notes"),
    [(0, 150, "stuck refused"), (1, 10, "stuck refused"), (1, 150, "pushed out replaced"), (3, 150, "stuck held up")],
)
def test_says_what_becomes_of_a_second_payment(steps, nonce, tip, notes):
    figure = get_figure(enter(steps[1], nonce=nonce, tip=tip))
    assert " ".join(row.note for row in figure.outside if row.note) == notes
    assert "Nonce 1 waiting" in read(draw(queue, figure))


@pytest.mark.parametrize("cap", [1100, 1150, 1750, 1800, 3000])
def test_the_base_fees_are_those_of_the_mined_blocks(steps, cap):
    run = enter(steps[2], cap=cap)
    preview = get_figure(run)
    assert [row.amount for row in preview.inside[1:]] == ["?"] * 4
    is_in = play_entries(run)
    figure = get_figure(run)
    assert figure.inside[0].amount == preview.inside[0].amount
    assert ("yours" in figure.inside[-1].seats) == is_in
    if not figure.sentence.startswith("Nodes refuse"):
        last = figure.inside[-1]
        assert int(last.amount) == run.world.get_canonical().block.header.base_fee_per_gas
        assert (last.size + last.extra <= figure.limit + 1e-9) == is_in
    draw(queue, figure)


def test_a_larger_block_shows_the_bids_near_its_edge_and_the_learners():
    run = begin(BID.format(subject=BIDS, actions=f"{TWENTY_RIVALS}, {PAY}"), CROWD)
    touch(run, "price", "900")
    figure = get_figure(run)
    assert [row.amount for row in figure.inside] == ["900", "160", "150", "140", "130", "120"]
    assert figure.box.label == "The next block: room for 10 (4 not shown)"
    values = {spot.value for spot in draw(queue, figure).canvas.entities.values()}
    assert {0, 900} <= values


@pytest.mark.parametrize("subject", [BIDS, 'of = "base_fee", cap = "price"'])
def test_a_challenge_shows_no_outcome_before_the_commit(subject):
    run = begin(BID.format(subject=subject, actions=PAY), f'kind = "challenge"{CROWD}')
    figure = get_figure(run)
    assert figure.outside[-1].id == "price"
    assert "would" not in figure.sentence
    draw(queue, figure)


@pytest.mark.parametrize("actions", ['"0s heal"', f"{PAY}, {TWENTY_RIVALS}", '"3s pay 1 to Omar tip {price}"'])
def test_refuses_actions_that_it_cannot_foresee(actions):
    with pytest.raises(InvalidInput, match="end with the learner's"):
        get_figure(begin(BID.format(subject=BIDS, actions=actions), CROWD))
