"""The figure ``tree`` in a terminal. A path is marked ● and its siblings ■, so that neither depends on colour."""

from collections.abc import Sequence
from functools import partial
from itertools import pairwise, takewhile
from typing import Final

from rich.cells import cell_len

from app.base.text import clean, cut, fit
from app.figures.model import Type
from app.figures.tree import Node, Tray, TreeFigure
from app.terminal.figures import ruler
from app.terminal.figures.layers import count_layer_rows, paint_layers
from app.terminal.figures.sheet import MARKS, SOLID_PENS, STATE_PENS, Sheet

BOX_ROWS: Final = 4
"""A node that climbs is a box, or else its label above its value, or else one of them."""
CARD_ROWS: Final = 3
"""A key is a box, or else a line."""
NODE_CELLS: Final = 12
CARD_CELLS: Final = 90
LABEL_CELLS: Final = 17
ARROW_INDENT: Final = 3
WORDS_IN_A_ROW: Final = 6
WORD_CELLS: Final = 9


def count_rows(figure: TreeFigure, width: int) -> int:
    """Return the rows that it takes with the flattest nodes."""
    return count_layer_rows(figure.layers, width) if figure.layers else _count_rows(figure, 1)


def _count_rows(figure: TreeFigure, node_rows: int) -> int:
    if figure.climbs:
        nodes = node_rows * len(figure.levels)
    else:
        nodes = sum(_count_level_rows(level, node_rows) for level in figure.levels)
    has_notes = figure.climbs and any(node.note for node in figure.levels[-1])
    extras = has_notes + bool(figure.header) + bool(figure.tray) + ruler.ROWS * bool(figure.ruler)
    return nodes + len(figure.levels) - 1 + extras


def _count_level_rows(level: Sequence[Node], node_rows: int) -> int:
    if len(level) > 1:
        return CARD_ROWS + any(node.note for node in level)
    return node_rows + max(0, len(level[0].words) - 1) // WORDS_IN_A_ROW


def paint(sheet: Sheet, figure: TreeFigure) -> None:
    """Draw the figure with the tallest nodes that fit."""
    if figure.layers:
        paint_layers(sheet, figure.layers)
        return
    sizes = (BOX_ROWS, 2) if figure.climbs else (CARD_ROWS,)
    has_labels = any(node.label for node in figure.levels[0])
    node_rows = next((rows for rows in sizes if has_labels and _count_rows(figure, rows) <= sheet.height), 1)
    spare = sheet.height - _count_rows(figure, node_rows)
    gaps = bool(figure.header) + bool(figure.tray)
    gap = int(spare >= gaps)
    margin = (spare - gap * gaps) // 2 if has_labels else 0
    stacked = min(max(0, -spare), _count_straight_links(figure.levels)) if figure.climbs else 0
    y = min(spare + stacked, max(0, margin))  # a tree that is still too tall loses its top
    if figure.header:
        _draw_header(sheet, figure.header, y)
        y += 1 + gap
    draw = partial(_draw_climbing, stacked=stacked) if figure.climbs else _draw_descending
    y = draw(sheet, figure.levels, y, node_rows)
    if figure.tray:
        _draw_tray(sheet, figure.tray, y + gap)
    if figure.ruler:
        ruler.paint_ruler(sheet, figure.ruler, sheet.height - ruler.ROWS)


def _get_pen(sheet: Sheet, node: Node) -> str:
    """Return the pen of a filled node."""
    if node.is_sibling:
        return "solid-sibling"
    return "cursor-dim" if node.id == sheet.cursor and node.state == "plain" else SOLID_PENS[node.state]


def _get_mark(node: Node) -> str:
    if node.is_sibling:
        return "■"
    return "●" if node.state == "yours" else MARKS.get(node.state, "")


def _draw_cursor(sheet: Sheet, node: Node, left: int, right: int, y: int) -> None:
    if node.id == sheet.cursor:
        sheet.put(left, y, "▸", "cursor", node.id)
        sheet.put(right, y, "◂", "cursor", node.id)


