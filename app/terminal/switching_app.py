"""Exchanging the open run for a branch, for one of its futures, or for another run."""

import asyncio
import time
from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, Final

from app.base.background import run_beside
from app.base.commands import name_key
from app.base.crash_report import OUT_OF_MEMORY
from app.base.models import WorkView
from app.terminal.run_app import BRANCH_CANCELLED, POLL_INTERVAL_S, RunApp, name_moment
from app.terminal.shell.garbage_collection import calm_collector
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.waiting import Cancelled, Wait
from app.terminal.widgets.modal import Modal
from chain.errors import ChainroomError, TooMuchWork

if TYPE_CHECKING:
    from textual.notifications import Notification

    from app.run.session import Session
    from app.run.starting import Source
    from chain.simulation.simulation import Simulation

NOTICE_AFTER_S: Final = 1.0
"""Delay before a message about a run that takes long to open."""
PROGRESS_EVERY_S: Final = 1.5
"""Interval between messages while a long run is opened from a lesson's own screen, which has no bars."""
OPENING_NOTICE_S: Final = 3600.0
"""Duration of the message while a run is opened, by which it is also found and withdrawn."""


def _tells_opening(notification: "Notification") -> bool:
    return notification.timeout == OPENING_NOTICE_S


def _name_run(source: "Source") -> str:
    if source.name.startswith("moment:"):
        return "This moment"
    return f"The {'lesson' if source.prepare else 'run'} {source.name[:40]}"


