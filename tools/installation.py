"""Start the commands of another installation: with redirected streams, as a server, or in a terminal."""

import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Final

TIMEOUT_S: Final = 120
POLL_S: Final = 0.05
ROWS: Final = 40
COLUMNS: Final = 140
KEPT_BYTES: Final = 1 << 16
ESCAPE_SEQUENCE: Final = re.compile(rb"\x1b\[[0-?]*[@-~]")
PRESS_CTRL_C: Final = """
import ctypes, signal, sys
kernel = ctypes.windll.kernel32
kernel.FreeConsole()
is_attached = kernel.AttachConsole(int(sys.argv[1]))
kernel.SetConsoleCtrlHandler(None, True)
sys.exit(not (is_attached and kernel.GenerateConsoleCtrlEvent(signal.CTRL_C_EVENT, 0)))
"""
"""On Windows, Ctrl+C goes to all processes of a console. So a server gets its own, and this script joins it."""
if sys.platform == "win32":
    import ctypes

    SERVER_FLAGS = subprocess.CREATE_NO_WINDOW
    ctypes.windll.kernel32.SetConsoleCtrlHandler(None, False)  # a server would inherit that Ctrl+C is ignored
else:
    SERVER_FLAGS = 0


class CheckFailed(Exception):
    """A command didn't do what it should."""


def require(condition: object, problem: str) -> None:
    """Fail the current check unless a condition holds."""
    if not condition:
        raise CheckFailed(problem)


@dataclass(frozen=True)
class Server:
    """A command that goes on until it is stopped, and the file that its output goes to."""

    process: subprocess.Popen[bytes]
    output: Path

    def wait_for(self, pattern: str) -> re.Match[str]:
        """Wait until the output contains a pattern."""
        deadline_s = time.monotonic() + TIMEOUT_S
        while not (match := re.search(pattern, text := self._read())):
            require(self.process.poll() is None, f"The command ended before {pattern!r}: {text}")
            require(time.monotonic() < deadline_s, f"{pattern!r} never appeared: {text}")
            time.sleep(POLL_S)
        return match

    def stop(self) -> None:
        """Interrupt the command, which must end with exit code 0."""
        if sys.platform == "win32":
            exit_code = subprocess.call([sys.executable, "-c", PRESS_CTRL_C, str(self.process.pid)])
            require(exit_code == 0, "Ctrl+C could not be sent.")
        else:
            self.process.send_signal(signal.SIGINT)
        require(self.process.wait(TIMEOUT_S) == 0, f"The command ended badly: {self._read()}")

    def _read(self) -> str:
        return self.output.read_text(encoding="utf-8", errors="replace")


@dataclass(frozen=True)
class Terminal:
    """A command in a pseudo-terminal.

    Its output is read as text, not as a screen: Wine's console breaks lines even within escape sequences.
    """

    process: Any
    """From ``pexpect.spawn``, which Windows doesn't have."""

    def wait_for(self, pattern: str) -> re.Match[str]:
        """Wait until new output, without line breaks and escape sequences, contains a pattern."""
        import pexpect

        deadline_s = time.monotonic() + TIMEOUT_S
        output = b""
        text = ""
        while not (match := re.search(pattern, text)):
            require(time.monotonic() < deadline_s, f"{pattern!r} never appeared: {text[-2000:]}")
            try:
                output = output[-KEPT_BYTES:] + self.process.read_nonblocking(KEPT_BYTES, timeout=1)
            except pexpect.TIMEOUT:
                continue
            except pexpect.EOF:
                raise CheckFailed(f"The command ended before {pattern!r}: {text[-2000:]}") from None
            text = ESCAPE_SEQUENCE.sub(b"", output.translate(None, b"\r\n")).decode(errors="replace")
        return match

    def quit(self, keys: str) -> None:
        """Type keys that must end the command with exit code 0."""
        import pexpect

        self.process.send(keys)
        has_ended = self.process.expect([pexpect.EOF, pexpect.TIMEOUT], timeout=TIMEOUT_S) == 0
        require(has_ended and self.process.wait() == 0, f"The command ended badly: {self.process.before[-1000:]!r}")


@dataclass(frozen=True)
class Installation:
    """A Python that has chainroom, and an empty folder for its files."""

    python: tuple[str, ...]
    folder: Path
    variables: dict[str, str] = field(default_factory=dict)

    def run(self, line: str, stdin: str = "", exit_code: int = 0) -> str:
        """Run a command with redirected streams. Return its output, or its error if it should fail."""
        ended = subprocess.run(
            self._build_command(line),
            input=stdin.encode(),
            capture_output=True,
            cwd=self.folder,
            env=self._build_environment(),
            timeout=TIMEOUT_S,
            check=False,
        )
        require(ended.returncode == exit_code, f"{line}: {ended.stderr.decode(errors='replace')}")
        return (ended.stderr if exit_code else ended.stdout).decode()

    def can_import(self, module: str) -> bool:
        """Return whether an optional package is there. The quick tests fail in CI if one is missing that should be."""
        ended = subprocess.run([*self.python, "-c", f"import {module}"], capture_output=True, check=False)
        return ended.returncode == 0

    @contextmanager
    def start_server(self, line: str) -> Iterator[Server]:
        """Run a command in the background, and end it afterwards."""
        output = self.folder / "server.txt"
        with output.open("wb") as file:
            process = subprocess.Popen(
                self._build_command(line),
                stdin=subprocess.DEVNULL,
                stdout=file,
                stderr=subprocess.STDOUT,
                cwd=self.folder,
                env=self._build_environment(),
                creationflags=SERVER_FLAGS,
            )
        try:
            yield Server(process, output)
        finally:
            process.kill()
            process.wait()

    @contextmanager
    def open_terminal(self, line: str) -> Iterator[Terminal]:
        """Run a command in a terminal, and end it afterwards."""
        import pexpect

        program, *arguments = self._build_command(line)
        environment = self._build_environment()
        process = pexpect.spawn(program, arguments, cwd=self.folder, env=environment, dimensions=(ROWS, COLUMNS))
        try:
            yield Terminal(process)
        finally:
            process.close(force=True)

    def _build_command(self, line: str) -> list[str]:
        return [*self.python, "-m", "app", *line.split()]

    def _build_environment(self) -> dict[str, str]:
        inherited = {name: value for name, value in os.environ.items() if not name.startswith(("CHAINROOM", "PYTHON"))}
        return inherited | {"CHAINROOM_HOME": "home", "TERM": "xterm-256color", "LC_ALL": "C.UTF-8"} | self.variables
