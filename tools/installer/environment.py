"""Creates .venv. One that works is set aside meanwhile, and comes back unless the new one is finished.

An environment can't be built elsewhere and then moved, because its commands contain its path.
"""

import re
import shutil
import tomllib
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Final

from prepare_venv import ENVIRONMENT, PROGRAMS, PROJECT, PYTHON, has_own_pip, is_installed

from installer import record
from installer.failures import InstallationFailed
from installer.progress import require_step, say

PREVIOUS: Final = PROJECT / ".venv-previous"
DISCARDED: Final = PROJECT / ".venv-discarded"
"""A folder gets this name before it is deleted, so that a half-deleted one is never used."""
PIP_FILES: Final = ("pip.conf", "pip.ini")
"""An environment's own settings. They may name a private index."""
IN_USE: Final = (
    ".venv can't be replaced. Quit chainroom, run “deactivate” if you have activated .venv, "
    "check that you may write to this folder, and repeat the command."
)


def read_version() -> str:
    """Return the version of the environment's Python, such as 3.14, or nothing."""
    with suppress(OSError):
        settings = (ENVIRONMENT / "pyvenv.cfg").read_text(encoding="utf-8", errors="replace")
        if found := re.search(r"^version\w* *= *(\d+\.\d+)", settings, re.MULTILINE):
            return found[1]
    return ""


def create(python: str, version: str) -> None:
    """Put an empty environment with this Python in the place of .venv."""
    settings = {name: (ENVIRONMENT / name).read_bytes() for name in PIP_FILES if (ENVIRONMENT / name).is_file()}
    _set_aside()
    require_step(f"Preparing an environment with Python {version}", [python, "-m", "venv", "--clear", str(ENVIRONMENT)])
    for name, content in settings.items():
        (ENVIRONMENT / name).write_bytes(content)


def add_pip() -> None:
    """Add pip to an environment that uv has made."""
    has_pip = (PROGRAMS / "pip").exists() or (PROGRAMS / "pip.exe").exists()
    if not has_pip:
        require_step("Preparing the environment", [PYTHON, "-m", "ensurepip", "--default-pip"])


@contextmanager
def keep_previous() -> Iterator[None]:
    """Put back an environment that ``create`` sets aside if the block fails. Otherwise delete it."""
    try:
        yield
    except BaseException:
        put_back()
        raise
    _discard(PREVIOUS)


def put_back() -> None:
    """Undo a replacement that was not finished, also by a process that was killed."""
    shutil.rmtree(DISCARDED, ignore_errors=True)
    if PREVIOUS.exists():
        _discard(ENVIRONMENT)
        PREVIOUS.rename(ENVIRONMENT)


def list_extras() -> set[str]:
    """Return the extras of which the environment has every package."""
    project = tomllib.loads((PROJECT / "pyproject.toml").read_text(encoding="utf-8")).get("project", {})
    installed = record.list_names()
    extras = project.get("optional-dependencies", {})
    return {extra for extra, requirements in extras.items() if installed.issuperset(map(_get_name, requirements))}


def _get_name(requirement: str) -> str:
    return re.split(r"[^\w-]", requirement)[0].replace("-", "_").lower()


def _set_aside() -> None:
    if PREVIOUS.exists() or not ENVIRONMENT.exists():
        return
    if not (is_installed() or has_own_pip()):
        say(f"Replacing {ENVIRONMENT}, which doesn't work here.")
        return
    try:
        ENVIRONMENT.rename(PREVIOUS)
    except OSError as error:
        raise InstallationFailed(f"{error}\n\n{IN_USE}") from None


def _discard(folder: Path) -> None:
    if folder.is_symlink():
        folder.unlink()
    elif folder.exists():
        folder.rename(DISCARDED)
        shutil.rmtree(DISCARDED, ignore_errors=True)
