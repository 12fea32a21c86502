"""Liveness: the periods of a run in which the chain stopped growing, or its blocks stopped becoming final.

docs/report.md explains the limits. They depend on the protocol, so that a healthy run has no halt.
"""

from collections.abc import Sequence
from itertools import pairwise
from operator import itemgetter
from typing import Final, NamedTuple

from chain.consensus.aura import AuraRules
from chain.consensus.base import Finality, Rules
from chain.consensus.block_tree import BlockRecord
from chain.consensus.delegated_proof_of_stake import DelegatedRules
from chain.consensus.gasper import GasperRules
from chain.consensus.mining import HashingAgent, HashingRules
from chain.consensus.protocol_file import find_file_name
from chain.consensus.raft import RaftAgent
from chain.consensus.snowman import SnowmanRules
from chain.consensus.tendermint_rules import TendermintRules
from chain.consensus.validators import Holdings
from chain.simulation import commands as c
from chain.simulation.collusion_attack import SharedKeys, assign_keys, list_voters
from chain.simulation.facts import is_ancestor, is_never_final
from chain.simulation.fault_base import find_faults
from chain.simulation.idling import Idling
from chain.simulation.joining import Joining, is_voted
from chain.simulation.safety import has_fixed_depth
from chain.simulation.world import World
from chain.units import SECOND, TimeUs

HALTED_INTERVALS: Final = 6
"""Intervals without a block after which a chain is called halted. Single validators often miss their turn."""
UNLUCKY_INTERVALS: Final = 20
"""The same for blocks that come at random times. By chance, one gap in 500 million is longer."""
MIN_DELAY_US: Final = 2 * SECOND
"""No shorter delay counts as late, however short the block interval is."""
SYNC_INTERVALS: Final = 3
"""After this many block intervals, a node that lacks a block is out of sync."""
FINALITY_EPOCHS: Final = 4
"""Gasper finalizes its first checkpoint after four epochs, and later ones within three."""
_DISTURBANCES: Final = (c.CutNode, c.CutLink, c.SetLag, c.SetLinkLag, c.HoldMessages, c.TurnByzantine, c.RevokeAccess)
"""Commands that can hold up a chain, but are not recorded as faults."""


class Gap(NamedTuple):
    """A period without progress."""

    since_us: TimeUs
    until_us: TimeUs
    is_ongoing: bool = False
    """Whether it was the end of the run that ended it."""

    @property
    def span_us(self) -> int:
        """Its length."""
        return self.until_us - self.since_us


class FinalityDelays(NamedTuple):
    """How finality fell behind a growing chain."""

    stalls: list[Gap]
    """The periods in which it stood still."""
    late_us: int
    """The greatest age of the newest final block while finality was overdue but kept pace; 0 if it never was."""


def is_on_demand(world: World) -> bool:
    """Return whether blocks are made only on request."""
    rules = world.consensus.rules
    return isinstance(rules, HashingRules) and rules.parameters.mining == "manual"


def count_intervals_to_finality(world: World, holders: int) -> int:
    """Return the number of block intervals within which a working network makes a block final."""
    rules = world.consensus.rules
    if isinstance(rules, GasperRules):
        return FINALITY_EPOCHS * rules.constants.slots_per_epoch
    if isinstance(rules, DelegatedRules):
        return 2 * holders * rules.parameters.repetitions
    return 2 * max(1, world.consensus.depth)


def compute_judging_us(world: World) -> int:
    """Return the time after a fault in which a halt, stuck finality or a deep split can be told from bad luck."""
    rules = world.consensus.rules
    power = rules.get_holdings(world.get_canonical().state, world.consensus.agents)
    turn_us = _get_turn_us(world)
    finality_us = count_intervals_to_finality(world, len(power.nodes)) * rules.interval_us + _get_grace_us(world, power)
    return max(UNLUCKY_INTERVALS * turn_us, finality_us) + HALTED_INTERVALS * turn_us


def compute_sync_delay_us(world: World) -> int:
    """Return the time within which the nodes of a working network agree on a block."""
    return max(MIN_DELAY_US, SYNC_INTERVALS * world.consensus.rules.interval_us)


def find_shared_keys(world: World, at_us: int) -> SharedKeys:
    """Return the nodes that also sign for colluders on the other side of a split."""
    shared: SharedKeys = {}
    for fault in find_faults(world, at_us):
        if isinstance(fault.command, c.Collude):
            online = world.network.links.get_online(fault.since_us).tolist()
            shared |= assign_keys(world, fault.nodes, fault.sides, online)
    return shared


def sum_synced_power(world: World, power: Holdings, block: BlockRecord, at_us: int) -> int:
    """Return the power of the running nodes that have a block, or have only just started and are catching up.

    The colluders for whom these nodes sign count too.
    """
    links = world.network.links
    before_us = at_us - compute_sync_delay_us(world)
    synced = {
        node
        for node in power.nodes
        if links.is_online(node, at_us) and (block.known_us[node] <= at_us or not links.is_online(node, before_us))
    }
    voters = set(list_voters(synced, find_shared_keys(world, at_us)))
    return sum(amount for node, amount in zip(power.nodes, power.amounts, strict=True) if node in voters)


