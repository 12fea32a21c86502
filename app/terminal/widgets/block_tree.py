"""The block tree: height increases to the right, and every branch has its own lane.

Only visible blocks are drawn, so a long chain costs no more than a short one. The view follows the tip until the user
scrolls or selects a block, and again after ``end``.
"""

from dataclasses import dataclass
from typing import Final

from textual.actions import SkipAction
from textual.geometry import Size
from textual.message import Message
from textual.scroll_view import ScrollView

from app.base.glyphs import BLOCK, FINAL, STALE, WAITING
from app.base.models import ChainBlock, Followers
from app.base.text import clean
from app.terminal.widgets.block_picker import BlockPicker
from app.terminal.widgets.canvas import Canvas
from app.terminal.widgets.keys import bind

ZOOMS: Final = (3, 6, 11, 17)
"""Cells per height at each zoom level."""
AXIS_ROWS: Final = 2
LANE_ROWS: Final = 3
FOLLOWER_CELLS: Final = 14
"""Room after the highest block, for the number of its followers."""
_GLYPHS: Final = {"canonical": BLOCK, "final": FINAL, "stale": STALE, "pending": WAITING}
_STATE_WORDS: Final = {"canonical": "", "final": "final", "stale": "stale", "pending": "pending"}


class BlockTreeWidget(BlockPicker, ScrollView):
    """The blocks by height, with branches below each other."""

    BORDER_TITLE = "Blocks by height"
    DEFAULT_CSS = """
    BlockTreeWidget {
        overflow-x: auto; overflow-y: auto; scrollbar-size-horizontal: 1; scrollbar-size-vertical: 1;
        scrollbar-color: $line; scrollbar-background: $background;
    }
    """
    BINDINGS = [
        bind("home", "first", "blocks.first", "Choose the first block"),
        bind("plus,equals_sign", "zoom(1)", "blocks.in", "More room for each block"),
        bind("minus", "zoom(-1)", "blocks.out", "Less room for each block"),
    ]
    is_following = True
    followers: tuple[Followers, ...] = ()
    zoom = 2
    _most_zoom = len(ZOOMS) - 1
    """The largest zoom level that shows two long branches from where they part."""

    @dataclass
    class EndAsked(Message):
        """The user asked for the first block (-1) or the tip (1), which may not be loaded."""

        end: int

    def _take(self, blocks: tuple[ChainBlock, ...]) -> None:
        super()._take(blocks)
        self._by_height: dict[int, list[ChainBlock]] = {}
        for block in blocks:
            self._by_height.setdefault(block.height, []).append(block)
        self.first = min(self._by_height, default=0)
        """The lowest height."""

    @property
    def step(self) -> int:
        """Cells per height."""
        return ZOOMS[min(self.zoom, self._most_zoom)]

    def _fit_fork(self) -> None:
        """While following the tip, make room for rival chains that nodes follow, or else for the latest deep fork."""
        roots = dict[str, int]()
        fork = -1
        for block in self.blocks:
            if block.state in ("stale", "pending"):
                roots[block.block] = roots.get(block.parent or "", block.height)
                fork = max(fork, roots[block.block] if block.height > roots[block.block] else -1)
        followed = [roots[chain.block] for chain in self.followers if chain.block in roots]
        fork = min(followed, default=fork)
        heights = max(self._by_height, default=0) - fork + 2
        fitting = [index for index, step in enumerate(ZOOMS) if self._measure(heights, step) <= self.size.width]
        self._most_zoom = fitting[-1] if fork >= 0 and fitting else len(ZOOMS) - 1

    def show(self, blocks: tuple[ChainBlock, ...]) -> None:
        """Update the blocks. Passing the same tuple again is free."""
        if blocks is not self.blocks:
            self._take(blocks)
            self._resize()

    def show_followers(self, followers: tuple[Followers, ...]) -> None:
        """Say who follows which chain."""
        if followers != self.followers:
            self.followers = followers
            self._resize()

    def _measure(self, heights: int, step: int) -> int:
        """Return the width of so many heights."""
        return heights * step + (max(4, FOLLOWER_CELLS + 3 - step) if self.followers else 4)

    def _resize(self) -> None:
        heights = max(self._by_height, default=0) - self.first + 1
        lanes = max(self._lanes.values(), default=0) + 1
        if self.is_following:
            self._fit_fork()
        self.virtual_size = Size(self._measure(heights, self.step), AXIS_ROWS + lanes * LANE_ROWS)
        if self.is_following and self.is_attached:
            self.scroll_to(x=self.max_scroll_x, y=0, animate=False, force=True, immediate=True)
        self.refresh()

    def on_resize(self) -> None:
        """Stay at the tip."""
        self._resize()

    def watch_scroll_x(self, old_value: float, new_value: float) -> None:
        """Follow the tip only while scrolled to the right end."""
        super().watch_scroll_x(old_value, new_value)
        self.is_following = round(new_value) >= self.max_scroll_x

    def draw_blocks(self, canvas: Canvas) -> None:
        """Draw the visible blocks, below an axis that doesn't scroll vertically."""
        step = self.step
        left, top = self.scroll_offset
        low = self.first + left // step - 1
        high = self.first + (left + canvas.width) // step + 1
        for height in range(low, high + 1):
            for block in self._by_height.get(height, ()):
                self._draw_block(canvas, block, 2 + (height - self.first) * step - left, step, top)
        for chain in self.followers:
            self._draw_followers(canvas, chain)
        for y in range(AXIS_ROWS):  # the axis covers lanes that scrolled under it
            canvas.put(0, y, " " * canvas.width)
        every = max(1, -(-8 // step))
        for height in range(low, high + 1):
            if height in self._by_height and height % every == 0:
                canvas.put(2 + (height - self.first) * step - left, 0, str(height), "muted")
                canvas.put(2 + (height - self.first) * step - left, 1, "╷", "border")

    def _draw_followers(self, canvas: Canvas, chain: Followers) -> None:
        """Name a chain's followers after its tip. A tip that is out of sight is named at the left edge."""
        left, top = self.scroll_offset
        lane = self._lanes.get(chain.block)
        is_rival = chain is not self.followers[0]
        x = 2 + (chain.height - self.first) * self.step - left + 2
        count = f"{len(chain.nodes)} {'node' if len(chain.nodes) == 1 else 'nodes'}"
        text = f"◂ {count}"
        if lane is None or x < 2:
            if not is_rival or x >= 2:
                return
            x = 0
            text = f"◂ #{chain.height}′ is followed by {count}"
        y = canvas.height - 1 if lane is None else AXIS_ROWS + lane * LANE_ROWS - top
        if y >= canvas.height:
            x = 0
            y = canvas.height - 1
            text = f"▼ #{chain.height}′ is followed by {count}"
        x = canvas.put(x, y, f"{text} ", "pending" if is_rival else "text")
        names = " ".join(chain.nodes[: canvas.width // 2])
        after = "".join(canvas.rows[y][x:]) if y >= 0 else ""
        free = len(after) - len(after.lstrip()) - 1  # a later fork may use the same lane
        if len(self.followers) > 1 and free > 7:
            canvas.put(x, y, clean(names, free), "muted")

    def _draw_block(self, canvas: Canvas, block: ChainBlock, x: int, step: int, top: int) -> None:
        lane = self._lanes[block.block]
        y = AXIS_ROWS + lane * LANE_ROWS - top
        pen = "bad" if block.is_conflicting else block.state
        if block.parent in self._known:
            self._draw_edge(
                canvas, x, y, step=step, lanes=lane - self._lanes[block.parent], pen=pen, is_thin=block.state == "stale"
            )
        is_chosen = block.block == self.chosen
        glyph = FINAL if block.is_conflicting else _GLYPHS[block.state]
        canvas.put(x, y, glyph, self.cursor_pen if is_chosen else pen, block.block)
        if step >= 6:
            label = clean(block.label, step - 2)
            end = canvas.put(x, y + 1, label, self.cursor_pen if is_chosen else "muted", block.block)
        if step >= 11:
            word = _STATE_WORDS[block.state] if step >= 17 or block.state == "stale" else ""
            if block.is_conflicting:
                word = "also final" if step >= 17 else "final"
            canvas.put(end + 1, y + 1, clean(word or block.proposer, step - 6), pen, block.block)
        if step >= 17:
            text = f"{block.proposer} · {block.transactions} tx"
            canvas.put(x, y + 2, clean(text, step - 2), "muted", block.block)

    def _draw_edge(self, canvas: Canvas, x: int, y: int, step: int, lanes: int, pen: str, *, is_thin: bool) -> None:
        """Draw the line from the parent, ``step`` cells to the left and ``lanes`` lanes away."""
        flat, down, corner, rising, end = "─│└┌┘" if is_thin else "━┃┗┏┛"
        if lanes == 0:
            canvas.put(x - step + 1, y, flat * (step - 1), pen)
            return
        turn = x - 2
        parent_y = y - lanes * LANE_ROWS
        if lanes < 0:  # the parent is in a lower lane
            canvas.put(x - step + 1, parent_y, flat * (turn - x + step - 1) + end, pen)
            corner = rising
        for row in range(min(y, parent_y) + 1, max(y, parent_y)):
            if 0 <= row < canvas.height and 0 <= turn < canvas.width and canvas.rows[row][turn] == " ":
                canvas.put(turn, row, down, pen)
        canvas.put(turn, y, corner + flat * (x - turn - 1), pen)

    def choose(self, entity: str | None) -> bool:
        """Select a block, scroll to it, and post a message."""
        if not super().choose(entity):
            return False
        self.show_chosen()
        self.is_following = self.chosen == self._tip
        return True

    def show_chosen(self) -> None:
        """Scroll to the selected block."""
        block = self._known.get(self.chosen or "")
        if block is None:
            return
        step = self.step
        (left, top) = self.scroll_offset
        (width, height) = self.size
        x = (block.height - self.first) * step
        y = self._lanes[block.block] * LANE_ROWS
        if x < left or x + step > left + width:
            left = max(0, min(self.max_scroll_x, x - width // 2))
        top = min(top, y) if y < top else max(top, y + LANE_ROWS + AXIS_ROWS - height)
        self.scroll_to(x=left, y=max(0, top), animate=False, force=True, immediate=True)

    def action_first(self) -> None:
        self.post_message(self.EndAsked(-1))

    def action_follow(self) -> None:
        """Go to the tip. If it is followed already, pass the key on (go to now)."""
        if self.is_following and self.chosen in (None, self._tip):
            raise SkipAction
        self.post_message(self.EndAsked(1))

    def action_zoom(self, step: int) -> None:
        """Change the width of a height."""
        self.zoom = max(0, min(len(ZOOMS) - 1, ZOOMS.index(self.step) + step))
        self._resize()
        if not self.is_following:
            self.show_chosen()
