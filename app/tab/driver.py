"""Textual driver for the terminal on the page."""

from typing import Any

from textual import events
from textual.driver import Driver
from textual.geometry import Size

from app.tab.bridge import write
from app.terminal.widgets.internals import XTermParser

ON = "\x1b[?1049h\x1b[?25l\x1b[?2026$p"
OFF = "\x1b[?1049l\x1b[?25h"
MODES = (1000, 1003, 1006, 2004)
"""Mouse clicks, mouse movement, SGR mouse encoding and bracketed paste."""


class TabDriver(Driver):
    """One instance per start of the program."""

    size = (120, 36)
    current: TabDriver | None = None

    def __init__(self, app: Any, **options: Any) -> None:
        options["size"] = TabDriver.size
        super().__init__(app, **options)
        self._parser = XTermParser()

    def write(self, data: str) -> None:
        """Write to the terminal."""
        write(data)

    def start_application_mode(self) -> None:
        """Take over the terminal."""
        TabDriver.current = self
        self.write(ON + "".join(f"\x1b[?{mode}h" for mode in MODES))
        self.resize(*TabDriver.size)

    def stop_application_mode(self) -> None:
        """Restore the terminal."""
        TabDriver.current = None
        self.write("".join(f"\x1b[?{mode}l" for mode in MODES) + OFF)

    def disable_input(self) -> None:
        """Do nothing: there is no input thread."""

    def feed(self, data: str, age_s: float) -> None:
        """Process terminal input. It comes in whole keys, so there is no need to wait for more after an escape."""
        for event in (events.Key("escape", data),) if data == "\x1b" else self._parser.feed(data):
            event.time -= age_s
            self.process_message(event)

    def resize(self, columns: int, rows: int) -> None:
        """Report a new terminal size to the program."""
        size = Size(columns, rows)
        self.send_message(events.Resize(size, size))
