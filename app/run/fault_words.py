"""Faults with their locations in words. In a class, nodes have their participants' names."""

import re
from collections.abc import Callable
from functools import partial
from typing import Final

from app.base.formatting import FULL_CELLS, join_names, name_node
from chain.network.placement import BRIDGE, SLUGS
from chain.network.regions import NAMES
from chain.simulation.commands import FaultCommand, Partition
from chain.simulation.fault_record import describe_location
from chain.simulation.faults import get_name
from chain.simulation.world import World

NameNode = Callable[[int], str]

_LOCATION: Final = re.compile(
    "|".join([*(slug.replace("-", r"[\s-]+") for slug in SLUGS if "-" in slug), r"n?(?P<node>[0-9]+)\b", r"\w+"]),
    re.IGNORECASE,
)
"""A node, a region or a word such as ``half`` in a location as it is typed."""
_BRIEF_EFFECTS: Final = {
    "partition": "the links between the sides are cut",
    "crash": "switched off, and the mempool is lost",
    "old-keys": "their sold keys sign a second history",
    "collude": "they vote for two rival blocks",
    "long-range": "a newcomer is shown a second history",
    "loss": "messages get lost and are sent again",
    "eclipse": "attackers take over the links",
    "block-size": "blocks get another size limit",
}
"""For the faults whose own words are too long for a list."""


def name_nodes(world: World) -> NameNode:
    """Return the usual way to name a node."""
    return partial(name_node, world, cells=FULL_CELLS)


def list_locations(where: str, name: NameNode) -> list[str]:
    """Return the names of what is typed as ``3 north-america``, or of the two ends of ``europe-asia``."""
    names = []
    for found in _LOCATION.finditer(where):
        slug = "-".join(found[0].lower().split())
        names.append(name(int(found["node"])) if found["node"] else NAMES.get(slug.upper(), describe_location(slug)))
    return [*dict.fromkeys(names)]


def is_link(where: str) -> bool:
    """Return whether a location means the links between two others."""
    return "-" in _LOCATION.sub("", where)


def name_location(where: str, name: NameNode) -> str:
    """Return a location in words: ``n03 and Europe``, ``the links between Europe and Asia``."""
    names = join_names(list_locations(where, name))
    return f"the links between {names}" if is_link(where) else names


def describe_briefly(fault: FaultCommand) -> str:
    """Return a fault's effect in the few words that fit beside its name and location in a list."""
    if isinstance(fault, Partition) and fault.where == BRIDGE:
        return "only one node joins the two halves"
    return _BRIEF_EFFECTS.get(get_name(fault)) or fault.describe_effect(False)


def describe_fault(fault: FaultCommand, name: NameNode, is_over: bool = False) -> str:
    """Return a fault's location and effect, as lists show them: ``Europe: cut off from the others …``."""
    where = fault.get_where()
    if not where or (isinstance(fault, Partition) and fault.groups):
        return fault.describe(is_over)
    return f"{join_names(list_locations(where, name))}: {fault.describe_effect(is_over)}"
