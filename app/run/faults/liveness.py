"""Whether the network can make blocks and finalize them, and if not, why.

Nodes that are running and connected form a side. A side makes progress if it holds the protocol's quorum
(``Rules.get_quorum``), without the validators that keep silent or whose votes are missing from its chain. What that
can't foresee shows as overdue blocks.
"""

from collections.abc import Iterable, Sequence
from fractions import Fraction
from functools import cached_property
from typing import Final

import numpy as np
import numpy.typing as npt

from app.run.blocks.heads import get_canonical
from app.run.cache import Latest
from app.run.reasons import Halted, Partitioned, TooFewValidators, Turnout
from chain.consensus.block_tree import BlockRecord
from chain.consensus.mining import HashingAgent
from chain.network.topology import IntArray
from chain.simulation.collusion_attack import SharedKeys, list_voters
from chain.simulation.halts import HALTED_INTERVALS, is_on_demand
from chain.simulation.misbehaviour import find_shared_keys, find_silent
from chain.simulation.votes import find_missing
from chain.simulation.world import World
from chain.units import TimeUs

SAFE_SHARE: Final = Fraction(2, 3)
"""Where every side of a partition makes blocks, one with more than this share can count on its branch to win."""
_Outage = TooFewValidators | Partitioned | Halted


def get_interval_us(world: World) -> int | None:
    """Return the protocol's target block interval; None if blocks are mined manually."""
    return None if is_on_demand(world) else world.consensus.rules.interval_us


_groups = Latest[IntArray]()


def get_groups(world: World, at_us: TimeUs) -> IntArray:
    """Return a label per node, which connected nodes share. They are kept until the links change."""
    links = world.network.links
    return _groups.get(world, links.count_changes(at_us), lambda: links.compute_groups(at_us))


