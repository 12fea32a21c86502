"""A Merkle tree with one leaf's path to the root (●) and the siblings that prove it (◆).

As many leaves as fit are drawn as a tree. Above them, only the path and its siblings continue, so that a block with two
thousand transactions still fits. An odd node at the end of a level moves up unpaired.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Final

from textual.message import Message
from textual.reactive import reactive

from app.base.text import clean
from app.figures.model import Pick
from app.figures.tree import Node, TreeFigure
from app.terminal.figures.layout import paint_figure
from app.terminal.widgets.canvas import Canvas, CanvasWidget, LinesWidget
from app.terminal.widgets.keys import bind

LEAF_CELLS: Final = 8
"""A mark and four digits, with room for the cursor and a gap."""
_SHOWN: Final = 4
_LEAF: Final = "0/"
Levels = tuple[tuple[str, ...], ...]


class MerkleTree(LinesWidget, CanvasWidget, can_focus=True):
    """A Merkle tree, with the path of the selected leaf highlighted."""

    BINDINGS = [
        bind("left", "move(-1)", "merkle.left", "Choose the previous leaf"),
        bind("right", "move(1)", "merkle.right", "Choose the next leaf"),
    ]
    levels: reactive[Levels] = reactive(())
    """Hashes as text, leaves first."""

    @dataclass
    class LeafChosen(Message):
        """Another leaf was selected."""

        leaf: int

    @property
    def count(self) -> int:
        return len(self.levels[0]) if self.levels else 0

    def show(self, levels: Levels, chosen: int | None = None) -> None:
        """Show another tree, or the path of another leaf."""
        self.levels = levels
        self.cursor = max(0, min(self.cursor if chosen is None else chosen, self.count - 1))

    def draw(self, canvas: Canvas) -> None:
        """Draw the leaves around the selected one, and the tree above them."""
        if not self.count:
            canvas.put(1, 0, "No transactions, no tree", "muted")
            return
        size = 1
        while size < self.count and min(2 * size, self.count) * LEAF_CELLS <= canvas.width:
            size *= 2
        first = self.cursor // size * size
        window = range(first, min(first + size, self.count))
        cursor = _name_node(0, self.cursor) if self.has_focus else ""
        paint_figure(canvas, _build_figure(self.levels, self.cursor, window), cursor)
        if len(window) < self.count:
            canvas.put(0, 0, f"leaves {first + 1}–{window.stop} of {self.count}", "muted")

    def get_entity(self, x: int, y: int) -> int | None:
        """Return the leaf in a cell."""
        spot = super().get_entity(x, y)
        return None if spot is None else int(spot.control.removeprefix(_LEAF))

    def choose(self, entity: int) -> bool:
        return super().choose(entity) and self.post_message(self.LeafChosen(self.cursor))


def _name_node(level: int, index: int) -> str:
    return f"{level}/{index}"


def _build_figure(levels: Levels, leaf: int, window: range) -> TreeFigure:
    rows = [tuple(_iter_nodes(levels, level, leaf, window)) for level in range(len(levels))]
    controls = tuple(Pick(id=node.id, label=node.value) for node in rows[0])
    return TreeFigure(sentence="", controls=controls, levels=tuple(reversed(rows)), climbs=True)


def _iter_nodes(levels: Levels, level: int, leaf: int, window: range) -> Iterator[Node]:
    on_path = leaf >> level
    for index, (start, end) in _lay_out_level(level, on_path, window).items():
        if index < len(levels[level]):
            yield Node(
                _name_node(level, index),
                "",
                "yours" if index == on_path else "plain",
                value=clean(levels[level][index][:_SHOWN]),
                is_sibling=index == on_path ^ 1,
                start=start,
                end=end,
                parent=_name_node(level + 1, index // 2),
                link="yours" if index // 2 == on_path // 2 else "plain",
            )


def _lay_out_level(level: int, on_path: int, window: range) -> dict[int, tuple[float, float]]:
    """Return the edges of a level's nodes. Once a single node covers the window, its sibling stands beside it."""
    leaves = 1 << level
    if leaves >= len(window):
        return {on_path: (1 / 3, 2 / 3), on_path ^ 1: (0, 1 / 3) if on_path % 2 else (2 / 3, 1)}
    share = leaves / len(window)
    indices = range(window.start >> level, (window[-1] >> level) + 1)
    return {index: (number * share, min(1, (number + 1) * share)) for number, index in enumerate(indices)}
