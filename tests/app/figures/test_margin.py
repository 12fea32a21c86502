import pytest

from app.base.formatting import format_count
from app.course.conditions import evaluate
from app.course.gestures import build_moment, commit, touch
from app.terminal.figures import tally
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read

SHOP = """
input = [{ key = "wait", label = "You wait for", min = 0, max = 20 }]
solution = { wait = "{= least_sensible}" }
goal = { is = "puzzle", holds = "least_sensible <= number('wait') <= most_sensible", says = "Sensible." }

[step.figure]
is = "tally"
of = "margin"
drag = "wait"
unit = "blocks"
price = "number('wait')"
limit = "600"

[[step.figure.crowds]]
name = "thieves"
sizes = [1, 10]
chance = "(number('size') > number('wait')) / 2"
cost = "40"
hit = "got through"
cause = "thefts"

[[step.figure.crowds]]
name = "customers"
chance = "number('wait') > 15"
cost = "10"
hit = "left"
cause = "lost sales"
"""


def measure(run, expression):
    return evaluate(expression, build_moment(run).probe)


def test_the_band_has_every_margin_whose_average_loss_is_within_the_limit():
    run = begin(SHOP)
    assert measure(run, "average_loss(7)") == 30 * 40 / 2 + 7
    assert (measure(run, "least_sensible"), measure(run, "most_sensible")) == (8, 15)


def test_more_caution_lets_no_new_thief_through_and_the_band_waits_for_the_commit():
    run = begin(SHOP)
    hits = []
    for wait in ("2", "6"):
        touch(run, "wait", wait)
        margin = get_figure(run).margin
        hits.append(set(margin.crowds[0].hits))
    assert set() < hits[1] < hits[0]
    assert margin.bars
    assert margin.band is None
    assert f"{len(hits[1])} got through" in read(draw(tally, get_figure(run)))


def test_a_bar_that_is_cut_off_has_a_mark_and_a_scale():
    figure = get_figure(begin(SHOP))
    assert figure.margin.cut == (0, 1, 2)  # 2 000 less 200 for each block
    assert f"▲ over {format_count(1500)}" in read(draw(tally, figure))
    assert "▲▲▲" in read(draw(tally, figure))


def test_the_slope_towards_the_lower_end_stays_whole():
    margin = get_figure(begin(SHOP.replace('cost = "10"', 'cost = "17"'))).margin
    assert margin.cut == (0, 1)


def test_a_prediction_shows_its_outcome_only_after_the_commit():
    run = begin(f"predict = true{SHOP}")
    touch(run, "wait", "3")
    figure = get_figure(run)
    assert not figure.tags
    assert not figure.margin.bars
    assert not any(crowd.hits or crowd.loss for crowd in figure.margin.crowds)
    draw(tally, figure)
    commit(run)
    figure = get_figure(run)
    assert "too-low" in figure.tags
    assert "sensible: 8 to 15 blocks" in read(draw(tally, figure))


def test_a_limit_that_no_margin_meets_is_refused():
    with pytest.raises(InvalidInput, match="lowest average loss"):
        get_figure(begin(SHOP.replace('"600"', '"5"')))


def test_independent_chances_multiply():
    assert evaluate("chance_of_all(50, 3)", None) == 1 / 8
