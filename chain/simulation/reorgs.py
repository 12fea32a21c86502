"""Forks and reorgs: blocks that compete for a place in the chain, and nodes that switch from one branch to another."""

from collections.abc import Callable, Iterator
from itertools import pairwise
from operator import itemgetter
from typing import NamedTuple

import numpy as np

from chain.consensus.base import Rules
from chain.consensus.block_tree import BlockRecord
from chain.consensus.traits import Counted
from chain.simulation.facts import get_online_heads, is_ancestor
from chain.simulation.joining import Joining, is_voted
from chain.simulation.world import World
from chain.units import NEVER, NodeId, TimeUs


class Fork(NamedTuple):
    """Two blocks with the same parent."""

    time_us: TimeUs
    """When the later one joined the chain or, from ``find_forks``, was published."""
    first: BlockRecord
    rival: BlockRecord
    """The later block."""


class ObservedReorg(NamedTuple):
    """A node abandons blocks that it followed."""

    time_us: TimeUs
    node: NodeId
    old: BlockRecord
    """The abandoned head."""
    new: BlockRecord
    depth: int
    """Number of abandoned blocks."""


class ForkFinder:
    """Follows the forks of a growing run. A proposal makes none until it joins the chain, which may be much later."""

    def __init__(self) -> None:
        self._count = 1
        self._proposals: list[BlockRecord] = []
        self._firsts: dict[int, BlockRecord] = {}  # the first child that joined, by the index of its parent

    def list_new(self, world: World) -> list[Fork]:
        """Return the forks since the last call, in chronological order."""
        records = [*self._proposals, *world.tree.records[self._count :]]
        self._count = len(world.tree)
        timed = list(zip(records, Joining(world).compute_times(records), strict=True))
        self._proposals = [record for record, joined_us in timed if joined_us == NEVER]
        forks = []
        for record, joined_us in sorted(timed, key=itemgetter(1)):
            assert record.parent is not None
            if joined_us < NEVER and (first := self._firsts.setdefault(record.parent.index, record)) is not record:
                forks.append(Fork(joined_us, first, record))
        return forks


def find_forks(world: World, start: int = 0, stop: int | None = None) -> Iterator[Fork]:
    """Yield the rivalries caused by blocks ``start`` up to ``stop``, in chronological order, also among proposals."""
    records = world.tree.records
    for rival in records[max(2, start) : stop]:
        parent = rival.parent
        assert parent is not None
        between = records[parent.index + 1 : rival.index] if parent.index < rival.index - 1 else ()
        first = next((record for record in between if record.parent is parent), None)
        if first is not None:
            yield Fork(rival.published_us, first, rival)


def get_winner(world: World, fork: Fork, at_us: TimeUs) -> BlockRecord | None:
    """Return the rival that the heads of all online nodes descend from, or None if they differ."""
    heads = [world.tree.records[index] for index in dict.fromkeys(get_online_heads(world, at_us).values())]
    rivals = (fork.first, fork.rival)
    return next((rival for rival in rivals if heads and all(is_ancestor(world, rival, head) for head in heads)), None)


def find_reorgs(world: World) -> Iterator[ObservedReorg]:
    """Yield all reorgs so far, fork by fork and node by node.

    Where nodes vote on each block, these are reversals of finality.
    """
    yield from ReorgFinder(world).find_around(0, world.now_us)


