"""Checkpoints: copies of a run in memory, from which the past is recomputed when a branch starts there."""

from contextlib import suppress
from dataclasses import replace
from typing import Final, NamedTuple

from chain.simulation.simulation import FrozenRun, Simulation
from chain.simulation.world import World
from chain.units import MINUTE, TimeUs

EVERY_US: Final = 5 * MINUTE
EVERY_S = 0.15
"""Minimum real time between checkpoints, which are slow for runs with many transactions."""
MAX_CHECKPOINTS: Final = 60


class RunCheckpoint(NamedTuple):
    """A point from which a run can be recomputed."""

    now_us: TimeUs
    steps: int
    build: FrozenRun
    world: World
    """The world whose tables it refers to. A branch also uses those of the run that it came from."""


class Checkpoints:
    """The checkpoints of a run, in order."""

    def __init__(self, points: list[RunCheckpoint] | None = None) -> None:
        self._points = points or []
        self._kept_s = 0.0

    def copy_until(self, at_us: TimeUs) -> Checkpoints:
        """Return those that a branch from this time shares."""
        return Checkpoints([point for point in self._points if point.now_us <= at_us])

    def find(self, at_us: TimeUs) -> RunCheckpoint | None:
        """Return the latest checkpoint up to a time."""
        return next((point for point in reversed(self._points) if point.now_us <= at_us), None)

    def list_own(self, run: Simulation) -> list[RunCheckpoint]:
        """Return those that refer to no other run, the most useful first."""
        points = [point for point in self._points if point.world is run.world]
        return [points.pop(_find_least_useful(points, run.now_us)) for _ in range(len(points))][::-1]

    def keep(self, run: Simulation, now_s: float) -> None:
        """Add a checkpoint if the last one is old enough. ``now_s`` is the real time."""
        last_us = self._points[-1].now_us if self._points else 0
        if run.now_us - last_us < EVERY_US or now_s - self._kept_s < EVERY_S:
            return
        self._kept_s = now_s
        with suppress(Exception):  # a protocol whose agents can't be copied is recomputed from its beginning
            frozen = replace(run.freeze(), inputs=[])  # whoever builds it brings the commands
            self._points.append(RunCheckpoint(run.now_us, run.world.kernel.steps, frozen, run.world))
        if len(self._points) > MAX_CHECKPOINTS:
            del self._points[_find_least_useful(self._points[:-1], run.now_us)]


def _find_least_useful(points: list[RunCheckpoint], end_us: TimeUs) -> int:
    """Return the index of the checkpoint that leaves the smallest gap for its age. People mostly go back a little."""
    times = [0, *(point.now_us for point in points), end_us]

    def weigh(index: int) -> float:
        gap_us = times[index + 2] - times[index]
        age_us = end_us - times[index + 1] + EVERY_US
        return gap_us**2 / age_us

    return min(range(len(points)), key=weigh)
