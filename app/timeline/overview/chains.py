"""The chains of a run as lanes: those that nodes follow, secret ones, and the blocks that were refused or lost."""

from collections.abc import Iterator, Sequence
from functools import reduce
from typing import Final

from app.base.formatting import name_maker, name_node, name_nodes, plural
from app.base.glyphs import FINAL
from app.figures.blocks import Banner, Block, BlocksFigure, Lane
from app.figures.model import State
from app.run.blocks.followed_chains import Branch, list_blocks, list_branches, list_lost
from app.run.blocks.heads import get_canonical, get_finalized
from app.run.faults.liveness import get_groups
from app.timeline.overview.cheats import Cheats
from app.views.network.map import compute_mining, describe_mining
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import get_online_heads
from chain.simulation.world import World
from chain.units import TimeUs

MAX_LANES: Final = 3
MIN_COLUMNS: Final = 8
MAX_COLUMNS: Final = 72
COLUMNS_AT_ONCE: Final = 4
"""The lanes gain room in steps, so that blocks don't shrink all the time."""
RECENT_BLOCKS: Final = 4
"""For so many blocks after nodes have left a branch, its beginning stays in view."""
NAMES_CELLS: Final = 32
"""Followers whose names take more are only counted."""
REGIONS: Final = {
    "NA": "North America",
    "SA": "South America",
    "EU": "Europe",
    "AP": "Asia",
    "JP": "Japan",
    "AU": "Australia",
}


def build_chains(world: World, at_us: TimeUs, cheats: Sequence[Cheats]) -> BlocksFigure:
    """Return the lanes, with a banner that says what is going on."""
    return _Chains(world, at_us, cheats).build()


