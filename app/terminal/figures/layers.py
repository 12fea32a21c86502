"""Paints layers of cards with the lines between them. Cards are filled rows at first, and boxes if there is room."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import accumulate
from typing import Final

from rich.cells import cell_len

from app.base.text import cut, fit, wrap
from app.figures.layers import Card, Layer, Layers, Link
from app.figures.model import Drag, State
from app.terminal.figures import icons
from app.terminal.figures.ruler import KNOB
from app.terminal.figures.sheet import MARKS, SOLID_PENS, STATE_PENS, Sheet

WIDEST: Final = 100
MARGIN: Final = 2
"""The room for the frame, on either side."""
EDGE_ROWS: Final = 2
WIDE_BOX: Final = 22
PORT: Final = 2
"""How far from a card's middle a slanting link begins, so that it stays apart from one to the other side."""
HALL: Final = ("▄███▄", "█▒▒▒█")
CLOSED_HALL: Final = ("╭╌╌╌╮", "╎off╎")
SACK_CELLS: Final = 13
SACK_NECK: Final = "><"
DOTS: Final[dict[State, str]] = {"pending": "◌", "faded": "○"}
ENDS: Final = {"line": "│", "arrow": "▼", "blocked": "┴"}
LIT_ENDS: Final = ENDS | {"line": "┃", "blocked": "┻"}
JOINTS: Final = {"ud": "│┃", "lr": "─━", "ur": "╰┗", "ul": "╯┛", "dr": "╭┏", "dl": "╮┓"} | {
    "udr": "├┣",
    "udl": "┤┫",
    "ulr": "┴┻",
    "dlr": "┬┳",
    "udlr": "┼╋",
}
"""The thin and the heavy glyph for the directions in which lines leave a cell: up, down, left and right."""
LIT: Final = ("yours", "holds", "broken")


@dataclass
class Band:
    """A layer, and the room that it gets."""

    layer: Layer
    width: int
    """Of the drawing, without its margins."""
    gap: int
    """The rows of the links above it."""
    is_boxed: bool = False
    has_icons: bool = False

    def count_cells(self, card: Card) -> int:
        """Return the width of a card, without the cell that keeps it from the next."""
        cells = max(1, round(card.end * self.width) - round(card.start * self.width) - 1)
        return min(cells, SACK_CELLS) if card.shape == "sack" else cells

    def find_words(self, card: Card) -> tuple[int, int]:
        """Return how far its icon moves the words of a card: to the right in a wide box, and otherwise down."""
        if not (self.has_icons and card.icon):
            return 0, 0
        return (icons.WIDTH + 2, 0) if self.count_cells(card) >= WIDE_BOX else (0, icons.HEIGHT)

    def list_lines(self, card: Card) -> list[str]:
        """Return the words of a card. A box with more than a name has that in its edge."""
        room = max(1, self.count_cells(card) - 2 - self.find_words(card)[0])
        amount = " ".join(filter(None, (card.value, "".join(DOTS.get(dot, "●") for dot in card.dots))))
        details = [text for text in (amount, card.note) if text]
        texts = details if self.is_boxed and (details or self.has_icons) else [_name(card), *details]
        joined = " · ".join(texts)
        if cell_len(joined) <= room and len(self.layer.cards) == 1:
            return [joined]
        return [line for text in texts for line in wrap(text, room)]

    def count_card_rows(self, figure_drags: set[str]) -> int:
        """Return the height of its cards."""
        cards = self.layer.cards
        if cards[0].shape == "hall":
            return len(HALL)
        words = max(self.find_words(card)[1] + len(self.list_lines(card)) for card in cards)
        lines = max(words, icons.HEIGHT * self.has_icons)
        has_scale = any(card.shape == "bar" or card.id in figure_drags for card in cards)
        return lines + has_scale + EDGE_ROWS * self.is_boxed


def _name(card: Card) -> str:
    mark = "●" if card.state == "yours" and card.shape != "bar" else MARKS.get(card.state, "")
    return f"{mark} {card.label}".strip()


def _list_bands(layers: Layers, width: int) -> list[Band]:
    inner = max(1, min(width, WIDEST) - 2 * MARGIN)
    return [Band(layer, inner, int(any(link.ending != "none" for link in layer.links))) for layer in layers.rows]


def _count_rows(layers: Layers, bands: Sequence[Band], drags: set[str]) -> int:
    edges = EDGE_ROWS * bool(layers.frame) + bool(layers.heading) + bool(layers.footing)
    return edges + sum(band.gap + band.count_card_rows(drags) for band in bands)


def count_layer_rows(layers: Layers, width: int) -> int:
    """Return the rows that the drawing takes without boxes and handles."""
    return _count_rows(layers, _list_bands(layers, width), set())


