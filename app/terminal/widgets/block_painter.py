"""Paints the strip of blocks: the chain grows to the right, rival branches below it, and the mempool feeds it."""

from typing import Final, NamedTuple

from app.base.formatting import plural
from app.base.glyphs import CUT, FINAL, PAYMENT, RIVAL
from app.base.models import ChainBlock, ChainPicture, Followers, Intake, Load
from app.base.text import clip
from app.terminal.widgets.block_box import DOT, LARGE, ROW, SIZES, SMALL, Box, BoxSize, build_box, couple, draw_box
from app.terminal.widgets.block_layout import GAP, choose_heights
from app.terminal.widgets.canvas import Canvas

NEXT: Final = "next"
"""The title and the entity of the block that is still to come."""
LATER: Final = "┄+"
"""Before the number of blocks that follow those in view."""
MEMPOOL_CELLS: Final = 13
FEED_CELLS: Final = 2
"""For the arrow from the mempool."""
FOLLOWER_CELLS: Final = 11
LEAST_COLUMNS: Final = 3
"""With fewer, the mempool is left out, and then the boxes shrink."""
RECENT_HEIGHTS: Final = 6
"""Until the chain is so much longer, the beginning of a lost branch of several blocks stays in view."""
LEGEND: Final = (
    (DOT, "muted", "a transaction"),
    (PAYMENT, "payment", "{whose}"),
    (FINAL, "final", "final"),
    (RIVAL, "stale", "not on the chain"),
    ("┄", "muted", "to come"),
)
_SIZE_PAIRS: Final = ((LARGE, SMALL), (SMALL, SMALL), (SMALL, ROW), (ROW, ROW))
"""For the chain and for its rivals, in order of preference."""


class Viewpoint(NamedTuple):
    """How the strip is looked at."""

    largest: BoxSize = LARGE
    selected: ChainBlock | None = None
    cursor_pen: str = ""
    """Empty to leave the selected block unmarked."""
    first: int | None = None
    """The first height, while a block is held in view. None follows the newest."""
    is_on_next: bool = False
    """Whether the cursor is on the block that is still to come."""


class Plan(NamedTuple):
    """What is shown, and how large."""

    main: BoxSize
    side: BoxSize
    pitch: int
    heights: list[int]
    """For each column."""
    lanes: list[int]


