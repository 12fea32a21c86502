"""The figure ``queue`` for a node's mempool, with a cursor on one of its bids."""

from typing import Final

from app.run.address_holders import Holders
from app.terminal.figures import queue
from app.terminal.figures.layout import paint_figures, paint_foot
from app.terminal.figures.rows import FigureRows
from app.terminal.widgets.canvas import Canvas
from app.terminal.widgets.run_memory import OfRun
from app.views.mempool.bids import Bids, build_queue
from chain.units import Hash

OTHER_ROWS: Final = queue.FRAME_ROWS + 1
"""The box's frame, and the heading below it."""


class BidQueue(FigureRows):
    """The transactions that the node's next block would take, and those left out. A bar is a tip, and ◆ marks yours.

    Until a bid is chosen, the cursor is on the user's own, or else where the block ends.
    """

    bids: OfRun[Bids | None] = None
    _holders: OfRun[Holders]
    _middle = 0
    """The position around which rows are shown. It stays while the cursor moves among them."""
    _rows = 1
    starts_afresh = True

    @property
    def count(self) -> int:
        return 0 if self.bids is None else len(self.bids.ranked)

    @property
    def selected(self) -> Hash | None:
        """The transaction under the cursor."""
        return self.get_key(self.cursor) if self.count else None

    def show(self, bids: Bids, holders: Holders) -> None:
        self.bids = bids
        self._holders = holders
        self.follow_selection()
        if not self.is_holding:
            edge = max(0, bids.taken - 1) if bids.taken < self.count else 0
            self.set_reactive(FigureRows.cursor, max(bids.mine, default=edge))
            self._middle = self._middle if self.is_scrolled else self.cursor
        self.redraw()

    def get_key(self, index: int) -> Hash:
        assert self.bids is not None
        return self.bids.ranked[index].id

    @property
    def is_ranked(self) -> bool:
        return True

    def scroll_rows(self, step: int) -> bool:
        """Move the middle until other bids come into view. Near the ends of both groups, that takes several steps."""
        if self.bids is None:
            return False
        shown = set(self.drawn.values())
        last = self.count - 1
        middle = min(self._middle, last)
        while len(shown) < self.count and middle != (last if step > 0 else 0):
            middle = max(0, min(middle + step, last))
            _, positions = build_queue(self.bids, self._holders, self._rows, self.cursor, middle)
            if set(positions) != shown:
                self._middle = middle
                return True
        return False

    def keep_view(self, former_cursor: int) -> None:
        """Move the rows in view with the chosen bid."""
        self._middle = max(0, min(self._middle + self.cursor - former_cursor, self.count - 1))

    def draw(self, canvas: Canvas) -> None:
        if self.bids is None:
            return
        height = paint_foot(canvas, self.bids.sentence, (), None, "")
        if not self.is_scrolled and self.cursor not in self.drawn.values():
            self._middle = self.cursor
        self._rows = max(1, height - OTHER_ROWS)
        figure, positions = build_queue(self.bids, self._holders, self._rows, self.cursor, self._middle)
        paint_figures(canvas, [figure], height, "")
        top, below, lines = queue.arrange(figure, canvas.width, height)
        last = max((y for _, y in lines), default=top)
        if last < below - 2:
            canvas.put((canvas.width - len(self.bids.room)) // 2, (last + below) // 2, self.bids.room, "muted")
        self.drawn = {y: position for (_, y), position in zip(lines, positions, strict=True) if y < height}
        for y, position in self.drawn.items():
            if position == self.cursor:
                canvas.paint(1, y, queue.measure_left(figure, canvas.width) - 2, self.cursor_pen)
