"""What has become of each block at a time, as a node or the network knows it. All that tells of a block asks here.

=========  ==========================================================================================
proposed   Nodes vote on each block, and may still accept this one.
undecided  It is off the chain, but running nodes follow it, or its branch is as heavy as the chain.
on chain   It is on the chain, and not final.
final      It is on the chain, and final in the protocol's sense.
lost       None of these. Where nodes vote, it is a proposal that failed, unless it had been accepted.
=========  ==========================================================================================

Nothing later than that time is read, so the past looks as it did.
tests/app/test_known_chain.py holds this against the nodes.
"""

from bisect import bisect_left, insort
from collections.abc import Callable, Iterable, Iterator
from functools import cached_property, partial
from typing import Literal, NamedTuple

from app.run.blocks.heads import (
    get_canonical,
    get_contested,
    get_finalized,
    get_node_finalized,
    get_node_head,
    get_running_heads,
)
from app.run.blocks.index import get_index
from app.run.cache import per_world
from chain.consensus.base import Finality
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import is_ancestor, list_competing_tips
from chain.simulation.joining import Joining, is_voted
from chain.simulation.world import World
from chain.units import NodeId, TimeUs

Status = Literal["proposed", "undecided", "on chain", "final", "lost"]


class Turn(NamedTuple):
    """A block gets onto the chain, or leaves it."""

    time_us: TimeUs
    is_on_chain: bool


_latest = per_world(dict[tuple[int, ...], dict[tuple[str, int], frozenset[int]]])
"""The blocks beside each chain at the latest moment, because lists ask for every row."""
_past_heads = per_world(dict[tuple[int | None, int], BlockRecord])
"""By observer and time. Pages ask for the same moments in every frame, and a fork choice may be slow."""
_found_times = per_world(dict[tuple[object, ...], TimeUs])
"""The results of searches in time, each of which takes dozens of fork choices."""


class _Arrivals:
    """When the contested blocks have reached one observer. A long run has too many to ask each for every page."""

    def __init__(self) -> None:
        self._arrived: list[tuple[int, int]] = []
        self._awaited: list[BlockRecord] = []

    def update(self, known: KnownChain) -> list[tuple[int, int]]:
        """Return the time and height of each, in order. An arrival that is still to come may change."""
        new = get_contested(known.world)[len(self._arrived) + len(self._awaited) :]
        blocks = [*self._awaited, *new]
        self._awaited = []
        for block in blocks:
            if (time_us := known.get_known_us(block)) <= known.world.now_us:
                insort(self._arrived, (time_us, block.height))
            else:
                self._awaited.append(block)
        return self._arrived


_contested_arrivals = per_world(dict[int | None, _Arrivals])


