"""Pauses, continues and ends the program when a terminal or a shell asks for it.

All of this waits for the event loop. Textual acts at once, even in the middle of a write: it then sometimes waits for
that write forever.
"""

import asyncio
import os
import signal
from collections.abc import Callable
from contextlib import suppress
from typing import Final

from textual.app import App

from app.terminal.widgets.internals import resume_terminal, suspend_process

SUSPENDED: Final = "chainroom is suspended. To come back, type fg and press enter."


def follow_signals(app: App[None], leave: Callable[[int], object]) -> None:
    """Follow signals from now on. The program ends by ``leave``, which gets the signal's number."""
    has_hung_up = False

    def hang_up(number: int) -> None:
        nonlocal has_hung_up
        if not has_hung_up:  # the system, the shell and the driver may all send it, and each would restart the saving
            has_hung_up = True
            leave(number)

    def suspend(_: int) -> None:
        app.app_suspend_signal.publish(app)  # Textual does so only for ctrl+z
        suspend_process(app, SUSPENDED)

    def resume(_: int) -> None:
        if os.isatty(0):
            resume_terminal(app)

    handlers = {"SIGTERM": leave, "SIGHUP": hang_up, "SIGTSTP": suspend, "SIGCONT": resume}
    for name, handler in handlers.items():
        with suppress(KeyError, RuntimeError):  # Windows, and a program run in a thread
            number = signal.Signals[name]
            asyncio.get_running_loop().add_signal_handler(number, handler, number)
