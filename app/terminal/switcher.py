"""Exchanging the open run for a branch, for one of its futures, or for another run."""

import asyncio
import time
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Final

from textual.notifications import Notification

from app.base.background import run_beside
from app.base.crash_report import OUT_OF_MEMORY
from app.base.formatting import format_clock_seconds
from app.base.models import WorkView
from app.base.storage.errors import StorageError
from app.base.storage.save_names import LAST
from app.run.blocks.index import get_index
from app.run.names import name_run
from app.run.new_run import warn_of_line
from app.run.saves import last_run
from app.run.saves.run_rows import RunRows
from app.run.saves.saving import take_captions
from app.run.saves.starting import OWN, Source
from app.run.session import Session
from app.terminal.autosave import Autosave
from app.terminal.clock import Clock
from app.terminal.main_screen import MainScreen
from app.terminal.shell.forms import Dialog, Form
from app.terminal.shell.garbage_collection import calm_collector
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.program import Program
from app.terminal.shell.waiting import Cancelled, Wait
from app.terminal.widgets.modal import Modal
from app.terminal.widgets.workers import start_worker
from app.timeline.left_recording import PRESENT_KEY, LeftRecording, find_left_recording
from app.timeline.slides import begin_slides
from chain.errors import ChainroomError, TooMuchWork, describe_error
from chain.simulation.simulation import Simulation
from chain.snapshot import Report
from chain.units import TimeUs

POLL_INTERVAL_S: Final = 0.05
"""Interval between looks whether the user is done with a dialog of the run that is to be left."""
BRANCH_CANCELLED: Final = "Branching was cancelled."
BRANCH_NOTICE_S: Final = 10.0
NOTICE_AFTER_S: Final = 1.0
"""Delay before a message about a run that takes long to open."""
PROGRESS_EVERY_S: Final = 1.5
"""Interval between messages while a long run is opened from a lesson's own screen, which has no bars."""
OPENING_NOTICE_S: Final = 3600.0
"""Duration of the message while a run is opened, by which it is also found and withdrawn."""


def _tells_opening(notification: Notification) -> bool:
    return notification.timeout == OPENING_NOTICE_S


def _name_run(source: Source) -> str:
    if source.kind == OWN:
        return "Your network"
    if source.name.startswith("moment:"):
        return "This moment"
    return f"The {'lesson' if source.prepare else 'run'} {(source.title or source.name)[:40]}"