class Liveness:
    """The sides of the network at a time, weighed by the holdings after the block ``head``."""

    def __init__(self, world: World, at_us: TimeUs, head: BlockRecord, shared: SharedKeys | None = None) -> None:
        """``shared`` replaces the keys that colluders share at that time, for a preview."""
        consensus = world.consensus
        self._world = world
        self._at_us = at_us
        self.head = head
        self._groups = get_groups(world, at_us)
        self._online = world.network.links.get_online(at_us)
        holdings = consensus.rules.get_holdings(head.state, consensus.agents)
        self._resource = holdings.resource
        self.holdings: dict[int, int] = {}
        """By node, without those that hold nothing."""
        for node, amount in zip(holdings.nodes, holdings.amounts, strict=True):
            miner = consensus.find(HashingAgent, node)
            if held := amount if miner is None else miner.get_hash_rate(at_us):
                self.holdings[node] = self.holdings.get(node, 0) + held
        self._quorum = consensus.rules.get_quorum(sum(self.holdings.values()))
        self._running = [node for node in self.holdings if world.network.links.is_online(node, at_us)]
        self._shared = find_shared_keys(world, at_us) if shared is None else shared
        self.silent = find_silent(world, at_us)
        self._outages: dict[tuple[int | None, bool], _Outage | None] = {}
        """By side, and by whether finality is meant."""

    @cached_property
    def _missing(self) -> set[int]:
        """The holders whose votes the chain lacks, although it reaches their side."""
        has_head = self.head.known_us <= self._at_us
        missing = find_missing(self._world, self.head, self._at_us)
        reached = set(self._groups[has_head].tolist()) if missing else set()
        return {node for node in missing if self._groups.item(node) in reached}

    def leave_out(self, nodes: Iterable[int]) -> None:
        """Count the votes of some more nodes as missing."""
        self._missing.update(nodes)
        self._outages.clear()

    def find_strongest(self, is_candidate: npt.NDArray[np.bool_] | None = None) -> int | None:
        """Return a running node, of the candidates or of all, on the side that holds most. None if all are off."""
        nodes = self._online if is_candidate is None else self._online[is_candidate[self._online]]
        _, first_of_sides = np.unique(self._groups[nodes], return_index=True)
        held: dict[int, int] = {}
        for node in set(self._running) - self.silent:
            side = self._groups.item(node)
            held[side] = held.get(side, 0) + self.holdings[node]
            held[side] += sum(self.holdings.get(absent, 0) for absent in self._shared.get(node, ()))
        return max(nodes[first_of_sides].tolist(), key=lambda node: held.get(self._groups.item(node), 0), default=None)

    def is_connected(self, node: int, other: int) -> bool:
        """Return whether two nodes are on the same side."""
        return bool(self._groups.item(node) == self._groups.item(other))

    def is_any_connected(self, node: int, is_candidate: npt.NDArray[np.bool_]) -> bool:
        """Return whether one of the candidates is on a node's side."""
        return bool((self._groups[is_candidate] == self._groups[node]).any())

    def find_outage(self, node: int | None, *, is_for_finality: bool) -> _Outage | None:
        """Return what keeps the side of a running node from a block that lasts, or from finality."""
        side = None if node is None else self._groups.item(node)
        if (side, is_for_finality) not in self._outages:
            self._outages[side, is_for_finality] = self._compute_outage(node, is_for_finality=is_for_finality)
        return self._outages[side, is_for_finality]

    def _compute_outage(self, node: int | None, *, is_for_finality: bool) -> _Outage | None:
        running = self.count(self._running, is_for_finality=is_for_finality)
        needed = running.needed if is_for_finality or self._quorum.is_needed_for_blocks else 1
        if node is None or running.present < needed:
            return TooFewValidators(running)
        side = self.count_side(node, is_for_finality=is_for_finality)
        may_lose = side.needed == 1 and side.present <= SAFE_SHARE * running.present
        if side.present < running.present and (side.present < side.needed or may_lose):
            return self.find_separation(node)
        return self._find_silence(node)

    def find_separation(self, node: int) -> Partitioned:
        """Return a node's side of a partition."""
        nodes = np.flatnonzero(self._groups == self._groups[node])
        return Partitioned(self.count_side(node), tuple(nodes.tolist()))

    def count_side(self, node: int, *, is_for_finality: bool = True) -> Turnout:
        """Return how much of what makes blocks is running on a node's side."""
        connected = [other for other in self._running if self.is_connected(node, other)]
        return self.count(connected, is_for_finality=is_for_finality)

    def list_voters(self, nodes: Sequence[int], *, is_for_finality: bool = True) -> list[int]:
        """Return the holders that count among some running nodes, with the colluders for whom they sign.

        Those whose votes are missing may still make blocks.
        """
        voters = list_voters(set(nodes) - self.silent, self._shared)
        missing = self._missing if is_for_finality else set()
        return [node for node in voters if node in self.holdings and node not in missing]

    def count(self, nodes: Sequence[int], *, is_for_finality: bool = True) -> Turnout:
        """Return the turnout of some running nodes."""
        present = self.list_voters(nodes, is_for_finality=is_for_finality)
        return Turnout(
            resource=self._resource,
            holders=len(self.holdings),
            holders_present=len(present),
            total=sum(self.holdings.values()),
            present=sum(self.holdings[node] for node in present),
            needed=self._quorum.amount,
            is_even=len(set(self.holdings.values())) == 1,
            holders_unheard=len((self.holdings.keys() & nodes).difference(present)),
        )

    def _find_silence(self, node: int) -> Halted | None:
        rules = self._world.consensus.rules
        if self._world.consensus.traits.production.is_mined:  # a miner's wait has no memory, so no block is overdue
            return None
        latest_us = self.head.published_us
        canonical = get_canonical(self._world, self._at_us)
        if self.is_any_connected(node, canonical.known_us <= self._at_us):  # the node may only have to catch up
            latest_us = max(latest_us, canonical.published_us)
        silence_us = self._at_us - latest_us
        return Halted(silence_us) if silence_us > HALTED_INTERVALS * rules.interval_us else None

    def is_halted(self) -> bool:
        """Return whether no side makes blocks."""
        match self.find_outage(self.find_strongest(), is_for_finality=False):
            case Partitioned(turnout):
                return self._quorum.is_needed_for_blocks and turnout.present < turnout.needed
            case outage:
                return outage is not None


def is_halted(world: World, at_us: TimeUs) -> bool:
    """Return whether the canonical chain has stopped growing."""
    return Liveness(world, at_us, get_canonical(world, at_us)).is_halted()
