"""Partitions: the sides into which faults split the network, and the nodes and links that other faults affect."""

from typing import NamedTuple

import numpy as np

from chain.errors import InvalidInput, format_value
from chain.network.placement import find_links, find_nodes
from chain.network.topology import IntArray, Mask
from chain.simulation.world import World

Groups = tuple[tuple[int, ...], ...]


class FaultTarget(NamedTuple):
    """What a fault affects."""

    nodes: tuple[int, ...]
    links: Mask
    sides: IntArray
    """Label per node; all 0 unless the fault splits the network."""


def select_nodes(world: World, where: str) -> tuple[int, ...]:
    """Return the nodes at a location. Raises InvalidInput if there are none."""
    nodes = find_nodes(world.network.places, where)
    if not nodes:
        sentence = f"This network has no nodes in '{format_value(where)}'. Choose another place."
        raise InvalidInput("where", where, "one in which this network has nodes", sentence=sentence)
    return nodes


def find_node_target(world: World, where: str) -> FaultTarget:
    """Return the nodes at a location, with their links to all other nodes. Raises InvalidInput."""
    target = split_groups(world, (select_nodes(world, where),))
    return target._replace(sides=np.zeros_like(target.sides))


def find_link_target(world: World, where: str) -> FaultTarget | None:
    """Return the links that a location such as ``europe-asia`` selects; None if it doesn't name links."""
    links = find_links(world.network.topology, world.network.places, where)
    if links is None:
        return None
    return FaultTarget((), links, np.zeros(world.node_count, dtype=np.int64))


def split_groups(world: World, groups: Groups) -> FaultTarget:
    """Return a side for each group and one for the remaining nodes, with the links between the sides."""
    sides = np.zeros(world.node_count, dtype=np.int64)
    for label, group in enumerate(groups, start=1):
        sides[list(group)] = label
    one, other = sides[world.network.topology.ends].T
    nodes = tuple(node for group in groups for node in group)
    return FaultTarget(nodes, one != other, sides)


def split_with_bridge(world: World) -> FaultTarget:
    """Return two halves, and the links between them except those of one node."""
    target = split_groups(world, (select_nodes(world, "half"),))
    if not target.links.any():
        return target
    ends = world.network.topology.ends
    across = np.bincount(ends[target.links].ravel(), minlength=world.node_count)
    within = np.bincount(ends[~target.links].ravel(), minlength=world.node_count)
    if world.setup.rules_version < 4:
        bridge = across.argmax()  # the node with the most links to the other side
    else:  # it belongs to neither half, so each stays connected without it
        bridge = (np.minimum(across, within) * world.node_count + across).argmax()
        if within[bridge]:
            target.sides[bridge] = 2
    return target._replace(links=target.links & ~(ends == bridge).any(axis=1))


def find_main_group(world: World) -> set[int]:
    """Return the largest set of running nodes that can hear each other now."""
    online = world.network.links.get_online_now()
    labels = world.network.get_groups()[online]
    return set(online[labels == np.bincount(labels, minlength=1).argmax()].tolist())


def check_groups(world: World, groups: Groups) -> None:
    """Raise InvalidInput unless the groups name existing nodes, each at most once."""
    named = [node for group in groups for node in group]
    if not named or len(set(named)) < len(named) or not all(0 <= node < world.node_count for node in named):
        phrase = f"groups of nodes from 0 to {world.node_count - 1} (each node once)"
        raise InvalidInput(
            "partition", groups, f"groups of nodes from 0 to {world.node_count - 1}, each once", phrase=phrase
        )
