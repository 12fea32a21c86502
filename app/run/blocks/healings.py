"""The blocks that nodes left when a fault ended. Forks that a side had settled by itself before are not among them."""

from itertools import takewhile
from typing import Final, NamedTuple

from app.run.blocks.heads import list_node_heads
from app.run.blocks.known_chain import KnownChain
from app.run.cache import per_world
from chain.consensus.block_tree import BlockRecord
from chain.simulation.commands import OpenLink, ReconnectNode, StartNode
from chain.simulation.facts import find_recovery
from chain.simulation.world import World
from chain.units import TimeUs

RECENT_REPAIRS: Final = 8
"""Repairs that are searched for one that undid blocks."""


class Healing(NamedTuple):
    """When all running nodes followed one chain again, and the blocks that they had left for it."""

    over_us: TimeUs
    undone: set[BlockRecord]


_healings = per_world(dict[TimeUs, Healing])
"""By the time of the repair, because captions ask in every frame."""


def find_healing(world: World, at_us: TimeUs) -> Healing | None:
    """Return the latest healing that undid blocks. None while the nodes have yet to agree after a repair."""
    for repaired_us in _list_repairs(world, at_us)[:RECENT_REPAIRS]:
        healing = _follow(KnownChain(world, at_us), repaired_us)
        if healing is None or healing.undone:
            return healing
    return None


def _follow(chain: KnownChain, since_us: TimeUs) -> Healing | None:
    """Return what has come of the chains that nodes had just before a time; None if that is still open."""
    world = chain.world
    known = _healings(world)
    if since_us not in known and (over_us := find_recovery(world.recall(since_us), since_us)) is not None:
        known[since_us] = Healing(over_us, _find_undone(world, since_us, over_us))
    healing = known.get(since_us)
    if healing is None or healing.over_us > chain.at_us:
        return None
    revived = min(filter(chain.is_on_chain, healing.undone), key=lambda record: record.height, default=None)
    if revived is None:
        return healing
    returned_us = chain.list_turns(revived)[-1].time_us  # under proof of stake, the next votes may turn the result
    return _follow(chain, returned_us) if returned_us > since_us else None


def _list_repairs(world: World, at_us: TimeUs) -> list[TimeUs]:
    """Return when faults ended and nodes or links came back, latest first."""
    history = world.history
    times_us = {fault.until_us for fault in world.faults}
    for index, command in history.commands.items():
        if isinstance(command, (OpenLink, ReconnectNode, StartNode)):
            times_us.add(history.records[index].time_us)
    return sorted((TimeUs(time_us) for time_us in times_us if 0 < time_us < at_us), reverse=True)


def _find_undone(world: World, repaired_us: TimeUs, over_us: TimeUs) -> set[BlockRecord]:
    tree = world.tree
    chain = KnownChain(world, over_us)
    before_us = TimeUs(repaired_us - 1)
    heads = list_node_heads(world, before_us)
    undone = set[BlockRecord]()
    for head in {heads[node] for node in world.network.links.get_online(over_us).tolist()}:
        undone.update(takewhile(lambda record: not chain.is_on_chain(record), tree.iter_branch(head)))
    for record in tree.records[tree.count_published(before_us) : tree.count_published(over_us)]:
        if record.parent in undone:  # a branch may still grow before it gives way
            undone.add(record)
    return undone
