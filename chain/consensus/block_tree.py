"""All valid blocks of a run, with the time at which each node knew them.

Node ``n`` knows block ``b`` at time ``t`` if ``known_us[b][n] <= t``. A block is known only once its parent is, so
``known_us`` is the elementwise maximum of the block's arrival and its parent's ``known_us``, and later still if it has
to wait for the node's clock. Heads at any time, past or present, are queries over this table. Blocks are in order of
publication, genesis first.
"""

from bisect import bisect_right, insort
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from itertools import islice
from typing import Any, NamedTuple

import numpy as np
import numpy.typing as npt

from chain.ledger.block import Block
from chain.units import NEVER, Hash, NodeId, TimeUs, format_time

Times = npt.NDArray[np.int64]
Nodes = npt.NDArray[np.intp]
"""Node indices, or one index per node."""


@dataclass(slots=True, eq=False)
class BlockRecord:
    """A published block, with its arrival and finality at each node.

    Records of the same block are equal, also in different runs, where their times and indices may differ. Whatever
    depends on those has to compare with ``is``.
    """

    index: int
    """Position in order of publication; genesis is 0."""
    hash: Hash
    block: Block
    height: int
    parent: BlockRecord | None
    state: Any
    """The protocol's state after the block."""
    weight: int
    """Weight of the branch up to this block."""
    origin: NodeId
    """The node that published it."""
    published_us: TimeUs
    arrival_us: Times
    """When each node received the block itself."""
    known_us: Times
    """When each node took the block up: it had the block and all its ancestors, and its clock admitted them."""
    final_us: Times | None = None
    """When each node's agent finalized the block, NEVER if it has not; None if no agent has."""
    lead: int = 0
    """Lower bound on how much this branch outweighs every competing subtree of blocks published before this one.
    Negative if a competing subtree might be heavier."""

    choices: list[tuple[TimeUs, Nodes]] | None = None
    """The child each node prefers (-1: the first it received), with the time of each change; None if never set."""
    shortcut: BlockRecord | None = None
    """An ancestor by way of which any other is found in logarithmic time."""

    def __eq__(self, other: object) -> bool:
        return self.hash == other.hash if isinstance(other, BlockRecord) else NotImplemented

    def __hash__(self) -> int:
        return hash(self.hash)

    def __repr__(self) -> str:
        return (
            f"<BlockRecord {self.height} {self.hash.hex()[:12]}, n{self.origin:02d}, {format_time(self.published_us)}>"
        )

    def get_known_us(self, node: NodeId) -> int:
        """Return when a node knew the block; NEVER if it does not yet."""
        return int(self.known_us[node])

    def get_ancestor(self, height: int) -> BlockRecord:
        """Return the ancestor at a height, or the block itself if it is not higher."""
        record = self
        while record.height > height and record.parent is not None:
            shortcut = record.shortcut
            record = shortcut if shortcut is not None and shortcut.height >= height else record.parent
        return record


def _choose_shortcut(parent: BlockRecord) -> BlockRecord:
    """Return the shortcut of a child: two of equal length merge (Myers, An applicative random-access stack, 1983)."""
    near = parent.shortcut or parent
    far = near.shortcut or near
    return far if parent.height - near.height == near.height - far.height else parent


class _Frozen(NamedTuple):
    """The parts of a tree that change."""

    blocks: int
    times: list[tuple[Times, Times]]
    """Shared with the tree, since only ``update_known`` changes times."""
    finals: list[int]
    marks: dict[int, tuple[Any, Any]]
    """``final_us`` and ``choices``, by block index."""


