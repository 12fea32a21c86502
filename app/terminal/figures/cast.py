"""Paints a cast: each party as a box with a picture, and straight arrows between neighbours."""

from collections.abc import Sequence
from itertools import pairwise
from typing import Final

from rich.cells import cell_len
from textual.geometry import Region

from app.base.text import wrap
from app.figures.cast import Cast, Link, Member
from app.terminal.figures import icons, ruler
from app.terminal.figures.sheet import MARKS, STATE_PENS, Sheet

Line = tuple[str, str]
"""A text and its pen."""

WIDEST: Final = 90
BOX_WIDTHS: Final = {(1, 2): 22, (1, 3): 15, (2, 2): 28, (2, 3): 19}
"""By rows and columns, where arrows run between the columns of a sheet of 78 cells."""
USUAL_WIDTH: Final = 78
BARE_GAP: Final = 2
WIDEST_BOX: Final = 30
GUTTER_ROWS: Final = 3
LEAST_GUTTER_ROWS: Final = 2
LEAST_WORDS: Final = 10
"""The cells for words beside a picture, below which the picture is left out."""


def count_cast_rows(cast: Cast) -> int:
    """Return the rows of the small figure."""
    rows = len(cast.wide_seats)
    return rows * (icons.HEIGHT + 2) + (rows - 1) * LEAST_GUTTER_ROWS + (ruler.ROWS if cast.ruler else 0)


def paint_cast(sheet: Sheet, cast: Cast) -> None:
    """Draw the parties, the arrows and the scale."""
    areas = _lay_out(cast, sheet.width, sheet.height - (ruler.ROWS if cast.ruler else 0))
    for member in cast.members:
        _paint_member(sheet, member, areas[member.id], is_upright=len(cast.wide_seats) == 1)
    for pair in dict.fromkeys(frozenset((link.source, link.target)) for link in cast.links):
        first, second = sorted(pair, key=lambda member_id: (areas[member_id].y, areas[member_id].x))
        paint = _paint_level_links if areas[first].y == areas[second].y else _paint_upright_links
        paint(sheet, _list_links(cast, first, second), first, areas[first], areas[second])
    if cast.ruler:
        ruler.paint_ruler(sheet, cast.ruler, sheet.height - ruler.ROWS)


def _list_links(cast: Cast, *ids: str) -> list[Link]:
    return [link for link in cast.links if {link.source, link.target} == {*ids}]


