"""A selection is an item, not a row."""

import pytest
from textual import events

from app.base.models import Column, Table
from app.terminal.widgets.selection import REACH
from app.terminal.widgets.virtual_table import VirtualTable
from chain.lazy_list import LazyList

LONG = 100_000


class Counted(LazyList):
    def __init__(self, items):
        self.items = items
        self.reads = 0

    def __len__(self):
        return len(self.items)

    def _build(self, index):
        self.reads += 1
        return self.items[index]


def build_table(items, **options):
    return Table(
        "", (Column("item", 12),), items, lambda item: (f"item {item}",), identify=lambda item: item, **options
    )


def count_down(newest, without=()):
    return [number for number in range(newest, 0, -1) if number not in without]


@pytest.fixture
async def shown(stage):
    """A table of ten rows on the screen, with the items from 50 down to 1."""
    table = VirtualTable(())
    async with stage(table).run_test(size=(40, 11)) as pilot:
        table.show_table(build_table(count_down(50)))
        await pilot.pause()
        yield table, pilot


async def update(table, pilot, items, **options):
    table.show_table(build_table(items, **options))
    await pilot.pause()
    return [line.split()[1] for line in pilot.app.get_lines()[1:]]


async def test_the_cursor_stays_on_the_newest_row_until_one_is_chosen(shown):
    table, pilot = shown
    await update(table, pilot, count_down(53))
    assert table.selected_key == 53
    await pilot.press("up")  # which can't move, but chooses
    await update(table, pilot, count_down(55))
    assert (table.selected_key, table.cursor) == (53, 2)


async def test_a_chosen_row_stays_in_view(shown):
    table, pilot = shown
    await pilot.press("down")
    assert "49" in await update(table, pilot, count_down(5000))
    assert table.selected_key == 49


async def test_a_page_further_down_stands_still(shown):
    table, pilot = shown
    await pilot.press("pagedown", "pagedown", "up")
    before = await update(table, pilot, count_down(50))
    assert await update(table, pilot, count_down(57)) == before


async def test_the_view_stays_where_the_user_has_scrolled(shown):
    table, pilot = shown
    await pilot.press("down")
    await pilot._post_mouse_events([events.MouseScrollDown], table, (3, 3), times=8)
    before = await update(table, pilot, count_down(50))
    assert "49" not in before
    assert await update(table, pilot, count_down(57)) == before
    assert table.selected_key == 49


@pytest.mark.parametrize(("keys", "gone", "neighbour"), [("down", 49, 48), ("home", 50, 49), ("end", 1, 2)])
async def test_the_cursor_goes_to_a_neighbour_of_an_item_that_leaves(shown, keys, gone, neighbour):
    table, pilot = shown
    await pilot.press(keys)
    items = count_down(50 if keys == "home" else 60, without=[gone])
    await update(table, pilot, items)
    assert table.selected_key == neighbour


async def test_a_ranked_item_is_found_however_far_it_moves(shown):
    table, pilot = shown
    await pilot.press("down")
    items = count_down(5000, without=[49])
    items.insert(2500, 49)
    await update(table, pilot, items, is_ranked=True)
    assert table.cursor == 2500


@pytest.mark.parametrize(("gone", "selected"), [((), 50_000), ((50_000,), 49_999), (range(40_000, 60_000), None)])
async def test_an_update_reads_few_items_of_a_long_table(shown, gone, selected):
    table, pilot = shown
    await update(table, pilot, count_down(LONG))
    table.choose(LONG - 50_000)
    items = Counted(count_down(LONG + 3000, without=gone))
    await update(table, pilot, items)
    assert items.reads < 5 * REACH
    assert selected in (None, table.selected_key)