class BlockTree:
    """The published blocks, indexed by order and by hash."""

    __slots__ = (
        *("__weakref__", "_best", "_finals", "_index", "_marked", "_published_us", "_times", "_total_weights"),
        "records",
    )

    def __init__(self) -> None:
        self.records: list[BlockRecord] = []
        self._index: dict[Hash, int] = {}
        self._published_us: list[int] = []
        self._times: list[tuple[Times, Times]] = []  # arrival_us and known_us per block, for freeze()
        self._finals: list[int] = []  # blocks that any node has finalized, by height
        self._marked: dict[int, None] = {}  # blocks with final times or choices
        self._total_weights: list[int] = []  # of the first i+1 blocks on all branches
        self._best: list[BlockRecord] = []  # heaviest among the first i+1, earliest published on ties

    def add(
        self,
        block: Block,
        state: Any,
        weight: int,
        origin: NodeId,
        published_us: TimeUs,
        arrival_us: Times,
        due_us: Times | None = None,
    ) -> BlockRecord:
        """Append a block and return its record. Its parent must be present, except for genesis.

        ``due_us`` is when each node's clock admits it.
        """
        parent = self.records[self._index[block.header.parent]] if self.records else None
        known_us = arrival_us if parent is None else np.maximum(arrival_us, parent.known_us)
        if due_us is not None:
            known_us = np.maximum(known_us, due_us)
        if known_us.tobytes() == arrival_us.tobytes():  # faster than comparing arrays
            known_us = arrival_us  # one array for both
        height = block.header.height
        record = BlockRecord(
            index=len(self.records),
            hash=block.hash,
            block=block,
            height=height,
            parent=parent,
            state=state,
            weight=weight,
            origin=origin,
            published_us=published_us,
            arrival_us=arrival_us,
            known_us=known_us,
            shortcut=parent and _choose_shortcut(parent),
        )
        record.lead = self._compute_lead(record)
        best = self._best[-1] if self._best else record
        self._best.append(record if weight > best.weight else best)
        self.records.append(record)
        self._published_us.append(published_us)
        self._times.append((arrival_us, known_us))
        self._index[record.hash] = record.index
        return record

    def _compute_lead(self, record: BlockRecord) -> int:
        """Record a block's own weight and return its lead.

        Competing subtrees have grown at most by the blocks published since the parent.
        """
        parent = record.parent
        totals = self._total_weights
        if parent is None:
            totals.append(0)
            return 0
        own = record.weight - parent.weight
        since = totals[-1] - totals[parent.index]
        totals.append(totals[-1] + own)
        return own - since + min(parent.lead, 0)

    def __len__(self) -> int:
        return len(self.records)

    def __contains__(self, block: Hash) -> bool:
        return block in self._index

    def __getitem__(self, block: Hash) -> BlockRecord:
        return self.records[self._index[block]]

    def get(self, block: Hash) -> BlockRecord | None:
        """Return the record of a block, or None."""
        index = self._index.get(block)
        return None if index is None else self.records[index]

    def count_published(self, at_us: TimeUs) -> int:
        """Return how many blocks had been published at a moment."""
        return bisect_right(self._published_us, at_us)

    def get_best(self, at_us: TimeUs) -> BlockRecord:
        """Return the heaviest block published by a time, the earliest on ties, even if few nodes know it."""
        return self._best[max(0, self.count_published(at_us) - 1)]

    def find_best(self, at_us: TimeUs, counts: Callable[[BlockRecord], bool]) -> BlockRecord:
        """Return the same among the blocks that count."""
        chosen = self.records[0]
        for index in range(self.count_published(at_us) - 1, 0, -1):
            if self._best[index].weight < chosen.weight:
                break
            record = self.records[index]
            if record.weight >= chosen.weight and counts(record):
                chosen = record
        return chosen

    def get_head(self, node: NodeId, at_us: TimeUs) -> BlockRecord:
        """Return the heaviest block a node knew. Ties go to the one received first, then to the smaller hash."""
        records = self.records
        best = self._best
        chosen = records[0]
        chosen_rank = (0, 0, b"")
        for index in range(self.count_published(at_us) - 1, 0, -1):
            if best[index].weight < chosen.weight:
                break
            record = records[index]
            if record.weight < chosen.weight:
                continue
            known_us = int(record.known_us[node])
            if known_us <= at_us:
                rank = (-record.weight, known_us, record.hash)
                if chosen.index == 0 or rank < chosen_rank:
                    chosen = record
                    chosen_rank = rank
        return chosen

    def finalize(self, record: BlockRecord, node: NodeId, at_us: TimeUs) -> None:
        """Record that a node finalized a block."""
        if record.final_us is None:
            record.final_us = np.full(len(record.known_us), NEVER, dtype=np.int64)
            insort(self._finals, record.index, key=lambda index: self.records[index].height)
            self._marked[record.index] = None
        final_us = record.final_us.copy()  # checkpoints share the array, so replace it
        final_us[node] = min(at_us, final_us.item(node))
        record.final_us = final_us

    def finalize_for(self, record: BlockRecord, nodes: Nodes, at_us: TimeUs) -> None:
        """Record that several nodes (at least one) finalized a block."""
        self.finalize(record, NodeId(int(nodes[0])), at_us)
        assert record.final_us is not None
        record.final_us[nodes] = np.minimum(record.final_us[nodes], at_us)  # finalize() has just copied it

    def prefer(self, parent: BlockRecord, at_us: TimeUs, choices: Nodes) -> None:
        """Record which child of a block each node prefers from a time on."""
        parent.choices = [*(parent.choices or ()), (at_us, choices)]  # checkpoints use the previous list
        self._marked[parent.index] = None

    def get_choices(self, parent: BlockRecord, at_us: TimeUs) -> Nodes | None:
        """Return the index of the child each node preferred at a time, or None if none was set."""
        for since_us, choices in reversed(parent.choices or ()):
            if since_us <= at_us:
                return choices
        return None

    def get_final(self, node: NodeId, at_us: TimeUs) -> BlockRecord:
        """Return the highest block a node had finalized, initially genesis."""
        for index in self._iter_finals(at_us):
            final_us = self.records[index].final_us
            if final_us is not None and final_us.item(node) <= at_us:
                return self.records[index]
        return self.records[0]

    def get_first_final(self, at_us: TimeUs) -> BlockRecord:
        """Return the highest block that any node had finalized, initially genesis."""
        for index in self._iter_finals(at_us):
            final_us = self.records[index].final_us
            if final_us is not None and int(final_us.min()) <= at_us:
                return self.records[index]
        return self.records[0]

    def _iter_finals(self, at_us: TimeUs) -> Iterator[int]:
        """Yield the final blocks, highest first. For a past time, skip heights that no block had reached."""
        if at_us >= self._published_us[-1]:
            return reversed(self._finals)
        count = bisect_right(self._finals, self.count_published(at_us), key=lambda index: self.records[index].height)
        return (self._finals[position] for position in reversed(range(count)))

    def iter_branch(self, head: BlockRecord) -> Iterator[BlockRecord]:
        """Yield a block and its ancestors, genesis last."""
        record: BlockRecord | None = head
        while record is not None:
            yield record
            record = record.parent

    def get_ancestor(self, record: BlockRecord, height: int) -> BlockRecord:
        """Return ``record.get_ancestor(height)``."""
        return record.get_ancestor(height)

    def get_fork_point(self, one: BlockRecord, other: BlockRecord) -> BlockRecord:
        """Return the last common block of two branches."""
        one, other = self.get_ancestor(one, other.height), self.get_ancestor(other, one.height)
        while one is not other:
            assert one.parent is not None
            assert other.parent is not None
            one = one.parent
            other = other.parent
        return one

    def update_known(self, first: int, compute_due: Callable[[BlockRecord], Times] | None = None) -> None:
        """Recompute ``known_us`` from an index on, after future arrivals or the nodes' clocks have changed."""
        self._times = self._times.copy()  # checkpoints use the previous list
        for record in self.records[first:]:
            parent = record.parent
            known_us = record.arrival_us if parent is None else np.maximum(record.arrival_us, parent.known_us)
            record.known_us = known_us if compute_due is None else np.maximum(known_us, compute_due(record))
            self._times[record.index] = record.arrival_us, record.known_us

    def iter_head_changes(self, node: NodeId, start: int, stop: int) -> Iterator[tuple[int, BlockRecord, BlockRecord]]:
        """Yield (time, old head, new head) of a node for the blocks with index in [start, stop), in time order.

        Of blocks that become known at the same time, only the best counts. The node's initial head must be the parent
        of block ``start``.
        """
        records = self.records[max(1, start) : stop]
        order = sorted((record.known_us.item(node), -record.weight, record.hash, record.index) for record in records)
        head = records[0].parent if records else None
        for time_us, _, _, index in order:
            record = self.records[index]
            if time_us < NEVER and head is not None and record.weight > head.weight:
                yield time_us, head, record
                head = record

    def freeze(self) -> Callable[..., BlockTree]:
        """Return a factory for copies of the current tree. Only mutable parts are saved now.

        If its argument is true, this tree itself goes back to its current state, which takes less time.
        """
        marks = {index: (self.records[index].final_us, self.records[index].choices) for index in self._marked}
        return partial(self._thaw, _Frozen(len(self.records), self._times, self._finals.copy(), marks))

    def _go_back(self, frozen: _Frozen) -> BlockTree:
        count, times, finals, marks = frozen
        for record in self.records[count:]:
            del self._index[record.hash]
        for entries in (self.records, self._published_us, self._total_weights, self._best, times):
            del entries[count:]
        if self._times is not times:
            for record, (arrival_us, known_us) in zip(self.records, times, strict=True):
                record.arrival_us = arrival_us
                record.known_us = known_us
        for index in filter(count.__gt__, self._marked):
            self.records[index].final_us, self.records[index].choices = marks.get(index, (None, None))
        self._times = times
        self._finals = finals.copy()
        self._marked = dict.fromkeys(marks)
        return self

    def _thaw(self, frozen: _Frozen, is_over: bool = False) -> BlockTree:
        if is_over:
            return self._go_back(frozen)
        count, times, finals, marks = frozen
        other = BlockTree()
        records = other.records
        for index, original in enumerate(self.records[:count]):
            parent = None if original.parent is None else records[original.parent.index]
            shortcut = None if original.shortcut is None else records[original.shortcut.index]
            final_us, choices = marks.get(index, (None, None))
            arrival_us, known_us = times[index]
            # Positional arguments are faster, and this runs for every block of every copy.
            record = BlockRecord(
                index,
                original.hash,
                original.block,
                original.height,
                parent,
                original.state,
                original.weight,
                original.origin,
                original.published_us,
                arrival_us,
                known_us,
                final_us,
                original.lead,
                choices,
                shortcut,
            )
            records.append(record)
        other._finals = finals.copy()
        other._marked = dict.fromkeys(marks)
        other._index = dict(islice(self._index.items(), count))
        other._published_us = self._published_us[:count]
        other._total_weights = self._total_weights[:count]
        other._times = times[:count]
        other._best = [records[record.index] for record in self._best[:count]]
        return other
