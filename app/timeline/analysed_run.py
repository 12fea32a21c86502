"""Analytics reads a run at its end. For an earlier moment, it gets a copy that ends there."""

from typing import Final

from app.run.session import Session
from app.run.snapshots.checkpoints import EVERY_US
from app.timeline.locations import read_location
from app.timeline.slides import find_slide
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs, format_time

SLICE_EVENTS: Final = 16
LAG_S: Final = 2
"""Real time by which results may trail a run that is playing, without saying so."""
READINGS_PER_RUN: Final = 4
"""A chain can be read about this often in the time that it takes to compute it."""


def find_authors_us(session: Session) -> TimeUs | None:
    """Return the later moment that the caption on screen speaks of, if it has one (``Location.analysed_us``)."""
    slide = session.bookmarks.slide if session.is_on_way else find_slide(session)
    if slide is None or (session.is_live and session.bookmarks.slide is None):
        return None
    seen_us = read_location(slide).analysed_us
    return None if seen_us is None or seen_us <= slide.time_us else TimeUs(seen_us)


def describe_moment(session: Session, shown_us: TimeUs | None) -> str:
    """Say which moment results are of. Empty if it is that in the header, or if there are no results."""
    lag_us = LAG_S * session.current_speed * SECOND if session.may_lag else 0
    if shown_us is None or 0 <= session.cursor_us - shown_us <= lag_us:
        return ""
    return f"This screen shows {format_time(shown_us)}"


class AnalysedRun:
    """The run itself, or a copy that follows the cursor."""

    def __init__(self) -> None:
        self._copy: Simulation | None = None
        self._sought_us = 0
        """The latest moment for which a new copy was built."""
        self.is_behind = False
        """Whether the copy has yet to reach its moment."""

    def advance(self, session: Session, seconds: float) -> Simulation | None:
        """Return the run to analyse, after computing a copy for about so long.

        None while the copy is on its way to a cursor that stands still. One that moves might never be reached.
        """
        at_us = min(find_authors_us(session) or session.cursor_us, session.now_us)
        self.is_behind = False
        if at_us == session.now_us and (self._copy is None or at_us == session.end_us):
            self._copy = None
            return session.simulation
        at_us = TimeUs(min(at_us, session.now_us - 1))  # a replay may still have commands for its latest microsecond
        self._copy = self._choose_copy(session, at_us)
        self._copy.feed(session.simulation.log)
        deadline_s = session.clock() + seconds
        while not (self.is_behind or self._copy.run_until(at_us, SLICE_EVENTS)):
            self.is_behind = session.clock() >= deadline_s
        return None if self.is_behind and not session.may_lag else self._copy

    def _choose_copy(self, session: Session, at_us: TimeUs) -> Simulation:
        """Return the copy that gets to a moment sooner. Of a new one, the whole chain has to be read."""
        copy = self._copy if self._copy is not None and self._copy.now_us <= at_us else None
        reading_us = max(EVERY_US, at_us // READINGS_PER_RUN)
        if copy is not None and at_us - max(copy.now_us, self._sought_us) <= reading_us:
            return copy
        self._sought_us = at_us
        new = session.build_branch(at_us)  # from a checkpoint or from the cache
        return new if copy is None or new.now_us - copy.now_us > reading_us else copy
