"""How to start and extend this installation, in words that users can paste into a shell."""

import os
import shlex
import shutil
import sys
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
    import subprocess  # slow to import, and rarely needed

    return f"{name_program()} {subprocess.list2cmdline(words) if os.name == 'nt' else shlex.join(words)}"


def name_install(*packages: str) -> str:
    """Return the command that adds packages to this installation. Environments made by uv have no pip."""
    python = _write(sys.executable)
    installer = f"{python} -m pip install" if find_spec("pip") else f"uv pip install --python {python}"
    return " ".join((installer, *packages))
