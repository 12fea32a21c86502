"""The network on a world map, as a graph or as a ring, with all blocks and transactions in flight.

There are three layers. Land and links rarely change, so they are drawn once on a braille canvas. Each frame draws
blocks, transactions and pulses on a copy of it, and nodes and labels as characters on top. Only changed rows are
repainted. Links are arcs, not real cable routes, and nodes in the same city are spread over nearby cells.
"""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from typing import Any, Final

from rich.cells import cell_len
from textual.geometry import Region
from textual.message import Message
from textual.reactive import reactive
from textual.strip import Strip

from app.base.glyphs import CUT, HEADS, OFFLINE, get_bar
from app.base.map_layout import Spot
from app.base.models import BlockSpread, MapNode, MapView
from app.base.text import clean, clip
from app.terminal.widgets.braille import BrailleCanvas, get_braille_text
from app.terminal.widgets.canvas import Canvas, PaintedWidget, build_absorbing_runs, build_strip
from app.terminal.widgets.keys import bind
from app.terminal.widgets.map_picture import MapPicture
from app.terminal.widgets.pens import PEN

LAYOUTS: Final = ("map", "graph", "ring")
MAX_LABELLED_NODES: Final = 40
"""With more nodes, only the selected one and the one under the mouse are labelled."""
_RUNS: Final = build_absorbing_runs(PEN["block-flight"])
_DRAWN: Final = re.compile(rb"[^\0]+")


