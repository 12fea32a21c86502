"""Paints flows from unspent outputs: a row of banknotes, and below it the bars of a transaction."""

from collections.abc import Sequence
from itertools import accumulate
from typing import Final

from app.base.text import cut
from app.figures.flows import AMOUNT, Holder, Piece, Spending
from app.figures.model import Drag
from app.terminal.figures.ruler import KNOB
from app.terminal.figures.sheet import SOLID_PENS, STATE_PENS, Sheet

SPENDING_ROWS: Final = 14
MAX_WIDTH: Final = 100
WIDEST_NOTE: Final = 16
NOTE_ROWS: Final = 4
BAR_LEFT: Final = 9
"""The room for the name of a bar."""
EDGES_ROWS: Final = 4
"""What the edges of two bars add to their height."""


def paint_spending(sheet: Sheet, spending: Spending, holders: Sequence[Holder]) -> None:
    """Draw the parts one below the other. The bars are thick if there is room."""
    width = min(sheet.width, MAX_WIDTH)
    x = (sheet.width - width) // 2
    needed = SPENDING_ROWS - (0 if spending.space else 3)
    is_thick = sheet.height >= needed + EDGES_ROWS
    y = max(0, (sheet.height - needed - is_thick * EDGES_ROWS) // 2)
    sheet.put(x, y, spending.heading, "muted")
    _draw_notes(sheet, spending.unspent, (x, y + 1, width))
    y += NOTE_ROWS + 1 + is_thick
    left = x + BAR_LEFT
    length = max(1, width - BAR_LEFT - 1)
    total = max(sum(piece.size for piece in pieces) for pieces in (spending.inputs, spending.outputs))
    sheet.put(x, y, "Inputs", "muted")
    if not spending.inputs:
        sheet.put(left, y, "╌" * (length - 1), "border")
    _draw_bar(sheet, spending.inputs, (left, y, length), total, is_thick=is_thick)
    y += 2 + is_thick
    sheet.put(x, y, "Outputs", "muted")
    borders = _draw_bar(sheet, spending.outputs, (left, y, length), total, is_thick=is_thick)
    _draw_knob(sheet, borders, y)
    y += 1 + is_thick
    _draw_holders(sheet, holders, (left, y, length))
    if spending.space:
        sheet.put(x, y + 4, "Size", "muted")
        total = sum(piece.size for piece in spending.space)
        _draw_bar(sheet, spending.space, (left, y + 4, min(length, total // 8)), total, is_thick=False)
        sheet.put(left, y + 5, spending.cost, "strong")


def _draw_notes(sheet: Sheet, notes: Sequence[Piece], location: tuple[int, int, int]) -> None:
    x, y, width = location
    each = max(3, min(WIDEST_NOTE, width // max(1, len(notes))))
    for index, note in enumerate(notes):
        left = x + index * each
        sheet.frame((left, y, each, NOTE_ROWS), note.state, part_id=note.id)
        pen = {"plain": "strong", "faded": "muted"}.get(note.state, SOLID_PENS[note.state])
        sheet.put(left + 1, y + 1, cut(note.label, each - 2).center(each - 2), pen, note.id)
        sheet.put(left + 1, y + 2, cut(note.note, each - 2).center(each - 2), "muted", note.id)


def _draw_bar(
    sheet: Sheet, pieces: Sequence[Piece], location: tuple[int, int, int], total: int, *, is_thick: bool
) -> list[int]:
    """Draw pieces as long as they are large. Return the columns of their borders."""
    x, y, length = location
    borders = [x + round(size * length / max(1, total)) for size in accumulate((0, *(piece.size for piece in pieces)))]
    for piece, start, end in zip(pieces, borders, borders[1:], strict=False):
        cells = max(1, end - start - 1) if piece.size else 0
        label = piece.label if len(piece.label) <= cells else ""
        sheet.put(start, y, label.center(cells), SOLID_PENS[piece.state])
        pen = "border" if piece.state in ("plain", "pending") else STATE_PENS[piece.state]
        for row, edge in ((y - 1, "▄"), (y + 1, "▀")) if is_thick else ():
            sheet.put(start, row, edge * cells, pen)
    return borders


def _draw_knob(sheet: Sheet, borders: list[int], y: int) -> None:
    drag = sheet.figure.find_control(AMOUNT)
    if not isinstance(drag, Drag):
        return
    start, border, end = borders[-3:]
    sheet.put(border - 2, y, KNOB, "cursor" if sheet.cursor == AMOUNT else "strong", AMOUNT)
    length = max(1, end - start)
    sheet.mark_scale((start - 1, y, length + 2, 1), AMOUNT, lambda x, _: round((x + 1 - start) * drag.most / length))


def _draw_holders(sheet: Sheet, holders: Sequence[Holder], location: tuple[int, int, int]) -> None:
    x, y, length = location
    each = max(4, length // len(holders))
    for index, holder in enumerate(holders):
        left = x + index * each
        sheet.frame((left, y, each - 1, 3), holder.state, title=holder.label)
        end = sheet.put(left + 2, y + 1, holder.balance, "strong")
        sheet.put(end + 1, y + 1, cut(holder.note, max(0, left + each - end - 3)), "muted")
