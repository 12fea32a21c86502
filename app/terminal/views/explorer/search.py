"""The search dialog."""

import os
from functools import partial
from typing import Final

from textual import events, on
from textual.app import ComposeResult
from textual.containers import Vertical
from textual.widgets import Input, Static

from app.base.text import clean
from app.terminal.shell.program import find_page
from app.terminal.wallet_dialogs.holders import get_holders
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.keys import bind, build_way_back
from app.terminal.widgets.modal import Modal
from app.terminal.widgets.plain_input import PlainInput
from app.terminal.widgets.virtual_table import VirtualTable
from app.views.explorer import search as present

PLACEHOLDER: Final = "height, hash, address, node, name, token or label; or real raw data"
MAX_LETTERS: Final = 120
WAIT_S: Final = 0.12
"""Delay after the last key press, because searching a long run's hashes takes a few milliseconds."""


class SearchScreen(Modal[None]):
    """Finds blocks, transactions, accounts and nodes by name, number or hash."""

    DEFAULT_CSS = """
    SearchScreen { align: center top; }
    SearchScreen > Vertical {
        width: 96; height: 22; max-height: 80%; margin-top: 2; padding: 0 1;
        background: $surface; border: round $primary; border-title-color: $primary; border-title-style: bold;
        border-subtitle-color: $muted;
    }
    SearchScreen Input { height: 1; border: none; padding: 0 1; background: $panel; }
    SearchScreen Static { height: auto; max-height: 3; color: $muted; padding: 0 1; margin-top: 1; }
    """
    BINDINGS = [
        bind("escape", "close", "search.close", "Close the search", show=True),
        bind("down", "move(1)", "search.down", "Select the next match"),
        bind("up", "move(-1)", "search.up", "Select the previous match"),
    ]

    app: WalletProgram

    def __init__(self, text: str = "") -> None:
        super().__init__()
        self._text = text
        self._found = present.SearchResults((), "")

    def compose(self) -> ComposeResult:
        """Lay out the input, the message and the matches."""
        with Vertical() as box:
            box.border_title = "Find"
            box.border_subtitle = build_way_back("↑↓ choose · enter open · esc close")
            yield PlainInput(
                self._text,
                take_paste=self._take_paste,
                placeholder=PLACEHOLDER,
                max_length=MAX_LETTERS,
                compact=True,
            )
            yield Static(id="search-message", markup=False)
            yield VirtualTable(present.COLUMNS, empty="")

    def on_mount(self) -> None:
        """Show suggestions before the user types."""
        self._begin()

    def start(self) -> None:
        """Reset the dialog when it is opened again."""
        if self.query(VirtualTable):
            self.query_one(Input).value = ""
            self._begin()

    def _begin(self) -> None:
        self.query_one(Input).focus()
        self._search()

    def _search(self) -> None:
        session = self.app.run_shown
        world = session.simulation.world
        self._found = found = present.search(
            world, get_holders(self.app, world), self.query_one(Input).value, session.cursor_us
        )
        self.query_one("#search-message", Static).update(clean(found.message, 300))
        table = self.query_one(VirtualTable)
        table.forget_selection()
        table.show(len(found.results), lambda index: present.build_row(found.results[index]))
        table.scroll_to(y=0, animate=False)

    @on(Input.Changed)
    def on_text_changed(self) -> None:
        """Search when the user stops typing."""
        self.set_timer(WAIT_S, partial(self._search_latest, self.query_one(Input).value))

    def _search_latest(self, text: str) -> None:
        if self.is_current and self.query_one(Input).value == text:
            self._search()

    @on(Input.Submitted)
    def on_text_submitted(self) -> None:
        """Open the selected match, or else the file that the text names."""
        self._search_now()
        text = self.query_one(Input).value
        if not self._found.results and os.path.isfile(os.path.expanduser(text)):
            self._open_real(text)
        else:
            self._open(self.query_one(VirtualTable).cursor)

    def _take_paste(self, text: str) -> bool:
        """Open a long text as a real block or transaction: nothing in the run has such a name."""
        if len(text) > MAX_LETTERS:
            self._open_real(text)
        return len(text) > MAX_LETTERS

    def _open_real(self, text: str) -> None:
        app = self.app
        self.dismiss(None)
        app.call_later(app.start, find_page("views.explorer.inspector.opening:open_given"), app, text)

    def _search_now(self) -> None:
        """Update the matches, and keep the selection if they have not changed."""
        cursor = self.query_one(VirtualTable).cursor
        before = self._found
        self._search()
        if self._found == before:
            self.query_one(VirtualTable).choose(cursor)

    @on(VirtualTable.RowOpened)
    def on_row_opened(self, message: VirtualTable.RowOpened) -> None:
        """Open a match."""
        self._open(message.row)

    def _open(self, row: int) -> None:
        if self.is_current and row < len(self._found.results):
            entity = self._found.results[row].entity
            app = self.app
            self.dismiss(None)
            app.call_later(app.open_entity, entity)

    def action_move(self, step: int) -> None:
        """Move the selection while the input keeps the focus."""
        table = self.query_one(VirtualTable)
        table.choose(table.cursor + step)

    def on_click(self, event: events.Click) -> None:
        """Close the dialog on a click outside it."""
        if event.widget is self:
            self.dismiss(None)
