"""Each closed group of Analytics shows one metric, which the chart, the explanation and a caption follow."""

import re

import pytest

from app.base.formatting import format_value
from app.timeline.locations import Location
from app.views.analytics.tables import HEADLINE_METRICS
from chain.analytics.analysis import find_metrics
from chain.simulation.commands import Partition
from tests.helpers.wallet_player import Player, play


async def read_until(player: Player, seconds: float) -> dict:
    await player.advance(seconds)
    view = player.app.get_view("analytics")
    await player.until(lambda: view._readings.now and view._readings.at_us == player.session.now_us)
    return view._readings.now


async def see_pattern(player: Player, pattern: str) -> None:
    """The run is read in slices, so trends come after the values."""
    await player.until(lambda: re.search(pattern, player.text), pattern)


def list_headings(player: Player) -> list[str]:
    return re.findall(r"│ ▸ (\w+)", player.text)


def test_every_group_has_a_headline_metric_of_its_own():
    metrics = find_metrics()
    assert {metrics[name].group: name for name in HEADLINE_METRICS.values()} == HEADLINE_METRICS
    assert {metric.group for metric in metrics.values()} == set(HEADLINE_METRICS)


@pytest.mark.parametrize("size", [(80, 40), (120, 36)])
async def test_the_rows_are_there_from_the_start_and_fill_with_values(tmp_path, size):
    async with play(tmp_path, size, views=("analytics",), scenario="sandbox") as player:
        await player.press("7")
        await read_until(player, 0)
        await see_pattern(player, r"▸ value +nvt +–")
        assert list_headings(player) == ["grades", *HEADLINE_METRICS]
        now = await read_until(player, 250)
        for group, name in HEADLINE_METRICS.items():
            value = re.escape(format_value(now[name]))
            await see_pattern(player, rf"▸ {group} +{name.replace('_', ' ')} +{value} .*[▁-█]")
        assert list_headings(player) == ["grades", *HEADLINE_METRICS]


async def test_the_chart_the_explanation_and_a_caption_follow_a_closed_group(tmp_path):
    async with play(tmp_path, (120, 36), views=("analytics",), scenario="sandbox") as player:
        await player.press("7")
        await read_until(player, 250)
        view = player.app.get_view("analytics")
        grade = "use"  # the only one below 100
        await player.see(f"━━ {grade}")
        await see_pattern(player, rf"▸ grades +{grade} +[A-F] +\d+ +of 100")
        await player.click("▸ service")
        await player.see("━━ waiting time")
        await player.press("question_mark")
        await player.see("╭─  waiting time")
        await player.press("escape")
        written = view.get_location()
        for location, label in (Location("analytics"), grade), (written, "waiting time"):
            view.show_location(location)
            await player.advance(0)
            await player.see(f"━━ {label}", "▸ service")
        await player.press("enter")
        await player.see("▼ service", " metrics")


@pytest.mark.parametrize(
    ("size", "scenario"), [((60, 44), "sandbox"), ((60, 32), "classroom-pos"), ((60, 40), "classroom")]
)
async def test_a_phone_cuts_no_answer(tmp_path, size, scenario):
    async with play(tmp_path, size, views=("analytics",), scenario=scenario) as player:
        await player.press("7")
        await read_until(player, 150)
        await player.see("─ decentralisation", "─ use", "active addresses", "no block")
        assert "…" not in player.text
        player.app.submit(Partition(((0, 1, 2, 3, 4),)))
        await read_until(player, 300)
        assert "…" not in player.text


async def test_a_phone_cuts_no_metric_of_an_open_group(tmp_path):
    async with play(tmp_path, (60, 200), views=("analytics",), scenario="classroom") as player:
        await player.press("7")
        await read_until(player, 150)
        for name in HEADLINE_METRICS.values():
            player.app.get_view("analytics").select(name)
        await player.see("base fee", "CR/gas", "power nakamoto")
        assert "…" not in player.text
