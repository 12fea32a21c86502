"""The three clipboards: the desktop's, the terminal's and the program's own.

A copy goes to all three. Some terminals ignore the request, and none answers, so only the desktop's can be known to
have the text. A paste comes from the desktop's. The program's own may be out of date, and a password shows nothing of
what it gets, so that one is used only where it can do no harm.
"""

import asyncio
from collections.abc import Callable
from functools import partial
from typing import Final, NamedTuple

from textual import events
from textual.app import App
from textual.widgets import Input

from app.base import system_clipboard
from app.base.background import IS_POSSIBLE, run_beside
from app.terminal.shell.accessibility import is_field, takes_letters
from app.terminal.shell.input_decoder import build_paste
from app.terminal.shell.presses import PressGuard
from app.terminal.shell.window_focus import WindowFocus
from app.terminal.widgets.workers import start_worker

PASTE_KEY: Final = "your terminal's key, usually ctrl+shift+v" if IS_POSSIBLE else "ctrl+v"
HOW_TO_PASTE: Final = f"press {PASTE_KEY} (cmd+v on a Mac)."
NO_TEXT: Final = "Nothing was pasted: the clipboard gave no text, so it may be empty or hold a picture."


class Copy(NamedTuple):
    """How a copy went."""

    is_certain: bool
    advice: str = ""
    """What would make the next one work; empty if nothing is known to."""


class Clipboards:
    """Copies and pastes for a program, in the order of the user's keys."""

    def __init__(self, app: App[None], focus: WindowFocus, guard: PressGuard) -> None:
        self._app = app
        self._focus = focus
        self._guard = guard
        self._turn = asyncio.Lock()
        self._losses = 0
        """How often the window had lost the focus at the latest copy."""

    def copy(self, text: str, report: Callable[[Copy], object] = lambda _: None) -> None:
        """Copy a text, and call ``report`` when that is over. An empty text would only wipe the clipboard."""
        if not text:
            return
        App.copy_to_clipboard(self._app, text)
        self._losses = self._focus.losses
        if system_clipboard.can_write():
            start_worker(self._app, partial(self._write, text, report), group="clipboard")
        else:
            report(Copy(is_certain=False))

    async def _write(self, text: str, report: Callable[[Copy], object]) -> None:
        async with self._turn:
            is_written = await run_beside(system_clipboard.write, text)
        is_certain = is_written and system_clipboard.is_users()
        report(Copy(is_certain, "" if is_certain else _advise()))

    async def fetch_paste(self) -> events.Paste | None:
        """Return what ``ctrl+v`` pastes, as a terminal would send it. If that is nothing, tell the user why."""
        data = None
        if system_clipboard.is_users():
            async with self._turn:
                data = await run_beside(system_clipboard.read)
        if data:
            return build_paste(data)
        if data is not None or (system_clipboard.is_users() and not system_clipboard.lacks_tool()):
            self._guard.report(f"{NO_TEXT} If you did copy a text, {HOW_TO_PASTE}")
        elif self._can_paste_own():
            whose = "This is chainroom's own last copy."
            self._app.notify(f"{whose} To paste from another program, {HOW_TO_PASTE} {_advise()}".strip())
            return events.Paste(self._app.clipboard)
        else:
            self._guard.report(f"Nothing was pasted. To paste, {HOW_TO_PASTE} {_advise()}".strip())
        return None

    def _can_paste_own(self) -> bool:
        focused = self._app.focused
        if not (self._app.clipboard and is_field(focused) and takes_letters(focused)):
            return False
        if isinstance(focused, Input):
            return not focused.password and self._focus.losses == self._losses
        return True


def _advise() -> str:
    if not system_clipboard.lacks_tool():
        return ""
    tool = "wl-clipboard" if system_clipboard.needs_wayland_tool() else "xclip, or wl-clipboard on Wayland"
    return f"To let chainroom use the clipboard, install {tool}."
