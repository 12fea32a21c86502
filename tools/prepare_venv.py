"""Checks the folder, this Python and the project's environment .venv, without using the network.

Too old a Python must be able to run this file, so it uses nothing new.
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


def has_own_pip() -> bool:
    """Return whether the environment's pip runs, and installs there."""
    pips_folder = find_pips_folder()
    return pips_folder is not None and ENVIRONMENT.resolve() in pips_folder.parents


def is_worth_keeping() -> bool:
    """Return whether chainroom can be installed into the environment, even if it doesn't start there at present."""
    is_usable = has_own_pip() or (find_pips_folder() is None and is_installed())  # uv leaves pip out
    return is_usable and succeeds(PYTHON, "-c", "import sys; sys.exit(sys.version_info < (3, 14))")


def check_folder() -> None:
    """Exit in any other folder, where the rest of the command would use that folder's .venv."""
    if not Path.cwd().samefile(PROJECT):
        sys.exit(f"Run the command in chainroom's folder: {PROJECT}")


def check_python() -> None:
    """Exit if this Python is too old."""
    if IS_PYTHON_TOO_OLD:
        found = f"{sys.version_info.major}.{sys.version_info.minor}"
        sys.exit(f"chainroom needs Python 3.14 or newer, not {found}: {advise_on_python()}.")


def advise_on_python() -> str:
    """Return how to get a newer Python. If pyenv lacks the one in .python-version, it starts the system's."""
    if "PYENV_ROOT" not in os.environ:
        return "install it from python.org, and run the command with it"
    installed = sorted(Path(os.environ["PYENV_ROOT"], "versions").glob("3.1[4-9].*"))
    version = installed[0].name if installed else "3.14"
    command = f"PYENV_VERSION={version} pyenv exec python3 {' '.join(sys.argv)}"
    if not installed:
        command = f"pyenv install {version} && {command}"
    return f"with pyenv, run “{command}” once, and then repeat the command"
