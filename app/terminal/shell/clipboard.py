"""Copying to the clipboard.

A program can only ask its terminal to copy. Some terminals ignore that, and none answers. So no message claims that
something was copied, and the text can always be had in another way.
"""

from math import inf
from typing import Final

from app.terminal.shell.presses import read_time_s
from app.terminal.shell.program import Program, find_page

PROBABLY_COPIED: Final = "Your clipboard should now contain"
BY_HAND: Final = "Hold shift (fn or option on a Mac) and select the text with the mouse, or write it to a file."
AGAIN_S: Final = 60.0
"""Time to try pasting, and to come back."""


def copy_text(app: Program, text: str, what: str) -> None:
    """Ask the terminal to copy a text, and say so. If it is copied again soon after, show it, unless presenting."""
    is_again = text == app.clipboard and read_time_s() < app.copied_s + AGAIN_S
    app.copy_to_clipboard(text)
    if is_again and not app.is_presenting:
        app.press_guard.once(lambda: show_text(app, text))
        return
    app.copied_s = read_time_s()
    shown = text if len(text) <= 24 else f"{text[:12]}…{text[-8:]}"
    named = what if "\n" in text else f"{what}: {shown}"
    app.show_notice(f"{PROBABLY_COPIED} {named}. If pasting doesn't work, copy again to see the full text.")


def show_text(app: Program, text: str) -> None:
    """Show a text in full, for a terminal that doesn't copy."""
    app.copied_s = -inf
    app.push_screen(find_page("shell.dialogs:TextDialog")("Copy it by hand", BY_HAND, text))
