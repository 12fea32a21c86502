"""All faults. Each is one class with its fields, its effect and its words: see docs/adding-a-fault.md.

The methods are explained at ``Fault``, in ``fault_base``, and at its base in ``fault_record``.
"""

# ruff: noqa: ARG003  # overrides needn't use all their arguments

from dataclasses import replace
from typing import Annotated, ClassVar, Final, get_args

import msgspec
import numpy as np

from chain.adversary.behaviours import get_refusal
from chain.adversary.byzantine import WrongClock
from chain.ledger.parameters import TRANSFER_GAS
from chain.network.placement import BRIDGE, HALVES
from chain.randomness import draw_below, draw_exponential
from chain.simulation.agent_changes import refresh_agent, shift_clocks
from chain.simulation.collusion_attack import end_collusion, share_keys, split_honest_nodes
from chain.simulation.event_queue import LANE_SCENARIO
from chain.simulation.fault_base import (
    Fault,
    LinkEffects,
    LocalFault,
    PassingFault,
    end_fault,
    find_active,
    find_stopped,
    get_payers,
    read_span,
    restart_nodes,
)
from chain.simulation.fault_record import ActiveFault, describe_location
from chain.simulation.long_range_attack import forge_history, give_checkpoint, withdraw_stakes
from chain.simulation.old_keys_attack import rewrite_history
from chain.simulation.partitions import (
    FaultTarget,
    check_groups,
    find_link_target,
    select_nodes,
    split_groups,
    split_with_bridge,
)
from chain.simulation.world import World
from chain.units import SECOND, NodeId, parse_span

AWAY: Final = 3
"""Under churn, one in this many nodes is offline on average."""
HEAD_START_US: Final = 10 * SECOND
"""How long a long-range attacker is the newcomer's only peer."""


class Partition(LocalFault, frozen=True):
    """Isolate nodes from the rest, or groups from each other. With `bridge`, one node still reaches both sides."""

    groups: tuple[tuple[int, ...], ...] = ()

    EFFECT = "cut off from the others"
    ENDING = "connected again"

    @classmethod
    def is_offered(cls, world: World, where: str) -> bool:
        return where != "all"

    def get_where(self) -> str:
        members = " ".join(f"n{node:02d}" for group in self.groups for node in group)
        return self.where or members or "half"

    def describe(self, is_over: bool = False) -> str:
        if not self.groups:
            return super().describe(is_over)
        return "every link is open again" if is_over else "the network is split into parts that cannot reach each other"

    def describe_effect(self, is_over: bool) -> str:
        if self.where == BRIDGE and not is_over:
            return "they reach the others only through one node"
        if self.where == "all":
            return "as before" if is_over else "there is no other node to cut them off from"
        if "-" in describe_location(self.where):
            return "linked again" if is_over else "all links between them are cut"
        return super().describe_effect(is_over)

    def find_target(self, world: World) -> FaultTarget:
        if not self.where:
            check_groups(world, self.groups)
            return split_groups(world, self.groups)
        if self.where == BRIDGE:
            return split_with_bridge(world)
        return find_link_target(world, self.where) or split_groups(world, (select_nodes(world, self.where),))

    def begin(self, world: World, fault: ActiveFault) -> None:
        """Replace earlier partitions into groups, if this is one too."""
        if not self.groups:
            return
        for other in find_active(world):
            if other is not fault and isinstance(other.command, Partition) and other.command.groups:
                end_fault(world, other)

    def disturb_links(self, fault: ActiveFault, effects: LinkEffects) -> None:
        effects.separate(fault)


class Stop(LocalFault, frozen=True):
    """Switch nodes off."""

    EFFECT = "switched off"
    ENDING = "switched on again"

    def find_target(self, world: World) -> FaultTarget:
        """Leave out the nodes that were stopped by hand, so that they stay stopped afterwards."""
        target = super().find_target(world)
        stopped = find_stopped(world)
        nodes = tuple(node for node in target.nodes if node in stopped or world.network.links.is_online_now(node))
        return target._replace(nodes=nodes)

    def get_stopped(self, fault: ActiveFault) -> tuple[int, ...]:
        return fault.nodes

    def begin(self, world: World, fault: ActiveFault) -> None:
        for node in fault.nodes:
            world.switch_node(node, is_online=False)

    def end(self, world: World, fault: ActiveFault) -> None:
        restart_nodes(world, fault.nodes)


