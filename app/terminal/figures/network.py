"""Paints the figure ``network``: an ellipse of nodes, with the fork in its middle or beside it."""

from collections.abc import Sequence
from itertools import pairwise
from math import cos, sin, tau
from typing import Final

from app.base.glyphs import CUT, HEADS, OFFLINE
from app.base.text import fit
from app.figures.model import Part
from app.figures.network import Branch, NetworkFigure, Node, Site
from app.terminal.figures import ruler
from app.terminal.figures.sheet import SOLID_PENS, STATE_PENS, Sheet
from app.terminal.widgets.braille import BrailleCanvas
from app.terminal.widgets.pens import PEN, PEN_RULES

Point = tuple[float, float]
NODE_CELLS: Final = 7
FORK_CELLS: Final = 30
SMALL_ROWS: Final = 7
MAX_STRETCH: Final = 4.6
"""Columns per row of the ellipse. A circle would have two, but labels are wide."""
MAX_CROSSED_OUT: Final = 4
ARC_PIECES: Final = 6
FORK_ROWS: Final = 5
_PEN_NAMES: Final = tuple(PEN_RULES)


def count_rows(figure: NetworkFigure, width: int) -> int:  # noqa: ARG001  # the ring gets narrower instead
    """Return the rows that it needs as a small figure."""
    return SMALL_ROWS + (ruler.ROWS if figure.ruler else 0)


