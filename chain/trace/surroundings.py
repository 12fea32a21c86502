"""What surrounds the steps of a trace: the lanes, and the partitions and holds that keep messages from them."""

from collections.abc import Iterable
from typing import Final

from chain.adversary.byzantine import Byzantine, WrongClock
from chain.consensus.block_tree import Times
from chain.node.twin import Twin
from chain.simulation.world import World
from chain.trace.model import Arrival, Delay, Hold, Lane, Message, Partition
from chain.units import NEVER

PRIME: Final = "′"


def name_node(node: int) -> str:
    """Return the name of a node's lane."""
    return f"n{node:02d}"


class Surroundings:
    """Follows the twins, liars and links of a run."""

    def __init__(self, world: World) -> None:
        self._world = world
        self._twins: dict[tuple[int, int], Lane] = {}
        """By original and host."""
        self._liars: set[int] = set()
        self._partitions: list[Partition] = []
        self._state: tuple[object, ...] = ()

    def name_twin(self, twin: Twin) -> str:
        """Return the name of a twin's lane."""
        key = twin.original, twin.host
        if key not in self._twins:
            count = 1 + sum(original == twin.original for original, _ in self._twins)
            name = name_node(twin.original) + PRIME * count
            self._twins[key] = Lane(name, twin.original, twin.host, is_honest=False, since_us=self._world.now_us)
            self._liars.add(twin.original)
        return self._twins[key].name

    def observe(self) -> None:
        """Note what an event or a command has changed."""
        world = self._world
        for node, agent in world.consensus.agents.items():
            if isinstance(agent, Byzantine) and not isinstance(agent, WrongClock):
                self._liars.add(node)
        state = (world.network.links.changed_us, len(world.history.commands), len(world.twins))
        if state == self._state:
            return
        self._state = state
        for twin in world.twins.values():
            self.name_twin(twin)
        for key, lane in self._twins.items():
            is_running = lane.host in world.twins and world.twins[lane.host].original == lane.node
            self._twins[key] = lane._replace(until_us=None if is_running else lane.until_us or world.now_us)
        self._observe_links()

    def _observe_links(self) -> None:
        world = self._world
        labels = world.network.links.compute_groups(world.now_us)
        groups: dict[int, list[str]] = {}
        off = []
        for lane in self.list_lanes():
            if not world.network.links.is_online_now(lane.host):
                off.append(lane.name)
            elif lane.until_us is None:
                groups.setdefault(labels.item(lane.host), []).append(lane.name)
        partition = Partition(world.now_us, None, tuple(map(tuple, groups.values())), tuple(off))
        if self._partitions and (last := self._partitions[-1]).until_us is None:
            if (last.groups, last.off) == (partition.groups, partition.off):
                return
            self._partitions[-1:] = [last._replace(until_us=world.now_us)] if last.since_us < world.now_us else []
        if off or len(groups) > 1:
            self._partitions.append(partition)

    def list_lanes(self) -> tuple[Lane, ...]:
        """Return all lanes so far."""
        nodes = range(self._world.node_count)
        lanes = [Lane(name_node(node), node, node, is_honest=node not in self._liars) for node in nodes]
        return tuple(sorted([*lanes, *self._twins.values()]))

    def list_partitions(self, since_us: int) -> tuple[Partition, ...]:
        """Return the partitions that had not ended by a time."""
        self._partitions = [partition for partition in self._partitions if (partition.until_us or NEVER) > since_us]
        return tuple(self._partitions)

    def list_holds(self, since_us: int) -> tuple[Hold, ...]:
        """Return the holds that had not ended by a time."""
        lanes = self.list_lanes()

        def name(hosts: Iterable[int]) -> tuple[str, ...]:
            return tuple(lane.name for lane in lanes if lane.host in hosts)

        return tuple(
            Hold(hold.after_us, hold.release_us, name(hold.senders), name(hold.receivers))
            for hold in self._world.network.holds
            if hold.release_us > since_us
        )

    def list_arrivals(
        self, message: Message, times_us: Times, woken: dict[str, int], lanes: tuple[Lane, ...]
    ) -> tuple[Arrival, ...]:
        """Return when a message reaches each lane that it is for, given its arrival at each node."""
        origin = next(lane.host for lane in lanes if lane.name == message.lane)
        arrivals = []
        for lane in lanes:
            at_us = times_us.item(lane.host)
            end_us = lane.until_us or NEVER
            if message.target not in (None, lane.node) or message.sent_us > end_us or at_us < lane.since_us:
                continue
            has_arrived = at_us <= min(self._world.now_us, end_us)
            delay = self._find_delay(message, origin, lane, at_us) if lane.host != origin else ""
            arrivals.append(Arrival(lane.name, at_us if has_arrived else None, delay, woken.get(lane.name)))
        return tuple(arrivals)

    def _find_delay(self, message: Message, origin: int, lane: Lane, at_us: int) -> Delay:
        for hold in self._world.network.holds:
            if hold.release_us == at_us and origin in hold.senders and lane.host in hold.receivers:
                return "held"
        for partition in self._partitions:
            if partition.since_us < at_us and message.sent_us < (partition.until_us or NEVER) <= at_us:
                if lane.name in partition.off:
                    return "off"
                if not any(lane.name in group and message.lane in group for group in partition.groups):
                    return "cut"
        return ""
