"""Samples of a run's past for the charts, taken in steps of a few milliseconds."""

from collections.abc import Generator, Iterator
from typing import Final, NamedTuple

from chain.analytics.analysis import Analysis, Value
from chain.analytics.grades import Weight, compute_grades
from chain.simulation.simulation import Simulation
from chain.units import TimeUs

SAMPLES: Final = 30  # minimum number of sampled blocks on long chains; at most twice as many are kept
GAP_INTERVALS: Final = 4  # longer gaps between blocks get samples of their own
Sample = dict[str, Value]


class BlockKey(NamedTuple):
    """The block at which a sample was taken."""

    height: int
    time_us: int


def measure(analysis: Analysis, weights: dict[str, Weight]) -> Generator[bool, None, Sample]:
    """Return the points of the grades and the values of the metrics, with a step for each metric."""
    values: Sample = {}
    for name, value in analysis.iterate():
        values[name] = value
        yield True
    return {grade.name: grade.points for grade in compute_grades(values, weights, {})} | values


class HistorySampler:
    """Reads the chain on its own, behind the analysis of the present, which so never has to wait for it."""

    def __init__(self, simulation: Simulation, weights: dict[str, Weight]) -> None:
        self.blocks = dict[BlockKey, Sample]()
        self.gaps = dict[int, Sample]()
        """Samples by time, in long gaps between blocks."""
        self._read_us = 0
        """Until when all samples have been taken."""
        self._analysis = Analysis(simulation, is_read=False)
        self._weights = weights
        self._every = max(1, self._analysis.count_unread() // SAMPLES)

    def follow(self, present: Analysis) -> Iterator[bool]:
        """Do one small step at a time, and yield whether there is more to do until the moment of ``present``."""
        analysis = self._analysis
        while True:
            while present.head.height > 2 * SAMPLES * self._every:
                self._every *= 2
            block = analysis.find_next_block()
            until_us = present.at_us
            if block is None or analysis.next_us > until_us:
                yield from self._sample_gap(until_us)
                self._read_us = until_us
                yield until_us < present.at_us
                continue
            yield from self._sample_gap(analysis.next_us)
            analysis.advance()
            if block.height % self._every == 0:
                yield from self._sample_block()
            yield True

    def has_reached(self, at_us: int) -> bool:
        """Return whether what is unread before a moment is no longer than the usual way between two samples."""
        interval_us = self._analysis.simulation.world.consensus.rules.interval_us
        return at_us - self._read_us <= max(at_us // SAMPLES, GAP_INTERVALS * interval_us)

    def _sample_block(self) -> Iterator[bool]:
        head = self._analysis.head
        sample = yield from measure(self._analysis, self._weights)
        kept = {key: old for key, old in self.blocks.items() if key.height < head.height}
        kept[BlockKey(head.height, self._analysis.head_us)] = sample
        self.blocks = {key: old for key, old in kept.items() if key.height % self._every == 0}

    def _sample_gap(self, until_us: int) -> Iterator[bool]:
        """Sample the time after the last block, if it is long. Otherwise a halt would leave no trace in the charts."""
        world = self._analysis.simulation.world
        interval_us = world.consensus.rules.interval_us
        if self.gaps and max(self.gaps) >= until_us:  # a reorg has filled the gap
            self.gaps = {at_us: sample for at_us, sample in self.gaps.items() if at_us < until_us}
        step_us = interval_us << (world.now_us // interval_us // (2 * SAMPLES)).bit_length()
        since_us = self._analysis.head_us + GAP_INTERVALS * interval_us
        for at_us in range(since_us - since_us % step_us + step_us, until_us, step_us):
            # a branch that was withheld, or cut off, has gaps that the network never had
            if at_us not in self.gaps and self._analysis.joining.get_head(TimeUs(at_us)) is self._analysis.head:
                self._analysis.wait_until(at_us)
                self.gaps[at_us] = yield from measure(self._analysis, self._weights)
                self.gaps = {old_us: sample for old_us, sample in self.gaps.items() if old_us % step_us == 0}