class _Ring:
    """The ellipse on which the nodes' centres lie."""

    def __init__(self, width: int, rows: int) -> None:
        self.centre = ((width - 1) // 2, (rows - 1) // 2)
        self.radius_y = self.centre[1]
        self.radius_x = max(0, min((width - NODE_CELLS - 3) / 2, MAX_STRETCH * max(5, self.radius_y)))

    def locate(self, turn: float) -> Point:
        return self.centre[0] + self.radius_x * sin(tau * turn), self.centre[1] - self.radius_y * cos(tau * turn)


def paint(sheet: Sheet, figure: NetworkFigure) -> None:
    """Draw links first, and what travels on them and the nodes on top."""
    if figure.sites:
        _paint_design(sheet, figure)
        return
    rows = max(1, sheet.height - (ruler.ROWS if figure.ruler else 0))
    is_inside = figure.is_ring and rows >= 4 * len(figure.branches) + 4 and sheet.width >= 2 * FORK_CELLS
    ring = _Ring(sheet.width if is_inside else max(sheet.width // 2, sheet.width - FORK_CELLS), rows)
    turns = [sheet.ease(node.id, node.turn) for node in figure.nodes]

    def follow(source: int, target: int, progress: float) -> Point:
        if figure.is_ring:
            return ring.locate(turns[source] + progress * ((turns[target] - turns[source] + 0.5) % 1 - 0.5))
        x0, y0 = ring.locate(turns[source])
        x1, y1 = ring.locate(turns[target])
        return x0 + progress * (x1 - x0), y0 + progress * (y1 - y0)

    dots = BrailleCanvas(sheet.width, rows)
    has_paths_to_follow = not figure.is_ring and len(figure.links) <= 2 * len(figure.nodes)
    link_pen = "link-active" if has_paths_to_follow else "link"
    for link in (link for link in figure.links if link.is_open):
        camp = figure.nodes[link.source].camp
        is_shared = figure.is_ring and camp is not None and camp == figure.nodes[link.target].camp
        points = [follow(link.source, link.target, piece / ARC_PIECES) for piece in range(ARC_PIECES + 1)]
        _draw_path(dots, points, f"series-{(camp or 0) + 1}" if is_shared else link_pen)
    _paint_dots(sheet, dots)
    cut = [link for link in figure.links if not link.is_open]
    for link in cut if figure.is_ring or len(cut) <= MAX_CROSSED_OUT else ():
        _put_at(sheet, follow(link.source, link.target, 0.5), CUT, "bad")
    has_room = sum(not node.is_small for node in figure.nodes) <= 2 * rows
    for node, turn in sorted(zip(figure.nodes, turns, strict=True), key=lambda pair: _rank(sheet, pair[0])):
        _paint_node(sheet, node, ring.locate(turn), is_named=has_room and not node.is_small)
    for node, turn in zip(figure.nodes, turns, strict=True):
        if node.note and not node.is_small:
            _paint_note(sheet, node, ring.locate(turn), ring)
    for message in figure.messages:
        x, y = follow(message.source, message.target, message.progress)
        if _is_free(sheet, round(x), round(y)):
            _put_at(sheet, (x, y), HEADS[message.camp], "block-flight")
    left = ring.centre[0] - FORK_CELLS // 2 + 2 if is_inside else sheet.width - FORK_CELLS + 2
    _paint_fork(sheet, figure, max(0, left), ring.centre[1])
    if figure.ruler:
        ruler.paint_ruler(sheet, figure.ruler, rows)


def _paint_design(sheet: Sheet, figure: NetworkFigure) -> None:
    """Draw the sites side by side, and below them the protocols, the scale and the trial's blocks."""
    slots = max(len(site.servers) for site in figure.sites)
    below = 2 + FORK_ROWS + (ruler.ROWS if figure.ruler else 0)
    pitch = 2 if sheet.height >= 2 * slots + 2 + below else 1
    height = pitch * (slots - 1) + 4
    width = max(3, sheet.width // len(figure.sites))
    for index, site in enumerate(figure.sites):
        _paint_site(sheet, site, (index * width, 0, width - 1, height), pitch)
    x = sheet.put(0, height + 1, "Protocol  ", "muted")
    for protocol in figure.protocols:
        text = f"{'●' if protocol.state == 'yours' else '○'} {protocol.label}"
        x = sheet.chip(x, height + 1, text, protocol.state, protocol.id) + 2
    y = height + 2
    if figure.ruler:
        ruler.paint_ruler(sheet, figure.ruler, y + (not figure.trunk))
        y += ruler.ROWS
    _paint_fork(sheet, figure, max(0, (sheet.width - FORK_CELLS) // 2), y + FORK_ROWS // 2)


def _paint_site(sheet: Sheet, site: Site, area: tuple[int, int, int, int], pitch: int) -> None:
    left, top, width, height = area
    sheet.frame(area, site.state, title=site.label)
    for index, server in enumerate(site.servers):
        y = top + 1 + pitch * index
        text, pen = _dress_server(server)
        if server.id == sheet.cursor:
            sheet.put(left + 1, y, f"▸{' ' * (width - 4)}◂", "title", server.id)
        sheet.put(left + 2, y, fit(text, max(1, width - 4), "center"), pen, server.id)
    pen = "muted" if site.state == "plain" else STATE_PENS[site.state]
    sheet.put(left + 1, top + height - 2, fit(site.note, max(1, width - 2), "center"), pen)


def _dress_server(server: Node) -> tuple[str, str]:
    """Return a slot's text and its pen."""
    if server.camp is not None:
        return f"{HEADS[server.camp]} {server.label}", f"chip-{server.camp + 1}"
    if server.state == "pending":
        return f"╌╌ {server.label} ╌╌", "muted"
    if server.state == "faded":
        return f"{CUT} {server.label}", "bad"
    return server.label, SOLID_PENS[server.state]


def _rank(sheet: Sheet, node: Node) -> tuple[bool, bool]:
    """Return what decides which of two nodes that overlap is on top."""
    return node.id == sheet.cursor, not node.is_small


def _is_free(sheet: Sheet, x: int, y: int) -> bool:
    """Return whether a cell has no more than a link."""
    is_inside = 0 <= x < sheet.width and 0 <= y < sheet.height
    return is_inside and _PEN_NAMES[sheet.canvas.pens[y][x]].startswith(("text", "link", "series"))


def _put_at(sheet: Sheet, point: Point, text: str, pen: str, part_id: str = "") -> None:
    sheet.put(round(point[0]) - len(text) // 2, round(point[1]), text, pen, part_id)


def _draw_path(dots: BrailleCanvas, points: Sequence[Point], pen: str) -> None:
    corners = [(round(2 * x + 0.5), round(4 * y + 1.5)) for x, y in points]
    for start, end in pairwise(corners):
        dots.draw_line(*start, *end, PEN[pen])


def _paint_dots(sheet: Sheet, dots: BrailleCanvas) -> None:
    for y in range(dots.height):
        for x, char in enumerate(dots.get_row(y)):
            if char != " ":
                sheet.put(x, y, char, _PEN_NAMES[dots.pens[y][x]])


def _paint_node(sheet: Sheet, node: Node, point: Point, *, is_named: bool) -> None:
    shape = OFFLINE if node.camp is None else HEADS[node.camp]
    pen = "solid-plain" if node.camp is None else f"chip-{node.camp + 1}"
    if node.state == "faded":
        shape = CUT
        pen = "muted"
    elif node.state == "broken":
        pen = "solid-broken"
    is_cursor = sheet.cursor == node.id
    text = f" {shape} {node.label} " if is_named or is_cursor else shape
    if node.state == "yours":
        text = f"[{text.strip()}]"
        pen = "solid-yours"
    if is_cursor:
        _put_at(sheet, point, f"▸{text}◂", "title", node.id)
    _put_at(sheet, point, text, pen, node.id)


def _paint_note(sheet: Sheet, node: Node, point: Point, ring: _Ring) -> None:
    """Write below or above a node where that is free, and otherwise on its inner side."""
    x, y = map(round, point)
    centred = max(0, x - len(node.note) // 2)
    reach = NODE_CELLS // 2 + 2
    inner = x + reach if x <= ring.centre[0] else x - reach - len(node.note) + 1
    positions = ((centred, y + 1), (centred, y - 1), (inner, y))
    cells = range(len(node.note))
    free = ((left, row) for left, row in positions if all(_is_free(sheet, left + cell, row) for cell in cells))
    left, row = next(free, (inner, y))
    sheet.put(left, row, node.note, "yours" if node.state == "yours" else "strong", node.id)


def _paint_fork(sheet: Sheet, figure: NetworkFigure, x: int, middle: int) -> None:
    for block in figure.trunk:
        x = sheet.put(x, middle, f" {block.label} ", "solid-plain")
        if figure.branches or block is not figure.trunk[-1]:
            x = sheet.put(x, middle, "─", "muted")
    count = len(figure.branches)
    rows = [middle + 2 * number - count + 1 for number in range(count)]
    for y in range(rows[0], rows[-1] + 1) if rows else ():
        sheet.put(x, y, "┤" if y == middle else "│", "muted")
    for number, (branch, y) in enumerate(zip(figure.branches, rows, strict=True)):
        sheet.put(x, y, ("─", "╭╰", "╭┼╰")[count - 1][number], "muted")
        _paint_branch(sheet, branch, x + 1, y, label_y=y + (1 if number else -1))


def _paint_branch(sheet: Sheet, branch: Branch, x: int, y: int, *, label_y: int) -> None:
    pen = "muted" if branch.state == "faded" else f"head-{branch.camp + 1}"
    sheet.put(min(x + 1, sheet.width - len(branch.label)), label_y, branch.label, pen)
    if branch.has_gap:
        x = sheet.put(x, y, "…", pen)
    for block in branch.blocks:
        x = sheet.put(x, y, "╌" if block.state == "pending" else "─", pen)
        x = _paint_block(sheet, block, branch.camp, x, y)


def _paint_block(sheet: Sheet, block: Part, camp: int, x: int, y: int) -> int:
    if block.state == "pending":
        return sheet.put(x, y, f"╎{HEADS[camp]} {block.label}╎", f"head-{camp + 1}")
    if block.state == "faded":
        return sheet.put(x, y, f" {CUT} {block.label} ", "hover")
    return sheet.put(x, y, f" {HEADS[camp]} {block.label} ", f"chip-{camp + 1}")
