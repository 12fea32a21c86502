"""The sides of the network: who is on each, and what comes of its blocks. side_words.py has the sentences.

A network that isn't split has one side. Each side weighs the validators by its own chain, since those of the others
may lose their stake there. tests/app/run/faults/test_sides.py holds all this against the nodes' own views.
"""

from collections.abc import Mapping, Sequence
from typing import Final, Literal, NamedTuple

from app.run.blocks.heads import find_highest_head, get_canonical
from app.run.cache import Latest
from app.run.faults.liveness import Liveness, get_groups, get_interval_us
from app.run.reasons import Turnout
from chain.access import Right
from chain.consensus.block_tree import BlockRecord
from chain.network.topology import IntArray
from chain.simulation import commands as c
from chain.simulation.collusion_attack import SharedKeys, assign_keys
from chain.simulation.faults import foresee_groups
from chain.simulation.halts import HALTED_INTERVALS, get_turn_us
from chain.simulation.joining import is_voted
from chain.simulation.misbehaviour import find_shared_keys
from chain.simulation.pauses import is_paused
from chain.simulation.votes import find_undelivered
from chain.simulation.world import World
from chain.units import NodeId, TimeUs

Course = Literal[
    "finalising", "mining", "manual", "unfinal", "running out", "waiting", "marginal", "late", "overdue", "unknown"
]
"""What a side does.

=============  =======================================================================================
finalising     It has the quorum: it makes blocks, and they become final.
mining         It makes blocks, which needs no quorum. With ``manual``, only on request.
unfinal        It makes blocks, but lacks the quorum that makes them final.
running out    It lacks the quorum, and makes blocks only until each of its signers has had a turn.
waiting        It lacks the quorum, or has no validator at all, so it decides on no block.
marginal       It has the quorum, but so narrowly that its random polls seldom succeed often enough.
late           It has the quorum and makes blocks, but finality is in a long pause.
overdue        It has the quorum, but its blocks are overdue.
unknown        The protocol declares no quorum.
=============  =======================================================================================
"""
GOING: Final[tuple[Course, ...]] = ("finalising", "mining", "manual", "unknown")
"""The courses in which nothing is known to be held up."""
_FORESEEABLE: Final = (c.Partition, c.Eclipse, c.Stop, c.Collude)
"""Faults that decide at once who reaches whom."""


class Side(NamedTuple):
    """Nodes that are running and reach each other."""

    nodes: tuple[int, ...]
    voters: tuple[int, ...]
    """The validators or miners that count here: not those that go unheard, but the colluders for whom a node signs."""
    holdings: Mapping[int, int]
    """What all of them hold, present or not, by node."""
    turnout: Turnout
    head: BlockRecord
    final: BlockRecord
    course: Course


class _Weight(NamedTuple):
    """The part of a side that depends on its nodes and its head, but not on the clock."""

    head: BlockRecord
    voters: tuple[int, ...]
    holdings: Mapping[int, int]
    turnout: Turnout
    has_makers: bool


class _Parts(NamedTuple):
    """Who reaches whom, and the weights that have been computed for that."""

    members: list[tuple[int, ...]]
    shared: SharedKeys
    weights: dict[tuple[int, int], _Weight]
    """By a side's first node and the index of its head."""


_parts = Latest[_Parts]()
"""Captions ask in every frame, and the parts rarely change."""


def list_sides(world: World, at_us: TimeUs) -> list[Side]:
    """Return the sides at a time, the strongest first. There is none if all nodes are off."""

    def divide() -> _Parts:
        online = world.network.links.get_online(at_us).tolist()
        return _divide(world, at_us, online, get_groups(world, at_us), find_shared_keys(world, at_us))

    return _build_sides(world, at_us, _parts.get(world, _identify_conditions(world, at_us), divide))


def _identify_conditions(world: World, at_us: TimeUs) -> object:
    """Return a value that changes with each block, command, fault and change of links."""
    history = world.history
    given = (index for index in reversed(history.commands) if history.records[index].time_us <= at_us)
    commands = next(given, None), len(history.commands)  # a later one may replace an agent
    faults = [(fault.since_us <= at_us, fault.until_us <= at_us) for fault in world.faults]
    return world.tree.count_published(at_us), commands, faults, world.network.links.count_changes(at_us)


def foresee_sides(world: World, fault: c.Fault) -> list[Side] | None:
    """Return the sides if a fault began now; None if that depends on delays or chance. Raises InvalidInput."""
    if not isinstance(fault, _FORESEEABLE):
        return None
    now_us = world.now_us
    online, groups = foresee_groups(world, fault)
    shared = find_shared_keys(world, now_us)
    if isinstance(fault, c.Collude):
        target = fault.find_target(world)
        shared |= assign_keys(world, target.nodes, target.sides, online)
    sides = _build_sides(world, now_us, _divide(world, now_us, online, groups, shared))
    return None if any(side.course == "unknown" for side in sides) else sides


def is_disrupted(sides: Sequence[Side]) -> bool:
    """Return whether the network is split, or its blocks or their finality are held up."""
    return len(sides) != 1 or sides[0].course not in GOING


