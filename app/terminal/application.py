"""The interactive program: startup and shutdown, pages and dialogs, and the command palette.

The first paint needs no engine: a skeleton is drawn, then the engine is imported and the run built in the background.
``shell/program.py`` handles settings and saved runs, ``wallet_dialogs/program.py`` the wallet, ``run_app.py`` the run,
and ``switching_app.py`` its exchange for another.
"""

import asyncio
import gc
import os
import re
import time
from collections.abc import Callable, Iterable
from contextlib import suppress
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any, Final, TypeVar, cast

from rich.text import Text
from textual import events
from textual.app import SystemCommand
from textual.command import CommandPalette
from textual.dom import DOMNode
from textual.geometry import Offset
from textual.screen import Screen

from app.base.background import IS_POSSIBLE, run_beside
from app.base.commands import COMMANDS, EVERYWHERE, GLOBAL, format_key, get_command, get_key, iter_commands, name_key
from app.base.entities import Entity
from app.base.models import Explanation
from app.base.storage.errors import StorageError
from app.terminal.main_screen import MainScreen
from app.terminal.obstacles import OBSTACLES, Situation
from app.terminal.palette import Commands, Palette
from app.terminal.shell.bindings import get_bindings
from app.terminal.shell.clipboard import copy_text
from app.terminal.shell.keys_in_force import find_key, list_available, list_nodes
from app.terminal.shell.run_screen import RunScreen
from app.terminal.shell.signals import follow_signals
from app.terminal.shell.themes import DEFAULT_THEME
from app.terminal.shell.waiting import Cancelled
from app.terminal.switching_app import SwitchingApp
from app.terminal.widgets.internals import list_bindings, mount_installed_screen
from chain.errors import ChainroomError
from chain.units import TimeUs

if TYPE_CHECKING:
    from app.base.storage.saves import SaveDocument, Saves
    from app.run.address_holders import Holders
    from app.run.session import Session
    from app.terminal.wallet_dialogs.program import ContractLookup
    from chain.scenario import Scenario
    from chain.simulation.simulation import Simulation

W = TypeVar("W")
P = TypeVar("P", bound=Screen[None])
PROJECTOR: Final = "projector"
"""The theme of presenter mode."""
OFFER_AFTER_S = 1.0
"""Time after which a new run is offered instead of resuming the last one."""
REST_AFTER_S: Final = 0.3
"""Delay after the first view before the others are mounted. Keys wait for them."""
PREPARE_AFTER_S: Final = 1.5
"""Delay after startup, and after the latest key, before the explorer's pages are mounted in the background."""


