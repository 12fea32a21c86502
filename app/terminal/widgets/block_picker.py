"""Base class of the block diagrams: arrows and clicks select a block, enter opens it."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any

from textual.message import Message
from textual.reactive import reactive

from app.base.glyphs import WAITING
from app.base.models import ChainBlock
from app.terminal.widgets.canvas import Canvas, CanvasWidget
from app.terminal.widgets.keys import bind


class BlockPicker(CanvasWidget, can_focus=True):
    """A diagram of blocks with a selection."""

    BINDINGS = [
        bind("left", "move(-1)", "blocks.left", "Choose the previous block"),
        bind("right", "move(1)", "blocks.right", "Choose the next block"),
        bind("up", "lane(-1)", "blocks.up", "Choose the branch above"),
        bind("down", "lane(1)", "blocks.down", "Choose the branch below"),
        bind("end", "follow", "blocks.follow", "Go to the tip and stay there"),
        bind("enter", "open", "blocks.open", "Open the selected block", show=True),
    ]
    blocks: tuple[ChainBlock, ...] = ()
    chosen: reactive[str | None] = reactive(None)

    @dataclass
    class BlockChosen(Message):
        """Another block was selected."""

        block: str

    def __init__(self, *shown: Any, **options: Any) -> None:
        self._take(())
        super().__init__(*shown, **options)

    def _take(self, blocks: tuple[ChainBlock, ...]) -> None:
        self.blocks = blocks
        self._lanes = compute_lanes(blocks)
        self._known = {block.block: block for block in blocks}
        main = [block for block in blocks if self._lanes[block.block] == 0]
        self._tip = max(main, key=lambda block: block.height).block if main else None

    def draw(self, canvas: Canvas) -> None:
        if self.blocks:
            self.draw_blocks(canvas)
        else:
            canvas.put(2, min(1, canvas.height - 1), f"{WAITING} no blocks yet", "muted")

    def draw_blocks(self, canvas: Canvas) -> None:
        """Draw the blocks. There is at least one."""
        raise NotImplementedError

    def choose(self, entity: str | None) -> bool:
        if entity is None or entity == self.chosen:
            return False
        self.chosen = entity
        return self.post_message(self.BlockChosen(entity))

    def action_move(self, step: int) -> None:
        """Select the parent (-1) or a child (1), or else another block at that height, preferably in the same lane."""
        here = self._known.get(self.chosen or "")
        lanes = self._lanes
        if here is None:
            self.choose(self._tip)
            return

        def get_rank(block: ChainBlock) -> tuple[bool, bool, int]:
            is_related = block.block == here.parent or block.parent == here.block
            return not is_related, lanes[block.block] != lanes[here.block], lanes[block.block]

        there = [block for block in self.blocks if block.height == here.height + step]
        self.choose(min(there, key=get_rank).block if there else None)

    def action_lane(self, step: int) -> None:
        """Select a block on another branch, at the nearest height."""
        here = self._known.get(self.chosen or "")
        lanes = self._lanes
        if here is None:
            self.choose(self._tip)
            return

        def get_rank(block: ChainBlock) -> tuple[int, int, int]:
            return abs(block.height - here.height), abs(lanes[block.block] - lanes[here.block]), block.height

        there = [block for block in self.blocks if (lanes[block.block] - lanes[here.block]) * step > 0]
        self.choose(min(there, key=get_rank).block if there else None)

    def action_open(self) -> None:
        if self.chosen is not None:
            self.post_message(self.Opened())


def compute_lanes(blocks: Iterable[ChainBlock]) -> dict[str, int]:
    """Return each block's lane: a row, chosen so that branches never overlap.

    The canonical chain, with what is proposed on top of it, is lane 0. Each other branch, in order of height and then
    of length, takes the lowest lane that is free from its fork to its tip, so that earlier blocks keep their place as
    the tree grows.
    """
    ordered = sorted(blocks, key=lambda block: (block.height, block.block))
    known = {block.block: block for block in ordered}
    tips = _get_branch_tips(ordered, known)
    ordered.sort(key=lambda block: (block.height, -known[tips[block.block]].height))
    lanes = {block.block: 0 for block in ordered if block.state in ("canonical", "final")}
    main = {known[lane].height for lane in lanes}
    busy: list[int] = []  # the height up to which each side lane is occupied
    for block in ordered:
        if block.block in lanes:
            continue
        if block.state == "pending" and block.height not in main and lanes.get(block.parent or "") == 0:
            lanes[block.block] = 0
            main.add(block.height)
        elif block.parent in lanes and lanes[block.parent] > 0 and tips[block.parent] == tips[block.block]:
            lanes[block.block] = lanes[block.parent]
        else:
            lane = next((number for number, until in enumerate(busy) if until < block.height), len(busy))
            busy[lane : lane + 1] = [known[tips[block.block]].height]
            lanes[block.block] = lane + 1
    return lanes


def _get_branch_tips(ordered: list[ChainBlock], known: dict[str, ChainBlock]) -> dict[str, str]:
    """Return each block's highest descendant; ties go to the first identifier."""
    tips = {block.block: block.block for block in ordered}
    for block in reversed(ordered):
        if block.parent in tips:
            ours = known[tips[block.block]]
            theirs = known[tips[block.parent]]
            if theirs.block == block.parent or (-ours.height, ours.block) < (-theirs.height, theirs.block):
                tips[block.parent] = ours.block
    return tips
