"""Which pauses of finality are failures. docs/report.md lists the rules."""

from bisect import bisect_left, bisect_right
from collections.abc import Sequence
from operator import attrgetter
from typing import Final, NamedTuple

from chain.consensus.base import Rules
from chain.consensus.block_tree import BlockRecord
from chain.simulation.collusion_attack import list_voters
from chain.simulation.halts import (
    HALTED_INTERVALS,
    UNLUCKY_INTERVALS,
    Gap,
    compute_sync_delay_us,
    find_synced,
    get_turn_us,
    list_gaps,
    list_halts,
    sum_power,
)
from chain.simulation.joining import Joining, is_voted
from chain.simulation.misbehaviour import find_shared_keys, find_silent
from chain.simulation.pauses import (
    Pause,
    compute_pace,
    count_holders,
    count_intervals_to_finality,
    find_last_rise_us,
    get_round_us,
    list_pauses,
)
from chain.simulation.safety import has_fixed_depth, has_unknown_depth
from chain.simulation.votes import find_missing
from chain.simulation.world import World

_PUBLISHED: Final = attrgetter("published_us")


class FinalityDelays(NamedTuple):
    """How finality fell behind a growing chain."""

    stalls: list[Gap]
    """The periods in which it was stuck."""
    late_us: int
    """The greatest age of the newest final block while finality was overdue but kept pace; 0 if it never was."""


def compute_judging_us(world: World) -> int:
    """Return the time after a fault in which a halt, stuck finality or a deep split can be told from bad luck."""
    holders = count_holders(world, world.get_canonical())
    turn_us = get_turn_us(world)
    finality_us = count_intervals_to_finality(world, holders) * world.consensus.rules.interval_us
    return max(UNLUCKY_INTERVALS * turn_us, finality_us + _get_grace_us(world, holders)) + HALTED_INTERVALS * turn_us


def judge_pauses(
    world: World, pauses: Sequence[Pause], path: Sequence[BlockRecord], halts: Sequence[Gap]
) -> FinalityDelays:
    """Return when finality was stuck, and how late it was at other times. ``path`` is the chain, from genesis on."""
    if _stops_only_with_blocks(world):
        return FinalityDelays([], 0)
    judge = _Judge(world, path, halts)
    stalls = []
    late_us = 0
    for pause in pauses:
        if judge.is_stuck(pause):
            stalls.append(pause.gap)
        elif not pause.is_long:
            late_us = max(late_us, judge.measure_late_us(pause))
    return FinalityDelays(stalls, late_us)


class HaltFinder:
    """Looks for halts in the continuations of a run, from its present on. Its past is measured only once."""

    def __init__(self, world: World) -> None:
        self._since_us = world.now_us
        self._rise_us = 0 if _stops_only_with_blocks(world) else find_last_rise_us(world)

    def has_halted(self, world: World) -> bool:
        """Return whether the chain or its finality has stood still at any time since, as the verdict judges it."""
        canonical = Joining(world).list_chain()
        halts = list_halts(world, list_gaps(world, canonical))
        pauses = [] if _stops_only_with_blocks(world) else list_pauses(world, self._rise_us)
        stalls = judge_pauses(world, pauses, [world.tree.records[0], *canonical], halts).stalls
        return any(gap.until_us > self._since_us for gap in (*halts, *stalls))


def _stops_only_with_blocks(world: World) -> bool:
    """Return whether finality can't be stuck while the chain grows."""
    return is_voted(world) or has_fixed_depth(world) or has_unknown_depth(world)


def _get_grace_us(world: World, holders: int) -> int:
    """Return how long finality may be overdue while it has its votes: an epoch, or a round of producers.

    If an epoch's deciding votes are included only in the next epoch, Gasper finalizes an epoch later. This is normal
    with few validators, unequal stakes or some stake offline. Likewise, producers may need one more round.
    """
    rhythm = world.consensus.traits.get_rhythm(holders)
    return holders * get_turn_us(world) if rhythm.round else rhythm.epoch * world.consensus.rules.interval_us