class ChainroomApp(SwitchingApp):
    """The interface. ``scenario`` is a scenario, the name of a shipped one, or None for the default."""

    TITLE = "chainroom"
    BINDINGS = get_bindings(EVERYWHERE)
    COMMANDS = {Commands}
    DEFAULT_CSS = """
    CommandPalette SearchIcon { display: none; }
    """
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
    Button.-textual-compact { background: $panel; }
    Button.-textual-compact.-primary { background: $primary; color: auto; }
    Button.-textual-compact:focus { text-style: bold reverse; }
    Button:disabled, Button.-textual-compact.-primary:disabled {
        background: $panel; color: $muted; text-opacity: 100%;
    }
    """  # notices get rows of their own, so they cover nothing; buttons are visible on every background

    def __init__(
        self,
        scenario: "Scenario | str | None" = None,
        seed: int | None = None,
        document: "SaveDocument | None" = None,
        saves: "Callable[[], Saves] | None" = None,
        ascii_glyphs: bool = False,
    ) -> None:
        super().__init__(saves, ascii_glyphs)
        self._own_theme = DEFAULT_THEME
        """Theme to restore after presenter mode."""
        self._source: tuple[Any, ...] = (scenario, seed, document)
        self._is_first_run_wanted = scenario is None and document is None
        self.first_page: tuple[Any, ...] = ()
        """The arguments of ``action_page`` for a dialog that opens above the first run."""
        self._is_new_offered = self._is_new_wanted = False
        """Whether the user can begin a new run instead of waiting for the last one, and has done so."""

    # Starting and ending ----------------------------------------------------------------------------------------------

    def get_default_screen(self) -> Screen[None]:
        """Return the home screen."""
        return MainScreen()

    async def on_event(self, event: events.Event) -> None:
        """Reset the wallet's auto-lock timer on user input."""
        if self.session is not None and isinstance(event, events.Key | events.MouseDown | events.Paste):
            self.wallets.touch()
        if self._is_new_offered and isinstance(event, events.Key) and event.key == get_command("run.new").key:
            self._is_new_wanted = True
            return
        await super().on_event(event)

    def on_load(self) -> None:
        """Choose the theme before any style is computed."""
        self.restore_appearance()

    def on_mount(self) -> None:
        """Paint first, then start."""
        self.app_resume_signal.subscribe(self, lambda _: self.refresh(layout=True))
        if IS_POSSIBLE and not (self._is_first_run_wanted or self.is_headless):
            self.delay_update(0.1)  # the engine has been imported, so a small network needs no skeleton before it
        self.call_after_refresh(lambda: self.run_worker(self._start()))

    async def _start(self) -> None:
        follow_signals(self, self._leave)
        session = await run_beside(self._build_session)
        from app.run.journal import find_journal

        await self.prepare_run(session.simulation)
        self.session = session
        self.futures = [session]
        self.follow_run()
        await self.home.mount_views("network", session.first_view, *(["contracts"] if session.has_story else []))
        self.home.begin()
        self.arrange_lesson()
        self.run_worker(self.enter())
        if self.first_page:
            self.action_page(*self.first_page)
        else:
            self._offer_first_run()
        with suppress(StorageError):  # before this program has a journal, too
            if session.due_us is None and find_journal(self.saves.directory):  # it doesn't follow another program
                self.show_notice(
                    "chainroom is already open in another window. Each has a run of its own, and both are saved."
                )
        self.start_clock()
        await asyncio.sleep(REST_AFTER_S)
        await self.home.mount_views()
        self.read_themes()
        self.input_queue.is_starting = False
        self.set_timer(PREPARE_AFTER_S, self._prepare_pages)

    def _build_session(self) -> "Session":
        """Build the requested run. By default, continue the last one."""
        from app.run.journal import take_abandoned
        from app.run.last_run import continue_run, keep_last, keep_run, report_percent
        from app.run.starting import build_session

        if not gc.isenabled():  # what has been imported is not garbage
            gc.freeze()
            gc.enable()
        unsaved = [
            journal
            for journal in take_abandoned(self.saves.directory, partial(keep_run, self.saves))
            if journal.problem
        ]
        for message in dict.fromkeys(journal.describe() for journal in unsaved):
            self.call_from_thread(self.show_notice, message, "warning")
        if self._is_first_run_wanted:
            try:
                session = continue_run(self.saves, partial(self._follow_resuming, time.monotonic()), unsaved)
            except Cancelled:
                self.call_from_thread(self.show_notice, keep_last(self.saves))
            except ChainroomError as error:
                self.call_from_thread(self.show_notice, f"The last run could not be continued: {error}", "warning")
            else:
                if session is not None:
                    return session
            finally:
                self._is_new_offered = False
        if isinstance(self._source[0], str):
            self.call_from_thread(self.warn_of_memory, self._source[0])
        scenario, seed, document = self._source
        return build_session(scenario, seed, document, report_percent(self._follow_opening))

    def _follow_opening(self, percent: int) -> None:
        offer = f"\n\nPress {name_key('app.quit')} to quit."
        self.call_from_thread(self.home.show_progress, "opening the run", percent, offer)

    def _follow_resuming(self, began_s: float, percent: int) -> None:
        """Show the progress, and offer a new run if resuming takes long. Raises Cancelled if the user wants one."""
        if self._is_new_wanted:
            raise Cancelled
        offer = ""
        if time.monotonic() - began_s >= OFFER_AFTER_S:
            offer = f"\n\nPress {name_key('run.new')} to begin a new run instead. This one stays saved."
        self._is_new_offered = bool(offer)  # before it is shown, because the answer may come at once
        self.call_from_thread(self.home.show_progress, "resuming your last run", percent, offer)

    def _offer_first_run(self) -> None:
        """Go on with the tour, or welcome new users, unless they opened a specific run or continue their last one."""
        if not self._is_first_run_wanted:
            return
        if self.settings["tour"] == "on":
            self.action_tour("follow_run")
        if self.settings["tour"] != "new" or self.run_shown.saved is not None or self.keystore.exists():
            return
        from app.terminal.course.welcome import FirstRunScreen

        self.push_screen(FirstRunScreen())

    def _leave(self, number: int) -> None:
        """Quit on a signal, with the exit code that shells expect."""
        self.waits.is_silent = True  # the window may be closed, and Textual would wait until it can write to it
        self.run_worker(self._quit(128 + number), exclusive=True, group="quit")

    async def action_quit(self) -> None:
        """Save the run and quit. The first time, offer to keep a throwaway account."""
        if self.session is not None and self.wallets.throwaway is not None:
            from app.terminal.wallet_dialogs.manage import PartingDialog, part_with_throwaway

            async def ask() -> None:
                if await part_with_throwaway(self):
                    await self._quit(0)

            if not isinstance(self.screen, PartingDialog):
                self.start(ask)
                return
        if self.session is not None and self.autosave.is_slow:  # an action would hold up the messages that draw it
            self.run_worker(self._quit(0), group="quit")
        else:
            await self._quit(0)

    def action_help_quit(self) -> None:
        """Answer ctrl+c outside fields, where people press it to copy or to quit."""
        key = find_key(self.screen, "thing.copy")
        copy = f" {key} copies the selected item." if key else ""
        self.show_notice(f"ctrl+q quits.{copy}")

    async def _quit(self, return_code: int) -> None:
        """Quit. If the run can't be saved, ask first, or print the error after a signal."""
        problem = ""

        async def leave() -> None:
            from multiprocessing import active_children

            if self._clock is not None:
                await self.autosave.end_journal()
            if return_code > 128 and not (self.is_headless or os.isatty(0)):
                os._exit(return_code)  # the window is closed, and Textual would wait until it can write to it
            if problem:
                self.exit(return_code=1, message=Text(problem))
            else:
                self.exit(return_code=return_code)
            for child in active_children():  # experiments, whose next result Python would wait for
                child.terminate()

        if self._clock is not None:
            self._clock.pause()
            problem = await self.autosave.save_run()
            if not return_code and self.autosave.ask_to_leave(problem, lambda: self.run_worker(leave())):
                self._last_tick_s = time.perf_counter()
                self._clock.resume()
                return
        await leave()

    # Pages ------------------------------------------------------------------------------------------------------------

    def open_entity(self, entity: Entity) -> None:
        """Open an entity's page."""
        if entity.kind == "node":
            from app.terminal.views.network.node import NodePage

            page = self._get_kept("node", NodePage, entity.key)
            page.start(entity.key)
            self.push_screen(page)
        else:
            self._open_page(entity)

    def _open_page(self, entity: Entity) -> None:
        """Show an entity on the top page, the preloaded page, or a new one."""
        from app.terminal.views.explorer.entity import EntityPage

        if isinstance(self.screen, EntityPage):
            self.screen.go_to(entity)
            return
        page = self._get_kept("page", EntityPage, entity)
        page.start(entity)
        self.push_screen(page)

    def _prepare_pages(self) -> None:
        """Preload the explorer's pages in a pause of the user, since mounting is the slowest part of opening one."""
        if time.perf_counter() - self._last_input_s < PREPARE_AFTER_S:
            self.set_timer(PREPARE_AFTER_S, self._prepare_pages)
            return
        from app.terminal.views.explorer.entity import EntityPage
        from app.terminal.views.explorer.search import SearchScreen
        from app.terminal.views.network.node import NodePage

        for page in (
            self._get_kept("page", EntityPage, Entity("list", b"stale")),
            self._get_kept("node", NodePage, 0),
            self._get_kept("search", SearchScreen, ""),
        ):
            page.post_message(events.Resize(self.size, self.size))  # lays the page out before it is shown

    def _get_kept(self, name: str, build: Callable[[W], P], what: W) -> P:
        """Return the preloaded page, or a new one if that is already open."""
        if not self.is_screen_installed(name):
            self.install_screen(build(what), name)
        page = mount_installed_screen(self, name)
        return build(what) if page in self.screen_stack else cast("P", page)

    def explain_entity(self, entity: Entity | None) -> Explanation | None:
        """Return an entity's explanation."""
        from app.views.explorer.pages import explain_entity

        return self._ask(explain_entity, entity)

    def copy_entity(self, entity: Entity | None) -> None:
        """Copy an entity's name or hash, and confirm it."""
        from app.views.explorer.pages import get_copy_text

        found = self._ask(get_copy_text, entity)
        if found is None:
            self.show_notice("Nothing is selected that can be copied.")
        else:
            copy_text(self, *found)

    @cached_property
    def contract_lookup(self) -> "ContractLookup":
        """What the wallet knows about contracts."""
        from app.terminal.views.contracts.lookup import LibraryLookup

        return LibraryLookup(self)

    def _ask(
        self, describe: "Callable[[Simulation, Holders, Entity, TimeUs], W | None]", entity: Entity | None
    ) -> W | None:
        """Call an explorer function for an entity at the cursor."""
        from app.terminal.wallet_dialogs.holders import get_holders

        session = self.session
        if session is None or entity is None:
            return None
        return describe(session.simulation, get_holders(self, session.simulation.world), entity, session.cursor_us)

    # Dialogs ----------------------------------------------------------------------------------------------------------

    def action_find(self) -> None:
        """Open the search."""
        from app.terminal.views.explorer.search import SearchScreen

        if self.session is not None:
            page = self._get_kept("search", SearchScreen, "")
            page.start()
            self.push_screen(page)

    def action_menu(self, pointer: Offset | None = None, group: str = "") -> None:
        """Open the menu of the selected item, or one of its groups; near a click if there was one."""
        if self.session is None:
            return
        from app.terminal.menu import build_menu
        from app.terminal.shell.menu import MenuScreen

        if isinstance(self.screen, MenuScreen):
            self.screen.dismiss()
            return
        menu = build_menu(self)
        if menu.group:
            self.push_screen(MenuScreen(menu, pointer, group), self._run_entry)

    def choose_entry(self, title: str) -> None:
        """Do what an entry of the menu does."""
        from app.terminal.menu import build_menu
        from app.terminal.shell.menu import find_entries

        for entry in find_entries(build_menu(self), title)[:1]:
            self._run_entry(partial(self.show_notice, entry.obstacle) if entry.obstacle else entry.act)

    def find_obstacle(self, screen: Screen[Any], command_id: str, item: Entity | None) -> str:
        """Return why a command can't be done now; empty if it can."""
        explain = OBSTACLES.get(command_id)
        return "" if explain is None or self.session is None else explain(Situation(self, screen, item))

    def _run_entry(self, act: Callable[[], object] | None) -> None:
        if act is not None:
            self.call_later(act)  # when the menu has closed

    def action_command_palette(self) -> None:
        """Search all commands."""
        if not isinstance(self.screen, CommandPalette):
            self.push_screen(Palette(id="--command-palette"))

    def action_choose_theme(self) -> None:
        """Choose a theme, with a preview."""
        from app.terminal.timeline.saved_runs import ask_theme

        ask_theme(self)

    def export_screenshot(self, *, title: str | None = None, simplify: bool = False) -> str:
        """Return the screen as SVG, without Rich's fonts, which viewers would load from the internet."""
        return re.sub(r"(?s)@font-face\s*{.*?}", "", super().export_screenshot(title=title, simplify=simplify))

    def action_picture(self) -> None:
        """Save a picture of the screen."""
        from app.terminal.shell.screenshots import save_screenshot

        self.attempt(partial(save_screenshot, self))

    def action_help(self) -> None:
        """Open the help for the focused element."""
        from app.terminal.shell.help import HelpScreen

        self.push_screen(HelpScreen(self.screen))

    def action_presenter(self) -> None:
        """Toggle presenter mode and its theme."""
        self.is_presenting = not self.is_presenting
        self._own_theme = self.theme if self.is_presenting else self._own_theme
        self.apply_theme(PROJECTOR if self.is_presenting else self._own_theme, is_kept=False)
        self.clear_notifications()
        self.set_class(self.is_presenting, "-presenting")
        self.show()

    # The registry -----------------------------------------------------------------------------------------------------

    async def run_command(self, command_id: str) -> None:
        """Run a command in its own scope, since the focused widget may have an action with the same name."""
        spec = get_command(command_id)
        scope = {command.id for command in iter_commands(spec.scope)}
        home = next((node for node in list_nodes(self.screen) if scope & _get_bound_ids(node)), None)
        if home is None and (home := self.get_view(spec.scope)) is not None:
            self.action_go(spec.scope)
        if home is not None:
            await self.run_action(spec.action, default_namespace=home)

    def get_system_commands(self, screen: Screen[Any]) -> Iterable[SystemCommand]:
        """Yield the palette's commands: all that work here or in a numbered view."""
        selected = screen.get_focused_entity() if isinstance(screen, RunScreen) else None
        available = {command.id: command for command in list_available(screen, selected)}
        for spec in COMMANDS:
            if spec.id in available:
                key = format_key(available[spec.id].key)
            elif self.offers(spec.id) and spec.scope in GLOBAL:  # from a dialog
                key = ""
            elif self.offers(spec.id) and self.get_view(spec.scope) is not None:
                key = spec.key and f"{name_key(f'go.{spec.scope}')}, {get_key(spec)}"
            else:
                continue
            help_text = f"{spec.help}  ({key})" if key else spec.help
            yield SystemCommand(spec.title, help_text, partial(self.run_command, spec.id))


def _get_bound_ids(node: DOMNode) -> set[str | None]:
    return {binding.id for binding in list_bindings(node)}
