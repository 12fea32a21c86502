"""The driver for terminals on Linux and macOS. Unlike Textual's own, it survives any input, and notices its end."""

import errno
import os
import select
import signal
import sys
import time
from contextlib import suppress
from typing import Any, Final

from textual.app import App
from textual.drivers.linux_driver import LinuxDriver

from app.terminal.shell.input_decoder import InputDecoder
from app.terminal.widgets.internals import report_crash, set_output

_POLL_S: Final = 0.1
_READ_BYTES: Final = 4096


class _Output:
    """Drops what a closed terminal can't take. An error would end Textual's writer, for which the program waits."""

    def __init__(self) -> None:
        self._stream = sys.__stderr__ or sys.stderr

    def write(self, text: str) -> None:
        with suppress(OSError):
            self._stream.write(text)

    def flush(self) -> None:
        with suppress(OSError):
            self._stream.flush()


class UnixDriver(LinuxDriver):
    """Reads the terminal through an ``InputDecoder``."""

    def __init__(self, app: App[Any], **options: Any) -> None:
        super().__init__(app, **options)
        self._program = app
        set_output(self, _Output())

    def run_input_thread(self) -> None:
        """Pass input on until the program stops reading. If the input ends first, hang up."""
        try:
            self._pass_input_on()
        except Exception as error:  # Textual would print a traceback, and exit with 0
            self._program.call_later(report_crash, self._program, error)
            return
        # A launcher may keep the signal to itself. It is repeated, since a program that is starting may ignore it.
        while not self.exit_event.wait(_POLL_S):
            os.kill(os.getpid(), signal.SIGHUP)

    def _pass_input_on(self) -> None:
        decoder = InputDecoder()
        read_s = time.monotonic()
        while not self.exit_event.is_set():
            data = self._read(min(_POLL_S, decoder.patience_s))
            if data is None:
                return
            if data:
                read_s = time.monotonic()
            elif time.monotonic() < read_s + decoder.patience_s:
                continue
            for message in decoder.feed(data) if data else decoder.flush():
                self.process_message(message)

    def _read(self, timeout_s: float) -> bytes | None:
        """Return the bytes that arrive in time, or None if the input has ended."""
        try:
            readable, _, _ = select.select([self.fileno], [], [], timeout_s)
            if not readable:
                return b""
            return os.read(self.fileno, _READ_BYTES) or None
        except BlockingIOError:  # another program has taken them
            return b""
        except OSError as error:
            if error.errno in (errno.EIO, errno.ENXIO, errno.EBADF):  # how systems report a closed terminal
                return None
            raise
