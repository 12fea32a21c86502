"""The clipboard of the desktop, through pyperclip.

pyperclip waits without a limit for the program that owns the clipboard, lets its tools write to the terminal, and
ignores their failures. So each use is a process of its own, which runs this file and can be ended. In its own session,
the tool that offers a copied text also outlives the terminal's window.
"""

import os
import shutil
import signal
import subprocess
import sys
from contextlib import suppress
from typing import Any, Final

PATIENCE_S: Final = 3.0
_REMOTE: Final = ("SSH_CONNECTION", "SSH_CLIENT", "SSH_TTY")
_MULTIPLEXERS: Final = ("TMUX", "STY")
_DESKTOPS: Final = ("DISPLAY", "WAYLAND_DISPLAY")
_TOOLS: Final = {"DISPLAY": ("xclip", "xsel", "klipper"), "WAYLAND_DISPLAY": ("wl-copy",)}


def _is_any_set(names: tuple[str, ...]) -> bool:
    return any(os.environ.get(name) for name in names)


def _has_own_clipboard() -> bool:
    """Return whether the system needs no tool to be installed."""
    return sys.platform in ("darwin", "win32", "cygwin") or bool(os.environ.get("WSL_DISTRO_NAME"))


def can_write() -> bool:
    """Return whether this computer has a clipboard that is probably the user's. Over SSH, theirs is on another."""
    is_local = sys.platform != "emscripten" and not _is_any_set(_REMOTE)
    return is_local and (_has_own_clipboard() or _is_any_set(_DESKTOPS))


def is_users() -> bool:
    """Return whether it certainly is. tmux and screen may be attached from another computer since they were started."""
    is_xwaylands = needs_wayland_tool() and lacks_tool()
    return can_write() and not _is_any_set(_MULTIPLEXERS) and not is_xwaylands


def lacks_tool() -> bool:
    """Return whether this is a desktop whose clipboard none of the installed tools reaches."""
    desktops = ("WAYLAND_DISPLAY",) if needs_wayland_tool() else _DESKTOPS
    tools = (tool for desktop in desktops if os.environ.get(desktop) for tool in _TOOLS[desktop])
    return can_write() and not _has_own_clipboard() and not any(map(shutil.which, tools))


def needs_wayland_tool() -> bool:
    """Return whether X11's tools would use XWayland's own clipboard, which only GNOME keeps equal to the desktop's."""
    is_gnome = "GNOME" in os.environ.get("XDG_CURRENT_DESKTOP", "").upper()
    return bool(os.environ.get("WAYLAND_DISPLAY")) and not is_gnome


def write(text: str) -> bool:
    """Put a text on the clipboard, and return whether that worked. Takes up to ``PATIENCE_S``."""
    return _ask_process("write", text.encode("utf-8", "replace")) is not None


def read() -> bytes | None:
    """Return the clipboard's text in UTF-8, within ``PATIENCE_S``. Without a text, most tools fail: that gives None."""
    return _ask_process("read", b"")


def _ask_process(task: str, given: bytes) -> bytes | None:
    # The tool that offers a text stays, and would keep a pipe open.
    output = subprocess.PIPE if task == "read" else subprocess.DEVNULL
    command = [sys.executable, "-P", __file__, task]
    try:
        process = subprocess.Popen(
            command, stdin=subprocess.PIPE, stdout=output, stderr=subprocess.DEVNULL, start_new_session=True
        )
    except OSError:
        return None
    with process:
        try:
            answer, _ = process.communicate(given, PATIENCE_S)
        except subprocess.TimeoutExpired:
            _kill(process)
            return None
    return None if process.returncode else answer or b""


def _kill(process: subprocess.Popen[bytes]) -> None:
    """End a process, and the tool for which it waits."""
    if sys.platform != "win32":
        with suppress(OSError):
            os.killpg(process.pid, signal.SIGKILL)
    process.kill()


class _CheckedPopen(subprocess.Popen[bytes]):
    """A tool whose failure is raised."""

    def communicate(self, *given: Any, **named: Any) -> tuple[bytes, bytes]:
        answer = super().communicate(*given, **named)
        if self.returncode:
            raise subprocess.CalledProcessError(self.returncode, self.args)
        return answer


def _main(task: str) -> None:
    import pyperclip

    subprocess.Popen = _CheckedPopen  # type: ignore[misc, assignment]
    if task == "write":
        pyperclip.copy(sys.stdin.buffer.read().decode())
    else:
        sys.stdout.buffer.write((pyperclip.paste() or "").encode("utf-8", "replace"))


if __name__ == "__main__":
    _main(sys.argv[1])
