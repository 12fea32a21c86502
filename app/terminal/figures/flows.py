"""Paints flows: holders as boxes from left to right, with arrows between them."""

from collections.abc import Iterable
from itertools import pairwise, permutations
from typing import Final, NamedTuple

from rich.cells import cell_len

from app.base.text import cut, wrap
from app.figures.flows import AMOUNT, GUTTER, Flow, FlowsFigure, Holder, Pile, Slot
from app.figures.model import Drag
from app.terminal.figures.cast import count_cast_rows, paint_cast
from app.terminal.figures.sheet import MARKS, SOLID_PENS, STATE_PENS, Sheet
from app.terminal.figures.spending import SPENDING_ROWS, paint_spending

Cell = tuple[int, int]
Row = list[tuple[str, str]]
"""Texts with their pens."""

LEAST_GAP: Final = 6
WIDEST_GAP: Final = 16
WIDEST_BOX: Final = 36
FLAT_ROWS: Final = 3
"""The height of a box that has its label in its edge, and one row inside."""
USUAL_ROWS: Final = 6
PILE_ROWS: Final = 6
PILED_ROWS: Final = PILE_ROWS + 5
"""The height of boxes with piles. It doesn't depend on their number, which changes during a drag."""
GUTTER_ROWS: Final = 3
SCALE_ROWS: Final = 3
_LINES: Final = {"paid": "━┃", "unpaid": "╌╎", "allowance": "═║"}
_HEADS: Final = {(1, 0): "▶", (-1, 0): "◀", (0, 1): "▼", (0, -1): "▲"}
_CORNERS: Final = {(1, 1): "╭", (-1, 1): "╮", (1, -1): "╰", (-1, -1): "╯"}
"""By the sum of the steps from a corner to its two neighbours."""


class Layout(NamedTuple):
    """The sizes of the boxes, and the room around them."""

    left: int
    top: int
    widths: tuple[int, ...]
    """By rank."""
    height: int
    gap: int
    gutter: int

    def get_area(self, slot: Slot) -> tuple[int, int, int, int]:
        """Return x, y, width and height of a box, or of the gutter below one."""
        x = self.left + sum(self.widths[: slot.rank]) + slot.rank * self.gap
        width = self.widths[slot.rank]
        if slot.lane == GUTTER:
            return x, self.top + self.height, width, self.gutter
        return x, self.top + int(slot.lane) * (self.height + self.gutter), width, self.height

    def find_cell(self, slot: Slot, shift: float) -> Cell:
        """Return the cell at which an arrow crosses a slot."""
        x, y, width, height = self.get_area(slot)
        return x + int((0.5 + shift) * width), y + int((0.5 + shift) * height)

    def is_inside(self, cell: Cell, slot: Slot) -> bool:
        x, y, width, height = self.get_area(slot)
        return x <= cell[0] < x + width and y <= cell[1] < y + height


def count_rows(figure: FlowsFigure, width: int) -> int:  # noqa: ARG001  # flat boxes fit any width
    """Return the rows of the small figure."""
    if figure.cast:
        return count_cast_rows(figure.cast)
    if figure.spending:
        return SPENDING_ROWS
    scale = SCALE_ROWS if figure.find_control(AMOUNT) else 0
    return _count_lanes(figure) * FLAT_ROWS + (GUTTER_ROWS - 1 if _has_gutter(figure) else 0) + scale


