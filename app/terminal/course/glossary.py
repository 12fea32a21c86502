"""The glossary, with a search field."""

from textual import on
from textual.app import ComposeResult
from textual.containers import Vertical, VerticalScroll
from textual.content import Content
from textual.widgets import Input, Static

from app.course.glossary import find_entries
from app.terminal.widgets.keys import bind, build_way_back
from app.terminal.widgets.modal import Modal
from app.terminal.widgets.plain_input import PlainInput


class GlossaryScreen(Modal[None]):
    """Search the terms used on the screens."""

    DEFAULT_CSS = """
    GlossaryScreen { align: center middle; }
    GlossaryScreen > Vertical {
        width: 90; height: 90%; background: $surface; padding: 1 2;
        border: round $primary; border-title-color: $primary; border-title-style: bold; border-subtitle-color: $muted;
    }
    GlossaryScreen VerticalScroll { margin-top: 1; }
    """
    BINDINGS = [
        bind("escape", "close", "glossary.close", "Close the glossary"),
        bind("down", "scroll(1)", "glossary.down", "Scroll down"),
        bind("up", "scroll(-1)", "glossary.up", "Scroll up"),
    ]

    def __init__(self, term: str = "") -> None:
        super().__init__()
        self._term = term

    def compose(self) -> ComposeResult:
        """Yield the search field and the entries."""
        with Vertical() as box:
            box.border_title = "Glossary"
            box.border_subtitle = build_way_back("type a word · ↑ ↓ scroll · esc close")
            yield PlainInput(self._term, placeholder="blockchain, wallet, finality …", compact=True)
            with VerticalScroll(can_focus=False):
                yield Static()

    @on(Input.Changed)
    def on_text_changed(self) -> None:
        """Show the entries for the text."""
        entries = find_entries(self.query_one(Input).value)
        lines = [Content.assemble((entry.term, "bold $accent"), "  ", entry.meaning) for entry in entries]
        self.query_one(Static).update(Content("\n\n").join(lines) if lines else "No entry mentions this word.")
        self.query_one(VerticalScroll).scroll_home(animate=False)

    def on_mount(self) -> None:
        """Show all entries."""
        self.on_text_changed()

    def action_scroll(self, direction: int) -> None:
        """Scroll while the field keeps the focus."""
        self.query_one(VerticalScroll).scroll_relative(y=3 * direction, animate=False)
