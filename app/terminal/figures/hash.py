"""The figure ``hash`` in a terminal: the input, a box of bits for each hash, and the scale below them."""

from collections import Counter
from itertools import islice, product
from typing import Final, NamedTuple

from rich.cells import cell_len

from app.base.text import clean, cut
from app.figures.hash import (
    FLIPPED,
    HASH_BITS,
    MET,
    MISSED,
    NEXT,
    PREVIOUS,
    Digest,
    HashFigure,
    Input,
    Scale,
    Target,
)
from app.figures.model import Drag, Type
from app.terminal.figures import hash_boxes, hash_lottery, hash_offers
from app.terminal.figures.sheet import MARKS, STATE_PENS, Sheet


class Grid(NamedTuple):
    """An arrangement of the bits."""

    columns: int
    cells_per_bit: int

    @property
    def width(self) -> int:
        return self.columns * self.cells_per_bit + 2 * PADDING

    @property
    def height(self) -> int:
        return HASH_BITS // self.columns + 2


GRIDS: Final = (Grid(16, 2), Grid(32, 2), Grid(32, 1), Grid(64, 1))
"""The first one that fits is used."""
MAX_ENDING: Final = 12
"""A longer one gets the whole width."""
PADDING: Final = 2
GAP: Final = 2
SCALE_ROWS: Final = 4
"""The reading, the dots, the axis, and its labels."""
MAX_PILE: Final = 4
PILE_OFFSETS: Final = (0, 1, -1)
"""A pile that reaches the top goes on in the columns beside it."""
BITS: Final = {
    "0": ("·", "border"),
    "1": ("■", "muted"),
    FLIPPED: ("●", "yours"),
    MET: ("○", "loud-good"),
    MISSED: ("✕", "bad"),
}


def count_rows(figure: HashFigure, width: int) -> int:
    """Return the rows of the flattest arrangement that fits."""
    if figure.boxes:
        return hash_boxes.ROWS
    if figure.lottery:
        return hash_lottery.count_rows(figure.lottery)
    if figure.offers:
        return hash_offers.count_rows(figure.offers)
    heights = [grid.height for grid in GRIDS if _measure_width(figure, grid) <= width]
    return min(heights, default=GRIDS[-1].height) + _count_other_rows(figure)


def _count_other_rows(figure: HashFigure) -> int:
    return bool(figure.input) + (SCALE_ROWS if figure.scale else 0)


def _measure_width(figure: HashFigure, grid: Grid) -> int:
    return len(figure.digests) * (grid.width + GAP) - GAP


def paint(sheet: Sheet, figure: HashFigure) -> None:
    """Draw the figure."""
    if figure.boxes:
        hash_boxes.paint_boxes(sheet, figure.boxes)
    elif figure.lottery:
        hash_lottery.paint_lottery(sheet, figure.lottery)
    elif figure.offers:
        hash_offers.paint_offers(sheet, figure.offers)
    else:
        _paint_digests(sheet, figure)