class Crash(Stop, frozen=True):
    """Switch nodes off abruptly, so that they lose the transactions in their mempools."""

    EFFECT = "crashed, and the payments in memory are lost"

    def begin(self, world: World, fault: ActiveFault) -> None:
        crashes = world.tables.crashes
        for node in fault.nodes:
            crashes[node] = (*crashes.get(node, ()), world.now_us)
        super().begin(world, fault)


class OldKeys(Stop, frozen=True):
    """Let elected producers leave and sell their keys. At the end, the keys sign a history in which they never left."""

    EFFECT = "left, and have sold their old keys"
    ENDING = "their old keys sign a second history, in which they never left"

    @classmethod
    def is_offered(cls, world: World, where: str) -> bool:
        return super().is_offered(world, where) and not cls().find_refusal(world)

    def find_refusal(self, world: World) -> str | None:
        return get_refusal(world.consensus.rules, "second-history") or None

    def end(self, world: World, fault: ActiveFault) -> None:
        super().end(world, fault)
        rewrite_history(world, fault)


class Collude(LocalFault, frozen=True):
    """Let validators keep the honest nodes apart in two groups, and vote with both of them."""

    EFFECT = "keep the honest nodes apart in two groups, and vote with both"
    ENDING = "no longer collude, and the two groups hear each other again"

    @classmethod
    def is_offered(cls, world: World, where: str) -> bool:
        return where == "half" and not cls().find_refusal(world)

    def find_target(self, world: World) -> FaultTarget:
        return split_honest_nodes(world, select_nodes(world, self.get_where()))

    def find_refusal(self, world: World) -> str | None:
        if len(select_nodes(world, self.get_where())) < 2:
            return "it takes at least two nodes to collude, one for each group"
        return get_refusal(world.consensus.rules, "collude")

    def begin(self, world: World, fault: ActiveFault) -> None:
        """Share the keys once the links between the groups are closed."""
        world.kernel.schedule(world.now_us, LANE_SCENARIO, "fault", name="share", data=fault.number)

    def on_timer(self, world: World, fault: ActiveFault) -> None:
        share_keys(world, fault)

    def end(self, world: World, fault: ActiveFault) -> None:
        end_collusion(world, fault)

    def disturb_links(self, fault: ActiveFault, effects: LinkEffects) -> None:
        effects.separate(fault)


class LongRange(LocalFault, frozen=True):
    """Let validators leave. Later, their old keys sign a second history for a newcomer."""

    after: str = "2m"
    """Time until the newcomer joins. Until then it is off."""
    checkpoint: str = ""
    """Age of a block that the newcomer trusts. If empty, it trusts none."""
    newcomer: Annotated[int, msgspec.Meta(ge=0)] = 0
    """Its node; 0: the last one that sells no key."""

    EFFECT = "leave and sell their keys, which sign a second history for a newcomer after {after}"
    ENDING = "no longer hide the other nodes from the newcomer"
    FORMS: ClassVar = {"newcomer": "newcomer={}"}

    @classmethod
    def is_offered(cls, world: World, where: str) -> bool:
        return where == "half" and not cls().find_refusal(world)

    def check_spans(self) -> None:
        LocalFault.check_spans(msgspec.structs.replace(self, checkpoint=self.checkpoint or self.after))

    def find_newcomer(self, world: World) -> int:
        """Return the newcomer's node; -1 if there is none that sells no key."""
        sellers = select_nodes(world, self.get_where())
        others = [node for node in range(world.node_count) if node not in sellers]
        return max((node for node in others if self.newcomer in (0, node)), default=-1)

    def find_target(self, world: World) -> FaultTarget:
        """Leave the newcomer no other peer than the attacker, who runs the first seller's node."""
        sellers = select_nodes(world, self.get_where())
        return split_groups(world, ((sellers[0], self.find_newcomer(world)),))._replace(nodes=sellers)

    def find_refusal(self, world: World) -> str | None:
        if refusal := get_refusal(world.consensus.rules, "long-range"):
            return refusal
        if len(select_nodes(world, self.get_where())) > world.node_count - 2:
            return "two nodes must keep their keys: a newcomer, and one that stays"
        if self.find_newcomer(world) < 0:
            return "the newcomer must be a node that sells no key"
        return None

    def begin(self, world: World, fault: ActiveFault) -> None:
        newcomer = self.find_newcomer(world)
        world.switch_node(newcomer, is_online=False)
        others = [node for node in world.network.links.get_online_now().tolist() if node != fault.nodes[0]]
        if others:
            withdraw_stakes(world, (*fault.nodes, newcomer), through=NodeId(others[-1]))
        joining_us = world.now_us + parse_span(self.after)
        world.kernel.schedule(joining_us, LANE_SCENARIO, "fault", name="join", data=fault.number)
        world.kernel.schedule(joining_us + HEAD_START_US, LANE_SCENARIO, "fault", name="end", data=fault.number)

    def on_timer(self, world: World, fault: ActiveFault) -> None:
        newcomer = self.find_newcomer(world)
        if self.checkpoint:
            give_checkpoint(world, newcomer, parse_span(self.checkpoint))
        restart_nodes(world, [newcomer])
        if world.network.links.is_online_now(fault.nodes[0]):
            forge_history(world, fault.nodes)

    def end(self, world: World, fault: ActiveFault) -> None:
        restart_nodes(world, [self.find_newcomer(world)])

    def disturb_links(self, fault: ActiveFault, effects: LinkEffects) -> None:
        effects.separate(fault)