class _Chains:
    def __init__(self, world: World, at_us: TimeUs, cheats: Sequence[Cheats]) -> None:
        self.world = world
        self.at_us = at_us
        self.cheats = cheats
        self.head = get_canonical(world, at_us)
        known = [branch for branch in list_branches(world, at_us) if not _is_students_secret(world, branch)]
        self.branches = _join_agreeing(world, known) or [Branch(self.head, ())]
        self.public = [branch for branch in self.branches if not branch.hidden]
        top = max(branch.height for branch in self.branches)
        self.refusals = [
            (node, block.header)
            for time_us, node, block, _ in world.invalid_blocks
            if time_us <= at_us and block.header.height <= top + 1
        ]
        last = max([top, *(header.height for _, header in self.refusals)])
        wanted = min(self._find_root().height, last + 1 - MIN_COLUMNS)
        self.lowest = max(0, wanted, last + 1 - MAX_COLUMNS)
        self.columns = max(MIN_COLUMNS, -(-(last + 1 - self.lowest) // COLUMNS_AT_ONCE) * COLUMNS_AT_ONCE)

    def _find_root(self) -> BlockRecord:
        """Return the newest block that no node has disputed lately."""
        tree = self.world.tree
        earlier = self.head.get_ancestor(max(0, self.head.height - RECENT_BLOCKS))
        heads = get_online_heads(self.world, TimeUs(max(0, earlier.published_us - 1)))
        tips = [*(tree.records[index] for index in set(heads.values())), *(branch.tip for branch in self.branches)]
        rivals = (tip for tip in tips if tree.get_fork_point(tip, self.head) is not tip)
        secret = (branch.tip for branch in self.branches if branch.hidden)
        return reduce(tree.get_fork_point, (*rivals, *secret), self.head)

    def build(self) -> BlocksFigure:
        lanes = [*self._iter_branch_lanes(), *self._iter_refused(), *self._iter_lost()]
        banner = self._build_banner()
        return BlocksFigure(
            sentence=f"{banner.label}.", lanes=tuple(lanes[:MAX_LANES]), columns=self.columns, banner=banner
        )

    def _build_banner(self) -> Banner:
        if self.cheats:
            return Banner("banner", self.cheats[0].describe(self.world), "broken", "")
        running = self.world.network.links.get_online(self.at_us)
        if not len(running):
            return Banner("banner", "No node is running", "broken", "")
        fork = reduce(self.world.tree.get_fork_point, (branch.tip for branch in self.branches))
        chains = f"{len(self.public)} chains since block {fork.height}" if len(self.public) > 1 else ""
        groups = get_groups(self.world, self.at_us)
        if len(set(groups[running].tolist())) > 1:
            return Banner("banner", "The network is split", "broken", chains)
        if chains:
            return Banner("banner", "A fork", "yours", chains)
        label = f"{plural(len(running), 'node follows', 'nodes follow')} one chain"
        return Banner("banner", label, "plain", describe_mining(compute_mining(self.world, self.at_us)))

    def _iter_branch_lanes(self) -> Iterator[Lane]:
        """Yield a lane for each branch, with the blocks that no earlier one has."""
        drawn: set[int] = set()
        for number, branch in enumerate(self.branches):
            chain = [record for record in list_blocks(self.world, branch.tip, self.lowest) if record.index not in drawn]
            drawn |= {record.index for record in chain}
            blocks = [self._build_block(record, self._find_state(record)) for record in chain]
            if branch.hidden:
                name = name_node(self.world, branch.followers[0])
                heights = range(max(self.lowest, branch.tip.height + 1), branch.height + 1)
                blocks += [
                    Block(f"secret-{number}-{height}", str(height), "broken", height - self.lowest, maker=name)
                    for height in heights
                ]
                note = plural(branch.hidden, "block")
                yield Lane(f"lane-{number}", f"{name}'s secret chain", "broken", tuple(blocks), note, is_secret=True)
            else:
                note = f"height {branch.height}"
                yield Lane(f"lane-{number}", self._name_followers(branch), "plain", tuple(blocks), note)

    def _name_followers(self, branch: Branch) -> str:
        if len(self.public) == 1:
            return "The chain" if len(self.branches) == 1 else "The public chain"
        count = plural(len(branch.followers), "node")
        where = self._name_region(branch.followers)
        names = name_nodes(self.world, branch.followers)
        return f"{count}{where}: {names}" if len(names) <= NAMES_CELLS else f"{count}{where}"

    def _name_region(self, nodes: Sequence[int]) -> str:
        """Return where some nodes are, if that is what they have in common."""
        regions = {self.world.network.places[node].region for node in nodes}
        return f" in {REGIONS[regions.pop()]}" if len(regions) == 1 < len(nodes) else ""

    def _find_state(self, record: BlockRecord) -> State:
        since_us = (cheats.since_us.get(record.origin) for cheats in self.cheats)
        is_hostile = any(time_us is not None and time_us <= record.published_us for time_us in since_us)
        return "broken" if is_hostile and record.height else "holds"

    def _build_block(self, record: BlockRecord, state: State) -> Block:
        is_large = self.columns == MIN_COLUMNS
        has_marks = is_large and len(self.public) == 1 and state != "faded"
        is_final = has_marks and record.height <= get_finalized(self.world, self.at_us).height
        return Block(
            id=f"block-{record.index}",
            label=str(record.height),
            state=state,
            column=record.height - self.lowest,
            mark=FINAL if is_final else "",
            maker=name_maker(self.world, record) if record.height else "",
            payments=len(record.block.transactions) if is_large else 0,
        )

    def _iter_refused(self) -> Iterator[Lane]:
        """Yield the lane of the invalid blocks in view, if there are any."""
        proposers = self.world.tables.proposers
        blocks = {}
        judges = set[int]()
        for node, header in self.refusals:
            if (column := header.height - self.lowest) >= 0:
                maker = name_node(self.world, proposers.index(header.proposer)) if header.proposer in proposers else ""
                label = str(header.height)
                blocks[column] = Block(f"refused-{label}", label, "broken", column, "✗", maker=maker)
                judges.add(node)
        if blocks:
            label = f"{plural(len(blocks), 'invalid block')}, rejected by {plural(len(judges), 'node')}"
            yield Lane("refused", label, "faded", tuple(blocks[column] for column in sorted(blocks)), is_apart=True)

    def _iter_lost(self) -> Iterator[Lane]:
        """Yield the lane of the blocks that nobody builds on, if any are in view."""
        lost = list_lost(self.world, self.at_us, self.lowest)
        lost = [record for record in lost if record.height < self.lowest + self.columns]
        if not lost:
            return
        label = plural(len(lost), "stale block")
        if any(record.parent in lost for record in lost):
            makers = sorted({record.origin for record in lost})
            label = f"{plural(len(lost), 'block')} undone{self._name_region(makers)}"
        blocks = tuple(self._build_block(record, "faded") for record in lost)
        yield Lane("lost", label, "faded", blocks, self._describe_payments(lost), is_apart=len(self.branches) > 1)

    def _describe_payments(self, lost: Sequence[BlockRecord]) -> str:
        """Return what has become of the payments in lost blocks."""
        fork = reduce(self.world.tree.get_fork_point, lost, self.head)
        chain = list_blocks(self.world, self.head, fork.height + 1)
        payments = {signed.id for record in lost for signed in record.block.transactions}
        kept = payments.intersection(signed.id for record in chain for signed in record.block.transactions)
        return f"{len(kept)} of {plural(len(payments), 'payment')} also on the chain" if payments else ""


def _is_students_secret(world: World, branch: Branch) -> bool:
    return branch.hidden > 0 and branch.followers[0] in world.tables.owners


def _join_agreeing(world: World, branches: Sequence[Branch]) -> list[Branch]:
    """Return branches without those that merely lag behind another, as the sides of a fresh split do."""
    kept: list[Branch] = []
    for branch in branches:
        for position, other in enumerate(kept):
            fork = world.tree.get_fork_point(branch.tip, other.tip)
            if not branch.hidden and fork in (branch.tip, other.tip):
                tip = other.tip if fork is branch.tip else branch.tip
                kept[position] = Branch(tip, tuple(sorted((*other.followers, *branch.followers))))
                break
        else:
            kept.append(branch)
    return kept
