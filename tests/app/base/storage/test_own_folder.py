"""The command that fills Vyper's folder works after pip, pipx and uv."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
import uv

from app.base.storage.installation import find_own_folder, name_install
from tests.helpers.small_wheel import write_wheel


@pytest.mark.e2e
@pytest.mark.needs("Unix shells")
@pytest.mark.parametrize("installer", ["pip", "uv"])
def test_the_command_installs_and_repairs_from_any_folder(tmp_path: Path, monkeypatch, installer: str) -> None:
    if installer == "uv":
        monkeypatch.setattr("app.base.storage.installation.find_spec", lambda _: None)
        monkeypatch.setenv("PATH", f"{Path(uv.find_uv_bin()).parent}:{os.defpath}")
    write_wheel(tmp_path, "vyper", "1", {"vyper/__init__.py": "whole"}, needs="Requires-Dist: immutables\n")
    requirements = tmp_path / "vyper.txt"
    requirements.write_text(f"--no-index\n--find-links {tmp_path}\nvyper==1\n")
    module = tmp_path / "Maya's $folder/vyper/__init__.py"
    command = name_install(requirements, module.parents[1])
    assert command.startswith("uv ") == (installer == "uv")
    for _ in ("missing", "damaged"):
        subprocess.run(command, shell=True, cwd="/", env=os.environ | {"PIP_USER": "1"}, check=True)
        assert module.read_text() == "whole"
        module.unlink()


def test_without_pip_or_uv_it_uses_the_python_behind_the_environment(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr("app.base.storage.installation.find_spec", lambda _: None)
    monkeypatch.setattr(sys, "_base_executable", "base")
    monkeypatch.setenv("PATH", str(tmp_path))
    assert name_install(tmp_path, tmp_path).startswith("base -m pip install ")


def test_outside_a_virtual_environment_the_folder_is_the_users(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(sys, "prefix", sys.base_prefix)
    monkeypatch.setattr("site.USER_SITE", str(tmp_path / "site-packages"))
    assert tmp_path in find_own_folder("vyper").parents
