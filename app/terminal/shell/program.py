"""The interface between screens and the program. Screens import this, never the application.

This base class has the user's files, colours and messages. The rest is abstract, and ``app/terminal/application.py``
puts it together. Messages are always plain text.
"""

import asyncio
import importlib
import re
from abc import abstractmethod
from collections.abc import Awaitable, Callable, Sequence
from functools import cached_property, partial
from inspect import iscoroutinefunction
from math import inf
from typing import TYPE_CHECKING, Any, Final, Literal

from textual import events
from textual.app import App
from textual.driver import Driver
from textual.filter import LineFilter
from textual.geometry import Offset
from textual.notifications import Notification, Notify
from textual.screen import Screen
from textual.widgets import Static

from app.base.background import IS_POSSIBLE
from app.base.crash_report import describe_crash
from app.base.entities import Entity
from app.base.models import Explanation, WorkView
from app.base.storage.paths import get_saves, get_settings_file, get_shipped_saves, get_shipped_themes, get_themes
from app.base.text import clean
from app.terminal.shell.accessibility import find_cursor, is_field
from app.terminal.shell.aim import Aim
from app.terminal.shell.ascii_filter import ASCII_FILTER
from app.terminal.shell.clipboard_access import Clipboards
from app.terminal.shell.input_queue import InputQueue
from app.terminal.shell.life_cycle import LifeCycle
from app.terminal.shell.output import Changes
from app.terminal.shell.presses import PressGuard
from app.terminal.shell.themes import DEFAULT_THEME, get_variable_defaults, install_themes
from app.terminal.shell.waiting import Waits
from app.terminal.shell.window_focus import WindowFocus
from app.terminal.widgets.internals import (
    BaseApp,
    ChopsUpdate,
    allow_unresolved_annotations,
    disable_markup,
    get_key_name,
    keep_numbers_on_one_line,
    list_notifications,
    remove_notification,
)
from app.terminal.widgets.keys import link_keys
from app.terminal.widgets.workers import start_worker
from chain.errors import ChainroomError, InvalidReplay, RuleBroken, describe_error
from chain.units import Address

if TYPE_CHECKING:
    from app.base.storage.saves import Saves
    from app.base.storage.settings import Settings
    from app.run.saves.starting import Source
    from app.run.session import Session
    from app.timeline.left_recording import LeftRecording
    from chain.ledger.parameters import LedgerParameters
    from chain.simulation.commands import Command
    from chain.simulation.world import World

Severity = Literal["information", "warning", "error"]
_MANUAL_FILE: Final = re.compile(r"docs/([\w/-]+)\.md")


def find_page(where: str) -> Callable[..., Any]:
    """Resolve a command's target, such as ``views.network.consensus:ConsensusPage``."""
    module, _, name = where.partition(":")
    target: Callable[..., Any] = getattr(importlib.import_module(f"app.terminal.{module}"), name)
    return target


def _name_manual(why: Explanation) -> tuple[Explanation, str]:
    """Return an explanation that says "the manual" where it names one of its files, and that page."""
    found = _MANUAL_FILE.search(" ".join((why.text, *(value for _, value in why.numbers))))
    if found is None:
        return why, ""
    numbers = tuple((name, _MANUAL_FILE.sub("the manual", value)) for name, value in why.numbers)
    return why._replace(text=_MANUAL_FILE.sub("the manual", why.text), numbers=numbers), found[1]


