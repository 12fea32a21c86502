"""How wrong the nodes' clocks were at a time, and which blocks were waiting for them."""

import numpy as np

from chain.consensus.block_tree import BlockRecord, Times
from chain.simulation.commands import ClockSkew
from chain.simulation.facts import is_ancestor
from chain.simulation.fault_base import find_faults, read_span
from chain.simulation.world import World
from chain.units import TimeUs


def compute_skews_us(world: World, at_us: TimeUs) -> Times:
    """Return how far each node's clock is ahead."""
    skews_us = np.zeros(world.node_count, dtype=np.int64)
    for fault in find_faults(world, at_us):
        if isinstance(fault.command, ClockSkew):
            skews_us[list(fault.nodes)] += read_span(fault.command.by)
    return skews_us


def compute_timestamp_skew_us(world: World, record: BlockRecord) -> int:
    """Return how far ahead the clock was that a block's timestamp comes from."""
    if not world.skews_us or record.parent is None:
        return 0
    skews_us = compute_skews_us(world, record.published_us)
    if world.setup.rules_version < 9:
        return int(skews_us[record.origin])
    return world.consensus.traits.find_timestamp_skew_us(record.parent.state, record.origin, skews_us)


def is_waiting(record: BlockRecord, node: int, at_us: TimeUs) -> bool:
    """Return whether only a node's clock keeps it from taking up a block."""
    has_parent = record.parent is None or record.parent.known_us.item(node) <= at_us
    return bool(has_parent and record.arrival_us.item(node) <= at_us < record.known_us.item(node))


def list_waiting_blocks(world: World, node: int, at_us: TimeUs) -> list[BlockRecord]:
    """Return the blocks that wait for a node's clock, oldest first, without those that build on them."""
    if world.tables.clocks is None:
        return []
    published = world.tree.records[: world.tree.count_published(at_us)]
    return [record for record in published if is_waiting(record, node, at_us)]


def is_held_up(world: World, record: BlockRecord, node: int, at_us: TimeUs) -> bool:
    """Return whether a node lacks a block because it, or an ancestor, waits for the node's clock."""
    return any(is_ancestor(world, waiting, record) for waiting in list_waiting_blocks(world, node, at_us))


def is_from_future(world: World, record: BlockRecord, at_us: TimeUs) -> bool:
    """Return whether a published block is dated so far ahead that only its maker has taken it up."""
    return world.get_observed_us(record) > at_us
