"""Faults with their locations in words. In a class, nodes have their participants' names."""

import re
from collections.abc import Callable
from functools import partial
from typing import Final, NamedTuple

from app.base.formatting import FULL_CELLS, insert_names, join_names, name_node, to_sentence
from app.run.advice import explain_mistake
from app.run.faults.side_words import describe_sides
from app.run.faults.sides import foresee_sides
from app.run.faults.traffic_words import SKIPPING, describe_spare_room
from chain.errors import InvalidInput
from chain.network.placement import BRIDGE, SLUGS
from chain.network.regions import NAMES
from chain.simulation.commands import Fault, FaultCommand, Partition, Stop, Traffic
from chain.simulation.fault_record import describe_location
from chain.simulation.faults import get_name
from chain.simulation.world import World

NameNode = Callable[[int], str]

_LOCATION: Final = re.compile(
    "|".join([*(slug.replace("-", r"[\s-]+") for slug in SLUGS if "-" in slug), r"n?(?P<node>[0-9]+)\b", r"\w+"]),
    re.IGNORECASE,
)
"""A node, a region or a word such as ``half`` in a location as it is typed."""


class Verb(NamedTuple):
    """A kind of fault in plain words."""

    title: str
    effect: str = ""
    """A few words for a list, if the fault's own are too long."""
    synonyms: str = ""


VERBS: Final = {
    "partition": Verb("Cut off", "the links between the sides are cut", "split, disconnect, isolate, outage"),
    "stop": Verb("Switch off", "they neither send nor receive", "outage, offline, shut down, kill"),
    "lag": Verb("Slow down", synonyms="delay, latency"),
    "loss": Verb("Lose messages", "messages are lost and must be resent", "drop, packet loss"),
    "traffic": Verb("Flood with payments", synonyms="spam, load, congestion, full blocks, stuck, fees"),
    "crash": Verb("Crash", "switched off, and the mempool is lost", "outage"),
    "eclipse": Verb("Surround", "attackers take over the links"),
    "churn": Verb("Connect intermittently", synonyms="let come and go"),
    "clock-skew": Verb("Shift clocks", synonyms="time, set clocks wrong"),
    "block-size": Verb("Change the block size", "the block size limit changes", "hard fork, soft fork"),
    "collude": Verb("Start a collusion", "they vote for two rival blocks", "let collude"),
    "old-keys": Verb("Sell old keys", "the buyer signs a second history"),
    "long-range": Verb("Fool a newcomer", "it is shown a second history"),
}
"""By the name of the fault, the most common ones first."""


def get_verb(name: str) -> Verb:
    """Return the words for a kind of fault. One that isn't listed goes by its name."""
    return VERBS.get(name) or Verb(name.capitalize())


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
    return get_verb(get_name(fault)).effect or fault.describe_effect(False)


def describe_fault(fault: FaultCommand, name: NameNode, is_over: bool = False) -> str:
    """Return a fault's location and effect, as lists show them: ``Europe: cut off from the others …``."""
    where = fault.get_where()
    if not where or (isinstance(fault, Partition) and fault.groups):
        return fault.describe(is_over)
    return f"{join_names(list_locations(where, name))}: {fault.describe_effect(is_over)}"


def preview_fault(world: World, fault: Fault) -> str:
    """Return what a fault would do if it began now: who could go on or, if nobody can tell, only its effect."""
    try:
        fault.find_target(world)
        if refusal := fault.find_refusal(world):
            return to_sentence(insert_names(world, refusal))
        if isinstance(fault, Traffic) and fault.per_s:
            return f"{to_sentence(fault.describe())} {SKIPPING} {describe_spare_room(world)}".rstrip()
        sides = foresee_sides(world, fault)
    except InvalidInput as error:
        return explain_mistake(error)
    if sides is None:
        return to_sentence(describe_fault(fault, name_nodes(world)))
    outcome = describe_sides(world, sides, is_preview=True)
    if len(sides) == 1 and not isinstance(fault, Stop):
        return f"All nodes can still reach each other. {outcome}"
    return f"Result: {outcome}"
