"""Paints branches of headers that compete for a node. A header's width can stand for its work."""

from typing import Final

from app.figures.hash import Branch, Offers
from app.terminal.figures import ruler
from app.terminal.figures.sheet import MARKS, SOLID_PENS, STATE_PENS, Sheet

BRANCH_ROWS: Final = 3
PADDING: Final = 2


def count_rows(offers: Offers) -> int:
    """Return the rows that it needs without any air."""
    return 1 + BRANCH_ROWS * len(offers.branches) + (ruler.ROWS if offers.ruler else 0)


def paint_offers(sheet: Sheet, offers: Offers) -> None:
    """Draw each branch in a box of its own."""
    y = max(0, sheet.height - count_rows(offers)) // 2
    sheet.put(0, y, offers.label, "muted")
    for index, branch in enumerate(offers.branches):
        _draw_branch(sheet, branch, y + 1 + index * BRANCH_ROWS)
    if offers.ruler:
        ruler.paint_ruler(sheet, offers.ruler, y + 1 + BRANCH_ROWS * len(offers.branches))


def _draw_branch(sheet: Sheet, branch: Branch, y: int) -> None:
    title = f"{MARKS.get(branch.state, '')} {branch.label}".strip()
    sheet.frame((0, y, sheet.width, BRANCH_ROWS), branch.state, title=title, part_id=branch.id)
    note = f" {branch.note} "
    sheet.put(sheet.width - PADDING - len(note), y, note, STATE_PENS[branch.state], branch.id)
    room = sheet.width - 2 * PADDING
    reached = 0.0
    for link in branch.links:
        start = round(reached * room)
        reached += link.size
        cells = round(reached * room) - start - 1
        words = f"{MARKS.get(link.state, '')}{link.label}"
        if cells >= len(words):
            sheet.put(PADDING + start, y + 1, words.center(cells), SOLID_PENS[link.state], branch.id)
        else:
            sheet.put(PADDING + start, y + 1, "▊", STATE_PENS[link.state], branch.id)
