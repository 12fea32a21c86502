"""The home screen: the numbered views under a row of tabs.

Views import the engine, so they are loaded after the first paint.
"""

import importlib
from typing import TYPE_CHECKING, Final, NamedTuple

from textual import events, on
from textual.app import ComposeResult
from textual.widgets import ContentSwitcher, Static

from app.base.entities import Entity
from app.base.models import Explanation
from app.terminal.shell.run_screen import RunScreen
from app.terminal.widgets.header import TabBar
from app.terminal.widgets.internals import get_key_bindings

if TYPE_CHECKING:
    from app.run.session import Session
    from app.terminal.shell.view import View


class Tab(NamedTuple):
    """One numbered view."""

    name: str
    title: str
    module: str
    view: str
    """Class name."""


TABS: Final = (
    Tab("network", "Network", "app.terminal.views.network.network", "NetworkView"),
    Tab("chain", "Chain", "app.terminal.views.explorer.chain", "ChainView"),
    Tab("wallet", "Wallet", "app.terminal.views.wallet.wallet", "WalletView"),
    Tab("mempool", "Mempool", "app.terminal.views.mempool.mempool", "MempoolView"),
    Tab("contracts", "Contracts", "app.terminal.views.contracts.contracts", "ContractsView"),
    Tab("lab", "Lab", "app.terminal.views.lab.lab", "LabView"),
    Tab("analytics", "Analytics", "app.terminal.views.analytics.analytics", "AnalyticsView"),
)


class MainScreen(RunScreen):
    """The tabs and the selected view."""

    DEFAULT_CSS = """
    MainScreen > ContentSwitcher { height: 1fr; }
    MainScreen > ContentSwitcher > * { width: 1fr; height: 1fr; }
    MainScreen #starting { content-align: center middle; text-align: center; color: $muted; }
    """

    def compose_body(self) -> ComposeResult:
        """Yield the tabs and a placeholder for the views."""
        yield TabBar([tab.title for tab in TABS])
        with ContentSwitcher(initial="starting"):
            yield Static("◌ starting the network …", id="starting")

    def show_progress(self, doing: str, percent: int, offer: str = "") -> None:
        """Show the progress of opening the first run, and what else the user can do."""
        for label in self.query("#starting").results(Static):  # not yet there on a busy machine
            label.update(f"◌ {doing} … {percent} %{offer}")

    async def mount_views(self, *names: str) -> None:
        """Import and mount views: those named, or all that are missing."""
        switcher = self.query_one(ContentSwitcher)
        for tab in TABS:
            if tab.name in names or not (names or self.get_view(tab.name)):
                await switcher.add_content(_build_view(tab), id=tab.name)

    def begin(self) -> None:
        """Show a newly opened run: its story if it has one, otherwise its first view."""
        contracts = self.get_view("contracts")
        has_story = contracts is not None and contracts.begin(self.app.run_shown)
        self.go("contracts" if has_story else self.app.run_shown.first_view)
        if self.app.run_shown.is_failure:
            self.app.action_page("views.network.consensus:open_consensus")

    def go(self, name: str) -> None:
        """Show and focus a view."""
        switcher = self.query_one(ContentSwitcher)
        view = self.get_view(name)
        if view is None or (switcher.current == name and view.has_focus_within):
            return
        switcher.current = name
        self.query_one(TabBar).show([tab.name for tab in TABS].index(name))
        self.app.show()
        self.app.stylesheet.update(view)  # hidden widgets must not get the focus
        inside = [widget for widget in self.focus_chain if view in widget.ancestors]
        for widget in sorted(inside, key=lambda candidate: not candidate.has_class("entry"))[:1]:
            widget.focus()

    def get_view(self, name: str = "") -> View | None:
        """Return a view by name; by default, the visible one."""
        from app.terminal.shell.view import View

        switchers = [child for child in self.children if isinstance(child, ContentSwitcher)]  # none during shutdown
        for switcher in switchers:
            for view in switcher.children:
                if view.id == (name or switcher.current):
                    return view if isinstance(view, View) else None
        return None

    def on_key(self, event: events.Key) -> None:
        """Run the visible view's keys while the focus is on a bar."""
        view = self.get_view()
        focused = self.focused
        if view is None or view.has_focus_within or (focused and get_key_bindings(focused, event.key)):
            return
        for binding in get_key_bindings(view, event.key)[:1]:
            event.stop()
            self.call_later(self.app.run_action, binding.action, view)

    @on(TabBar.TabChosen)
    def on_tab_chosen(self, message: TabBar.TabChosen) -> None:
        """Show a view."""
        self.go(TABS[message.index].name)

    def show_body(self, session: Session) -> None:
        """Update the visible view."""
        view = self.get_view()
        if view is not None and view.is_ready:
            view.show(session)

    def action_panel(self) -> None:
        """Show the visible view's next panel."""
        from app.terminal.shell.panels import Panels

        if isinstance(view := self.get_view(), Panels):
            view.action_panel()

    def get_focused_entity(self) -> Entity | None:
        """Return the visible view's selected entity."""
        view = self.get_view()
        return view.get_focused_entity() if view is not None else None

    def get_why(self) -> Explanation | None:
        """Return the visible view's explanation."""
        view = self.get_view()
        return view.get_why() if view is not None else None


def _build_view(tab: Tab) -> View:
    view: View = getattr(importlib.import_module(tab.module), tab.view)(id=tab.name)
    return view
