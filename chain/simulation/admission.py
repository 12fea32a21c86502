"""Enforces permissions: which nodes may have links, and which agents may act.

chain/access.py stores the permissions. Without JOIN a node's links are closed and cannot be reopened. Without READ its
agent stops, because it receives nothing to act on. PROPOSE and SEND need no enforcement here, as blocks and
transactions are checked by rules.
"""

from collections.abc import Iterable

from chain.access import Right
from chain.errors import CommandRefused
from chain.simulation.world_base import WorldBase


def begin_admission(world: WorldBase) -> None:
    """Close the links of all nodes that may not join, before the run starts."""
    outside = [node for node in range(world.node_count) if not may_join(world, node)]
    if outside:
        world.network.close_links(get_links(world, outside), world.now_us)


def may_join(world: WorldBase, node: int) -> bool:
    """Return whether a node may currently have links."""
    return world.access.is_allowed(Right.JOIN, node, world.now_us)


def is_active(world: WorldBase, node: int) -> bool:
    """Return whether a node's agent is active: online and allowed to read."""
    access = world.tables.access
    is_allowed = access.is_public or access.is_allowed(Right.READ, node, world.now_us)
    return is_allowed and world.network.links.is_online_now(node)


def get_joined_links(world: WorldBase, links: Iterable[int]) -> list[int]:
    """Return the links whose nodes may both join."""
    ends = world.network.topology.links
    return [link for link in links if all(may_join(world, node) for node in ends[link])]


def check_joined(world: WorldBase, *nodes: int) -> None:
    """Check that nodes may have links. Raises CommandRefused, rule access/join."""
    for node in nodes:
        if not may_join(world, node):
            raise CommandRefused("access/join", world.access.describe_refusal(Right.JOIN, node, world.now_us))


def get_links(world: WorldBase, nodes: Iterable[int]) -> list[int]:
    """Return the links of some nodes."""
    return sorted({link for node in nodes for link in world.network.topology.get_links(node)})
