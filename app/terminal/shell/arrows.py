"""In every form, the arrows move between fields and buttons, unless they have work to do where the focus is."""

from itertools import takewhile
from typing import TYPE_CHECKING, Final

from textual.actions import SkipAction
from textual.widget import Widget
from textual.widgets import Button, Input, Select, TextArea

from app.terminal.widgets.internals import get_key_bindings
from app.terminal.widgets.keys import bind

_Base = Widget if TYPE_CHECKING else object

FORWARDS: Final = ("down", "right")
VERTICAL: Final = ("up", "down")
ARROW_BINDINGS: Final = (
    bind("up", "step('up')", "form.up", "Previous field or button", priority=True),
    bind("down", "step('down')", "form.down", "Next field or button", priority=True),
    bind("left", "step('left')", "form.left", "Previous button", priority=True),
    bind("right", "step('right')", "form.right", "Next button", priority=True),
)


def is_arrow_needed(focused: Widget | None, arrow: str, form: Widget) -> bool:
    """Return whether the focused part of a form uses an arrow itself."""
    if focused is None or isinstance(focused, Button | Select):
        return False
    if isinstance(focused, Input) and arrow not in VERTICAL:
        return bool(focused.value)
    if isinstance(focused, TextArea) and arrow == "down":
        return not focused.cursor_at_end_of_text
    if isinstance(focused, TextArea) and arrow == "right" and focused.read_only:
        return False  # there may be many lines to read
    inside = takewhile(lambda node: node is not form, focused.ancestors_with_self)
    bindings = [binding for node in inside for binding in get_key_bindings(node, arrow)]
    return any(not binding.action.startswith("scroll_") for binding in bindings)


class ArrowSteps(_Base):  # type: ignore[valid-type,misc]
    """Mixin for a form on a page, which also needs ``ARROW_BINDINGS``. Beyond its ends, the arrows scroll."""

    def opens_list(self, field: Input) -> bool:
        """Return whether ↓ opens a list in a field. → then leads on from the end of its text."""
        return False

    def keeps_arrow(self, focused: Widget, arrow: str) -> bool:
        """Return whether the focus stays where it is."""
        if isinstance(focused, Input) and arrow in FORWARDS and self.opens_list(focused):
            is_at_end = focused.cursor_at_end and focused.selection.is_empty
            may_complete = bool(focused.value) and focused.suggester is not None
            return arrow == "down" or may_complete or not is_at_end
        return is_arrow_needed(focused, arrow, self)

    def action_step(self, arrow: str) -> None:
        """Move to the next or previous field or button."""
        stops = [widget for widget in self.screen.focus_chain if self in widget.ancestors]
        focused = self.screen.focused
        if focused is None or focused not in stops or self.keeps_arrow(focused, arrow):
            raise SkipAction
        index = stops.index(focused) + (1 if arrow in FORWARDS else -1)
        if not 0 <= index < len(stops):
            raise SkipAction
        self.screen.set_focus(stops[index])
