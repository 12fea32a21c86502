"""Finds the Python that .python-version names, because some packages have no build for a newer one."""

import os
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Final

from prepare_venv import PROJECT

from installer import pip_settings
from installer.damage import measure_file
from installer.packages import UV, fetch_uv
from installer.progress import run_step, say

WANTED: Final = (PROJECT / ".python-version").read_text(encoding="utf-8").strip()
OWN_VERSION: Final = f"{sys.version_info.major}.{sys.version_info.minor}"
OWN: Final[str] = sys._base_executable  # type: ignore[attr-defined]
"""This Python, outside any environment, since .venv may be the active one."""
PROBE: Final = f"""
import ensurepip, sys
if "%d.%d" % sys.version_info[:2] == {WANTED!r}:
    print(sys._base_executable)
"""
"""Without ensurepip, as on Debian, a Python can't create an environment."""
FIND: Final = ("python", "find", "--system", "--no-project", WANTED)
DOWNLOAD: Final = ("python", "install", "--no-bin", "--no-registry", WANTED)
"""It changes neither the path nor Windows' registry."""
SEARCH_VARIABLES: Final = {
    "PYENV_VERSION": WANTED,  # pyenv runs only a selected version
    "PYTHON_MANAGER_AUTOMATIC_INSTALL": "false",  # py would download it
    "PYTHONIOENCODING": "utf-8",
}
ANSWER_S: Final = 20


def find_installed() -> str | None:
    """Return the wanted Python if this computer has it. Needs no network."""
    if OWN_VERSION == WANTED:
        return OWN
    for command in _iter_candidates():
        if python := _ask(*command, "-c", PROBE):
            return python
    return None


def download() -> str | None:
    """Return the wanted Python after fetching uv into .venv, which finds or downloads it.

    Nothing is fetched if pip has its own way to packages, since uv would bypass that.
    """
    if not pip_settings.may_use_uv(pip_settings.read_settings()):
        return None
    if not fetch_uv():
        return None
    if python := find_installed():
        return python
    folder = _ask(*UV, "python", "dir")
    if not folder:
        return None
    variables = os.environ | {"UV_SYSTEM_CERTS": "true"}
    title = f"Downloading Python {WANTED}"
    outcome = run_step(title, (*UV, *DOWNLOAD), variables, lambda _: _measure_folder(Path(folder)))
    if not outcome.has_succeeded:
        say("    " + outcome.output.strip().rpartition("\n")[2].strip())  # uv ends with the cause
    return find_installed()


def _iter_candidates() -> Iterator[tuple[str, ...]]:
    """Yield the commands that may start the wanted Python: on the path, from py, and from uv."""
    for folder in os.get_exec_path():
        if python := shutil.which(f"python{WANTED}", path=folder):
            yield (python,)
    yield "py", f"-{WANTED}"
    for uv in (UV, ("uv",)):
        if python := _ask(*uv, *FIND):
            yield (python,)


def _ask(*command: str) -> str:
    """Return what a command prints, or nothing if it fails."""
    try:
        ended = subprocess.run(
            command,
            env=os.environ | SEARCH_VARIABLES,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            timeout=ANSWER_S,
            check=True,
        )
    except OSError, subprocess.SubprocessError:
        return ""
    return ended.stdout.decode(errors="replace").strip()


def _measure_folder(folder: Path) -> int:
    """Return the bytes in a folder. uv prints nothing during a download, but unpacks it as it arrives."""
    return sum(measure_file(parent / name) for parent, _, names in folder.walk() for name in names)
