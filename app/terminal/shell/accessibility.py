"""Position the terminal's cursor on the selection, for screen readers and Braille displays."""

from typing import TYPE_CHECKING, TypeGuard

from textual.geometry import Offset
from textual.widget import Widget
from textual.widgets import OptionList

from app.terminal.widgets.canvas import PaintedWidget
from app.terminal.widgets.internals import get_highlighted_line
from app.terminal.widgets.pens import PEN
from app.terminal.widgets.virtual_table import HEADER_ROWS, VirtualTable

if TYPE_CHECKING:
    from textual.widgets import Input, TextArea


def is_field(widget: Widget | None) -> TypeGuard[Input | TextArea]:
    """Return whether the user types into a widget. TextArea is slow to import, so it may not be there yet."""
    return hasattr(type(widget), "cursor_screen_offset")


def takes_letters(widget: Widget | None) -> bool:
    """Return whether a widget uses all printable keys at the moment."""
    if is_field(widget):
        return not getattr(widget, "read_only", False)
    return widget is not None and widget.has_class("typed")


def find_cursor(widget: Widget) -> Offset:
    """Return the cell of a widget's selection, or its first cell."""
    if is_field(widget):
        is_beyond = getattr(widget, "cursor_at_end", False)  # there, Textual reports the cell after the cursor
        return widget.cursor_screen_offset - Offset(int(is_beyond), 0)
    x = y = 0
    if isinstance(widget, VirtualTable):
        y = HEADER_ROWS + (widget.cursor - widget.scroll_offset.y if widget.count else 1)  # or on why it is empty
    elif isinstance(widget, OptionList):
        y = get_highlighted_line(widget) - widget.scroll_offset.y
    elif isinstance(widget, PaintedWidget):
        found = ((row.find(PEN["cursor"]), y) for y, row in enumerate(widget.canvas.pens))
        x, y = next((cell for cell in found if cell[0] >= 0), (0, 0))
    region = widget.content_region
    return Offset(region.x + x, region.y + max(0, y))
