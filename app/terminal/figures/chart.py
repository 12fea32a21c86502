"""A chart in braille dots, with the things to count on its right."""

import math
from itertools import pairwise
from typing import Final

from app.base.text import cut
from app.figures.chart import ChartFigure, Count, Guide, Zone
from app.figures.model import Drag
from app.terminal.figures import area, limit, ruler
from app.terminal.figures.plot import INSIDE, NEUTRAL, OUTSIDE, UNMARKED, Plot, draw_axes, put_dots
from app.terminal.figures.sheet import STATE_PENS, Sheet
from app.terminal.widgets.braille import BrailleCanvas

ROWS: Final = 8
TITLE_ROWS: Final = 1
AXIS_ROWS: Final = 3
COUNT_COLUMNS: Final = 25
"""With eight dots in a cell, five rows of these hold a thousand."""
LEAST_PLOT_COLUMNS: Final = 30
GAP: Final = 2
Words = tuple[int, int, str, str]
"""A column, a row, a text and its pen."""


def count_rows(figure: ChartFigure, width: int) -> int:  # noqa: ARG001  # all painters take these
    """Return the rows of a small chart."""
    return ROWS + _count_ruler_rows(figure)


def _count_ruler_rows(figure: ChartFigure) -> int:
    return ruler.ROWS if figure.ruler else 0


def paint(sheet: Sheet, figure: ChartFigure) -> None:
    """Draw whichever chart it is."""
    if figure.area:
        area.paint(sheet, figure, figure.area)
    elif figure.limit:
        limit.paint(sheet, figure, figure.limit)
    else:
        _paint_curve(sheet, figure)


def _paint_curve(sheet: Sheet, figure: ChartFigure) -> None:
    """Draw the axes and the lines, then the curve, and last the words, so that nothing runs through them."""
    ticks = [*figure.y_axis.ticks, *([figure.zone.edge] if figure.zone else [])]
    left = max((len(tick.label) for tick in ticks), default=0) + 2
    right = sheet.width - 1
    count_left = sheet.width - COUNT_COLUMNS - 4
    if figure.count and count_left - left >= LEAST_PLOT_COLUMNS:
        _draw_count(sheet, figure.count, count_left)
        right = count_left - GAP
    rows = sheet.height - _count_ruler_rows(figure)
    plot = Plot(left, TITLE_ROWS, max(2, right - left), max(1, rows - TITLE_ROWS - AXIS_ROWS))
    if figure.ruler:
        ruler.paint_ruler(sheet, figure.ruler, rows)
    draw_axes(sheet, figure, plot, figure.zone.edge.position if figure.zone else None)
    label = cut(figure.x_axis.label, plot.width)
    sheet.put(plot.left + (plot.width - len(label)) // 2, plot.bottom + 2, label, "muted")
    words = [_draw_zone(sheet, figure.zone, plot)] if figure.zone else []
    words += [_draw_guide(sheet, guide, plot) for guide in figure.guides]
    _draw_curve(sheet, figure, plot)
    words.append(_draw_point(sheet, figure, plot))
    for word in words:
        sheet.put(*word)
    drag = figure.find_control(figure.point.id)
    if isinstance(drag, Drag):
        scale = (plot.left, plot.top, plot.width, plot.height + 2)
        sheet.mark_scale(scale, drag.id, lambda x, _: round((x - plot.left) / (plot.width - 1) * drag.most))


def _draw_zone(sheet: Sheet, zone: Zone, plot: Plot) -> Words:
    row = plot.to_row(zone.edge.position)
    sheet.put(0, row, zone.edge.label.rjust(plot.left - 2), "loud-good")
    sheet.put(plot.left - 1, row, "┤" + "╌" * plot.width, "good")
    inside = min(row + 1, plot.bottom - 1) if zone.is_below else max(row - 1, plot.top)
    arrow = "↓" if zone.is_below else "↑"
    label = f"{arrow} {zone.label}" if zone.label else ""
    return plot.left + 1, inside, cut(label, plot.width - 1), "good"


def _draw_guide(sheet: Sheet, guide: Guide, plot: Plot) -> Words:
    pen = "muted" if guide.state == "plain" else STATE_PENS[guide.state]
    if guide.is_vertical:
        column = plot.to_column(guide.position)
        for row in range(plot.top, plot.bottom):
            sheet.put(column, row, "╎", pen)
        return max(plot.left, column - len(guide.label) - 1), plot.top, guide.label, pen
    row = plot.to_row(sheet.ease(guide.id, guide.position))
    sheet.put(plot.left, row, "╌" * plot.width, pen)
    label = cut(f" {guide.label} ", plot.width)
    return plot.left + (0 if guide.is_labelled_left else plot.width - len(label)), row, label, pen


def _draw_curve(sheet: Sheet, figure: ChartFigure, plot: Plot) -> None:
    dots = BrailleCanvas(plot.width, plot.height)
    outside = OUTSIDE if figure.zone else NEUTRAL
    for start, end in pairwise(figure.curve):
        rank = INSIDE if start.is_in_zone and end.is_in_zone else outside
        dots.draw_line(*plot.to_dot(start.x, start.y), *plot.to_dot(end.x, end.y), rank)
    put_dots(sheet, dots, plot.left, plot.top)


def _draw_point(sheet: Sheet, figure: ChartFigure, plot: Plot) -> Words:
    point = figure.point
    column = plot.to_column(sheet.ease(f"{point.id}-x", point.x))
    row = plot.top if point.y is None else plot.to_row(sheet.ease(f"{point.id}-y", point.y))
    for below in range(row + 1, plot.bottom):
        sheet.put(column, below, "╎", "fill")
    sheet.put(column, row, "?" if point.y is None else "●", "yours")
    if figure.has_stops:
        sheet.put(plot.left, plot.bottom, "━" * (column - plot.left), "fill")
    label = f"◂ {point.label} ▸" if figure.find_control(point.id) else f" {point.label} "
    start = max(0, min(column - len(label) // 2, sheet.width - len(label)))
    sheet.put(start, plot.bottom, label, "solid-yours" if sheet.cursor == point.id else "yours")
    reading = "" if point.y is None else point.reading
    fits = column + 2 + len(reading) <= plot.right
    return column + 2 if fits else column - 1 - len(reading), max(plot.top, row - 1), reading, "yours"


def _draw_count(sheet: Sheet, count: Count, left: int) -> None:
    across = 2 * COUNT_COLUMNS
    rows = math.ceil(count.total / across / 4)
    sheet.frame((left, 0, COUNT_COLUMNS + 4, rows + 3), "plain")
    end = sheet.put(left + 2, 1, f"{count.number} ", "bad" if count.marked else "loud-good")
    sheet.put(end, 1, cut(count.label, COUNT_COLUMNS - len(count.number) - 1), "strong")
    dots = BrailleCanvas(COUNT_COLUMNS, rows)
    dots.set_dots(((index % across, index // across) for index in range(count.total)), UNMARKED)
    marked = [(index % across, index // across) for index in count.marked]
    dots.set_dots(marked, OUTSIDE)
    put_dots(sheet, dots, left + 2, 2)
    cells = {(x // 2, y // 4) for x, y in marked}
    if len(cells) == len(marked):  # each has a cell of its own, so it can be larger than a dot
        for column, row in cells:
            sheet.put(left + 2 + column, 2 + row, "●", "bad")