class KnownChain:
    """The blocks at one moment, as a node knows them or, without one, as the network does."""

    def __init__(self, world: World, at_us: TimeUs, node: int | None = None) -> None:
        self.world = world
        self.at_us = at_us
        self.node = node
        self.final = get_finalized(world, at_us) if node is None else get_node_finalized(world, node, at_us)
        self.head = get_canonical(world, at_us) if node is None else get_node_head(world, node, at_us)
        """The last block of the chain."""
        self._index = get_index(world)
        if node is not None and not self.is_on_chain(self.final):  # under a faulty protocol
            self.head = self.final

    def get_status(self, record: BlockRecord) -> Status:
        """Return what has become of a block that the observer knows."""
        if self.is_on_chain(record):
            return "final" if record.height <= self._final_height else "on chain"
        if record.index not in self.contending:
            return "lost"
        return "proposed" if is_voted(self.world) and not self.is_conflicting(record) else "undecided"

    def knows(self, record: BlockRecord) -> bool:
        """Return whether the observer has a block. The network also shows one that still waits for the clocks."""
        return (record.published_us if self.node is None else self.get_known_us(record)) <= self.at_us

    def is_on_chain(self, record: BlockRecord) -> bool:
        """Return whether a block is on the observer's chain, final or not."""
        return self._index.is_on_branch(record, self.head)

    def count_confirmations(self, record: BlockRecord) -> int:
        """Return the blocks of the chain from this one on, including itself; 0 if it is not on the chain."""
        return self.head.height - record.height + 1 if self.is_on_chain(record) else 0

    def is_conflicting(self, record: BlockRecord) -> bool:
        """Return whether a block is off the network's chain, although a running node holds it final for good."""
        return self.node is None and record.index in self._conflicting

    def has_joined(self, record: BlockRecord) -> bool:
        """Return whether a block is more than a proposal, whatever became of it."""
        if not is_voted(self.world):
            return True
        branch = sorted([record, *self._iter_descendants([record])], key=lambda block: block.index)
        return Joining(self.world).compute_times(branch)[0] <= self.at_us

    @cached_property
    def _final_height(self) -> int:
        """That of the last final block on the chain. If finality has failed, the highest may be elsewhere."""
        record = self.final
        while record.parent is not None and not self.is_on_chain(record):
            record = record.parent
        return record.height

    # Branches beside the chain ---------------------------------------------------------------------------------------

    @cached_property
    def contending(self) -> frozenset[int]:
        """The indexes of the blocks that are off the chain, but may still get there."""
        return self._remember("contending", self._find_contending)

    @cached_property
    def _conflicting(self) -> frozenset[int]:
        return self._remember("conflicting", self._find_conflicting)

    def _remember(self, name: str, find: Callable[[], frozenset[int]]) -> frozenset[int]:
        latest = _latest(self.world)
        moment = (self.at_us, self.world.kernel.steps, len(self.world.history.records))
        if moment not in latest:
            latest.clear()
        known = latest.setdefault(moment, {})
        if (name, self.head.index) not in known:
            known[name, self.head.index] = find()
        return known[name, self.head.index]

    def _find_contending(self) -> frozenset[int]:
        world = self.world
        tips = list_competing_tips(world.recall(self.at_us), self.head, self._list_at(self.head.height), self.at_us)
        if is_voted(world):  # a node that has yet to hear of a decision still votes on that height
            for node, head in get_running_heads(world, self.at_us).items():
                tips += [child for child in self._list_children(head) if child.known_us[node] <= self.at_us]
        return self._trace(tips) | self._conflicting

    def _find_conflicting(self) -> frozenset[int]:
        world = self.world
        if world.consensus.rules.finality in (Finality.NONE, Finality.DEPTH):
            return frozenset()
        heads = get_running_heads(world, self.at_us)
        apart = (node for node, head in heads.items() if not self.is_on_chain(head))  # all would take long
        return self._trace(get_node_finalized(world, node, self.at_us) for node in apart)

    def _trace(self, tips: Iterable[BlockRecord]) -> frozenset[int]:
        """Return the indexes of the blocks between some tips and the chain."""
        found = set[int]()
        for tip in tips:
            record: BlockRecord | None = tip
            while record is not None and record.index not in found and not self.is_on_chain(record):
                found.add(record.index)
                record = record.parent
        return frozenset(found)

    def _list_at(self, height: int) -> list[BlockRecord]:
        return self._index.get_at_height(height, self.at_us)

    def _list_children(self, parent: BlockRecord) -> list[BlockRecord]:
        return [record for record in self._list_at(parent.height + 1) if record.parent is parent]

    def _iter_descendants(self, level: list[BlockRecord]) -> Iterator[BlockRecord]:
        while level:
            level = [child for parent in level for child in self._list_children(parent)]
            yield from level

    # Since when ------------------------------------------------------------------------------------------------------

    def list_turns(self, record: BlockRecord) -> list[Turn]:
        """Return when a block got onto the observer's chain and when it left, in order.

        The side that is off the chain now can only have led from the arrival of one of its blocks or, under proof of
        stake, from the start of a slot, when new votes count. Between two such moments, the lead changes at most once.
        """
        first_us = self.get_known_us(record)
        arrivals_us = [self.get_known_us(block) for block in self._list_deciding(record)]
        arrivals_us += self._list_lower_arrivals(record.height, first_us)
        changes_us = [first_us, *arrivals_us, *(self._list_slots(first_us, max(arrivals_us)) if arrivals_us else ())]
        moments_us = {self.at_us, *changes_us, *(change_us - 1 for change_us in changes_us)}
        turns = []
        earlier_us = first_us - 1
        was_on_chain = False
        for time_us in sorted(moment_us for moment_us in moments_us if first_us <= moment_us <= self.at_us):
            if self._was_on_chain(record, time_us) != was_on_chain:
                was_on_chain = not was_on_chain
                has_turned = partial(self._was_on_chain, record, is_expected=was_on_chain)
                turned_us = self._search(("turn", record.index), has_turned, earlier_us + 1, time_us)
                turns.append(Turn(turned_us, was_on_chain))
            earlier_us = time_us
        return turns

    def _list_deciding(self, record: BlockRecord) -> list[BlockRecord]:
        """Return the known blocks of the branches that may have given a block another status than it has now."""
        if self.is_on_chain(record):
            roots = [rival for rival in self._list_at(record.height) if rival is not record]
        else:
            roots = [self.world.tree.records[min(self._trace([record]))]]
        return [*filter(self.knows, (*roots, *self._iter_descendants(roots)))]

    def _list_lower_arrivals(self, height: int, since_us: int) -> list[int]:
        """Return when contested blocks below a height arrived, beginning with the last one before a time.

        They count too, because a shorter branch can be heavier, or have more votes.
        """
        arrived = _contested_arrivals(self.world).setdefault(self.node, _Arrivals()).update(self)
        start = bisect_left(arrived, (since_us,))
        start = next((index for index in reversed(range(start)) if arrived[index][1] < height), start)
        return [
            time_us for time_us, other in arrived[start : bisect_left(arrived, (self.at_us + 1,))] if other < height
        ]

    def _list_slots(self, first_us: int, last_us: int) -> list[int]:
        """Return the starts of the slots between two blocks, and of those in which the later one gets its votes."""
        consensus = self.world.consensus
        epoch = consensus.traits.get_rhythm(self.world.node_count).epoch
        if not epoch:
            return []
        slot_us = consensus.rules.interval_us
        last_slot = min(last_us, self.at_us) // slot_us + 2 * epoch
        return [(slot + 1) * slot_us for slot in range(first_us // slot_us, last_slot)]

    def find_final_us(self, record: BlockRecord) -> TimeUs | None:
        """Return since when a block has been final; None if it is not."""
        if self.get_status(record) != "final":
            return None
        world = self.world

        def is_final(time_us: TimeUs) -> bool:
            final = world.get_finalized(time_us) if self.node is None else get_node_finalized(world, self.node, time_us)
            return final.height >= record.height

        return self._search(("final", record.index), is_final, self.list_turns(record)[-1].time_us, self.at_us)

    def get_known_us(self, record: BlockRecord) -> int:
        """Return when a block reaches the observer, and may get onto its chain."""
        return self.world.get_observed_us(record) if self.node is None else record.get_known_us(NodeId(self.node))

    def _find_head(self, time_us: TimeUs) -> BlockRecord:
        world = self.world.recall(time_us)
        return Joining(world).get_head(time_us) if self.node is None else get_node_head(world, self.node, time_us)

    def _was_on_chain(self, record: BlockRecord, time_us: int, *, is_expected: bool = True) -> bool:
        if time_us == self.at_us:
            return self.is_on_chain(record) == is_expected
        known = _past_heads(self.world)
        key = self.node, time_us
        if key not in known:
            known[key] = self._find_head(TimeUs(time_us))
        head = known[key]
        if self.is_on_chain(head):  # the index answers at once, however far apart they are
            return (record.height <= head.height and self.is_on_chain(record)) == is_expected
        return is_ancestor(self.world, record, head) == is_expected

    def _search(self, subject: tuple[str, int], holds: Callable[[TimeUs], bool], first_us: int, last_us: int) -> TimeUs:
        """Return the first time at which something holds that then does so until ``last_us``."""
        known = _found_times(self.world)
        key = self.node, *subject, first_us
        if key in known and known[key] <= last_us:
            return known[key]
        while first_us < last_us:  # bisect can't take such numbers in a browser
            middle_us = (first_us + last_us) // 2
            if holds(TimeUs(middle_us)):
                last_us = middle_us
            else:
                first_us = middle_us + 1
        known[key] = TimeUs(last_us)
        return known[key]
