"""Whether the terminal's window has the focus, as far as the terminal reports it, and the click that returns it."""

import asyncio
from contextlib import suppress
from math import inf
from typing import Final

from textual import events

RETURN_S: Final = 0.2
"""Longest time between a click and the report of the focus that it has brought."""


class WindowFocus:
    """Follows the terminal's reports. A terminal that sends none is never thought to be away."""

    def __init__(self) -> None:
        self.losses = 0
        """How often the window has lost the focus."""
        self._is_back = asyncio.Event()
        self._is_back.set()
        self._returned_s = -inf

    def note(self, report: events.AppFocus | events.AppBlur) -> None:
        """Take a report."""
        if isinstance(report, events.AppBlur):
            self.losses += 1
            self._is_back.clear()
        elif not self._is_back.is_set():
            self._returned_s = report.time
            self._is_back.set()

    async def is_returning(self, press: events.MouseDown) -> bool:
        """Return whether a press is the one that has given the window its focus. Its report may come just after it."""
        if not self._is_back.is_set():
            with suppress(TimeoutError):
                await asyncio.wait_for(self._is_back.wait(), RETURN_S)
            self._is_back.set()
        is_returning = abs(press.time - self._returned_s) <= RETURN_S
        if is_returning:
            self._returned_s = -inf
        return is_returning
