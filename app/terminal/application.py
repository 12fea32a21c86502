"""The interactive program, put together from its members: its start, the run that it follows, and its end.

The first paint needs no engine: a skeleton is drawn, then the engine is imported and the run built in the background.
The clock, the switcher and the autosave need the engine, so they are made on first use, when there is a run.
"""

import asyncio
import os
import time
from collections.abc import Callable
from contextlib import suppress
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, Final

from rich.text import Text
from textual import events
from textual.worker import WorkerCancelled

from app.base.background import IS_POSSIBLE, run_beside
from app.base.commands import EVERYWHERE
from app.base.keyboards import is_modifier
from app.base.models import CaptionView, WorkView
from app.base.storage.errors import StorageError
from app.terminal.delivery import Delivery
from app.terminal.entry import show_entry
from app.terminal.first_run import FirstRun
from app.terminal.navigation import NavigableProgram
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.copying import handle_copy_key
from app.terminal.shell.garbage_collection import calm_collector
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.program import find_page
from app.terminal.shell.run_screen import RunScreen
from app.terminal.shell.signals import follow_signals
from app.terminal.shell.small_window import SmallWindow
from app.terminal.shell.themes import DEFAULT_THEME
from app.terminal.widgets.phase import Phase
from app.terminal.widgets.prose import PROSE_CELLS
from app.terminal.widgets.top_line import remove_top_line, show_top_line
from app.terminal.widgets.workers import start_worker

if TYPE_CHECKING:
    from app.base.storage.accounts import WalletAccount
    from app.base.storage.saves import SaveDocument, Saves
    from app.run.saves.starting import Source
    from app.run.session import Session
    from app.run.tag import SaveLink
    from app.terminal.autosave import Autosave
    from app.terminal.clock import Clock
    from app.terminal.course.attempt import Attempt
    from app.terminal.switcher import Switcher
    from app.terminal.timeline.guide import TourGuide
    from app.terminal.timeline.slides import SlideShow
    from chain.scenario import Scenario

PROJECTOR: Final = "projector"
"""The theme of presenter mode."""
NOTE_EVERY_S: Final = 2.0
"""Interval between journal lines, which is the most that a crash can lose."""
PROJECT_EVERY_S: Final = 0.25
"""Interval between looks whether a second screen has something new to show."""
REST_AFTER_S: Final = 0.3
"""Delay after the first view before the others are mounted. Keys wait for them."""
PREPARE_AFTER_S: Final = 1.5
"""Delay after startup, and after the latest key, before the explorer's pages are mounted in the background."""


