"""Liveness: the periods in which the chain stopped growing. pauses.py and stalls.py do the same for finality.

docs/report.md explains the limits. They depend on the protocol, so that a healthy run has no halt.
"""

from collections.abc import Container, Iterable, Sequence
from itertools import pairwise
from operator import itemgetter
from typing import Final, NamedTuple

from chain.consensus.block_tree import BlockRecord
from chain.consensus.mining import HashingAgent
from chain.consensus.traits import MIN_DELAY_US, Production
from chain.consensus.validators import Holdings
from chain.simulation import commands as c
from chain.simulation.collusion_attack import list_voters
from chain.simulation.idling import Idling
from chain.simulation.joining import Joining, is_voted
from chain.simulation.misbehaviour import find_shared_keys
from chain.simulation.world import World
from chain.units import TimeUs

HALTED_INTERVALS: Final = 6
"""Intervals without a block after which a chain is called halted. Single validators often miss their turn."""
UNLUCKY_INTERVALS: Final = 20
"""The same for blocks that come at random times. By chance, one gap in 500 million is longer."""
SYNC_INTERVALS: Final = 3
"""After this many block intervals, a node that lacks a block is out of sync."""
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


def is_on_demand(world: World) -> bool:
    """Return whether blocks are made only on request."""
    return world.consensus.traits.production is Production.MINED_ON_COMMAND


def compute_sync_delay_us(world: World) -> int:
    """Return the time within which the nodes of a working network agree on a block."""
    return max(MIN_DELAY_US, SYNC_INTERVALS * world.consensus.rules.interval_us)


def find_synced(world: World, nodes: Iterable[int], block: BlockRecord, at_us: int) -> set[int]:
    """Return those of some nodes that run and have a block, or have only just started and are catching up."""
    links = world.network.links
    before_us = at_us - compute_sync_delay_us(world)
    return {
        node
        for node in nodes
        if links.is_online(node, at_us) and (block.known_us[node] <= at_us or not links.is_online(node, before_us))
    }


def sum_synced_power(world: World, power: Holdings, block: BlockRecord, at_us: int) -> int:
    """Return the power of the nodes that are in sync, and of the colluders for whom they sign."""
    synced = find_synced(world, power.nodes, block, at_us)
    return sum_power(power, set(list_voters(synced, find_shared_keys(world, at_us))))


def sum_power(power: Holdings, nodes: Container[int]) -> int:
    """Return what some nodes hold together."""
    return sum(amount for node, amount in zip(power.nodes, power.amounts, strict=True) if node in nodes)


def list_gaps(world: World, canonical: Sequence[BlockRecord]) -> list[Gap]:
    """Return the periods between new blocks, from the start of a run to its end.

    A block that lost later counts if it was the first at its height, since the chain was growing at that time.
    """
    kept = {record.index for record in canonical}
    times_us = [TimeUs(0)]
    height = 0
    for record, joined_us in sorted(Joining(world).list_growth(), key=itemgetter(1)):
        if record.index in kept or record.height > height:
            times_us.append(joined_us)
            height = max(height, record.height)
    return [*(Gap(*pair) for pair in pairwise(times_us)), Gap(times_us[-1], world.now_us, is_ongoing=True)]


def has_losing_blocks(world: World, gap: Gap) -> bool:
    """Return whether blocks were added in a gap. They have all lost, and none was the first at its height."""
    return any(gap.since_us < joined_us < gap.until_us for _, joined_us in Joining(world).list_growth())


def list_halts(world: World, gaps: Sequence[Gap]) -> list[Gap]:
    """Return the gaps that are too long for a working network."""
    if is_on_demand(world):
        return []
    traits = world.consensus.traits
    turn_us = get_turn_us(world)
    unlucky_us = UNLUCKY_INTERVALS * turn_us
    may_be_random = traits.production is Production.UNKNOWN and not is_voted(world)
    limit_us = unlucky_us if may_be_random else HALTED_INTERVALS * turn_us
    long = [gap for gap in gaps if gap.span_us > limit_us]
    if traits.may_idle:
        long = leave_out_idle_time(world, long, limit_us)
    if traits.production is Production.MINED:
        return [gap for gap in long if gap.span_us > unlucky_us or _lacks_miners(world, gap)]
    return [gap for gap in long if gap.span_us > unlucky_us or not _skips_stopped_proposers(world, gap)]


def get_turn_us(world: World) -> int:
    """Return how much time one absent proposer can cost."""
    consensus = world.consensus
    return max(consensus.rules.interval_us, consensus.traits.timeout_us, MIN_DELAY_US)


def _lacks_miners(world: World, gap: Gap) -> bool:
    """Return whether nobody was mining for as long as a halt takes, so that a gap is not just bad luck."""
    moments_us = range(gap.until_us - 1, gap.since_us, -get_turn_us(world))
    return sum(not _is_anyone_mining(world, TimeUs(at_us)) for at_us in moments_us) >= HALTED_INTERVALS


def _is_anyone_mining(world: World, at_us: TimeUs) -> bool:
    miners = (world.consensus.find(HashingAgent, node) for node in world.network.links.get_online(at_us).tolist())
    return any(miner is not None and miner.get_hash_rate(at_us) for miner in miners)


def leave_out_idle_time(world: World, gaps: Sequence[Gap], limit_us: int) -> list[Gap]:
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
    if not world.consensus.traits.loses_absent_turns or _is_disturbed(world, gap):
        return False
    power = rules.get_holdings(world.get_canonical(gap.since_us).state, world.consensus.agents)
    total = sum(power.amounts)
    holders = list(zip(power.nodes, power.amounts, strict=True))
    least = min(
        sum(amount for node, amount in holders if world.network.links.is_online(node, at_us))
        for at_us in range(gap.since_us, gap.until_us, get_turn_us(world))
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
