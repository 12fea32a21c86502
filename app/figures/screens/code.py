"""Paints code: a card with the source and its notes, on a pile of the calls that wait, and a scale of the run."""

from typing import Final

from rich.cells import cell_len

from app.figures.code import MOVE, RUN, CodeFigure, CodeLine, Token
from app.figures.model import Drag
from app.figures.screens.sheet import MARKS, STATE_PENS, Sheet
from app.widgets.text import cut

WIDEST: Final = 100
CARD_ROWS: Final = 2
"""Its edges. The upper one has the heading."""
SCALE_ROWS: Final = 1
LEAST_PILE: Final = 2
"""Rows for waiting calls that come before any space between the lines."""
TALLEST_PILE: Final = 6
MARGIN: Final = 4
"""From the card's edge to the source: room for a mark."""


def count_rows(figure: CodeFigure, width: int) -> int:  # noqa: ARG001  # lines are cut, not wrapped
    """Return the rows of the small figure."""
    return LEAST_PILE + CARD_ROWS + len(figure.lines) + SCALE_ROWS


def paint(sheet: Sheet, figure: CodeFigure) -> None:
    """Draw the figure. The card stays where it is, however high the pile grows."""
    width = min(sheet.width, WIDEST)
    left = (sheet.width - width) // 2
    spare = sheet.height - count_rows(figure, width)
    pitch = 2 if spare >= len(figure.lines) - 1 else 1
    padding = int(spare >= len(figure.lines) + 4)
    height = CARD_ROWS + 2 * padding + pitch * (len(figure.lines) - 1) + 1
    pile = max(0, min(TALLEST_PILE, sheet.height - height - SCALE_ROWS - padding))
    top = pile + max(0, sheet.height - pile - height - SCALE_ROWS - padding) // 2
    _draw_pile(sheet, figure, (left, top - pile, width, pile))
    sheet.frame((left, top, width, height), "plain")
    _draw_tokens(sheet, left + 1, top, (Token("text", " "), *figure.heading, Token("text", " ")), width - 2)
    if figure.call:
        sheet.put(left + width - cell_len(figure.call) - 4, top, f" {figure.call} ", "yours")
    first_y = top + 1 + padding
    for row, line in enumerate(figure.lines):
        _draw_line(sheet, figure, line, (left, first_y + round(sheet.ease(line.id, row) * pitch), width))
    _mark_moves(sheet, figure, (left + 1, first_y, width - 2, pitch))
    if isinstance(drag := figure.find_control(RUN), Drag):
        _draw_scale(sheet, figure, drag, (left, top + height + padding, width))


def _draw_pile(sheet: Sheet, figure: CodeFigure, area: tuple[int, int, int, int]) -> None:
    """Draw the upper edges of the nearest waiting calls. The farthest one counts those behind it."""
    left, top, width, rows = area
    shown = figure.waiting[::-1][:rows]
    for depth, title in enumerate(shown, 1):
        hidden = len(figure.waiting) - depth if depth == len(shown) else 0
        inner = max(0, width - 4 * depth - 2)
        text = cut(f" {title}, like {hidden} more " if hidden else f" {title} ", max(0, inner - 1))
        sheet.put(left + 2 * depth, top + rows - depth, f"╭{'─' * inner}╮", "border")
        sheet.put(left + 2 * depth + 2, top + rows - depth, text, "muted")


def _draw_tokens(sheet: Sheet, x: int, y: int, tokens: tuple[Token, ...], width: int) -> None:
    end = x + width
    for pen, text in tokens:
        x = sheet.put(x, y, cut(text, max(0, end - x)), pen)


def _draw_line(sheet: Sheet, figure: CodeFigure, line: CodeLine, row: tuple[int, int, int]) -> None:
    left, y, width = row
    end = left + width - 1
    pen = STATE_PENS[line.state]
    sheet.put(left + 1, y, " " * (width - 2))  # a moving line passes over others
    sheet.put(left + 2, y, "▶" if line.state == "yours" else MARKS.get(line.state, ""), pen)
    column = left + MARGIN + max(cell_len(other.label) for other in figure.lines) + 2
    column = max(left + width // 2, min(column, end - cell_len(line.note)))
    room = (column if line.note else end) - left - MARGIN - 1
    if line.is_movable and figure.find_control(MOVE):
        grip = "cursor" if sheet.cursor == MOVE else "solid-plain"
        sheet.put(left + MARGIN - 1, y, cut(f" {line.label} ▲▼ ", max(0, room + 1)), grip, MOVE)
    elif line.state in ("plain", "pending"):
        _draw_tokens(sheet, left + MARGIN, y, line.tokens, room)
    else:
        sheet.put(left + MARGIN, y, cut(line.label, max(0, room)), pen)
    note_pen = {"plain": "muted", "pending": "warning"}.get(line.state, pen)
    sheet.put(column, y, cut(line.note, max(0, end - column)), note_pen)


def _mark_moves(sheet: Sheet, figure: CodeFigure, area: tuple[int, int, int, int]) -> None:
    """Let the mouse take the line to any row that it can have."""
    left, first_y, width, pitch = area
    if isinstance(drag := figure.find_control(MOVE), Drag):
        row = next((row for row, line in enumerate(figure.lines) if line.is_movable), 0)
        top = first_y + (row - drag.value) * pitch
        sheet.mark_scale((left, top, width // 2, drag.most * pitch + 1), MOVE, lambda _, y: (y - top) // pitch)


def _draw_scale(sheet: Sheet, figure: CodeFigure, drag: Drag, row: tuple[int, int, int]) -> None:
    left, y, width = row
    start = sheet.put(left + 1, y, "calls", "muted") + 3
    length = max(1, left + width - start - 5)
    columns = [start + index * length // drag.most for index in range(drag.most + 1)]
    knob = columns[drag.value]
    sheet.put(start, y, "─" * length, "border")
    sheet.put(start, y, "━" * (knob - start), "fill")
    has_room = length // drag.most > len("end") + 2
    for index, (column, stop) in enumerate(zip(columns, figure.stops, strict=True)):
        pen = "fill" if index < drag.value else "muted"
        label = f" {stop.label}{MARKS.get(stop.state, '')} " if has_room else MARKS.get(stop.state, "•")
        sheet.put(column - len(label) // 2, y, label, "bad" if stop.state == "broken" else pen)
    label = f"◂ {figure.stops[drag.value].label} ▸"
    sheet.put(knob - len(label) // 2, y, label, "cursor" if sheet.cursor == RUN else "solid-plain")
    sheet.mark_scale((start - 2, y, length + 5, 1), RUN, lambda x, _: round((x - start) / length * drag.most))
