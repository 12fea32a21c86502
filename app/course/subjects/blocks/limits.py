"""The branches of a run whose nodes disagree about the size of blocks."""

from collections.abc import Collection
from typing import Annotated, Final

from msgspec import Meta
from msgspec.structs import replace

from app.base.formatting import join_names, plural
from app.course.measurements.rule_changes import find_strict, is_large, measure_dropped_large, measure_strict_lead
from app.course.probe import Probe
from app.course.subjects.blocks._branches import find_root
from app.course.subjects.blocks._lanes import Palette
from app.course.subjects.subject import BaseSubject, Moment
from app.figures.blocks import SMALL_SIZE, Banner, Block, BlocksFigure, Lane
from app.figures.model import Caption
from app.run.blocks.followed_chains import Branch, list_branches, list_lost
from app.views.network.branches import number_node

LARGE: Final = "▲"
MAX_LANES: Final = 2
MAX_LISTED: Final = 4
COLUMNS: Final = 16
SHARED_BLOCKS: Final = 5
"""Shown before the step's first block, so that there are large and small ones to see."""


class Subject(BaseSubject, frozen=True):
    """The branches after the fault `block-size`: who follows each, and which blocks are large or dropped.

    Tags: the banner has the number of `chains=`. The caption has `small-ahead` or `small-behind` if there are two, and
    `large-dropped` if that has left one.
    """

    percent: Annotated[int, Meta(ge=1, le=1000)] = 100
    """The smaller limit, in per cent of the original one. Blocks above it are tall and amber, and marked ▲."""

    def build(self, moment: Moment) -> BlocksFigure:
        probe = moment.probe
        strict = find_strict(probe, self.percent)
        followed = list_branches(probe.world, probe.at_us)
        branches = sorted(followed, key=lambda branch: strict.isdisjoint(branch.followers))[:MAX_LANES]
        branches.reverse()  # large blocks lie above the limit
        last = max((branch.tip.height for branch in branches), default=probe.head.height)
        behind = min((branch.tip.height for branch in branches), default=last)
        first = max(1, find_root(probe, branches).height - SHARED_BLOCKS, min(behind - 2, last + 1 - COLUMNS))
        palette = Palette(probe, first, {}, yours="", hostile="", secret="", pays="")
        labels = [_name(branch, strict) if len(branches) > 1 else "all nodes" for branch in branches]
        lanes = palette.build_lanes(branches, labels, [0] * len(branches))
        lanes = [
            replace(lane, limit=SMALL_SIZE) if strict.issuperset(branch.followers) else lane
            for lane, branch in zip(lanes, branches, strict=True)
        ]
        lost = list_lost(probe.world, probe.at_us, first)
        if lost and len(lanes) < MAX_LANES and not moment.is_open:
            lanes.append(palette.build_lost(lost))
        caption = self._describe(probe, len(branches))
        title = "Two chains" if len(branches) > 1 else "One chain"
        return BlocksFigure(
            sentence=caption.sentence,
            tags=caption.tags,
            lanes=tuple(self._mark_lane(probe, lane) for lane in lanes),
            columns=max(COLUMNS, last + 1 - first),
            banner=Banner("banner", title, "yours", f"{LARGE} marks a large block", tags=(f"chains={len(branches)}",)),
        )

    def _mark_lane(self, probe: Probe, lane: Lane) -> Lane:
        return replace(lane, blocks=tuple(self._mark(probe, block) for block in lane.blocks))

    def _mark(self, probe: Probe, block: Block) -> Block:
        index = block.id.removeprefix("block-")
        if not (index.isdecimal() and is_large(probe, probe.world.tree.records[int(index)], self.percent)):
            return replace(block, size=SMALL_SIZE)
        return replace(block, label="", mark=LARGE, state="faded" if block.state == "faded" else "yours")

    def _describe(self, probe: Probe, chains: int) -> Caption:
        lead = measure_strict_lead(probe, self.percent)
        if chains > 1 and lead:
            sentence = f"The chain of small blocks is {plural(abs(lead), 'block')} {'ahead' if lead > 0 else 'behind'}."
            return Caption(sentence, ("small-ahead" if lead > 0 else "small-behind",))
        if chains > 1:
            return Caption("The nodes are on two branches.")
        if measure_dropped_large(probe, self.percent):
            return Caption("There is one chain. Large blocks on other branches were dropped.", ("large-dropped",))
        return Caption("There is one chain.")


def _name(branch: Branch, strict: Collection[int]) -> str:
    names = [*map(number_node, branch.followers)]
    who = join_names(names) if len(names) <= MAX_LISTED else plural(len(names), "node")
    kinds = {"small limit" if node in strict else "large limit" for node in branch.followers}
    return f"{kinds.pop()}: {who}" if len(kinds) == 1 else who
