"""Prepare the project's folder .venv for an installation with pip, without using the network.

An environment that works is kept, with its Python and its extras. Anything else there is replaced, such as the
environment of too old a Python. That Python must be able to run this file, so it uses nothing new.
"""

import os
import subprocess
import sys
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[1]
ENVIRONMENT = PROJECT / ".venv"
PROGRAMS = ENVIRONMENT / ("Scripts" if sys.platform == "win32" else "bin")
PYTHON = str(PROGRAMS / "python")
IS_PYTHON_TOO_OLD = sys.version_info < (3, 14)
CREATE = [sys.executable, "-m", "venv", "--clear", str(ENVIRONMENT)]
ADD_PIP = [PYTHON, "-m", "ensurepip", "--default-pip"]


def succeeds(*command: str) -> bool:
    """Return whether a command runs without an error."""
    try:
        return subprocess.call(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) == 0
    except OSError:  # it is missing, or its Python is
        return False


def is_installed() -> bool:
    """Return whether the environment has a chainroom that starts."""
    return succeeds(str(PROGRAMS / "chainroom"), "--version")


def find_pips_folder() -> "Path | None":
    """Return where the environment's command pip runs from, if it runs. In a copied folder, that is the original."""
    variables = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"}
    variables["PYTHONIOENCODING"] = "utf-8"
    try:
        output = subprocess.check_output([str(PROGRAMS / "pip"), "--version"], env=variables, stderr=subprocess.DEVNULL)
    except (OSError, subprocess.CalledProcessError):
        return None
    folder = output.decode(errors="replace").partition(" from ")[2].rpartition(" (python ")[0]
    return Path(folder).resolve() if folder and os.path.isdir(folder) else None


def is_worth_keeping() -> bool:
    """Return whether chainroom can be installed into the environment, even if it doesn't start there at present."""
    pips_folder = find_pips_folder()
    if pips_folder is None:
        return is_installed()
    is_own = ENVIRONMENT.resolve() in pips_folder.parents
    return is_own and succeeds(PYTHON, "-c", "import sys; sys.exit(sys.version_info < (3, 14))")


def check_folder() -> None:
    """Exit in any other folder, where the rest of the command would use that folder's .venv."""
    if not Path.cwd().samefile(PROJECT):
        sys.exit(f"Run the command in chainroom's folder: {PROJECT}")


def check_python() -> None:
    """Exit if this Python is too old."""
    if IS_PYTHON_TOO_OLD:
        found = f"{sys.version_info.major}.{sys.version_info.minor}"
        advice = "install it from python.org, and repeat the command"
        sys.exit(f"chainroom needs Python 3.14 or newer, not {found}: {advice}.")


def choose_preparation() -> "list[str] | None":
    """Return the command that prepares the environment, if it needs one. Warn if that replaces it."""
    if is_worth_keeping():
        has_pip = (PROGRAMS / "pip").exists() or (PROGRAMS / "pip.exe").exists()
        return None if has_pip else ADD_PIP  # uv leaves pip out
    check_python()
    if ENVIRONMENT.exists():
        print(f"Replacing {ENVIRONMENT}, which doesn't work here. Install any extras again.", file=sys.stderr)
    return CREATE