def paint(sheet: Sheet, figure: FlowsFigure) -> None:
    """Draw the figure."""
    if figure.cast:
        paint_cast(sheet, figure.cast)
        return
    if figure.spending:
        paint_spending(sheet, figure.spending, figure.holders)
        return
    drag = figure.find_control(AMOUNT)
    layout = _lay_out(figure, sheet.width, sheet.height - (SCALE_ROWS if drag else 0))
    slots = {holder.id: holder.slot for holder in figure.holders}
    paths = {flow: _trace_path(flow, layout, slots[flow.source], slots[flow.target]) for flow in figure.flows}
    paths = {flow: path for flow, path in paths.items() if len(path) > 2}
    for flow, path in paths.items():
        _draw_line(sheet, flow, path)
    for holder in figure.holders:
        _draw_holder(sheet, figure, holder, layout)
    crowded = [{flow.source, flow.target} for flow in paths if flow.shift]
    for flow, path in paths.items():
        is_alone = {flow.source, flow.target} not in crowded
        _draw_label(sheet, flow, path[1:-1], is_roomy=layout.height > FLAT_ROWS and is_alone)
    _draw_travelling_coins(sheet, figure, paths)
    if isinstance(drag, Drag):
        bottom = layout.top + _count_lanes(figure) * layout.height + layout.gutter
        _draw_scale(sheet, drag, min(sheet.height, bottom + SCALE_ROWS + 1) - 1)


def _count_lanes(figure: FlowsFigure) -> int:
    return 1 + any(holder.slot.lane for holder in figure.holders)


def _has_gutter(figure: FlowsFigure) -> bool:
    return _count_lanes(figure) > 1 or any(flow.bends for flow in figure.flows)


