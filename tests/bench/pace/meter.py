"""The processor time and the peak memory of a command, with all the processes that it starts. Needs Linux."""

import ctypes
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path
from typing import NamedTuple

import pyte

from tests.bench.bench_interface import ROOT, Terminal
from tests.bench.pace.rows import Row

CHAINROOM = [str(Path(sys.executable).with_name("chainroom"))]
PR_SET_CHILD_SUBREAPER = 36
PATIENCE_S = 300
WINDOW = (120, 36)


class Cost(NamedTuple):
    seconds: float
    megabytes: float
    """Of the largest process."""


class Failed(Exception):
    """A command didn't do its job, so its time means nothing."""


def build_environment(folder: Path) -> dict[str, str]:
    """Return the environment of a user whose files are in this folder."""
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("CHAINROOM_")}
    inherited.pop("PYTHONDONTWRITEBYTECODE", None)  # an installed program is compiled
    own = {"CHAINROOM_HOME": folder / "home", "CHAINROOM_PASSWORD_FILE": folder / "password", "PYTHONPATH": ROOT}
    return inherited | {name: str(path) for name, path in own.items()}


def measure_row(row: Row, size: str, folder: Path) -> Cost:
    """Run a row's command in a folder that has its input. Raises Failed."""
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)  # so that workers which outlive their parent count
    values = {"size": size, "hours": size.removesuffix("h"), "folder": folder, "port": _find_free_port()}
    with ExitStack() as stack:
        if row.beside is not None:
            line, ready = row.beside
            other = stack.enter_context(_start_in_terminal(line.format_map(values).split(), folder))
            values |= _wait_for(other, pyte.Screen(*WINDOW), ready)
        if not row.is_cached:
            shutil.rmtree(folder / "home" / "cache")
        words = f"{row.command} {row.arguments}".format_map(values).split()
        dialogue = [part.format_map(values) for part in row.dialogue]
        return _measure_dialogue(words, dialogue, folder) if dialogue else _measure_to_end(words, folder)


def _measure_to_end(words: Sequence[str], folder: Path) -> Cost:
    log = folder / "log"
    with log.open("wb") as output:
        streams = {"stdin": subprocess.DEVNULL, "stdout": output, "stderr": output}
        environment = build_environment(folder)
        process = subprocess.Popen([*CHAINROOM, *words], cwd=folder, env=environment, process_group=0, **streams)
    try:
        cost = _collect(process)
    finally:
        _kill(process)  # Ctrl+C doesn't reach its group
    if process.returncode:
        raise Failed(log.read_text(encoding="utf-8")[-300:].strip())
    return cost


def _measure_dialogue(words: Sequence[str], dialogue: Sequence[str], folder: Path) -> Cost:
    screen = pyte.Screen(*WINDOW)
    with _start_in_terminal(words, folder) as terminal:
        for keys, pattern in zip(("", *dialogue[1::2]), dialogue[::2], strict=True):
            os.write(terminal.master, keys.encode())
            _wait_for(terminal, screen, pattern)
        _kill(terminal.process)
        return _collect(terminal.process)


@contextmanager
def _start_in_terminal(words: Sequence[str], folder: Path) -> Iterator[Terminal]:
    terminal = Terminal([*CHAINROOM, *words], str(folder / "home"))
    try:
        yield terminal
    finally:
        _kill(terminal.process)
        _collect(terminal.process)
        os.close(terminal.master)


def _wait_for(terminal: Terminal, screen: pyte.Screen, pattern: str) -> dict[str, str]:
    """Read until the pattern is on the screen, and return its groups."""
    stream = pyte.ByteStream(screen)
    end_s = time.monotonic() + PATIENCE_S
    while not (found := re.search(pattern, seen := "\n".join(screen.display))):
        data = terminal.read(PATIENCE_S)
        if not data or time.monotonic() > end_s:
            raise Failed(f"{pattern!r} never came on this screen:\n{seen}")
        stream.feed(data)
    return found.groupdict()


def _kill(process: subprocess.Popen[bytes]) -> None:
    if process.returncode is None:
        os.killpg(process.pid, signal.SIGKILL)


def _collect(process: subprocess.Popen[bytes]) -> Cost:
    """Wait for a process and the rest of its group."""
    seconds = 0.0
    kilobytes = 0
    with suppress(ChildProcessError):
        while True:
            ended, status, usage = os.wait4(-process.pid, 0)
            seconds += usage.ru_utime + usage.ru_stime
            kilobytes = max(kilobytes, usage.ru_maxrss)
            if ended == process.pid:
                process.returncode = os.waitstatus_to_exitcode(status)
    return Cost(seconds, kilobytes / 1024)


def _find_free_port() -> int:
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]
