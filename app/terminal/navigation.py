"""The ways from one place of the program to another: the numbered views, pages, menus, and commands by their names.

What they open is imported on first use, so that it doesn't delay the first paint.
"""

import re
from collections.abc import Callable
from functools import cached_property, partial
from typing import TYPE_CHECKING, Any

from textual.dom import DOMNode
from textual.geometry import Offset
from textual.screen import Screen

from app.base.commands import PANEL_KEYS, get_command, iter_commands
from app.base.entities import Entity
from app.base.models import Explanation
from app.terminal.main_screen import MainScreen
from app.terminal.obstacles import OBSTACLES, Situation
from app.terminal.shell.copy_notices import copy_text
from app.terminal.shell.keys_in_force import list_nodes
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.internals import list_bindings
from chain.units import TimeUs

if TYPE_CHECKING:
    from app.run.address_holders import Holders
    from app.terminal.shell.menu import MenuEntry
    from app.terminal.shell.view import View
    from app.terminal.wallet_dialogs.program import ContractLookup
    from chain.simulation.simulation import Simulation


class NavigableProgram(WalletProgram):
    """A program with the home screen, and the actions that lead somewhere from every screen."""

    @property
    def home(self) -> MainScreen:
        """The screen at the bottom of the stack."""
        screen = self.screen_stack[0]
        assert isinstance(screen, MainScreen)
        return screen

    def get_default_screen(self) -> Screen[None]:
        """Return the home screen."""
        return MainScreen()

    # Pages ------------------------------------------------------------------------------------------------------------

    def get_view(self, name: str = "") -> View | None:
        """Return a numbered view; by default, the visible one."""
        return self.home.get_view(name)

    def get_view_name(self) -> str:
        """Return the name of the visible numbered view; empty before there is one."""
        view = self.get_view()
        return "" if view is None else str(view.id)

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

    def open_entity(self, entity: Entity) -> None:
        """Open an entity's page."""
        from app.terminal.kept_pages import open_entity

        open_entity(self, entity)

    def explain_entity(self, entity: Entity | None) -> Explanation | None:
        """Return an entity's explanation."""
        from app.views.explorer.pages import explain_entity

        return self._ask(explain_entity, entity)

    def copy_entity(self, entity: Entity | None) -> None:
        """Copy an entity's name or hash, and confirm it."""
        from app.views.explorer.pages import get_copy_text

        found = self._ask(get_copy_text, entity)
        if found is None:
            self.show_notice("Select something to copy first.")
        else:
            copy_text(self, *found)

    @cached_property
    def contract_lookup(self) -> ContractLookup:
        """What the wallet knows about contracts."""
        from app.terminal.views.contracts.lookup import LibraryLookup

        return LibraryLookup(self)

    def _ask[W](
        self, describe: Callable[[Simulation, Holders, Entity, TimeUs], W | None], entity: Entity | None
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
        from app.terminal.kept_pages import open_search

        if self.session is not None:
            open_search(self)

    def action_menu(self, pointer: Offset | None = None, group: str = "") -> None:
        """Open the menu of the selected item, or one of its groups; near a click if there was one."""
        from app.terminal.menu import build_menu

        self._open_menu(build_menu, pointer, group)

    def action_command_palette(self) -> None:
        """Open the menu as one list of all commands."""
        from app.terminal.menu import build_palette

        self._open_menu(build_palette)

    def _open_menu(
        self, build: Callable[[WalletProgram], MenuEntry], pointer: Offset | None = None, group: str = ""
    ) -> None:
        from app.terminal.aiming import take_aim
        from app.terminal.palette import list_offers, read_fault
        from app.terminal.shell.forms import Dialog
        from app.terminal.shell.menu import MenuScreen

        if isinstance(self.screen, MenuScreen):
            self.screen.dismiss()
        elif self.session is not None and (menu := build(self)).group:
            searches = () if self.screen.is_modal else (partial(list_offers, self), partial(read_fault, self))
            is_over_secret = isinstance(self.screen, Dialog) and self.screen.has_secret
            screen = MenuScreen(menu, pointer, group, *searches, is_over_secret=is_over_secret)
            screen.when_closed = partial(self.input_queue.call_at_rest, partial(self.release_aim, take_aim(self)))
            self.push_screen(screen, partial(self._run_entry, self.pressed_s))

    def choose_entry(self, title: str) -> None:
        """Do what an entry of the menu does."""
        from app.terminal.menu import build_menu
        from app.terminal.shell.menu import find_entries

        for entry in find_entries([build_menu(self)], title)[:1]:
            self._run_entry(self.pressed_s, partial(self.show_notice, entry.obstacle) if entry.obstacle else entry.act)

    def suggests(self, command_id: str) -> bool:
        """Suggest the wallet's first steps only until one is stored, and its lock only from then on."""
        is_lock = command_id == "wallet.lock"
        if not is_lock and command_id not in PANEL_KEYS["wallet-none"]:
            return True
        is_stored = self.wallets.account is not None and self.wallets.throwaway is None
        return is_stored == is_lock

    def find_obstacle(self, screen: Screen[Any], command_id: str, item: Entity | None) -> str:
        """Return why a command can't be done now; empty if it can."""
        explain = OBSTACLES.get(command_id)
        return "" if explain is None or self.session is None else explain(Situation(self, screen, item))

    def _run_entry(self, opened_s: float, act: Callable[[], object] | None) -> None:
        """Do what was chosen. Warnings from before the menu go, since this may be the remedy that they advise."""
        if act is not None:
            self.withdraw(lambda notice: notice.severity == "warning" and notice.raised_at < opened_s)
            self.call_later(act)  # when the menu has closed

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


def _get_bound_ids(node: DOMNode) -> set[str | None]:
    return {binding.id for binding in list_bindings(node)}
