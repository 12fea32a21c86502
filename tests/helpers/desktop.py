"""An X display of a test's own, with chainroom in Xfce Terminal, a keyboard and a clipboard.

Xfce Terminal is built on VTE, as GNOME Terminal is, and so ignores a program's request to copy.
"""

import os
import signal
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress
from pathlib import Path

import pytest

from tests.conftest import find_program
from tests.helpers.quiet_pilot import PATIENCE_S
from tests.helpers.real_terminal import Terminal

PROGRAMS = ("Xvfb", "xfce4-terminal", "xdotool", "xclip", "script", "bash")
OTHER_PLACES = ("SSH_CONNECTION", "SSH_CLIENT", "SSH_TTY", "TMUX", "STY", "WAYLAND_DISPLAY", "SESSION_MANAGER")
"""These would lead to the contributor's own desktop, or tell the program that the user isn't at this one."""
IN_WINDOW = """
stty -echo
program='echo $$ >~/pid; '"exec ${*@Q}"
exec xfce4-terminal --disable-server --geometry 120x36+0+0 -x script -qfc "$program" "$(tty)" 2>/dev/null
"""
"""Runs its arguments in a window. ``script`` copies their output to the test's pseudo-terminal, where it is read."""
XCLIP = ("xclip", "-selection", "clipboard")


class Desktop:
    """What a user can do at the display."""

    def __init__(self, terminal: Terminal, processes: ExitStack) -> None:
        self.terminal = terminal
        self._processes = processes

    def focus_window(self) -> None:
        """Give the terminal the keyboard, as a window manager would."""
        _run("xdotool", "search", "--sync", "--onlyvisible", "--class", "xfce4-terminal", "windowfocus", "--sync")

    def press(self, *keys: str) -> None:
        """Press keys, named as X names them."""
        _run("xdotool", "key", *keys)

    def wait_for_clipboard(self, text: str) -> None:
        """Wait until another program would paste a text."""
        self.terminal.wait_until(lambda _: _read_clipboard() == text, f"the clipboard never had {text!r}")

    def copy(self, text: str, *, hangs: bool = False) -> None:
        """Copy a text in another program. If that ``hangs``, it never answers again."""
        owner = _start(self._processes, *XCLIP, "-quiet", stdin=subprocess.PIPE)
        with owner.stdin:
            owner.stdin.write(text)
        self.wait_for_clipboard(text)
        if hangs:
            owner.send_signal(signal.SIGSTOP)


@contextmanager
def open_desktop(home: Path, *arguments: str) -> Iterator[Desktop]:
    """Start a display with chainroom on it, and end both afterwards. Skips the test if a program is missing."""
    for program in PROGRAMS:
        find_program(program)
    with pytest.MonkeyPatch.context() as monkeypatch, ExitStack() as processes:
        options = ("-displayfd", "1", "-screen", "0", "1600x1000x24", "-nolisten", "tcp", "-noreset")
        server = _start(processes, "Xvfb", *options, stdout=subprocess.PIPE)
        number = server.stdout.readline().strip()  # once it is ready
        assert number, "Xvfb didn't start"
        for name in OTHER_PLACES:
            monkeypatch.delenv(name, raising=False)
        for name in ("HOME", "XDG_CONFIG_HOME", "XDG_CACHE_HOME", "XDG_RUNTIME_DIR"):
            monkeypatch.setenv(name, str(home))
        monkeypatch.setenv("DISPLAY", f":{number}")
        monkeypatch.setenv("GDK_BACKEND", "x11")
        monkeypatch.setenv("DBUS_SESSION_BUS_ADDRESS", "disabled:")
        monkeypatch.setenv("LC_ALL", "C.UTF-8")
        monkeypatch.setenv("SHELL", find_program("bash"))  # for script
        terminal = Terminal(home / "chainroom", *arguments, launcher=("bash", "-c", IN_WINDOW, "bash"))
        processes.callback(terminal.close)
        processes.callback(_kill_program, home / "pid")
        yield Desktop(terminal, processes)


def _kill_program(pid_file: Path) -> None:
    """End the program, and with it ``script``, which would outlive the window."""
    with suppress(FileNotFoundError, ProcessLookupError):
        os.kill(int(pid_file.read_text(encoding="utf-8")), signal.SIGKILL)


def _start(processes: ExitStack, *command: str, **streams: int) -> subprocess.Popen[str]:
    """Start a process that ends with the stack. It is asked to end, so that Xvfb removes its socket."""
    streams = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL} | streams
    process = processes.enter_context(subprocess.Popen(command, text=True, **streams))
    processes.callback(process.send_signal, signal.SIGCONT)
    processes.callback(process.terminate)
    return process


def _run(*command: str) -> None:
    subprocess.run(command, check=True, timeout=PATIENCE_S)


def _read_clipboard() -> str:
    """Return the clipboard's text, or nothing if it has no owner that answers."""
    try:
        return subprocess.run([*XCLIP, "-out"], capture_output=True, text=True, check=False, timeout=2).stdout
    except subprocess.TimeoutExpired:
        return ""
