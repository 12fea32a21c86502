"""A chart with a line to drag up and down. What a loan is left with stands on its right."""

from itertools import pairwise
from typing import Final

from app.base.text import cut
from app.figures.chart import ChartFigure
from app.figures.limit import Limit, Snapshot, Stock, Stroke
from app.figures.model import Drag
from app.terminal.figures.plot import FAINT, INSIDE, NEUTRAL, OUTSIDE, Plot, draw_axes, mark_reach, put_dots
from app.terminal.figures.sheet import STATE_PENS, Sheet
from app.terminal.widgets.braille import BrailleCanvas

SIDE_COLUMNS: Final = 25
WORD_COLUMNS: Final = 6
BAR_COLUMNS: Final = 14
SNAPSHOT_ROWS: Final = 3
STOCK_ROWS: Final = 2
GAP: Final = 2
KNOB: Final = "▲●▼"
RANKS: Final = {"faded": FAINT, "broken": OUTSIDE, "holds": INSIDE}


def paint(sheet: Sheet, figure: ChartFigure, limit: Limit) -> None:
    """Draw the line and its zone, and over them the curve or the cases."""
    point = figure.point
    level = point.y or 0
    left = max(len(label) for label in (point.reading, *(tick.label for tick in figure.y_axis.ticks))) + 3
    side = SIDE_COLUMNS + GAP if limit.snapshots else 0
    plot = Plot(left + len(KNOB), 1, max(2, sheet.width - left - len(KNOB) - side - 1), max(1, sheet.height - 4))
    draw_axes(sheet, figure, plot, level)
    sheet.put(0, plot.bottom + 2, cut(point.label, plot.right), "yours")
    sheet.put(max(len(point.label) + GAP, sheet.width - len(limit.zone)), plot.bottom + 2, limit.zone, "bad")
    for x, y in ((0, level), *limit.moves):
        column = plot.to_column(x)
        for row in range(plot.top, plot.bottom):
            sheet.put(column, row, ("━" if row == plot.to_row(y) else " ") * (plot.right - column), "fill")
    if limit.unknown_from < 1:
        middle = plot.top + plot.height // 2
        sheet.put(plot.to_column((1 + limit.unknown_from) / 2), middle - (middle == plot.to_row(level)), "?", "strong")
    dots = BrailleCanvas(plot.width, plot.height)
    for start, end in pairwise(figure.curve):
        dots.draw_line(*plot.to_dot(start.x, start.y), *plot.to_dot(end.x, end.y), NEUTRAL)
    put_dots(sheet, dots, plot.left, plot.top)
    _draw_strokes(sheet, limit.strokes, plot, level)
    for sample in figure.curve:
        if sample.is_in_zone or len(figure.curve) == 1:
            mark = ("✕", "bad") if sample.is_in_zone else ("●", "accent")
            sheet.put(plot.to_column(sample.x), plot.to_row(sample.y), *mark)
    sheet.put(0, plot.to_row(level), point.reading.rjust(plot.left - 2), "yours")
    if isinstance(drag := figure.find_control(point.id), Drag):
        sheet.put(0, plot.to_row(level), KNOB, "cursor" if sheet.cursor == drag.id else "yours", drag.id)
        mark_reach(sheet, plot, drag, limit.reach)
    _draw_side(sheet, limit, sheet.width - SIDE_COLUMNS)


def _draw_strokes(sheet: Sheet, strokes: tuple[Stroke, ...], plot: Plot, level: float) -> None:
    dots = BrailleCanvas(plot.width, plot.height)
    for stroke in strokes:
        x, end = plot.to_dot(stroke.x, stroke.end)
        dots.draw_line(x, plot.to_dot(0, stroke.start)[1], x, end, RANKS[stroke.state])
    for stroke in strokes:
        for row in range(plot.to_row(stroke.end), plot.to_row(level)) if stroke.is_pushed else ():
            sheet.put(plot.to_column(stroke.x), row, "·", "warning")
    put_dots(sheet, dots, plot.left, plot.top)
    for stroke in strokes:
        if stroke.state == "broken":
            sheet.put(plot.to_column(stroke.x), plot.to_row(level), "✕", "bad")


def _draw_side(sheet: Sheet, limit: Limit, left: int) -> None:
    room = sheet.height - 1 - STOCK_ROWS
    shown = limit.snapshots[-max(1, room // SNAPSHOT_ROWS) :]
    rows = min(SNAPSHOT_ROWS + 1, room // max(1, len(shown)))
    for index, snapshot in enumerate(shown):
        _draw_snapshot(sheet, snapshot, left, index * rows)
    if limit.stock:
        _draw_stock(sheet, limit.stock, left, len(shown) * rows)


def _draw_snapshot(sheet: Sheet, snapshot: Snapshot, left: int, top: int) -> None:
    sheet.put(left, top, snapshot.label, "strong")
    sheet.put(left + SIDE_COLUMNS - len(snapshot.share), top, snapshot.share, STATE_PENS[snapshot.state])
    if not snapshot.worth:
        return
    bars = (
        ("worth", snapshot.worth, snapshot.worth_size, "fill"),
        ("debt", snapshot.debt, snapshot.debt_size, "muted"),
    )
    for row, (word, amount, size, pen) in enumerate(bars, top + 1):
        sheet.put(left, row, word, "muted")
        sheet.put(left + WORD_COLUMNS, row, "▆" * round(size * BAR_COLUMNS), pen)
        sheet.put(left + SIDE_COLUMNS - len(amount), row, amount)
    column = left + WORD_COLUMNS + round(snapshot.limit_size * BAR_COLUMNS)
    sheet.put(column, top + 2, "┃", STATE_PENS[snapshot.state])


def _draw_stock(sheet: Sheet, stock: Stock, left: int, top: int) -> None:
    kept = round(stock.kept)
    after = sheet.put(left, top, "● " * kept, "yours")
    sheet.put(after, top, "✕ " * (stock.total - kept), "bad")
    sheet.put(left, top + 1, stock.kept_label, "yours")
    sheet.put(left + SIDE_COLUMNS - len(stock.lost_label), top + 1, stock.lost_label, "bad")
