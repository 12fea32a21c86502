"""In every table of a well-used run, users' text stays text, no other number is cut, and no integer is falsified."""

import re
from collections.abc import Iterator
from pathlib import Path

from app.base.formatting import format_count
from app.base.models import Cell, Column
from app.terminal.widgets.virtual_table import HEADER_ROWS, VirtualTable
from tests.helpers.screen_tour import SUPPLY, TOKEN, USERS_TEXTS, ScreenTour, use_run_with_numbers
from tests.helpers.terminal_flaws import CUT_NUMBER
from tests.helpers.wallet_player import Player, play_with_coins

WIDTHS = (24, 31, 38, 45, 52, 58, 66, 78, 98, 118, 198)
MAX_ROWS = 60
SENT = 123456789012345678
EXACT = {write(number) for number in (SENT, SUPPLY, SUPPLY - SENT) for write in (str, format_count)}


class Collector(ScreenTour):
    """Keeps the columns and rows of each table."""

    def __init__(self, player: Player) -> None:
        super().__init__(player)
        self.tables: dict[tuple[tuple[Column, ...], tuple], str] = {}

    async def inspect(self, location: str) -> None:
        for table in self.app.screen.query(VirtualTable):
            rows = tuple(tuple(table.get_row(index)) for index in range(min(table.count, MAX_ROWS)))
            self.tables.setdefault((tuple(table.columns), rows), location)


def iter_cells(table: VirtualTable) -> Iterator[tuple[Column, int, str, str]]:
    """Yield the column, width, text and appearance of each cell that has room."""
    for index in range(table.count):
        line = table.render_line(HEADER_ROWS + index)
        x = 1
        widths = table.get_widths(table.size.width)
        for column, width, cell in zip(table.columns, widths, table.get_row(index), strict=False):
            if width:
                text = cell.text if isinstance(cell, Cell) else cell
                yield column, width, text.strip(), line.crop(x, x + width).text.strip()
                x += width + 2


def is_users(text: str) -> bool:
    """Return whether a cell begins with something that a user has written, perhaps after a mark or a verb."""
    return re.sub('^(▸ |"|call |create )', "", text).startswith(tuple(written[:8] for written in USERS_TEXTS))


def is_right(text: str, shown: str, width: int) -> bool:
    if is_users(text) and f"{TOKEN} (token) · " not in shown:  # after the name come the program's words
        return shown.endswith("…") and text.startswith(shown[:-1]) and len(shown) >= width - 3
    if text in EXACT:
        return shown.startswith("≈") or shown == "…"
    return not CUT_NUMBER.search(shown) or "…" in text


async def test_memos_and_names_with_digits_are_not_rounded(tmp_path: Path, stage) -> None:
    async with play_with_coins(tmp_path, (200, 50), scenario="sandbox", views=()) as player:
        await use_run_with_numbers(player)
        collector = Collector(player)
        await collector.visit_main_screens()
        await collector.visit_details()
    table = VirtualTable(())
    flaws = {}
    shortened = set()
    async with stage(table).run_test() as pilot:
        for width in WIDTHS:
            await pilot.resize_terminal(width, MAX_ROWS + HEADER_ROWS)
            await pilot.pause()
            for (table.columns, rows), location in collector.tables.items():
                table.show(len(rows), rows.__getitem__)
                for column, cells, text, shown in iter_cells(table):
                    if shown != text and (is_users(text) or text in EXACT):
                        shortened.add(column.title)
                    if shown != text and not is_right(text, shown, cells):
                        flaws[location, column.title] = f"“{text}” is shown as “{shown}”"
    assert not flaws, "\n".join(f"{location}: {flaw}" for location, flaw in flaws.items())
    assert shortened >= {"memo", "other side", "account", "from", "who", "contract", "value"}
