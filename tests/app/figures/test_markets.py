"""The lessons on swaps, sandwiches and loans: what their figures foresee is what the contracts then do."""

from functools import cache

import pytest

from app.course.conditions import format_value
from app.course.solving import Stages
from app.course.validation import parse_lesson
from app.run.sharing import read_line, write_line
from app.terminal.figures import chart, queue
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import draw, get_figure
from tests.helpers.figure_steps import enter, play, roll
from tests.helpers.lesson_files import RELEASED

AS_LESSON = ('kind = "challenge"', "")


@cache
def load(name, old="", new=""):
    path = RELEASED / "lessons" / f"{name}.toml"
    text = path.read_text(encoding="utf-8")
    assert old in text
    return Stages(parse_lesson(text.replace(old, new), path))


@pytest.mark.parametrize("name", ["swap", "sandwich", "loan"])
def test_a_lesson_with_many_contracts_can_be_opened_as_a_line(name):
    start = load(name).open(0).session.simulation
    assert read_line(write_line(start, start.now_us)).commands == tuple(start.log)


@pytest.mark.parametrize("pay", [20, 700, 2000])
def test_the_pools_curve_is_what_a_swap_leaves(pay):
    foreseen, _, measure = play(load("swap"), 1, pay=pay)
    left = measure("tokens('GOLD', 'pool')")
    assert foreseen.point.y == pytest.approx(left / 100, abs=1e-9)
    assert f"buy {format_value(100 - left)} GOLD" in foreseen.sentence


@pytest.mark.parametrize("pay", [20, 700, 2000])
def test_arbitrage_gains_and_moves_the_price_as_foreseen(pay):
    stages = load("swap")
    foreseen, _, measure = play(stages, 2, pay=pay)
    profit = measure(f"{roll(stages, 'market')} * (tokens('GOLD') - before(tokens('GOLD'))) - {pay}")
    price = measure("tokens('USD', 'pool') / tokens('GOLD', 'pool')")
    assert foreseen.point.reading == format_value(profit)
    assert f"costs {format_value(price)} USD" in foreseen.sentence


def test_the_first_sandwich_comes_as_a_surprise():
    foreseen, mined, measure = play(load("sandwich"), 1, pay=1000)
    assert [row.label for row in foreseen.inside] == ["You buy"]
    assert [row.label for row in mined.inside] == ["The bot buys", "You buy", "The bot sells"]
    assert mined.inside[1].amount == str(int(measure("tokens('GOLD')")))
    draw(queue, mined)


@pytest.mark.parametrize(
    ("room", "states"),
    [(50, "plain broken yours broken"), (1, "plain yours"), (-1, "plain faded")],
    ids=["sandwiched", "left alone", "reverted"],
)
def test_the_foreseen_block_is_the_one_that_is_mined(room, states):
    stages = load("sandwich")
    foreseen, mined, measure = play(stages, 2, least=int(roll(stages, "after_omar")) - room)
    assert (foreseen.box.state, mined.box.state) == ("pending", "plain")
    assert (foreseen.inside, foreseen.outside) == (mined.inside, mined.outside)
    assert [row.state for row in mined.inside] == states.split()
    gain = int(measure("tokens('USD', '1-of-bot') - before(tokens('USD', '1-of-bot'))"))
    assert (mined.outside[0].note == f"gains {gain} USD") == ("broken" in states)


def test_the_bot_quits_exactly_where_the_figure_says():
    stages = load("sandwich")
    run = enter(stages, 2)
    for least in range(int(roll(stages, "loose")), 906):
        run.enter({"least": str(least)})
        if get_figure(run).outside[0].state == "holds":
            break
    assert [play(stages, 2, least=tried)[2]("calls('router')") for tried in (least - 1, least)] == [4, 2]


@pytest.mark.parametrize("die", ["safe", "risky"])
def test_a_loan_is_liquidated_if_the_price_falls_below_its_line(die):
    stages = load("loan")
    foreseen, ridden, measure = play(stages, 1, debt=roll(stages, die))
    line = foreseen.guides[0]
    is_liquidated = measure("tokens('GOLD', '1-of-liquidator')") > 0
    assert is_liquidated == (die == "risky") == (min(sample.y for sample in ridden.curve) < line.position)
    assert ridden.guides[0].label == line.label
    assert ("A liquidator repaid" in ridden.sentence) == is_liquidated
    draw(chart, ridden)


@pytest.mark.parametrize(("bribed", "price"), [("Kenji", 7.9), ("Kenji Lars", 7.8), ("Kenji Lars Yara", 2)])
def test_the_foreseen_median_is_the_oracles_price(bribed, price):
    foreseen, reported, measure = play(load("loan", *AS_LESSON), 2, bribed=bribed)
    assert measure("read('oracle', 'price') / 1e18") == pytest.approx(price)
    assert foreseen.box == reported.box
    assert [row.amount for row in foreseen.inside if "median" in row.label] == [f"{price:.2f}"]
    assert (reported.box.state == "broken") == (measure("tokens('GOLD', '1-of-liquidator')") > 0)
    spent = measure(" + ".join(f"tokens('USD', '{name}')" for name in bribed.split()))
    assert f"Your bribes: {spent:.0f} USD." in foreseen.sentence
    draw(queue, reported)


def test_a_challenge_does_not_foresee_the_median():
    figure = get_figure(enter(load("loan"), 2, bribed="Kenji Lars Yara"))
    assert figure.box.label.endswith("8.00 USD")
    assert not [row for row in figure.inside if "median" in row.label]


@pytest.mark.parametrize(
    ("name", "step", "old", "new"),
    [
        ("sandwich", 1, "as you tip 50", "as Omar tip 50"),
        ("sandwich", 1, "USD [pool_1] you", "SILVER [pool_1] you"),
        ("loan", 1, 'of = "loan"', 'of = "loan", market = "oracle"'),
        ("loan", 2, 'Yara = "{yara}"', 'Ines = "{yara}"'),
    ],
)
def test_a_figure_that_does_not_fit_its_lesson_is_refused(name, step, old, new):
    run = enter(load(name, old, new), step)
    with pytest.raises(InvalidInput):
        get_figure(run)
