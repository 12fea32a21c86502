"""A queue: the nonces, a box with its rows, and the rows below it."""

from typing import Final, NamedTuple

from app.base.glyphs import get_bar
from app.base.text import abridge, cut, fit
from app.figures.model import Drag, State
from app.figures.queue import Bid, QueueFigure, Row, Track
from app.terminal.figures import ruler
from app.terminal.figures.channel import count_channel_rows, paint_channel
from app.terminal.figures.futures import count_future_rows, paint_futures
from app.terminal.figures.sheet import MARKS, SOLID_PENS, STATE_PENS, Sheet

FRAME_ROWS: Final = 2
MARGIN: Final = 2
HANDLE: Final = "◂▸"
WHO_CELLS: Final = 36
MAX_PITCH: Final = 3
BAR_PENS: Final[dict[State, str]] = STATE_PENS | {"plain": "border", "faded": "unfilled"}
SEATS: Final[dict[State, tuple[str, str]]] = {
    "plain": ("●", "muted"),
    "yours": ("◆", "yours"),
    "pending": ("○", "border"),
}


class _Bars(NamedTuple):
    """The columns of a bar of full length."""

    left: int
    width: int

    def to_cells(self, size: float) -> int:
        return round(size * self.width)


def count_rows(figure: QueueFigure, width: int) -> int:  # noqa: ARG001  # all painters take these
    """Return the rows of a queue without gaps."""
    if figure.channel:
        return count_channel_rows(figure)
    if figure.futures:
        return count_future_rows(figure.futures)
    return bool(figure.slots) + FRAME_ROWS + figure.room + 1 + len(figure.outside) + ruler.ROWS * bool(figure.ruler)


class Layout(NamedTuple):
    """The lines of a queue's parts."""

    top: int
    below: int
    """The line after the box."""
    rows: list[tuple[Row, int]]


