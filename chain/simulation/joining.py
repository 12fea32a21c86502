"""When a block joined the chain, and whether it ever did. All results and figures of a run ask here.

Where nodes vote on each block, it is a proposal until the first of them decides on it, or on a block that builds on it.
A proposal that fails never joins, so it is neither a stale block nor a fork. Elsewhere, a block joins as it is
published. A block that has joined may still be on a branch that loses.
"""

from collections.abc import Collection, Sequence

from chain.consensus.base import Finality, Rules
from chain.consensus.block_tree import BlockRecord
from chain.simulation.world import World
from chain.units import NEVER, TimeUs


def is_voted(world: World) -> bool:
    """Return whether nodes vote on each block. Not so if the chain grows without a quorum, as EOS's does."""
    rules = world.consensus.rules
    return rules.finality is Finality.INSTANT and rules.get_quorum(world.node_count).is_needed_for_blocks


class Joining:
    """How blocks join the chain of a run.

    With ``counts_proposals``, they do so as they are published, even where nodes vote. Only lessons measure like this,
    since the marks of released homework depend on it.
    """

    def __init__(self, world: World, *, counts_proposals: bool = False) -> None:
        self._world = world
        self.counts_proposals = counts_proposals and world.consensus.rules.finality is Finality.INSTANT
        self.is_voted = not counts_proposals and is_voted(world)

    def get_head(self, at_us: TimeUs | None = None) -> BlockRecord:
        """Return the last block of the chain, now or at an earlier time."""
        return self._world.get_finalized(at_us) if self.is_voted else self._world.get_canonical(at_us)

    def list_chain(self, at_us: TimeUs | None = None) -> list[BlockRecord]:
        """Return the blocks of the chain after genesis, oldest first."""
        return list(self._world.tree.iter_branch(self.get_head(at_us)))[-2::-1]

    def find_ahead(self, at_us: TimeUs | None = None) -> set[int]:
        """Return the indexes of the blocks on top of the chain that are dated too far ahead to count, but not stale.

        Nodes with fast clocks may already follow them.
        """
        world = self._world
        if world.tables.clocks is None or self.is_voted:
            return set()
        head = self.get_head(at_us)
        stop = world.tree.count_published(world.now_us if at_us is None else at_us)
        later = world.tree.records[head.index + 1 : stop]
        higher = (record for record in later if record.height > head.height)
        return {record.index for record in higher if record.get_ancestor(head.height) is head}

    def compute_times(self, records: Sequence[BlockRecord]) -> list[TimeUs]:
        """Return when each block joined; NEVER if it has not.

        The blocks must be in order of publication. A decision counts for those of its ancestors that are among them.
        """
        if not self.is_voted:
            return [record.published_us for record in records]
        times_us = []
        inherited_us: dict[int, int] = {}
        for record in reversed(records):
            joined_us = min(self._find_decision_us(record), inherited_us.pop(record.index, NEVER))
            if record.parent is not None:
                inherited_us[record.parent.index] = min(joined_us, inherited_us.get(record.parent.index, NEVER))
            times_us.append(TimeUs(joined_us))
        return times_us[::-1]

    def list_joined(self) -> list[tuple[BlockRecord, TimeUs]]:
        """Return the blocks of all branches that have joined, with their times, genesis first."""
        records = self._world.tree.records
        timed = zip(records, self.compute_times(records), strict=True)
        return [(record, joined_us) for record, joined_us in timed if joined_us < NEVER]

    def list_growth(self) -> list[tuple[BlockRecord, TimeUs]]:
        """Return the same as signs of progress, which a block from the future is not while it waits for the clocks."""
        world = self._world
        if world.tables.clocks is None:
            return self.list_joined()
        timed = ((record, max(joined_us, world.get_observed_us(record))) for record, joined_us in self.list_joined())
        return [(record, TimeUs(counted_us)) for record, counted_us in timed if counted_us <= world.now_us]

    def count_steps(self, times_us: Collection[int]) -> int:
        """Return how often the chain grew, given when its blocks joined.

        Proposals that pile up in a halt are decided at once afterwards. That is one step, and doesn't undo the halt.
        """
        return len(set(times_us)) if self.is_voted else len(times_us)

    def _find_decision_us(self, record: BlockRecord) -> int:
        if record.parent is None:
            return 0
        if type(self._world.consensus.rules).finalized is not Rules.finalized:
            return self._search_decision_us(record)
        return NEVER if record.final_us is None else int(record.final_us.min())

    def _search_decision_us(self, record: BlockRecord) -> int:
        """Return when a block became final under a file whose nodes declare nothing, since its rules derive that."""
        world = self._world

        def is_decided(at_us: int) -> bool:
            finals = world.get_finalized(TimeUs(at_us)), world.view(record.origin, TimeUs(at_us)).get_finalized()
            return any(final.get_ancestor(record.height) is record for final in finals)

        if not is_decided(world.now_us):
            return NEVER
        earlier_us: int = record.published_us
        later_us: int = world.now_us
        while earlier_us < later_us:  # bisect can't take such numbers in a browser
            middle_us = (earlier_us + later_us) // 2
            if is_decided(middle_us):
                later_us = middle_us
            else:
                earlier_us = middle_us + 1
        return later_us
