"""Paints blocks from afar: a banner, a lane for each chain, and perhaps a ruler."""

from typing import Final

from app.figures.blocks import Banner, Block, BlocksFigure, Lane
from app.terminal.figures import ruler
from app.terminal.figures.sheet import SOLID_PENS, STATE_PENS, Sheet

BANNER_ROWS: Final = 3
MAX_BLOCK_ROWS: Final = 5
MAX_PITCH: Final = 16
BOX_PITCH: Final = 5
"""The columns per block from which blocks are joined by lines."""


def count_least_rows(figure: BlocksFigure) -> int:
    """Return the rows that the lanes need without any air."""
    return 1 + 2 * len(figure.lanes) + (ruler.ROWS if figure.ruler else 0)


def paint_lanes(sheet: Sheet, figure: BlocksFigure) -> None:
    """Draw the lanes next to each other, so that a lead is a difference in length."""
    room = sheet.height - (ruler.ROWS if figure.ruler else 0)
    count = max(1, len(figure.lanes))
    pitch = min(MAX_PITCH, sheet.width / max(1, sheet.ease("columns", figure.columns)))
    pitch = int(pitch) if pitch >= 1 else pitch
    if room < BANNER_ROWS + 5 * count:
        _paint_small(sheet, figure, pitch, max(1, (room - 1) // count - 1))
    else:
        _paint_large(sheet, figure, pitch, room)
    if figure.ruler:
        ruler.paint_ruler(sheet, figure.ruler, room)


def _paint_small(sheet: Sheet, figure: BlocksFigure, pitch: float, rows: int) -> None:
    if figure.banner:
        _paint_banner_line(sheet, figure.banner, 0, 0)
    rows = min(rows, MAX_BLOCK_ROWS)
    for number, lane in enumerate(figure.lanes):
        y = 1 + number * (rows + 1)
        _paint_lane(sheet, lane, y, rows, pitch)
        if len(figure.lanes) > 1:
            _paint_heading(sheet, lane, y + rows)


def _paint_large(sheet: Sheet, figure: BlocksFigure, pitch: float, room: int) -> None:
    count = max(1, len(figure.lanes))
    rows = MAX_BLOCK_ROWS if room >= BANNER_ROWS + (MAX_BLOCK_ROWS + 3) * count else 3
    spare = room - BANNER_ROWS - (rows + 2) * count
    air = min(2, (spare + 1) // 2)
    y = max(0, spare - air - 1) // 2
    if figure.banner:
        sheet.frame((0, y, sheet.width, BANNER_ROWS), figure.banner.state)
        _paint_banner_line(sheet, figure.banner, 2, y + 1)
    y += BANNER_ROWS + air + 1
    for number, lane in enumerate(figure.lanes):
        _paint_heading(sheet, lane, y + rows if number else y - 1)
        if number:
            _paint_branching(sheet, lane, y, rows, pitch)
        _paint_lane(sheet, lane, y, rows, pitch)
        y += rows + (2 if number else 1)


def _paint_banner_line(sheet: Sheet, banner: Banner, margin: int, y: int) -> None:
    sheet.put(margin, y, banner.label, "strong")
    note = f" {banner.note}"
    sheet.put(sheet.width - margin - len(note), y, note, STATE_PENS[banner.state])


def _paint_heading(sheet: Sheet, lane: Lane, y: int) -> None:
    pen = "muted" if lane.state == "plain" else STATE_PENS[lane.state]
    sheet.put(0, y, lane.label, pen)
    sheet.put(sheet.width - len(lane.note), y, lane.note, pen)


def _paint_branching(sheet: Sheet, lane: Lane, y: int, rows: int, pitch: float) -> None:
    if not lane.blocks or not lane.blocks[0].column:
        return
    end = int(lane.blocks[0].column * pitch)
    x = max(0, end - int(pitch) // 2 - 1)
    pen = STATE_PENS[lane.state]
    for row in range(y - 1, y + rows // 2):
        sheet.put(x, row, "│", pen)
    sheet.put(x, y + rows // 2, "╰".ljust(end - x, "─"), pen)


def _paint_lane(sheet: Sheet, lane: Lane, y: int, rows: int, pitch: float) -> None:
    is_boxed = pitch >= BOX_PITCH
    width = max(1, int(pitch) - (2 if pitch > 2 * BOX_PITCH else 1))
    for block in sorted(lane.blocks, key=lambda block: bool(block.mark)):  # where blocks share a cell, a mark wins
        x = int(block.column * pitch)
        if is_boxed and block is not lane.blocks[0]:
            gap = int(pitch) - width
            sheet.put(x - gap, y + rows // 2, ("╌" if block.state == "pending" else "━") * gap, "muted")
        pen = _paint_body(sheet, block, (x, y, width, rows), is_secret=lane.is_secret, is_touching=pitch < 2)
        words = " ".join(filter(None, (block.mark, block.label)))
        words = words if width > 1 and len(words) <= width - 2 * (block.state == "pending") else block.mark
        if block.id == sheet.cursor:
            words = f"▸{words}◂"
            pen = "cursor"
        sheet.put(x + (width - len(words)) // 2, y + (rows - 1) // 2, words, pen, block.id)
        if len(block.note) < pitch:
            sheet.put(x + (width - len(block.note)) // 2, y + rows, block.note, STATE_PENS[block.state])


def _paint_body(
    sheet: Sheet, block: Block, area: tuple[int, int, int, int], *, is_secret: bool, is_touching: bool
) -> str:
    """Draw a block without its words, and return the pen for those."""
    x, y, width, rows = area
    if block.state == "pending" and width > 2:
        for row in range(y, y + rows):
            sheet.put(x, row, f"╎{' ' * (width - 2)}╎", "muted", block.id)
        if rows > 2:
            sheet.frame(area, "pending", part_id=block.id)
        return "yours" if block.mark else "muted"
    fill = " "
    pen = words_pen = SOLID_PENS[block.state]
    if block.state in ("pending", "faded"):
        fill = "░" if block.state == "faded" else "╎"
        pen = "muted"
        words_pen = "yours" if block.mark else pen
    elif is_secret or is_touching:
        fill = "▒" if is_secret else "▊"
        pen = "muted" if block.state == "plain" else STATE_PENS[block.state]
    for row in range(y, y + rows):
        sheet.put(x, row, fill * width, pen, block.id)
    return words_pen
