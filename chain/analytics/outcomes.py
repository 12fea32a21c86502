"""What became of a run's blocks, and when. Computed once for the whole run, and shared by all earlier moments."""

from functools import cached_property

import numpy as np

from chain.consensus.block_tree import BlockRecord, Times
from chain.simulation.joining import Joining
from chain.simulation.reorgs import ObservedReorg, ReorgFinder
from chain.simulation.report import compute_final_times
from chain.simulation.world import World
from chain.units import NEVER, TimeUs


class Outcomes:
    """The canonical chain at one moment, with the reorgs and final times until then."""

    def __init__(self, world: World, until_us: TimeUs | None = None, joining: Joining | None = None) -> None:
        self._world = world
        self._joining = joining or Joining(world)
        self._until_us = world.now_us if until_us is None else until_us
        self._joined_us: Times = np.zeros(0, dtype=np.int64)
        self._chain = list(world.tree.iter_branch(self._joining.get_head(self._until_us)))[::-1]
        self._ahead = self._joining.find_ahead(self._until_us)

    def is_canonical(self, record: BlockRecord) -> bool:
        """Return whether a block is on the canonical chain."""
        return record.height < len(self._chain) and self._chain[record.height] is record

    def is_stale(self, record: BlockRecord) -> bool:
        """Return whether a block that has joined is neither on the canonical chain nor ahead of it."""
        return not self.is_canonical(record) and record.index not in self._ahead

    def covers(self, head: BlockRecord, at_us: int) -> bool:
        """Return whether these outcomes apply to a branch at a moment."""
        return at_us <= self._until_us and self.is_canonical(head)

    def get_joined_us(self, index: int) -> int:
        """Return when the block with an index joined the chain; NEVER if it had not, or didn't exist yet."""
        joined_us = self._read_times()
        return joined_us.item(index) if index < len(joined_us) else NEVER

    def list_joined(self, after_us: int, until_us: int) -> list[BlockRecord]:
        """Return the blocks of all branches that joined in a time span, without genesis."""
        joined_us = self._read_times()
        indices = np.flatnonzero((joined_us > after_us) & (joined_us <= until_us))
        return [self._world.tree.records[index] for index in indices.tolist() if index]

    def _read_times(self) -> Times:
        tree = self._world.tree
        if len(self._joined_us) < tree.count_published(self._until_us):  # blocks on request come without time passing
            self._joined_us = np.array(self._joining.compute_times(tree.records), dtype=np.int64)
        return self._joined_us

    @cached_property
    def reorgs(self) -> list[ObservedReorg]:
        """The reorgs of all nodes."""
        return self.list_reorgs(-1, NEVER)

    def list_reorgs(self, after_us: int, until_us: int) -> list[ObservedReorg]:
        """Return the reorgs of all nodes in a time span."""
        near = self._finder.find_around(after_us, until_us)
        return [reorg for reorg in near if after_us < reorg.time_us <= until_us]

    @cached_property
    def _finder(self) -> ReorgFinder:
        return ReorgFinder(self._world)

    @cached_property
    def final_us(self) -> Times:
        """When each block after genesis became final; NEVER if it has not."""
        final_us = np.full(len(self._chain) - 1, NEVER, dtype=np.int64)
        known = compute_final_times(self._world, self._chain[1:], self._until_us)
        final_us[: len(known)] = known
        return final_us
