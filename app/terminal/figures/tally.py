"""A tally with its columns lying down, below its members and gauges. Piles lie down too, above them."""

from typing import Final

from msgspec.structs import replace
from rich.cells import cell_len, set_cell_size

from app.base.text import cut, fit
from app.figures.model import Drag, Pick, State
from app.figures.tally import Column, Gauge, Member, Piles, Segment, TallyFigure
from app.terminal.figures import balances, house
from app.terminal.figures.margin import MARGIN_ROWS, paint_margin
from app.terminal.figures.sheet import MARKS, SOLID_PENS, STATE_PENS, Sheet

MEMBER_ROWS: Final = 4
MEMBER_COLUMNS: Final = 14
NOTE_COLUMNS: Final = 19
PILE_NOTE_COLUMNS: Final = 12
GAUGE_TEXT_COLUMNS: Final = 17
MAX_BAR_ROWS: Final = 4
SERVER: Final = "● server"
SIDE_PENS: Final = {"": ("solid-plain", "strong"), "first": ("chip-1", "head-1"), "second": ("chip-5", "head-5")}
"""For the plain segments of a column, and for its title."""
FILLINGS: Final = {"broken": "╱", "pending": "╌", "faded": "·"}


def count_rows(figure: TallyFigure, width: int) -> int:  # noqa: ARG001  # all painters take these
    """Return the rows of a tally with thin bars."""
    if figure.margin:
        return MARGIN_ROWS
    if figure.table:
        return balances.count_rows(figure, figure.table)
    if figure.house:
        return house.ROWS
    if figure.piles:
        return _count_control_rows(figure) + 1 + len(figure.piles.members)
    return _count_control_rows(figure) + 1 + 2 * len(figure.columns)


def _count_control_rows(figure: TallyFigure) -> int:
    return (MEMBER_ROWS if figure.members else 0) + len(figure.gauges)


