"""A token's table in a frame, and below it each holder's share of the total."""

from typing import Final

from app.base.text import cut
from app.figures.balances import Balance, Handle, Table
from app.figures.model import Drag
from app.figures.tally import Column, TallyFigure
from app.terminal.figures.sheet import SOLID_PENS, STATE_PENS, Sheet

FRAME_ROWS: Final = 4
"""Its edges, the heading and the total."""
NAME_COLUMNS: Final = 9
AMOUNT_COLUMNS: Final = 11
SHARE_COLUMNS: Final = 7
KNOB: Final = "◂●▸"


def count_rows(figure: TallyFigure, table: Table) -> int:
    """Return the rows without any gaps."""
    return bool(table.tabs) + FRAME_ROWS + len(table.rows) + 1 + len(figure.columns)


def paint(sheet: Sheet, figure: TallyFigure, table: Table) -> None:
    """Draw the tabs, the table and the shares, with gaps if there is room."""
    spare = sheet.height - count_rows(figure, table)
    gap = int(spare > len(table.rows) + len(figure.columns))
    y = 0 if gap or table.tabs else max(0, spare // 2)
    x = 0
    for tab in table.tabs:
        label = f"● {tab.label}" if tab.state == "yours" else tab.label
        x = sheet.chip(x, y, f" {label} ", tab.state, tab.id) + 2
    y += bool(table.tabs)
    height = FRAME_ROWS + len(table.rows) * (1 + gap) + gap
    sheet.frame((0, y, sheet.width, height), "holds", title=table.title)
    after = sheet.put(2, y + 1, f"{table.power} ", "muted")
    sheet.put(after, y + 1, table.minter.label, STATE_PENS[table.minter.state])
    _put_numbers(sheet, y + 1, "tokens", "share", "muted")
    for index, row in enumerate(table.rows):
        _draw_row(sheet, table, row, y + 2 + gap + index * (1 + gap))
    y += height
    sheet.put(2, y - 2, table.total.label, "strong")
    _put_numbers(sheet, y - 2, table.total.amount, table.total.share, "strong")
    width = max(1, sheet.width - NAME_COLUMNS - 2)
    line = NAME_COLUMNS + round(figure.line.position * width)
    sheet.put(0, y, figure.line.note, "muted")
    sheet.put(line, y, f"▼ {figure.line.label}", "strong")
    for index, column in enumerate(figure.columns):
        _draw_shares(sheet, column, y + 1 + index * (1 + gap), width)


def _put_numbers(sheet: Sheet, y: int, amount: str, share: str, pen: str) -> None:
    text = f"{amount:>{AMOUNT_COLUMNS}}{share:>{SHARE_COLUMNS}}"
    sheet.put(sheet.width - 2 - len(text), y, text, pen)


def _draw_row(sheet: Sheet, table: Table, row: Balance, y: int) -> None:
    pen = STATE_PENS[row.state]
    width = max(1, sheet.width - NAME_COLUMNS - AMOUNT_COLUMNS - SHARE_COLUMNS - len(KNOB) - 2)
    solid = round(sheet.ease(row.id, row.size) * width)
    end = round((row.size + abs(row.change)) * width)
    added = "░" if table.is_planned else "▆"
    sheet.put(2, y, cut(row.label, NAME_COLUMNS - 3), pen)
    bar_pen = "muted" if row.state == "plain" else pen
    sheet.put(NAME_COLUMNS, y, (added if row.change > 0 else "·") * end, bar_pen)
    sheet.put(NAME_COLUMNS, y, "▆" * solid, bar_pen)
    _put_numbers(sheet, y, row.amount, row.share, pen)
    if table.handle and table.handle.row == row.id:
        _draw_handle(sheet, table.handle, (NAME_COLUMNS + end, y), width)


def _draw_handle(sheet: Sheet, handle: Handle, cell: tuple[int, int], width: int) -> None:
    drag = sheet.figure.find_control(handle.control)
    if not isinstance(drag, Drag):
        return
    sheet.put(*cell, KNOB, "cursor" if sheet.cursor == drag.id else "yours", drag.id)
    first = NAME_COLUMNS + 1 + handle.least * width
    span = max(1, (handle.most - handle.least) * width)
    area = (NAME_COLUMNS, cell[1], width + len(KNOB), 1)
    sheet.mark_scale(area, drag.id, lambda x, _: max(0, min(drag.most, round((x - first) / span * drag.most))))


def _draw_shares(sheet: Sheet, column: Column, y: int, width: int) -> None:
    sheet.put(2, y, column.label, "muted")
    sheet.put(NAME_COLUMNS, y, column.note.center(width, "·"), "muted")
    reached = 0.0
    for segment in column.segments:
        start = round(reached * width)
        reached = min(1, reached + sheet.ease(segment.id, segment.size))
        cells = round(reached * width) - start
        fitting = (text for text in (f"{segment.label} {segment.amount}", segment.label) if len(text) < cells)
        sheet.put(NAME_COLUMNS + start, y, f"▏{next(fitting, '')}".ljust(cells)[:cells], SOLID_PENS[segment.state])
