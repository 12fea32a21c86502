"""Safety: no two blocks that honest nodes have held final conflict, while the protocol's assumptions hold."""

from itertools import combinations, pairwise, product
from typing import Any

from chain.consensus.base import Finality, Rules
from chain.consensus.block_tree import BlockRecord
from chain.consensus.validators import Holdings
from chain.lab.chaos.violation import Violation, shorten_hash
from chain.simulation import commands as c
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import Hash


def promises_finality(rules: Rules[Any]) -> bool:
    """Return whether a protocol declares that final blocks never conflict."""
    return rules.finality in (Finality.INSTANT, Finality.ECONOMIC)


def name_promise(rules: Rules[Any]) -> str:
    """Return the strongest thing that a protocol is tested for."""
    if not promises_finality(rules):
        return "progress"
    return "Byzantine finality" if rules.tolerates_liars else "crash-tolerant finality"


def find_conflict(blocks: list[BlockRecord]) -> tuple[BlockRecord, BlockRecord] | None:
    """Return two of the blocks that are not on one branch."""
    for lower, higher in pairwise(sorted(blocks, key=lambda block: block.height)):
        if higher.get_ancestor(lower.height) is not lower:
            return lower, higher
    return None


def find_traitors(simulation: Simulation) -> set[int]:
    """Return the nodes that have ever been Byzantine, or shared their keys. Wrong clocks and crashes don't count."""
    traitors = set()
    for entry in simulation.log:
        match entry.command:
            case c.TurnByzantine(node=node, behaviour=behaviour) if behaviour != "honest":
                traitors.add(node)
            case c.StartTwin(other=node) | c.DoubleSpend(node=node):
                traitors.add(node)
    for fault in simulation.world.faults:
        if isinstance(fault.command, c.OldKeys | c.Collude | c.LongRange):
            traitors.update(fault.nodes)
    return traitors


def is_too_strong(world: World, traitors: set[int], block: BlockRecord) -> bool:
    """Return whether, after a block, nodes hold the share at which the protocol's guarantees end.

    That is the share that it declares. But no protocol that tolerates liars can survive a third of them and partitions.
    """
    rules = world.consensus.rules
    holdings = rules.get_holdings(block.state, world.consensus.agents)
    held = _weigh(holdings, traitors)
    total = sum(holdings.amounts)
    if held == 0:
        return False
    if rules.tolerates_liars and 3 * held >= total:
        return True
    excess = held * holdings.denominator - total * holdings.numerator
    return excess >= 0 if holdings.is_reached_by_equal else excess > 0


def have_separate_quorums(one: Holdings, other: Holdings, traitors: set[int]) -> bool:
    """Return whether two thirds of each of two different sets of validators can vote without a common honest node.

    Stake that moves before it is final can get there: by deposits, exits or the inactivity leak on one side of a split.
    """
    honest = {*one.nodes, *other.nodes} - traitors
    sides = (set(side) for size in range(len(honest) + 1) for side in combinations(honest, size))
    return any(
        _has_two_thirds(one, side | traitors) and _has_two_thirds(other, honest - side | traitors) for side in sides
    )


def _has_two_thirds(holdings: Holdings, nodes: set[int]) -> bool:
    return 3 * _weigh(holdings, nodes) >= 2 * sum(holdings.amounts) > 0


def _weigh(holdings: Holdings, nodes: set[int]) -> int:
    return sum(amount for node, amount in zip(holdings.nodes, holdings.amounts, strict=True) if node in nodes)


def _list_holdings(world: World, block: BlockRecord, fork: BlockRecord) -> set[Holdings]:
    """Return the sets of validators on a block's side of a fork."""
    first = block.get_ancestor(fork.height + 1)
    side = [other for other in world.tree.records if other.get_ancestor(first.height) is first]
    return {world.consensus.rules.get_holdings(other.state, world.consensus.agents) for other in side}


def _has_stake_diverged(world: World, conflict: tuple[BlockRecord, BlockRecord], traitors: set[int]) -> bool:
    if world.consensus.rules.finality is not Finality.ECONOMIC:
        return False
    fork = world.tree.get_fork_point(*conflict)
    pairs = product(*(_list_holdings(world, block, fork) for block in conflict))
    return any(have_separate_quorums(one, other, traitors) for one, other in pairs)


class FinalityChecker:
    """Collects the blocks that honest nodes have considered final, and compares their branches.

    Finality by depth promises nothing while the network is disturbed. There, ``has_progressed`` requires agreement.
    """

    def __init__(self, simulation: Simulation) -> None:
        self._simulation = simulation
        self._witnesses: dict[Hash, set[int]] = {}
        """For each final block, honest nodes that have held it final."""
        self._heights: dict[int, int] = {}
        self._is_declared = promises_finality(simulation.world.consensus.rules)
        self.is_promised = self._is_declared
        """Whether the protocol's assumptions have held so far."""

    def find_conflict(self) -> tuple[BlockRecord, BlockRecord] | None:
        """Return two final blocks that conflict, rightly or not."""
        return find_conflict([self._simulation.world.tree[block] for block in self._witnesses])

    def check(self) -> None:
        """Check the final blocks of this moment against all earlier ones."""
        if not self._is_declared:
            return
        world = self._simulation.world
        traitors = find_traitors(self._simulation)
        self.is_promised = self.is_promised and self._do_assumptions_hold(traitors)
        honest = [node for node in range(world.node_count) if node not in traitors]
        for block in world.tree.records:  # a node's view shows only the highest of those that its agent has finalized
            if block.final_us is not None and block.hash not in self._witnesses:
                for node in honest:
                    if block.final_us[node] <= world.now_us:
                        self._witnesses.setdefault(block.hash, set()).add(node)
        for node in honest:
            final = world.view(node).get_finalized()
            self._witnesses.setdefault(final.hash, set()).add(node)
            if self.is_promised and final.height < self._heights.get(node, 0):
                raise Violation("finality", f"n{node:02d} no longer holds block {self._heights[node]} final")
            self._heights[node] = final.height
        if self.is_promised and (conflict := self.find_conflict()):
            if _has_stake_diverged(world, conflict, traitors):
                self.is_promised = False
                return
            raise Violation("finality", self._describe(conflict))

    def _describe(self, conflict: tuple[BlockRecord, BlockRecord]) -> str:
        """Say who finalised what at the height where two branches part. Why is for chain/trace to say."""
        world = self._simulation.world
        height = world.tree.get_fork_point(*conflict).height + 1
        blocks = sorted((block.get_ancestor(height) for block in conflict), key=lambda block: block.index)
        pairs = product(*map(self._list_witnesses, blocks))
        first, second = max(pairs, key=lambda pair: pair[0] != pair[1])
        one, other = map(shorten_hash, blocks)
        return f"n{first:02d} finalised {one} at height {height}, and n{second:02d} finalised {other}"

    def _list_witnesses(self, block: BlockRecord) -> list[int]:
        tree = self._simulation.world.tree
        finals = [final for final in self._witnesses if tree[final].get_ancestor(block.height) is block]
        return sorted({node for final in finals for node in self._witnesses[final]})

    def _do_assumptions_hold(self, traitors: set[int]) -> bool:
        world = self._simulation.world
        kinds = {type(entry.command) for entry in self._simulation.log}
        if kinds & {c.Collude, c.StartTwin} and not world.consensus.rules.tolerates_liars:
            return False
        blocks = world.tree.records if c.LongRange in kinds else [world.get_canonical()]  # old keys count, too
        return not any(is_too_strong(world, traitors, block) for block in blocks)
