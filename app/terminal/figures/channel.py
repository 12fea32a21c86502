"""Paints a channel: the deposit's bar, the vouchers below it, and the chain."""

from typing import Final

from app.base.glyphs import BLOCK
from app.figures.channel import Channel, Entry
from app.figures.model import Drag
from app.figures.queue import QueueFigure, Row
from app.terminal.figures.ruler import KNOB
from app.terminal.figures.sheet import MARKS, SOLID_PENS, STATE_PENS, Sheet

CHAIN_ROWS: Final = 4
FIXED_ROWS: Final = 3 + CHAIN_ROWS
"""The deposit, the vouchers' heading, the link and the chain."""
AIR_ROWS: Final = 2
"""The edges that make the deposit's bar thick, if there is room."""
MAX_WIDTH: Final = 100
MARGIN: Final = 2
"""The room for the cursor before the bars, and for the link after them."""
WORDS_CELLS: Final = 33
"""The room for the words before the bars."""
BLOCKS_BETWEEN: Final = 3


def count_channel_rows(figure: QueueFigure) -> int:
    """Return the rows of a channel with all its vouchers."""
    return FIXED_ROWS + figure.room


def paint_channel(sheet: Sheet, figure: QueueFigure, channel: Channel) -> None:
    """Draw the parts one below the other. The oldest vouchers are left out where rows are short."""
    width = min(sheet.width, MAX_WIDTH)
    x = (sheet.width - width) // 2
    room = max(1, min(figure.room, sheet.height - FIXED_ROWS))
    air = int(sheet.height >= FIXED_ROWS + room + AIR_ROWS)
    y = max(0, sheet.height - FIXED_ROWS - room - air * AIR_ROWS) // 2
    left = x + MARGIN + WORDS_CELLS
    length = max(1, width - 2 * MARGIN - WORDS_CELLS)
    deposit = max(1, round(length * (figure.limit or 1)))
    sheet.put(x + MARGIN, y + air, channel.heading, "strong")
    _draw_deposit(sheet, channel, (left, y + air, deposit), is_thick=bool(air))
    y += 1 + air * AIR_ROWS
    sheet.put(x + MARGIN, y, figure.box.label, "strong")
    top = y + room + 2
    for line, row in enumerate(figure.inside[:room], y + 1):
        _draw_voucher(sheet, row, (left, line, length), deposit)
    _draw_chain(sheet, channel, (x, top, width))
    for line, row in enumerate(figure.inside[:room], y + 1):
        if row.state in ("holds", "yours", "broken"):
            _draw_link(sheet, channel, (x + width - MARGIN, line), top)


def _draw_deposit(sheet: Sheet, channel: Channel, location: tuple[int, int, int], *, is_thick: bool) -> None:
    x, y, length = location
    border = round(channel.border * length)
    for share, start, cells in ((channel.payee, x, border), (channel.payer, x + border, length - border)):
        label = share.label if len(share.label) + len(KNOB) <= cells else ""
        sheet.put(start, y, label.center(cells), SOLID_PENS[share.state])
        pen = "border" if share.state in ("plain", "pending") else STATE_PENS[share.state]
        for line, edge in ((y - 1, "▄"), (y + 1, "▀")) if is_thick else ():
            sheet.put(start, line, edge * cells, pen)
    drag = sheet.figure.find_control(channel.control)
    if isinstance(drag, Drag):
        sheet.put(x + border - 1, y, KNOB, "cursor" if sheet.cursor == drag.id else "strong", drag.id)
        area = (x - 1, y - is_thick, length + 2, 1 + 2 * is_thick)
        sheet.mark_scale(area, drag.id, lambda column, _: max(0, round((column - x) * drag.most / length)))


def _draw_voucher(sheet: Sheet, row: Row, location: tuple[int, int, int], deposit: int) -> None:
    x, y, length = location
    pen = STATE_PENS[row.state]
    words = "  ".join(filter(None, (row.amount, row.label, row.note)))
    sheet.put(x - WORDS_CELLS, y, words.ljust(WORDS_CELLS), pen, row.id)
    sheet.put(x, y, "·" * (deposit - 1) + "│", "border", row.id)
    cells = round(row.size * length)
    sheet.put(x, y, "▆" * min(cells, deposit) + "░" * (cells - deposit), "muted" if pen == "text" else pen, row.id)
    if sheet.cursor == row.id:
        sheet.put(x - WORDS_CELLS - MARGIN, y, "▸", "cursor", row.id)


def _draw_link(sheet: Sheet, channel: Channel, start: tuple[int, int], chain_top: int) -> None:
    x, y = start
    pen = STATE_PENS[channel.closing.state]
    sheet.put(x - 2, y, "╌╮", pen)
    for line in range(y + 1, chain_top):
        sheet.put(x - 1, line, "╎", pen)
    sheet.put(x - 1, chain_top, "▼", pen)
    sheet.put(x - len(channel.link) - 2, chain_top - 1, channel.link, pen)


def _draw_chain(sheet: Sheet, channel: Channel, location: tuple[int, int, int]) -> None:
    x, y, width = location
    sheet.frame((x, y, width, CHAIN_ROWS), "holds", title=channel.chain)
    cells = max(1, (width - 2 * MARGIN) // 3)
    gap = max(0, width - 2 * MARGIN - 2 * cells)
    _draw_entry(sheet, channel.opening, (x + MARGIN, y + 1, cells))
    blocks = "───".join(BLOCK * BLOCKS_BETWEEN)
    sheet.put(x + MARGIN + cells, y + 1, blocks.center(gap, "─"), "muted")
    sheet.put(x + MARGIN + cells, y + 2, channel.between.center(gap), "muted")
    _draw_entry(sheet, channel.closing, (x + MARGIN + cells + gap, y + 1, cells))


def _draw_entry(sheet: Sheet, entry: Entry, location: tuple[int, int, int]) -> None:
    x, y, cells = location
    title = f"{entry.label} {MARKS.get(entry.state, '')}".strip()
    sheet.put(x, y, title.center(cells), SOLID_PENS[entry.state])
    sheet.put(x, y + 1, ", ".join(entry.lines).center(cells), "text")
