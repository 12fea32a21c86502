"""Recognizes a shortcut that was pressed with Caps Lock on. A terminal sends only the capital letter."""

from typing import Any

from textual.screen import Screen

from app.terminal.shell.accessibility import takes_letters
from app.terminal.shell.keys_in_force import find_bindings
from app.terminal.widgets.buttons import KeyButton


def find_meant_key(screen: Screen[Any], key: str) -> str:
    """Return the small letter of a capital one, if only the small one is a shortcut here; otherwise nothing."""
    if len(key) != 1 or not key.isupper() or takes_letters(screen.focused):
        return ""
    buttons = (button.key for button in screen.query(KeyButton) if button.is_on_screen)
    keys = {*find_bindings(screen), *buttons}
    return key.lower() if key.lower() in keys and key not in keys else ""
