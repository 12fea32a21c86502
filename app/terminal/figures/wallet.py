"""A wallet in a terminal: its card, a message, and below them the replies and rows, or the sheet."""

from collections.abc import Sequence
from itertools import accumulate
from typing import Final

from rich.cells import cell_len

from app.base.formatting import format_count
from app.base.text import cut, fit, wrap
from app.figures.model import Part
from app.figures.wallet import AMOUNT, AddressLine, Asset, Caution, Entry, Message, Review, Row, WalletFigure
from app.terminal.figures.cheque import paint_cheque
from app.terminal.figures.keyring import paint_keyring
from app.terminal.figures.sheet import MARKS, Sheet
from app.terminal.figures.wallet_bars import draw_bar, draw_scale, paint_charted_rows

MAX_WIDTH: Final = 96
PADDING: Final = 2
"""From the edge of a box to its text."""
GAP: Final = 3
SMALL_CARD_ROWS: Final = 3
LARGE_CARD_ROWS: Final = 5
LABEL_CELLS: Final = 10
PARTY_CELLS: Final = 15
AMOUNT_CELLS: Final = 13
STATUS_CELLS: Final = 13
TIGHT_CELLS: Final = 60
WIDE_CELLS: Final = 92
VERY_WIDE_CELLS: Final = 132
DIGITS: Final = (
    "┏━┓╺┓ ╺━┓╺━┓╻ ╻┏━╸┏━╸╺━┓┏━┓┏━┓",
    "┃ ┃ ┃ ┏━┛ ━┫┗━┫┗━┓┣━┓  ┃┣━┫┗━┫",
    "┗━┛╺┻╸┗━╸╺━┛  ╹╺━┛┗━┛  ╹┗━┛╺━┛",
)
DIGIT_CELLS: Final = 3
VOID: Final = ("broken", "faded")
NOTE_PENS: Final = {"pending": "pending", "broken": "bad"}
Line = list[tuple[str, str]]
"""Texts with their pens."""


def count_rows(figure: WalletFigure, width: int) -> int:  # noqa: ARG001  # every painter takes them
    """Return the rows of the card, which is all that a small wallet shows."""
    return SMALL_CARD_ROWS


def paint(sheet: Sheet, figure: WalletFigure) -> None:
    """Draw whichever form the wallet has."""
    width = min(sheet.width, MAX_WIDTH)
    x = (sheet.width - width) // 2
    if figure.cheque:
        paint_cheque(sheet, figure.cheque, x, width)
    elif figure.keyring:
        paint_keyring(sheet, figure.keyring, x)
    elif any(row.bars for row in figure.rows):
        paint_charted_rows(sheet, figure.rows, x, width)
    else:
        _paint_account(sheet, figure, x, width)


def _paint_account(sheet: Sheet, figure: WalletFigure, x: int, width: int) -> None:
    """Draw the parts one below the other. Large digits and space between the parts come only if all else fits."""
    inner = width - 2 * PADDING
    message = _write_message(figure.message, inner) if figure.message else []
    review = _write_review(figure, figure.review, inner) if figure.review else []
    replies = [] if review else _arrange_replies(figure.replies, width)
    listed = max(1, len(figure.rows)) + 2 if figure.heading and not review else 0
    heights = [len(message) and len(message) + 2, len(replies), listed, len(review) and len(review) + 2]
    spare = sheet.height - sum(heights)
    is_large = spare >= LARGE_CARD_ROWS and count_large(figure.assets, inner) == len(figure.assets)
    y = LARGE_CARD_ROWS if is_large else SMALL_CARD_ROWS
    if spare < SMALL_CARD_ROWS and sheet.height > LARGE_CARD_ROWS:  # the message may be needed, so the card gives way
        y = 0
    gaps = [int(spare - y > rank) for rank in range(3)]  # above the rows, the replies, and the message
    if y:
        _draw_card(sheet, figure, (x, 0, width, y))
    if sheet.height <= LARGE_CARD_ROWS:
        return
    if figure.message:
        y = _draw_box(sheet, (x, y + gaps[2], width), figure.message, message)
    if replies:
        y = _draw_replies(sheet, x, y + gaps[1], replies)
    if listed:
        _draw_rows(sheet, figure, (x, y + gaps[0], width, listed))
    lowered = sheet.ease("sheet", 0 if review else 1)
    if figure.review:
        top = max(0, sheet.height - len(review) - 2)  # next to its buttons
        _draw_review(sheet, (x, top + round(lowered * (sheet.height - top)), width), figure.review, review)


