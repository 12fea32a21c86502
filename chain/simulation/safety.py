"""Safety: whether every block that a node has considered final is on the chain.

A ``path`` is the chain as a list by height, beginning with genesis.
"""

from collections.abc import Iterator, Sequence

import numpy as np

from chain.consensus.base import Finality, Rules
from chain.consensus.block_tree import BlockRecord
from chain.consensus.traits import Counted
from chain.simulation.facts import is_never_final
from chain.simulation.world import World
from chain.units import TimeUs


def has_fixed_depth(world: World) -> bool:
    """Return whether a fixed number of confirmations makes a block final, whoever has made them."""
    return world.consensus.traits.counted is Counted.BLOCKS


def counts_signers(world: World) -> bool:
    """Return whether confirmations make a block final only if different signers made them, as in Aura and BitShares."""
    return world.consensus.traits.counted is Counted.SIGNERS


def has_unknown_depth(world: World) -> bool:
    """Return whether confirmations make a block final, by a rule that the protocol doesn't name."""
    consensus = world.consensus
    return consensus.rules.finality is Finality.DEPTH and consensus.traits.counted is Counted.UNKNOWN


def list_conflicting_finals(world: World, path: Sequence[BlockRecord], at_us: TimeUs) -> list[BlockRecord]:
    """Return a block for each running node whose final block is on another branch at a time."""
    branch_lengths = _measure_branches(world, path, at_us)
    is_suspect = np.zeros(world.node_count, dtype=np.bool_)
    for index, length in branch_lengths.items():  # asking every node would take long in large networks
        record = world.tree.records[index]
        if record.final_us is not None or length > 1 or world.consensus.depth == 1:
            is_suspect |= record.known_us <= at_us
    nodes = [node for node in world.network.links.get_online(at_us).tolist() if is_suspect[node]]
    finals = (world.view(node, at_us).get_finalized().get_ancestor(path[-1].height) for node in nodes)
    return [final for final in finals if final.index in branch_lengths]


def count_lost_finals(world: World, path: Sequence[BlockRecord]) -> int:
    """Return the number of blocks on other branches that were final for some node, at any time in the run."""
    if is_never_final(world):
        return 0
    branch_lengths = _measure_branches(world, path, world.now_us)
    lost = set[int]()
    for final in _iter_finals(world, branch_lengths):
        for record in world.tree.iter_branch(final):
            if record.index in lost or record.index not in branch_lengths:
                break
            lost.add(record.index)
    return len(lost)


def _measure_branches(world: World, path: Sequence[BlockRecord], at_us: TimeUs) -> dict[int, int]:
    """Return each block's distance from the fork, by index, for the blocks that compete with the chain."""
    lengths: dict[int, int] = {}
    for record in world.tree.records[1 : world.tree.count_published(at_us)]:
        assert record.parent is not None
        if record.parent.index in lengths:
            lengths[record.index] = lengths[record.parent.index] + 1
        elif record.height < len(path) and path[record.height] is not record:
            lengths[record.index] = 1
    return lengths


def _iter_finals(world: World, branch_lengths: dict[int, int]) -> Iterator[BlockRecord]:
    """Yield blocks that nodes have considered final, including the highest one on each competing branch."""
    least = world.consensus.depth if has_fixed_depth(world) else 1
    rivals = [world.tree.records[index] for index, length in branch_lengths.items() if length >= least]
    yield from (record for record in rivals if record.final_us is not None)
    if not rivals or type(world.consensus.rules).finalized is Rules.finalized:
        return
    for record in rivals:
        yield from _iter_finals_on_arrival(world, record)
    if world.consensus.traits.counted is Counted.UNKNOWN:  # finality may follow from votes that come after the block
        yield from (world.view(node).get_finalized() for node in range(world.node_count))


def _iter_finals_on_arrival(world: World, record: BlockRecord) -> Iterator[BlockRecord]:
    """Yield what was final for each node when a block reached it, up to the first node that followed the block."""
    is_by_depth = world.consensus.rules.finality is Finality.DEPTH
    for node in np.argsort(record.known_us, kind="stable").tolist():
        known_us = TimeUs(record.get_known_us(node))
        if known_us > world.now_us:
            return
        view = world.view(node, known_us)
        yield view.get_finalized()
        tip = view.get_head() if is_by_depth else view.heaviest()
        if tip.get_ancestor(record.height) is record:  # the other nodes derive the same from it
            return