def _draw_header(sheet: Sheet, header: Node, y: int) -> None:
    """Draw the root to compare with, right above the tree's."""
    width = min(NODE_CELLS, sheet.width)
    x = sheet.width // 2 - width // 2
    sheet.put(x - len(header.label) - 2, y, header.label, "muted")
    x = sheet.put(x, y, header.value.center(width), SOLID_PENS[header.state])
    sheet.put(x + 1, y, MARKS.get(header.state, ""), STATE_PENS[header.state])


def _draw_tray(sheet: Sheet, tray: Tray, y: int) -> None:
    texts = [clean(f"{node.label} {node.value}".strip() or "◌".center(NODE_CELLS - 4)) for node in tray.nodes]
    width = cell_len(tray.label) + sum(cell_len(text) + 3 for text in texts)
    x = sheet.put(max(0, (sheet.width - width) // 2), y, tray.label, "muted")
    for node, text in zip(tray.nodes, texts, strict=True):
        end = sheet.put(x + 1, y, f" {text} ", _get_pen(sheet, node), node.id)
        _draw_cursor(sheet, node, x + 1, end - 1, y)
        x = end


# Hashes that climb -----------------------------------------------------------------------------------------------


def _find_middle(sheet: Sheet, node: Node) -> int:
    return int((node.start + node.end) / 2 * sheet.width)


def _count_straight_links(levels: Sequence[Sequence[Node]]) -> int:
    """Return how many levels, from the root down, stand right above a child. They are clear without their links."""
    spans = [{(node.start, node.end) for node in level} for level in levels]
    return len([*takewhile(bool, (above & below for above, below in pairwise(spans)))])


def _draw_climbing(sheet: Sheet, levels: Sequence[Sequence[Node]], y: int, node_rows: int, stacked: int) -> int:
    """Return the row below the tree. The first ``stacked`` levels have no row of links below them."""
    for depth, level in enumerate(levels):
        above = levels[depth - 1] if depth > stacked else ()
        reached = {node.parent for node in level if node.link != "plain"}
        for parent in sorted(above, key=lambda node: node.id in reached):  # a wrong pick's link crosses the others
            _draw_links(sheet, parent, [node for node in level if node.parent == parent.id], y - 1)
        for node in level:
            _draw_hash(sheet, node, y, node_rows)
        y += node_rows + (depth >= stacked)
    for node in levels[-1]:
        pen = "yours" if node.state == "yours" else "muted"
        sheet.put(_find_middle(sheet, node) - len(node.note) // 2, y - 1, node.note, pen)
    return y - 1 + any(node.note for node in levels[-1])


def _draw_links(sheet: Sheet, parent: Node, children: list[Node], y: int) -> None:
    """Draw the links to a node. Those along which a value travels grow from the child, on top of the others."""
    middle = _find_middle(sheet, parent)
    columns = {child.id: _find_middle(sheet, child) for child in children}
    left = min([middle, *columns.values()])
    right = max([middle, *columns.values()])
    for child in sorted(children, key=lambda node: (node.link != "plain", -abs(columns[node.id] - middle))):
        column = columns[child.id]
        is_lit = child.link in ("yours", "broken")
        pen = "accent" if child.is_sibling else STATE_PENS[child.link]
        line = "╌" if child.link == "pending" else "─"
        sheet.put(min(column, middle), y, line * abs(middle - column), "border")
        lit = round(sheet.ease(f"link {child.id}", is_lit) * abs(middle - column))
        sheet.put(column if column < middle else column - lit, y, "━" * lit, pen)
        corner = {left: "╭", right: "╮", middle: "│"}.get(column, "┬")
        sheet.put(column, y, corner, pen if is_lit else "border")
    if left < right:
        joints = {left: "├", right: "┤"} if middle in columns.values() else {left: "╰", right: "╯"}
        is_reached = any(child.link == "yours" for child in children)
        sheet.put(middle, y, joints.get(middle, "┴"), "yours" if is_reached else "border")


def _draw_hash(sheet: Sheet, node: Node, y: int, node_rows: int) -> None:
    width = max(1, min(NODE_CELLS, int((node.end - node.start) * sheet.width) - 1))
    x = _find_middle(sheet, node) - width // 2
    mark = _get_mark(node)
    label = f"{mark} {node.label}".strip()
    if node_rows == BOX_ROWS:
        sheet.frame((x, y, width, BOX_ROWS), node.state, part_id=node.id)
        pen = _get_pen(sheet, node) if mark and node.state != "pending" else STATE_PENS[node.state]
        for row, text in enumerate((label, node.value), y + 1):
            sheet.put(x + 1, row, fit(text, max(1, width - 2), "center"), pen, node.id)
        return
    both = f"{mark}{node.label} {node.value}".strip()
    flat = both if node.label and cell_len(both) <= width else f"{mark}{node.value or node.label}"
    texts = (label, node.value) if node_rows == 2 else (flat,)
    for row, text in enumerate(texts, y):
        sheet.put(x, row, fit(text, width, "center"), _get_pen(sheet, node), node.id)
        _draw_cursor(sheet, node, x, x + width - 1, row)


# Keys that descend -----------------------------------------------------------------------------------------------


def _draw_descending(sheet: Sheet, levels: Sequence[Sequence[Node]], y: int, node_rows: int) -> int:
    """Return the row below the last key."""
    width = min(CARD_CELLS, sheet.width)
    x = (sheet.width - width) // 2
    for level in levels:
        node = level[0]
        rows = _count_level_rows(level, node_rows)
        if node.parent:
            pen = "muted" if node.link == "plain" else STATE_PENS[node.link]
            sheet.put(sheet.put(x + ARROW_INDENT, y - 1, "↓", pen) + 1, y - 1, node.via, "muted")
        if len(level) > 1:
            edges = (x + width * index // len(level) for index in range(len(level) + 1))
            for card, (left, right) in zip(level, pairwise(edges), strict=True):
                _draw_card(sheet, card, (left, y, right - left, rows))
        elif node_rows > 1:
            sheet.frame((x, y, width, rows), node.state, part_id=node.id)
            _draw_key(sheet, node, (x + 2, y + 1, width - 4, rows - 2))
        else:
            _draw_key(sheet, node, (x, y, width, rows))
        y += rows + 1
    return y - 1


def _draw_card(sheet: Sheet, node: Node, area: tuple[int, int, int, int]) -> None:
    x, y, width, rows = area
    sheet.frame(area, node.state, title=clean(node.label), part_id=node.id)
    inner = max(1, width - 2)
    mark = _get_mark(node)
    value = f"{mark} {node.value}".strip()
    pen = SOLID_PENS[node.state] if mark else STATE_PENS[node.state]
    sheet.put(x + 1, y + 1, fit(value, inner, "center"), pen, node.id)
    if rows > CARD_ROWS:
        sheet.put(x + 1, y + 2, fit(clean(node.note), inner, "center"), STATE_PENS[node.state], node.id)


def _draw_key(sheet: Sheet, node: Node, area: tuple[int, int, int, int]) -> None:
    x, y, width, rows = area
    for row in range(rows):
        label = "" if row else f" {node.label}"
        sheet.put(x, y + row, fit(label, LABEL_CELLS), _get_pen(sheet, node), node.id)
    _draw_cursor(sheet, node, x, x + LABEL_CELLS - 1, y)
    pen = STATE_PENS[node.state]
    note = f"{MARKS.get(node.state, '')} {node.note}".strip() if node.note else ""
    left = x + LABEL_CELLS + 2
    room = width - LABEL_CELLS - 2 - (len(note) + 2 if note else 0)
    value = "◌" if node.state == "pending" else node.value
    is_typed = isinstance(sheet.figure.find_control(node.id), Type)
    if is_typed:
        sheet.put(left, y, fit(clean(f"{node.value}▏"), max(1, room)), "hover", node.id)
    else:
        sheet.put(left, y, cut(value, max(1, room)), pen, node.id)
    for index, word in enumerate(node.words):
        row, column = divmod(index, WORDS_IN_A_ROW)
        word_pen = pen if word.state == "plain" else SOLID_PENS[word.state]
        sheet.put(left + column * WORD_CELLS, y + row, clean(word.label), word_pen, node.id)
    if node.words:
        sheet.put(x + 1, y + rows - 1, cut(note, LABEL_CELLS - 1), _get_pen(sheet, node), node.id)
    else:
        sheet.put(x + width - len(note) if node.value or is_typed else left, y, note, pen, node.id)
