"""How to start and extend this installation, in words that users can paste into a shell."""

import os
import shlex
import shutil
import site
import sys
from collections.abc import Sequence
from contextlib import suppress
from importlib.util import find_spec
from pathlib import Path


def _write(path: str) -> str:
    """Return a path as short as the current directory allows, quoted if necessary."""
    with suppress(OSError, ValueError):
        path = str(Path(path).relative_to(Path.cwd()))
    return f'"{path}"' if " " in path else path


def name_program() -> str:
    """Return the command that starts this installation: ``chainroom`` if the shell finds it, otherwise its path."""
    own = shutil.which("chainroom", path=str(Path(sys.executable).parent))
    found = shutil.which("chainroom")
    return "chainroom" if own is None or (found and os.path.samefile(found, own)) else _write(own)


def name_command(*words: str) -> str:
    """Return a command of this installation, quoted for this system's shell."""
    return f"{name_program()} {_quote(words)}"


def find_own_folder(name: str) -> Path:
    """Return a folder for packages that must stay apart. Outside a virtual environment, it is the user's."""
    is_virtual = sys.prefix != sys.base_prefix
    if is_virtual:
        return Path(sys.prefix, name)
    return Path(f"{site.getusersitepackages()}-chainroom", name)


def name_install(requirements: Path, folder: Path) -> str:
    """Return the command that fills a folder with exactly a file's packages."""
    return _quote((*_choose_installer(), "--no-deps", "--target", str(folder), "-r", str(requirements)))


def _choose_installer() -> tuple[str, ...]:
    """Environments made by uv have no pip. That of the Python behind them would fetch the same wheels."""
    pip = ("-m", "pip", "install", "--no-user", "--upgrade")
    if find_spec("pip"):
        return sys.executable, *pip
    if shutil.which("uv"):
        return "uv", "pip", "install", "--python", sys.executable, "--reinstall"
    return sys._base_executable, *pip  # type: ignore[attr-defined]


def _quote(words: Sequence[str]) -> str:
    import subprocess  # slow to import, and rarely needed

    return subprocess.list2cmdline(words) if os.name == "nt" else shlex.join(words)