class ChainroomApp(NavigableProgram):
    """The interface. ``scenario`` is a scenario, the name of a shipped one, or None for the default."""

    TITLE = "chainroom"
    BINDINGS = get_bindings(EVERYWHERE)
    ENABLE_COMMAND_PALETTE = False  # the menu does its work
    CSS = """
    ToastRack { layer: default; max-height: 6; margin: 0 0 1 0; scrollbar-size-vertical: 0; }
    RunScreen > ToastRack { dock: none; margin: 0; }
    LessonScreen > ToastRack { layer: _toastrack; dock: bottom; }
    Toast { width: 1fr; max-width: 100%; margin: 0; padding: 0 1; background: $panel; }
    .-touched.-taught Dialog.-tall { align: center top; }
    .-touched.-taught Dialog.-tall Form { max-height: 65%; }
    .-touched .-tall TabBar, .-touched .-tall KeyHints { height: 2; }
    Input > .input--selection { background: $accent; color: auto; }
    Input > .input--placeholder { color: $muted; text-style: italic; }
    """  # notices get rows of their own, so they cover nothing
    CSS += f".-wide .prose {{ max-width: {PROSE_CELLS}; }}"

    def __init__(
        self,
        # In quotes, so that ``inspect.signature`` works for this public class although these types aren't imported.
        scenario: "Scenario | str | None" = None,  # noqa: UP037
        seed: int | None = None,
        document: "SaveDocument | None" = None,  # noqa: UP037
        saves: "Callable[[], Saves] | None" = None,  # noqa: UP037
        ascii_glyphs: bool = False,
    ) -> None:
        super().__init__(saves, ascii_glyphs)
        self._own_theme = DEFAULT_THEME
        """Theme to restore after presenter mode."""
        self._first_run = FirstRun(self, scenario, seed, document)
        self.delivery = Delivery(self, self._draw_bars)
        self.first_page: tuple[Any, ...] = ()
        """The arguments of ``action_page`` for a dialog that opens above the first run."""
        self.origin: SaveLink | None = None
        """Where the document of the first run was read from."""
        self.keeps_chain_id = False
        """Whether the user has set the first run's chain ID, so that none is derived from the seed."""
        self.starts_presenting = False
        """Whether the first run opens as a slide show."""
        self.tour: TourGuide | None = None
        """None unless the tour has been on since the program started."""
        self._is_projected = False
        """Whether ``chainroom watch`` is attached."""
        self._has_top_line = False
        self._small_window = SmallWindow(self)
        self.input_queue.intercept = self._intercept

    @cached_property
    def autosave(self) -> Autosave:
        """What keeps the run on disk."""
        from app.terminal.autosave import Autosave

        return Autosave(self)

    @cached_property
    def clock(self) -> Clock:
        """What moves the run."""
        from app.terminal.clock import Clock

        return Clock(self, self.delivery, self.autosave)

    @cached_property
    def switcher(self) -> Switcher:
        """What exchanges the run for another."""
        from app.terminal.switcher import Switcher

        return Switcher(self, self.home, self.clock, self.autosave)

    @cached_property
    def slide_show(self) -> SlideShow:
        """What steps through the run's captions."""
        from app.terminal.timeline.slides import SlideShow

        return SlideShow(self)

    # Starting and ending ----------------------------------------------------------------------------------------------

    async def on_event(self, event: events.Event) -> None:
        """Hand the user's input to the delivery. It also resets the timer that locks the wallet."""
        if not isinstance(event, events.InputEvent | events.Paste) or event.is_forwarded:
            await super().on_event(event)
            return
        if isinstance(event, events.Key) and is_modifier(event.key):
            return
        if self.session is not None and isinstance(event, events.Key | events.MouseDown | events.Paste):
            self.wallets.touch()
        if not (isinstance(event, events.Key) and self._first_run.take_key(event.key)):
            self.delivery.send_input(event)

    def on_load(self) -> None:
        """Choose the theme before any style is computed."""
        self.restore_appearance()
        if self.starts_presenting:
            self.set_presenting(True)

    def on_mount(self) -> None:
        """Paint first, then start."""
        self.app_resume_signal.subscribe(self, lambda _: self.refresh(layout=True))
        if IS_POSSIBLE and not (self._first_run.is_default or self.is_headless):
            self.delay_update(0.1)  # the engine has been imported, so a small network needs no skeleton before it
        self.call_after_refresh(lambda: start_worker(self, self._start))

    async def _start(self) -> None:
        follow_signals(self, self._leave)
        session = await run_beside(self._build_session)
        from app.run.blocks.index import get_index
        from app.run.saves.journal import find_journal

        await run_beside(get_index, session.simulation.world)
        self.session = session
        self.futures = [session]
        self.follow_run()
        await self.home.mount_views("network", session.first_view, *(["contracts"] if session.has_story else []))
        self.home.begin()
        self.arrange_lesson()
        start_worker(self, partial(show_entry, self, self.home))
        if self.first_page:
            self.action_page(*self.first_page)
        else:
            self._offer_first_run()
        with suppress(StorageError):  # before this program has a journal, too
            if session.due_us is None and find_journal(self.saves.directory):  # it doesn't follow another program
                self.show_notice(
                    "chainroom is already open in another window. Each window has its own run, and both are saved."
                )
        self.start_clock()
        await asyncio.sleep(REST_AFTER_S)
        await self.home.mount_views()
        self.read_themes()
        self.life_cycle.is_starting = False
        self.set_timer(PREPARE_AFTER_S, self._prepare_pages)

    def _build_session(self) -> Session:
        """Build the first run, in a thread."""
        session = self._first_run.build(self.home, self.origin, keeps_chain_id=self.keeps_chain_id)
        if self.starts_presenting:
            from app.timeline.slides import begin_slides

            begin_slides(session)
        return session

    def start_clock(self) -> None:
        """Start the clock and the journal."""
        calm_collector(self)
        self.clock.start()
        self.set_interval(NOTE_EVERY_S, lambda: start_worker(self, self.write_journal))
        self.set_timer(NOTE_EVERY_S, lambda: start_worker(self, self._keep_storing_accounts))
        self.set_interval(PROJECT_EVERY_S, self._project)
        self.screen_change_signal.subscribe(self, lambda _: self._show_top_line())

    async def write_journal(self) -> None:
        """Append the run's latest changes to its journal, and look whether a second screen reads them."""
        self._is_projected = self.autosave.keep_spectators()
        self._renew_projection()
        await self.delivery.write(self.autosave.write_changes)

    async def _keep_storing_accounts(self) -> None:
        """Try as often as the journal does, but never twice at once: another window's lock can hold it up."""
        if await self._store_accounts():
            self.show()
        self.set_timer(NOTE_EVERY_S, lambda: start_worker(self, self._keep_storing_accounts))

    async def _store_accounts(self) -> bool:
        """Try again to store throwaway accounts that are only in memory. Return whether that has stored them."""
        throwaways = self.wallets.throwaways
        return throwaways.unstored is not None and await run_beside(throwaways.synchronize)

    def _project(self) -> None:
        """Pass another page or account on to the second screen at once."""
        if self._renew_projection():
            start_worker(self, self.write_journal)
        self._show_top_line()

    def _renew_projection(self) -> bool:
        """Note what the second screen is to show, and return whether that has changed."""
        if self.life_cycle.phase is not Phase.READY:
            return False
        projection = None
        if self._is_projected:
            from app.terminal.timeline.locations import is_stage_ready
            from app.terminal.timeline.projector import build_projection

            if not is_stage_ready(self):
                return False
            projection = build_projection(self)
        is_new = projection != self.autosave.projection
        self.autosave.projection = projection
        return is_new

    def on_resize(self, event: events.Resize) -> None:
        """Report a window that is small from the start, or has become so."""
        self._small_window.follow_size(event.size)

    def _show_top_line(self) -> None:
        """Say that the run can't be saved, or else what a second screen shows."""
        if not self.is_running or self.life_cycle.phase is not Phase.READY:
            return
        unsaved = "" if self.session is None else self.autosave.problem
        if unsaved:
            show_top_line(self, unsaved, is_warning=True)
        elif self._is_projected:
            from app.terminal.timeline.locations import is_stage_ready
            from app.terminal.timeline.projector import FOLLOWS, describe_projector

            if is_stage_ready(self):
                text = describe_projector(self)
                show_top_line(self, text, is_warning=text is not FOLLOWS)
        elif self._has_top_line:
            remove_top_line(self)
        self._has_top_line = bool(unsaved) or self._is_projected

    def _prepare_pages(self, step: int = 0) -> None:
        """Prepare the pages that are slow to open, one step in each pause of the user."""
        if time.perf_counter() - self.delivery.input_s < PREPARE_AFTER_S:
            self.set_timer(PREPARE_AFTER_S, partial(self._prepare_pages, step))
            return
        from app.terminal.kept_pages import IMPORTED_EARLY, prepare_pages

        if step:
            find_page(IMPORTED_EARLY[step - 1])
        else:
            prepare_pages(self)
        if step < len(IMPORTED_EARLY):
            self.set_timer(REST_AFTER_S, partial(self._prepare_pages, step + 1))

    def _offer_first_run(self) -> None:
        """Go on with the tour, or welcome new users, unless they opened a specific run or continue their last one."""
        if not self._first_run.is_default:
            return
        if self.settings["tour"] == "on":
            self.action_tour("follow_run")
        if self.settings["tour"] != "new" or self._first_run.is_continued or self.keystore.exists():
            return
        from app.terminal.course.welcome import FirstRunScreen

        self.push_screen(FirstRunScreen())

    def _leave(self, number: int) -> None:
        """Quit on a signal, with the exit code that shells expect."""
        self.waits.is_silent = True  # the window may be closed, and Textual would wait until it can write to it
        start_worker(self, partial(self._quit, 128 + number), exclusive=True, group="quit")

    async def action_quit(self) -> None:
        """Save the run and quit. The first time, offer to keep a throwaway account that can't be stored."""
        if self.session is not None and not self.wallets.throwaways.synchronize():
            from app.terminal.wallet_dialogs.manage import PartingDialog, part_with_throwaway

            async def ask() -> None:
                if await part_with_throwaway(self, onward="Quit"):
                    await self._quit(0)

            if not isinstance(self.screen, PartingDialog):
                self.start(ask)
                return
        if self.session is not None and self.autosave.is_slow:  # an action would hold up the messages that draw it
            start_worker(self, partial(self._quit, 0), group="quit")
        else:
            await self._quit(0)

    async def _quit(self, return_code: int) -> None:
        """Quit. If the run can't be saved, ask first, or print the error after a signal."""
        problem = ""
        notices: list[str] = []
        has_run = self.session is not None and self.clock.is_started

        async def leave() -> None:
            from multiprocessing import active_children

            if has_run:
                await self.autosave.end_journal()
            if return_code > 128 and not (self.is_headless or os.isatty(0)):
                os._exit(return_code)  # the window is closed, and Textual would wait until it can write to it
            message = "\n".join(filter(None, [*self.waits.describe_abandoned(), *notices, problem]))
            exit_code = 1 if problem else return_code
            self.exit(return_code=exit_code, message=Text(message) if message else None)
            for child in active_children():  # experiments, whose next result Python would wait for
                child.terminate()

        with self.life_cycle.closing():
            if has_run:
                on_notice = self.saves.on_notice
                self.saves.on_notice = notices.append  # the screen is about to close
                await self._store_accounts()
                await self._stop_serving()
                problem = await self.autosave.save_run()
                self.saves.on_notice = on_notice
            may_ask = has_run and not return_code
            if not (may_ask and self.autosave.ask_to_leave(problem, lambda: start_worker(self, leave))):
                await leave()

    async def _stop_serving(self) -> None:
        """Let a class's server save its run and end its journal, which it couldn't once the program ends."""
        for worker in self.workers.cancel_group(self, "serve"):
            with suppress(WorkerCancelled):
                await worker.wait()

    async def on_unmount(self) -> None:
        """Keep the last changes after a crash, and let a second screen go."""
        if self._is_projected:
            self.autosave.lectern.leave()
        if self.return_code == 1 and self.session is not None:
            await self.autosave.rescue()

    # The run ----------------------------------------------------------------------------------------------------------

    def show(self) -> None:
        """Update the top screen, or the one below a dialog. Changes neither the run nor files; see ``follow_run``."""
        self.show_count += 1
        self.delivery.draw(has_bars=True)
        self._show_top_line()

    def show_hints(self) -> None:
        """Update only the key line."""
        self.delivery.draw_hints()

    def _draw_bars(self, screen: RunScreen, session: Session) -> None:
        from app.timeline.timeline import build_bars

        lesson = reminder = None
        if session.is_lesson or session.asked:
            from app.terminal.course.column import build_column, build_reminder

            lesson = build_column(self)
            reminder = build_reminder(session)
        bars = build_bars(
            session,
            self.futures,
            is_presenting=self.is_presenting,
            is_taught=lesson is not None,
            name_way=partial(describe_way, self),
        )
        bars = bars._replace(caption=self.fit_caption(bars.caption))
        screen.show_invitation(None if self.tour is None else self.tour.build_invitation())
        screen.show_bars(bars, lesson, reminder)

    def fit_caption(self, caption: CaptionView) -> CaptionView:
        """Return the caption for those who see this screen. Its aside is a note, or says what to press."""
        return caption._replace(aside="") if self.is_for_audience else caption

    @property
    def is_paying_for_tour(self) -> bool:
        return self.tour is not None and self.tour.awaits_payment

    def follow_run(self) -> None:
        """Process new events: node names, attacks on contracts, steps of a lesson.

        The explorer's index is updated every frame, because indexing a long run at once takes seconds.
        """
        if self.session is None:
            return
        from app.run.blocks.index import get_index

        get_index(self.session.simulation.world)
        self.switcher.number_run()
        if self.session.has_applications:
            from app.views.contracts.exploits import bookmark_attacks

            bookmark_attacks(self.session)
        if self.session.is_lesson:
            from app.terminal.course.attempt import follow_lesson

            follow_lesson(self)
        elif self.world.setup.events and not self.is_following:
            from app.terminal.shell.skipped_notices import announce_skipped

            announce_skipped(self)
        if self.tour is not None:
            self.tour.follow_run()

    def find_work(self) -> WorkView | None:
        """Return the work of a thread, or else the way to a moment that is still being computed."""
        work = super().find_work()
        if work is not None or self.session is None or self.session.awaited_us is None:
            return work
        return self.switcher.describe_computing(self.session.awaited_us)

    def open_run(self, source: Source) -> None:
        """Open another run in place of this one."""
        self.switcher.open_run(source)

    async def branch(self) -> None:
        """Start another future from the cursor."""
        if self.session is not None:
            await self.switcher.branch()

    async def branch_before(self, kept: int, label: str) -> bool:
        """Start another future that has only so many of the commands. Return whether it has begun."""
        return await self.switcher.branch_before(kept, label)

    def list_unsaved(self) -> list[Session]:
        """Return the open runs, besides the one on screen, that may have no save."""
        return [*self.autosave.unsaved, *filter(None, [self.class_run])]

    async def switch_future(self, session: Session) -> None:
        """Switch to another future and pause this one."""
        await self.switcher.switch_future(session)

    def action_slide(self, direction: int) -> None:
        """Play to the next caption, or with -1 go to the previous one."""
        if self.session is not None:
            self.slide_show.step(direction)

    def follow_captions(self, *, is_asked: bool = False) -> None:
        """Go to the screen of the caption at the cursor. Unless the user has asked for it, they may stay elsewhere."""
        if self.run_shown.bookmarks:
            self.slide_show.follow_run(is_asked=is_asked)
        if is_asked:  # a second screen follows at once
            start_worker(self, self.write_journal)

    # Lessons and the tour ---------------------------------------------------------------------------------------------

    @property
    def lesson_account(self) -> WalletAccount | None:
        """The learner's account while they play a lesson on figures. It is in no wallet file."""
        attempt = self.find_attempt()
        return None if attempt is None else attempt.find_account()

    @property
    def is_in_exam(self) -> bool:
        """Whether the run is a task of an exam."""
        attempt = self.find_attempt()
        return attempt is not None and attempt.lesson.is_task

    @property
    def is_lesson_complete(self) -> bool:
        """Whether the run is a lesson that the learner has finished."""
        attempt = self.find_attempt()
        return attempt is not None and attempt.is_complete

    def find_attempt(self) -> Attempt | None:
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
        """Offer a key to copying, the tour, a slide show and a lesson first. Return whether it is used up."""
        if handle_copy_key(self, key):
            return True
        if self.session is not None and self.session.bookmarks:
            from app.terminal.timeline.arrival import note_arrival

            note_arrival(self)
        if key == "escape" and self.session is not None and self.switcher.can_stop_computing():
            self.switcher.stop_computing()
            return True
        if self.tour is not None and self.tour.handle_key(key):
            return True
        if self.session is not None and self.session.bookmarks and self.slide_show.handle_key(key):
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
        elif self.is_in_lesson or (attempt is not None and (attempt.is_on_figures or attempt.has_screen)):
            from app.terminal.course.whole_screen import arrange

            arrange(self, attempt)

    def action_tour(self, what: str) -> None:
        """Call ``begin``, ``restart``, ``follow_run``, ``take`` or ``leave`` of the tour's guide."""
        from app.terminal.timeline.guide import TourGuide

        if self.tour is None:
            self.tour = TourGuide(self)
        getattr(self.tour, what)()

    # Presenter mode ---------------------------------------------------------------------------------------------------

    def action_presenter(self) -> None:
        """Toggle presenter mode."""
        self.set_presenting(not self.is_presenting)
        self.show()

    def set_presenting(self, is_presenting: bool) -> None:
        """Switch presenter mode and its theme on or off."""
        if is_presenting == self.is_presenting:
            return
        self.is_presenting = is_presenting
        self._own_theme = self.theme if is_presenting else self._own_theme
        self.apply_theme(PROJECTOR if is_presenting else self._own_theme, is_kept=False)
        self.clear_notifications()
        self.set_class(is_presenting, "-presenting")
