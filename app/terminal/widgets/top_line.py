"""A line that the application puts in the first row of any screen, without that screen's help."""

from typing import Any

from textual.app import App
from textual.screen import Screen
from textual.widgets import Static

from app.terminal.widgets.internals import list_screens


class TopLine(Static):
    """It takes its row from a page. Over a dialog it takes none, and the box keeps clear of it (``Modal``)."""

    DEFAULT_CSS = """
    TopLine { split: top; height: 1; padding: 0 1; background: $background; color: $muted; text-wrap: nowrap; }
    TopLine.-over { layer: top-line; }
    TopLine.-warning { background: $warning; color: auto; text-style: bold; }
    """

    def __init__(self, screen: Screen[Any]) -> None:
        super().__init__(markup=False, classes="-over" if screen.is_modal else "")


def show_top_line(app: App[Any], text: str, *, is_warning: bool) -> None:
    """Show a text on all open screens."""
    for screen in app.screen_stack:
        line = next((child for child in screen.children if isinstance(child, TopLine)), None)
        if line is None and screen.is_mounted:
            screen.mount(line := TopLine(screen))
        if line is not None and line.content != text:
            line.set_class(is_warning, "-warning")
            line.update(text)


def remove_top_line(app: App[Any]) -> None:
    """Give all screens their row back."""
    for screen in list_screens(app):
        screen.query_children(TopLine).remove()