def paint(sheet: Sheet, figure: TallyFigure) -> None:
    """Draw what the learner acts on, and below it the columns."""
    if figure.margin:
        paint_margin(sheet, figure.margin)
        return
    if figure.table:
        balances.paint(sheet, figure, figure.table)
        return
    if figure.house:
        house.paint(sheet, figure.house)
        return
    if figure.piles:
        _paint_piles(sheet, figure, figure.piles)
        return
    count = len(figure.columns)
    spare = max(0, sheet.height - count_rows(figure, sheet.width))
    gaps = count + len(figure.gauges) - bool(figure.members)
    gap = 1 if spare >= gaps + count else 0
    bar_rows = min(MAX_BAR_ROWS, 1 + (spare - gap * gaps) // count)
    bar_rows = max(1, bar_rows - bar_rows % 2)  # a segment's two lines are centred
    row = (spare - gap * gaps - count * (bar_rows - 1)) // 2
    if figure.members:
        _draw_members(sheet, figure.members, row)
        row += MEMBER_ROWS
    for gauge in figure.gauges:
        _draw_gauge(sheet, figure, gauge, row)
        row += 1 + gap
    width = max(1, sheet.width - NOTE_COLUMNS)
    line_top = row
    row += 1
    for column in figure.columns:
        _draw_column(sheet, column, (0, row, width, bar_rows))
        row += 1 + bar_rows + gap
    _draw_line(sheet, figure, width, range(line_top, min(row, sheet.height)))


def _paint_piles(sheet: Sheet, figure: TallyFigure, piles: Piles) -> None:
    spare = max(0, sheet.height - count_rows(figure, sheet.width))
    gaps = len(piles.members) - 1
    pitch = 2 if spare >= gaps else 1
    left = max(len(pile.label) for pile in piles.members) + 3
    width = max(1, sheet.width - left - PILE_NOTE_COLUMNS)
    pens = SOLID_PENS | {"pending": "muted", "faded": "muted"}
    sheet.put(0, 0, cut(piles.title, sheet.width), "muted")
    for index, pile in enumerate(piles.members):
        row = 1 + index * pitch
        sheet.chip(0, row, pile.label.ljust(left - 3), pile.state, pile.id)
        sheet.put(left, row, "·" * width, "unfilled", pile.id)
        reached = 0.0
        for segment in pile.segments:
            start = round(reached * width)
            reached = min(1, reached + segment.size)
            area = (left + start, row, round(reached * width) - start, 1)
            shown = replace(segment, label=segment.label or SERVER) if piles.are_racks else segment
            _draw_segment(sheet, shown, area, pens[segment.state], pile.id)
        sheet.put(left + width + 1, row, cut(pile.note, PILE_NOTE_COLUMNS - 1), STATE_PENS[pile.state], pile.id)
    row = 2 + gaps * pitch + (spare > gaps * (pitch - 1))
    if figure.members:
        _draw_members(sheet, figure.members, row)
        row += MEMBER_ROWS
    for index, gauge in enumerate(figure.gauges):
        _draw_gauge(sheet, figure, gauge, row + index)


def _draw_members(sheet: Sheet, members: tuple[Member, ...], top: int) -> None:
    widest = max(MEMBER_COLUMNS, *(cell_len(member.label) + 2 for member in members))
    width = max(3, min(widest, sheet.width // len(members)))
    are_equal = all(member.amount == 1 for member in members)
    for index, member in enumerate(members):
        left = index * width
        is_faded = member.state == "faded"
        sheet.frame((left, top, width, MEMBER_ROWS), "plain" if is_faded else member.state, part_id=member.id)
        if are_equal:
            headline = member.label
        else:
            title = f" {member.label} " if width > 6 else member.label
            sheet.put(left + 1, top, cut(title, width - 2), "muted", member.id)
            amount = f"{member.amount} {member.unit}"
            headline = amount if len(amount) <= width - 2 else str(member.amount)
        sheet.put(
            left + 1,
            top + 1,
            fit(headline, width - 2, "center"),
            "muted" if is_faded else "strong",
            member.id,
        )
        pen = "muted" if member.state in ("plain", "faded") else SOLID_PENS[member.state]
        sheet.put(left + 1, top + 2, fit(member.note, width - 2, "center"), pen, member.id)
        pick = sheet.figure.find_control(member.id)
        if isinstance(pick, Pick) and pick.is_on:
            sheet.put(left + width // 2, top + MEMBER_ROWS - 1, "●", "yours", member.id)


def _draw_gauge(sheet: Sheet, figure: TallyFigure, gauge: Gauge, row: int) -> None:
    left = min(sheet.width // 2, max(len(other.label) for other in figure.gauges)) + 1
    width = max(2, sheet.width - left - GAUGE_TEXT_COLUMNS)
    has_cursor = sheet.cursor == gauge.id
    sheet.put(0, row, cut(gauge.label, left - 1), "strong" if has_cursor else "muted", gauge.id)
    filled = round(sheet.ease(gauge.id, gauge.share) * (width - 1))
    sheet.put(left, row, "─" * width, "border")
    sheet.put(left, row, "━" * filled, STATE_PENS[gauge.state])
    if gauge.needed is not None:
        sheet.put(left + round(gauge.needed * (width - 1)), row, "┃", "strong")
    drag = figure.find_control(gauge.id)
    if not isinstance(drag, Drag):
        sheet.put(left + width + 1, row, gauge.text, STATE_PENS[gauge.state])
        return
    sheet.put(left + filled, row, "●", "yours")
    sheet.stepper(left + width + 1, row, gauge.text, "solid-yours" if has_cursor else "yours", gauge.id)
    span = drag.most - drag.least
    sheet.mark_scale((left, row, width, 1), drag.id, lambda x, _: drag.least + round((x - left) / (width - 1) * span))


def _draw_column(sheet: Sheet, column: Column, area: tuple[int, int, int, int]) -> None:
    left, top, width, rows = area
    plain_pen, title_pen = SIDE_PENS[column.side]
    sheet.put(left, top, cut(column.label, width), title_pen)
    for row in range(top + 1, top + 1 + rows):
        sheet.put(left, row, "·" * width, "unfilled")
    pens = SOLID_PENS | {"plain": plain_pen, "pending": "muted", "faded": "muted"}
    reached = 0.0
    for segment in column.segments:
        start = round(reached * width)
        reached = min(1, reached + sheet.ease(segment.id, segment.size))
        pen = pens[segment.state]
        _draw_segment(sheet, segment, (left + start, top + 1, round(reached * width) - start, rows), pen)
    note = f"{MARKS[column.state]} {column.note}" if column.state in MARKS else column.note
    sheet.put(left + width + 1, top + 1 + (rows - 1) // 2, cut(note, NOTE_COLUMNS - 1), _get_note_pen(column.state))


def _get_note_pen(state: State) -> str:
    return "strong" if state == "plain" else STATE_PENS[state]


def _draw_segment(sheet: Sheet, segment: Segment, area: tuple[int, int, int, int], pen: str, part_id: str = "") -> None:
    """Draw a segment with an edge on its left, and those of its words that fit."""
    left, top, width, rows = area
    if width < 1:
        return
    words = [segment.label, segment.amount] if rows > 1 else [f"{segment.label} {segment.amount}".strip()]
    first = (rows - len(words)) // 2
    for row in range(rows):
        word = words[row - first] if 0 <= row - first < len(words) else ""
        text = f"▏{word if cell_len(word) < width else ''}"
        if segment.state in FILLINGS:
            text = f"{text} " if word else text
            text += FILLINGS[segment.state] * (width - cell_len(text))
        sheet.put(left, top + row, set_cell_size(text, width), pen, part_id)


def _draw_line(sheet: Sheet, figure: TallyFigure, width: int, rows: range) -> None:
    """Draw the line behind the words, in the colours of what it crosses."""
    line = figure.line
    if not (line.position or line.label or line.note):
        return
    column = min(sheet.width - 1, round(line.position * width))
    label = (" " if ":" in line.note else ": ").join(filter(None, (line.label, line.note)))
    sheet.put(max(0, column - len(label) - 1), rows.start, label, "strong")
    for row in rows:
        if sheet.canvas.rows[row][column] in " ▏╱·":
            is_on_bar = sheet.canvas.rows[row][column] != "·" and sheet.canvas.pens[row][column]
            if is_on_bar:
                sheet.canvas.rows[row][column] = "┃"
            else:
                sheet.put(column, row, "┃", "strong")
