"""Skips to the next stage of a journey, and computes a live run that far."""

from collections.abc import Iterator
from typing import Final

from app.run.faults.liveness import get_interval_us
from app.run.payments.transaction_view import Submission
from app.run.session import Session
from app.timeline.follow.journey import Journey, Stage, build_journey
from app.timeline.follow.pacing import is_shared
from chain.simulation.facts import is_never_final

STEPS_PER_BLOCK: Final = 10
MAX_BLOCKS: Final = {Stage.MEMPOOL: 30, Stage.CONFIRMING: 500}
"""Block intervals after which a skip gives up. Higher tips can keep a payment waiting for ever."""


def can_skip(session: Session, journey: Journey) -> bool:
    """Return whether a stage after that of a journey can be reached without any help from the user."""
    latest = journey if journey.at_us == session.now_us else _build_latest(session, journey.view.submission)
    return _find_start(latest, journey.at_us) is not None or _measure_step(session, latest) is not None


def iter_skip(session: Session, traveller: Submission) -> Iterator[None]:
    """Move the cursor to the next stage, in short slices of work. A setback ends it, and so does a pause."""
    from_us = session.cursor_us
    was_playing = session.is_playing
    failure = session.failure
    journey = _build_latest(session, traveller)
    stage = journey.stage
    limit_us = session.now_us + MAX_BLOCKS.get(stage, 1) * (get_interval_us(session.simulation.world) or 0)
    while (start_us := _find_start(journey, from_us)) is None:
        step_us = _measure_step(session, journey)
        if step_us is None or journey.stage < stage or (stage in MAX_BLOCKS and session.now_us > limit_us):
            return
        session.go_live()
        session.play_for(step_us)
        session.is_playing = was_playing and session.failure is failure
        session.reached_speed = 0.0  # the leap is not the clock's speed
        yield
        if session.failure is not failure or session.is_playing != was_playing or session.cursor_us < from_us:
            return
        journey = _build_latest(session, traveller)
    session.seek(start_us)


def _build_latest(session: Session, traveller: Submission) -> Journey:
    return build_journey(session.simulation.world, traveller, session.now_us)


def _find_start(journey: Journey, after_us: int) -> int | None:
    return min((start_us for start_us in journey.starts_us.values() if start_us > after_us), default=None)


def _measure_step(session: Session, journey: Journey) -> int | None:
    """Return how far to compute before looking again; None if no next stage is due, or the clock isn't the user's."""
    is_led = is_shared(session) or session.guides or session.due_us is not None or session.replay is not None
    wave = journey.wave
    if is_led or session.catch_up_us is not None or wave is None or journey.dead_end or journey.stage is Stage.FINAL:
        return None
    if journey.stage not in MAX_BLOCKS:  # the arrivals are known in advance
        return (wave.first_us if journey.stage is Stage.SIGNED else wave.last_us) - journey.at_us
    world = session.simulation.world
    interval_us = get_interval_us(world)
    is_endless = journey.stage is Stage.CONFIRMING and is_never_final(world)
    if not interval_us or is_endless or journey.view.obstacle is not None:
        return None
    return max(1, interval_us // STEPS_PER_BLOCK)
