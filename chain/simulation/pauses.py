"""The pauses of finality: the periods in which the final height did not rise, and how long they usually are.

This is the one definition for the verdict and the screens. It only measures; stalls.py judges.
"""

from collections.abc import Callable, Iterator, Sequence
from operator import attrgetter, itemgetter
from typing import NamedTuple

from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import is_never_final
from chain.simulation.halts import (
    HALTED_INTERVALS,
    UNLUCKY_INTERVALS,
    Gap,
    get_turn_us,
    is_on_demand,
    leave_out_idle_time,
)
from chain.simulation.joining import Joining, is_voted
from chain.simulation.safety import counts_signers, has_fixed_depth, has_unknown_depth
from chain.simulation.world import World
from chain.units import TimeUs


class Pace(NamedTuple):
    """What the protocol's settings say about a pause."""

    usual_us: int
    long_us: int
    """From this length on, it is long."""


class Pause(NamedTuple):
    """The time from one rise of the final height to the next."""

    gap: Gap
    final: BlockRecord
    """The highest final block during it."""
    pace: Pace

    @property
    def is_first(self) -> bool:
        """Whether it is the wait for the first final block."""
        return not self.final.height

    @property
    def is_long(self) -> bool:
        """Whether a verdict mentions it."""
        return self.gap.span_us >= self.pace.long_us


def count_intervals_to_finality(world: World, holders: int) -> int:
    """Return the number of block intervals within which a working network makes a block final."""
    consensus = world.consensus
    return consensus.traits.get_rhythm(holders).finality or 2 * max(1, consensus.depth)


def count_holders(world: World, block: BlockRecord) -> int:
    """Return the number of validators, producers or miners after a block."""
    return len(world.consensus.rules.get_holdings(block.state, world.consensus.agents).nodes)


def get_round_us(world: World, holders: int) -> int:
    """Return the length of an epoch, or of a round of producers; 0 if finality needs neither."""
    rhythm = world.consensus.traits.get_rhythm(holders)
    return (rhythm.epoch or rhythm.round) * world.consensus.rules.interval_us


def compute_pace(world: World, holders: int, *, is_first: bool = False) -> Pace:
    """Return the usual time between two rises of the final height, or until the first, and what is long."""
    rules = world.consensus.rules
    round_us = get_round_us(world, holders)
    usual_us = world.consensus.traits.get_rhythm(holders).step * rules.interval_us
    turns = UNLUCKY_INTERVALS if _may_be_unlucky(world) else HALTED_INTERVALS
    long_us = usual_us + round_us if round_us else turns * get_turn_us(world) + 1
    first_us = count_intervals_to_finality(world, holders) * rules.interval_us
    return Pace(first_us, first_us + long_us - usual_us) if is_first else Pace(usual_us, long_us)


def compute_expected_us(world: World, pause: Pause) -> int:
    """Return the time within which a healthy network ends a pause."""
    rhythm = world.consensus.traits.get_rhythm(count_holders(world, pause.final))
    is_slower = pause.is_first and rhythm.is_first_late
    return pause.pace.long_us if is_slower else pause.pace.usual_us


def is_paused(world: World, at_us: TimeUs, head: BlockRecord, find_final: Callable[[TimeUs], BlockRecord]) -> bool:
    """Return whether a chain is in a long pause at a moment, given a function for its final block at any time."""
    if not _is_finality_due(world):
        return False
    height = find_final(at_us).height
    since_us = at_us - compute_pace(world, count_holders(world, head), is_first=not height).long_us
    return since_us >= 0 and find_final(TimeUs(since_us)).height >= height


def list_pauses(world: World, rise_us: int = 0) -> list[Pause]:
    """Return the pauses of a run. Long ones leave out the time in which a protocol may rest.

    Given a time at which the final height rose, the pauses that end until then are not measured, and left out.
    """
    if not _is_finality_due(world):
        return []
    pauses = _measure_pauses(world, _iter_finals(world, rise_us))
    return [pause for pause in pauses if pause.gap.since_us >= rise_us]


