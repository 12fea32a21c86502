"""Keeps a trace around a session's cursor, and a selected step in it. Each of the two moves the other.

The trace is computed on a copy of the run, a slice at a time, and only while somebody asks for it.
"""

from collections.abc import Callable
from typing import Final, NamedTuple

from app.run.session import Session
from app.views.network.diagram.routine import drop_routine
from chain.trace.model import Explanation, Step, Trace
from chain.trace.tracer import Tracer
from chain.units import MINUTE, SECOND, TimeUs

BEFORE_US: Final = 20 * SECOND
AHEAD_US: Final = SECOND
"""How far a new trace reaches from the cursor."""
SEARCH_US: Final = 2 * MINUTE
"""How far a key looks for the next step."""
MAX_STEPS: Final = 1200
SLICE_EVENTS: Final = 16


class _Search(NamedTuple):
    """A move whose step may not have been traced yet."""

    direction: int
    is_wanted: Callable[[Step], bool]
    origin: Step | None
    from_us: int
    """Where the cursor was."""


class _Extent(NamedTuple):
    until_us: int
    commands: int


class Stepper:
    """What the diagram shows of one run."""

    def __init__(self, session: Session) -> None:
        self.session = session
        self.world = session.simulation.world
        self.trace: Trace | None = None
        self.step: Step | None = None
        self.shows_all = False
        self._explanation: Explanation | None = None
        self._failed_us = 0
        self._whole: Trace | None = None
        self._tracer: Tracer | None = None
        self._begun_at_us = 0
        """Where the cursor was when the tracer was made."""
        self._traced: _Extent | None = None
        """How far this tracer's latest trace goes."""
        self._goal: _Extent | None = None
        """How far its next one will go. A goal that moved with a fast run would never be reached."""
        self._cursor_us: int | None = None
        """The cursor that the selected step belongs to."""
        self._search: _Search | None = None

    @property
    def failure(self) -> Explanation | None:
        """The run's failure, unless the cursor has left the time that it covers."""
        found = self._explanation
        is_near = found is not None and found.whole.since_us <= self.session.cursor_us <= self._failed_us
        return found if is_near else None

    def explain(self, explanation: Explanation, failed_us: int) -> None:
        """Show why the run had failed by some time. Unless the user has gone elsewhere, go to the step that matters."""
        self._explanation = explanation
        self._failed_us = failed_us
        self._whole = explanation.whole
        self._filter()
        end_us = min(failed_us, explanation.slice.until_us)
        if end_us <= self.session.cursor_us <= failed_us:
            self.session.seek(end_us)
            self._cursor_us = end_us
            self.step = next((step for step in explanation.slice.steps if step.number == explanation.focus), None)

    def toggle(self) -> None:
        """Show all messages, or only those that matter."""
        self.shows_all = not self.shows_all
        self._filter()

    def _filter(self) -> None:
        if self._whole is None:
            return
        if self.shows_all:
            self.trace = self._whole
        elif self._explanation is not None and self._whole is self._explanation.whole:
            self.trace = self._explanation.slice
        else:
            self.trace = drop_routine(self._whole)
        if self.step is not None:
            self.step = self._find_same(self.step) or self._find_latest(self.step.at_us)

    def _find_same(self, old: Step) -> Step | None:
        """Return a step of another trace. Numbers differ between tracers."""
        alike = [step for step in self._get_steps() if (step.at_us, step.lane) == (old.at_us, old.lane)]
        return min(alike, key=lambda step: (step.cause != old.cause, abs(step.number - old.number)), default=None)

    def _find_latest(self, at_us: int) -> Step | None:
        steps = self._get_steps()
        return next((step for step in reversed(steps) if step.at_us <= at_us), steps[0] if steps else None)

    def _get_steps(self) -> tuple[Step, ...]:
        return self.trace.steps if self.trace is not None else ()

    # Following the cursor --------------------------------------------------------------------------------------------

    def work(self, seconds: float) -> bool:
        """Catch up with the cursor for about so long. Return whether nothing is left to do."""
        if (failure := self.failure) is not None:
            if self._whole is not failure.whole:
                self._whole = failure.whole
                self._tracer = None
                self._filter()
        elif not self._trace_on(self.session.clock() + seconds):
            return False
        if self._search is not None:
            self._go_on(self._search)
        else:
            self._follow_cursor()
            self._cursor_us = self.session.cursor_us
        return self._search is None

    def _follow_cursor(self) -> None:
        if self._cursor_us != self.session.cursor_us or self.step is None:
            self.step = self._find_latest(self.session.cursor_us)

    def _trace_on(self, deadline_s: float) -> bool:
        session = self.session
        if session.is_busy or session.awaited_us is not None:
            return False
        if self._tracer is None or self._is_astray():
            since_us = TimeUs(max(0, session.cursor_us - BEFORE_US))
            self._tracer = Tracer(session.simulation, since_us, session.build_branch(since_us), max_steps=MAX_STEPS)
            self._begun_at_us = session.cursor_us
            self._traced = self._goal = None
        traced_us = self._traced.until_us if self._traced is not None else 0
        slide = session.bookmarks.slide
        end_us = session.now_us if slide is None else min(session.now_us, slide.time_us)
        wanted = _Extent(max(traced_us, min(end_us, session.cursor_us + AHEAD_US)), len(session.simulation.log))
        if self._goal is None and wanted == self._traced:
            return True
        self._goal = self._goal or wanted
        while not self._tracer.advance(self._goal.until_us, SLICE_EVENTS):
            if session.clock() >= deadline_s:
                return False
        self._traced = self._goal
        self._goal = None
        self._whole = self._tracer.build_trace()
        self._filter()
        if self._traced != wanted:
            self._follow_cursor()
        return self._traced == wanted

    def _is_astray(self) -> bool:
        """Return whether the cursor is so far from the trace that a new one is needed. One for a caption ends there."""
        cursor_us = self.session.cursor_us
        slide = self.session.bookmarks.slide
        if self._whole is None or self._traced is None:
            return cursor_us < self._begun_at_us
        is_before = cursor_us < self._whole.since_us and cursor_us != self._begun_at_us
        is_too_long = slide is not None and self._traced.until_us > slide.time_us
        return is_before or is_too_long or cursor_us > self._traced.until_us + SEARCH_US

    # Moving ----------------------------------------------------------------------------------------------------------

    def choose(self, step: Step) -> None:
        """Select a step, and pause the run there."""
        self._search = None
        self.step = step
        self.session.is_playing = False
        self.session.seek(step.at_us)
        self._cursor_us = self.session.cursor_us

    def move(self, direction: int, is_wanted: Callable[[Step], bool] = lambda _: True) -> None:
        """Select the next or previous step of some kind. Beyond the end of the trace, ``work`` goes on looking."""
        self.session.is_playing = False
        if self.trace is not None and self._search is None:
            self._go_on(_Search(direction, is_wanted, self.step, self.session.cursor_us))

    def _go_on(self, search: _Search) -> None:
        assert self.trace is not None
        session = self.session
        steps = self.trace.steps[:: search.direction]
        if search.origin is not None and (origin := self._find_same(search.origin)) is not None:
            following = steps[steps.index(origin) + 1 :]
        else:
            following = tuple(step for step in steps if (step.at_us - search.from_us) * search.direction > 0)
        if (found := next(filter(search.is_wanted, following), None)) is not None:
            self.choose(found)
            return
        before_us = session.cursor_us
        if self.failure is None and abs(before_us - search.from_us) < SEARCH_US and not session.is_playing:
            if search.direction > 0:
                session.play_for(AHEAD_US)
            elif self.trace.since_us:
                session.seek(self.trace.since_us - 1)
        self._search = search if session.cursor_us != before_us else None

    def change_lane(self, lane: str) -> None:
        """Select the step of a lane that is nearest to the selected one."""
        steps = [step for step in self._get_steps() if step.lane == lane]
        if steps and (chosen := self.step) is not None:
            self.choose(min(steps, key=lambda step: abs(step.at_us - chosen.at_us)))
