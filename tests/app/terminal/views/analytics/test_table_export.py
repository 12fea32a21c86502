"""“Save the table” has a row for every block, and can be cancelled."""

import csv
from itertools import repeat

import pytest

from app.base.storage.import_export import get_exports
from app.run.faults.syntax import add_faults
from app.run.saves.starting import read_shipped_scenario
from app.views.analytics.block_table import BlockTable
from chain.scenario import apply_settings, build
from chain.units import SECOND

VIEWS = ("network", "analytics")


async def save_table(app, pilot):
    await pilot.press("7")
    view = app.home.get_view("analytics")
    await app.wait_until(lambda: app.show() or view._readings.at_us == app.session.cursor_us)
    await pilot.press("e", "enter")


@pytest.mark.parametrize("cursor_s", [200, 1000])
async def test_every_block_up_to_the_cursor_has_a_row_despite_a_reorg(start_still, cursor_s):
    scenario = apply_settings(read_shipped_scenario("classroom"), ["network.nodes=4", "traffic.rate_per_s=0.02"])
    run = build(add_faults(scenario, ["20s partition half for 2m"]), 7)
    async with start_still(seconds=1000, run=run) as (app, pilot):
        app.session.seek(cursor_s * SECOND)
        await save_table(app, pilot)
        path = get_exports() / "analytics.csv"
        await app.wait_until(path.exists)
        rows = list(csv.DictReader(path.read_text("utf-8-sig").splitlines()))
        heights = list(range(app.world.get_canonical(cursor_s * SECOND).height + 1))
        assert [int(row["block"]) for row in rows] == [int(row["height"]) for row in rows] == heights


async def test_escape_cancels_the_table(start_still, monkeypatch):
    monkeypatch.setattr(BlockTable, "iter_steps", lambda _: repeat(True))
    monkeypatch.setattr("app.terminal.shell.waiting.SHOW_EVERY_S", 0.05)
    async with start_still() as (app, pilot):
        await save_table(app, pilot)
        await app.wait_until(lambda: "Computing the table" in app.get_text())
        await pilot.press("escape")
        await app.wait_until(lambda: any("cancelled" in notice for notice in app.notices))
        assert not (get_exports() / "analytics.csv").exists()
