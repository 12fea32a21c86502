"""Grades and metrics over a run's blocks, computed in steps of a few milliseconds."""

from collections.abc import Iterator
from itertools import islice
from math import inf
from time import perf_counter
from typing import Final

from app.views.analytics.history import HistorySampler, Sample, measure
from chain.analytics.analysis import Analysis
from chain.analytics.design import NetworkDesign
from chain.analytics.diagnosis import Diagnosis, diagnose
from chain.analytics.grades import Grade, Weight, compute_grades, read_weights
from chain.analytics.market import Signal, read_signals
from chain.simulation.facts import is_partitioned
from chain.simulation.simulation import Simulation
from chain.units import TimeUs

HISTORY_STEPS: Final = 600
"""The steps that the charts get before the present is read again: about four samples."""


class Readings:
    """The present, and then the data for the charts. Only ``read`` does any work."""

    def __init__(self, simulation: Simulation, weights: dict[str, Weight] | None = None) -> None:
        self.analysis = Analysis(simulation, is_read=False)
        self.weights = weights or read_weights()
        self.grades = dict[str, Grade]()
        self.now: Sample = {}
        """Current points of grades and values of metrics."""
        self.at_us: TimeUs | None = None
        """The moment of ``now``."""
        self.is_split = False
        """Whether the network was split at that moment."""
        self.samples = {0: self.now}
        """The values at the time of some blocks, by height; the last is ``now``. Replaced on each update."""
        self.history = dict[int, Sample]()
        """The same by time, and also for moments in long gaps between blocks. It has ``now`` once the past is read."""
        self.half = 0
        """The height that grade changes are measured from."""
        self.design = NetworkDesign(simulation.world)
        self.troubles = dict[str, Grade]()
        """Security and service, if they are low even without what is so by design."""
        self.rounds = 0
        """How often the charts have caught up with the present."""
        self._diagnoses = dict[int | None, Diagnosis]()
        self._past = HistorySampler(simulation, self.weights)
        self._steps = self._iterate()

    def read(self, seconds: float) -> bool:
        """Continue for a number of seconds or to the end. Return whether there is more to read."""
        end_s = perf_counter() + seconds
        while (is_more := next(self._steps)) and perf_counter() < end_s:
            pass
        return is_more

    def diagnose(self, node: int | None = None) -> Diagnosis:
        """Return a node's learned diagnosis for the moment of ``now``. Raises InvalidInput."""
        if node not in self._diagnoses:
            self._diagnoses[node] = diagnose(self.analysis.simulation, node, at_us=self.at_us or 0)
        return self._diagnoses[node]

    def read_signals(self, name: str = "price") -> list[Signal]:
        """Return signals for the price per minute or for another metric's curve, or none if it has no current value."""
        if isinstance(self.now.get(name, ""), str):
            return []
        curve = {at: values[name] for at, values in self.samples.items() if name in values}
        return read_signals(self.analysis.open_view(), None if name == "price" else curve)

    def list_insights(self, signals: list[Signal]) -> list[str]:
        """Return the largest change behind each grade, and the verdict of each signal."""
        parts = ((grade, max(grade.parts, key=lambda part: abs(part.change or 0))) for grade in self.grades.values())
        grades = [
            f"{grade.name} is {grade.letter}. The biggest change came from {part.name}: {part}"
            for grade, part in parts
            if part.change
        ]
        return [*grades, *(f"{signal.name} is {signal.value:+d}. {signal.verdict}" for signal in signals)]

    def _iterate(self) -> Iterator[bool]:
        """Do one small step at a time, and yield whether there is more to do."""
        analysis = self.analysis
        world = analysis.simulation.world
        history = self._past.follow(analysis)
        seen = None
        is_behind = False
        while True:
            if seen != (world.now_us, len(world.history.records)):
                yield from self._catch_up()
                seen = (world.now_us, len(world.history.records))
                self._publish((yield from measure(analysis, self.weights)))
            elif not is_behind:
                yield False
                continue
            for is_behind in islice(history, HISTORY_STEPS):
                if not is_behind:
                    self.rounds += 1
                    break
                yield True
            self._publish(self.now)
            has_new_head = analysis.joining.get_head() is not analysis.head
            yield is_behind or has_new_head  # time alone must not keep a reader busy

    def _catch_up(self) -> Iterator[bool]:
        """Read new blocks in steps while that gains on the run, and the rest at once."""
        analysis = self.analysis
        before = inf
        while 0 < (behind := analysis.count_unread()) < before:
            before = behind
            for _ in range(behind):
                analysis.advance()
                yield True
        analysis.update()

    def _publish(self, sample: Sample) -> None:
        height = self.analysis.head.height
        self.at_us = at_us = self.analysis.at_us
        past = {key: old for key, old in self._past.blocks.items() if key.height <= height and key.time_us <= at_us}
        earlier = {key.height: old for key, old in past.items() if key.height < height}
        self.half = next((at for at in earlier if at >= height // 2), height)
        grades = compute_grades(sample, self.weights, earlier.get(self.half, sample))
        troubles = self.design.list_troubles(sample, self.weights)
        self.troubles = {grade.name: grade for grade in troubles}
        self.grades = {grade.name: self.design.annotate(grade, sample, troubles) for grade in grades}
        if sample is not self.now:
            self._diagnoses = {}
            self.is_split = is_partitioned(self.analysis.simulation.world)
        self.now = sample
        self.samples = earlier | {height: sample}
        moments = {key.time_us: old for key, old in past.items()} | self._past.gaps
        if not moments or self._past.has_reached(at_us):  # otherwise, a chart would draw a line through unread time
            moments[at_us] = sample
        self.history = {time_us: moments[time_us] for time_us in sorted(moments) if time_us <= at_us}
