"""[Energy](energy.md): what the run's nodes use, and what real networks do. Compare protocols by the real ones."""

from itertools import pairwise
from math import fsum
from typing import Final

from app.course.probe import Probe
from app.run.actions.language import TERAHASH
from chain.consensus.mining import HashingAgent
from chain.consensus.uptime import RunningAgent
from chain.errors import InvalidInput
from chain.lab.energy import MEASURED, get_network
from chain.simulation.world import World
from chain.units import HOUR, NodeId

WATTS_PER_KILOWATT: Final = 1000


def measure_watts(probe: Probe, nodes: str = "") -> float:
    """Return the power that all nodes draw, or some: miners by their hash rate, others by being switched on."""
    before_us = probe.at_us - 1  # the next step's commands may be at the probe's moment
    return sum(_compute_watts(probe.world, node, before_us) for node in _list_nodes(probe, nodes))


def measure_energy_kwh(probe: Probe, nodes: str = "") -> float:
    """Return the energy that all nodes, or some, have used during the step."""
    watt_us = sum(_integrate_watts(probe, node) for node in _list_nodes(probe, nodes))
    return watt_us / (WATTS_PER_KILOWATT * HOUR)


def measure_real_kwh(_: Probe, protocol: str, hours: float) -> float:
    """Return what the real network with a protocol, such as `proof-of-stake`, is estimated to use in some hours."""
    return (get_network(_check_measured(protocol), HOUR)[1] or 0) * hours


def measure_real_network(_: Probe, protocol: str) -> str:
    """Return that network's name, with the year of the estimate."""
    return MEASURED[_check_measured(protocol)][0]


def _check_measured(protocol: str) -> str:
    if protocol not in MEASURED:
        raise InvalidInput("protocol", protocol, f"one whose network has been measured: {', '.join(MEASURED)}")
    return protocol


def _list_nodes(probe: Probe, nodes: str) -> list[NodeId]:
    return probe.read_nodes(nodes) if nodes else [*map(NodeId, range(probe.world.node_count))]


def _integrate_watts(probe: Probe, node: NodeId) -> float:
    """Return a node's energy in W·µs. Its own meter won't do: that knows only the present, not the probe's moment."""
    world = probe.world
    miner = world.consensus.find(HashingAgent, node)
    changes_us = (*world.network.links.get_node_changes(node), *(miner.list_rate_changes() if miner else ()))
    within_us = (time_us for time_us in changes_us if probe.since_us < time_us < probe.at_us)
    spans = pairwise(sorted({probe.since_us, *within_us, probe.at_us}))
    return fsum(_compute_watts(world, node, start_us) * (end_us - start_us) for start_us, end_us in spans)


def _compute_watts(world: World, node: NodeId, at_us: int) -> float:
    if not world.network.links.is_online(node, at_us):
        return 0
    if miner := world.consensus.find(HashingAgent, node):
        parameters = miner.rules.parameters
        is_working = parameters.mining == "automatic"
        return miner.get_hash_rate(at_us) * int(parameters.joules_per_terahash) / TERAHASH if is_working else 0
    server = world.consensus.find(RunningAgent, node)
    return server.watts if server else 0
