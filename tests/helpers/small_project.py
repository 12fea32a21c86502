"""A stand-in for a clone of chainroom that installs in seconds and offline, with the real installer.

Its uv is the real one, kept offline, behind a wrapper that notes each call and can be told to fail or to wait.
"""

import json
import os
import shutil
import subprocess
import sys
import venv
from pathlib import Path

import pip
import uv

from tests.helpers import small_wheel
from tests.helpers.installing import ROOT, find_packages, read_readme_command

PYPROJECT = '[build-system]\nrequires = []\nbuild-backend = "small_wheel"\nbackend-path = ["."]\n'
UV_WRAPPER = f"""
import json, os, pathlib, sys, time
with open("../uv-calls.jsonl", "a") as calls:
    print(json.dumps({{"arguments": sys.argv[1:], "variables": dict(os.environ)}}), file=calls)
if os.environ.get("FAILING_UV"):
    sys.exit("error: uv can't do it")
if os.environ.get("WAITING_UV"):
    print("Downloading something", flush=True)
    time.sleep(600)
os.execv({uv.find_uv_bin()!r}, ["uv", *sys.argv[1:], "--offline"])
"""
PIP_LAUNCHER = "#!{python}\nimport runpy\nrunpy.run_module('pip', run_name='__main__')\n"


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
        """Create .venv with pip and uv. Borrowing the tests' pip is much faster than installing one."""
        environment = self.clone / ".venv"
        venv.create(environment, symlinks=True)
        packages = find_packages(environment)
        shutil.copytree(Path(pip.__file__).parent, packages / "pip")
        link = self.folder / "python"  # a path with a space can't follow #!
        link.write_text(f'#!/bin/sh\nexec "{environment}/bin/python" "$@"\n')
        link.chmod(0o755)
        self.write(".venv/bin/pip", PIP_LAUNCHER.format(python=f"/bin/sh {link}")).chmod(0o755)
        wrapper = small_wheel.write_wheel(self.folder, "uv", "1", {"uv/__main__.py": UV_WRAPPER})
        shutil.unpack_archive(wrapper, packages, "zip")

    def run(self, command: str, **variables: str) -> subprocess.CompletedProcess[str]:
        shell = ["sh", "-c", command]
        variables = self.variables | variables
        return subprocess.run(shell, cwd=self.clone, env=variables, capture_output=True, text=True, check=False)

    def start(self, **variables: str) -> subprocess.CompletedProcess[str]:
        """Run the README's first command."""
        return self.run(read_readme_command("start"), **variables)

    def list_uv_calls(self) -> list[dict]:
        path = self.folder / "uv-calls.jsonl"
        return [json.loads(line) for line in path.read_text().splitlines()] if path.exists() else []

    def list_packages(self) -> set[str]:
        return {path.stem for path in find_packages(self.clone / ".venv").glob("*.dist-info")}
