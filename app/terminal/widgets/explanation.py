"""The dialog that ``?`` opens: what happened, in plain words, then the numbers, the rule and its source."""

from collections.abc import Collection
from typing import Any

from rich.text import Text
from textual import events
from textual.app import ComposeResult
from textual.containers import VerticalScroll
from textual.widgets import Static

from app.base.models import Explanation
from app.base.text import clean, clip
from app.terminal.widgets.keys import bind, build_way_back, link_keys
from app.terminal.widgets.modal import Modal


class ExplanationModal(Modal[None]):
    """Explains a value: the rule behind it, and the numbers that went into it."""

    DEFAULT_CSS = """
    ExplanationModal { align: center middle; }
    ExplanationModal > VerticalScroll {
        width: 72; height: auto; max-height: 85%;
        background: $surface; border: round $primary; border-title-color: $primary; border-title-style: bold;
        border-subtitle-color: $muted; padding: 1 2;
    }
    ExplanationModal Static { height: auto; margin: 0 1 1 0; }
    ExplanationModal .why--rule { color: $muted; }
    """
    BINDINGS = [
        bind("escape,enter,question_mark,q", "close", "why.close", "Close the explanation", show=True),
        bind("right", "read_more", "why.more", "Read more in the manual"),
    ]

    def __init__(
        self, why: Explanation, *, source: str = "", page: str = "", keys_below: Collection[str] = (), **options: Any
    ) -> None:
        """``source`` is the rule's meaning and reference, ``page`` the manual's page that says more.

        ``keys_below`` are the keys of the commands on the screen below.
        """
        super().__init__(**options)
        self.why = why
        self.source = source
        self.page = page
        self._keys_below = keys_below

    def compose(self) -> ComposeResult:
        with VerticalScroll() as box:
            box.border_title = Text(f" {clip(self.why.title, 60)} ")
            box.border_subtitle = build_way_back(" esc close ")
            if self.page:
                more = build_way_back(" → open the manual ·", "screen.read_more")
                box.border_subtitle = more + build_way_back(" esc close ")
            for paragraph in filter(None, self.why.text.split("\n\n")):
                yield Static(link_keys(clean(paragraph, 2000), "screen.press"))
            if self.why.numbers:
                yield Static(self._build_numbers())
            if self.why.rule:
                yield Static(Text(f"rule  {clip(self.why.rule, 60)}\n{clean(self.source, 1500)}"), classes="why--rule")

    def on_key(self, event: events.Key) -> None:
        """Pass a command's key on to the page below, since explanations say what to press there."""
        if event.is_printable and event.key in self._keys_below and event.key not in self.active_bindings:
            event.stop()
            self.action_press(event.key)

    async def action_read_more(self) -> None:
        """Open the manual, if it has a page about this."""
        if self.page:
            await self.app.run_action(f"manual({self.page!r})")

    def _build_numbers(self) -> Text:
        width = min(36, max(len(clip(name, 36)) for name, _ in self.why.numbers))
        rows = Text()
        for number, (name, value) in enumerate(self.why.numbers):
            rows.append(("\n" if number else "") + clip(name, 36).ljust(width) + "   ", "dim")
            rows.append(clean(value, 200), "bold")
        return rows