class SwitchingApp(RunApp):
    """Builds the next run beside the open one, and saves that before it is left."""

    _opening: "Source | None" = None

    async def branch(self) -> None:
        """Start another future from the cursor."""
        session = self.session
        if session is None or self._clock is None:
            return
        way = describe_way(self, "run.branch")
        if session.is_live:
            self.show_notice(f"This is the present. Go back in time first, then press {way} to branch.")
            return
        self._clock.pause()
        try:
            with self.waits.begin(WorkView(f"Going back to {name_moment(session.cursor_us)}")) as wait:
                await run_beside(session.settle)
                at_us = session.cursor_us
                run = await run_beside(session.build_branch, at_us, wait.report)
                await self.prepare_run(run)
                wait.report(1)
        except Cancelled:
            self.show_notice(BRANCH_CANCELLED)
            return
        finally:
            self._last_tick_s = time.perf_counter()
            self._clock.resume()
        if session is self.session and session.cursor_us == at_us:
            await self.autosave.save_future()
        if session is not self.session or session.cursor_us != at_us:
            self.show_notice(f"There is no branch, because you went to another moment. Press {way} to branch here.")
            return
        self.session = session.branch(run)
        self.futures.append(self.session)
        calm_collector(self)
        where = f" and is saved as {session.name}" if session.name else ""
        way = describe_way(self, "run.futures")
        self.show_notice(f"A new future begins here. The other one stays open{where}. Press {way} to go back to it.")
        self.follow_run()
        self.show()

    async def switch_future(self, session: "Session") -> None:
        """Switch to another future and pause this one."""
        await self.autosave.save_future()
        if self.session is not None:
            self.session.is_playing = False
        self.session = session
        self.follow_run()
        self.show()

    def open_run(self, source: "Source") -> None:
        """Open another run in place of this one. Errors are reported, not raised."""
        if source != self._opening:  # a second press must not begin again
            self._opening = source
            self.input_queue.is_held = True
            self.run_worker(self._open_run(source), exclusive=True, group="open")

    async def _open_run(self, source: "Source") -> None:
        notice = self.set_timer(NOTICE_AFTER_S, partial(self._show_opening_notice, source))
        try:
            await self._replace_run(source)
        finally:
            notice.stop()
            self.call_later(self.withdraw, _tells_opening)  # after the latest has appeared
            if self._opening == source:
                self._opening = None
                self.input_queue.is_held = False

    def _show_opening_notice(self, source: "Source", progress: str = "") -> None:
        """Say that a run is being opened, until it is there."""
        from app.base.storage.saves import LAST

        self.withdraw(_tells_opening)
        name = "the run" if source.name.startswith("moment:") else source.name[:40]
        name = "your last run" if source.name == LAST else name
        self.show_notice(f"Opening {name} …{progress}", lasts_s=OPENING_NOTICE_S)

    def warn_of_memory(self, text: str) -> None:
        """Warn if a text is a shared moment whose run needs very much memory."""
        from app.run.new_run import warn_of_line

        if warning := warn_of_line(text):
            self.show_notice(warning, "warning")

    async def _build_run(self, source: "Source", wait: Wait) -> "Session":
        """Return the session of a run, ready to be shown. Raises Cancelled, ChainroomError."""
        from app.run.last_run import open_source

        has_bars = not self.is_in_lesson
        progress_shown_s = time.monotonic()

        def show_progress(percent: int) -> None:
            nonlocal progress_shown_s
            wait.report(percent / 100)
            if not has_bars and time.monotonic() >= progress_shown_s + PROGRESS_EVERY_S:
                progress_shown_s = time.monotonic()
                self.call_from_thread(self._show_opening_notice, source, f" {percent} %. Press esc to cancel.")

        session = await run_beside(lambda: open_source(source, self.saves, show_progress))
        session.is_visit = source.is_visit
        for order in source.orders:
            session.submit(order)
        await self.prepare_run(session.simulation)
        wait.report(1)
        return session

    async def _replace_run(self, source: "Source") -> None:
        self.warn_of_memory(source.name)
        try:
            with self.waits.begin(WorkView("Preparing the lesson" if source.prepare else "Opening the run")) as wait:
                session = await self._build_run(source, wait)
        except Cancelled:
            self.input_queue.drop_waiting()  # they were meant for that run
            self.show_notice(f"{_name_run(source)} was not opened.")
            return
        except ChainroomError as error:
            if isinstance(error, TooMuchWork) and source.trust is not None:
                self._ask_to_go_on(source, source.trust)
            else:
                self.show_notice(f"{_name_run(source)} was not opened: {error}", "error")
            return
        except Exception as error:  # such as a protocol that fails while it starts; the open run must not end with it
            why = OUT_OF_MEMORY if isinstance(error, MemoryError) else f"This is a bug ({type(error).__name__})."
            self.show_notice(f"{_name_run(source)} was not opened. {why}", "error")
            return
        while not self.input_queue.is_held and (self.input_queue.is_at_work or isinstance(self.screen, Modal)):
            await asyncio.sleep(POLL_INTERVAL_S)  # the user has gone on in the old run, perhaps in the search
        problem = await self.autosave.save_run()
        if self.autosave.ask_to_leave(problem, lambda: self.run_worker(self._show_run(session))):
            return
        if problem:
            self.show_notice(problem, "warning")
        await self._show_run(session)

    def _ask_to_go_on(self, source: "Source", trust: Callable[[], None]) -> None:
        from app.course.catalogue import SLOW_LESSON
        from app.terminal.shell.forms import Dialog, Form

        def answer(is_wanted: object) -> None:
            if is_wanted:
                trust()
                self.open_run(source)

        self.input_queue.drop_waiting()  # keys that were pressed meanwhile must not answer
        form = Form(title="Go on?", lead=SLOW_LESSON, fields=(), button="Go on", act=lambda _: True)
        self.push_screen(Dialog(form), answer)

    async def _show_run(self, session: "Session") -> None:
        """Switch to another run. The current one has been saved, if possible."""
        from app.run.last_run import is_own

        await self.autosave.end_journal()
        if is_own(self.run_shown) and (session.is_visit or not (is_own(session) or session.is_lesson)):
            session.is_visit = True
            self.show_notice(f"Press {name_key('run.own')} to return to your own network.")
        elif session.is_lesson and self.run_shown.simulation.log:
            way = f"Press {name_key('run.open')} to open the last one again."
            self.show_notice(f"This lesson has a network and coins of its own. {way}")
        self.session = session
        self.futures = [session]
        calm_collector(self)
        self.follow_run()
        self.action_go("network")
        self.home.begin()
        self.arrange_lesson()

    async def prepare_run(self, simulation: "Simulation") -> None:
        """Index a long run in the background."""
        from app.run.index import get_index

        await run_beside(get_index, simulation.world)
