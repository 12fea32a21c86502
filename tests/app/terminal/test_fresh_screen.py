"""The screen equals one that is painted from empty caches, wherever the mouse goes."""

import pytest

from app.terminal.widgets.network_map import NetworkMap
from tests.helpers.walk_laws import Laws
from tests.helpers.walk_laws import short_work as short_work  # noqa: PLC0414  # a fixture
from tests.helpers.walker import Walker


@pytest.fixture
def walker(still_app, tmp_path):
    return Walker(still_app, tmp_path, "proof-of-work", 0, Laws(still_app))


async def test_no_old_balance_returns_after_the_pointer_has_passed(walker):
    async with walker:
        await walker.follow("get_coins wait sweep_pointer read_menu read_dialog leave_window")


async def test_the_run_stays_live_behind_a_dialog_and_its_menu(walker):
    async with walker:
        await walker.follow("get_coins")
        await walker.press("ctrl+s")
        await walker.follow("read_menu")


async def test_the_paused_map_shows_no_trails_of_an_earlier_moment(walker):
    async with walker:
        await walker.follow("wait")
        await walker.show_view("network")
        for _ in range(4):
            await walker.show_view("chain")
            await walker.do("wait")
            await walker.show_view("network")
            walker.monitor.check()


async def test_looking_finds_a_stale_row_and_does_not_repair_it(walker):
    async with walker:
        network_map = walker.app.screen.query_one(NetworkMap)
        network_map.set_reactive(NetworkMap.node_layout, "ring")  # without a repaint
        for _ in range(2):
            with pytest.raises(AssertionError, match="stale"):
                walker.monitor.check()
        assert network_map._picture.layout == "map"
