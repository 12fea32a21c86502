"""A house in shares: the chain's frame on the left, and the tenant and the land register on its right."""

import math
from typing import Final

from app.base.text import cut, fit
from app.figures.house import House, Party
from app.figures.model import Drag
from app.terminal.figures.sheet import SOLID_PENS, STATE_PENS, Sheet

OTHER_ROWS: Final = 9
"""All but the windows."""
ROWS: Final = OTHER_ROWS + 2
OUTSIDE_COLUMNS: Final = 22
BORDER_COLUMNS: Final = 9
SLOPE: Final = 5
"""By how many cells the roof widens on each side from row to row."""
KNOB: Final = "◂●▸"


def paint(sheet: Sheet, house: House) -> None:
    """Draw both sides, and what links them."""
    floors = 4 if sheet.height >= OTHER_ROWS + 4 else 2
    height = OTHER_ROWS + floors
    top = max(0, (sheet.height - height) // 2)
    width = max(8, sheet.width - OUTSIDE_COLUMNS - BORDER_COLUMNS)
    sheet.frame((0, top, width, height), "holds", title="On the chain")
    columns = math.ceil(sum(holder.shares for holder in house.holders) / floors)
    cells = max(2, (width - 6) // columns)
    walls = columns * cells + 3
    left = (width - walls) // 2
    _draw_roof(sheet, house, (left, top + 1), walls)
    _draw_windows(sheet, house, (left, top + 4, walls, floors), cells)
    each = (width - 2) // len(house.holders)
    for index, holder in enumerate(house.holders):
        _draw_holder(sheet, holder, (1 + index * each, top + 5 + floors), each)
    _draw_outside(sheet, house, width + BORDER_COLUMNS, range(top, top + height))
    if house.is_rented:
        start = left + walls - SLOPE + 1
        sheet.put(start, top + 2, "◀".ljust(width + BORDER_COLUMNS - start, "━"), "good")
        sheet.put(width + 2, top + 1, "rent", "good")
    sheet.put(width + 1, top + height - 3, "no link", "bad")
    sheet.put(width, top + height - 2, " ✕ ".center(BORDER_COLUMNS, "╌"), "bad")


def _draw_roof(sheet: Sheet, house: House, corner: tuple[int, int], walls: int) -> None:
    x, y = corner
    for row, words in enumerate((house.roof, house.roof_note)):
        indent = (2 - row) * SLOPE
        inner = max(0, walls - 2 * indent)
        sheet.put(x + indent - SLOPE + 1, y + row, f"▁▃▅▇{' ' * inner}▇▅▃▁", "border")
        sheet.put(x + indent, y + row, fit(words, inner, "center"), "solid-plain")
    sheet.put(x, y + 2, f"┌{'─' * (walls - 2)}┐", "muted")


def _draw_windows(sheet: Sheet, house: House, area: tuple[int, int, int, int], cells: int) -> None:
    left, top, walls, floors = area
    for row in range(top, top + floors):
        sheet.put(left, row, f"│{' ' * (walls - 2)}│", "muted")
    sheet.put(left, top + floors, f"└{'─' * (walls - 2)}┘", "muted")
    owners = [holder for holder in house.holders for _ in range(holder.shares)]
    for index, owner in enumerate(owners):
        is_planned = house.is_planned and owner is house.holders[0]
        mark = "◆" if owner.state == "yours" else owner.label[:1]
        text = mark.center(cells - 1, "░" if is_planned else "▁")
        pen = "yours" if is_planned else SOLID_PENS[owner.state]
        sheet.put(left + 2 + index // floors * cells, top + index % floors, text, pen)
    drag = sheet.figure.find_control(house.drag)
    if isinstance(drag, Drag):
        per_share = (walls - 3) / len(owners)
        pen = "cursor" if sheet.cursor == drag.id else "yours"
        sheet.put(left + round(drag.value * per_share), top + floors, KNOB, pen, drag.id)
        scale = (left, top, walls, floors + 1)
        sheet.mark_scale(
            scale, drag.id, lambda x, _: max(drag.least, min(drag.most, round((x - left - 1) / per_share)))
        )


def _format_name(sheet: Sheet, party: Party) -> str:
    return f"✓ {party.label}" if getattr(sheet.figure.find_control(party.id), "is_on", False) else party.label


def _draw_holder(sheet: Sheet, holder: Party, corner: tuple[int, int], width: int) -> None:
    x, y = corner
    if holder.is_paid:
        sheet.put(x + width // 2, y, "▼", "good")
    name = cut(_format_name(sheet, holder), max(1, width - 2))
    sheet.chip(x + (width - len(name) - 1) // 2, y + 1, name, holder.state, holder.id)
    sheet.put(x, y + 2, fit(holder.note, width, "center"), STATE_PENS[holder.state], holder.id)


def _draw_outside(sheet: Sheet, house: House, left: int, rows: range) -> None:
    sheet.put(left, rows.start, "Outside the chain", "muted")
    for index, party in enumerate(house.outsiders):
        y = rows.start + 2 + 2 * index
        after = sheet.chip(left, y, _format_name(sheet, party), party.state, party.id)
        sheet.put(after + 1, y, party.note, "good" if party.is_paid else "text", party.id)
        if party.is_paid:
            sheet.put(left + 2, y - 1, "▼ rent", "good")
    height = len(house.entries) + 2
    top = rows.stop - height
    sheet.frame((left, top, OUTSIDE_COLUMNS, height), house.register.state, title=house.register.label)
    for y, entry in enumerate(house.entries, top + 1):
        sheet.put(left + 2, y, cut(entry, OUTSIDE_COLUMNS - 3), "strong" if y == rows.stop - 2 else "muted")
