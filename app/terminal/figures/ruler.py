"""Paints the scale that some figures have below them."""

from typing import Final

from app.figures.ruler import Ruler
from app.terminal.figures.sheet import Sheet

ROWS: Final = 2
KNOB: Final = "◂●▸"


def paint_ruler(sheet: Sheet, ruler: Ruler, y: int) -> None:
    """Draw its words in one row, and the scale in the next."""
    after = sheet.put(0, y, f"{ruler.label}  ", "muted")
    sheet.put(after, y, ruler.text, "yours")
    gaps = max(1, ruler.stops - 1)
    span = max(1, sheet.width - len(KNOB))
    knob = round(sheet.ease(ruler.id, ruler.position) * span / gaps)
    sheet.put(1, y + 1, "─" * (span + 1), "border")
    for stop in range(ruler.stops) if span >= 3 * gaps else ():
        sheet.put(1 + round(stop * span / gaps), y + 1, "┼", "border")
    sheet.put(1, y + 1, "━" * knob, "fill")
    if sheet.get_spot(ruler.id) is None:
        sheet.put(knob + 1, y + 1, "●", "yours")
        return
    sheet.put(knob, y + 1, KNOB, "cursor" if sheet.cursor == ruler.id else "yours", ruler.id)
    sheet.mark_scale((0, y + 1, sheet.width, 1), ruler.id, lambda x, _: min(gaps, max(0, round((x - 1) * gaps / span))))
