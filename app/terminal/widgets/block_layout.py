"""Where the strip of blocks puts each block: a lane for each branch, and a column for each height."""

from collections.abc import Iterable, Sequence
from math import inf
from typing import Final

from app.base.models import ChainBlock

GAP: Final = -1
"""A column that stands for the heights between its neighbours."""
NEWEST_AFTER_GAP: Final = 2


def choose_heights(low: int, top: int, count: int, wanted: Sequence[int]) -> list[int]:
    """Return the newest heights for so many columns. Older ones that are wanted come before a ``GAP``, if they fit."""
    first = max(low, top - count + 1)
    room = count - 1 - NEWEST_AFTER_GAP
    kept = [height for height in wanted if height >= low][-room:] if room > 0 else []
    if not kept or kept[0] >= first:
        return [*range(first, top + 1)]
    newest = count - len(kept) - 1
    return [*kept, GAP, *range(top - newest + 1, top + 1)]


def compute_lanes(blocks: Iterable[ChainBlock]) -> dict[str, int]:
    """Return each block's lane: a row, chosen so that branches never overlap.

    The canonical chain, with what is proposed on top of it, is lane 0. Each other branch, in order of height and then
    of length, takes the lowest lane that is free from its fork to its tip, so that earlier blocks keep their place as
    the tree grows. A branch that may still win keeps its lane.
    """
    ordered = sorted(blocks, key=lambda block: (block.height, block.block))
    known = {block.block: block for block in ordered}
    tips = _get_branch_tips(ordered, known)
    ordered.sort(key=lambda block: (block.height, -known[tips[block.block]].height))
    lanes = {block.block: 0 for block in ordered if block.state in ("canonical", "final")}
    main = {known[lane].height for lane in lanes}
    busy: list[float] = []  # the height up to which each side lane is occupied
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
            tip = known[tips[block.block]]
            busy[lane : lane + 1] = [inf if tip.state == "pending" else tip.height]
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
