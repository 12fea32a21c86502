"""The clock that moves the open run.

Each tick (10 to 60 a second) gives the simulation a slice of the event loop; the top screen is updated 10 times a
second.
"""

import time
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from typing import TYPE_CHECKING, Final

from textual.timer import Timer

from app.base.formatting import to_sentence
from app.run.saves.starting import rewind
from app.run.session import Session
from app.terminal.autosave import Autosave
from app.terminal.delivery import Delivery
from app.terminal.due_payments import DuePayments
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.workers import start_worker
from app.timeline.slides import Reader, is_watched
from chain.consensus.protocol_file import describe_file_error
from chain.simulation.simulation import Failure
from chain.units import Hash

if TYPE_CHECKING:
    from app.timeline.director import Director

TICKS_PER_S: Final = 60
SLOW: Final = 100
SLOW_TICKS_PER_S: Final = 30
"""Below this speed, a run needs fewer slices, unless it is computed again."""
CALM: Final = 10
"""Up to this speed, a slice for each frame is enough if the simulation keeps up."""
FRAMES_PER_S: Final = 10
"""While paused, only input is shown at once, and everything else once a second."""
STILL_FRAMES_PER_S: Final = 2
"""The same for people who have switched off animations."""
BARS_EVERY: Final = 2
"""Frames between updates of the clock and the other bars while the run plays. Input updates them at once."""
GIVE_WAY_S: Final = 0.03
"""Pause of the simulation after a key, so that its effect is painted first."""
MAX_WAIT_S: Final = 0.1
"""Maximum pause while a key is held down."""
BUSY_NOTICE_S: Final = 1.0
"""Delay before a message about a slow block."""
FAILURE_NOTICE_S: Final = 60.0
"""Duration of the message about an error in the engine."""


def _choose_ticks_per_s(session: Session) -> int:
    """Return the fewest ticks in a second with which a run keeps its speed."""
    is_slow = session.speed < SLOW and (session.replay, session.catch_up_us) == (None, None)
    is_calm = is_slow and session.speed <= min(CALM, session.reached_speed / 0.95)
    if session.is_at_rest or is_calm:
        return FRAMES_PER_S
    return SLOW_TICKS_PER_S if is_slow else TICKS_PER_S