class NetworkMap(PaintedWidget, can_focus=True):
    """The nodes, their links, and the messages in flight."""

    BINDINGS = [
        bind("left", "move(-1, 0)", "map.left", "Select the node to the left"),
        bind("right", "move(1, 0)", "map.right", "Select the node to the right"),
        bind("up", "move(0, -1)", "map.up", "Choose the node above"),
        bind("down", "move(0, 1)", "map.down", "Choose the node below"),
        bind("right_square_bracket", "cycle(1)", "map.next", "Choose the next node"),
        bind("left_square_bracket", "cycle(-1)", "map.previous", "Choose the previous node"),
        bind("enter", "open", "map.open", "Open the selected node's page", show=True),
        bind("g", "next_layout", "map.layout", "Show the nodes on the world map, as a graph or on a ring", show=True),
    ]

    view = MapView()
    node_layout: reactive[str] = reactive("map")
    is_large: reactive[bool] = reactive(False, repaint=False)
    """Whether to draw nodes as large name tags, for projectors."""
    chosen: reactive[int | None] = reactive(None, repaint=False)
    _picture: MapPicture | None = None
    _still: BrailleCanvas | None = None
    _frame = BrailleCanvas(0, 0)
    canvas = Canvas(0, 0)
    """The top layer: nodes, names and marks on cut links."""
    _labels_at: Mapping[Spot, int] = {}
    _glyphs_are_old = True
    _frame_is_old = True

    @dataclass
    class NodeFocused(Message):
        """Another node was selected."""

        node: int

    @dataclass
    class NodeOpened(Message):
        """The user opened a node."""

        node: int

    def __init__(self, view: MapView | None = None, **options: Any) -> None:
        super().__init__(**options)
        self.view = view or self.view

    def show(self, view: MapView) -> None:
        """Update the view, repainting only changed rows."""
        old = self.view
        self.view = view
        if view == old:
            return  # nothing is in flight
        if view.nodes is not old.nodes:
            if _get_coordinates(view.nodes) != _get_coordinates(old.nodes):
                self._picture = None
            self._glyphs_are_old = True
        if view.links is not old.links and view.links != old.links:
            self._picture = None
        self._paint_changes(legend=_get_legend(view) != _get_legend(old))

    def _paint_changes(self, *, legend: bool = False) -> None:
        """Draw the next frame and repaint the rows that differ from the last one."""
        if not self.is_mounted or not self.size or self._picture is None or self._picture.size != self.size:
            self._frame_is_old = True
            self.refresh()
            return
        old = self._frame
        old_glyphs = self.canvas
        self._draw_frame()
        new = self._frame
        if self._glyphs_are_old:
            self._draw_glyphs()
        glyphs = self.canvas
        pairs = (
            (old.bits, new.bits),
            (old.pens, new.pens),
            (old_glyphs.rows, glyphs.rows),
            (old_glyphs.pens, glyphs.pens),
        )
        changed = [y for y in range(new.height) if any(before[y] != after[y] for before, after in pairs)]
        if legend:
            changed.append(new.height)
        if changed:
            self.refresh(*(Region(0, y, new.width, 1) for y in changed))

    def _get_picture(self) -> MapPicture:
        """Return the picture for the current size and layout."""
        if self._picture is None or self._picture.size != self.size or self._picture.layout != self.node_layout:
            self._picture = MapPicture(self.view, self.size, self.node_layout)
            self._still = None
            self._draw_frame()
            self._draw_glyphs()
        return self._picture

    def _draw_frame(self) -> None:
        assert self._picture
        if self._still is None:
            self._still = self._picture.draw_still(self.view, {self.chosen, self.hovered})
        self._frame = self._picture.draw_moving(self.view, self._still)
        self._frame_is_old = False

    def _draw_glyphs(self) -> None:
        """A label grows and may move under the mouse, so clicks go by where the labels are without it."""
        plain = self._build_glyphs(None)
        self._labels_at = plain.entities
        self.canvas = plain if self.hovered is None else self._build_glyphs(self.hovered)
        self._glyphs_are_old = False

    def _build_glyphs(self, hovered: int | None) -> Canvas:
        assert self._picture
        picture = self._picture
        canvas = Canvas(self.size.width, max(1, self.size.height - 1))
        is_large = self.is_large
        chosen = self.chosen
        taken = set(picture.nodes_at)
        for x, y in picture.cut_spots:
            if (x, y) not in taken:
                canvas.put(x, y, CUT, "attack")
                taken.add((x, y))
        for node in self.view.nodes:
            if picture.nodes_at[picture.spots[node.node]] == node.node:  # in a large network, most are covered
                canvas.put(*picture.spots[node.node], *_get_glyph(node, is_large))
        marked = [node for node in self.view.nodes if node.node in (chosen, hovered)]
        for node in sorted(marked, key=lambda node: node.node != chosen):
            pen = self.cursor_pen if node.node == chosen else "hover"
            canvas.put(*picture.spots[node.node], _get_glyph(node, is_large)[0], pen)
            _put_marked_label(canvas, picture.spots[node.node], taken, node, pen)
        if len(self.view.nodes) <= MAX_LABELLED_NODES:
            for node in self.view.nodes:
                if node not in marked:
                    _put_label(canvas, picture.spots[node.node], taken, node, is_large)
        return canvas

    def render_lines(self, crop: Region) -> list[Strip]:
        """Draw the layers that are old."""
        self._get_picture()
        if self._frame_is_old:
            self._draw_frame()
        if self._glyphs_are_old:
            self._draw_glyphs()
        return super().render_lines(crop)

    def render_line(self, y: int) -> Strip:
        """Render a row. The last one is the legend."""
        if y >= self._frame.height:
            return self.get_strip(build_legend(self.view, self._frame.width))
        cells = list(get_braille_text(self._frame.bits[y]))
        pens = self._frame.pens[y][:]
        over = self.canvas.pens[y]
        for run in _DRAWN.finditer(over):
            start, end = run.span()
            cells[start:end] = self.canvas.rows[y][start:end]
            pens[start:end] = over[start:end]
        return build_strip(cells, pens, self.pens, _RUNS, ascii_only=self.is_ascii)

    def _mark_chosen(self) -> None:
        """Redraw after a change of selection, hover or focus."""
        self._still = None
        self._glyphs_are_old = True
        self._paint_changes()

    watch_chosen = watch_hovered = watch_is_large = _watch_has_focus = _mark_chosen

    def choose(self, entity: int) -> bool:
        if entity == self.chosen:
            return False
        self.chosen = entity
        return self.post_message(self.NodeFocused(entity))

    def action_move(self, dx: int, dy: int) -> None:
        """Select the nearest node in a direction. At the edge, go on from the opposite one."""
        spots = self._get_picture().spots
        if self.chosen not in spots:
            self.action_cycle(1)
            return
        x, y = spots[self.chosen]

        def get_cost(spot: Spot) -> int:
            along, across = (
                ((spot[0] - x) * dx, abs(spot[1] - y) * 4) if dx else ((spot[1] - y) * dy * 2, abs(spot[0] - x) * 2)
            )
            return along + across + (0 if along > 0 else 1 << 30)

        others = spots.keys() - {self.chosen}
        self.choose(min(others, key=lambda node: (get_cost(spots[node]), node), default=self.chosen))

    def action_cycle(self, step: int) -> None:
        """Select the next node by number."""
        nodes = sorted(node.node for node in self.view.nodes)
        if nodes:
            index = nodes.index(self.chosen) + step if self.chosen in nodes else 0
            self.choose(nodes[index % len(nodes)])

    def action_open(self) -> None:
        if self.chosen is not None:
            self.post_message(self.NodeOpened(self.chosen))

    def action_next_layout(self) -> None:
        """Switch from map to graph to ring."""
        self.node_layout = LAYOUTS[(LAYOUTS.index(self.node_layout) + 1) % len(LAYOUTS)]
        if self.border_subtitle in LAYOUTS:  # a paused run draws no frame that would update the label
            self.border_subtitle = self.node_layout

    def get_entity(self, x: int, y: int) -> int | None:
        """Return the node in a cell or next to it, or else the one whose label is there."""
        nodes = self._get_picture().nodes_at
        near = (nodes[x + dx, y] for dx in (0, -1, 1) if (x + dx, y) in nodes)
        return next(near, self._labels_at.get((x, y)))

    def on_focus(self) -> None:
        """Select the first node if none is selected."""
        if self.chosen is None:
            self.action_cycle(1)


