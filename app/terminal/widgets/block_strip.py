"""The newest blocks as a row of boxes, with the current mining or proposing activity in the border."""

from typing import Final

from textual.actions import SkipAction
from textual.content import Content

from app.base.glyphs import FINAL
from app.base.models import ChainBlock
from app.base.text import clean, fit, set_in
from app.terminal.widgets.block_picker import BlockPicker
from app.terminal.widgets.canvas import Canvas

BOX_CELLS: Final = 8
STEP_CELLS: Final = 11
_EDGES: Final = {"canonical": "┌─┐│└┘", "final": "┏━┓┃┗┛", "stale": "┌┄┐┆└┘", "pending": "┌┄┐┆└┘"}


class BlockStrip(BlockPicker):
    """The newest blocks, as many as fit."""

    BORDER_TITLE = "Blocks"
    DEFAULT_CSS = "BlockStrip { height: 5; }"
    _working = ""
    """Current activity, in the border, such as ``9 miners at work · about 7.6 s a block``."""

    def show(self, blocks: tuple[ChainBlock, ...], working: str = "") -> None:
        """Update the blocks. Passing the same tuple again is free."""
        if blocks is not self.blocks:
            self._take(blocks)
            self.chosen = self.chosen if self.chosen in self._known else None
            self.refresh()
        if working != self._working:
            self._working = working
            self.border_subtitle = Content(working)

    def draw_blocks(self, canvas: Canvas) -> None:
        tip = max(block.height for block in self.blocks)
        columns = max(1, (canvas.width - 4) // STEP_CELLS)
        chosen_height = next((block.height for block in self.blocks if block.block == self.chosen), tip)
        first = max(0, min(tip - columns + 1, chosen_height))
        shown = [block for block in self.blocks if first <= block.height < first + columns]
        is_forked = any(self._lanes[block.block] for block in shown)
        rows = 2 if is_forked and canvas.height < 5 else 3
        for block in shown:
            x = 3 + (block.height - first) * STEP_CELLS
            if lane := self._lanes[block.block]:
                self._draw_side(canvas, block, x, y=rows + (lane - 1) * (rows - 1), rows=rows - 1)
            else:
                canvas.put(x - 3, 1, "  ╺" if block.height == first else "━━━", block.state)
                self._draw_box(canvas, block, x, 0, rows)

    def _draw_box(self, canvas: Canvas, block: ChainBlock, x: int, y: int, rows: int) -> None:
        """Draw a block in one to three rows."""
        state = "final" if block.is_conflicting else block.state
        pen: str = "bad" if block.is_conflicting else state
        if block.block == self.chosen:
            pen = self.cursor_pen
        left, flat, right, side, low_left, low_right = tuple(_EDGES[state])
        room = BOX_CELLS - 2
        title = f"{block.height}′" if self._lanes[block.block] > 0 else str(block.height)
        if rows == 1:
            canvas.put(x, y, fit(f"{title} {block.proposer}", BOX_CELLS, "center"), pen, block.block)
            return
        if state == "final" and len(title) < 5:
            title = f"{FINAL} {title}"
        name = "stale" if block.state == "stale" else clean(block.proposer, BOX_CELLS - 4)
        canvas.put(x, y, left + set_in(title, room, flat) + right, pen, block.block)
        if rows == 3:
            canvas.put(x, y + 1, side + fit(f"{block.transactions} tx", room, "center") + side, pen, block.block)
        below = set_in(name, room, flat) if block.height else flat * room  # nobody made the first one
        canvas.put(x, y + rows - 1, low_left + below + low_right, pen, block.block)

    def _draw_side(self, canvas: Canvas, block: ChainBlock, x: int, y: int, rows: int) -> None:
        """Draw a block of another branch, with the line from its parent in the same lane or from the fork above."""
        if y + rows > canvas.height:
            canvas.put(x + BOX_CELLS, canvas.height - 1, "⋮", block.state)  # another branch is hidden below
            return
        if self._lanes.get(block.parent or "") == self._lanes[block.block]:
            canvas.put(x - 3, y, "┄┄┄", block.state)
        else:
            for row in range(2, y):
                canvas.put(x - 2, row, "┆", block.state)
            canvas.put(x - 2, y, "└┄", block.state)
        self._draw_box(canvas, block, x, y, rows)

    def action_follow(self) -> None:
        """Clear the selection to show the newest blocks. If there is none, pass the key on (go to now)."""
        if self.chosen is None:
            raise SkipAction
        self.chosen = None
