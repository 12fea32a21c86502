"""The table, the pool, the week, the dips, the house and the commitment show what the contracts do."""

from functools import cache

import pytest

from app.course.catalogue import iter_lessons
from app.course.conditions import evaluate
from app.course.gestures import build_moment, touch
from app.course.solving import Stages
from app.terminal.figures import chart, tally, tree
from tests.app.figures.number_lessons import draw, get_figure, read
from tests.helpers.figure_steps import enter, play, roll


@cache
def load(name):
    return Stages(next(lesson for lesson in iter_lessons() if lesson.name == name))


def list_values(sheet):
    return {spot.value for spot in sheet.canvas.entities.values()} - {None}


def test_a_planned_row_is_the_one_that_is_minted():
    foreseen, minted, measure = play(load("token"), 2, minted=50)
    assert foreseen.table.rows[:-1] == minted.table.rows[:-1]
    assert [(table.rows[-1].amount, table.rows[-1].share) for table in (foreseen.table, minted.table)] == [
        ("+50", "33 %"),
        ("50", "33 %"),
    ]
    assert (foreseen.table.is_planned, minted.table.is_planned) == (True, False)
    assert minted.table.total.amount == f"100 → {measure('''read('CLUB', 'totalSupply')''') // 10**9}"
    assert (minted.table.rows[0].amount, minted.table.rows[0].share) == ("60", "40 %")
    assert list_values(draw(tally, foreseen)) == set(range(foreseen.controls[0].most + 1))


def test_the_minter_is_looked_up():
    stages = load("token")
    symbols = [roll(stages, die) for die in ("safe", "mintable", "hidden")]
    minters = [get_figure(enter(stages, 3, symbol=symbol)).table.minter.label for symbol in symbols]
    assert minters == ["nobody", "Ines", "Kenji"]


def test_a_prediction_hides_the_new_shares():
    figure = get_figure(enter(load("token"), 4, minted=40))
    assert {row.share for row in figure.table.rows} == {"?"}
    assert not figure.columns[1].segments


@pytest.mark.parametrize("pay", [50, 600, 1200])
def test_the_rectangle_keeps_its_area_and_the_portions_add_up(pay):
    foreseen, _, measure = play(load("swap"), 1, pay=pay)
    x, y = foreseen.area.first_corner
    assert foreseen.point.y / y == pytest.approx(measure("tokens('GOLD', 'pool_1')") / 100)
    assert 1 < foreseen.point.x * foreseen.point.y / (x * y) < 1.003
    costs = [portion.size * float(portion.note.removesuffix(" GOLD") or 10) for portion in foreseen.area.portions]
    assert sum(costs) == pytest.approx(pay, abs=0.05 * foreseen.area.portions[-1].size)  # the rest is rounded
    assert {0, foreseen.controls[0].most} <= list_values(draw(chart, foreseen))


def test_a_predicted_corner_has_no_curve_until_the_commit():
    foreseen, judged, _ = play(load("swap"), 2, left=20)
    assert (foreseen.curve, foreseen.area.portions) == ((), ())
    assert judged.curve
    assert judged.point == foreseen.point


@pytest.mark.parametrize("debt", [60, 72])
def test_a_week_liquidates_on_the_first_day_below_the_line(debt):
    foreseen, ridden, measure = play(load("loan"), 1, debt=debt)
    assert len(foreseen.curve) == 1
    below = next(day for day in ridden.curve if day.y < foreseen.point.y)
    assert below == next(day for day in ridden.curve if day.is_in_zone)
    assert ridden.limit.stock.kept == pytest.approx(10 - measure("tokens('GOLD', '1-of-liquidator')"))
    assert "✕" in read(draw(chart, ridden))
    count = sum(day.is_in_zone for day in ridden.curve)
    assert (f"In {count} liquidations" in ridden.sentence) == (count > 1)


def test_the_strokes_below_the_line_are_those_that_the_goal_counts():
    stages = load("loan")
    foreseen, judged, measure = play(stages, 2, debt=68)
    assert {stroke.state for stroke in foreseen.limit.strokes} == {"faded"}
    coming = [stroke for stroke in judged.limit.strokes if stroke.state != "faded"]
    crossed = [stroke for stroke in coming if stroke.end < judged.point.y]
    assert {stroke.state for stroke in crossed} == {"broken"}
    assert len(crossed) == measure(f"deeper_dips(1.5, {roll(stages, 'usual')})")
    draw(chart, judged)


def test_dragging_a_line_down_lowers_its_number():
    run = enter(load("loan"), 2, debt=50)
    before = get_figure(run)
    touch(run, "debt", str(before.controls[0].value + 1))
    assert evaluate("number('debt')", build_moment(run).probe) == 48
    assert get_figure(run).point.y < before.point.y


def test_rent_follows_the_windows():
    foreseen, bought, measure = play(load("house"), 1, shares=13)
    assert foreseen.house.holders == bought.house.holders
    assert [holder.shares for holder in bought.house.holders] == [13, 3, 4]
    assert bought.house.holders[0].tags == (f"gets={measure('''read('MILL', 'rent_paid')''') // 10**9}",)
    assert list_values(draw(tally, foreseen)) == set(range(1, 17))


def test_a_prediction_hides_where_the_rent_goes():
    house = get_figure(enter(load("house"), 2, paid="you")).house
    assert not [party for party in (*house.holders, *house.outsiders) if party.is_paid or party.tags]


def test_the_commitment_that_is_put_together_is_the_one_that_is_sent():
    stages = load("first-in-line")
    figure = get_figure(enter(stages, 2, sealed="answer address salt"))
    assert f"argument={figure.levels[1][0].value}" in get_figure(enter(stages, 3)).inside[0].tags
    draw(tree, figure)
