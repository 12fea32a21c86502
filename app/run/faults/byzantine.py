"""The nodes that break the protocol."""

from chain.adversary.byzantine import is_dishonest
from chain.simulation.commands import Collude, DoubleSpend, Heal, StartTwin, TurnByzantine
from chain.simulation.fault_base import find_faults
from chain.simulation.world import World
from chain.units import NodeId, TimeUs


def list_dishonest(world: World, at_us: TimeUs) -> list[NodeId]:
    """Return the nodes that break the protocol at a time, also those whose key a twin uses."""
    bad = {node for node, agent in world.consensus.agents.items() if is_dishonest(agent)}
    if at_us < world.now_us:
        earlier: dict[NodeId, bool] = {}
        later: dict[NodeId, bool] = {}
        for index, command in world.history.commands.items():
            if isinstance(command, TurnByzantine | DoubleSpend):
                is_bad = isinstance(command, DoubleSpend) or command.behaviour != "honest"
                if world.history.records[index].time_us <= at_us:
                    earlier[NodeId(command.node)] = is_bad
                else:
                    later.setdefault(NodeId(command.node), not is_bad)  # until then, it was the opposite
        turned = later | earlier
        bad = (bad - later.keys()) | {node for node in later if turned[node]}
    for fault in find_faults(world, at_us):
        if isinstance(fault.command, Collude):  # only one colluder on each side has a Byzantine agent
            bad.update(map(NodeId, fault.nodes))
    return sorted(bad | {*list_twins(world, at_us).values()})


def list_twins(world: World, at_us: TimeUs) -> dict[int, NodeId]:
    """Return the nodes that host a twin at a time, each with the node whose key that twin has."""
    if at_us >= world.now_us:
        return {host: twin.original for host, twin in world.twins.items()}
    twins: dict[int, NodeId] = {}
    for index, command in world.history.commands.items():
        if not isinstance(command, StartTwin | Heal) or (given_us := world.history.records[index].time_us) > at_us:
            continue
        if isinstance(command, Heal):
            twins = twins if command.fault else {}
        elif not any(given_us <= stop_us <= at_us for stop_us in world.network.links.get_node_changes(command.node)):
            twins[command.node] = NodeId(command.other)
    return twins
