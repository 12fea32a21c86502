"""Misbehaviour that changes whose votes there are at a time: nodes that keep silent, and nodes that sign for others."""

from collections.abc import Iterator

from chain.adversary.byzantine import Silent
from chain.consensus.traits import Counted
from chain.simulation import commands as c
from chain.simulation.collusion_attack import SharedKeys, assign_keys
from chain.simulation.fault_base import find_faults
from chain.simulation.fault_record import ActiveFault
from chain.simulation.world import World


def find_shared_keys(world: World, at_us: int) -> SharedKeys:
    """Return the nodes that also sign for colluders on the other side of a split. Any new behaviour ends that."""
    shared: SharedKeys = {}
    for fault in find_faults(world, at_us):
        if isinstance(fault.command, c.Collude):
            turned = {turn.node for turned_us, turn in _iter_turns(world, at_us) if turned_us > fault.since_us}
            shared |= {node: absent for node, absent in _assign_keys(world, fault).items() if node not in turned}
    return shared


def find_silent(world: World, at_us: int) -> set[int]:
    """Return the nodes that cast no votes, even while they run."""
    traits = world.consensus.traits
    if traits.production.is_mined or traits.counted is Counted.POLLS:  # miners don't vote; polls are always answered
        return set()
    latest = {turn.node: (turned_us, turn.behaviour) for turned_us, turn in _iter_turns(world, at_us)}
    return {
        node
        for node, (turned_us, behaviour) in latest.items()
        if behaviour == Silent.name and not _has_taken_keys(world, node, turned_us, at_us)
    }


def _has_taken_keys(world: World, node: int, since_us: int, until_us: int) -> bool:
    """Return whether a node began to sign for colluders in a period, which replaced its behaviour."""
    begun = (fault for fault in world.faults if since_us <= fault.since_us <= until_us)
    return any(isinstance(fault.command, c.Collude) and node in _assign_keys(world, fault) for fault in begun)


def _assign_keys(world: World, collusion: ActiveFault) -> SharedKeys:
    online = world.network.links.get_online(collusion.since_us).tolist()
    return assign_keys(world, collusion.nodes, collusion.sides, online)


def _iter_turns(world: World, at_us: int) -> Iterator[tuple[int, c.TurnByzantine]]:
    """Yield the changes of behaviour up to a time, each with its own time, oldest first."""
    for index, command in world.history.commands.items():
        if isinstance(command, c.TurnByzantine) and (turned_us := world.history.records[index].time_us) <= at_us:
            yield turned_us, command