def find_last_rise_us(world: World) -> int:
    """Return when the final height last rose; 0 if it never has."""
    if not _is_finality_due(world):
        return 0
    at_us, final = max(_iter_finals(world), key=lambda moment: moment[1].height)  # the first of equal heights
    return at_us if final.height else 0


def list_mentioned(world: World, pauses: Sequence[Pause]) -> list[Pause]:
    """Return the long ones among a run's pauses, and those of the best chain while some nodes went on without it."""
    long = [pause for pause in pauses if pause.is_long]
    if not counts_signers(world):
        return long
    of_chain = (pause for pause in _measure_pauses(world, _iter_finals_of_chain(world)) if pause.is_long)
    hidden = [pause for pause in of_chain if not any(_overlap(pause.gap, other.gap) for other in long)]
    return sorted([*long, *hidden], key=attrgetter("gap"))


def _overlap(gap: Gap, other: Gap) -> bool:
    return gap.since_us < other.until_us and other.since_us < gap.until_us


def _measure_pauses(world: World, finals: Iterator[tuple[TimeUs, BlockRecord]]) -> list[Pause]:
    holders = count_holders(world, world.get_canonical())
    pace = compute_pace(world, holders, is_first=True)
    later_pace = compute_pace(world, holders)
    pauses = []
    since_us = TimeUs(0)
    final = world.tree.records[0]
    for at_us, latest in finals:
        if latest.height > final.height:
            pauses.append(Pause(Gap(since_us, at_us), final, pace))
            since_us = at_us
            final = latest
            pace = later_pace
    pauses.append(Pause(Gap(since_us, world.now_us, is_ongoing=True), final, pace))
    if world.consensus.traits.may_idle:
        return [busy for pause in pauses for busy in _split_at_idle_time(world, pause)]
    return pauses


def _split_at_idle_time(world: World, pause: Pause) -> list[Pause]:
    if not pause.is_long:
        return [pause]
    return [pause._replace(gap=gap) for gap in leave_out_idle_time(world, [pause.gap], pause.pace.long_us - 1)]


def _is_finality_due(world: World) -> bool:
    return not is_never_final(world) and not is_on_demand(world)


def _may_be_unlucky(world: World) -> bool:
    """Return whether finality follows from blocks that may come at random times."""
    return has_unknown_depth(world) or world.consensus.traits.production.is_mined


def _iter_finals(world: World, since_us: int = 0) -> Iterator[tuple[TimeUs, BlockRecord]]:
    """Yield the moments at which a block may have become final for the first node, each with that block, in order."""
    joined = sorted((timed for timed in Joining(world).list_growth() if timed[1] >= since_us), key=itemgetter(1))
    if is_voted(world):
        yield from ((joined_us, record) for record, joined_us in joined)
    elif has_fixed_depth(world):  # asking the fork choice would take long
        later = world.consensus.depth - 1
        yield from ((joined_us, record.get_ancestor(record.height - later)) for record, joined_us in joined)
    elif counts_signers(world):  # a branch can make blocks final although it is not the best one
        for record, joined_us in joined:
            yield joined_us, world.get_finalized(joined_us)
            yield joined_us, world.view(record.origin, joined_us).get_finalized()
    else:
        yield from _iter_finals_of_chain(world, since_us)


def _iter_finals_of_chain(world: World, since_us: int = 0) -> Iterator[tuple[TimeUs, BlockRecord]]:
    """Yield the same for an observer without network delay, who follows the best chain."""
    joined = Joining(world).list_growth()
    declared_us = {int(record.final_us.min()) for record, _ in joined if record.final_us is not None}
    moments_us = declared_us | {joined_us for _, joined_us in joined} | {world.now_us}
    yield from ((at_us, world.get_finalized(at_us)) for at_us in map(TimeUs, sorted(moments_us)) if at_us >= since_us)
