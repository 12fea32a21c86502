"""The text that accompanies a result in the Lab."""

from typing import Final

from textual.app import ComposeResult
from textual.containers import Vertical, VerticalScroll
from textual.widgets import Static

from app.base.text import clean_lines

CHART_ROWS: Final = 5
"""The height that a chart needs for its bars and labels."""


class ResultNotes(VerticalScroll):
    """The notes on a result. If they don't fit, press tab to select them, and scroll with the arrow keys."""

    DEFAULT_CSS = """
    ResultNotes { height: auto; padding: 0 1; scrollbar-size-vertical: 1; }
    ResultNotes:focus { background: $panel; }
    """

    def compose(self) -> ComposeResult:
        yield Static(markup=False, classes="prose")

    def allow_focus(self) -> bool:
        """Take the focus only if there is something to scroll."""
        return self.max_scroll_y > 0

    def show(self, text: str) -> None:
        """Show a text in full."""
        self.query_one(Static).update(clean_lines(text))


class ResultPanel(Vertical):
    """Notes above a chart. They may use all the room that the chart can spare."""

    def on_resize(self) -> None:
        self.query_one(ResultNotes).styles.max_height = max(1, self.size.height - CHART_ROWS)
