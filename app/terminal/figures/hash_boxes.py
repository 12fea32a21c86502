"""Paints a box for each way in which a hash can begin, and the texts that are being compared."""

from typing import Final

from app.figures.hash import BOX_DIGITS, BOXES, Boxes, Hashed
from app.terminal.figures.sheet import SOLID_PENS, STATE_PENS, Sheet

COLUMNS: Final = 32
GRID_ROWS: Final = BOXES // COLUMNS
TEXT_ROWS: Final = 2
ROWS: Final = TEXT_ROWS + 1 + GRID_ROWS
LABEL_CELLS: Final = 7
WIDTH: Final = LABEL_CELLS + 2 * COLUMNS
TEXT_COLUMN: Final = 15
HASH_COLUMN: Final = 42


def paint_boxes(sheet: Sheet, boxes: Boxes) -> None:
    """Draw the texts, and the boxes below them."""
    gap = int(sheet.height > ROWS)
    x = max(0, (sheet.width - WIDTH) // 2)
    y = max(0, (sheet.height - ROWS - gap) // 2)
    for row, hashed in enumerate(boxes.texts, y):
        _draw_text(sheet, hashed, x, row)
    y += TEXT_ROWS + gap
    pen = STATE_PENS["holds" if boxes.is_match else "yours"]
    sheet.put(x, y, boxes.label, "muted")
    sheet.put(x + WIDTH - 1 - len(boxes.reading), y, boxes.reading, pen)
    for row in range(GRID_ROWS):
        sheet.put(x, y + 1 + row, f"{row * COLUMNS:02x}-{(row + 1) * COLUMNS - 1:02x}", "muted")
    marks = dict.fromkeys(range(BOXES), ("·", "border")) | dict.fromkeys(boxes.filled, ("■", "muted"))
    marks[boxes.latest] = ("●", pen)
    for box, mark in marks.items():
        row, column = divmod(box, COLUMNS)
        left = x + LABEL_CELLS + 2 * column
        sheet.put(left, y + 1 + row, *mark)
        if box == (boxes.latest if boxes.is_match else boxes.wanted):
            sheet.put(left - 1, y + 1 + row, f"[{mark[0]}]", SOLID_PENS["holds"])


def _draw_text(sheet: Sheet, hashed: Hashed, x: int, y: int) -> None:
    sheet.put(x, y, hashed.label, STATE_PENS[hashed.state])
    sheet.put(x + TEXT_COLUMN, y, hashed.text, "strong")
    if hashed.digits:
        after = sheet.put(x + HASH_COLUMN, y, "hash ", "muted")
        after = sheet.put(after, y, hashed.digits[:BOX_DIGITS], SOLID_PENS[hashed.state])
        sheet.put(after, y, hashed.digits[BOX_DIGITS:])
