"""Runs one step of the installation, and shows that it is under way.

In a terminal, one line shows the step, its time and the tool's latest message. Elsewhere, only the step is printed.
All of it goes to standard error, so that the output of the command that follows can be redirected.
"""

import os
import re
import shutil
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from io import BufferedReader
from typing import Final

from installer.failures import InstallationFailed, explain_failure

REDRAW_S: Final = 0.1
PATIENCE_S: Final = 60
MEASURE_EVERY_S: Final = 2
TIME_TO_STOP_S: Final = 2
SPINNER: Final = "|/-\\"
DONE: Final = "done"
INTERRUPTED: Final = (-signal.SIGINT, 128 + signal.SIGINT, 0xC000013A)
"""The exit codes of a process that Ctrl+C has ended. The last is that of Windows."""


@dataclass(frozen=True)
class Outcome:
    """How a step ended."""

    has_succeeded: bool
    output: str


def interrupt_on_signals() -> None:
    """Treat a request to end, and a closed terminal, like Ctrl+C, so that the installer tidies up."""
    for name in ("SIGTERM", "SIGHUP"):
        number = getattr(signal, name, None)
        if number and signal.getsignal(number) == signal.SIG_DFL:
            signal.signal(number, signal.default_int_handler)


def say(text: str) -> None:
    """Print a line."""
    print(text, file=sys.stderr, flush=True)


def require_step(title: str, command: Sequence[str], variables: Mapping[str, str] = os.environ) -> None:
    """Like ``run_step``, but raise InstallationFailed if the command fails."""
    outcome = run_step(title, command, variables)
    if not outcome.has_succeeded:
        raise InstallationFailed(explain_failure(outcome.output))


def run_step(
    title: str,
    command: Sequence[str],
    variables: Mapping[str, str] = os.environ,
    measure_progress: Callable[[bytearray], int] | None = None,
) -> Outcome:
    """Run a command under a title. Raise ``KeyboardInterrupt`` if Ctrl+C ends it.

    ``measure_progress`` is given the output so far. If its answer doesn't rise for a minute, the step fails.
    """
    line = _StatusLine(title)
    variables = {**variables, "PYTHONIOENCODING": "utf-8", "PYTHONUNBUFFERED": "1", "NO_COLOR": "1"}
    try:
        process = subprocess.Popen(command, env=variables, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    except OSError as error:
        line.finish("failed")
        return Outcome(False, str(error))
    output = bytearray()
    reader = threading.Thread(target=_collect, args=(process.stdout, output), daemon=True)
    reader.start()
    watch = _Watch(measure_progress) if measure_progress else None
    try:
        while reader.is_alive():
            line.update(output.decode(errors="replace"))
            reader.join(REDRAW_S)
            if watch and watch.has_stalled(output):
                _stop(process)
                line.finish("given up after a minute without progress")
                return Outcome(False, output.decode(errors="replace"))
        if process.wait() in INTERRUPTED:
            raise KeyboardInterrupt
    except KeyboardInterrupt:
        _stop(process)
        line.finish("interrupted")
        raise
    line.finish("failed" if process.returncode else DONE)
    return Outcome(process.returncode == 0, output.decode(errors="replace"))


def _collect(stream: BufferedReader, output: bytearray) -> None:
    with stream:
        while chunk := stream.read1():
            output.extend(chunk)


def _stop(process: subprocess.Popen[bytes]) -> None:
    """Give a tool that has received Ctrl+C too the time to clean up."""
    with suppress(subprocess.TimeoutExpired):
        process.wait(TIME_TO_STOP_S)
    process.terminate()
    process.wait()


class _Watch:
    def __init__(self, measure: Callable[[bytearray], int]) -> None:
        self._measure = measure
        self._progress = 0
        self._measured_s = self._changed_s = time.monotonic()

    def has_stalled(self, output: bytearray) -> bool:
        """Return whether the step has made no progress for too long."""
        now_s = time.monotonic()
        if now_s - self._measured_s < MEASURE_EVERY_S:
            return False
        self._measured_s = now_s
        progress = self._measure(output)
        if progress > self._progress:  # an attempt that starts again and gets as far is no progress
            self._progress = progress
            self._changed_s = now_s
        return now_s - self._changed_s >= PATIENCE_S


class _StatusLine:
    def __init__(self, title: str) -> None:
        self._title = title
        self._started_s = time.monotonic()
        self._is_live = sys.stderr.isatty() and os.environ.get("TERM") != "dumb"
        self._asked_at = 0
        if not self._is_live:
            say(f"  {title}...")

    def update(self, output: str) -> None:
        """Show the latest message. An unfinished line may be a question, as when an index wants a user name."""
        if output.endswith(": "):
            self._ask(output)
            return
        spinner = SPINNER[int(time.monotonic() / REDRAW_S) % len(SPINNER)]
        message = output.strip().rpartition("\n")[2].strip()
        if counts := re.fullmatch(r"Progress (\d+) of ([1-9]\d*)", message):  # pip's bytes
            message = f"{int(counts[1]) / int(counts[2]):.0%}"
        self._draw(f"{spinner} {self._title} ({self._measure_s():.0f} s)  {message}")

    def finish(self, result: str) -> None:
        """Leave the step on the screen, with its result."""
        text = f"  {self._title}: {result} ({self._measure_s():.0f} s)"
        if self._is_live:
            self._draw(text, end="\n")
        elif result != DONE:
            say(text)

    def _ask(self, output: str) -> None:
        if self._asked_at != len(output):
            question = output[self._asked_at :].rpartition("\n")[2]  # the answer to an earlier one is not in the output
            self._asked_at = len(output)
            self._draw("", end="\r")
            print(question, end="", file=sys.stderr, flush=True)

    def _measure_s(self) -> float:
        return time.monotonic() - self._started_s

    def _draw(self, text: str, end: str = "") -> None:
        """Overwrite the line without escape sequences, which the Command Prompt may not understand."""
        if self._is_live:
            width = shutil.get_terminal_size().columns - 1
            plain = "".join(letter for letter in text if letter.isprintable())
            print(f"\r{plain[:width]:{width}}", end=end, file=sys.stderr, flush=True)
