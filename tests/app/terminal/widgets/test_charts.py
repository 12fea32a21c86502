"""Charts: lines, histograms, projected blocks."""

import math

import pytest

from app.base.models import Bar, ComparedBar, Series
from app.base.ticks import get_ticks
from app.terminal.widgets.canvas import Canvas
from app.terminal.widgets.charts import Histogram, LineChart
from app.terminal.widgets.pens import PEN

CURVE = Series("expected", tuple((x / 10, 1 - math.exp(-x / 10)) for x in range(50)))


def test_ticks_are_round_and_few() -> None:
    assert get_ticks(0, 1, 5) == [0, 0.2, 0.4, 0.6, 0.8, 1.0] or get_ticks(0, 1, 5) == [0, 0.5, 1]
    assert get_ticks(0, 97, 5) == [0, 20, 40, 60, 80]
    assert get_ticks(3, 3, 5) == [3]
    assert len(get_ticks(-1e9, 3e9, 6)) <= 7


async def test_a_line_chart_labels_its_axes_and_lines(stage) -> None:
    chart = LineChart([CURVE], x_label="s", y_label="reached")
    app = stage(chart)
    chart.styles.height = "1fr"
    async with app.run_test(size=(60, 14)) as pilot:
        chart.show([CURVE], [Series("", ((2.0, 0.9),))])
        await pilot.pause()
        lines = app.get_lines()
        assert "reached" in lines[0]
        assert "expected" in lines[0]
        assert lines[-1].split() == ["s", "0", "2", "4"]
        assert sum("●" in line for line in lines[1:]) == 1
        assert any("⠁" <= char <= "⣿" for line in lines for char in line)


@pytest.mark.parametrize(
    "series",
    [
        [],
        [Series("x", ())],
        [Series("x", ((1, 1),))],
        [Series("x", ((0, math.nan), (1, 2)))],
        [Series("x", ((0, 5), (1, 5)))],
    ],
)
async def test_sparse_or_unusual_data_never_breaks_a_chart(stage, series) -> None:
    chart = LineChart(series, is_area=True)
    chart.styles.height = "1fr"
    app = stage(chart)
    async with app.run_test(size=(50, 10)):
        text = "\n".join(app.get_lines())
        assert ("No data yet" in text) == (not any(line.points for line in series))


@pytest.mark.parametrize(
    ("width", "legend"),
    [
        (50, "━━ pool  ━━ the price outside  ━━ bounds"),
        (34, "━ pool  ━ the price out…  ━ bounds"),
        (29, "━ pool  ━ the pric…  ━ bounds"),
        (21, "━ po…  ━ the…  ━ bou…"),
    ],
)
async def test_legend_labels_share_the_width(stage, width: int, legend: str) -> None:
    """Every line has a name. If there is little room, the longest names are shortened first."""
    chart = LineChart([Series(name, ((0, 1), (1, 2))) for name in ("pool", "the price outside", "bounds")])
    chart.styles.height = "1fr"
    app = stage(chart)
    async with app.run_test(size=(width, 10)):
        assert app.get_lines()[0].strip() == legend


async def test_the_first_line_is_drawn_on_top_and_an_unnamed_line_continues_the_previous(stage) -> None:
    flat = ((0, 1), (1, 1))
    above = ((0, 3), (1, 3))
    chart = LineChart([Series("price", flat), Series("bounds", flat), Series("", above)], y_range=(0.0, 4.0))
    chart.styles.height = "1fr"
    app = stage(chart)
    async with app.run_test(size=(50, 12)):
        canvas = Canvas(50, 12)
        chart.draw(canvas)
        pens = {pen for row in canvas.pens[1:-2] for pen in row[8:-1] if pen}
        assert pens == {PEN["series-1"], PEN["series-2"]}


async def test_bars_are_scaled_to_the_tallest(stage) -> None:
    chart = Histogram([Bar("a", (10,)), Bar("b", (5,)), Bar("c", (2, 2, 1))], unit="tx")
    chart.styles.height = "1fr"
    app = stage(chart)
    async with app.run_test(size=(40, 12)) as pilot:
        lines = app.get_lines()
        columns = [
            sum(line[lines[-1].index(name)] == "█" for line in lines if len(line) > lines[-1].index(name))
            for name in "abc"
        ]
        assert columns == [10, 5, 5]
        chart.show([Bar(label, (1,)) for label in ("<10", "20", "50", "100", "200", "500", *"abcdef")])
        await pilot.pause()
        assert app.get_lines()[-1].split() == ["tx", "<10", "50", "200", *"abcdef"]


async def test_a_bar_does_not_hide_the_meaning_of_its_reference_line(stage) -> None:
    meaning = "the attacker's 40 % of the hash rate"
    chart = Histogram([ComparedBar("a", (90,), reference=40, meaning=meaning), Bar("b", (80,))])
    chart.styles.height = "1fr"
    app = stage(chart)
    async with app.run_test(size=(50, 12)):
        assert any(meaning in line for line in app.get_lines())
