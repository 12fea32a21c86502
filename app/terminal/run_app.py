"""The open run: its session and its clock.

Each tick (10 to 60 a second) gives the simulation a slice of the event loop; the top screen is updated 10 times a
second. Only ``submit`` changes a run. ``app/terminal/autosave.py`` keeps it on disk.
"""

import asyncio
import time
from collections.abc import Callable
from functools import cached_property
from typing import TYPE_CHECKING, Final

from textual import events
from textual.timer import Timer

from app.base.entities import Entity
from app.base.models import WorkView
from app.base.storage.paths import get_home
from app.terminal.main_screen import MainScreen
from app.terminal.shell.garbage_collection import calm_collector
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.run_screen import RunScreen
from app.terminal.wallet_dialogs.program import WalletProgram
from chain.errors import ChainroomError

if TYPE_CHECKING:
    from app.base.storage.accounts import WalletAccount
    from app.base.storage.saves import Saves
    from app.run.session import Session
    from app.terminal.autosave import Autosave
    from app.terminal.course.attempt import Attempt
    from app.terminal.shell.view import View
    from app.terminal.timeline.guide import TourGuide
    from app.timeline.director import Director
    from chain.simulation.simulation import Failure
    from chain.units import Hash

TICKS_PER_S: Final = 60
SLOW = 100
SLOW_TICKS_PER_S = 30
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
NOTE_EVERY_S: Final = 2.0
"""Interval between journal lines, which is the most that a crash can lose."""
PAY: Final = "pay"
"""Entry that begins a payment."""
POLL_INTERVAL_S: Final = 0.05
"""Interval between looks whether a run is ready to be shown."""
BUSY_NOTICE_S: Final = 1.0
"""Delay before a message about a slow block."""
FAILURE_NOTICE_S: Final = 60.0
"""Duration of the message about an error in the engine."""
BRANCH_CANCELLED: Final = "The branch is cancelled."


def name_moment(at_us: int) -> str:
    from app.base.formatting import format_clock

    return format_clock(at_us)[:-4]


