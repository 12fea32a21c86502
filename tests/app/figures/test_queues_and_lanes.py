"""The queues of channels and futures, and the lanes of stale blocks."""

from pathlib import Path

import pytest

from app.course.gestures import touch
from app.course.solving import iter_solution, play_entries
from app.course.validation import parse_lesson
from app.terminal.figures import blocks, queue
from tests.app.figures.number_lessons import HEAD, STEP, draw, get_figure, read
from tests.helpers.channel_lesson import RUN, VERDICT

PAYING = f"""{VERDICT}
input = [{{ key = "total", label = "Total", min = 0, max = 9, start = "0" }}]
do = ["0s redeem {{total}} from Ines to you", "1s mine-block node=0"]
solution = {{ total = "6" }}
figure = {{ is = "queue", of = "paying", from = "Ines", total = "total", price = 3 }}
"""
CARDS = '{ A = "5", B = "5 signed 2", C = "5 for voucher_channel_1", D = "10" }'
REDEEMING = f"""{VERDICT}
input = [{{ key = "card", label = "Card", choices = {CARDS} }}]
do = ["0s redeem {{card}} from Ines to you", "1s mine-block node=0"]
solution = {{ card = "A" }}
figure = {{ is = "queue", of = "redeeming", from = "Ines", pick = "card" }}
"""
JAMS = 'is = "queue", of = "jams", blocks = 6, jams = "0 2 3"'
RIVALS = 'is = "queue", of = "rivals", tips = "2 3 9"'
RUSHES = 'is = "queue", of = "rushes", base_fee = 64, tip = 5, rushes = "0 1 2"'
STALE = 'is = "blocks", of = "stale", stale = "0.3", is_guess = true, says = "So many."'


def begin(step, run):
    lesson = parse_lesson(f"{HEAD}{run}{STEP}{step}", Path("variation.toml"))
    started = next(iter_solution(lesson))
    started.guess(0)
    return started


def choose(figure, value, *, predict=False):
    step = f"""
predict = {str(predict).lower()}
input = [{{ key = "choice", label = "Choice", max = 80, start = "{value}" }}]
solution = {{ choice = "1" }}
goal = {{ is = "puzzle", holds = "number('choice') == 1", says = "Done." }}
figure = {{ {figure}, drag = "choice", title = "Cases" }}
"""
    return get_figure(begin(step, "rules = 7"))


def test_each_step_of_the_border_is_a_voucher_and_only_the_last_reaches_the_chain():
    run = begin(PAYING, RUN)
    touch(run, "total", "2")
    figure = get_figure(run)
    assert [(row.size / figure.limit, row.state) for row in figure.inside] == [
        (pytest.approx(2 / 3), "holds"),
        (pytest.approx(1 / 3), "faded"),
    ]
    assert figure.channel.closing.state == "pending"
    assert "Shop: 6, You: 3" in read(draw(queue, figure))
    assert play_entries(run)
    assert get_figure(run).channel.closing.state == "holds"


@pytest.mark.parametrize("index", range(4))
def test_the_contract_pays_a_voucher_only_if_it_is_signed_and_ends_within_the_deposit(index):
    run = begin(REDEEMING, RUN)
    figure = get_figure(run)
    row = figure.inside[index]
    touch(run, row.id)
    draw(queue, get_figure(run))
    is_good = "forged" not in row.tags and row.size <= figure.limit
    assert play_entries(run) == is_good == (index == 0)
    assert get_figure(run).channel.closing.state == ("holds" if is_good else "broken")


@pytest.mark.parametrize(
    ("subject", "value", "tags"),
    [
        (JAMS, 3, [("paid",), ("paid",), ("late",)]),
        (RIVALS, 3, [("at-once",), (), ()]),
        (RUSHES, 75, [("paid=69",), ("paid=75",), ("stuck",)]),
    ],
)
def test_each_future_has_its_own_outcome_which_a_prediction_hides(subject, value, tags):
    figure = choose(subject, value)
    assert [row.tags for row in figure.futures.rows] == tags
    assert all(row.label in read(draw(queue, figure)) for row in figure.futures.rows)
    hidden = choose(subject, value, predict=True).futures.rows
    assert len({(row.label, row.state, row.blocks) for row in hidden}) == 1


@pytest.mark.parametrize(("predict", "stale"), [(False, 6), (True, 2)])
def test_stale_blocks_are_missing_from_the_chain_and_a_prediction_draws_only_the_guess(predict, stale):
    figure = choose(STALE, 2, predict=predict)
    assert [len({block.column for block in lane.blocks}) for lane in figure.lanes] == [20 - stale, stale]
    draw(blocks, figure)
