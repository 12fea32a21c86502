"""Changes a node's agent while it runs: its behaviour and its clock.

From rules version 5 on, the two are independent. A behaviour wraps the wrong clock, which wraps the honest agent, and
the clock is off by the sum of all active skews. After a change, the agent takes up its duties again: its timers were
planned with another clock, and what it meant to send may have been refused or suppressed.
"""

from collections.abc import Iterable
from typing import Final

from chain.adversary.byzantine import RELEASE, Byzantine, Withholding, WrongClock, unwrap
from chain.consensus.base import Agent, CancelTimer
from chain.node.clocks import Clocks
from chain.simulation.publishing import refresh_waiting_blocks
from chain.simulation.world import World
from chain.units import NodeId

FORMER_RELEASE: Final = "release"
"""``RELEASE`` before rules version 8, when it took the place of a protocol's own timer of that name."""


def replace_agent(world: World, node: NodeId, agent: Agent) -> None:
    """Replace the agent of a node."""
    replaced = world.consensus.agents[node]
    timers = replaced.timers if isinstance(replaced, Byzantine) else ()
    if world.setup.rules_version < 8:
        timers = (*timers, FORMER_RELEASE)
        if isinstance(agent, Withholding):
            agent.timer = FORMER_RELEASE
    world.consensus.agents[node] = agent
    world.refresh_listeners()
    world.apply_effects(node, [CancelTimer(name) for name in (RELEASE, *timers)])
    if world.setup.rules_version >= 5:
        refresh_agent(world, node)


def shift_clocks(world: World, nodes: Iterable[int], by_us: int) -> None:
    """Set some clocks forward. Their agents still have to be refreshed."""
    skews_us = world.skews_us  # shared with copies of the world
    world.skews_us = {**skews_us, **{node: skews_us.get(node, 0) + by_us for node in nodes}}
    if world.setup.rules_version >= 9:
        world.tables.clocks = Clocks.build(world.consensus.traits, world.node_count, world.skews_us)
        refresh_waiting_blocks(world)


def _set_clock(world: World, agent: Agent, ahead_us: int) -> WrongClock:
    if world.setup.rules_version < 9:
        return WrongClock(agent, ahead_us)
    traits = world.consensus.traits
    return WrongClock(agent, 0 if traits.counts_ticks else ahead_us, keeps_delays=traits.production.is_mined)


def refresh_agent(world: World, node: NodeId) -> None:
    """Set a node's clock as ``world.skews_us`` says, and let its agent resume."""
    agents = world.consensus.agents
    agent = agents[node]
    inner = unwrap(agent)
    if ahead_us := world.skews_us.get(node, 0):
        inner = _set_clock(world, inner, ahead_us)
    if isinstance(agent, Byzantine) and not isinstance(agent, WrongClock):
        agent.honest = inner
    else:
        agents[node] = inner
    world.changed_nodes |= {node}
    world.resume(node)
