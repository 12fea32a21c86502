"""Install the wheel in dist, and check that installation. The workflow does this on each system.

usage: python tools/check_installed.py                      all three steps
       python tools/check_installed.py install              into .venv-SYSTEM, with the versions in requirements.lock
       python tools/check_installed.py commands             the checks of tools/main_commands.py
       python tools/check_installed.py tests [ARGUMENT ...]    the quick tests, with more arguments for pytest

Needs only Python, and the wheel that `python -m uv build` makes.
"""

import os
import shutil
import subprocess
import sys
import tomllib
import venv
from pathlib import Path
from platform import python_version
from tempfile import TemporaryDirectory
from typing import Final

from main_commands import ROOT, check_all

ENVIRONMENT: Final = ROOT / f".venv-{sys.platform}"
PYTHON: Final = ENVIRONMENT / ("Scripts/python.exe" if sys.platform == "win32" else "bin/python")
PROGRAM: Final = ("app", "chain", "chainroom", "pytest_chainroom.py")
"""What the wheel puts into site-packages."""
GENERATED: Final = (".git", ".venv*", ".*_cache", "__pycache__", "*.egg-info", "node_modules", "build", "dist", "try")


def install() -> int:
    """Install the wheel with the extra ``test``, and Vyper. An environment of this Python keeps its other packages."""
    version = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))["project"]["version"]
    wheel = ROOT / "dist" / f"chainroom-{version}-py3-none-any.whl"
    if not wheel.exists():
        sys.exit(f"There is no {wheel}. Run: python -m uv build")
    if not PYTHON.exists() or subprocess.check_output([PYTHON, "-V"], text=True).split()[1] != python_version():
        venv.create(ENVIRONMENT, clear=True, with_pip=True, symlinks=sys.platform != "win32")
    pip = [PYTHON, "-I", "-m", "pip", "--quiet", "--disable-pip-version-check"]
    subprocess.run([*pip, "--quiet", "uninstall", "--yes", "chainroom"], check=True)  # pip keeps an equal version
    exit_code = subprocess.call([*pip, "install", "--constraint", ROOT / "requirements.lock", f"{wheel}[test]"])
    return exit_code or install_vyper()


def install_vyper() -> int:
    """Run the command that the installed program gives for Vyper."""
    ask = "from app.views.contracts.compiler import INSTALL; print(INSTALL)"
    command = subprocess.check_output([PYTHON, "-I", "-X", "utf8", "-c", ask], encoding="utf-8")
    return subprocess.call(command.strip(), shell=True)


def run_in_environment(*arguments: str | Path, folder: Path = ROOT) -> int:
    """Run the environment's Python in UTF-8 mode, in which the tests read their own files the same on every system."""
    variables = {name: value for name, value in os.environ.items() if name != "PYTHONPATH"} | {"PYTHONUTF8": "1"}
    return subprocess.call([PYTHON, *arguments], cwd=folder, env=variables)


def check_commands() -> int:
    """Run the main commands. The checks themselves run in the environment too, because it has pexpect."""
    if Path(sys.prefix).resolve() != ENVIRONMENT:
        return run_in_environment(Path(__file__).resolve(), "commands")
    return check_all((sys.executable,), {})


def copy_around_installation(folder: Path) -> None:
    """Copy the checkout, with the installed files in place of the program's source.

    Tests import the program from the top of the checkout, start it there and read its files there. In the copy, each
    of these ways leads to what the wheel contained.
    """
    find_packages = [PYTHON, "-I", "-X", "utf8", "-c", "import sysconfig; print(sysconfig.get_path('purelib'))"]
    installed = Path(subprocess.check_output(find_packages, encoding="utf-8").strip())
    for entry in ROOT.iterdir():
        source = installed / entry.name if entry.name in PROGRAM else entry
        if not any(map(entry.match, GENERATED)):
            copy = shutil.copytree if source.is_dir() else shutil.copy
            copy(source, folder / entry.name)


def run_tests(*arguments: str) -> int:
    """Run the quick tests on the installed files."""
    with TemporaryDirectory(ignore_cleanup_errors=True) as folder:
        copy_around_installation(Path(folder))
        return run_in_environment("-m", "pytest", "-n", "auto", "-m", "quick", *arguments, folder=Path(folder))


def main(arguments: list[str]) -> int | str | None:
    """Run one step or all of them. Return an exit code, or the usage."""
    match arguments:
        case []:
            return install() or check_commands() | run_tests()
        case ["install"]:
            return install()
        case ["commands" | "tests", *_] if not PYTHON.exists():
            return "Nothing is installed yet. Run: python tools/check_installed.py install"
        case ["commands"]:
            return check_commands()
        case ["tests", *more]:
            return run_tests(*more)
    return __doc__


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
