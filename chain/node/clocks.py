"""The nodes' clocks, once one of them has been wrong (from rules version 9 on).

A node takes up a block only when its own clock is within the protocol's tolerance of the block's timestamp. Until then
the block waits: it has arrived and is relayed, but the node doesn't know it. What a node knows, it keeps.
"""

from collections.abc import Mapping
from dataclasses import dataclass

import numpy as np

from chain.consensus.block_tree import BlockRecord, Times
from chain.consensus.traits import Traits
from chain.ledger.block import Block
from chain.units import NodeId, TimeUs


@dataclass(frozen=True, slots=True)
class Clocks:
    """The clocks as they are now."""

    traits: Traits
    skews_us: Times
    """By node, how far its clock is ahead."""

    @classmethod
    def build(cls, traits: Traits, nodes: int, skews_us: Mapping[int, int]) -> Clocks:
        """Return the clocks of a network, given those that are wrong."""
        return cls(traits, np.array([skews_us.get(node, 0) for node in range(nodes)], dtype=np.int64))

    def compute_due_us(self, block: Block, maker: NodeId, now_us: TimeUs) -> Times:
        """Return the earliest time from now on at which each node's clock admits a block. Its maker never waits."""
        tolerance_us = self.traits.clock_tolerance_us
        if tolerance_us is None:
            return np.zeros_like(self.skews_us)
        due_us = np.maximum(block.header.time_us - tolerance_us - self.skews_us, now_us)
        due_us[maker] = 0
        return due_us

    def revise_due_us(self, record: BlockRecord, now_us: TimeUs) -> Times:
        """Return the same for a published block, with the earlier time for each node that has taken it up."""
        due_us = self.compute_due_us(record.block, record.origin, now_us)
        return np.where(record.known_us <= now_us, record.known_us, due_us)

    def compute_observed_us(self, record: BlockRecord) -> int:
        """Return when a block counts for an observer: once a correct clock admits it, or a second node knows it."""
        tolerance_us = self.traits.clock_tolerance_us
        if tolerance_us is None or record.block.header.time_us - tolerance_us <= record.published_us:
            return record.published_us
        earliest_us = np.sort(record.known_us)[:2]
        return min(record.block.header.time_us - tolerance_us, int(earliest_us[-1]))

    def compute_timestamp_us(self, parent: BlockRecord, node: NodeId, now_us: TimeUs) -> int:
        """Return the time that a node's next block shows, beyond what its agent has already read from a clock."""
        if not self.traits.counts_ticks:
            return now_us
        return now_us + self.traits.find_timestamp_skew_us(parent.state, node, self.skews_us)