def list_gaps(world: World, canonical: Sequence[BlockRecord]) -> list[Gap]:
    """Return the periods between new blocks, from the start of a run to its end.

    A block that lost later counts if it was the first at its height, since the chain was growing at that time.
    """
    kept = {record.index for record in canonical}
    times_us = [TimeUs(0)]
    height = 0
    for record, joined_us in sorted(Joining(world).list_joined(), key=itemgetter(1)):
        if record.index in kept or record.height > height:
            times_us.append(joined_us)
            height = max(height, record.height)
    return [*(Gap(*pair) for pair in pairwise(times_us)), Gap(times_us[-1], world.now_us, is_ongoing=True)]


def list_halts(world: World, gaps: Sequence[Gap]) -> list[Gap]:
    """Return the gaps that are too long for a working network."""
    if is_on_demand(world):
        return []
    turn_us = _get_turn_us(world)
    limit_us = HALTED_INTERVALS * turn_us
    unlucky_us = UNLUCKY_INTERVALS * turn_us
    long = [gap for gap in gaps if gap.span_us > limit_us]
    if isinstance(world.consensus.rules, HashingRules):
        return [gap for gap in long if gap.span_us > unlucky_us or _lacks_miners(world, gap)]
    if find_file_name(world.consensus.name):  # without votes, its blocks may come at random times
        return _leave_out_idle_time(world, long, limit_us if is_voted(world) else unlucky_us)
    return [gap for gap in long if gap.span_us > unlucky_us or not _skips_stopped_proposers(world, gap)]


def measure_finality_delays(world: World, gaps: Sequence[Gap]) -> FinalityDelays:
    """Return when finality stood still although the chain grew, and how late it was at other times."""
    rules = world.consensus.rules
    is_own_depth = rules.finality is Finality.DEPTH and find_file_name(world.consensus.name)
    if is_never_final(world) or is_voted(world) or has_fixed_depth(world) or is_own_depth:
        return FinalityDelays([], 0)
    power = rules.get_holdings(world.get_canonical().state, world.consensus.agents)
    limit_us = HALTED_INTERVALS * _get_turn_us(world)
    max_age_us = count_intervals_to_finality(world, len(power.amounts)) * rules.interval_us + limit_us
    stalls = []
    late_us = 0
    final = world.tree.records[0]
    first = 0
    for number, gap in enumerate(gaps):
        latest = world.get_finalized(gap.until_us)
        is_waiting = is_ancestor(world, latest, final)
        if is_waiting and not gap.is_ongoing:
            continue
        wait = Gap(gaps[first].since_us, gap.until_us, is_ongoing=is_waiting)
        recent = gaps[max(first, number - HALTED_INTERVALS) : number + 1]
        has_grown = number - first > HALTED_INTERVALS
        is_long = wait.span_us > limit_us
        waited = gaps[first : number + 1]
        age_us = _measure_final_age_us(world, recent) if is_long and has_grown else 0
        is_overdue = age_us > max_age_us
        is_paused = is_overdue and not _keeps_pace(world, power, waited, age_us - max_age_us)
        is_growing = gap.span_us <= limit_us  # otherwise the halt says it all
        is_blocked = is_long and is_waiting and is_growing and _lacks_quorum(world, power, world.now_us)
        if is_paused or is_blocked or _grew_without_quorum(world, power, waited, limit_us):
            stalls.append(wait)
        elif is_overdue and latest.height:
            late_us = max(late_us, age_us)
        final = latest
        first = number + 1
    return FinalityDelays(stalls, late_us)


def list_finality_stalls(world: World, gaps: Sequence[Gap]) -> list[Gap]:
    """Return the periods in which the chain grew, but finality stood still."""
    return measure_finality_delays(world, gaps).stalls


def _keeps_pace(world: World, power: Holdings, waited: Sequence[Gap], overdue_us: int) -> bool:
    """Return whether overdue finality is merely trailing the chain, given the gaps since it last advanced.

    If an epoch's deciding votes are included only in the next epoch, Gasper still finalizes, but up to an epoch after
    it is due. This is normal with few validators, unequal stakes or some stake offline. Likewise, delegated producers
    may need one more round if some of them are offline.
    """
    epoch_us = _get_epoch_us(world)
    if sum(gap.span_us for gap in waited) <= epoch_us + HALTED_INTERVALS * _get_turn_us(world):
        return True
    is_within_grace = overdue_us <= _get_grace_us(world, power)
    return is_within_grace and not any(_lacks_quorum(world, power, gap.until_us) for gap in waited)


def _get_grace_us(world: World, power: Holdings) -> int:
    """Return how long finality may be overdue while it has its quorum: a round of producers, or an epoch."""
    if isinstance(world.consensus.rules, DelegatedRules):
        return len(power.nodes) * _get_turn_us(world)
    return _get_epoch_us(world)


