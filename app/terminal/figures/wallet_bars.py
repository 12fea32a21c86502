"""Amounts as lengths in a wallet: bars, rows that have some, and the scale on which an amount is dragged."""

from collections.abc import Sequence
from typing import Final

from app.base.text import cut, fit, wrap
from app.figures.model import Drag
from app.figures.wallet import AMOUNT, Bar, Row
from app.terminal.figures.sheet import STATE_PENS, Sheet

LABEL_CELLS: Final = 18
AMOUNT_CELLS: Final = 13
GAP: Final = 3
PADDING: Final = 2
NAME_CELLS: Final = 11
NOTE_CELLS: Final = 28


def draw_bar(sheet: Sheet, bar: Bar, location: tuple[int, int, int], part_id: str = "") -> None:
    """Draw a bar with its label and amount at x, y and width."""
    x, y, width = location
    left = sheet.put(x, y, fit(bar.label, LABEL_CELLS), "text", part_id)
    length = max(1, width - LABEL_CELLS - (AMOUNT_CELLS if " " in bar.amount else 2 * GAP))
    filled = round(sheet.ease(bar.id, bar.share) * length)
    sheet.put(left, y, "░" * length, "border", part_id)
    sheet.put(left, y, "█" * filled, STATE_PENS[bar.state], part_id)
    sheet.put(left + length + 1, y, bar.amount, "strong", part_id)


def draw_scale(sheet: Sheet, location: tuple[int, int, int]) -> None:
    """Draw the figure's scale at x, y and width, if it has one."""
    drag = sheet.figure.find_control(AMOUNT)
    if not isinstance(drag, Drag):
        return
    x, y, width = location
    left = sheet.put(x, y, f"{drag.label}  ", "text")
    length = max(1, x + width - left - AMOUNT_CELLS - GAP)
    span = max(1, drag.most - drag.least)
    knob = round(sheet.ease(AMOUNT, (drag.value - drag.least) / span) * length)
    sheet.put(left, y, "─" * (length + 1), "border")
    sheet.put(left, y, "━" * knob + "●", "yours")
    sheet.chip(left + length + 2, y, drag.text, "plain", AMOUNT)
    sheet.mark_scale(
        (left, y, length + 1, 1), AMOUNT, lambda column, _: drag.least + round((column - left) / length * span)
    )


def paint_charted_rows(sheet: Sheet, rows: Sequence[Row], x: int, width: int) -> None:
    """Draw a single row in a box, and several as a list, with the scale below."""
    if len(rows) == 1:
        bottom = _draw_alone(sheet, rows[0], x, width)
    else:
        lines = max(len(row.bars) for row in rows)
        pitch = lines + (sheet.height >= len(rows) * (lines + 1) - 1)
        for index, row in enumerate(rows):
            _draw_listed(sheet, row, (x, index * pitch, width))
        bottom = len(rows) * pitch
    draw_scale(sheet, (x + PADDING, bottom + 1, width - 2 * PADDING))


def _draw_alone(sheet: Sheet, row: Row, x: int, width: int) -> int:
    height = 2 * len(row.bars) + 3
    sheet.frame((x, 0, width, height), row.state, title=row.party, part_id=row.id)
    sheet.put(x + PADDING, 1, cut(row.note, width - 2 * PADDING), "muted", row.id)
    for index, bar in enumerate(row.bars):
        draw_bar(sheet, bar, (x + PADDING, 3 + 2 * index, width - 2 * PADDING), row.id)
    return height


def _draw_listed(sheet: Sheet, row: Row, location: tuple[int, int, int]) -> None:
    x, y, width = location
    mark = "● " if row.state == "yours" else ""
    sheet.chip(x, y, fit(mark + row.party, NAME_CELLS - GAP), row.state, row.id)
    for line, text in enumerate(wrap(row.note, NOTE_CELLS - 1)[: len(row.bars)], y):
        sheet.put(x + NAME_CELLS, line, text, "muted", row.id)
    indent = NAME_CELLS + NOTE_CELLS
    for line, bar in enumerate(row.bars, y):
        draw_bar(sheet, bar, (x + indent, line, width - indent), row.id)
