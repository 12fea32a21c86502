"""Check that installing chainroom, with or without its extras, needs no compiler on any supported Python and system.

usage: python tools/check_wheels.py [PYTHON ...]        such as 3.14; default: all

Resolves the versions in requirements.lock with pip for each combination, and prints a line for each.
"""

import json
import subprocess
import sys
import tempfile
import tomllib
from concurrent.futures import ThreadPoolExecutor
from itertools import product
from pathlib import Path
from typing import Final

ROOT: Final = Path(__file__).resolve().parents[1]
LOCK: Final = ROOT / "requirements.lock"
VYPER: Final = ROOT / "app/views/contracts/vyper.txt"
PYTHONS: Final = ("3.14", "3.15")
SYSTEMS: Final = {
    "Linux x86-64": (
        "linux",
        "x86_64",
        ["manylinux1_x86_64", *(f"manylinux_2_{minor}_x86_64" for minor in range(5, 29))],
    ),
    "Linux ARM": ("linux", "aarch64", [f"manylinux_2_{minor}_aarch64" for minor in range(17, 29)]),
    "macOS ARM": ("darwin", "arm64", ["macosx_14_0_arm64"]),
    "macOS Intel": ("darwin", "x86_64", ["macosx_11_0_x86_64"]),
    "Windows x86-64": ("win32", "AMD64", ["win_amd64"]),
    "Windows ARM": ("win32", "ARM64", ["win_arm64"]),
}
"""``sys.platform``, machine and wheel tags of each system: from glibc 2.28, and macOS 14, or 11 on Intel."""
_PIP: Final = """
import json, runpy, sys
from pip._vendor.packaging import markers
there = json.loads(sys.argv.pop(1))
markers.default_environment = lambda: there
assert markers.Marker(f"python_version == '{there['python_version']}'").evaluate()
runpy.run_module("pip", run_name="__main__", alter_sys=True)
"""
"""Works around pip #11198: despite ``--python-version``, pip evaluates markers for the Python it runs on."""


def describe_environment(python: str, system: str) -> dict[str, str]:
    """Return the environment for requirement markers."""
    sys_platform, machine, _ = SYSTEMS[system]
    return {
        "implementation_name": "cpython",
        "implementation_version": f"{python}.0",
        "os_name": "nt" if sys_platform == "win32" else "posix",
        "platform_machine": machine,
        "platform_python_implementation": "CPython",
        "platform_release": "",
        "platform_system": {"linux": "Linux", "darwin": "Darwin", "win32": "Windows"}[sys_platform],
        "platform_version": "",
        "python_full_version": f"{python}.0",
        "python_version": python,
        "sys_platform": sys_platform,
    }


def read_requirements(*extras: str) -> list[str]:
    """Return the requirements of ``.[extras]``, including those of the build."""
    with (ROOT / "pyproject.toml").open("rb") as file:
        document = tomllib.load(file)
    optional = document["project"]["optional-dependencies"]
    lists = [document["build-system"]["requires"], document["project"]["dependencies"], *map(optional.get, extras)]
    return [requirement for part in lists for requirement in part]


def download_wheels(folder: Path, requirements: list[str], python: str, system: str, *options: str) -> None:
    """Download all packages that pip would install. Raises CalledProcessError."""
    command = [sys.executable, "-c", _PIP, json.dumps(describe_environment(python, system)), "download", "-q"]
    command += ["--only-binary=:all:", f"--python-version={python}", f"--dest={folder}", *options]
    command += [f"--platform={name}" for name in SYSTEMS[system][2]]
    subprocess.run([*command, *requirements], check=True, capture_output=True, text=True)


def find_wheels(requirements: list[str], python: str, system: str, *options: str) -> dict[str, str]:
    """Return the versions of all packages that pip would install. Raises CalledProcessError."""
    with tempfile.TemporaryDirectory() as folder:
        download_wheels(Path(folder), requirements, python, system, *options)
        return dict(path.name.split("-")[:2] for path in Path(folder).iterdir())


def check(python: str, system: str) -> tuple[bool, str]:
    """Return whether all installations find wheels, and a line for the report."""
    locked = f"--constraint={LOCK}"
    installations = {
        "packages": (read_requirements(), locked),
        "with all extras": (read_requirements("test", "fast", "cluster"), locked),
        "for Vyper": ([f"--requirement={VYPER}"], "--no-deps"),
    }
    counts = []
    for title, (requirements, option) in installations.items():
        try:
            counts.append(f"{len(find_wheels(requirements, python, system, option))} {title}")
        except subprocess.CalledProcessError as error:
            return False, f"{python}  {system:15} FAILED {title}\n{error.stderr}"
    return True, f"{python}  {system:15} {', '.join(counts)}"


def main(pythons: list[str]) -> int:
    """Print the table; return 1 if a wheel is missing anywhere."""
    with ThreadPoolExecutor(2) as pool:
        found = []
        for is_complete, line in pool.map(lambda pair: check(*pair), product(pythons or PYTHONS, SYSTEMS)):
            print(line, flush=True)
            found.append(is_complete)
    return 0 if all(found) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
