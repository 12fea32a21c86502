"""Prepare the project's folder .venv for the commands in the README, without using the network.

An installation that works is kept, with its Python and its extras. Anything else there is replaced, such as the
environment of too old a Python. That Python must be able to run this file, so it uses nothing new.
"""

import subprocess
import sys
from pathlib import Path

PROJECT = Path(__file__).resolve().parents[1]
ENVIRONMENT = PROJECT / ".venv"
PROGRAMS = ENVIRONMENT / ("Scripts" if sys.platform == "win32" else "bin")


def is_installed() -> bool:
    """Return whether the environment has a chainroom that starts."""
    try:
        version = [str(PROGRAMS / "chainroom"), "--version"]
        return subprocess.call(version, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) == 0
    except OSError:  # it is missing, or its Python is
        return False


def main() -> int:
    """Return the exit code."""
    if not Path.cwd().samefile(PROJECT):  # the rest of the command would install into this folder's .venv
        sys.exit(f"Run the command in chainroom's folder: {PROJECT}")
    if is_installed():
        if (PROGRAMS / "pip").exists() or (PROGRAMS / "pip.exe").exists():
            return 0
        return subprocess.call([str(PROGRAMS / "python"), "-m", "ensurepip", "--default-pip"])  # uv leaves pip out
    if sys.version_info < (3, 11):  # noqa: UP036
        found = f"{sys.version_info.major}.{sys.version_info.minor}"
        advice = "install it from python.org, and repeat the command"
        sys.exit(f"chainroom needs Python 3.11 or newer, not {found}: {advice}.")
    if ENVIRONMENT.exists():
        print(f"Replacing {ENVIRONMENT}, where chainroom doesn't start. Install any extras again.", file=sys.stderr)
    return subprocess.call([sys.executable, "-m", "venv", "--clear", str(ENVIRONMENT)])


if __name__ == "__main__":
    sys.exit(main())