def arrange(figure: QueueFigure, width: int, height: int) -> Layout:
    """Return where the box and the rows are, spread out if there is room."""
    spare = max(0, height - count_rows(figure, width))
    pitch = min(MAX_PITCH, 1 + spare // max(1, figure.room - 1))
    spare -= (pitch - 1) * (figure.room - 1)
    outer_pitch = 2 if pitch > 1 and spare >= len(figure.outside) else 1
    spare -= (outer_pitch - 1) * max(0, len(figure.outside) - 1)
    top = spare // 2 + bool(figure.slots)
    below = top + FRAME_ROWS + (figure.room - 1) * pitch + 1
    rows = [(row, top + 1 + index * pitch) for index, row in enumerate(figure.inside)]
    rows += [(row, below + 1 + index * outer_pitch) for index, row in enumerate(figure.outside)]
    return Layout(top, below, rows)


def measure_left(figure: QueueFigure, width: int) -> int:
    """Return the column at which the bars begin."""
    rows = (*figure.inside, *figure.outside)
    who_cells = min(WHO_CELLS, width * 2 // 5) if any(isinstance(row, Bid) for row in rows) else 0
    return MARGIN + who_cells + max([3, *(len(row.amount) for row in rows)]) + 1


def paint(sheet: Sheet, figure: QueueFigure) -> None:
    """Draw the figure."""
    if figure.channel:
        paint_channel(sheet, figure, figure.channel)
    elif figure.futures:
        paint_futures(sheet, figure, figure.futures)
    else:
        _paint_rows(sheet, figure)


def _paint_rows(sheet: Sheet, figure: QueueFigure) -> None:
    """Draw the rows where they are on their way to their ranks."""
    top, below, rows = arrange(figure, sheet.width, sheet.height)
    if figure.slots:
        _draw_slots(sheet, figure, max(0, top - 2))
    box = figure.box
    title = f"{MARKS[box.state]} {box.label}" if box.state == "holds" else box.label
    sheet.frame((0, top, sheet.width, below - top), box.state, title=title)
    sheet.put(max(0, sheet.width - len(figure.legend) - MARGIN), below, figure.legend, "muted")
    left = measure_left(figure, sheet.width)
    seats = max((len(row.seats) for row, _ in rows), default=0)
    bars = _Bars(left, max(2, sheet.width - left - MARGIN - max(len(HANDLE), 2 * seats)))
    if figure.limit is not None:
        column = bars.left + max(0, bars.to_cells(figure.limit) - 1)
        for y in range(top + 1, below + 1):
            sheet.put(column, y, "╎", "yours")
    sheet.put(MARGIN, below, figure.outside_label, "strong")
    controls = {figure.track.row: figure.track.control} if figure.track else {}
    for row, y in sorted(rows, key=lambda pair: pair[0].id in controls):
        _draw_row(sheet, row, bars, round(sheet.ease(f"{row.id}-y", y)), controls.get(row.id, ""))
    bottom = sheet.height - ruler.ROWS * bool(figure.ruler)
    if figure.track:
        _mark_track(sheet, figure.track, bars, range(top + 1, bottom))
    if figure.ruler:
        ruler.paint_ruler(sheet, figure.ruler, bottom)


def _draw_slots(sheet: Sheet, figure: QueueFigure, y: int) -> None:
    x = 0
    for slot in figure.slots:
        mark = "●" if slot.state == "yours" else "○"
        words = f"{slot.label} {slot.note}".strip() if sheet.width >= 19 * len(figure.slots) else slot.label
        x = sheet.chip(x, y, f"{mark} {words}", slot.state, slot.id) + 1


def _draw_row(sheet: Sheet, row: Row, bars: _Bars, y: int, control: str) -> None:
    pen = "strong" if row.state in ("plain", "holds") else STATE_PENS[row.state]
    sheet.put(MARGIN, y, row.amount.rjust(bars.left - MARGIN - 1), pen)
    if isinstance(row, Bid):
        who = abridge(row.who, bars.left - MARGIN - len(row.amount) - 2)
        sheet.put(MARGIN, y, who, pen if row.state == "yours" else "text")
    has_handle = sheet.figure.find_control(control) is not None
    size = row.size if has_handle else sheet.ease(row.id, row.size)
    cells = bars.to_cells(size)
    is_inscribed = bool(row.label) and len(row.label) + 2 <= cells
    if is_inscribed:
        x = sheet.put(bars.left, y, fit(f" {row.label}", cells), SOLID_PENS[row.state])
    elif row.label:
        x = sheet.put(bars.left, y, get_bar(size, bars.width).rstrip(), BAR_PENS[row.state])
    else:
        x = sheet.put(bars.left, y, "▆" * cells, BAR_PENS[row.state])
    if row.extra:
        x = sheet.put(x, y, "█" * max(1, bars.to_cells(size + row.extra) - cells), "yours")
    if has_handle:
        x = sheet.put(x, y, HANDLE, "solid-plain" if sheet.cursor == control else "muted")
    words = " ".join(filter(None, ("" if is_inscribed else row.label, row.note and f"← {row.note}")))
    if words:
        pen = "yours" if row.extra else STATE_PENS[row.state]
        fits = x + 1 + len(words) < sheet.width
        start = x + 1 if fits else max(bars.left, x - len(HANDLE) - len(words) - 1)
        sheet.put(start, y, cut(words, sheet.width - start), pen if fits else SOLID_PENS[row.state])
    for index, seat in enumerate(row.seats):
        sheet.put(bars.left + bars.width + 1 + 2 * index, y, *SEATS[seat])


def _mark_track(sheet: Sheet, track: Track, bars: _Bars, rows: range) -> None:
    """Let the mouse drag the learner's bar from any row, since it changes its rank meanwhile."""
    drag = sheet.figure.find_control(track.control)
    if not isinstance(drag, Drag):
        return

    def find_value(x: int, _: int) -> int:
        share = ((x - bars.left) / bars.width - track.least) / (track.most - track.least)
        return round(max(0, min(1, share)) * drag.most)

    sheet.mark_scale((bars.left, rows.start, bars.width + 1, len(rows)), drag.id, find_value)
