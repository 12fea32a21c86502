"""Advances a run in real time. The simulation gets a slice of each tick, so it never blocks the interface.

Replays are computed ahead of the cursor, which stops at their end.

If the engine raises an exception, the run returns to its state just before, and is paused (``failure``).
"""

import time
from bisect import bisect_left, bisect_right
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from typing import Protocol

from msgspec import field

from app.run.cursor import BEGINNING, RunCursor
from app.run.engine_thread import Job
from app.run.snapshots.checkpoints import Checkpoints
from app.run.workload import PendingGas
from chain.replay import Replay
from chain.simulation.simulation import Failure
from chain.simulation.unlogged_commands import may_have_strays
from chain.units import NEVER, SECOND, TimeUs

SLICE_S = 0.006
"""Time per tick for the simulation."""
AHEAD_S = 0.012
"""Time per tick for computing a replay ahead of the cursor."""
GUIDED_S = 0.03
"""Time per tick for the simulation and its guides together."""
LONGEST_TICK_S = 0.25
SLICE_EVENTS = 2
"""Events between checks of the clock. It is low because a block takes milliseconds and would delay key presses."""
CATCH_UP_S = 0.03
"""Time per tick for computing a branch."""


class Guide(Protocol):
    """Acts on a live run at moments of its own choice, however fast the clock is, as a lesson does."""

    @property
    def due_us(self) -> TimeUs | None:
        """The next moment at which it has to act, or None."""

    @property
    def is_sealed(self) -> bool:
        """Whether its lesson's records would give verdicts away."""

    def advance(self) -> None:
        """Act on the run as it is now. It may give commands, and stop the clock."""