class _Judge:
    """The rules for the pauses of one run."""

    def __init__(self, world: World, path: Sequence[BlockRecord], halts: Sequence[Gap]) -> None:
        self._world = world
        self._path = path
        self._halts = halts
        rules = world.consensus.rules
        holders = count_holders(world, path[-1])
        self._limit_us = HALTED_INTERVALS * get_turn_us(world)
        self._usual_us = compute_pace(world, holders).usual_us
        self._round_us = get_round_us(world, holders) or holders * rules.interval_us
        self._max_age_us = count_intervals_to_finality(world, holders) * rules.interval_us + self._limit_us
        self._grace_us = _get_grace_us(world, holders)

    def is_stuck(self, pause: Pause) -> bool:
        """Return whether a pause is a failure. One that is still open needn't be long yet."""
        gap = pause.gap
        is_open = gap.is_ongoing and gap.span_us > self._limit_us
        if not (pause.is_long or is_open):
            return False
        if is_open and self._lacks_votes_now():
            return True
        if gap.span_us <= pause.pace.usual_us:
            return False
        is_far_behind = self._measure_age_us(pause) > self._max_age_us + self._grace_us
        return is_far_behind or (not self._is_mostly_halted(pause) and self._lacked_votes(pause))

    def measure_late_us(self, pause: Pause) -> int:
        """Return the age that the final block reached in a pause, if finality was overdue; otherwise 0."""
        if pause.gap.span_us <= self._limit_us or (pause.is_first and pause.gap.is_ongoing):
            return 0
        age_us = self._measure_age_us(pause)
        return age_us if age_us > self._max_age_us else 0

    def _measure_age_us(self, pause: Pause) -> int:
        """Return the age of the final block at the last block of a pause; 0 if the chain hardly grew in it."""
        first = bisect_right(self._path, pause.gap.since_us, key=_PUBLISHED)
        end = len(self._path) if pause.gap.is_ongoing else bisect_left(self._path, pause.gap.until_us, key=_PUBLISHED)
        return self._path[end - 1].published_us - pause.final.published_us if end - first > HALTED_INTERVALS else 0

    def _is_mostly_halted(self, pause: Pause) -> bool:
        """Return whether one halt of the chain accounts for a pause, which is then not reported twice."""
        gap = pause.gap
        overlaps_us = [min(gap.until_us, halt.until_us) - max(gap.since_us, halt.since_us) for halt in self._halts]
        halted_us = max(overlaps_us, default=0)
        return halted_us > 0 and gap.span_us - halted_us <= pause.pace.usual_us + self._limit_us

    def _lacks_votes_now(self) -> bool:
        """Return whether the run ends with a growing chain, but too few votes for it."""
        now_us = self._world.now_us
        head = self._path[-1]
        is_growing = now_us - self._world.tree.records[-1].published_us <= self._limit_us
        return is_growing and self._is_short(head, self._find_able(now_us) - find_missing(self._world, head, now_us))

    def _lacked_votes(self, pause: Pause) -> bool:
        """Return whether too few votes had arrived at the end of an epoch or turn whose votes could have ended a pause.

        The first of these ends as the pause begins, since Gasper needs two good epochs in a row. The last ends with
        the pause, which late votes can end during a split.
        """
        step_us = self._usual_us
        first_us = pause.gap.since_us + pause.pace.usual_us - step_us
        first_end_us = max(1, -(-first_us // step_us)) * step_us
        return any(map(self._had_too_few_votes, range(first_end_us, pause.gap.until_us + 1, step_us)))

    def _had_too_few_votes(self, end_us: int) -> bool:
        """Return whether the round that ends at a time lacked votes. One that isn't due yet counts if it can come."""
        head = self._get_head(end_us - 1)
        votes = self._world.consensus.traits.read_votes(head, end_us - self._round_us)
        arrived = {node for node, has_arrived in votes.items() if has_arrived}
        return self._is_short(head, arrived | self._find_able(end_us - 1).difference(votes))

    def _find_able(self, at_us: int) -> set[int]:
        """Return the nodes that can vote for the chain at a time: they have its blocks, and don't keep silent."""
        world = self._world
        due = self._get_head(at_us - compute_sync_delay_us(world))
        speaking = find_synced(world, range(world.node_count), due, at_us) - find_silent(world, at_us)
        return set(list_voters(speaking, find_shared_keys(world, at_us)))

    def _is_short(self, head: BlockRecord, voters: set[int]) -> bool:
        """Return whether some nodes hold less than the quorum after a block."""
        consensus = self._world.consensus
        if type(consensus.rules).get_quorum is Rules.get_quorum:
            return False
        power = consensus.rules.get_holdings(head.state, consensus.agents)
        return sum_power(power, voters) < consensus.rules.get_quorum(sum(power.amounts)).amount

    def _get_head(self, at_us: int) -> BlockRecord:
        return self._path[max(0, bisect_right(self._path, at_us, key=_PUBLISHED) - 1)]
