"""chainroom in a pseudo-terminal, for tests that see only what a user sees."""

import os
import re
import signal
import sys
import time
from collections.abc import Callable, Sequence
from contextlib import suppress
from pathlib import Path

import pexpect
import pyte

from tests.helpers.quiet_pilot import PATIENCE_S

ROOT = Path(__file__).parents[2]
ASK_FOR_FRAMES = b"\x1b[?2026$p"
FRAMES_ARE_SUPPORTED = "\x1b[?2026;2$y"
FRAME_START = b"\x1b[?2026h"
FRAME_END = b"\x1b[?2026l"


class Terminal:
    """chainroom in a pseudo-terminal, with the screen that a user would see.

    It is this checkout's, unless ``installed`` names a virtual environment with another. A ``launcher`` is a command
    that gets the program's command as its arguments.
    """

    def __init__(
        self,
        home: Path,
        *arguments: str,
        columns: int = 120,
        rows: int = 36,
        installed: Path | None = None,
        launcher: Sequence[str] = (),
    ) -> None:
        environment = {**os.environ, "CHAINROOM_HOME": str(home), "TERM": "xterm-256color", "PYTHONWARNINGS": "error"}
        for name in ("NO_COLOR", "COLUMNS", "LINES"):  # the window reports its size
            environment.pop(name, None)
        command = [str(installed / "bin/chainroom")] if installed else [sys.executable, "-m", "app"]
        program, *before = [*launcher, *command]
        if installed:
            environment.pop("PYTHONPATH", None)
        self.screen = pyte.Screen(columns, rows)
        self._rows: dict[int, str] = {}
        self._stream = pyte.ByteStream(self.screen)
        self.raw = b""
        self._unpainted = b""
        self.process = pexpect.spawn(
            program, [*before, *arguments], cwd=str(installed or ROOT), env=environment, dimensions=(rows, columns)
        )
        self.process.delaybeforesend = None

    def read(self) -> str:
        """Process the output, and return the screen as text."""
        data = b""
        if self.process.ptyproc.fileobj.closed:
            time.sleep(0.05)
        else:
            with suppress(pexpect.TIMEOUT, pexpect.EOF):
                data = self.process.read_nonblocking(1 << 16, timeout=0.05)
        self.raw += data
        self._feed_whole_frames(data)
        for y in self.screen.dirty:
            row = self.screen.buffer[y]
            self._rows[y] = "".join([row[x].data for x in range(self.screen.columns)])
        self.screen.dirty.clear()
        return "\n".join(self._rows[y] for y in range(self.screen.lines))

    def _feed_whole_frames(self, data: bytes) -> None:
        """Hold back a frame until its end has arrived, as terminals do that support synchronised output."""
        if ASK_FOR_FRAMES in data:
            with suppress(OSError):  # the program may have ended
                self.process.send(FRAMES_ARE_SUPPORTED)
        self._unpainted += data
        end = self._find_unfinished(self._unpainted)
        self._paint(self._unpainted[:end])
        self._unpainted = self._unpainted[end:]

    def _find_unfinished(self, data: bytes) -> int:
        start = data.rfind(FRAME_START)
        return start if start > data.rfind(FRAME_END) else len(data)

    def _paint(self, data: bytes) -> None:
        self._stream.feed(data)

    def wait_for(self, text: str) -> str:
        """Return the screen once it shows a text."""
        return self.wait_until(lambda shown: text in shown, f"{text!r} never came")

    def wait_until(self, holds: Callable[[str], bool], problem: str) -> str:
        """Return the screen once the condition holds."""
        end_s = time.monotonic() + PATIENCE_S
        while time.monotonic() < end_s:
            shown = self.read()
            if holds(shown):
                return shown
        raise AssertionError(f"{problem}:\n" + "\n".join(self.screen.display))

    def press(self, keys: str | bytes) -> None:
        """Type."""
        self.process.send(keys)

    def move_mouse(self, x: int, y: int) -> None:
        """Move the pointer to a cell, with no button down."""
        self.press(f"\x1b[<35;{x + 1};{y + 1}M")

    def resize(self, columns: int, rows: int) -> None:
        """Change the size of the window."""
        self.screen.resize(rows, columns)
        self.process.setwinsize(rows, columns)

    def leave(self, number: int = 0) -> int:
        """Read to the end. Return the exit code, or the signal that killed the program as a negative number.

        The program gets the signal ``number`` again and again, because it must not matter when it comes.
        """
        end_s = time.monotonic() + PATIENCE_S
        next_s = 0.0
        while self.process.isalive() and time.monotonic() < end_s:
            if time.monotonic() > next_s:  # answering it takes a moment
                self.process.kill(number)
                next_s = time.monotonic() + 0.5
            self.read()
        self.read()
        self.close()
        return int(self.process.exitstatus if self.process.signalstatus is None else -self.process.signalstatus)

    def close(self) -> None:
        """Terminate the program if it is still running. pexpect alone gives up if that takes longer than a moment."""
        if self.process.isalive():
            with suppress(OSError):  # it may just have ended
                os.killpg(self.process.pid, signal.SIGKILL)  # its group, because of a launcher
            self.process.wait()
        self.process.close()


def read_words(shown: str) -> dict[int, str]:
    """The recovery phrase by number, once the step is completely painted."""
    is_painted = "step 2/4" in shown and "step 1/4" not in shown and "••" not in shown
    return {int(position): word for position, word in re.findall(r"\b(\d+) ([a-z]+)\b", shown)} if is_painted else {}


def read_asked_words(shown: str) -> list[int]:
    """The positions of the words that the check of the copy asks for."""
    return [int(position) for position in re.findall(r"word (\d+) ", shown)]
