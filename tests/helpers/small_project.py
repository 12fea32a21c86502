"""A stand-in for a clone of chainroom that installs in seconds and offline, with the real installer."""

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pexpect

from tests.helpers import small_wheel
from tests.helpers.installing import ROOT, find_packages, read_readme_command
from tests.helpers.small_environment import create_environment

START = read_readme_command("start")
PYPROJECT = '[build-system]\nrequires = []\nbuild-backend = "small_wheel"\nbackend-path = ["."]\n'
OWN_VERSION = f"{sys.version_info.major}.{sys.version_info.minor}"


class SmallProject:
    """The clone, beside a package index on disk, and the variables of its user's shell."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.clone = folder / "my clone"
        shutil.copytree(ROOT / "tools/installer", self.clone / "tools/installer")
        for script in ("tools/install.py", "tools/prepare_venv.py"):
            shutil.copy(ROOT / script, self.clone / script)
        shutil.copy(small_wheel.__file__, self.clone)
        self.write("pyproject.toml", PYPROJECT)
        self.write("requirements.lock", "helper==1\n")
        self.write(".python-version", f"{OWN_VERSION}\n")
        self.write("app/views/contracts/vyper.txt", "")
        self.write("needs.txt", "")
        self.write("app/__init__.py", "")
        self.change_source("first")
        self.write("../bin/python3", f'#!/bin/sh\nexec "{sys.executable}" "$@"\n').chmod(0o755)
        self.write("../pip.conf", "")
        self.variables = {
            "PATH": f"{folder / 'bin'}:{os.defpath}",
            "HOME": str(folder),
            "XDG_CONFIG_DIRS": str(folder),
            "PIP_CONFIG_FILE": str(folder / "pip.conf"),
            "PIP_DISABLE_PIP_VERSION_CHECK": "1",
            "PIP_RETRIES": "0",
        }

    def write(self, name: str, text: str) -> Path:
        path = self.clone / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
        return path

    def change_source(self, word: str) -> None:
        """Let the program print a word. The file's time stays the same."""
        os.utime(self.write("app/main.py", f"def main():\n    print({word!r})\n"), (1e9, 1e9))

    def publish(self, name: str, *versions: str) -> str:
        """Put a package into the index, and return the index's address."""
        folder = self.folder / "index" / name
        folder.mkdir(parents=True)
        wheels = [small_wheel.write_wheel(folder, name, version, {f"{name}.py": ""}) for version in versions]
        (folder / "index.html").write_text("".join(f'<a href="{wheel.name}">a</a>' for wheel in wheels))
        return folder.parent.as_uri()

    def add_environment(self) -> None:
        create_environment(self.clone / ".venv")

    def run(self, command: str, **variables: str) -> subprocess.CompletedProcess[str]:
        shell = ["sh", "-c", command]
        variables = self.variables | variables
        return subprocess.run(shell, cwd=self.clone, env=variables, capture_output=True, text=True, check=False)

    def start(self, **variables: str) -> subprocess.CompletedProcess[str]:
        """Run the README's first command."""
        return self.run(START, **variables)

    def open_terminal(self, line: str = START, **variables: str) -> pexpect.spawn:
        variables = self.variables | {"TERM": "xterm"} | variables
        return pexpect.spawn("sh", ["-c", line], cwd=self.clone, env=variables, encoding="utf-8", timeout=120)

    def list_uv_calls(self) -> list[dict]:
        path = self.folder / "uv-calls.jsonl"
        return [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []

    def list_packages(self) -> set[str]:
        return {path.stem for path in find_packages(self.clone / ".venv").glob("*.dist-info")}