class StripPainter:
    """Draws the visible blocks of a picture, so a long chain costs no more than a short one."""

    def __init__(self, picture: ChainPicture, lanes: dict[str, int], canvas: Canvas, viewpoint: Viewpoint) -> None:
        self._picture = picture
        self._lanes = lanes
        self._canvas = canvas
        self._viewpoint = viewpoint
        self._low = min(block.height for block in picture.blocks)
        self._top = max(block.height for block in picture.blocks)
        self._is_whole = picture.height <= self._top
        """Whether the picture has the newest block."""
        self._is_forked = len(picture.followers) > 1
        self._tips = {lanes[block.block]: block for block in sorted(picture.blocks, key=lambda block: block.height)}
        self._ends: dict[str, int] = {}
        """The column after each block that has been drawn."""
        self.plan = self._choose_plan()

    # The plan ---------------------------------------------------------------------------------------------------------

    def _choose_plan(self) -> Plan:
        """Return the largest boxes at which the chain and its rivals fit. If none do, some lanes are left out."""
        canvas = self._canvas
        for main, side in _SIZE_PAIRS:
            if SIZES.index(main) > SIZES.index(self._viewpoint.largest):
                continue
            plan = self._build_plan(main, side)
            room = max(0, canvas.height - main.rows) // side.rows
            is_wide_enough = canvas.width // plan.pitch > LEAST_COLUMNS
            if is_wide_enough and main.rows <= canvas.height and room >= min(len(plan.lanes) - 1, 2):
                break
        selected = self._viewpoint.selected
        lane = self._lanes[selected.block] if selected else 0
        rivals = plan.lanes[1:]
        skipped = max(0, rivals.index(lane) + 1 - room) if lane in rivals else 0
        return plan._replace(lanes=[0, *rivals[skipped : skipped + room]])

    def _build_plan(self, main: BoxSize, side: BoxSize) -> Plan:
        letter_cells = max(len(block.letter) for block in self._picture.blocks)
        title_cells = len(f"{FINAL}{self._top}{RIVAL}") + letter_cells
        width = title_cells if main is ROW else max(main.width, title_cells + 2)
        pitch = width + 1
        free = self._canvas.width - 1 - self._measure_tail(pitch)
        if free - (mempool_cells := self._measure_mempool(pitch)) >= LEAST_COLUMNS * pitch:
            free -= mempool_cells
        count = max(1, free // pitch)
        heights = self._list_heights(count, max(1, (self._canvas.width - 1) // pitch))
        if not self._reaches_newest(heights):
            count_cells = len(f"{LATER}{max(self._top, self._picture.height)}")
            heights = self._list_heights(count, max(1, (self._canvas.width - count_cells) // pitch))
        lanes = {self._lanes[block.block] for block in self._picture.blocks if block.height in heights}
        return Plan(
            main=main._replace(width=width),
            side=side._replace(width=width),
            pitch=pitch,
            heights=heights,
            lanes=sorted(lanes | {0}),
        )

    def _reaches_newest(self, heights: list[int]) -> bool:
        return self._is_whole and self._top in heights

    def _measure_tail(self, pitch: int) -> int:
        """Return the cells for what follows the newest block."""
        if self._is_forked:
            return FOLLOWER_CELLS
        return pitch - 1 if self._awaits_block() else 0

    def _measure_mempool(self, pitch: int) -> int:
        """Return the cells that the mempool takes from the blocks. After a shorter branch, there is room anyway."""
        intake = self._picture.intake
        if intake is None or intake.head not in self._lanes:
            return 0
        behind = self._top - self._tips[self._lanes[intake.head]].height
        return max(0, FEED_CELLS + MEMPOOL_CELLS - behind * pitch)

    def _awaits_block(self) -> bool:
        """Return whether the next block is drawn. A proposal stands in its place."""
        tip = self._tips.get(0)
        return self._picture.intake is not None and tip is not None and tip.state != "pending" and not self._is_forked

    def _list_heights(self, count: int, most: int) -> list[int]:
        """Return the heights for ``count`` columns before the tail, or for ``most`` if the tail is out of sight."""
        selected = self._viewpoint.selected
        first = self._viewpoint.first
        if first is None or selected is None:
            return choose_heights(self._low, self._top, count, self._list_wanted())
        first = min(first, selected.height - 1)  # its parent shows whether the chain forks here
        first = max(first, selected.height - most + 1)
        first = max(self._low, min(first, self._top - count + 1))
        return [*range(first, min(first + most, self._top + 1))]

    def _list_wanted(self) -> list[int]:
        """Return the anchor's height and, if the chain forks there, the one before it."""
        anchor = self._find_anchor()
        if anchor is None:
            return []
        has_rival = any(block.height == anchor and self._lanes[block.block] for block in self._picture.blocks)
        return [anchor - 1, anchor] if has_rival else [anchor]

    def _find_anchor(self) -> int | None:
        """Return the picture's anchor, or else where a branch begins that nodes follow or have just abandoned."""
        if self._picture.anchor is not None:
            return self._picture.anchor
        followed = {chain.block for chain in self._picture.followers[1:]}
        roots: dict[str, int] = {}
        anchors = []
        for block in sorted(self._picture.blocks, key=lambda block: block.height):
            if self._lanes[block.block]:
                root = roots[block.block] = roots.get(block.parent or "", block.height)
                is_deep_and_recent = root < block.height > self._top - RECENT_HEIGHTS
                if root > self._low and (block.block in followed or is_deep_and_recent):
                    anchors.append(root)
        return min(anchors, default=None)

    def _get_size(self, lane: int) -> BoxSize:
        return self.plan.side if lane else self.plan.main

    def _get_top(self, lane: int) -> int:
        plan = self.plan
        return plan.main.rows + (plan.lanes.index(lane) - 1) * plan.side.rows if lane else 0

    def _get_middle(self, lane: int) -> int:
        return self._get_top(lane) + self._get_size(lane).rows // 2

    def _get_left(self, height: int) -> int:
        return 1 + self.plan.heights.index(height) * self.plan.pitch

    # Drawing ----------------------------------------------------------------------------------------------------------

    def paint(self) -> None:
        """Draw the blocks, what follows the newest ones, and a line of explanation if a row is left."""
        plan = self.plan
        in_view = [block for block in self._picture.blocks if block.height in plan.heights]
        for block in sorted(in_view, key=lambda block: (block.height, self._lanes[block.block])):
            if self._lanes[block.block] in plan.lanes:
                self._draw_block(block)
        if GAP in plan.heights:
            self._draw_gap()
        if not self._reaches_newest(plan.heights):
            self._draw_later(in_view)
        elif self._picture.intake is not None:
            self._draw_intake(self._picture.intake)
        unseen = [chain for chain in self._picture.followers if self._is_forked and not self._draw_followers(chain)]
        if self._picture.undone in self._ends:
            self._draw_note(self._lanes[self._picture.undone], f" {CUT} undone ", "solid-broken")
        hidden = {self._lanes[block.block] for block in in_view} - {*plan.lanes}
        self._draw_foot([chain for chain in unseen if chain is not self._picture.followers[0]], len(hidden))

    def _draw_block(self, block: ChainBlock) -> None:
        lane = self._lanes[block.block]
        box = build_box(block, is_rival=lane > 0)
        x = self._get_left(block.height)
        is_selected = block is self._viewpoint.selected and not self._viewpoint.is_on_next
        cursor_pen = self._viewpoint.cursor_pen if is_selected else ""
        y = self._get_top(lane)
        self._ends[block.block] = draw_box(self._canvas, x, y, box, self._get_size(lane), cursor_pen=cursor_pen)
        if block.height:
            self._draw_link(block, x, box)

    def _draw_link(self, block: ChainBlock, x: int, box: Box) -> None:
        """Draw the line to a block's parent, or only its end if the parent is out of sight."""
        canvas = self._canvas
        lane = self._lanes[block.block]
        y = self._get_middle(lane)
        parent = block.parent or ""
        if parent not in self._ends or self._lanes[parent] == lane:
            couple(canvas, self._ends.get(parent, x - 1), x, y, box.pen, line="┄" if box.is_dashed else "─")
            return
        turn = x - 1
        parent_y = self._get_middle(self._lanes[parent])
        is_continued = canvas.rows[parent_y][turn] != " "
        if not is_continued:
            couple(canvas, self._ends[parent], turn + 1, parent_y, box.pen)
        for row in range(min(y, parent_y) + 1, max(y, parent_y)):
            canvas.put(turn, row, "├" if canvas.rows[row][turn] == "╰" else "│", box.pen)
        couple(canvas, turn, x, y, box.pen)
        branching, bending, corner = ("┬", "╮", "╰") if y > parent_y else ("┴", "╯", "╭")
        canvas.put(turn, parent_y, branching if is_continued else bending, box.pen)
        canvas.put(turn, y, corner, box.pen)

    def _draw_gap(self) -> None:
        """Count the blocks that each lane leaves out."""
        plan = self.plan
        column = plan.heights.index(GAP)
        before = plan.heights[column - 1]
        after = plan.heights[column + 1]
        lanes = self._lanes
        left_out = [block for block in self._picture.blocks if before < block.height < after]
        for lane in plan.lanes:
            blocks = [block for block in left_out if lanes[block.block] == lanes.get(block.parent or "") == lane]
            count = len(blocks) if lane else after - before - 1
            if count:
                text = f"+{count}".center(plan.pitch, "┄")
                end = self._canvas.put(self._get_left(GAP) - 1, self._get_middle(lane), text, "muted")
                self._ends |= dict.fromkeys((block.block for block in blocks), end)

    def _draw_later(self, in_view: list[ChainBlock]) -> None:
        """Count the blocks of the chain that follow the last one in view, so that it isn't taken for the newest."""
        last = self.plan.heights[-1]
        for block in in_view:
            if block.height == last and self._lanes[block.block] == 0:
                count = max(self._tips[0].height, self._picture.height) - last
                text = f"{LATER}{count}" if count else ""
                x = min(self._ends[block.block], self._canvas.width - len(text))
                self._canvas.put(x, self._get_middle(0), text, "muted")

    def _draw_intake(self, intake: Intake) -> None:
        """Draw the next block, and the mempool in the lane that its node follows."""
        canvas = self._canvas
        lane = self._lanes.get(intake.head)
        if lane is None or lane not in self.plan.lanes:
            return
        size = self._get_size(lane)
        y = self._get_top(lane)
        middle = self._get_middle(lane)
        tip = self._tips[lane]
        x = self._ends.get(tip.block, 0) + 1
        if self._awaits_block() and tip.block in self._ends and x + size.width <= canvas.width:
            load = intake.next if tip.block == intake.head else Load()  # a node that lags builds on another block
            cursor_pen = self._viewpoint.cursor_pen if self._viewpoint.is_on_next else ""
            box = Box(NEXT, "muted", load, is_dashed=True, entity=NEXT)
            draw_box(canvas, x, y, box, size, cursor_pen=cursor_pen)
            couple(canvas, self._ends[tip.block], x, middle, "muted", line="┄")
        if x + self._measure_tail(self.plan.pitch) + FEED_CELLS + MEMPOOL_CELLS > canvas.width:
            return
        x = canvas.width - MEMPOOL_CELLS
        pen = "payment" if intake.mempool.mine else "muted"
        canvas.put(x - FEED_CELLS, middle, "◀", pen)
        waiting = f"{intake.mempool.transactions} waiting"
        title = waiting if size.rows == 1 else f"mempool {intake.node}"
        box = Box(clip(title, MEMPOOL_CELLS - 2), "muted", intake.mempool, waiting, is_dashed=True)
        draw_box(canvas, x, y, box, size._replace(width=MEMPOOL_CELLS))

    def _draw_followers(self, chain: Followers) -> bool:
        """Name a chain's nodes after its tip. Return whether that is in sight."""
        if chain.block not in self._ends:
            return False
        lane = self._lanes[chain.block]
        self._draw_note(lane, f"◂ {plural(len(chain.nodes), 'node')}", "pending" if lane else "canonical")
        self._draw_note(lane, " ".join(chain.nodes), "muted", is_optional=True)
        return True

    def _draw_note(self, lane: int, text: str, pen: str, *, is_optional: bool = False) -> None:
        """Write after all that a lane has, before the mempool. An optional note is left out unless it fits."""
        y = self._get_middle(lane)
        line = "".join(cell or " " for cell in self._canvas.rows[y])
        end = line.index("◀") if "◀" in line else len(line)
        x = len(line[:end].rstrip()) + 1
        if not is_optional or x + len(text) < end:
            self._canvas.put(x, y, clip(text, end - x), pen)

    def _draw_foot(self, unseen: list[Followers], hidden_lanes: int) -> None:
        """Say what is out of sight, or else what the marks mean."""
        canvas = self._canvas
        plan = self.plan
        y = canvas.height - 1
        if y < plan.main.rows + (len(plan.lanes) - 1) * plan.side.rows:
            if unseen or (hidden_lanes and canvas.height > 1):
                canvas.put(0, y, "▼", "pending")
            return
        if unseen:
            chain = unseen[0]
            name = f"{chain.height}{chain.letter}{RIVAL}"
            text = f"◂ {name} is followed by {plural(len(chain.nodes), 'node')}: {' '.join(chain.nodes)}"
            canvas.put(1, y, clip(text, canvas.width - 1), "pending")
        elif hidden_lanes:
            canvas.put(1, y, f"▼ {plural(hidden_lanes, 'more branch', 'more branches')}", "pending")
        else:
            x = 1
            for mark, pen, template in LEGEND:
                meaning = template.format(whose=self._picture.whose)
                if x + len(meaning) + 2 <= canvas.width:
                    x = canvas.put(canvas.put(x, y, mark, pen) + 1, y, meaning, "muted") + 3
