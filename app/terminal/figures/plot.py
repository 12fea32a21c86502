"""The axes of a chart, and the dots between them."""

from typing import Final, NamedTuple

from app.base.text import cut
from app.figures.chart import ChartFigure
from app.figures.model import Drag
from app.terminal.figures.sheet import Sheet
from app.terminal.widgets.braille import BrailleCanvas

DOT_PENS: Final = ("", "border", "muted", "accent", "bad", "good")
"""By their rank in a braille cell."""
UNMARKED, FAINT, NEUTRAL, OUTSIDE, INSIDE = range(1, 6)


class Plot(NamedTuple):
    """The cells inside the axes."""

    left: int
    top: int
    width: int
    height: int

    @property
    def right(self) -> int:
        return self.left + self.width

    @property
    def bottom(self) -> int:
        return self.top + self.height

    def to_dot(self, x: float, y: float) -> tuple[int, int]:
        """Return the braille dot of a place."""
        return round(x * (2 * self.width - 1)), round((1 - y) * (4 * self.height - 1))

    def to_column(self, x: float) -> int:
        """Return the sheet's column of a place."""
        return self.left + self.to_dot(x, 0)[0] // 2

    def to_row(self, y: float) -> int:
        """Return the sheet's row of a place."""
        return self.top + self.to_dot(0, y)[1] // 4


def draw_axes(sheet: Sheet, figure: ChartFigure, plot: Plot, level: float | None = None) -> None:
    """Draw both axes with their ticks. The row of a ``level`` is left free for its own value."""
    sheet.put(0, 0, cut(figure.y_axis.label, plot.right), "muted")
    for row in range(plot.top, plot.bottom):
        sheet.put(plot.left - 1, row, "│", "border")
    for tick in figure.y_axis.ticks:
        if level is not None and plot.to_row(level) == plot.to_row(tick.position):
            continue
        sheet.put(0, plot.to_row(tick.position), tick.label.rjust(plot.left - 2), "muted")
        sheet.put(plot.left - 1, plot.to_row(tick.position), "┤", "border")
    sheet.put(plot.left - 1, plot.bottom, "└" + "─" * plot.width, "border")
    free = 0
    for tick in figure.x_axis.ticks:
        column = plot.to_column(tick.position)
        sheet.put(column, plot.bottom, "┬", "border")
        start = min(column - len(tick.label) // 2, sheet.width - len(tick.label))
        if start >= free:
            free = sheet.put(start, plot.bottom + 1, tick.label, "muted") + 1


def put_dots(sheet: Sheet, dots: BrailleCanvas, left: int, top: int) -> None:
    """Draw the cells that have any dots."""
    for column, row, character, rank in dots.iter_cells():
        sheet.put(left + column, top + row, character, DOT_PENS[rank])


def mark_reach(sheet: Sheet, plot: Plot, drag: Drag, reach: tuple[float, float]) -> None:
    """Let the mouse drag anywhere in the plot. ``reach`` has the places of the control's ends."""
    first, last = reach

    def find_value(column: int, row: int) -> int:
        across = (column - plot.left + 0.5) / plot.width
        upwards = (plot.bottom - row - 0.5) / plot.height
        share = ((upwards if drag.is_vertical else across) - first) / (last - first or 1)
        return round(max(0, min(1, share)) * drag.most)

    sheet.mark_scale(plot, drag.id, find_value)
