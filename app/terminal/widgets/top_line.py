"""A line that the application puts at the top of any screen, without that screen's help."""

from typing import Any, Final

from textual.app import App
from textual.geometry import Size
from textual.screen import Screen
from textual.widgets import Static

from app.terminal.widgets.header import HeaderBar
from app.terminal.widgets.internals import list_screens

COMFORTABLE: Final = Size(80, 24)
SMALL_WINDOW: Final = f"Small window: below {COMFORTABLE.width}×{COMFORTABLE.height}, text may be cut."


def is_window_small(app: App[Any]) -> bool:
    """Return whether to say so. A phone's window can't be made larger, and has layouts of its own."""
    is_small = app.size.width < COMFORTABLE.width or app.size.height < COMFORTABLE.height
    return is_small and not app.has_class("-touched")


class TopLine(Static):
    """It takes its row from a page. Over a dialog it takes none, and the box keeps clear of it (``Modal``)."""

    DEFAULT_CSS = """
    TopLine { height: 1; padding: 0 1; background: $background; color: $muted; text-wrap: nowrap; }
    TopLine.-first { split: top; }
    TopLine.-over { layer: top-line; }
    TopLine.-warning { background: $warning; color: auto; text-style: bold; }
    """


def _mount_line(screen: Screen[Any]) -> TopLine:
    """Add the line below a screen's header, or else in its first row."""
    header = next((child for child in screen.children if isinstance(child, HeaderBar)), None)
    line = TopLine(markup=False)
    line.set_class(header is None, "-first")
    line.set_class(screen.is_modal, "-over")
    screen.mount(line, after=header)
    return line


def show_top_line(app: App[Any], text: str, *, is_warning: bool) -> None:
    """Show a text on the top screen. Those below keep an empty row for it."""
    for screen in app.screen_stack:
        line = next((child for child in screen.children if isinstance(child, TopLine)), None)
        if line is None and screen.is_mounted:
            line = _mount_line(screen)
        shown = text if screen is app.screen else ""
        if line is not None and line.content != shown:
            line.set_class(is_warning and bool(shown), "-warning")
            line.update(shown)


def remove_top_line(app: App[Any]) -> None:
    """Give all screens their row back."""
    for screen in list_screens(app):
        screen.query_children(TopLine).remove()