class Lag(LocalFault, frozen=True):
    """Delay everything that nodes send or receive, or the traffic on some links."""

    by: str = "2s"

    EFFECT = "every message takes {by} longer"
    ENDING = "no longer delayed"

    def find_target(self, world: World) -> FaultTarget:
        return find_link_target(world, self.where) or super().find_target(world)

    def disturb_links(self, fault: ActiveFault, effects: LinkEffects) -> None:
        if fault.nodes:
            effects.node_delay_us[list(fault.nodes)] += parse_span(self.by)
        else:
            effects.link_delay_us[fault.links] += parse_span(self.by)


class Loss(LocalFault, frozen=True):
    """Lose some of the messages. They are sent again after one second, then after two, four …"""

    percent: Annotated[int, msgspec.Meta(ge=1, le=95)] = 50

    EFFECT = "{percent} % of the messages get lost and are sent again"
    ENDING = "no message gets lost any more"
    FORMS: ClassVar = {"percent": "{}%"}

    def find_target(self, world: World) -> FaultTarget:
        """Include the links among the nodes, besides those to the others."""
        if between := find_link_target(world, self.where):
            return between
        target = super().find_target(world)
        at_start, at_end = np.isin(world.network.topology.ends, target.nodes).T
        return target._replace(links=at_start | at_end)

    def disturb_links(self, fault: ActiveFault, effects: LinkEffects) -> None:
        effects.loss_percent[fault.links] = np.maximum(effects.loss_percent[fault.links], self.percent)


class ClockSkew(LocalFault, frozen=True):
    """Set clocks forward, or back with a minus sign."""

    by: str = "1m"

    EFFECT = "clocks off by {by}"
    ENDING = "clocks correct again"
    HAS_SIGNED_SPANS = True

    def begin(self, world: World, fault: ActiveFault) -> None:
        shift_clocks(world, fault.nodes, read_span(self.by))
        agents = world.consensus.agents
        for node in _list_agent_nodes(world, fault):
            if world.setup.rules_version >= 5:
                refresh_agent(world, node)
            else:
                agents[node] = WrongClock(agents[node], read_span(self.by))

    def end(self, world: World, fault: ActiveFault) -> None:
        shift_clocks(world, fault.nodes, -read_span(self.by))
        agents = world.consensus.agents
        for node in _list_agent_nodes(world, fault):
            agent = agents[node]
            if world.setup.rules_version >= 5:
                refresh_agent(world, node)
            elif isinstance(agent, WrongClock):
                agents[node] = agent.honest


def _list_agent_nodes(world: World, fault: ActiveFault) -> list[NodeId]:
    return [NodeId(node) for node in fault.nodes if node in world.consensus.agents]


class Eclipse(LocalFault, frozen=True, kw_only=True):
    """Isolate nodes: all their neighbours are replaced by a single one, which passes nothing on."""

    honest_peers: Annotated[int, msgspec.Meta(ge=0, le=1000)] = 0
    """Number of further neighbours that the attacker cannot displace."""

    EFFECT = "surrounded by attackers and cut off from other nodes"
    ENDING = "free again"

    @classmethod
    def is_offered(cls, world: World, where: str) -> bool:
        return where not in (*HALVES, BRIDGE)

    def describe_effect(self, is_over: bool) -> str:
        if self.honest_peers and not is_over:
            return "attackers take over all links except those to honest peers"
        return super().describe_effect(is_over)

    def find_target(self, world: World) -> FaultTarget:
        victims = select_nodes(world, self.get_where())
        topology = world.network.topology
        neighbours = [other for node in victims for other in topology.get_neighbors(node) if other not in victims]
        target = split_groups(world, ((*victims, *neighbours[:1]),))
        peers = list(dict.fromkeys(neighbours))[1 : 1 + self.honest_peers]
        is_kept = np.isin(topology.ends, victims).any(axis=1) & np.isin(topology.ends, peers).any(axis=1)
        target = target._replace(links=target.links & ~is_kept)
        return target._replace(nodes=victims)

    def disturb_links(self, fault: ActiveFault, effects: LinkEffects) -> None:
        effects.separate(fault)


