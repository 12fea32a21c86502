"""chainroom in a real terminal, with a way to compare that terminal's screen with a fresh paint.

This module is also the program's launcher. On SIGUSR1, the program writes its fresh paint into a comment that terminals
ignore, so the paint's place in the output says which screen it belongs to.
"""

import asyncio
import re
import signal
import sys
from base64 import b64decode, b64encode

import pyte

from app.terminal.application import ChainroomApp
from tests.helpers.fresh_paint import describe_stale, paint_fresh
from tests.helpers.real_terminal import Terminal

COMMENT = re.compile(rb"\x1b]777;([\w+/=]+)\x07")
COMPARISONS = 6
"""A live screen is often a frame ahead of the terminal. A stale cell differs in the same way in so many comparisons."""


def write_fresh_paint(app):
    rows = [f"\x1b[{y};1H{strip.render(app.console)}" for y, strip in enumerate(paint_fresh(app), 1)]
    app._driver.write(f"\x1b]777;{b64encode(''.join(rows).encode()).decode()}\x07")


def read_screen_cells(screen):
    rows = [[screen.buffer[y][x] for x in range(screen.columns)] for y in range(screen.lines)]
    return [[(" ", cell.bg) if cell.data == " " and not cell.reverse else cell for cell in row] for row in rows]


class WatchedTerminal(Terminal):
    def __init__(self, home, *arguments, **size):
        self._screens = None
        super().__init__(home, *arguments, launcher=(sys.executable, "-m", __name__), **size)

    def _paint(self, data):
        before, *rest = COMMENT.split(data)
        super()._paint(before)
        for paint, after in zip(rest[::2], rest[1::2], strict=True):
            blank = pyte.Screen(self.screen.columns, self.screen.lines)
            pyte.ByteStream(blank).feed(b64decode(paint))
            self._screens = read_screen_cells(self.screen), read_screen_cells(blank)
            super()._paint(after)

    def _find_unfinished(self, data):
        start = data.rfind(b"\x1b]")
        is_in_comment = start > data.rfind(b"\x07")
        return min(super()._find_unfinished(data), start if is_in_comment else len(data))

    def _take_screens(self):
        self._screens = None
        self.process.kill(signal.SIGUSR1)
        self.wait_until(lambda _: self._screens is not None, "no fresh paint came")
        return self._screens

    def check_fresh(self):
        """Assert that the screen equals a fresh paint, in characters and colours."""
        lasting = None
        for _ in range(COMPARISONS):
            shown, fresh = self._take_screens()
            differing = {
                (x, y, old, new)
                for y, rows in enumerate(zip(shown, fresh, strict=True))
                for x, (old, new) in enumerate(zip(*rows, strict=True))
                if old != new
            }
            lasting = differing if lasting is None else lasting & differing
            if not lasting:
                return
            self.read()
        raise AssertionError(f"the screen is stale:\n{describe_stale(shown, fresh)}")


def answer_signals(app):
    asyncio.get_running_loop().add_signal_handler(signal.SIGUSR1, app.call_after_refresh, write_fresh_paint, app)


if __name__ == "__main__":
    from app.__main__ import main

    ChainroomApp.on_ready = answer_signals
    del sys.argv[1:4]  # python -m app
    main()
