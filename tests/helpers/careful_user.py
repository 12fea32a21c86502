"""Presses in a real terminal that respect the guard against double presses."""

import re
import time
from collections.abc import Callable

from app.terminal.shell.presses import MOMENT_S
from tests.helpers.real_terminal import Terminal

READING_S = MOMENT_S + 0.3
AGAIN_AFTER_S = 5.0
"""Time after which a press is repeated if the program says that it came too soon."""


class CarefulUser:
    """A user who reads the screen before acting. Each step ends when the expected text is there."""

    def __init__(self, terminal: Terminal) -> None:
        self.terminal = terminal

    def confirm(self, act: Callable[[], None], expected: str) -> str:
        """Read for a moment, act, and return the first screen that matches a pattern."""
        due_s = time.monotonic() + READING_S
        self.terminal.wait_until(lambda _: time.monotonic() > due_s, "time stood still")
        return self.act_at_once(act, expected)

    def act_at_once(self, act: Callable[[], None], expected: str) -> str:
        """Like ``confirm``, on a screen that has been read."""
        act()
        patience_s = AGAIN_AFTER_S
        due_s = time.monotonic() + patience_s
        was_dropped = False
        had_notice = False

        def has_come(shown: str) -> bool:
            nonlocal due_s, patience_s, was_dropped, had_notice
            if re.search(expected, shown):
                return True
            # A page shows the notice for a moment. A dialog keeps it, also just after the press that does count.
            has_notice = "too soon" in shown
            was_dropped = was_dropped or (has_notice and not had_notice)
            had_notice = has_notice
            if (was_dropped or has_notice) and time.monotonic() > due_s:
                was_dropped = False
                act()
                patience_s *= 2
                due_s = time.monotonic() + patience_s
            return False

        return self.terminal.wait_until(has_come, f"{expected!r} never came")

    def locate(self, text: str) -> tuple[int, int]:
        """Return the column and the row of a text's last occurrence."""
        rows = self.terminal.wait_for(text).splitlines()
        y = max(index for index, row in enumerate(rows) if text in row)
        return rows[y].rindex(text), y
