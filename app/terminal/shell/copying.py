"""What ctrl+c copies. The first row that applies decides.

========================================== ==========================================================
there is                                   ctrl+c
========================================== ==========================================================
text that the mouse has selected           copies it, unless it is part of a secret
a field with a secret, such as a word      says to write it down
a field with selected text                 is left to the field
an item that the user has selected         copies its whole value, as y does
a secret on the screen                     says to write it down
nothing of that                            says how to quit, and how to copy
========================================== ==========================================================
"""

from typing import Final

from app.terminal.shell.accessibility import is_field
from app.terminal.shell.copy_notices import copy_text
from app.terminal.shell.keys_in_force import find_key
from app.terminal.shell.program import Program
from app.terminal.shell.run_screen import RunScreen
from app.terminal.widgets.field_list import FieldList
from app.terminal.widgets.lines import LinesWidget
from app.terminal.widgets.selecting import Selecting, is_secret

COPY_KEYS: Final = ("ctrl+c", "super+c")
CUT_KEY: Final = "ctrl+x"
WRITE_DOWN: Final = (
    "Nothing was copied, because other programs can read the clipboard. "
    "Write recovery words and private keys down on paper."
)


def handle_copy_key(app: Program, key: str) -> bool:
    """See a key before the screen does. Return whether it is used up."""
    screen = app.screen
    if not (key and isinstance(screen, Selecting)):
        return False
    if key not in COPY_KEYS:
        screen.forget_pointed()
    field = screen.focused if is_field(screen.focused) else None
    if key in COPY_KEYS and (text := screen.get_selected_text()):
        if screen.is_text_secret:
            app.show_notice(WRITE_DOWN)
        else:
            copy_text(app, text, "the selected text")
        return True
    if field is not None or not screen.selections:
        screen.forget_text()
    if key in (*COPY_KEYS, CUT_KEY) and field is not None and is_secret(field):
        app.show_notice(WRITE_DOWN)
        return True
    if key not in COPY_KEYS or (field is not None and field.selected_text and not getattr(field, "password", False)):
        return False
    if not _copy_item(app, screen):
        app.show_notice(_explain_nothing(screen))
    return True


def _copy_item(app: Program, screen: Selecting) -> bool:
    """Copy the item that the user has selected. Return whether there is one."""
    focused = screen.focused
    widget = screen.find_pointed()
    if widget is None and isinstance(focused, LinesWidget) and focused.selection is not None:
        widget = focused
    if widget is None:
        return False
    if widget is focused and isinstance(screen, RunScreen):
        if isinstance(widget, FieldList) and widget.count:
            widget.action_copy()
            return True
        if screen.get_focused_entity() is not None:
            screen.action_copy()
            return True
    value = widget.find_value()
    if value is None or not value.text.strip():
        return False
    copy_text(app, *value)
    return True


def _explain_nothing(screen: Selecting) -> str:
    if screen.shows_secret:
        return WRITE_DOWN
    key = find_key(screen, "thing.copy")
    return f"ctrl+q quits. {key} copies the selected item." if key else "ctrl+q quits."
