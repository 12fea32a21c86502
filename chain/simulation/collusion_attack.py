"""Validators who collude: they keep the honest nodes apart in two groups, and vote with both."""

from collections.abc import Collection, Sequence

from chain.adversary.behaviours import turn
from chain.adversary.byzantine import unwrap
from chain.adversary.colluding import Colluding
from chain.network.topology import IntArray
from chain.simulation.agent_changes import replace_agent
from chain.simulation.fault_record import ActiveFault
from chain.simulation.partitions import FaultTarget, split_groups
from chain.simulation.world import World
from chain.units import NodeId

SharedKeys = dict[int, list[int]]
"""By node, the other colluders with whose keys it signs, whether or not their own nodes are running."""


def split_honest_nodes(world: World, colluders: tuple[int, ...]) -> FaultTarget:
    """Return two sides whose honest power is about the same. Each side also gets some of the colluders' nodes."""
    holdings = world.consensus.rules.get_holdings(world.get_canonical().state, world.consensus.agents)
    power = dict.fromkeys(range(world.node_count), 0)
    for node, amount in zip(holdings.nodes, holdings.amounts, strict=True):
        power[node] = amount if world.network.links.is_online_now(node) else 0
    sides: tuple[list[int], list[int]] = ([], [])
    for node in sorted((node for node in power if node not in colluders), key=lambda node: -power[node]):
        weaker = min(sides, key=lambda side: (sum(power[member] for member in side), len(side)))
        weaker.append(node)
    return split_groups(world, ((*sides[0], *colluders[::2]),))._replace(nodes=colluders)


def assign_keys(world: World, colluders: Sequence[int], sides: IntArray, online: Collection[int]) -> SharedKeys:
    """Return who acts for whom: on each side, the first running colluder acts for all those on the other side."""
    members = [node for node in colluders if node in world.consensus.agents]
    shared = {}
    for side in (0, 1):
        present = [node for node in members if sides[node] == side and node in online]
        if present:
            shared[present[0]] = [node for node in members if sides[node] != side]
    return shared


def list_voters(nodes: Collection[int], shared: SharedKeys) -> list[int]:
    """Return some nodes, and the colluders for whom they act."""
    return sorted(set(nodes).union(*(absent for holder, absent in shared.items() if holder in nodes)))


def share_keys(world: World, fault: ActiveFault) -> None:
    """Let one colluder on each side act for those on the other side, too."""
    agents = world.consensus.agents
    online = world.network.links.get_online_now().tolist()
    for holder, absent in assign_keys(world, fault.nodes, fault.sides, online).items():
        twins = tuple(unwrap(agents[NodeId(node)]).build_twin() for node in absent)
        accounts = tuple(world.tables.proposers[node] for node in absent)
        replace_agent(world, NodeId(holder), Colluding(unwrap(agents[NodeId(holder)]), twins, accounts))


def end_collusion(world: World, fault: ActiveFault) -> None:
    """Let each colluder act only for itself again."""
    for node in map(NodeId, fault.nodes):
        agent = world.consensus.agents.get(node)
        if isinstance(agent, Colluding):
            replace_agent(world, node, turn(agent, "honest"))