def _lay_out(cast: Cast, width: int, height: int) -> dict[str, Region]:
    seats = cast.wide_seats
    columns = len(seats[0])
    used = min(width, WIDEST)
    box_width = max(2, BOX_WIDTHS[len(seats), columns] * used // USUAL_WIDTH)
    if len(seats) > 1 and not any(_list_links(cast, *pair) for row in seats for pair in pairwise(row)):
        box_width = max(2, min(WIDEST_BOX + 6, (used - BARE_GAP * (columns - 1)) // columns))
    pitch = (used - box_width) // (columns - 1)
    left = (width - box_width - pitch * (columns - 1)) // 2
    heights = _measure_rows(cast, box_width, height)
    gutter = max(0, min(GUTTER_ROWS, height - sum(heights))) if len(seats) > 1 else 0
    y = max(0, (height - sum(heights) - gutter) // 2)
    areas = {}
    for row, rows in zip(seats, heights, strict=True):
        for member_id in row:
            own_width = box_width + pitch * (row.count(member_id) - 1)
            areas[member_id] = Region(left + pitch * row.index(member_id), y, own_width, rows)
        y += rows + gutter
    return areas


def _measure_rows(cast: Cast, box_width: int, height: int) -> list[int]:
    """Return the height of each row of boxes."""
    if len(cast.wide_seats) == 1:
        words = max((len(_list_words(member, box_width - 2)) for member in cast.members), default=0)
        return [max(2, min(height, icons.HEIGHT + 2 + max(3, words)))]
    words = max((len(_list_words(member, box_width - icons.WIDTH - 5)) for member in cast.members), default=0)
    room = max(4, height - LEAST_GUTTER_ROWS)
    wanted = 2 + max(icons.HEIGHT, words)
    return [min(wanted, room - room // 2), min(wanted, room // 2)]


def _list_words(member: Member, width: int) -> list[Line]:
    pen = "strong" if member.state == "plain" else STATE_PENS[member.state]
    name = [(line, pen) for line in wrap(member.label, width)]
    return [*name, *((line, "muted") for line in wrap(member.note, width))]


def _paint_member(sheet: Sheet, member: Member, area: Region, *, is_upright: bool) -> None:
    """Draw the picture above the words, or else beside them. The words come first if there is no room for both."""
    pen = STATE_PENS[member.state]
    sheet.frame(area, member.state, part_id=member.id)
    if member.id == sheet.cursor:  # ASCII has no heavy lines
        sheet.put(area.x + 1, area.y, "▸", "yours", member.id)
    if member.state == "broken":
        sheet.put(area.right - 2, area.y, MARKS["broken"], pen, member.id)
    if member.is_chosen:
        sheet.put(area.x + 2, area.bottom - 1, " chosen ", "solid-yours", member.id)
    inner = area.shrink((1, 1, 1, 1))
    below = _list_words(member, inner.width)
    beside_width = inner.width - icons.WIDTH - 3
    beside = _list_words(member, beside_width)
    if is_upright and icons.HEIGHT + len(below) <= inner.height:
        icons.paint_icon(
            sheet, inner.x + (inner.width - icons.WIDTH) // 2, inner.y, member.icon, pen, part_id=member.id
        )
        gap = int(icons.HEIGHT + len(below) < inner.height)
        _put_centred(sheet, below, inner.x, inner.width, inner.y + icons.HEIGHT + gap, part_id=member.id)
    elif beside_width >= LEAST_WORDS and max(icons.HEIGHT, len(beside)) <= inner.height:
        x = inner.x + (beside_width - max(cell_len(text) for text, _ in beside)) // 2 + 1
        icons.paint_icon(sheet, x, inner.y + (inner.height - icons.HEIGHT) // 2, member.icon, pen, part_id=member.id)
        for y, (text, words_pen) in enumerate(beside, inner.y + (inner.height - len(beside) + 1) // 2):
            sheet.put(x + icons.WIDTH + 2, y, text, words_pen, member.id)
    else:
        _put_centred(
            sheet, below, inner.x, inner.width, inner.y + max(0, inner.height - len(below)) // 2, part_id=member.id
        )


def _put_centred(sheet: Sheet, lines: Sequence[Line], x: int, width: int, y: int, part_id: str = "") -> None:
    for row_y, (text, pen) in enumerate(lines, y):
        sheet.put(x + (width - cell_len(text)) // 2, row_y, text, pen, part_id)


# Arrows ----------------------------------------------------------------------------------------------------------


def _list_label(link: Link, width: int, *, is_joined: bool = False) -> list[Line]:
    pen = "strong" if link.state == "plain" else STATE_PENS[link.state]
    label = f"{MARKS['broken']} {link.label}" if link.state == "broken" else link.label
    if is_joined:
        return [(line, pen) for line in wrap(", ".join(filter(None, (label, link.note))), width)]
    return [*((line, pen) for line in wrap(label, width)), *((line, "muted") for line in wrap(link.note, width))]


def _paint_level_links(sheet: Sheet, links: Sequence[Link], first: str, left: Region, right: Region) -> None:
    """Draw arrows one below the other. The first has its words above it, and the others below."""
    width = right.x - left.right
    lines = _stack_links(links, first, width, is_joined=False)
    if len(lines) > left.height:
        lines = min(lines, _stack_links(links, first, width, is_joined=True), key=len)
    y = max(0, min(sheet.height - len(lines), left.y + (left.height - len(lines)) // 2))
    _put_centred(sheet, lines, left.right, width, y)


def _stack_links(links: Sequence[Link], first: str, width: int, *, is_joined: bool) -> list[Line]:
    lines: list[Line] = []
    for index, link in enumerate(links):
        shaft = ("╌" if link.state in ("pending", "faded") else "━") * (width - 3)
        arrow = (f"{shaft}▶" if link.source == first else f"◀{shaft}", STATE_PENS[link.state])
        words = _list_label(link, width - 1, is_joined=is_joined)
        lines += [arrow, *words] if index else [*words, arrow]
    return lines


def _paint_upright_links(sheet: Sheet, links: Sequence[Link], first: str, upper: Region, lower: Region) -> None:
    """Draw arrows side by side, each with its words on its right."""
    narrower = min(upper, lower, key=lambda area: area.width)
    rows = lower.y - upper.bottom
    width = narrower.width // len(links)
    for index, link in enumerate(links):
        words = _list_label(link, width - 3)
        if len(words) > rows:
            words = _list_label(link, width - 3, is_joined=True)
        longest = max((cell_len(text) for text, _ in words), default=0)
        x = narrower.x + index * width + max(1, min(width // 2, width - longest - 3))
        shaft = ("╎" if link.state in ("pending", "faded") else "┃") * (rows - 1)
        for y, glyph in enumerate(f"{shaft}▼" if link.source == first else f"▲{shaft}", upper.bottom):
            sheet.put(x, y, glyph, STATE_PENS[link.state])
        for y, (text, pen) in enumerate(words, upper.bottom + max(0, rows - len(words)) // 2):
            sheet.put(x + 2, y, text, pen)