def _get_epoch_us(world: World) -> int:
    """Return the time between two advances of finality; 0 if any block can advance it."""
    rules = world.consensus.rules
    return rules.constants.slots_per_epoch * rules.interval_us if isinstance(rules, GasperRules) else 0


def _grew_without_quorum(world: World, power: Holdings, gaps: Sequence[Gap], limit_us: int) -> bool:
    """Return whether the quorum was missing for so long that finality would otherwise have advanced."""
    tolerated_us = max(limit_us, _get_epoch_us(world))
    if sum(gap.span_us for gap in gaps) <= tolerated_us:
        return False
    spans_us = [gap.span_us for gap in gaps if _lacks_quorum(world, power, gap.until_us)]
    growing_us = sum(span_us for span_us in spans_us if span_us <= limit_us)  # longer gaps are reported as halts
    return sum(spans_us) > tolerated_us and growing_us > limit_us


def _lacks_quorum(world: World, power: Holdings, at_us: TimeUs) -> bool:
    """Return whether too little power follows the chain at a moment to make its blocks final."""
    rules = world.consensus.rules
    if type(rules).get_quorum is Rules.get_quorum:
        return False
    due_us = max(0, at_us - compute_sync_delay_us(world))
    due = next(block for block in world.tree.iter_branch(world.get_canonical(at_us)) if block.published_us <= due_us)
    return sum_synced_power(world, power, due, at_us) < rules.get_quorum(sum(power.amounts)).amount


def _measure_final_age_us(world: World, recent: Sequence[Gap]) -> int:
    """Return the age of the newest block that was recently final for any node. A node's final block can fall back."""
    views = (world.view(node, gap.since_us) for gap in recent for node in range(world.node_count))
    return recent[-1].since_us - max(view.get_finalized().published_us for view in views)


def _get_turn_us(world: World) -> int:
    """Return how much time one absent proposer can cost."""
    rules = world.consensus.rules
    waits_us = [rules.interval_us, MIN_DELAY_US]
    if isinstance(rules, DelegatedRules):
        waits_us.append(rules.parameters.repetitions * rules.interval_us)
    elif isinstance(rules, TendermintRules):
        waits_us.append(rules.parameters.timeout_propose)
    elif isinstance(rules, SnowmanRules):
        waits_us.append(rules.parameters.window)
    elif member := world.consensus.find(RaftAgent, min(world.consensus.agents, default=0)):
        waits_us.append(member.parameters.election_timeout)
    return max(waits_us)


def _lacks_miners(world: World, gap: Gap) -> bool:
    """Return whether nobody was mining for as long as a halt takes, so that a gap is not just bad luck."""
    moments_us = range(gap.until_us - 1, gap.since_us, -_get_turn_us(world))
    return sum(not _is_anyone_mining(world, TimeUs(at_us)) for at_us in moments_us) >= HALTED_INTERVALS


def _is_anyone_mining(world: World, at_us: TimeUs) -> bool:
    miners = (world.consensus.find(HashingAgent, node) for node in world.network.links.get_online(at_us).tolist())
    return any(miner is not None and miner.get_hash_rate(at_us) for miner in miners)


def _leave_out_idle_time(world: World, gaps: Sequence[Gap], limit_us: int) -> list[Gap]:
    """Return the gaps that exceed a limit, without the time in which a protocol that waits for payments had none."""
    long = [gap for gap in gaps if gap.span_us > limit_us]
    if not long:
        return []
    idling = Idling(world, limit_us)
    if idling.makes_idle_blocks():
        return long
    return [
        Gap(since_us, until_us, is_ongoing=gap.is_ongoing and until_us == gap.until_us)
        for gap in long
        for since_us, until_us in idling.iter_unexcused(gap.since_us, gap.until_us)
        if until_us - since_us > limit_us
    ]


def _skips_stopped_proposers(world: World, gap: Gap) -> bool:
    """Return whether proposers take turns, and all that was wrong in a gap is that a tolerated share was stopped."""
    rules = world.consensus.rules
    if not isinstance(rules, AuraRules | DelegatedRules | GasperRules | TendermintRules) or _is_disturbed(world, gap):
        return False
    power = rules.get_holdings(world.get_canonical(gap.since_us).state, world.consensus.agents)
    total = sum(power.amounts)
    holders = list(zip(power.nodes, power.amounts, strict=True))
    least = min(
        sum(amount for node, amount in holders if world.network.links.is_online(node, at_us))
        for at_us in range(gap.since_us, gap.until_us, _get_turn_us(world))
    )
    return rules.get_quorum(total).amount <= least < total


def _is_disturbed(world: World, gap: Gap) -> bool:
    """Return whether anything but stopped nodes may have caused a gap."""
    faults = (fault for fault in world.faults if fault.since_us < gap.until_us and gap.since_us < fault.until_us)
    if any(not isinstance(fault.command, c.Stop | c.Traffic) for fault in faults):
        return True
    return any(
        isinstance(command, _DISTURBANCES) and world.history.records[index].time_us < gap.until_us
        for index, command in world.history.commands.items()
    )