def _divide(world: World, at_us: TimeUs, online: list[int], groups: IntArray, shared: SharedKeys) -> _Parts:
    members: dict[int, list[int]] = {}
    for node in online:
        if world.access.is_allowed(Right.READ, node, at_us):  # an outsider is not cut off, but was never in
            members.setdefault(groups.item(node), []).append(node)
    return _Parts([tuple(nodes) for nodes in members.values()], shared, {})


def _build_sides(world: World, at_us: TimeUs, parts: _Parts) -> list[Side]:
    weighings: dict[int, Liveness] = {}

    def get_liveness(head: BlockRecord) -> Liveness:
        if head.index not in weighings:
            weighings[head.index] = Liveness(world, at_us, head, parts.shared)
        return weighings[head.index]

    sides = []
    for nodes in parts.members:
        head, final = _find_blocks(world, at_us, nodes)
        key = nodes[0], head.index
        if key not in parts.weights:
            parts.weights[key] = _weigh(nodes, get_liveness(head))
        side = _build_side(world, at_us, nodes, final, parts.weights[key])
        if side.course == "overdue" and is_voted(world):  # a halted chain can't show whose votes are missing
            liveness = get_liveness(head)
            liveness.leave_out(find_undelivered(world, nodes, at_us))
            side = _build_side(world, at_us, nodes, final, _weigh(nodes, liveness))
        sides.append(side)
    return sorted(sides, key=lambda side: -side.turnout.present / max(1, side.turnout.total))


def _weigh(nodes: Sequence[int], liveness: Liveness) -> _Weight:
    return _Weight(
        head=liveness.head,
        voters=tuple(liveness.list_voters(nodes)),
        holdings=liveness.holdings,
        turnout=liveness.count(nodes),
        has_makers=bool(liveness.list_voters(nodes, is_for_finality=False)),
    )


def _build_side(world: World, at_us: TimeUs, nodes: tuple[int, ...], final: BlockRecord, weight: _Weight) -> Side:
    side = Side(
        nodes=nodes,
        voters=weight.voters,
        holdings=weight.holdings,
        turnout=weight.turnout,
        head=weight.head,
        final=final,
        course="waiting",
    )
    return side._replace(course=_find_course(world, at_us, side)) if weight.has_makers else side


def _find_blocks(world: World, at_us: TimeUs, nodes: Sequence[int]) -> tuple[BlockRecord, BlockRecord]:
    """Return a side's head and final block."""
    canonical = get_canonical(world, at_us) if len(nodes) == world.node_count else None
    return find_highest_head(world, _pick_witnesses(nodes), at_us, canonical), _find_final(world, at_us, nodes)


def _find_final(world: World, at_us: TimeUs, nodes: Sequence[int]) -> BlockRecord:
    finals = (world.view(node, at_us).get_finalized() for node in _pick_witnesses(nodes))
    return max(finals, key=lambda final: final.height)


def _pick_witnesses(nodes: Sequence[int]) -> list[NodeId]:
    """Return a few nodes to ask about a side, since one may lag, and all would take long."""
    return [NodeId(node) for node in sorted({nodes[0], nodes[len(nodes) // 2], nodes[-1]})]


def _find_course(world: World, at_us: TimeUs, side: Side) -> Course:
    rules = world.consensus.rules
    traits = world.consensus.traits
    turnout = side.turnout
    if traits.production.is_mined:
        return "manual" if get_interval_us(world) is None else "mining"
    if turnout.needed == 1 and turnout.holders > 1:
        return "unknown"
    needs_quorum = rules.get_quorum(turnout.total).is_needed_for_blocks
    if turnout.present < turnout.needed:
        if not needs_quorum:
            return "unfinal"
        accounts = (world.tables.proposers[node] for node in side.voters)
        return "running out" if traits.may_go_on(side.head.state, accounts) else "waiting"
    if not traits.may_decide(turnout.present / turnout.total):
        return "marginal"
    return _find_delay(world, at_us, side, needs_quorum=needs_quorum) or "finalising"


def _find_delay(world: World, at_us: TimeUs, side: Side, *, needs_quorum: bool) -> Course | None:
    """Return what is overdue on a side that has the quorum. Late messages, wrong clocks and liars show only in this."""

    def find_final(time_us: TimeUs) -> BlockRecord:
        return side.final if time_us == at_us else _find_final(world, time_us, side.nodes)

    has_paused = is_paused(world, at_us, side.head, find_final)
    missed_turns = (at_us - side.head.published_us) / get_turn_us(world)
    if needs_quorum:
        is_overdue = has_paused if is_voted(world) else missed_turns > HALTED_INTERVALS
        return "overdue" if is_overdue and _had_time(world, at_us, side) else None
    absent = side.turnout.holders - side.turnout.holders_present
    if missed_turns > HALTED_INTERVALS + absent:
        return "overdue"
    return "late" if has_paused else None


def _had_time(world: World, at_us: TimeUs, side: Side) -> bool:
    """Return whether a side already had its quorum some turns ago. Right after a healing, nothing is overdue."""
    earlier_us = TimeUs(at_us - HALTED_INTERVALS * get_turn_us(world))
    liveness = Liveness(world, earlier_us, side.head)
    turnout = liveness.count_side(liveness.find_strongest() or 0)
    return turnout.present >= turnout.needed