class Churn(LocalFault, frozen=True):
    """Let nodes leave and return at random. On average, a third of them is offline."""

    every: str = "10s"
    """Mean time between changes."""

    EFFECT = "nodes leave and come back"
    ENDING = "nodes stay online again"

    def begin(self, world: World, fault: ActiveFault) -> None:
        self._schedule_change(world, fault)

    def on_timer(self, world: World, fault: ActiveFault) -> None:
        seed = world.setup.seed
        key = ("churn", fault.number, world.now_us)
        node = fault.nodes[draw_below(seed, len(fault.nodes), *key)]
        is_away = draw_below(seed, AWAY, *key, "away") == 0
        world.switch_node(node, is_online=not is_away)
        self._schedule_change(world, fault)

    def end(self, world: World, fault: ActiveFault) -> None:
        restart_nodes(world, fault.nodes)

    def _schedule_change(self, world: World, fault: ActiveFault) -> None:
        wait_us = draw_exponential(world.setup.seed, parse_span(self.every), "churn-wait", fault.number, world.now_us)
        world.kernel.schedule(world.now_us + max(1, wait_us), LANE_SCENARIO, "fault", name="churn", data=fault.number)


class Traffic(PassingFault, frozen=True):
    """Set how many payments people try to make per second."""

    per_s: Annotated[int, msgspec.Meta(ge=0, le=10_000)] = 8

    EFFECT = "people try to pay {per_s} times a second"
    ENDING = "people pay each other as before"
    FORMS: ClassVar = {"per_s": "{}/s"}

    def describe_effect(self, is_over: bool) -> str:
        if self.per_s == 1 and not is_over:
            return "people try to pay once a second"
        return super().describe_effect(is_over)

    def find_refusal(self, world: World) -> str | None:
        return None if get_payers(world) else "this scenario has no people who pay each other"

    def begin(self, world: World, fault: ActiveFault) -> None:
        """Set the rate, and remember the one from before all active changes of traffic."""
        earlier = [other for other in find_active(world) if other is not fault and isinstance(other.command, Traffic)]
        rate_before = earlier[0].rate_before if earlier else get_payers(world)[0].per_1000_s
        world.faults[fault.number - 1] = replace(fault, rate_before=rate_before)
        _set_rate(world, 1000 * self.per_s)

    def end(self, world: World, fault: ActiveFault) -> None:
        """Return to the latest change that is still active, or to the rate from before."""
        remaining = [other.command for other in find_active(world) if isinstance(other.command, Traffic)]
        _set_rate(world, 1000 * remaining[-1].per_s if remaining else fault.rate_before)


def _set_rate(world: World, per_1000_s: int) -> None:
    for payers in get_payers(world):
        payers.set_rate(world, per_1000_s)


class BlockSize(Fault, frozen=True):
    """Change the maximum block size for some nodes, in percent. They permanently reject larger blocks.

    Below 100 is a soft fork: the other nodes accept their blocks. Above 100 is a hard fork: the others reject them.
    """

    where: str = "half"
    percent: Annotated[int, msgspec.Meta(ge=1, le=1000)] = 200
    height: Annotated[int, msgspec.Meta(ge=0)] = 0
    """The first block it applies to; 0: the next one."""

    EFFECT = "from now on, blocks may have {percent} % of the size"
    ENDING = ""
    FORMS: ClassVar = {"percent": "{}%", "height": "#{}"}

    def get_where(self) -> str:
        return self.where or "half"

    def begin(self, world: World, fault: ActiveFault) -> None:
        gas_limit = max(TRANSFER_GAS, world.ledger.parameters.gas_limit * self.percent // 100)
        first_height = self.height or world.get_canonical().height + 1
        limits = world.tables.limits
        for node in fault.nodes:
            limits[node] = (*limits.get(node, ()), (first_height, gas_limit))


AnyFault = (
    Partition
    | Stop
    | Crash
    | OldKeys
    | Collude
    | LongRange
    | Lag
    | Loss
    | ClockSkew
    | Eclipse
    | Churn
    | Traffic
    | BlockSize
)
FAULTS: Final[dict[str, type[AnyFault]]] = {str(kind.__struct_config__.tag): kind for kind in get_args(AnyFault)}
"""All faults by name. The map, the palette, scenarios and ``--fault`` offer these with their fields."""