def _paint_digests(sheet: Sheet, figure: HashFigure) -> None:
    """Draw hashes close up. Spare rows go to the piles of dots, then between the parts."""
    room = sheet.height - _count_other_rows(figure)
    fitting = (grid for grid in GRIDS if grid.height <= room and _measure_width(figure, grid) <= sheet.width)
    grid = next(fitting, Grid(32, 1))
    spare = max(0, room - grid.height)
    extra_pile = min(spare, MAX_PILE - 2) if figure.scale else 0
    gap = int(spare - extra_pile >= 2)
    y = (spare - extra_pile - 2 * gap) // 2
    left = max(0, (sheet.width - _measure_width(figure, grid)) // 2)
    if figure.input:
        _draw_input(sheet, figure.input, left + (len(figure.digests) - 1) * (grid.width + GAP), y)
        y += 1 + gap
    for index, digest in enumerate(figure.digests):
        _draw_digest(sheet, digest, grid, left + index * (grid.width + GAP), y)
    if figure.scale:
        _draw_scale(sheet, figure.scale, y + grid.height + gap, 2 + extra_pile)


def _draw_input(sheet: Sheet, entered: Input, x: int, y: int) -> None:
    """Draw the input above its hash."""
    text = clean(entered.text)
    if isinstance(sheet.figure.find_control(entered.id), Type) or len(entered.ending) > MAX_ENDING:
        _draw_text_field(sheet, entered, y)
        return
    if not entered.neighbours:
        x = sheet.put(x + PADDING, y, f"{entered.label}  ", "muted")
        sheet.chip(sheet.put(x, y, text, "strong"), y, entered.ending, "yours")
        return
    sheet.put(x - cell_len(entered.label), y, entered.label, "muted")
    x = sheet.put(x + PADDING, y, text, "strong")
    x = sheet.put(x, y, f" {entered.ending} ", "solid-yours")
    if sheet.figure.find_control(NEXT):
        x = sheet.chip(x + GAP, y, "back", "plain", PREVIOUS)
        sheet.chip(x + 1, y, "spin", "plain", NEXT)


def _draw_text_field(sheet: Sheet, entered: Input, y: int) -> None:
    """Draw as much of a long text as fits, up to its end, where it is edited."""
    x = sheet.put(0, y, f"{entered.label} ", "muted")
    room = max(1, sheet.width - x - 2)
    text = entered.ending if len(entered.ending) <= room else f"…{entered.ending[len(entered.ending) - room + 1 :]}"
    sheet.chip(x, y, text, "yours", entered.id)


def _draw_digest(sheet: Sheet, digest: Digest, grid: Grid, x: int, y: int) -> None:
    words = (MARKS.get(digest.state, ""), digest.label, digest.text and f"“{clean(digest.text)}”")
    sheet.frame((x, y, grid.width, grid.height), digest.state, title=" ".join(filter(None, words)))
    for index, bit in enumerate(digest.bits):
        row, column = divmod(index, grid.columns)
        sheet.put(x + PADDING + column * grid.cells_per_bit, y + 1 + row, *BITS[bit])
    bottom = y + grid.height - 1
    digits = cut(digest.digits, grid.width - 2 * PADDING)
    sheet.put(x + PADDING - 1, bottom, f" {digits} ", "text")
    marked_pen = "solid-yours" if digest.state == "plain" else f"solid-{digest.state}"
    sheet.put(x + PADDING, bottom, digits[: digest.marked], marked_pen)


def _locate(sheet: Sheet, scale: Scale, position: float) -> int:
    return PADDING + round(position / scale.size * (sheet.width - 1 - 2 * PADDING))


def _draw_scale(sheet: Sheet, scale: Scale, top: int, pile_rows: int) -> None:
    axis = top + pile_rows
    sheet.put(PADDING, axis, "─" * (sheet.width - 2 * PADDING), "border")
    for tick in scale.ticks:
        start = _locate(sheet, scale, tick.position) - len(tick.label) // 2
        sheet.put(max(PADDING, min(start, sheet.width - PADDING - len(tick.label))), axis + 1, tick.label, "muted")
    for zone in range(scale.size + 1) if scale.has_zones else ():
        sheet.put(_locate(sheet, scale, zone), axis, "┴", "border")
    _draw_dots(sheet, scale, range(axis - 1, top, -1))
    sheet.put(PADDING, top, scale.label, "muted")
    reading = f"● {scale.reading}" if scale.latest is not None else scale.reading
    sheet.put(sheet.width - PADDING - len(reading), top, reading, STATE_PENS[scale.state])
    if scale.target:
        _draw_target(sheet, scale, scale.target, axis)
    if scale.latest is not None:
        sheet.put(_locate(sheet, scale, sheet.ease("latest", scale.latest)), axis, "●", STATE_PENS[scale.state])


def _draw_dots(sheet: Sheet, scale: Scale, rows: range) -> None:
    """Pile up the dots, as many as there is room for."""
    for column, count in Counter(_locate(sheet, scale, position) for position in scale.dots).items():
        for offset, row in islice(product(PILE_OFFSETS, rows), count):
            sheet.put(column + offset, row, "•", "muted")


def _draw_target(sheet: Sheet, scale: Scale, target: Target, axis: int) -> None:
    start = _locate(sheet, scale, sheet.ease(target.id, target.start))
    end = _locate(sheet, scale, target.end)
    pen = STATE_PENS[target.state]
    sheet.put(start, axis, "━" * (end - start + 1), pen)
    sheet.put(start, axis - 1, "┃", pen)
    sheet.put(start, axis, "┗", pen)
    label_x = max(start + GAP, end - len(target.label))
    sheet.put(label_x, axis - 1, target.label, pen)
    control = sheet.figure.find_control(target.id)
    if not isinstance(control, Drag):
        return
    sheet.put(start - 2, axis, " ◂ ▸ ", "cursor" if sheet.cursor == target.id else "solid-plain", target.id)
    positions = range(control.least, control.most + 1)
    sheet.mark_scale(
        (0, axis - 1, sheet.width, 3),
        target.id,
        lambda column, _: min(positions, key=lambda position: abs(_locate(sheet, scale, position) - column)),
    )