def _lay_out(figure: FlowsFigure, width: int, height: int) -> Layout:
    ranks = 1 + max(holder.slot.rank for holder in figure.holders)
    lanes = _count_lanes(figure)
    piled = {holder.slot.rank for holder in figure.holders if holder.piles}
    shares = [2 if rank in piled and ranks > 2 else 1 for rank in range(ranks)]
    words = [cell_len(word) + 1 for flow in figure.flows if not flow.bends for word in (flow.note, flow.label)]
    gap = min(WIDEST_GAP, max(LEAST_GAP + 3 if piled else width // ranks**2 + 2, LEAST_GAP, *words))
    box_width = max(2, min(WIDEST_BOX, (width - gap * (ranks - 1)) // sum(shares)))
    widths = tuple(share * box_width for share in shares)
    gutter = max(0, min(GUTTER_ROWS + height // 12 - 1, height - lanes * FLAT_ROWS)) if _has_gutter(figure) else 0
    wanted = PILED_ROWS if piled else max(2 + len(_list_rows(holder, box_width)) for holder in figure.holders)
    box_height = max(FLAT_ROWS, min(max(USUAL_ROWS, wanted), (height - gutter) // lanes))
    left = (width - sum(widths) - (ranks - 1) * gap) // 2
    top = (height - lanes * box_height - gutter) // 2
    return Layout(left=max(0, left), top=max(0, top), widths=widths, height=box_height, gap=gap, gutter=gutter)


# Holders ---------------------------------------------------------------------------------------------------------


def _count_margin(box_width: int) -> int:
    """Return the cells from a box's edge to its text. A narrow box just fits an address."""
    return 2 if box_width > 16 else 1


def _list_rows(holder: Holder, box_width: int) -> list[Row]:
    """Return what a box says, the most important first."""
    width = max(1, box_width - 2 * _count_margin(box_width))
    pen = "strong" if holder.state == "plain" else STATE_PENS[holder.state]
    rows = [[(line, pen)] for line in wrap(holder.label, width)]
    if holder.balance:
        rows.append(_build_balance(holder, width))
    rows += [[(line, "yours" if holder.is_chosen else "text")] for line in wrap(holder.note, width) if line]
    rows += _list_piles(holder, width) if holder.piles else []
    rows += [[(line, "muted")] for line in wrap(holder.history, width) if line]
    if holder.address and len(holder.address) <= width:
        rows.append([(holder.address, "muted")])
    return rows


def _build_balance(holder: Holder, width: int) -> Row:
    room = width - len(holder.balance)
    change = holder.change if len(holder.change) < room else ""
    named = f" {holder.unit}" if cell_len(holder.unit) + len(change) + bool(change) < room else ""
    pen = "strong" if holder.state == "plain" else STATE_PENS[holder.state]
    return [(holder.balance, "strong"), (named, "muted"), (change.rjust(room - cell_len(named)), pen)]


def _list_piles(holder: Holder, width: int) -> list[Row]:
    """Return a holder's piles with their amounts in up to two bands, or else as dots."""
    size = max(len(pile.label) for pile in holder.piles) + 2
    per_band = (width + 1) // (size + 1)
    if len(holder.piles) <= 2 * per_band:
        return [*_build_band(holder.piles[:per_band], size), *_build_band(holder.piles[per_band:], size)]
    per_row = max(1, width // 2)
    return [[], *(_build_dots(holder.piles[row * per_row :][:per_row], 2) for row in range(PILE_ROWS - 1))]


def _build_band(piles: Iterable[Pile], size: int) -> list[Row]:
    """Return three rows of piles side by side. Those that have gone leave an outline."""
    band: list[Row] = [[], [], []]
    for label, state in piles:
        pen = STATE_PENS[state]
        spans = [("▄" * size, pen), (label.center(size), SOLID_PENS[state]), ("▀" * size, pen)]
        if state == "faded":
            spans = [(f"{left}{fill * (size - 2)}{right}", "border") for left, fill, right in ("╭╌╮", "╎ ╎", "╰╌╯")]
        for row, span in zip(band, spans, strict=True):
            row += [span, (" ", "text")]
    return band


def _build_dots(piles: Iterable[Pile], spacing: int) -> Row:
    return [(("◌" if state == "faded" else "●").ljust(spacing), STATE_PENS[state]) for _, state in piles]


def _draw_holder(sheet: Sheet, figure: FlowsFigure, holder: Holder, layout: Layout) -> None:
    x, y, width, height = area = layout.get_area(holder.slot)
    margin = _count_margin(width)
    inner = max(1, width - 2 * margin)
    title = ""
    rows = _list_rows(holder, width)
    if height == FLAT_ROWS:
        title = cut(holder.label, max(1, width - 6))
        rows = [_build_flat_row(holder, inner, max(len(other.piles) for other in figure.holders))]
    sheet.frame(area, holder.state, title=title, part_id=holder.id)
    if holder.state in MARKS:
        sheet.put(x + width - 2, y, MARKS[holder.state], STATE_PENS[holder.state], holder.id)
    if holder.is_chosen:
        sheet.put(x + 2, y + height - 1, " chosen ", "solid-yours", holder.id)
    for row_y, row in enumerate(rows[: height - 2], y + 1):
        column = x + margin
        for text, pen in row:
            column = sheet.put(column, row_y, cut(text, max(0, x + margin + inner - column)), pen, holder.id)


def _build_flat_row(holder: Holder, width: int, most_piles: int) -> Row:
    if not holder.piles:
        return _build_balance(holder, width) if holder.balance else [(holder.note, "text")]
    balance = f"{holder.balance:>4} "
    spacing = 2 if 2 * most_piles <= width - len(balance) else 1
    return [(balance, "strong"), *_build_dots(holder.piles, spacing)]


# Arrows ----------------------------------------------------------------------------------------------------------


def _trace_path(flow: Flow, layout: Layout, source: Slot, target: Slot) -> list[Cell]:
    """Return an arrow's cells, from the edge of one box to the edge of the other."""
    corners = [layout.find_cell(slot, flow.shift) for slot in (source, *flow.bends, target)]
    path = corners[:1]
    for corner in corners[1:]:
        while path[-1] != corner:
            right, down = _get_step(path[-1], corner)
            path.append((path[-1][0] + right, path[-1][1] + down))
    first = sum(layout.is_inside(cell, source) for cell in path) - 1
    last = len(path) - sum(layout.is_inside(cell, target) for cell in path)
    return path[max(0, first) : last + 1]


def _get_step(start: Cell, end: Cell) -> Cell:
    return (end[0] > start[0]) - (end[0] < start[0]), (end[1] > start[1]) - (end[1] < start[1])


def _draw_line(sheet: Sheet, flow: Flow, path: list[Cell]) -> None:
    pen = STATE_PENS[flow.state]
    for before, cell, after in zip(path, path[1:], path[2:], strict=False):
        arms = (before[0] + after[0] - 2 * cell[0], before[1] + after[1] - 2 * cell[1])
        sheet.put(*cell, _CORNERS.get(arms, _LINES[flow.shape][before[0] == after[0]]), pen)
    sheet.put(*path[-2], _HEADS.get(_get_step(path[-2], path[-1]), " "), pen)


def _draw_label(sheet: Sheet, flow: Flow, cells: list[Cell], *, is_roomy: bool) -> None:
    """Write the amount on an arrow's level stretch, and the note above it. An upright arrow has both in one row."""
    pen = STATE_PENS[flow.state]
    shaft = cells[:-1] or cells
    level = [cell for cell, after in pairwise(cells) if cell[1] == after[1]]
    x, y = (level or shaft)[len(level or shaft) // 2]
    is_broad = flow.shape == "paid" and bool(level) and not flow.bends
    label = " ".join(
        filter(None, (MARKS["broken"] if flow.shape != "paid" and flow.state == "broken" else "", flow.label))
    )
    if is_broad:
        x = min(cell[0] for cell in shaft)
        sheet.put(x, y, flow.label.center(len(shaft)), SOLID_PENS[flow.state])
        for row, edge in ((y - 1, "▄"), (y + 1, "▀")) if is_roomy else ():
            sheet.put(x, row, edge * len(shaft), pen)
    elif level and not flow.bends:
        sheet.put(x - len(label) // 2, y, label, pen)
    else:
        text = f" {' '.join(filter(None, (flow.note, label)))} "
        sheet.put(x - cell_len(text) // 2, y, text, SOLID_PENS[flow.state] if flow.shape == "paid" else pen)
        return
    middle = (cells[0][0] + cells[-1][0] + 1) // 2
    sheet.put(middle - len(flow.note) // 2, y - 1 - (is_broad and is_roomy), flow.note, pen)


def _draw_travelling_coins(sheet: Sheet, figure: FlowsFigure, paths: dict[Flow, list[Cell]]) -> None:
    paid = {(flow.source, flow.target): flow for flow in paths if flow.payments}
    # Pairs without an arrow are eased too, so that their first payment has somewhere to start from.
    for pair in permutations((holder.id for holder in figure.holders), 2):
        flow = paid.get((pair[0], pair[1]))
        way = sheet.ease(" pays ".join(pair), flow.payments if flow else 0) % 1
        if flow and way:
            sheet.put(*paths[flow][int(way * len(paths[flow]))], "●", "yours")


def _draw_scale(sheet: Sheet, drag: Drag, y: int) -> None:
    least, most = ("", "") if drag.stops else (str(drag.least), str(drag.most))
    left = len(least) + 3
    length = max(2, sheet.width - left - len(most) - 3)
    span = max(1, drag.most - drag.least)
    knob = left + round((drag.value - drag.least) / span * (length - 1))
    sheet.put(1, y, least, "muted")
    sheet.put(left, y, "─" * length, "border")
    sheet.put(left, y, "━" * (knob - left), "fill")
    sheet.put(left + length + 2, y, most, "muted")
    sheet.put(knob - 1, y, "◂●▸", "cursor" if sheet.cursor == drag.id else "yours")
    sheet.put(
        max(0, min(knob - cell_len(drag.text) // 2, sheet.width - cell_len(drag.text))), y - 1, drag.text, "yours"
    )
    sheet.mark_scale(
        (left, y - 1, length, 2), drag.id, lambda x, _: drag.least + round((x - left) / (length - 1) * span)
    )
