"""What the mouse has selected on a screen: a text, or the item of a painted widget.

A text is kept as it was when it was selected. If the run changes it, its highlight goes, but it can still be copied
until the next press.
"""

from collections.abc import Iterator
from contextlib import suppress
from typing import TYPE_CHECKING, Any, Final

from textual import events
from textual.errors import NoWidget
from textual.geometry import Offset
from textual.screen import Screen
from textual.scroll_view import ScrollView
from textual.selection import Selection
from textual.timer import Timer
from textual.widget import Widget

from app.terminal.widgets.canvas import DRAG_CELLS, PaintedWidget

if TYPE_CHECKING:
    _Base = Screen[Any]
else:
    _Base = object

CHECK_EVERY_S: Final = 0.1
SECRET: Final = "secret"
"""The CSS class of what shows recovery words or private keys, which are never copied."""


def is_secret(widget: Widget) -> bool:
    """Return whether a widget is, or lies in, something that is never copied."""
    return any(node.has_class(SECRET) for node in widget.ancestors_with_self)


class Selecting(_Base):
    """Mixin for screens. List it before the screen's class."""

    _selected_text = ""
    _text_widgets: tuple[Widget, ...] = ()
    _next_check: Timer | None = None
    _pressed_widget: PaintedWidget | None = None
    _focused_at_press: Widget | None = None

    def get_selected_text(self) -> str | None:
        """Return the selected text; None if there is none, or if it has been hidden since."""
        is_shown = any(widget.is_attached and widget.region for widget in self._text_widgets)
        return self._selected_text if is_shown and self._selected_text.strip() else None

    @property
    def is_text_secret(self) -> bool:
        """Whether a part of the selected text is secret."""
        return any(map(is_secret, self._text_widgets))

    @property
    def shows_secret(self) -> bool:
        """Whether anything on this screen is secret."""
        return is_secret(self) or any(widget.region for widget in self.query(f".{SECRET}"))

    def find_pointed(self) -> PaintedWidget | None:
        """Return the widget on whose item the mouse was pressed last, unless the user has moved on."""
        widget = self._pressed_widget
        is_current = widget is not None and widget.is_attached and self.focused is self._focused_at_press
        return widget if is_current and widget and widget.region and widget.pointed is not None else None

    def forget_pointed(self) -> None:
        """Let go of the item that the mouse pointed at. The focused widget keeps it, since keys move it, too."""
        if self._pressed_widget is not None and self._pressed_widget is not self.focused:
            self._pressed_widget.point_at(None)

    def forget_text(self) -> None:
        """Select no text. A drag that has just begun goes on."""
        self._selected_text = ""
        self._text_widgets = ()
        self.selections = {}

    def on_mouse_down(self, event: events.MouseDown) -> None:
        """Begin another selection. A field that has taken the mouse makes its own."""
        self.forget_text()
        if self.app.mouse_captured:
            self.clear_selection()
        former = self._pressed_widget
        self._pressed_widget = None
        self._focused_at_press = self.focused
        with suppress(NoWidget):
            widget, _ = self.get_widget_at(*event.screen_offset)
            self._pressed_widget = widget if isinstance(widget, PaintedWidget) else None
        if former is not None and former is not self._pressed_widget:
            former.point_at(None)

    def on_descendant_focus(self) -> None:
        """Let go of an item that the keys have left."""
        if self._pressed_widget is not None and self.focused is not self._focused_at_press:
            self._pressed_widget.point_at(None)

    def validate_selections(self, selections: dict[Widget, Selection]) -> dict[Widget, Selection]:
        """Leave out the widgets without text to select. Textual includes the one on which a drag ends."""
        return {widget: selection for widget, selection in selections.items() if widget.allow_select}

    def watch_selections(self) -> None:
        """Keep the text. A drag that has selected some follows no link."""
        if not self.selections:
            return
        self._selected_text = self._read_selected_text()
        self._text_widgets = tuple(self.selections)
        if len(self._selected_text) > DRAG_CELLS:
            self.suppress_click()
        if self._next_check is None:
            self._next_check = self.set_timer(CHECK_EVERY_S, self._check_selected_text)

    def _check_selected_text(self) -> None:
        self._next_check = None
        if self._read_selected_text() != self._selected_text:
            self.selections = {}
        elif self.selections:
            self._next_check = self.set_timer(CHECK_EVERY_S, self._check_selected_text)

    def _read_selected_text(self) -> str:
        return "".join(self._iter_texts()).strip("\n")

    def _iter_texts(self) -> Iterator[str]:
        """Yield the selected parts. A triple click also takes containers, for which Textual has placeholders."""
        for widget, selection in self.selections.items():
            has_text = isinstance(widget, ScrollView) or not widget.is_container
            if widget.is_attached and has_text and widget.region:
                with suppress(IndexError):  # Textual's answer to a text that has become shorter
                    yield from widget.get_selection(selection) or ()

    def get_widget_and_offset_at(self, x: int, y: int) -> tuple[Widget | None, Offset | None]:
        """Take a panel's frame for the nearest cell inside. Textual would forget how far the text is scrolled."""
        widget, offset = super().get_widget_and_offset_at(x, y)
        if not (isinstance(widget, ScrollView) and widget.allow_select and widget.scrollable_content_region):
            return widget, offset
        inside = widget.scrollable_content_region
        nearest = inside.offset + (Offset(x, y) - inside.offset).clamp(*inside.size)
        return (widget, offset) if nearest == (x, y) else super().get_widget_and_offset_at(*nearest)