class RunApp(WalletProgram):
    """The session and its clock."""

    def __init__(self, saves: "Callable[[], Saves] | None" = None, ascii_glyphs: bool = False) -> None:
        super().__init__(saves, ascii_glyphs)
        self._last_tick_s = self._last_frame_s = self._last_input_s = 0.0
        self._ticks_per_s = TICKS_PER_S
        self._frames = 0
        self._busy_since_s = 0.0
        self._clock: Timer | None = None
        self.entry = ""
        """What the opened link names (app/course/homework/links.py), until it is shown."""
        self._due_problem = ""
        """Why a scheduled payment is delayed; empty if none is."""
        self._reported_failure: Failure | None = None
        self._director: Director | None = None
        self._replayed_payment: Hash | None = None
        """The payment that the replay follows."""
        self.tour: TourGuide | None = None
        """None unless the tour has been on since the program started."""
        self.input_queue.intercept = self._intercept

    @property
    def home(self) -> MainScreen:
        """The screen at the bottom of the stack."""
        screen = self.screen_stack[0]
        assert isinstance(screen, MainScreen)
        return screen

    @cached_property
    def autosave(self) -> "Autosave":
        """What keeps the run on disk. It needs the engine, so it exists once there is a run."""
        from app.terminal.autosave import Autosave

        return Autosave(self)

    def get_view(self, name: str = "") -> "View | None":
        """Return a numbered view; by default, the visible one."""
        return self.home.get_view(name)

    async def run_in_wallet(self, action: str) -> None:
        """Go to the wallet and run one of its actions."""
        self.action_go("wallet")
        await self.run_action(action, default_namespace=self.get_view("wallet"))

    def get_view_name(self) -> str:
        """Return the name of the visible numbered view; empty before there is one."""
        view = self.get_view()
        return "" if view is None else str(view.id)

    def show(self, *, has_bars: bool = True) -> None:
        """Update the top screen, or the one below a dialog. Changes neither the run nor files; see ``follow_run``."""
        screen = next((stacked for stacked in reversed(self.screen_stack) if isinstance(stacked, RunScreen)), None)
        if self.session is None or screen is None or not (screen.is_ready and screen.is_running):
            return
        if not self.waits.is_saving:
            self._show_run_on(screen, self.session, has_bars=has_bars)
        if (work := self.find_work()) is not None:
            screen.show_work(work)

    def _show_run_on(self, screen: RunScreen, session: "Session", *, has_bars: bool) -> None:
        if has_bars:
            from app.timeline.timeline import build_bars

            lesson = reminder = None
            if session.is_lesson or session.asked:
                from app.terminal.course.column import build_column, build_reminder

                lesson = build_column(self)
                reminder = build_reminder(session)
            bars = build_bars(session, is_presenting=self.is_presenting, is_taught=lesson is not None)
            screen.show_invitation(None if self.tour is None else self.tour.build_invitation())
            screen.show_bars(bars, lesson, reminder)
        screen.show(session)

    def show_hints(self) -> None:
        """Update the key line of the top screen, or of the one below a dialog."""
        for screen in [stacked for stacked in self.screen_stack if isinstance(stacked, RunScreen)][-1:]:
            screen.show_hints()

    def follow_run(self) -> None:
        """Process new events: node names, attacks on contracts, steps of a lesson.

        The explorer's index is updated every frame, because indexing a long run at once takes seconds.
        """
        if self.session is None:
            return
        from app.run.index import get_index

        get_index(self.session.simulation.world)
        if self.session.has_applications:
            from app.views.contracts.exploits import mark_attacks

            mark_attacks(self.session)
        if self.session.is_lesson:
            from app.terminal.course.attempt import follow_lesson

            follow_lesson(self)
        if self.tour is not None:
            self.tour.follow_run()

    @property
    def lesson_account(self) -> "WalletAccount | None":
        """The learner's account while they play a lesson on figures. It is in no wallet file."""
        attempt = self.find_attempt()
        return None if attempt is None else attempt.find_account()

    def find_attempt(self) -> "Attempt | None":
        """Return the lesson that is being taken. Without one, its modules aren't imported."""
        if self.session is None or not self.session.is_lesson:
            return None
        from app.terminal.course.attempt import get_attempt

        return get_attempt(self.session)

    def describe_lesson(self) -> object:
        """Return what a second screen needs to show the lesson's own screen; None if that isn't open."""
        attempt = self.find_attempt()
        return attempt.describe_position() if attempt is not None and self.is_in_lesson else None

    def is_enter_for_lesson(self) -> bool:
        """Return whether enter presses the button of a lesson's column."""
        if (attempt := self.find_attempt()) is None:
            return False
        from app.terminal.course.column import takes_enter

        return takes_enter(self, attempt)

    def _intercept(self, key: str) -> bool:
        """Offer a key to the tour and to a lesson before the screen gets it. Return whether it is used up."""
        if key == "escape" and self._can_stop_computing():
            self._stop_computing()
            return True
        if self.tour is not None and self.tour.handle_key(key):
            return True
        if self.find_attempt() is None:
            return False
        from app.terminal.course.enter_key import handle_key

        return handle_key(self, key)

    def arrange_lesson(self) -> None:
        """Open or close the screen that a lesson with figures has to itself. A link may name a view instead."""
        attempt = self.find_attempt()
        if attempt is not None and self.entry:
            attempt.is_screen_due = False
        elif self.is_in_lesson or (attempt is not None and attempt.is_on_figures):
            from app.terminal.course.whole_screen import arrange

            arrange(self, attempt)

    def action_tour(self, what: str) -> None:
        """Call ``begin``, ``follow_run``, ``take`` or ``leave`` of the tour's guide."""
        from app.terminal.timeline.guide import TourGuide

        if self.tour is None:
            self.tour = TourGuide(self)
        getattr(self.tour, what)()

    def action_go(self, name: str) -> None:
        """Show a numbered view."""
        self.last_refusal = None
        while len(self.screen_stack) > 1:
            self.pop_screen()
        self.home.go(name)

    def action_send(self) -> None:
        """Go to the wallet's payment form."""
        from app.terminal.views.wallet.wallet import WalletView

        self.action_go("wallet")
        for view in self.home.query(WalletView):  # none while the program starts
            view.start_payment()

    async def enter(self) -> None:
        """Show what the opened link names: a view, the payment form or a transaction."""
        before = self.get_view_name()
        while self.entry and self.run_shown.catch_up_us is not None:
            await asyncio.sleep(POLL_INTERVAL_S)
        view = "wallet" if self.entry == PAY else self.entry
        records = self.run_shown.simulation.world.transactions.records if view else []
        found = next((record.id for record in records if record.id.hex() == view), None)
        if view and self.get_view(view) is None:
            await self.home.mount_views(view)
        if self.get_view_name() != before:
            pass  # the user has gone elsewhere meanwhile
        elif found is not None:
            self.open_entity(Entity("transaction", found))
        elif self.entry == PAY:
            self._provide_coins()
            self.action_send()
        elif view:
            self.action_go(view)
        self.entry = ""

    def _provide_coins(self) -> None:
        """Ask the faucet for an account that has no coins in this run, such as one that was made during a lesson."""
        account = self.wallets.account
        if account is None or self.payments.find_hindrance(account):  # a new account gets its coins by itself
            return
        balance = self.payments.compute_account(account.address).balance
        if not (balance.confirmed or balance.incoming):
            self.attempt(lambda: self.payments.request_coins(account.address))

    # Waiting ----------------------------------------------------------------------------------------------------------

    def find_work(self) -> WorkView | None:
        """Return the work of a thread, or else the way to a moment that is still being computed."""
        work = super().find_work()
        if work is not None or self.session is None or self.session.awaited_us is None:
            return work
        title = f"Computing to {name_moment(self.session.awaited_us)}"
        return WorkView(title, self.session.computed_share, "cancel" if self._can_stop_computing() else "")

    def _can_stop_computing(self) -> bool:
        """Return whether escape gives up a moment. On a page it leads back, and half a lesson would be of no use."""
        session = self.session
        if session is None or session.awaited_us is None or self.is_following or len(self.screen_stack) > 1:
            return False
        is_shared_moment = session.check is not None and not session.is_lesson
        return is_shared_moment or session.replay is not None or session.parent in self.futures

    def _stop_computing(self) -> None:
        """Return from an unfinished branch to its origin. Any other run stays where it has got to."""
        session = self.run_shown
        wanted = name_moment(session.awaited_us or 0)
        self.guard(lambda shown: shown.stop_computing())
        self.entry = ""
        if session.parent is None:
            self.show_notice(f"Stopped at {name_moment(session.now_us)}, on the way to {wanted}.")
        else:
            self.futures = [future for future in self.futures if future is not session]
            self.session = session.parent
            self.clear_notifications()
            self.show_notice(BRANCH_CANCELLED)
        self.follow_run()
        self.show()

    def _cancel_wait(self, event: events.Event) -> bool:
        """Let escape cancel a thread's work, ahead of the keys that wait for it. Return whether it has."""
        wait = self.waits.shown
        is_escape = isinstance(event, events.Key) and event.key == "escape" and not event.is_forwarded
        if wait is None or not is_escape or (self.screen.is_modal and not self.waits.is_saving):
            return False
        wait.is_cancelled = True
        return True

    def _advance(self, session: "Session", elapsed_s: float) -> None:
        """Give the run its slice. A shared moment is cached as soon as it is reached and checked."""
        is_on_way = session.check is not None and not session.is_lesson
        was_awaited = session.awaited_us is not None
        session.tick(self._direct_replay(session, elapsed_s))
        if was_awaited and session.awaited_us is None:
            self._last_frame_s = 0.0  # a run at rest is drawn only once a second
            if is_on_way:
                self.run_worker(self.autosave.cache_moment())

    # The clock --------------------------------------------------------------------------------------------------------

    def start_clock(self) -> None:
        """Start the clock and the journal."""
        calm_collector(self)
        self._last_tick_s = time.perf_counter()
        self._clock = self.set_interval(1 / TICKS_PER_S, self._tick)
        self.set_interval(NOTE_EVERY_S, lambda: self.run_worker(self.autosave.write_changes()))

    async def on_event(self, event: events.Event) -> None:
        """Record the time of user input, which takes precedence over the simulation."""
        if isinstance(event, events.InputEvent | events.Paste) and not self.screen_stack:
            return  # the program is shutting down
        if isinstance(event, events.Key | events.MouseDown):
            self._last_input_s = time.perf_counter()
            self.pressed_s = time.time()
        if not self._cancel_wait(event):
            await super().on_event(event)

    def _tick(self) -> None:
        now_s = time.perf_counter()
        elapsed_s = now_s - self._last_tick_s
        if now_s - self._last_input_s < GIVE_WAY_S and elapsed_s < MAX_WAIT_S:
            return
        self._last_tick_s = now_s
        if self.waits.is_saving:
            return
        is_watching = self.session is not None and self.session.is_playing and self.session.replay is not None
        self.guard(lambda session: self._advance(session, elapsed_s))
        if is_watching and self.session is not None and self.session.is_over:
            way = describe_way(self, "run.pause")
            self.show_notice(f"Press {way} to continue this recording as a run of your own.")
        self._show_busy_notice(now_s)
        self._report_failure()
        is_at_rest = self.session is not None and self.session.is_at_rest
        if is_at_rest:
            frames_per_s = 1
        elif self.animation_level == "none":
            frames_per_s = STILL_FRAMES_PER_S
        else:
            frames_per_s = FRAMES_PER_S
        if now_s - self._last_frame_s >= 1 / frames_per_s - 0.5 / TICKS_PER_S:
            self._last_frame_s = now_s
            self._frames += 1
            self._pay_due()
            self._follow_replayed_payment()
            self.follow_run()  # afterwards, since a lesson may set an earlier time at which the clock has to wait
            self.arrange_lesson()
            self.show(has_bars=frames_per_s < FRAMES_PER_S or self._frames % BARS_EVERY == 0)
        session = self.session
        is_slow = session is not None and session.speed < SLOW and (session.replay, session.catch_up_us) == (None, None)
        is_calm = is_slow and session is not None and session.speed <= min(CALM, session.reached_speed / 0.95)
        if is_at_rest or is_calm:
            ticks_per_s = FRAMES_PER_S
        elif is_slow:
            ticks_per_s = SLOW_TICKS_PER_S
        else:
            ticks_per_s = TICKS_PER_S
        if ticks_per_s != self._ticks_per_s and self._clock is not None:
            self._ticks_per_s = ticks_per_s
            self._clock.stop()
            self._clock = self.set_interval(1 / ticks_per_s, self._tick)

    def _direct_replay(self, session: "Session", elapsed_s: float) -> float:
        """Let a replay hurry between its author's actions. Return the real time by which the run advances."""
        if self._director is None or self._director.session is not session:
            self._director = None
            if session.replay is None or self.is_following:
                return elapsed_s
            from app.timeline.director import Director

            self._director = Director(session)
        return self._director.pace(elapsed_s)

    def _follow_replayed_payment(self) -> None:
        """Open and close the page of each payment that a replay comes to, once, so that the user can leave it."""
        director = self._director
        if director is None or director.session is not self.session:
            self._replayed_payment = None
        elif director.is_directing and director.session.is_playing:
            payment = director.find_payment()
            if payment != self._replayed_payment:
                from app.terminal.timeline.follow import accompany_replay

                self._replayed_payment = payment
                accompany_replay(self, payment)

    def _show_busy_notice(self, now_s: float) -> None:
        """Report a slow block, once."""
        if self.session is None or not self.session.is_busy:
            self._busy_since_s = now_s
        elif 0 <= self._busy_since_s < now_s - BUSY_NOTICE_S:
            self._busy_since_s = -1.0
            self.show_notice("This part of the run takes long to compute. You can look around meanwhile.")

    async def on_unmount(self) -> None:
        if self.return_code == 1 and self.session is not None:
            await self.autosave.rescue()

    def _report_failure(self) -> None:
        """Report the error in the engine that has paused the clock, once."""
        failure = None if self.session is None else self.session.simulation.failure
        if failure is None or failure is self._reported_failure:
            return
        from app.base.formatting import to_sentence
        from chain.consensus.protocol_file import describe_file_error

        self._reported_failure = failure
        advice = "The clock is paused just before, and your run is intact."
        purpose = "" if describe_file_error(failure.error) else ", for a bug report"
        offer = f"Press {describe_way(self, 'run.share')} to copy a line that reproduces it{purpose}."
        self.show_notice(f"{to_sentence(failure.describe())} {advice} {offer}", "error", lasts_s=FAILURE_NOTICE_S)

    def _pay_due(self) -> None:
        """Send due payments, and keep the clock from running past the next one."""
        if self.session is None:
            return
        if self._payments is None:  # then the wallet's modules, which are slow to import, may not be needed yet
            from app.views.wallet.scheduled_payments import SCHEDULE_FILE

            if self._frames % FRAMES_PER_S > 1 or not (get_home() / SCHEDULE_FILE).exists():
                return
        from app.base.formatting import format_coins
        from app.views.wallet.payments import NotSent

        payments = self.payments
        problem = ""
        self.session.due_us = payments.get_next_due_us()
        try:
            while (sent := payments.send_due()) is not None:
                self.show_notice(f"The scheduled payment of {format_coins(sent.amount, self.ledger, 4)} has been sent.")
        except NotSent as error:
            self.show_notice(str(error), "error")
        except ChainroomError as error:  # report a delay once, not in every frame
            problem = str(error)
            if problem != self._due_problem:
                self.show_notice(problem, "warning")
        self._due_problem = problem
