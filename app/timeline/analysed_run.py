"""Analytics describes the present of a run. Below a caption, that is the present which its author saw."""

from typing import Final

from app.run.session import Session
from app.timeline.locations import read_location
from app.timeline.slides import find_slide
from chain.simulation.simulation import Simulation
from chain.units import TimeUs

SLICE_EVENTS: Final = 16


def find_analysed_us(session: Session) -> TimeUs:
    """Return the moment that is analysed."""
    slide = session.bookmarks.slide if session.is_on_way else find_slide(session)
    if slide is None or (session.is_live and session.bookmarks.slide is None):
        return session.now_us
    seen_us = read_location(slide).analysed_us
    return session.now_us if seen_us is None else TimeUs(min(seen_us, session.now_us))


class AnalysedRun:
    """The run itself, or a copy that ends at that moment."""

    def __init__(self) -> None:
        self._copy: tuple[Simulation, TimeUs, Simulation] | None = None
        """The original, the moment, and the copy."""
        self.is_behind = False
        """Whether the copy has yet to reach its moment."""

    def advance(self, session: Session, seconds: float) -> Simulation:
        """Return the run to analyse, after computing a copy for about so long."""
        at_us = find_analysed_us(session)
        self.is_behind = False
        if at_us == session.now_us:
            self._copy = None
            return session.simulation
        if self._copy is None or self._copy[:2] != (session.simulation, at_us):
            self._copy = session.simulation, at_us, session.build_branch(at_us)
        *_, copy = self._copy
        deadline_s = session.clock() + seconds
        while not (self.is_behind or copy.run_until(at_us, SLICE_EVENTS)):
            self.is_behind = session.clock() >= deadline_s
        return copy