class Program(BaseApp):
    """Base class of the application. ``saves`` opens the saved runs on first use."""

    is_following = False
    """Whether the run belongs to another program, of which this one shows a copy."""
    is_for_audience = False
    """Whether those who see the screen have no keyboard, as with a projector or an exported picture.

    Such a program has none of the user's wallets, labels or contacts (``WalletProgram.keystore``).
    """

    def __init__(self, saves: Callable[[], Saves] | None = None, ascii_glyphs: bool = False) -> None:
        allow_unresolved_annotations()
        disable_markup()
        keep_numbers_on_one_line()
        super().__init__()
        self._open_saves = saves
        self.ascii_glyphs = ascii_glyphs
        self.is_presenting = False
        """Whether secrets are masked and captions shown."""
        self.own_node = 0
        self.session: Session | None = None
        """None until the run has been built, after the first paint."""
        self.futures: list[Session] = []
        """The current run and those it was branched from."""
        self.left_recording: LeftRecording | None = None
        """The recording from which the user last branched, until it is presented again."""
        self.class_run: Session | None = None
        """The run of the class that this program serves. It stays open during a visit."""
        self.last_refusal: Explanation | None = None
        """Explained by ``?`` if nothing is selected."""
        self.aim: Aim | None = None
        """What the open menu is about."""
        self.waits = Waits(self, self.show)
        self.life_cycle = LifeCycle(self, self.waits, lambda: self.session)
        self.press_guard = PressGuard(self)
        self.window_focus = WindowFocus()
        self.clipboards = Clipboards(self, self.window_focus, self.press_guard)
        self.input_queue = InputQueue(
            self, self.life_cycle, self.press_guard, self.window_focus, self.clipboards, open_menu=self.action_menu
        )
        self.entry = ""
        """What the opened link names (app/terminal/entry.py), until it is shown."""
        self.pressed_s = 0.0
        """Unix time of the latest key or click."""
        self.show_count = 0
        """How often ``show`` was called, which tells a change from a mere frame of the clock."""
        self.copied_s = -inf
        """When a copy was last made that may have failed, on the clock of Textual's events."""
        self._bad_themes: set[str] = set()
        """Problems of theme files, of which each is reported once."""
        self._cells: dict[int, list[Any]] = {}
        """What the terminal shows, by row."""

    def get_driver_class(self) -> type[Driver]:
        """Replace Textual's driver for Linux and macOS. Windows and a browser tab can't import it."""
        chosen = super().get_driver_class()
        if chosen.__name__ != "LinuxDriver":
            return chosen
        from app.terminal.shell.unix_driver import UnixDriver

        return UnixDriver

    # Keys -------------------------------------------------------------------------------------------------------------

    @abstractmethod
    def action_menu(self, pointer: Offset | None = None) -> None:
        """Open the menu, near a click if there was one."""

    def get_aim(self, stage: object) -> Aim | None:
        """Return what the menu is about if it was opened on a page or a view, and in the run on screen."""
        aim = self.aim
        return aim if aim is not None and aim.stage is stage and aim.world is self.world else None

    def release_aim(self, aim: Aim | None) -> None:
        """Let the selection follow the run again, unless another menu has been opened since."""
        if aim is not None and aim is self.aim:
            self.aim = None
            for lines in aim.lists:
                lines.unpin()

    def choose_entry(self, title: str) -> None:
        """Do what an entry of the menu does."""

    @property
    def own_addresses(self) -> tuple[Address, ...]:
        """The accounts whose keys the user has, or the one that a lesson or a caption lends them."""
        return ()

    @property
    def shows_author(self) -> bool:
        """Whether ``own_addresses`` has the account of the captions' author."""
        return False

    @property
    def cursor_position(self) -> Offset:
        """Position of the terminal's cursor: in the focused field, otherwise on the selection."""
        if not self.screen_stack:
            return self._cursor
        focused = getattr(self.screen, "moved_in", None) or self.focused
        return self._cursor if focused is None else find_cursor(focused)

    @cursor_position.setter
    def cursor_position(self, position: Offset) -> None:
        self._cursor = position

    def on_app_focus(self, report: events.AppFocus | events.AppBlur) -> None:
        """Note that the window has got or lost the focus."""
        self.window_focus.note(report)

    on_app_blur = on_app_focus

    def copy_to_clipboard(self, text: str) -> None:
        """Copy without a message, as fields do."""
        self.clipboards.copy(text)

    def simulate_key(self, key: str) -> None:
        """Process a key as an effect of the current one, before those that are still queued."""
        press = events.Key(get_key_name(key) if len(key) == 1 else key, None)
        press.set_sender(self)  # a message never bubbles past its sender, and bindings are checked here
        self.call_later(App.on_event, self, press)

    def action_press(self, key: str) -> None:
        """Press a key that a text names, also if the cursor is in a field, which would take it as text.

        A digit is a view's key, but a dialog hides the views: there it is what the text wants typed.
        """
        if key.startswith("“"):  # an entry of the menu
            self.choose_entry(key.strip("“”"))
            return
        is_text = self.screen.is_modal and key.isdigit()
        if is_field(self.focused) and not is_text:
            self.screen.set_focus(None)
        self.simulate_key(key)

    # The run ----------------------------------------------------------------------------------------------------------

    @abstractmethod
    def show(self) -> None:
        """Update the top screen."""

    @abstractmethod
    def show_hints(self) -> None:
        """Update only the key line."""

    @abstractmethod
    def follow_run(self) -> None:
        """Process the run's new events."""

    async def write_journal(self) -> None:
        """Append the run's latest changes to its journal."""

    def follow_captions(self, *, is_asked: bool = False) -> None:
        """Go to the screen of the caption at the cursor. Unless the user has asked for it, they may stay elsewhere."""

    def set_presenting(self, is_presenting: bool) -> None:
        """Switch presenter mode on or off."""

    def find_work(self) -> WorkView | None:
        """Return the work for which the user is waiting, if any."""
        wait = self.waits.shown
        if wait is None:
            return None
        return wait.view if self.waits.takes_escape else wait.view._replace(escape="")

    def arrange_lesson(self) -> None:
        """Open or close the screen that a lesson with figures has to itself."""

    def describe_lesson(self) -> object:
        """Return what a second screen needs to show that screen, too; None if it isn't open."""
        return None

    def is_enter_for_lesson(self) -> bool:
        """Return whether enter presses the button of a lesson's column."""
        return False

    @property
    def is_in_exam(self) -> bool:
        """Whether the run is a task of an exam."""
        return False

    @property
    def is_lesson_complete(self) -> bool:
        """Whether the run is a lesson that the learner has finished."""
        return False

    @property
    def is_in_lesson(self) -> bool:
        """Whether a lesson's own screen is open."""
        return any(screen.has_class("-lesson") for screen in self.screen_stack)

    @property
    def is_visiting(self) -> bool:
        """Whether the run on screen is a visit, from which there is a way back to the user's own."""
        return self.session is not None and self.session.tag.is_visit and not self.is_following

    def is_closed_to_class(self, session: Session) -> bool:
        """Return whether this program serves a class that must not move into a run, because another class is in it."""
        if self.class_run is None or self.class_run in (session, session.parent):
            return False
        from app.run.saves.saved_classes import has_other_class

        return has_other_class(self.saves, session, self.class_run)

    @property
    def run_shown(self) -> Session:
        """The run on screen. It exists from the first paint on."""
        assert self.session is not None
        return self.session

    @property
    def world(self) -> World:
        """The tables of the run on screen, which must exist."""
        return self.run_shown.simulation.world

    @property
    def ledger(self) -> LedgerParameters:
        """Its ledger parameters."""
        return self.world.setup.ledger

    def call_from_thread(self, callback: Callable[..., Any], *args: Any, **kwargs: Any) -> Any:
        """Call a function on the interface's thread. Without threads, call it directly."""
        if IS_POSSIBLE:
            return super().call_from_thread(callback, *args, **kwargs)
        return callback(*args, **kwargs)

    def get_gap(self) -> str:
        """Return what follows each line of a list: an empty line for fingers."""
        return "\n " if self.has_class("-touched") else ""

    def list_mining_accounts(self) -> set[Address]:
        """Return the user's accounts that a miner has been told to pay in this run."""
        paid = {payee.address for payee in self.world.tables.payees}
        return paid and paid.intersection(self.own_addresses)  # without any, the wallet needn't be loaded

    def suggests(self, command_id: str) -> bool:
        """Return whether the key line may name a command. The others still work, and the menu has them."""
        return True

    def offers(self, command_id: str | None) -> bool:
        """Return whether to show a command. Fingers need no letters; not all protocols let a node propose a block."""
        if command_id == "go.jump":
            return not self.has_class("-touched")
        if command_id == "run.adopt":
            return self.is_visiting and not self.run_shown.is_lesson
        if self.session is None or command_id != "do.mine":
            return True
        return self.session.simulation.world.consensus.rules.proposes_on_demand

    def find_obstacle(self, screen: Screen[Any], command_id: str, item: Entity | None) -> str:
        """Return why a command can't be done now, on a screen and with an item; empty if it can."""
        return ""

    def submit(self, command: Command) -> bool:
        """Apply a command now. Return whether it was accepted."""
        session = self.session
        return session is not None and self.attempt(lambda: session.submit(command))

    def attempt(self, act: Callable[[], object]) -> bool:
        """Run an action and report its error, if any. Return whether it succeeded. ``?`` explains a refusal."""
        try:
            act()
        except ChainroomError as error:
            self.report(error)
            return False
        self.last_refusal = None
        self.show()
        return True

    def guard(self, act: Callable[[Session], object]) -> None:
        """Run an action on the session. A replay that diverges from its recording stops with an error."""
        if self.session is None:
            return
        try:
            act(self.session)
        except InvalidReplay as error:
            self.session.is_playing = False
            self.session.replay = None
            self.show_notice(f"The replay has stopped: {error}", "error")

    @abstractmethod
    async def branch(self) -> None:
        """Continue from the moment under the cursor."""

    @abstractmethod
    async def branch_before(self, kept: int, label: str) -> bool:
        """Start another future that has only so many of the commands. Return whether it has begun."""

    @abstractmethod
    def list_unsaved(self) -> list[Session]:
        """Return the open runs, besides the one on screen, that may have no save."""

    @abstractmethod
    async def switch_future(self, session: Session) -> None:
        """Switch to another future and pause this one."""

    @abstractmethod
    def open_run(self, source: Source) -> None:
        """Leave this run and open another."""

    # Pages ------------------------------------------------------------------------------------------------------------

    def action_page(self, where: str, *given: object) -> None:
        """Open a screen, or call a function that opens a dialog."""
        target = find_page(where)
        if self.session is None or (isinstance(target, type) and isinstance(self.screen, target)):
            return
        if isinstance(target, type):
            self.push_screen(target())
        else:
            self.start(target, self, *given)

    def action_glossary(self, term: str) -> None:
        """Open the glossary at a term."""
        self.push_screen(find_page("course.glossary:GlossaryScreen")(term))

    def action_jump(self) -> None:
        """Start jump mode."""
        from app.terminal.shell.jump import JumpScreen

        self.push_screen(JumpScreen(self.screen), lambda jump: jump and jump())

    def start(self, ask: Callable[..., Any], *given: Any) -> None:
        """Call a function that opens dialogs, and report its errors.

        A coroutine cancels the previous one.
        """
        if iscoroutinefunction(ask):
            start_worker(self, partial(self._wait_for, partial(ask, *given)), exclusive=True, group="ask")
        else:
            self.attempt(lambda: ask(*given))

    async def _wait_for(self, flow: Callable[[], Awaitable[object]]) -> None:
        try:
            await flow()
        except ChainroomError as error:
            self.report(error)
        self.show()

    async def push_screen_wait(self, screen: Any, *, mode: str | None = None) -> Any:
        """Open a screen and return its result. Closes the screen if the caller is cancelled."""
        try:
            return await super().push_screen_wait(screen, mode=mode)
        except asyncio.CancelledError:
            if screen.is_current:
                screen.dismiss()
            raise

    @abstractmethod
    def open_entity(self, entity: Entity) -> None:
        """Open an entity's page."""

    @abstractmethod
    def explain_entity(self, entity: Entity | None) -> Explanation | None:
        """Return an entity's explanation."""

    @abstractmethod
    def copy_entity(self, entity: Entity | None) -> None:
        """Copy an entity's name or hash."""

    @abstractmethod
    def get_view_name(self) -> str:
        """Return the name of the visible numbered view; empty before there is one."""

    @abstractmethod
    def action_go(self, name: str) -> None:
        """Show a numbered view."""

    def show_why(self, why: Explanation) -> None:
        """Show an explanation over the screen."""
        from app.terminal.shell.rules import describe_rule
        from app.terminal.widgets.explanation import ExplanationModal

        source = describe_rule(why.rule, self.world.consensus.name) if why.rule else ""
        named, page = _name_manual(why)
        keys = () if self.screen.is_modal else self.screen.active_bindings.keys()
        self.push_screen(ExplanationModal(named, source=source, page=page, keys_below=keys))

    def action_manual(self, page: str) -> None:
        """Open a page of the manual, such as ``protocols/raft``."""
        self.start(find_page("views.manual.manual:open_manual"), self, page)

    @abstractmethod
    async def run_command(self, command_id: str) -> None:
        """Run a command of the registry in its scope."""

    # The user's files. Storage is imported on first use, so that it doesn't delay the first paint.

    @cached_property
    def settings(self) -> Settings:
        """The user's preferences."""
        from app.base.storage.settings import Settings

        return Settings(get_settings_file(), self.show_notice)

    @cached_property
    def saves(self) -> Saves:
        """The saved runs. Whoever has opened them, their notices go to the screen."""
        from app.base.storage.saves import Saves

        saves = self._open_saves() if self._open_saves else Saves(get_saves(), get_shipped_saves())
        saves.on_notice = partial(self.show_notice, severity="warning")
        return saves

    # Looks ------------------------------------------------------------------------------------------------------------

    def restore_appearance(self) -> None:
        """Apply the saved theme and glyphs."""
        name = DEFAULT_THEME
        if get_settings_file().exists():  # skipping the settings speeds up the first paint
            name = str(self.settings["theme"])
            self.ascii_glyphs = self.ascii_glyphs or bool(self.settings["ascii"])
        self.read_themes(name)
        self.apply_theme(name, is_kept=False)

    def read_themes(self, name: str = "") -> None:
        """Read all themes, or only the files that mention one, and report invalid ones."""
        for problem in install_themes(self, (get_shipped_themes(), get_themes()), name):
            if problem not in self._bad_themes:
                self._bad_themes.add(problem)
                self.show_notice(problem, "warning")

    def refresh_css(self, animate: bool = True) -> None:
        """Apply the theme. Before the first screen, the styles have not been parsed yet."""
        if self.screen_stack:
            super().refresh_css(animate)
        else:
            self.stylesheet.set_variables(self.get_css_variables())

    def apply_theme(self, name: str, is_kept: bool = True) -> None:
        """Change the theme and save it. An unknown name selects the default."""
        if name not in self.available_themes:
            self.read_themes()
        name = name if name in self.available_themes else f"chainroom-{name}"
        self.theme = name if name in self.available_themes else DEFAULT_THEME
        if is_kept:
            try:
                self.settings.change("theme", self.theme)
            except ChainroomError as error:
                self.show_notice(f"The theme was not saved: {describe_error(error)}", "warning")

    def on_text_selected(self) -> None:
        """Repaint texts when the mouse's button is released. While it is down, Textual paints links as plain text."""
        for screen in self.screen_stack:
            for text in screen.query(Static):
                if text.is_on_screen:
                    text.refresh()

    def reduce_update(self, update: ChopsUpdate, *, is_synced: bool) -> Changes:
        """Write only the cells that have changed."""
        return Changes(update, self._cells, is_synced)

    def forget_output(self) -> None:
        """Forget what the terminal shows."""
        self._cells.clear()

    def describe_crash(self, error: Exception | None) -> str:
        """Return the traceback without locals or the message, since both can contain secrets."""
        return describe_crash(error)

    def get_line_filters(self) -> Sequence[LineFilter]:
        """Add the ASCII filter if enabled, so that it also covers frames and scroll bars."""
        filters = super().get_line_filters()
        return [*filters, ASCII_FILTER] if self.ascii_glyphs else filters

    def get_theme_variable_defaults(self) -> dict[str, str]:
        """Return chainroom's colours for themes that don't define them."""
        return get_variable_defaults(dark=self.current_theme.dark)

    # Words ------------------------------------------------------------------------------------------------------------

    def show_notice(
        self, message: str, severity: Severity = "information", *, lasts_s: float | None = None, is_answer: bool = False
    ) -> None:
        """Show a notification. Presenter mode leaves out mere information, unless it answers a press.

        ``is_answer`` marks an answer that may come long after its press.
        """
        is_answer |= self.input_queue.is_at_work and not self.life_cycle.is_switching
        if not self.is_presenting or severity != "information" or is_answer:
            text: Any = link_keys(clean(message, 300))  # Textual's notifications take it
            self.notify(text, severity=severity, timeout=lasts_s)

    def on_notify(self, event: Notify) -> None:
        """Show a notification in place of an equal one. Where rows are scarce, mere information makes way, too."""
        self.withdraw(lambda notice: notice.message == event.notification.message)
        if self.screen_stack and self.screen_stack[0].has_class("-short"):
            self.withdraw(lambda notice: notice.severity == "information" and notice is not event.notification)

    def withdraw(self, is_over: Callable[[Notification], bool]) -> None:
        """Remove the notifications that are over."""
        for notification in list_notifications(self):
            if is_over(notification):
                remove_notification(self, notification)

    def report(self, error: ChainroomError) -> None:
        """Report an error. ``?`` explains the rule behind a refusal."""
        from app.base.formatting import insert_names, to_sentence
        from app.run.advice import explain_mistake, get_advice

        if isinstance(error, RuleBroken):
            message = error.message if self.session is None else insert_names(self.world, error.message)
            self.last_refusal = Explanation("Refused", error.rule, (), message)
            parts = to_sentence(message), get_advice(error.rule), "(? why)"
            self.show_notice(" ".join(filter(None, parts)), "warning")
        else:
            self.show_notice(to_sentence(explain_mistake(error)), "warning")