def _put_line(sheet: Sheet, x: int, y: int, line: Line) -> None:
    for text, pen in line:
        x = sheet.put(x, y, text, pen)


def _draw_box(sheet: Sheet, location: tuple[int, int, int], part: Part, lines: list[Line]) -> int:
    """Draw lines in a frame at x, y and width. Return the row below it."""
    x, y, width = location
    sheet.frame((x, y, width, len(lines) + 2), part.state, title=part.label)
    for row, line in enumerate(lines, y + 1):
        _put_line(sheet, x + PADDING, row, line)
    return y + len(lines) + 2


# The card ------------------------------------------------------------------------------------------------------------


def count_large(assets: Sequence[Asset], width: int) -> int:
    """Return how many of the first assets fit side by side in large digits."""
    return sum(end <= width + GAP for end in accumulate(map(_measure_large, assets)))


def _measure_large(asset: Asset) -> int:
    return len(_enlarge(asset.whole, 0)) + max(len(asset.change), cell_len(f"{asset.fraction} {asset.label}")) + 1 + GAP


def _enlarge(number: str, row: int) -> str:
    starts = (DIGIT_CELLS * int(digit) if digit != " " else None for digit in number)
    return "".join(" " if start is None else DIGITS[row][start : start + DIGIT_CELLS] for start in starts)


def _draw_card(sheet: Sheet, figure: WalletFigure, area: tuple[int, int, int, int]) -> None:
    x, y, _, height = area
    sheet.frame(area, "plain", title=figure.title)
    paint_assets(sheet, figure.assets, x + PADDING, y + 1, is_large=height == LARGE_CARD_ROWS)


def paint_assets(sheet: Sheet, assets: Sequence[Asset], x: int, y: int, *, is_large: bool) -> None:
    """Draw balances side by side."""
    for asset in assets:
        whole = _count(sheet, asset)
        pen = "good" if asset.change.startswith("+") else "warning"
        if is_large:
            for row in range(len(DIGITS)):
                end = sheet.put(x, y + row, _enlarge(whole, row), "yours")
            sheet.put(end + 1, y, asset.change, pen)
            _put_line(sheet, end, y + len(DIGITS) - 1, [(asset.fraction, "muted"), (f" {asset.label}", "strong")])
            x += _measure_large(asset)
        else:
            line = [
                (whole, "yours"),
                (asset.fraction, "muted"),
                (f" {asset.label}", "strong"),
                (f" {asset.change}", pen),
            ]
            _put_line(sheet, x, y, line)
            x += sum(cell_len(text) for text, _ in line) + GAP


def _count(sheet: Sheet, asset: Asset) -> str:
    """Return the whole number that a balance shows on its way to a new one."""
    target = float(asset.whole.replace(" ", ""))
    shown = sheet.ease(asset.id, target)
    return asset.whole if shown == target else format_count(max(0, round(shown)))


# The message and the rows --------------------------------------------------------------------------------------------


def _write_message(message: Message, width: int) -> list[Line]:
    lines: list[Line] = [[(text, "text")] for text in wrap(message.text, width)]
    return [*lines, [(message.address, "accent")]] if message.address else lines


def _arrange_replies(replies: tuple[Part, ...], width: int) -> list[list[Part]]:
    """Return the replies side by side if they fit, and otherwise each in a row of its own."""
    if sum(cell_len(reply.label) + 2 + GAP for reply in replies) <= width:
        return [[*replies]] if replies else []
    return [[reply] for reply in replies]


def _draw_replies(sheet: Sheet, left: int, y: int, lines: list[list[Part]]) -> int:
    for row, replies in enumerate(lines, y):
        x = left + 1
        for reply in replies:
            mark = "● " if reply.state == "yours" else ""
            x = sheet.chip(x, row, mark + reply.label, reply.state, reply.id) + 1
    return y + len(lines)