class ReorgFinder:
    """Finds the reorgs until its creation, and examines only the forks near the times that are asked for."""

    def __init__(self, world: World) -> None:
        self._world = world
        self._found: dict[tuple[int, int], list[ObservedReorg]] = {}
        rules = world.consensus.rules
        is_heaviest = type(rules).head is Rules.head
        is_known = world.consensus.traits.counted is not Counted.UNKNOWN  # otherwise its head need not be final
        self._is_voted = is_voted(world)
        self._follows_final = self._is_voted and is_known
        if self._follows_final:
            ranges = [] if _is_final_in_order(world) else [(1, len(world.tree))]
            self._iter_changes = _iter_final_changes
        elif is_heaviest:
            ranges = find_ranges(world, _has_won)
            self._iter_changes = _iter_heaviest_changes
        else:
            ranges = find_ranges(world, _is_agreed)
            self._iter_changes = _iter_followed_changes
        self._spans = {blocks: self._measure_span(*blocks) for blocks in ranges}

    def find_around(self, since_us: int, until_us: int) -> Iterator[ObservedReorg]:
        """Yield the reorgs from one time to another, together with all others that the same forks caused."""
        for blocks, (first_us, last_us) in self._spans.items():
            if first_us <= until_us and since_us <= last_us:
                if blocks not in self._found:
                    self._found[blocks] = list(self._examine(*blocks))
                yield from self._found[blocks]

    def _measure_span(self, start: int, stop: int) -> tuple[int, int]:
        """Return the first and last time at which these blocks can change the head of a node."""
        if self._follows_final:
            return 0, NEVER
        known_us = np.concatenate([record.known_us for record in self._world.tree.records[start:stop]])
        return int(known_us.min()), int(known_us.max(initial=0, where=known_us < NEVER))

    def _examine(self, start: int, stop: int) -> Iterator[ObservedReorg]:
        world = self._world
        for node in map(NodeId, range(world.node_count)):
            for time_us, old, new in self._iter_changes(world, node, start, stop):
                if new.parent is old or time_us > world.now_us:
                    continue
                kept = world.tree.get_fork_point(old, new)
                last = old
                if self._is_voted and not self._follows_final:  # leaving a proposal is no reorg
                    last = world.tree.get_fork_point(old, world.view(node, TimeUs(time_us - 1)).get_finalized())
                depth = last.height - kept.height
                if depth > 0:
                    yield ObservedReorg(TimeUs(time_us), node, old, new, depth)


def _is_final_in_order(world: World) -> bool:
    """Return whether the final blocks form one chain, and no node has finalised a block before its parent."""
    finals = [record for record in world.tree.records[1:] if record.final_us is not None]
    if any(child.parent is not parent for parent, child in pairwise(finals)):
        return False
    times_us = np.array([record.final_us for record in finals], dtype=np.int64)
    return bool((times_us[:-1] <= times_us[1:]).all())


HeadChange = tuple[int, BlockRecord, BlockRecord]
"""Time, old head and new head."""


def _iter_followed_changes(world: World, node: NodeId, start: int, stop: int) -> Iterator[HeadChange]:
    """Yield the changes of a node's head, evaluated each time a block of a fork reaches the node.

    Changes caused only by votes appear with the next block. Votes that have been forgotten no longer count.
    """
    records = world.tree.records[start:stop]
    head = records[0].parent
    for time_us in sorted(dict.fromkeys(record.get_known_us(node) for record in records)):
        if time_us <= world.now_us and head is not None:
            new = world.view(node, TimeUs(time_us)).get_head()
            if new is not head:
                yield time_us, head, new
                head = new


def _iter_heaviest_changes(world: World, node: NodeId, start: int, stop: int) -> Iterator[HeadChange]:
    return world.tree.iter_head_changes(node, start, stop)


def _iter_final_changes(world: World, node: NodeId, start: int, stop: int) -> Iterator[HeadChange]:
    records = world.tree.records
    finals = [
        (int(record.final_us[node]), record.index) for record in records[start:stop] if record.final_us is not None
    ]
    head = records[0]
    for final_us, index in sorted(finals):
        if final_us < NEVER:
            yield final_us, head, records[index]
            head = records[index]


def find_ranges(world: World, has_won: Callable[[World, BlockRecord, int], bool]) -> list[tuple[int, int]]:
    """Return index ranges of blocks that contain forks. Outside them, each block's parent is the previous one.

    A range starts after a block that all nodes followed, and ends when one branch has won everywhere.
    """
    records = world.tree.records
    forks = []
    start: int | None = None
    last_linear = 0
    for record in records[1:]:
        is_linear = record.parent is not None and record.parent.index == record.index - 1
        if not is_linear:
            start = last_linear if start is None else start
            assert record.parent is not None
            start = min(start, record.parent.index + 1)
        elif start is not None and has_won(world, record, start):
            forks.append((start, record.index + 1))
            start = None
        if is_linear and start is None:
            last_linear = record.index
    if start is not None:
        forks.append((start, len(records)))
    return forks


def _has_won(world: World, record: BlockRecord, start: int) -> bool:
    parent = record.parent
    assert parent is not None
    rivals = [r for r in world.tree.records[start : record.index] if r.weight >= parent.weight and r is not parent]
    settled = int(parent.known_us.max()) <= record.published_us
    return not rivals and settled


def _is_agreed(world: World, record: BlockRecord, _start: int) -> bool:
    """Return whether all nodes followed a block's parent when the block was published."""
    at_us = record.published_us
    return all(world.view(node, at_us).get_head() is record.parent for node in range(world.node_count))
