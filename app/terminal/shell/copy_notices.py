"""What the user is told about a copy. Unless it is known to have worked, the text can be had in another way."""

from functools import partial
from math import inf
from typing import Final

from app.terminal.shell.clipboard_access import Copy
from app.terminal.shell.presses import read_time_s
from app.terminal.shell.program import Program, find_page

PROBABLY_COPIED: Final = "Your clipboard should now contain"
BY_HAND: Final = "Hold shift (fn or option on a Mac) and select the text with the mouse, or write it to a file."
AGAIN_S: Final = 60.0
"""Time to try pasting, and to come back."""


def copy_text(app: Program, text: str, what: str) -> None:
    """Copy a text, and say so. If an uncertain copy is repeated soon after, show the text, unless presenting."""
    is_again = text == app.clipboard and read_time_s() < app.copied_s + AGAIN_S
    if not text:
        app.show_notice("There is nothing to copy here.")
    elif is_again and not app.is_presenting:
        app.clipboards.copy(text)
        app.press_guard.once(lambda: show_text(app, text))
    else:
        shown = text if len(text) <= 24 else f"{text[:12]}…{text[-8:]}"
        app.clipboards.copy(text, partial(_report, app, what if "\n" in text else f"{what}: {shown}"))


def _report(app: Program, named: str, copy: Copy) -> None:
    app.copied_s = -inf if copy.is_certain else read_time_s()
    named = named if named.endswith((".", "?", "!")) else f"{named}."
    doubt = f"{PROBABLY_COPIED} {named} If pasting doesn't work, copy again to see the full text. {copy.advice}"
    app.show_notice(f"Copied {named}" if copy.is_certain else doubt.strip(), is_answer=True)


def show_text(app: Program, text: str) -> None:
    """Show a text in full, for a terminal that doesn't copy."""
    app.copied_s = -inf
    app.push_screen(find_page("shell.dialogs:TextDialog")("Copy it by hand", BY_HAND, text))
