"""Changes a node's agent while it runs: its behaviour and its clock.

From rules version 5 on, the two are independent. A behaviour wraps the wrong clock, which wraps the honest agent, and
the clock is off by the sum of all active skews. After a change, the agent takes up its duties again: its timers were
planned with another clock, and what it meant to send may have been refused or suppressed.
"""

from chain.adversary.byzantine import RELEASE, Byzantine, WrongClock
from chain.consensus.base import Agent, CancelTimer
from chain.simulation.world import World
from chain.units import NodeId


def replace_agent(world: World, node: NodeId, agent: Agent) -> None:
    """Replace the agent of a node."""
    replaced = world.consensus.agents[node]
    timers = replaced.timers if isinstance(replaced, Byzantine) else ()
    world.consensus.agents[node] = agent
    world.listeners = tuple(node for node, agent in world.consensus.agents.items() if agent.hears_blocks)
    world.apply_effects(node, [CancelTimer(name) for name in (RELEASE, *timers)])
    if world.setup.rules_version >= 5:
        refresh_agent(world, node)


def refresh_agent(world: World, node: NodeId) -> None:
    """Set a node's clock as ``world.skews_us`` says, and let its agent resume."""
    agents = world.consensus.agents
    agent = agents[node]
    inner = agent
    while isinstance(inner, Byzantine):
        inner = inner.honest
    if ahead_us := world.skews_us.get(node, 0):
        inner = WrongClock(inner, ahead_us)
    if isinstance(agent, Byzantine) and not isinstance(agent, WrongClock):
        agent.honest = inner
    else:
        agents[node] = inner
    world.changed_nodes |= {node}
    world.resume(node)