def _get_glyph(node: MapNode, is_large: bool) -> tuple[str, str]:
    if not node.is_online:
        return OFFLINE, "muted"
    if node.mark is not None:
        return node.mark
    group = node.group % len(HEADS)
    if node.is_hostile:
        return HEADS[group], "attack"
    kind = "chip" if is_large else "head"
    return HEADS[group], f"{kind}-{group + 1}"


def _put_label(canvas: Canvas, spot: Spot, taken: set[Spot], node: MapNode, is_large: bool) -> None:
    """Write a node's name to its right or left, if there is room."""
    text = f" {_get_name(node)} " if is_large else _get_name(node)
    if node.is_hostile:
        pen = "attack"
    elif is_large:
        _, pen = _get_glyph(node, is_large)
    else:
        pen = "muted"
    x, y = spot
    width = cell_len(text)
    for start in (x + 1, x - width):
        cells = _get_cells((start - 1, y), width + 2)
        if not (cells - {spot}) & taken and start >= 0 and start + width <= canvas.width:
            taken |= cells
            canvas.put(start, y, text, pen, node.node)
            return


def _put_marked_label(canvas: Canvas, spot: Spot, taken: set[Spot], node: MapNode, pen: str) -> None:
    """Write a node's name and place beside, above or below it: wherever that hides the least."""
    text = f" {_get_name(node)} {clip(node.location, 24)} ".replace("  ", " ")
    x, y = spot
    width = cell_len(text)
    beside = [(start, y) for start in (x + 1, x - width) if 0 <= start <= canvas.width - width]
    lefts = (max(0, min(start, canvas.width - width)) for start in (x, x + 1 - width))
    around = [(left, row) for left in lefts for row in (y - 1, y + 1) if 0 <= row < canvas.height]
    options = [*beside, *around] or [(x + 1, y)]
    start = min(options, key=lambda option: len(_get_cells(option, width) & taken))
    taken |= _get_cells(start, width)
    canvas.put(*start, text, pen, node.node)


def _get_cells(start: Spot, width: int) -> set[Spot]:
    x, y = start
    return {(x + offset, y) for offset in range(width)}


def _get_name(node: MapNode) -> str:
    return clean(node.name, 12) + ("!" if node.is_hostile else "")


def _get_coordinates(nodes: Iterable[MapNode]) -> list[tuple[int, float, float]]:
    return [(node.node, node.latitude, node.longitude) for node in nodes]


def _get_legend(view: MapView) -> tuple[object, ...]:
    return view.groups, view.offline, view.spread, view.keys


def build_legend(view: MapView, width: int) -> Canvas:
    """Draw the legend as one row: the head that each glyph stands for, then the newest block's spread if it fits."""
    canvas = Canvas(width, 1)
    x = 1
    for key in view.keys:
        x = canvas.put(x, 0, f"{key.glyph} ", key.pen)
        x = canvas.put(x, 0, key.text, "text") + 2
    for number, group in enumerate(view.groups[: len(HEADS)]):
        text = f"on {clip(group.label, 12)} ({group.nodes})"
        if number and x + len(text) + 2 > width:
            break
        x = canvas.put(x, 0, HEADS[number] + " ", f"head-{number + 1}")
        x = canvas.put(x, 0, text, "text") + 3
    offline = f"{OFFLINE} offline ({view.offline})"
    if (view.offline or not view.keys) and x + len(offline) <= width - (24 if view.spread and not view.offline else 0):
        x = canvas.put(x, 0, offline, "muted") + 3
    if view.spread:
        _put_spread(canvas, x, view.spread)
    return canvas


def _put_spread(canvas: Canvas, x: int, spread: BlockSpread) -> None:
    """Draw ``block #812 reached 87 % in 1.9 s  ▕██████▋ ▏``, abbreviated to fit."""
    percent = f"{100 * spread.reached:.0f} %"
    label = clip(spread.label, 20)
    elapsed = clip(spread.elapsed, 12)
    for text, bar_width in (
        (f"{label} reached {percent} in {elapsed}", 16),
        (f"{label} reached {percent} in {elapsed}", 8),
        (f"{label} {percent} in {elapsed}", 6),
        (f"{percent} of nodes in {elapsed}", 5),
        (f"{percent} in {elapsed}", 5),
    ):
        start = canvas.width - len(text) - bar_width - 5
        if start >= x:
            at = canvas.put(start, 0, text, "text") + 2
            bar = get_bar(spread.reached, bar_width)
            at = canvas.put(at, 0, "▕", "unfilled")
            at = canvas.put(at, 0, bar, "fill")
            canvas.put(at, 0, "▏", "unfilled")
            return
