"""A right click selects what is under the pointer, without opening it, so that the menu is about that item."""

from typing import Any, Final

from textual.app import App
from textual.geometry import Offset
from textual.widgets import OptionList

from app.terminal.widgets.canvas import PaintedWidget
from app.terminal.widgets.keys import Offer

RIGHT_BUTTON: Final = 3


def select_at(app: App[Any], cell: Offset) -> None:
    """Focus the widget in a cell of the screen, and select its item there."""
    screen = app.screen
    widget = screen.get_focusable_widget_at(*cell) if screen.region.contains_point(cell) else None
    if widget is None:
        return
    screen.set_focus(widget, scroll_visible=False)
    if isinstance(widget, OptionList):
        line = screen.get_style_at(*cell).meta.get("option")
        if line is not None and not widget.get_option_at_index(line).disabled:
            widget.highlighted = line
    elif isinstance(widget, PaintedWidget) and not widget.has_buttons:
        entity = widget.get_entity(*(cell - widget.content_region.offset))
        if entity is not None and not isinstance(entity, Offer):
            widget.select(entity)
