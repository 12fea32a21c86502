"""What a press of the mouse does, by its button and by what is under the pointer."""

from enum import Enum, auto
from typing import Any, Final

from textual.app import App
from textual.geometry import Offset
from textual.widget import Widget
from textual.widgets import OptionList

from app.base.background import IS_POSSIBLE
from app.terminal.shell.accessibility import is_field, takes_letters
from app.terminal.widgets.canvas import PaintedWidget
from app.terminal.widgets.keys import Offer

MIDDLE_BUTTON: Final = 2
RIGHT_BUTTON: Final = 3
IS_IN_TAB = not IS_POSSIBLE


class Effect(Enum):
    """What a press does."""

    CLICK = auto()
    FOCUS = auto()
    """The field gets the focus, for the paste that the terminal or the browser may send next."""
    MENU = auto()
    NOTHING = auto()


def judge_button(button: int, *, is_on_field: bool, is_returning: bool) -> Effect:
    """Decide what a press does. It *is returning* if it has given the window its focus.

    ================ =============== =========
    button           on a text field elsewhere
    ================ =============== =========
    left             CLICK           CLICK
    left, returning  CLICK           NOTHING
    middle           FOCUS           NOTHING
    right            MENU            MENU
    right, returning FOCUS           NOTHING
    right, in a tab  FOCUS           MENU
    ================ =============== =========
    """
    if button == MIDDLE_BUTTON or (button == RIGHT_BUTTON and is_returning):
        return Effect.FOCUS if is_on_field else Effect.NOTHING
    if button == RIGHT_BUTTON:
        return Effect.FOCUS if is_on_field and IS_IN_TAB else Effect.MENU
    return Effect.NOTHING if is_returning and not is_on_field else Effect.CLICK


def has_field_at(app: App[Any], cell: Offset) -> bool:
    """Return whether a cell of the screen belongs to an enabled text field or editor."""
    widget = _find_focusable(app, cell)
    if isinstance(widget, PaintedWidget):
        return widget.has_field_at(cell - widget.content_region.offset)
    return is_field(widget) and takes_letters(widget)


def select_at(app: App[Any], cell: Offset) -> None:
    """Focus the widget in a cell of the screen, and select its item there without opening it."""
    screen = app.screen
    widget = _find_focusable(app, cell)
    if widget is None:
        return
    screen.set_focus(widget, scroll_visible=False)
    if isinstance(widget, OptionList):
        line = screen.get_style_at(*cell).meta.get("option")
        if line is not None and not widget.get_option_at_index(line).disabled:
            widget.highlighted = line
    elif isinstance(widget, PaintedWidget):
        inside = cell - widget.content_region.offset
        entity = widget.get_entity(*inside)
        is_item = not (entity is None or isinstance(entity, Offer) or widget.has_buttons)
        if widget.has_field_at(inside):
            widget.enter_field_at(inside)
        elif is_item:
            widget.select(entity)


def _find_focusable(app: App[Any], cell: Offset) -> Widget | None:
    screen = app.screen
    return screen.get_focusable_widget_at(*cell) if screen.region.contains_point(cell) else None