def _lay_out(sheet: Sheet, layers: Layers, drags: set[str]) -> list[Band]:
    """Spend the spare rows: on boxes, first for the layers with most to say, then on icons and on longer links."""
    bands = _list_bands(layers, sheet.width)
    boxable = (band for band in bands if band.layer.cards[0].shape in ("box", "sack"))
    for band in sorted(boxable, key=lambda band: -band.count_card_rows(drags)):
        band.is_boxed = True
        band.is_boxed = _count_rows(layers, bands, drags) <= sheet.height
    for band in (band for band in reversed(bands) if band.is_boxed and band.layer.cards[0].icon):
        band.has_icons = True
        band.has_icons = _count_rows(layers, bands, drags) <= sheet.height
    for band in sorted(bands, key=lambda band: not any(link.label for link in band.layer.links)) * 2:
        band.gap += band.gap > 0 and _count_rows(layers, bands, drags) < sheet.height
    return bands


def paint_layers(sheet: Sheet, layers: Layers) -> None:
    """Draw the layers in the middle of a sheet."""
    drags = {control.id for control in sheet.figure.controls if isinstance(control, Drag)}
    bands = _lay_out(sheet, layers, drags)
    width = bands[0].width
    left = (sheet.width - width) // 2
    y = max(0, (sheet.height - _count_rows(layers, bands, drags)) // 2)
    sheet.put(left, y, layers.heading, "muted")
    y += bool(layers.heading)
    frame = layers.frame
    spans = []
    for depth, band in enumerate(bands):
        top = y + band.gap + bool(frame and depth == frame.first)
        rows = band.count_card_rows(drags)
        spans.append((y, top, rows))
        y = top + rows + bool(frame and depth == frame.last)
    sheet.put(left, y, layers.footing, "muted")
    if frame:
        top = spans[frame.first][1] - 1
        height = sum(spans[frame.last][1:]) + 1 - top
        sheet.frame((left - MARGIN, top, width + 2 * MARGIN, height), frame.state, title=frame.label)
    for band, (gap_y, top, rows) in zip(bands, spans, strict=True):
        _draw_links(sheet, band, left, gap_y)
        for card in band.layer.cards:
            cells = band.count_cells(card)
            _draw_card(sheet, band, card, (left + round(card.middle * width - (cells + 1) / 2), top, cells, rows))


def _draw_card(sheet: Sheet, band: Band, card: Card, area: tuple[int, int, int, int]) -> None:
    x, y, width, rows = area
    lines = band.list_lines(card)
    if card.shape == "hall":
        for row, text in enumerate(CLOSED_HALL if card.state == "faded" else HALL, y):
            shown = text.replace("█", "░") if card.state == "pending" else text
            sheet.put(x, row, fit(shown, width, "center"), STATE_PENS[card.state])
    elif card.shape == "bar":
        for row, line in enumerate(lines, y + 1):
            sheet.put(x, row, fit(line, width, "center"), "strong")
        _draw_bar(sheet, card, (x, y, width))
    elif band.is_boxed:
        _draw_box(sheet, band, card, area)
        _draw_handle(sheet, card, (x + 2, y + rows - 2, width - 4))
    else:
        _draw_chip(sheet, card, lines, area)
        _draw_handle(sheet, card, (x + 1, y + rows - 1, width - 2))


def _draw_box(sheet: Sheet, band: Band, card: Card, area: tuple[int, int, int, int]) -> None:
    x, y, width, rows = area
    pen = STATE_PENS[card.state]
    sheet.frame(area, card.state, part_id=card.id)
    neck = SACK_NECK if card.shape == "sack" else ""
    title = _name(card) if card.value or card.note or band.has_icons else neck
    if title:
        title_pen = "strong" if card.state == "plain" else pen
        _put_centred(sheet, (x + width // 2, y), f" {cut(title, max(1, width - 4))} ", title_pen, card.id)
    right, down = band.find_words(card)
    if band.has_icons and card.icon:
        left = x + 2 if right else x + (width - icons.WIDTH) // 2
        icons.paint_icon(sheet, left, y + 1, card.icon, pen, part_id=card.id)
    for row, line in enumerate(band.list_lines(card), y + 1 + down):
        sheet.put(x + 1 + right, row, fit(line, max(1, width - 2 - right), "center"), pen, card.id)
    if card.id == sheet.cursor:  # ASCII has no heavy lines
        sheet.put(x, y + 1, "▸", "cursor", card.id)
    if card.badge:
        _put_centred(sheet, (x + width // 2, y + rows - 1), f" {card.badge} ", "solid-yours", card.id)


def _draw_chip(sheet: Sheet, card: Card, lines: list[str], area: tuple[int, int, int, int]) -> None:
    x, y, width, rows = area
    for row, line in enumerate([*lines, *[""] * rows][:rows], y):
        sheet.put(x, row, fit(line, width, "center"), SOLID_PENS[card.state], card.id)
    if card.id == sheet.cursor:
        sheet.put(x, y, "▸", "cursor", card.id)
        sheet.put(x + width - 1, y, "◂", "cursor", card.id)


def _draw_bar(sheet: Sheet, card: Card, row: tuple[int, int, int]) -> None:
    x, y, width = row
    sheet.put(x, y, "·" * width, "border")
    shares = accumulate(stretch.share for stretch in card.stretches)
    start = x
    for stretch, share in zip(card.stretches, shares, strict=True):
        cells = x + round(sheet.ease(stretch.id, share) * width) - start
        label = stretch.label if cell_len(stretch.label) <= cells else ""
        filling = "░" if stretch.state in ("pending", "faded") else " "
        start = sheet.put(start, y, label.center(cells, filling), SOLID_PENS[stretch.state])
    _draw_knob(sheet, card, row)


def _draw_handle(sheet: Sheet, card: Card, row: tuple[int, int, int]) -> None:
    x, y, width = row
    if isinstance(sheet.figure.find_control(card.id), Drag):
        sheet.put(x, y, "─" * width, "border")
        _draw_knob(sheet, card, row)


def _draw_knob(sheet: Sheet, card: Card, row: tuple[int, int, int]) -> None:
    x, y, width = row
    drag = sheet.figure.find_control(card.id)
    if not isinstance(drag, Drag):
        return
    steps = max(1, drag.most - drag.least)
    span = max(1, width - 1)
    column = x + round((drag.value - drag.least) * span / steps)
    _put_centred(sheet, (column, y), KNOB, "cursor" if sheet.cursor == card.id else "yours", card.id)
    sheet.mark_scale((x, y, width, 1), card.id, lambda at, _: drag.least + round((at - x) * steps / span))


def _put_centred(sheet: Sheet, cell: tuple[int, int], text: str, pen: str, part_id: str = "") -> None:
    sheet.put(cell[0] - cell_len(text) // 2, cell[1], text, pen, part_id)


def _get_pen(state: State) -> str:
    return STATE_PENS[state] if state in LIT else "muted"


def _draw_links(sheet: Sheet, band: Band, left: int, y: int) -> None:
    """Draw the links to a layer. Where lines share a cell, a lit one is drawn alone, so that it can be followed."""
    cells = defaultdict[tuple[int, int], dict[State, str]](dict)
    heads = dict[tuple[int, int], Link]()
    for link in (link for link in band.layer.links if link.ending != "none"):
        top, bottom = (left + int(share * band.width - 0.5) for share in (link.top, link.bottom))
        if top == bottom and (link.label or link.ending != "line"):
            _draw_straight(sheet, link, (top, y), band.gap)
            continue
        for (column, row), directions in _iter_cells(top, bottom, band.gap):
            cell = cells[column, y + row]
            cell[link.state] = cell.get(link.state, "") + directions
        end = column, y + row
        if link.ending != "line" and (end not in heads or link.state in LIT):
            heads[end] = link
    for (column, row), by_state in cells.items():
        state = max(by_state, key=LIT.__contains__)
        joint = JOINTS["".join(direction for direction in "udlr" if direction in by_state[state])]
        sheet.put(column, row, joint[state in LIT], _get_pen(state))
    for (column, row), link in heads.items():
        ends = LIT_ENDS if link.state in LIT else ENDS
        sheet.put(column, row, ends[link.ending], _get_pen(link.state))


def _iter_cells(top: int, bottom: int, rows: int) -> Iterator[tuple[tuple[int, int], str]]:
    """Yield the cells of a line between two columns, each with the directions in which the line leaves it."""
    if top == bottom:
        yield from (((top, row), "ud") for row in range(rows))
        return
    step, ahead, behind = (1, "r", "l") if top < bottom else (-1, "l", "r")
    port = step * PORT if abs(bottom - top) > 2 * PORT else 0
    start = top + port
    end = bottom - port
    bend = rows // 2
    yield from (((start, row), "ud") for row in range(bend))
    yield (start, bend), f"u{ahead}"
    yield from (((column, bend), "lr") for column in range(start + step, end, step))
    yield (end, bend), f"d{behind}"
    yield from (((end, row), "ud") for row in range(bend + 1, rows))


def _draw_straight(sheet: Sheet, link: Link, cell: tuple[int, int], rows: int) -> None:
    """Draw a link that its label interrupts. In a single row, the label follows its end."""
    x, y = cell
    ends = LIT_ENDS if link.state in LIT else ENDS
    line = ends["line"]
    texts = [*[line] * (rows - 2), link.label or line, ends[link.ending]]
    if rows == 1:
        texts = [f"{ends[link.ending]} {link.label}".strip()]
    for row, text in enumerate(texts, y):
        _put_centred(sheet, (x, row), text, _get_pen(link.state))
