"""Paints blocks close up. Each one's hash couples with the next one's parent; after a break, the rest drop."""

from collections.abc import Sequence
from typing import Final

from app.base.text import wrap
from app.figures.blocks import Banner, BlocksFigure, Wagon
from app.terminal.figures.sheet import MARKS, SOLID_PENS, STATE_PENS, Sheet

LEAST_ROWS: Final = 8
"""A wagon, and the two lines below it."""
WAGON_ROWS: Final = 6
ORIGINAL_ROWS: Final = 4
"""For the other nodes' chain, and the headings."""
ANCHOR_ROWS: Final = 3
MEMBER_ROWS: Final = 1
BANNER_ROWS: Final = 2
DROP: Final = 2
MIN_PITCH: Final = 13
MAX_PITCH: Final = 20
LEGEND: Final = "each block has its parent's hash on the left, its own on the right"


def count_rows(figure: BlocksFigure) -> int:
    """Return the rows for the wagons, their anchors, the members and the banner."""
    has_anchors = any(wagon.anchor for wagon in figure.wagons)
    extras = ANCHOR_ROWS * has_anchors + MEMBER_ROWS * bool(figure.members) + BANNER_ROWS * bool(figure.banner)
    return LEAST_ROWS + extras


def paint_wagons(sheet: Sheet, figure: BlocksFigure) -> None:
    """Draw as many wagons as fit, around the one that is being worked on."""
    wagons = figure.wagons
    pitch = min(MAX_PITCH, max(MIN_PITCH, sheet.width // len(wagons)))
    shown = _choose_window(sheet, wagons, max(1, sheet.width // pitch))
    spare = sheet.height - count_rows(figure)
    drop = min(DROP, max(0, spare))
    y = 0
    if not wagons[0].original:
        y = max(0, spare - drop + 1) // 2
        if figure.banner:
            y = _paint_banner(sheet, figure.banner, min(y, 1)) + max(0, y - 1)
        if any(wagon.anchor for wagon in wagons):
            _paint_anchors(sheet, shown, y, pitch)
            y += ANCHOR_ROWS
    elif spare >= DROP + ORIGINAL_ROWS:
        air = min(2, (spare - DROP - ORIGINAL_ROWS) // 4)
        y = (spare - DROP - ORIGINAL_ROWS - 2 * air + 1) // 2
        _paint_originals(sheet, shown, y, pitch)
        y += ORIGINAL_ROWS + air
        sheet.put(sheet.put(0, y - 1, "Your copy  ", "strong"), y - 1, LEGEND, "muted")
        y += air
    is_adrift = False
    for number, wagon in enumerate(shown):
        is_adrift = is_adrift or not wagon.is_coupled
        top = y + round(sheet.ease(wagon.id, drop if is_adrift else 0))
        _paint_wagon(sheet, wagon, number * pitch, top, pitch - 1)
        _paint_coupling(
            sheet, wagon, shown[number + 1 : number + 2], x=number * pitch, y=top + WAGON_ROWS - 2, pitch=pitch
        )
        _paint_tools(sheet, wagon, number * pitch, top + WAGON_ROWS + 1)
    if figure.members:
        below = y + drop + LEAST_ROWS + 1
        _paint_members(sheet, figure, sheet.height - 1 if figure.banner else min(sheet.height - 1, below))


def _choose_window(sheet: Sheet, wagons: Sequence[Wagon], count: int) -> Sequence[Wagon]:
    ids = [wagon.id for wagon in wagons]
    busy = next((number for number, wagon in enumerate(wagons) if wagon.tools), 0)
    middle = ids.index(sheet.cursor) if sheet.cursor in ids else busy
    first = max(0, min(middle - count // 2, len(wagons) - count))
    return wagons[first : first + count]


def _paint_originals(sheet: Sheet, wagons: Sequence[Wagon], y: int, pitch: int) -> None:
    sheet.put(0, y, "The other nodes' chain", "muted")
    for number, wagon in enumerate(wagons):
        text = f" {wagon.label}".ljust(pitch - len(wagon.original) - 2) + f"{wagon.original} "
        after = sheet.put(number * pitch, y + 1, text, "hover")
        if wagon is not wagons[-1]:
            sheet.put(after, y + 1, "─", "border")


def _paint_banner(sheet: Sheet, banner: Banner, y: int) -> int:
    """Return the row below it."""
    sheet.put(0, y, banner.label, "strong")
    sheet.put(0, y + 1, banner.note, STATE_PENS[banner.state])
    return y + BANNER_ROWS


def _paint_anchors(sheet: Sheet, wagons: Sequence[Wagon], y: int, pitch: int) -> None:
    """Draw the public chain as a line, with each anchor above the hash that it vouches for."""
    sheet.put(0, y, "Anchors in a public chain", "muted")
    sheet.put(0, y + 1, "─" * (len(wagons) * pitch - 1), "border")
    for number, wagon in enumerate(wagons, 1):
        if anchor := wagon.anchor:
            text = f"{MARKS.get(anchor.state, '#')} {anchor.label}"
            sheet.chip(number * pitch - len(text) - 3, y + 1, text, anchor.state)
            sheet.put(number * pitch - len(anchor.label), y + 2, "╎", STATE_PENS[anchor.state])


def _paint_members(sheet: Sheet, figure: BlocksFigure, y: int) -> None:
    x = sheet.put(0, y, f"{figure.members_label} ", "muted")
    for member in figure.members:
        mark = "●" if member.state == "yours" else MARKS.get(member.state, "○")
        x = sheet.chip(x, y, f"{mark} {member.label}", member.state, member.id) + 1


def _paint_wagon(sheet: Sheet, wagon: Wagon, x: int, y: int, width: int) -> None:
    is_worked_on = any(sheet.get_spot(tool.id) for tool in wagon.tools)
    sheet.frame(
        (x, y, width, WAGON_ROWS), "yours" if is_worked_on else wagon.state, title=wagon.label, part_id=wagon.id
    )
    inner = width - 2
    lines = ["payment", "removed"] if wagon.is_struck else wrap(wagon.content, inner)[: WAGON_ROWS - 3]
    for row, line in enumerate(lines, y + 1):
        sheet.put(x + 1, row, line.center(inner), "yours" if wagon.is_struck else "text", wagon.id)
    verdict = f"{MARKS.get(wagon.state, '')} {'refused' if wagon.state == 'broken' else wagon.verdict}".strip()
    sheet.put(x + 1, y + WAGON_ROWS, verdict[:width], STATE_PENS[wagon.state])
    sheet.put(x + 1, y + WAGON_ROWS + 1, wagon.change[:width], "yours")


def _paint_coupling(sheet: Sheet, wagon: Wagon, following: Sequence[Wagon], x: int, y: int, pitch: int) -> None:
    """Draw a wagon's two hashes, and its half of the links to its neighbours."""
    pen = "good" if wagon.state == "holds" else "muted"
    if wagon.is_coupled:
        sheet.put(x, y, f"━{wagon.parent}" if x else f"┤{wagon.parent}", pen, wagon.id)
    else:
        sheet.put(x, y, "━", "bad")
        sheet.put(x + 1, y, wagon.parent, SOLID_PENS["broken"], wagon.id)
    is_loose = any(not other.is_coupled for other in following)
    pen = "good" if any(other.state == "holds" for other in following or [wagon]) else "muted"
    left = x + pitch - 2 - len(wagon.hash)
    after = sheet.put(left, y, wagon.hash, SOLID_PENS["yours"] if is_loose else pen, wagon.id)
    if following:
        sheet.put(after, y, *(("✗", "bad") if is_loose else ("━━", pen)))


def _paint_tools(sheet: Sheet, wagon: Wagon, x: int, y: int) -> None:
    tools = [tool for tool in wagon.tools if sheet.get_spot(tool.id)]
    x = max(0, min(x, sheet.width - sum(len(tool.label) + 3 for tool in tools)))
    for tool in tools:
        x = sheet.chip(x, y, tool.label, "plain", tool.id) + 1
