"""Paints futures: a row of blocks for each, and how it ends."""

from typing import Final

from app.figures.futures import Futures
from app.figures.model import State
from app.figures.queue import QueueFigure
from app.terminal.figures import ruler
from app.terminal.figures.sheet import STATE_PENS, Sheet

VERDICT_CELLS: Final = 20
MAX_PITCH: Final = 6
SIGNS: Final[dict[State, str]] = {"plain": "□", "yours": "◆", "holds": "✓", "broken": "✗", "pending": "?", "faded": "·"}
PENS: Final[dict[State, str]] = STATE_PENS | {"plain": "border", "holds": "solid-holds"}


def count_future_rows(futures: Futures) -> int:
    """Return the rows of the heading, the futures, the key and the ruler."""
    return len(futures.rows) + 2 + ruler.ROWS


def paint_futures(sheet: Sheet, figure: QueueFigure, futures: Futures) -> None:
    """Draw the futures one below the other, with air around them if there is room."""
    spare = max(0, sheet.height - count_future_rows(futures))
    air = int(spare >= 2)
    y = (spare - 2 * air) // 2
    columns = len(futures.rows[0].blocks)
    pitch = max(1, min(MAX_PITCH, (sheet.width - VERDICT_CELLS) // columns))
    sheet.put(0, y, figure.box.label, "strong")
    for line, future in enumerate(futures.rows, y + 1 + air):
        for column, state in enumerate(future.blocks):
            sheet.put(column * pitch, line, SIGNS[state].center(pitch - 1), PENS[state])
        sheet.put(columns * pitch + 1, line, future.label, STATE_PENS[future.state])
    if futures.deadline is not None:
        x = futures.deadline * pitch - 1
        sheet.put(x + 2, y, futures.deadline_label, "bad")
        for line in range(y, y + 1 + air + len(futures.rows)):
            sheet.put(x, line, "│", "bad")
    y += 1 + air + len(futures.rows)
    x = 0
    for part in futures.key:
        x = sheet.put(x, y, SIGNS[part.state], PENS[part.state])
        x = sheet.put(x + 1, y, part.label, "muted") + 3
    if figure.ruler:
        ruler.paint_ruler(sheet, figure.ruler, y + 1 + air)