class Playback(RunCursor):
    """A run that can be played and stepped through."""

    reached_speed: float = 0.0
    """Actual speed, averaged over about a second."""
    clock: Callable[[], float] = time.perf_counter
    check: Callable[[], None] | None = None
    """Checks that the branch has reached the expected state. Raises InvalidReplay."""
    due_us: TimeUs | None = None
    """Virtual time that the run must not pass until the caller sets a later one, or None."""
    guides: list[Guide] = field(default_factory=list)
    """A program that serves a class has two: its own lesson, and that of the class."""
    failure: Failure | None = None
    """The latest exception in the engine, which has paused the clock."""
    checkpoints: Checkpoints = field(default_factory=Checkpoints)
    _target_us: float = 0.0
    _job: Job[object] | None = None
    """A long event that is in progress."""
    _pending_gas: PendingGas = field(default_factory=PendingGas)

    @property
    def is_busy(self) -> bool:
        """Whether a long event is in progress, or a failed one is not undone yet. Such a run can't be saved."""
        return self._job is not None or self.simulation.is_damaged

    @property
    def is_at_rest(self) -> bool:
        """Whether nothing changes without user input."""
        is_ahead = self.replay is None or self.replay.is_finished
        return is_ahead and not (self.is_playing or self.is_busy or self.catch_up_us is not None)

    # Playing ----------------------------------------------------------------------------------------------------------

    def tick(self, elapsed_s: float) -> None:
        """Advance by ``elapsed_s`` of real time, within the time per tick."""
        with self._surviving_failure():
            self._tick(elapsed_s)

    def _tick(self, elapsed_s: float) -> None:
        if self._job is not None:
            self._go_on(self._job)
            return
        if self.catch_up_us is not None:
            self._catch_up()
            return
        if self.replay is not None:
            self._compute_ahead(self.replay)
        if not self.is_playing or elapsed_s <= 0:
            self.reached_speed = 0.0
            return
        if self.is_over:
            self.replay = None
        if not self.is_on_way:
            self.bookmarks.slide = None
        elapsed_s = min(elapsed_s, LONGEST_TICK_S)  # after a stall, do not rush to catch up
        before_us = self.cursor_us
        if self.is_live:
            self._advance(elapsed_s * self.speed * SECOND)
            self.cursor_us = self.now_us
        else:
            stop_us = NEVER if self.bookmarks.slide is None else self.bookmarks.slide.time_us
            target_us = self.cursor_us + round(elapsed_s * self.current_speed * SECOND)
            self.cursor_us = TimeUs(min(self.now_us, stop_us, target_us))
            self.is_playing = not self.is_over and self.cursor_us < stop_us
        if self.cursor_us == self.due_us:  # waits for something, so its speed means nothing
            self.reached_speed = 0.0
            return
        reached = (self.cursor_us - before_us) / SECOND / elapsed_s
        weight = min(1.0, elapsed_s)
        self.reached_speed += (reached - self.reached_speed) * (weight if self.reached_speed else 1.0)

    def _compute_ahead(self, replay: Replay) -> None:
        """Compute more of a replay, independently of the cursor. Raises ReplayDiverged."""
        deadline = self.clock() + AHEAD_S
        while not replay.is_finished and self._job is None and self.clock() < deadline:
            self._work(lambda: replay.advance(SLICE_EVENTS), AHEAD_S)
        if self._wanted_us:
            self.cursor_us = min(self._wanted_us, self.now_us)
            self._wanted_us = BEGINNING if self.cursor_us == self._wanted_us else self._wanted_us
        self._keep_checkpoint()

    def _catch_up(self) -> None:
        assert self.catch_up_us is not None
        deadline = self.clock() + CATCH_UP_S
        catch_up_us = self.catch_up_us
        while not self._work(lambda: self.simulation.run_until(catch_up_us, SLICE_EVENTS), CATCH_UP_S):
            if self._job is not None or self.clock() >= deadline:
                self.cursor_us = self.now_us
                self._keep_checkpoint()
                return
        self.cursor_us = self.now_us
        self.catch_up_us = None
        self._target_us = float(self.now_us)
        if self.check is not None:
            check = self.check
            self.check = None
            check()

    def _keep_checkpoint(self) -> None:
        if not self.is_busy:
            self.checkpoints.keep(self.simulation, self.clock())

    def _advance(self, span_us: float) -> None:
        self._keep_checkpoint()  # first, in case a continued run fails at once
        self._target_us = max(self._target_us, float(self.now_us)) + span_us
        if self.due_us is not None and self.due_us >= self.now_us:
            self._target_us = min(self._target_us, float(self.due_us))
        deadline = self.clock() + (GUIDED_S if self.guides else SLICE_S)
        target_us = TimeUs(int(self._target_us))
        while self.clock() < deadline and self._job is None and self.is_playing:
            stop_us = self._heed_guides(target_us)
            if not self._work(partial(self.simulation.run_until, stop_us, SLICE_EVENTS), SLICE_S):
                continue
            for guide in self.guides:
                self.cursor_us = self.now_us
                guide.advance()
            if stop_us == target_us:
                return
        self._target_us = float(self.now_us)

    def _heed_guides(self, limit_us: TimeUs) -> TimeUs:
        """Return how far the run may go on its way to a limit before a guide has to act."""
        stops = [max(guide.due_us, self.now_us) for guide in self.guides if guide.due_us is not None]
        return min([limit_us, *stops])

    def step(self, direction: int) -> None:
        """Pause, and move the cursor to the next or previous event."""
        self.is_playing = False
        self.bookmarks.slide = None
        if self.replay is None:
            self.settle()
        if direction > 0 and self.is_live:
            self._step_on()
            self.cursor_us = self.now_us
            return
        records = self.simulation.history.records
        if direction > 0:
            after = bisect_right(records, self.cursor_us, key=lambda record: record.time_us)
            self.cursor_us = records[after].time_us if after < len(records) else self.now_us
        else:
            before = bisect_left(records, self.cursor_us, key=lambda record: record.time_us)
            self.cursor_us = records[before - 1].time_us if before else TimeUs(0)

    def play_for(self, span_us: int) -> None:
        """Play a span of virtual time, or as much of it as one tick can compute, and pause."""
        speed = self.speed
        self.speed = span_us / SECOND / LONGEST_TICK_S
        self.is_playing = True
        try:
            self.tick(LONGEST_TICK_S)
        finally:
            self.speed = speed
            self.is_playing = False

    def _step_on(self) -> None:
        limit_us = self.now_us + 3600 * SECOND
        if self.due_us is not None and self.due_us >= self.now_us:
            limit_us = min(limit_us, self.due_us)
        with self._surviving_failure():
            self.simulation.step(self._heed_guides(TimeUs(limit_us)))

    # Long events ------------------------------------------------------------------------------------------------------

    def _work(self, run: Callable[[], object], seconds: float) -> bool:
        """Process a few events. Return the result of ``run``, or False while a long event is in progress."""
        if not self._is_heavy():
            return bool(run())
        job = Job(run, self.clock)
        if job.go_on(seconds):
            return bool(job.get())
        self._job = job
        return False

    def _is_heavy(self) -> bool:
        """Return whether the next events may take long: to execute contract code, or to find an unlogged command."""
        world = self.simulation.world
        return (self.replay is not None and may_have_strays(world)) or self._pending_gas.is_heavy(world)

    def _go_on(self, job: Job[object], seconds: float = SLICE_S) -> None:
        was_live = self.is_live
        if job.go_on(seconds):
            self._job = None
        if was_live:
            self.cursor_us = self.now_us

    def settle(self) -> None:
        """Finish an event in progress, so that the run can be copied or saved. May take seconds."""
        with self._surviving_failure():
            while self._job is not None:
                self._go_on(self._job, 3600.0)

    # Failures ---------------------------------------------------------------------------------------------------------

    @contextmanager
    def _surviving_failure(self) -> Iterator[None]:
        """Recover from an exception in the engine, also from one that a direct user of the simulation has met."""
        if self.simulation.is_damaged:
            self._recover()
        try:
            yield
        except Exception:
            if not self.simulation.is_damaged:
                raise
            self._recover()

    def _recover(self) -> None:
        """Return the run to its state before a failure, and pause it there as a live run."""
        self.failure = self.simulation.failure
        assert self.failure is not None
        base = self.checkpoints.find(self.failure.sound_us)
        self.simulation.recover(None if base is None else base.build)
        self._job = self.replay = self.catch_up_us = self.check = None
        self.is_playing = False
        self.reached_speed = 0.0
        self.cursor_us = self.now_us
        self._target_us = float(self.now_us)
        self._wanted_us = BEGINNING
