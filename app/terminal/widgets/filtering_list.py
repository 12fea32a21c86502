"""Lists without a search field of their own, which still filter as the user types: answers, and drop-downs."""

from typing import Any, Final

from textual import events
from textual.app import ComposeResult
from textual.content import Content
from textual.widgets import OptionList, Select
from textual.widgets.option_list import Option

from app.base.search import Terms, search
from app.base.text import clean
from app.terminal.widgets.internals import SelectCurrent, SelectOverlay
from app.terminal.widgets.plain_input import FOCUSED_FIELD, erase

NOTHING_FOUND: Final = "Nothing found. Try another word."


class FilteringList(OptionList):
    """Choose with the arrows and enter. Typing leaves only the lines that match."""

    def __init__(self, *options: Any, **settings: Any) -> None:
        super().__init__(*options, **settings)
        self.add_class("typed")
        self.typed = ""
        self._unfiltered: list[Option] = []

    def filter(self, text: str) -> None:
        """List what matches a text, below that text."""
        if not self.typed:
            self._unfiltered = list(self.options)
        self.typed = text
        lines = self._unfiltered
        if text:
            found = search(((line, self._get_terms(line)) for line in lines), text)
            heading = Content.assemble(("search: ", "$muted"), (clean(text), "bold $accent"))
            lines = [Option(heading, disabled=True), *(found or [Option(NOTHING_FOUND, disabled=True)])]
        self.set_options(lines)
        self.action_first()

    def _get_terms(self, line: Option) -> Terms:
        return Terms(str(line.prompt))

    def _show_all(self) -> None:
        """Drop the filter, and keep the highlight on its line."""
        if self.typed:
            line = self.highlighted_option
            self.filter("")
            self.highlighted = self.options.index(line) if line in self.options else 0

    def action_select(self) -> None:
        """Choose the highlighted line, by its place in the whole list."""
        if self.highlighted_option is not None and not self.highlighted_option.disabled:
            self._show_all()
            super().action_select()

    def on_blur(self) -> None:
        self._show_all()

    def on_key(self, event: events.Key) -> None:
        """Take what is typed. Escape first drops the filter."""
        if event.is_printable:
            self.filter(f"{self.typed}{event.character}".lstrip())
        elif self.typed and (rest := erase(self.typed, event.key)) is not None:
            self.filter(rest)
        elif event.key == "escape" and self.typed:
            self._show_all()
        else:
            return
        event.stop()
        event.prevent_default()


class _Overlay(SelectOverlay, FilteringList):
    """The open list of a drop-down."""

    def _get_terms(self, line: Option) -> Terms:
        """Find a line by its value too, which is its name on the command line."""
        title = str(line.prompt)
        return Terms(title, str(self.query_ancestor(DropDown).values.get(title, "")))


class DropDown(Select[Any]):
    """One of several values. Enter lists them, and typing lists those that match."""

    DEFAULT_CSS = f"DropDown:focus > SelectCurrent {{ {FOCUSED_FIELD} }}"

    def __init__(self, choices: Any, value: object, **settings: Any) -> None:
        settings.setdefault("compact", True)
        super().__init__(choices, value=value, allow_blank=False, **settings)
        self.add_class("typed")
        self.values = {str(title): value for title, value in choices}
        """The values by their titles."""

    def compose(self) -> ComposeResult:
        yield SelectCurrent(self.prompt)
        yield _Overlay(type_to_search=False).data_bind(compact=Select.compact)

    def on_key(self, event: events.Key) -> None:
        """Open the list with the first letter."""
        if event.is_printable and event.key != "space":
            event.stop()
            self.expanded = True
            self.query_one(_Overlay).filter(str(event.character))
