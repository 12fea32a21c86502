"""A Merkle tree with one leaf's path to the root (●) and the siblings that prove it (◆).

As many leaves as fit are drawn as a tree. Above them, only the path and its siblings continue, so that a block with two
thousand transactions still fits. An odd node at the end of a level moves up unpaired.
"""

from dataclasses import dataclass
from typing import Final

from textual.message import Message
from textual.reactive import reactive

from app.figures.tree import Levels, build_path_figure, identify_leaf, read_leaf
from app.terminal.figures.layout import paint_figure
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import bind
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.wheel import Notch

LEAF_CELLS: Final = 8
"""A mark and four digits, with room for the cursor and a gap."""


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
        self.forget_selection(max(0, min(self.cursor if chosen is None else chosen, self.count - 1)))

    def draw(self, canvas: Canvas) -> None:
        """Draw the leaves around the selected one, and the tree above them."""
        if not self.count:
            canvas.put(1, 0, "No transactions, so no tree", "muted")
            return
        size = self._count_fitting(canvas.width)
        first = self.cursor // size * size
        window = range(first, min(first + size, self.count))
        cursor = identify_leaf(self.cursor) if self.has_focus else ""
        paint_figure(canvas, build_path_figure(self.levels, self.cursor, window), cursor)
        if len(window) < self.count:
            canvas.put(0, 0, f"leaves {first + 1}–{window.stop} of {self.count}", "muted")

    def _count_fitting(self, width: int) -> int:
        size = 1
        while size < self.count and min(2 * size, self.count) * LEAF_CELLS <= width:
            size *= 2
        return size

    def turn_wheel(self, notch: Notch) -> bool:
        """Go to the next group of leaves. The cursor comes along, since the tree is drawn around its path."""
        size = self._count_fitting(self.canvas.width)
        first = (self.cursor // size + notch.direction) * size
        return 0 <= first < self.count and self.choose(self.cursor + notch.direction * size)

    def get_entity(self, x: int, y: int) -> int | None:
        """Return the leaf in a cell."""
        spot = super().get_entity(x, y)
        return None if spot is None else read_leaf(spot.control)

    def choose(self, entity: int) -> bool:
        return super().choose(entity) and self.post_message(self.LeafChosen(self.cursor))

    def action_open(self) -> None:
        """A second click opens nothing."""
