"""What a run's commands have done to its links and nodes, worked out a second time.

Only the meaning of a location, such as ``half`` or ``europe-asia``, is taken from the record of a fault, and so are the
sides that an attacker has chosen.
"""

from collections import Counter
from itertools import combinations
from typing import Final, NamedTuple

from chain.access import Right
from chain.lab.chaos.steps import list_given
from chain.network.placement import BRIDGE
from chain.simulation import commands as c
from chain.simulation.command_base import AtNode
from chain.simulation.fault_record import ActiveFault
from chain.simulation.world import World
from chain.units import parse_span

Pair = frozenset[int]
"""Two nodes. They need not be linked: those that lose their neighbours find new ones."""

_SPLITS: Final = (c.Partition, c.Collude, c.LongRange, c.Eclipse)
KNOWN_FAULTS: Final = (*_SPLITS, c.Stop, c.Crash, c.OldKeys, c.Churn, c.Lag, c.Loss, c.ClockSkew, c.Traffic)


class Period(NamedTuple):
    """The state of the network from one command to the next."""

    since_us: int
    cut: frozenset[Pair]
    lag_us: Counter[Pair]
    off: frozenset[int]
    unsure: frozenset[int]
    """Nodes that a fault switches on and off without a command."""
    is_lossy: bool

    def may_be_open(self, pair: Pair) -> bool:
        """Return whether nothing that is known keeps two nodes apart."""
        return pair not in self.cut and self.off.isdisjoint(pair)

    def is_open(self, pair: Pair) -> bool:
        """Return whether a link is surely open."""
        return self.may_be_open(pair) and self.unsure.isdisjoint(pair)


def list_periods(world: World) -> list[Period]:
    """Return the periods of a run in order. Those between commands of the same moment have no length."""
    network = _Network(world)
    periods = [network.build_period(0)]
    for time_us, command, _ in list_given(world):
        if network.apply(command):
            periods.append(network.build_period(time_us))
    return periods


class _Network:
    """Follows the commands of a run."""

    def __init__(self, world: World) -> None:
        self._world = world
        nodes = range(world.node_count)
        self._pairs = [Pair(pair) for pair in combinations(nodes, 2)]
        self._links = {Pair(ends): link for link, ends in enumerate(world.network.topology.links)}
        self._coming = iter(world.faults)
        self._faults: dict[ActiveFault, set[Pair]] = {}
        """The active ones, with the pairs that they disturb."""
        self._closed: set[Pair] = set()
        self._off: set[int] = set()
        self._outside = {node for node in nodes if not world.setup.access.is_allowed(Right.JOIN, node, 0)}
        self._lags_us: dict[frozenset[int], int] = {}
        """Those set by hand, by node or pair."""

    def apply(self, command: c.Command) -> bool:
        """Follow a command, and return whether it is of a kind that changes the network."""
        match command:
            case c.StopNode(node=node):
                self._off.add(node)
            case c.StartNode(node=node):
                self._off.discard(node)
            case c.CutNode() | c.CutLink():
                self._closed |= self._find_links(_get_location(command))
            case c.ReconnectNode() | c.OpenLink():
                self._closed -= self._find_links(_get_location(command))
            case c.RevokeAccess(node=node, right="join"):
                self._outside.add(node)
            case c.GrantAccess(node=node) if node in self._outside and command.right != "send":
                self._outside.remove(node)
                self._closed -= self._find_links(_get_location(command))
            case c.SetLag() | c.SetLinkLag():
                self._lags_us[_get_location(command)] = command.extra_us
            case c.PassingFault():
                self._begin(next(self._coming))
            case c.Heal(fault=number):
                self._heal(number)
            case _:
                return False
        return True

    def _find_links(self, location: frozenset[int]) -> set[Pair]:
        return {pair for pair in self._links if location <= pair}

    def _begin(self, fault: ActiveFault) -> None:
        if _has_groups(fault):
            self._faults = {other: pairs for other, pairs in self._faults.items() if not _has_groups(other)}
        self._faults[fault] = {pair for pair in self._pairs if self._disturbs(fault, pair)}
        if isinstance(fault.command, c.Stop):
            self._off.update(fault.nodes)

    def _disturbs(self, fault: ActiveFault, pair: Pair) -> bool:
        command = fault.command
        one, other = pair
        if isinstance(command, c.Partition) and fault.nodes and command.where != BRIDGE:
            groups = (fault.nodes,) if command.where else command.groups
            return any((one in group) != (other in group) for group in groups)
        if pair in self._links:
            return bool(fault.links[self._links[pair]])
        return bool(fault.sides[one] != fault.sides[other])

    def _heal(self, number: int) -> None:
        ended = [fault for fault in self._faults if number in (0, fault.number)]
        self._faults = {fault: pairs for fault, pairs in self._faults.items() if fault not in ended}
        kept_off = {node for fault in self._faults if isinstance(fault.command, c.Stop) for node in fault.nodes}
        for fault in ended:
            nodes = set(fault.nodes if isinstance(fault.command, c.Stop) else self._list_unsure(fault))
            self._off = (self._off - nodes) | (kept_off & nodes)
        if not number:
            self._closed.clear()

    def _list_unsure(self, fault: ActiveFault) -> tuple[int, ...]:
        if isinstance(fault.command, c.LongRange):
            return (fault.command.find_newcomer(self._world),)
        return fault.nodes if isinstance(fault.command, c.Churn) else ()

    def build_period(self, since_us: int) -> Period:
        cut = self._closed | {pair for node in self._outside for pair in self._pairs if node in pair}
        lags_us = list(self._lags_us.items())
        for fault, pairs in self._faults.items():
            if isinstance(fault.command, _SPLITS):
                cut |= pairs
            if isinstance(fault.command, c.Lag):
                locations = [frozenset({node}) for node in fault.nodes] or list(pairs)
                lags_us += [(location, parse_span(fault.command.by)) for location in locations]
        lag_us = Counter[Pair]()
        for location, extra_us in lags_us:
            lag_us.update({pair: extra_us for pair in self._pairs if extra_us and location <= pair})
        unsure = frozenset(node for fault in self._faults for node in self._list_unsure(fault))
        is_lossy = any(isinstance(fault.command, c.Loss) for fault in self._faults)
        return Period(since_us, frozenset(cut), lag_us, frozenset(self._off - unsure), unsure, is_lossy=is_lossy)


def _get_location(command: AtNode) -> frozenset[int]:
    """Return the node or the pair that a command is for."""
    return frozenset({command.node, getattr(command, "other", command.node)})


def _has_groups(fault: ActiveFault) -> bool:
    return isinstance(fault.command, c.Partition) and bool(fault.command.groups)