def _draw_rows(sheet: Sheet, figure: WalletFigure, area: tuple[int, int, int, int]) -> None:
    x, y, width, _ = area
    sheet.frame(area, "plain", title=figure.heading)
    if not figure.rows:
        sheet.put(x + PADDING, y + 1, "Nothing so far", "muted")
    for index, row in enumerate(figure.rows):
        top = y + 1 + round(sheet.ease(row.id, index))
        paint_row(sheet, row, (x + PADDING, top, width - 2 * PADDING))


def paint_row(sheet: Sheet, row: Row, location: tuple[int, int, int]) -> None:
    """Draw a row at x, y and width."""
    x, y, width = location
    end = x + width - (len(row.verb) + 2 if row.verb else 0)
    sheet.put(x, y, " " * width, "text", row.id)
    party_cells = PARTY_CELLS
    amount_cells = AMOUNT_CELLS if row.label else LABEL_CELLS
    note = f"{MARKS.get(row.state, '')} {row.note}".strip()
    if isinstance(row, Entry):
        x = sheet.put(x, y, row.status.text.ljust(STATUS_CELLS), row.status.tone)
        party_cells, amount_cells = measure_entry(width)
        note = row.note  # its status has the mark
    party, pen = (f"● {row.party}", "yours") if row.state == "yours" else (row.party, "strong")
    x = sheet.put(x, y, fit(party, party_cells) + " ", pen if row.is_named else "accent", row.id)
    if row.label:
        x = sheet.put(x, y, row.label.ljust(LABEL_CELLS - 1), "text", row.id)
    if row.what:
        pen = "good" if row.what.startswith("+") else "strong"
        x = sheet.put(x, y, row.what.rjust(amount_cells), "muted" if row.state in VOID else pen, row.id)
    x = sheet.put(x + GAP, y, cut(note, end - x - GAP), NOTE_PENS.get(row.state, "muted"), row.id)
    if isinstance(row, Entry) and x + GAP + len(row.aside) <= end:
        sheet.put(end - len(row.aside), y, row.aside, "muted")
    if row.verb:
        sheet.chip(end, y, row.verb, "yours" if row.state == "yours" else "plain", row.id)


def measure_entry(width: int) -> tuple[int, int]:
    """Return the cells of an entry's party and amount."""
    if width < TIGHT_CELLS:
        return 8, 9
    if width < WIDE_CELLS:
        return PARTY_CELLS, 11
    return 18 if width < VERY_WIDE_CELLS else 26, AMOUNT_CELLS + 1


# The sheet -----------------------------------------------------------------------------------------------------------


def _write_review(figure: WalletFigure, review: Review, width: int) -> list[Line]:
    """Return the lines of the sheet. The last ones are left empty for its bars and a scale."""
    lines: list[Line] = [[(text, "strong")] for effect in review.effects for text in wrap(effect, width)]
    if review.balance:
        lines.append([(review.balance, "muted")])
    lines += _write_warnings(review.warnings[:1], width)
    label_cells = max([LABEL_CELLS, *(cell_len(address.label) + 1 for address in review.addresses)])
    lines += (
        _write_address(address, label_cells, is_first=index == 0) for index, address in enumerate(review.addresses)
    )
    lines += _write_warnings(review.warnings[1:], width)
    lines += ([] for _ in review.bars)
    return [*lines, []] if figure.find_control(AMOUNT) else lines


def _write_warnings(warnings: tuple[Caution, ...], width: int) -> list[Line]:
    return [
        [(text, "warning" if warning.is_serious else "text")]
        for warning in warnings
        for text in wrap(warning.text, width, initial_indent="▲ ", subsequent_indent="  ")
    ]


def _write_address(address: AddressLine, label_cells: int, *, is_first: bool) -> Line:
    line = [(f"  {fit(address.label, label_cells)}", "muted"), (address.start, "accent")]
    if address.difference:
        line += [(f"[{address.difference}]", "bad" if is_first else "strong"), (address.end, "accent")]
    return line


def _draw_review(sheet: Sheet, location: tuple[int, int, int], review: Review, lines: list[Line]) -> None:
    x, _, width = location
    bottom = _draw_box(sheet, location, Part("sheet", review.title, "yours"), lines)
    for row, bar in enumerate(review.bars, bottom - 2 - len(review.bars)):
        draw_bar(sheet, bar, (x + PADDING, row, width - 2 * PADDING))
    draw_scale(sheet, (x + PADDING, bottom - 2, width - 2 * PADDING))
