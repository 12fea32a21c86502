"""Sets the clock's speed so that each stage of a journey lasts a few seconds.

A payment crosses the network in a third of a second, and may then wait minutes for finality. So propagation is shown in
slow motion, and while nothing but waiting happens, the clock accelerates.
"""

from typing import Final

from app.run.faults.liveness import get_interval_us
from app.run.reasons import Outage
from app.run.session import SPEEDS, Session
from app.timeline.follow.journey import Journey, Stage
from chain.simulation.world import World
from chain.units import SECOND, TimeUs

STEPS: Final = (0.001, 0.002, 0.005, 0.01, 0.02, 0.05, *SPEEDS)
SIGNED_S: Final = 2.5
WAVE_S: Final = 3.5
"""Real time for the way to the first peer, and for a propagation."""
RAMP_S: Final = 1.3
"""While it waits, the speed grows by a factor of e in this real time."""
BLOCKS_PER_S: Final = {"mempool": 0.25, "depth": 0.6, "votes": 3.0}
"""Highest speeds, by what the transaction waits for. Votes can take dozens of blocks."""
LONGEST_TICK_S: Final = 0.3


def choose_speed(world: World, journey: Journey) -> float | None:
    """Return the speed at which a journey is worth watching; None if it is over or waits for the user."""
    wave = journey.wave
    if wave is None or journey.dead_end or journey.stage is Stage.FINAL:
        return None
    if journey.stage is Stage.SIGNED:
        return _round((wave.first_us - wave.start_us) / SECOND / SIGNED_S)
    slow = (wave.last_us - wave.start_us) / SECOND / WAVE_S
    if journey.stage in (Stage.SPREADING, Stage.BLOCK):
        return _round(slow)
    interval_us = get_interval_us(world)
    if not interval_us or isinstance(journey.view.obstacle, Outage):
        return None
    awaited = "depth" if world.consensus.depth else "votes"
    fastest = BLOCKS_PER_S["mempool" if journey.stage is Stage.MEMPOOL else awaited] * interval_us / SECOND
    waited_s = (journey.at_us - wave.last_us) / SECOND
    return _round(min(fastest, max(slow, waited_s / RAMP_S)))


def _round(speed: float) -> float:
    return min(STEPS, key=lambda step: abs(step - speed))


class Pacer:
    """Borrows a session's clock, and gives it back. A speed that the user sets meanwhile stays."""

    def __init__(self, session: Session, *, is_overruled: bool = False) -> None:
        self.session = session
        self.is_overruled = is_overruled or is_shared(session)
        self._own_speed = session.speed
        self._set_speed = session.speed
        self._seen_us = session.cursor_us

    def pace(self, journey: Journey) -> None:
        """Set the speed for a journey's stage."""
        session = self.session
        self.is_overruled = self.is_overruled or session.speed != self._set_speed or is_shared(session)
        if self.is_overruled:
            return
        self._return_to_block(journey)
        self._seen_us = session.cursor_us
        self._set_speed = choose_speed(session.simulation.world, journey) or self._own_speed
        if session.speed != self._set_speed:
            session.speed = self._set_speed
            session.reached_speed = 0.0  # an average over the old speed would read as a computer that can't keep up

    def _return_to_block(self, journey: Journey) -> None:
        """Go back to the publication of the block, if the latest tick has passed it: one tick can span its spread."""
        session = self.session
        start_us = journey.starts_us.get(Stage.BLOCK)
        is_tick = 0 < journey.at_us - self._seen_us <= LONGEST_TICK_S * session.speed * SECOND
        # A seek would give up the way to a caption, or its wait.
        is_free = session.is_playing and session.bookmarks.slide is None
        if start_us is not None and is_free and is_tick and self._seen_us < start_us:
            session.seek(TimeUs(start_us))

    def release(self) -> None:
        """Return to the user's speed."""
        if self.session.speed == self._set_speed:
            self.session.speed = self._own_speed
            self._set_speed = self._own_speed

    def move_to(self, session: Session) -> None:
        """Go on in a branch, which has inherited the borrowed speed."""
        borrowed = self._set_speed
        self.release()
        self.session = session
        self._set_speed = borrowed


def is_shared(session: Session) -> bool:
    """Return whether other people depend on the clock, as in a class."""
    is_class = bool(session.simulation.world.tables.owners) or session.is_served
    return is_class or session.send is not None
