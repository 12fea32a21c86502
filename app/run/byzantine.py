"""The nodes that break the protocol."""

from chain.adversary.byzantine import Byzantine
from chain.simulation.commands import DoubleSpend, TurnByzantine
from chain.simulation.world import World
from chain.units import NodeId, TimeUs


def list_dishonest(world: World, at_us: TimeUs) -> list[NodeId]:
    """Return the nodes that break the protocol at a time."""
    bad = [node for node, agent in world.consensus.agents.items() if isinstance(agent, Byzantine)]
    if not bad or at_us >= world.now_us:
        return bad
    commands = reversed(world.history.commands.items())
    records = world.history.records
    turns = (
        (command.node, records[index].time_us)
        for index, command in commands
        if isinstance(command, TurnByzantine | DoubleSpend)
    )
    turned_us = dict(turns)  # the first time of each node
    return [node for node in bad if turned_us.get(node, 0) <= at_us]