class Switcher:
    """Builds the next run beside an application's open one, and saves that before it is left."""

    def __init__(self, app: Program, home: MainScreen, clock: Clock, autosave: Autosave) -> None:
        self._app = app
        self._home = home
        self._clock = clock
        self._autosave = autosave
        self._opening: Source | None = None
        self._numbering: Session | None = None
        self._is_number_checked = False
        """Whether the open run's number is current. A save may have taken its name while it was closed."""

    async def branch(self) -> None:
        """Start another future from the cursor."""
        app = self._app
        session = app.run_shown
        way = describe_way(app, "run.branch")
        if session.is_live:
            app.show_notice(f"This is the present. Go back in time first, then press {way} to branch.")
            return
        at_us = session.cursor_us
        build = partial(session.build_branch, at_us)
        if not await self._begin_future(at_us, build, lambda: session.cursor_us == at_us):
            return
        app.show_notice(
            f"You are now in a new future. {self._describe_way_back()}", lasts_s=BRANCH_NOTICE_S, is_answer=True
        )

    def _describe_way_back(self) -> str:
        app = self._app
        recording = app.left_recording
        if recording is not None and recording.is_origin_of(app.run_shown):
            keys = f"{describe_way(app, 'run.open')}, then {PRESENT_KEY}"
            return f"To return to {recording.position}, press {keys}. This future will be kept."
        if app.offers("run.adopt"):
            return f"To make it your main run, press {describe_way(app, 'run.adopt')}."
        return f"The previous run stays open. Press {describe_way(app, 'run.futures')} to go back to it."

    async def branch_before(self, kept: int, label: str) -> bool:
        """Start another future that has only so many of the commands. Return whether it has begun."""
        session = self._app.run_shown
        if session.replay is None:
            session.go_live()  # so that the way back leads to its present
        at_us = session.simulation.log[kept].time_us
        own_from = min(session.own_from, kept)
        if not await self._begin_future(at_us, partial(session.build_branch_before, kept), lambda: True, label):
            return False
        self._app.run_shown.own_from = own_from
        return True

    async def _begin_future(
        self, at_us: TimeUs, build: Callable[[Report], Simulation], is_wanted: Callable[[], bool], label: str = ""
    ) -> bool:
        """Build a future and enter it, unless the user cancels or has gone elsewhere. Return whether it is open."""
        app = self._app
        session = app.run_shown
        with self._clock.paused():  # also while saving, so that only the user can move the cursor
            try:
                with app.waits.begin(WorkView(f"Going back to {format_clock_seconds(at_us)}")) as wait:
                    await run_beside(session.settle)
                    run = await run_beside(build, wait.report)
                    await run_beside(get_index, run.world)
                    wait.report(1)
            except Cancelled:
                app.show_notice(BRANCH_CANCELLED)
                return False
            if session is app.session and is_wanted():
                await self._autosave.save_future()
        if session is not app.session or not is_wanted():
            way = describe_way(app, "run.branch")
            app.show_notice(f"No branch was created because you moved to another moment. Press {way} to branch here.")
            return False
        future = session.branch(run, at_us)
        future.tag.label = label
        self._enter(future)
        app.futures.append(future)
        calm_collector(app)
        app.follow_run()
        app.show()
        return True

    def _enter(self, session: Session) -> None:
        """Make a run the open one. Unless it is a visit, it is the user's own from now on."""
        app = self._app
        session.tag.is_visit |= app.is_closed_to_class(session)
        session.tag.home = app.run_shown.tag.own_id if session.tag.is_visit else ""
        take_captions(app.saves, session)
        if app.left_recording is not None and app.left_recording.replay_id == session.tag.id:
            app.left_recording = None
        elif session.parent is app.session:
            app.left_recording = find_left_recording(app.run_shown) or app.left_recording
        self._is_number_checked = False
        app.session = session

    async def switch_future(self, session: Session) -> None:
        """Switch to another future and pause this one."""
        app = self._app
        await self._autosave.save_future()
        app.run_shown.is_playing = False
        self._enter(session)
        app.follow_run()
        app.show()

    def number_run(self) -> None:
        """Find out, in the background, which number tells the open run from others of its name."""
        app = self._app
        session = app.run_shown
        is_ready = session.catch_up_us is None and not session.is_busy and self._autosave.is_on
        is_numbered = session.tag.number and self._is_number_checked
        if is_numbered or session is self._numbering or not is_ready:
            return
        if (document := last_run.build_document(session)) is None:
            return
        self._numbering = session
        self._is_number_checked = True
        naming = name_run(session), session.tag.save

        async def find_number() -> None:
            number = 1
            with suppress(StorageError):
                found = await run_beside(RunRows, app.saves, document, session.tag.own_id)
                number = next(row.number for row in found.rows if row.run and row.run.is_open)
            if naming == (name_run(session), session.tag.save):  # it may have been saved or renamed meanwhile
                session.tag.number = number
            self._numbering = None

        start_worker(app, find_number, group="number")

    def open_run(self, source: Source) -> None:
        """Open another run in place of this one. Errors are reported, not raised."""
        if source != self._opening:  # a second press must not begin again
            self._opening = source
            self._app.life_cycle.is_switching = True
            start_worker(self._app, partial(self._open_run, source), exclusive=True, group="open")

    async def _open_run(self, source: Source) -> None:
        app = self._app
        notice = app.set_timer(NOTICE_AFTER_S, partial(self._show_opening_notice, source))
        try:
            await self._replace_run(source)
        finally:
            notice.stop()
            app.call_later(app.withdraw, _tells_opening)  # after the latest has appeared
            if self._opening == source:
                self._opening = None
                app.life_cycle.is_switching = False

    def _show_opening_notice(self, source: Source, progress: str = "") -> None:
        """Say that a run is being opened, until it is there."""
        self._app.withdraw(_tells_opening)
        name = "the run" if source.name.startswith("moment:") else source.name[:40]
        name = "your last run" if source.name == LAST else name
        name = "your network" if source.kind == OWN else source.title[:40] or name
        self._app.show_notice(f"Opening {name} …{progress}", lasts_s=OPENING_NOTICE_S)

    async def _build_run(self, source: Source, wait: Wait) -> Session:
        """Return the session of a run, ready to be shown. Raises Cancelled, ChainroomError."""
        app = self._app
        if source.kind == OWN and app.class_run is not None and app.class_run.tag.id == source.name:
            app.class_run.go_live()
            return app.class_run
        has_bars = not app.is_in_lesson
        progress_shown_s = time.monotonic()

        def show_progress(percent: int) -> None:
            nonlocal progress_shown_s
            wait.report(percent / 100)
            if not has_bars and time.monotonic() >= progress_shown_s + PROGRESS_EVERY_S:
                progress_shown_s = time.monotonic()
                app.call_from_thread(self._show_opening_notice, source, f" {percent} %. Press esc to cancel.")

        session = await run_beside(lambda: last_run.open_source(source, app.saves, show_progress))
        if recording := self._find_return(source, session):
            await run_beside(recording.go_back, session, wait.report)
        elif source.is_presented:
            begin_slides(session)
        for order in source.orders:
            session.submit(order)
        await run_beside(get_index, session.simulation.world)
        wait.report(1)
        return session

    def _find_return(self, source: Source, session: Session) -> LeftRecording | None:
        """Return the recording that the user has branched from, if a new session presents it again."""
        recording = self._app.left_recording
        return recording if recording and source.is_presented and recording.is_replayed_by(session) else None

    async def _replace_run(self, source: Source) -> None:
        app = self._app
        if warning := warn_of_line(source.name):
            app.show_notice(warning, "warning")
        try:
            with app.waits.begin(WorkView("Preparing the lesson" if source.prepare else "Opening the run")) as wait:
                session = await self._build_run(source, wait)
        except Cancelled:
            app.input_queue.drop_waiting()  # they were meant for that run
            app.show_notice(f"{_name_run(source)} was not opened.")
            return
        except ChainroomError as error:
            if isinstance(error, TooMuchWork) and source.trust is not None:
                self._ask_to_go_on(source, source.trust)
            else:
                app.show_notice(f"{_name_run(source)} was not opened: {describe_error(error)}", "error")
            return
        except Exception as error:  # such as a protocol that fails while it starts; the open run must not end with it
            why = OUT_OF_MEMORY if isinstance(error, MemoryError) else f"This is a bug ({type(error).__name__})."
            app.show_notice(f"{_name_run(source)} was not opened. {why}", "error")
            return
        while not app.life_cycle.is_switching and (app.input_queue.is_at_work or isinstance(app.screen, Modal)):
            await asyncio.sleep(POLL_INTERVAL_S)  # the user has gone on in the old run, perhaps in the search
        app.run_shown.tag.view = app.get_view_name()
        with app.life_cycle.closing():
            if app.left_recording is not None and app.left_recording.is_origin_of(app.run_shown):
                await self._autosave.save_future()  # even if it was only watched
            problem = await self._autosave.save_run()
        if self._autosave.ask_to_leave(problem, lambda: start_worker(app, partial(self._show_run, session, source))):
            return
        if problem:
            app.show_notice(problem, "warning")
        await self._show_run(session, source)

    def _ask_to_go_on(self, source: Source, trust: Callable[[], None]) -> None:
        from app.course.catalogue import SLOW_LESSON

        def answer(is_wanted: object) -> None:
            if is_wanted:
                trust()
                self.open_run(source)

        self._app.input_queue.drop_waiting()  # keys that were pressed meanwhile must not answer
        form = Form(title="Go on?", lead=SLOW_LESSON, fields=(), button="Go on", act=lambda _: True)
        self._app.push_screen(Dialog(form), answer)

    async def _show_run(self, session: Session, source: Source) -> None:
        """Switch to another run. The current one has been saved, if possible."""
        app = self._app
        await self._autosave.end_journal()
        if source.is_presented:  # first, so that no note is drawn
            app.set_presenting(True)
        if self._find_return(source, session):
            app.left_recording = None
        left = app.run_shown
        self._enter(session)
        if session.is_lesson and left.simulation.log and not left.is_lesson:
            app.show_notice("This lesson has its own network and coins. Yours are not affected.")
        app.futures = [session]
        calm_collector(app)
        app.follow_run()
        app.action_go("network")
        app.show()  # the views forget the former run before they prepare for this one
        self._home.begin()
        if source.kind == OWN and session.tag.view:
            self._home.go(session.tag.view)
        app.arrange_lesson()
        app.follow_captions()
        app.show()

    # A moment that is still being computed ----------------------------------------------------------------------------

    def describe_computing(self, awaited_us: int) -> WorkView:
        """Return how far the run is on its way to a moment."""
        escape = "cancel" if self.can_stop_computing() else ""
        return WorkView(f"Computing to {format_clock_seconds(awaited_us)}", self._app.run_shown.computed_share, escape)

    def can_stop_computing(self) -> bool:
        """Return whether escape gives up a moment. On a page it leads back, and half a lesson would be of no use."""
        app = self._app
        session = app.run_shown
        if session.awaited_us is None or app.is_following or len(app.screen_stack) > 1:
            return False
        is_shared_moment = session.check is not None and not session.is_lesson
        return is_shared_moment or session.replay is not None or session.parent in app.futures

    def stop_computing(self) -> None:
        """Return from an unfinished branch to its origin. Any other run stays where it has got to."""
        app = self._app
        session = app.run_shown
        wanted = format_clock_seconds(session.awaited_us or 0)
        app.guard(lambda shown: shown.stop_computing())
        app.entry = ""
        if session.parent is None:
            app.show_notice(f"Stopped at {format_clock_seconds(session.now_us)}, on the way to {wanted}.")
        else:
            app.futures = [future for future in app.futures if future is not session]
            self._enter(session.parent)
            app.clear_notifications()
            app.show_notice(BRANCH_CANCELLED)
        app.follow_run()
        app.show()