class Clock:
    """Advances the application's run in real time, and has it drawn."""

    def __init__(self, app: WalletProgram, delivery: Delivery, autosave: Autosave) -> None:
        self._app = app
        self._delivery = delivery
        self._autosave = autosave
        self._due_payments = DuePayments(app)
        self._timer: Timer | None = None
        self._ticks_per_s = TICKS_PER_S
        self._pauses = 0
        self._last_tick_s = 0.0
        self._last_frame_s = 0.0
        self._frames = 0
        self._course: tuple[Session, bool] | None = None
        """The run of the latest tick, and whether it was on its way to a caption."""
        self._busy_since_s = 0.0
        self._reported_failure: Failure | None = None
        self._director: Director | None = None
        self._reader = Reader()
        self._replayed_payment: Hash | None = None
        """The payment that the replay follows."""

    @property
    def is_started(self) -> bool:
        """Whether ``start`` has been called. A program that only draws a run never does."""
        return self._timer is not None

    def start(self) -> None:
        """Begin to tick."""
        self._last_tick_s = time.perf_counter()
        self._set_timer(TICKS_PER_S)

    def pause(self) -> None:
        """Stop ticking until ``resume`` has been called as often."""
        self._pauses += 1
        if self._timer is not None:
            self._timer.pause()

    def resume(self) -> None:
        """Tick again, without making up for the pause."""
        self._pauses -= 1
        self._last_tick_s = time.perf_counter()
        if self._timer is not None and not self._pauses:
            self._timer.resume()

    @contextmanager
    def paused(self) -> Iterator[None]:
        """Stop ticking for the duration of a block."""
        self.pause()
        try:
            yield
        finally:
            self.resume()

    def _set_timer(self, ticks_per_s: int) -> None:
        if self._timer is not None:
            self._timer.stop()
        self._ticks_per_s = ticks_per_s
        self._timer = self._app.set_interval(1 / ticks_per_s, self.tick, pause=bool(self._pauses))

    def tick(self) -> None:
        """Advance the run by the time since the last tick, unless a key has just come and is to be painted first."""
        now_s = time.perf_counter()
        elapsed_s = now_s - self._last_tick_s
        if now_s - self._delivery.input_s < GIVE_WAY_S and elapsed_s < MAX_WAIT_S:
            return
        self._last_tick_s = now_s
        self._delivery.send_tick(partial(self._move, now_s=now_s, elapsed_s=elapsed_s))

    def _move(self, session: Session, now_s: float, elapsed_s: float) -> None:
        """Advance a run, report what has stopped it, and draw a frame if one is due."""
        app = self._app
        is_watching = session.is_playing and session.replay is not None and not session.is_on_way
        app.guard(partial(self._advance, elapsed_s=elapsed_s))
        if is_watching and session.is_over and not session.is_playing:
            adoption = f", or {describe_way(app, 'run.adopt')}" if app.offers("run.adopt") else ""
            app.show_notice(f"Press {describe_way(app, 'run.pause')} to continue this recording{adoption}.")
        self._report_slow_block(session, now_s)
        self._report_failure(session)
        frames_per_s = self._choose_frames_per_s(session)
        course = (session, session.is_on_way)  # another run or a caption can't wait for the next frame of a run at rest
        is_new = course != self._course
        self._course = course
        if is_new or now_s - self._last_frame_s >= 1 / frames_per_s - 0.5 / TICKS_PER_S:
            self._last_frame_s = now_s
            self._show_frame(has_few_frames=is_new or frames_per_s < FRAMES_PER_S)
        ticks_per_s = _choose_ticks_per_s(app.run_shown)  # a lesson may have gone back to another session
        if ticks_per_s != self._ticks_per_s and self.is_started:
            self._set_timer(ticks_per_s)

    def _advance(self, session: Session, elapsed_s: float) -> None:
        """Give the run its slice. As soon as a shared moment is reached and checked, it is replayed or cached."""
        is_on_way = session.check is not None and not session.is_lesson
        was_awaited = session.awaited_us is not None
        session.tick(self.pace_replay(session, elapsed_s))
        if was_awaited and session.awaited_us is None:
            self._last_frame_s = 0.0  # a run at rest is drawn only once a second
            if is_on_way and session.is_story and session.failure is None:
                rewind(session)
            elif is_on_way:
                start_worker(self._app, self._autosave.cache_moment)

    def _choose_frames_per_s(self, session: Session) -> int:
        if session.is_at_rest:
            return 1
        return STILL_FRAMES_PER_S if self._app.animation_level == "none" else FRAMES_PER_S

    def _show_frame(self, *, has_few_frames: bool) -> None:
        app = self._app
        self._frames += 1
        if not app.is_following:  # otherwise scheduled payments are up to the other program
            self._due_payments.send(may_read_disk=self._frames % FRAMES_PER_S <= 1)
        self._follow_replayed_payment()
        app.follow_captions()
        app.follow_run()  # afterwards, since a lesson may set an earlier time at which the clock has to wait
        app.arrange_lesson()
        self._delivery.draw(has_bars=has_few_frames or self._frames % BARS_EVERY == 0)

    # Replays ----------------------------------------------------------------------------------------------------------

    def pace_replay(self, session: Session, elapsed_s: float) -> float:
        """Return the real time by which a run advances: none at a caption, and more between its author's actions."""
        elapsed_s = self._direct(session, elapsed_s)
        if is_watched(session, is_presenting=self._app.is_presenting):
            return self._reader.pace(session, elapsed_s)
        return elapsed_s

    def _direct(self, session: Session, elapsed_s: float) -> float:
        if self._director is None or self._director.session is not session:
            self._director = None
            if session.replay is None or self._app.is_following:
                return elapsed_s
            from app.timeline.director import Director

            self._director = Director(session)
        return self._director.pace(elapsed_s)

    def _follow_replayed_payment(self) -> None:
        """Open and close the page of each payment that a replay comes to, once, so that the user can leave it."""
        director = self._director
        if director is None or director.session is not self._app.session:
            self._replayed_payment = None
        elif director.is_directing and director.session.is_playing:
            payment = director.find_payment()
            if payment != self._replayed_payment:
                from app.terminal.timeline.follow import accompany_replay

                self._replayed_payment = payment
                accompany_replay(self._app, payment)

    # What stops a run -------------------------------------------------------------------------------------------------

    def _report_slow_block(self, session: Session, now_s: float) -> None:
        """Say that a block takes long to compute, once."""
        if not session.is_busy:
            self._busy_since_s = now_s
        elif 0 <= self._busy_since_s < now_s - BUSY_NOTICE_S:
            self._busy_since_s = -1.0
            self._app.show_notice("This part of the run takes a while to compute. You can look around in the meantime.")

    def _report_failure(self, session: Session) -> None:
        """Report the error in the engine that has paused the run, once."""
        failure = session.simulation.failure
        if failure is None or failure is self._reported_failure:
            return
        self._reported_failure = failure
        advice = "The run has been paused just before the error, and nothing was lost."
        purpose = "" if describe_file_error(failure.error) else ", for a bug report"
        offer = f"Press {describe_way(self._app, 'run.share')} to copy a line that reproduces the error{purpose}."
        message = f"{to_sentence(failure.describe())} {advice} {offer}"
        self._app.show_notice(message, "error", lasts_s=FAILURE_NOTICE_S)
