"""The README's command builds .venv with the Python in .python-version, and adds Vyper."""

import signal
import sys
from pathlib import Path

import pytest

from tests.helpers import other_python
from tests.helpers.other_python import VERSION
from tests.helpers.small_project import OWN_VERSION, SmallProject
from tests.helpers.small_wheel import write_wheel

pytestmark = [pytest.mark.e2e, pytest.mark.needs("Unix shells")]
OTHER_PYTHON = f'#!/bin/sh\nexec "{sys.executable}" "{other_python.__file__}" "$0" "$@"\n'
FAST_CLOCK = """
import os, sys, time
if sys.orig_argv[1:2] == ["tools/install.py"]:
    real = time.monotonic
    time.monotonic = lambda: real() + os.stat("../clock").st_mtime
"""
"""The stand-in for uv puts the installer's clock forward, by 40 s for each part of a download."""


@pytest.fixture
def project(tmp_path: Path) -> SmallProject:
    """A clone with an empty environment, which wants a Python that is not installed."""
    project = SmallProject(tmp_path)
    project.add_environment()
    project.write(".python-version", f"{VERSION}\n")
    return project


def add_python(project: SmallProject, name: str = f"bin/python{VERSION}") -> None:
    project.write(f"../{name}", OTHER_PYTHON).chmod(0o755)


def has_switched(project: SmallProject) -> bool:
    assert [path.name for path in project.clone.glob(".venv*")] == [".venv"]
    return f"version = {VERSION}" in (project.clone / ".venv/pyvenv.cfg").read_text()


def count_downloads(project: SmallProject) -> int:
    return sum(call["arguments"][:2] == ["python", "install"] for call in project.list_uv_calls())


def test_a_fresh_clone_gets_the_wanted_python_from_the_path(project: SmallProject) -> None:
    project.run("rm -r .venv")
    project.write(f"../bin/broken/python{VERSION}", "#!/bin/sh\nexit 127\n").chmod(0o755)
    add_python(project)
    ended = project.start(PATH=f"{project.folder}/bin/broken:{project.variables['PATH']}")
    assert ended.stdout == "first\n"
    assert f"Using Python {VERSION} ({project.folder}/bin/python{VERSION})" in ended.stderr
    assert has_switched(project)
    assert count_downloads(project) == 0
    assert project.start().stderr == ""


@pytest.mark.parametrize(
    ("name", "script"),
    [
        ("py", f'[ "$1" = -{VERSION} ] && shift && exec ../hidden/python "$@"'),
        (f"python{VERSION}", f'[ "$PYENV_VERSION" = {VERSION} ] && exec ../hidden/python "$@"'),
    ],
)
def test_py_and_pyenv_are_asked_for_it(project: SmallProject, name: str, script: str) -> None:
    add_python(project, "hidden/python")
    project.write(f"../bin/{name}", f"#!/bin/sh\n{script}\n").chmod(0o755)
    assert project.start(PYENV_VERSION=OWN_VERSION).stdout == "first\n"
    assert has_switched(project)


@pytest.mark.parametrize(("sizes", "hangs_s", "arrives"), [("1 2 3 4", "0", True), ("2 1 2", "600", False)])
def test_uv_downloads_it_however_slowly_but_not_after_a_minute_without_progress(
    project: SmallProject, sizes: str, hangs_s: str, arrives: bool
) -> None:
    add_python(project, "mirror/python")
    hook = project.write("../hook/sitecustomize.py", FAST_CLOCK).parent
    project.run("touch -d 1970-01-01T00:00:00Z ../clock").check_returncode()
    ended = project.start(PYTHONPATH=str(hook), DOWNLOADED_BYTES=sizes, DOWNLOAD_HANGS_S=hangs_s)
    assert ended.stdout == "first\n"
    assert has_switched(project) == arrives
    assert ("given up after a minute" in ended.stderr) != arrives


@pytest.mark.parametrize("setting", ["PIP_INDEX_URL=file:///nowhere", "PIP_NO_INDEX=1", "PIP_PROXY=http://127.0.0.1:1"])
def test_nothing_is_downloaded_if_pip_has_its_own_way_to_packages(project: SmallProject, setting: str) -> None:
    add_python(project, "mirror/python")
    ended = project.start(**dict([setting.split("=")]))
    assert ended.stdout == "first\n"
    assert "Fetching uv" not in ended.stderr
    assert count_downloads(project) == 0


def test_without_it_the_missing_features_are_named_and_the_advice_works(project: SmallProject) -> None:
    ended = project.start()
    assert ended.stdout == "first\n"
    assert f"so chainroom runs on {OWN_VERSION}" in ended.stderr
    assert "addresses on real blockchains, and development chains lack the precompiles" in ended.stderr
    assert f"install Python {VERSION}, and repeat the command" in ended.stderr

    repeated = project.start()
    assert (repeated.stdout, repeated.stderr) == ("first\n", "")
    assert count_downloads(project) == 1

    add_python(project)
    offline = project.start(FAILING_VENV="No space left on device")
    assert offline.stdout == "first\n"
    assert f"stays on Python {OWN_VERSION}" in offline.stderr
    assert not has_switched(project)
    assert project.start().stdout == "first\n"
    assert has_switched(project)


def test_a_switch_keeps_the_extras_the_index_and_an_editable_installation(project: SmallProject) -> None:
    extras = '[project.optional-dependencies]\nfast = ["helper>=1"]\ncluster = ["absent"]\n'
    about = '[project]\nname = "chainroom"\nversion = "1"\n'
    project.write("pyproject.toml", (project.clone / "pyproject.toml").read_text() + about + extras)
    project.write("needs.txt", "Provides-Extra: fast\nRequires-Dist: helper; extra == 'fast'\n")
    project.write(".venv/pip.conf", f"[global]\nindex-url = {project.publish('helper', '1')}\n")
    project.publish("plotter", "1")
    del project.variables["PIP_CONFIG_FILE"]
    project.run("python3 tools/install.py --test && .venv/bin/pip install helper plotter").check_returncode()

    add_python(project)
    ended = project.start()
    assert has_switched(project)
    assert "helper-1" in project.list_packages()
    assert "The old environment also had plotter." in ended.stderr
    project.change_source("edited")
    assert project.run(".venv/bin/chainroom").stdout == "edited\n"


def test_a_failed_or_interrupted_switch_puts_the_working_environment_back(project: SmallProject) -> None:
    project.start().check_returncode()
    add_python(project)
    project.write("app/main.py", "def main(:")
    failed = project.start()
    assert failed.returncode == 1
    assert "You can still start" in failed.stderr
    assert not has_switched(project)

    project.change_source("second")
    for number in (signal.SIGINT, signal.SIGHUP, signal.SIGKILL):
        terminal = project.open_terminal("exec python3 tools/install.py", WAITING_UV="1")
        terminal.expect("Downloading something")
        terminal.kill(number)
        terminal.read()
        terminal.close()
        if number == signal.SIGKILL:  # the next run does it
            assert project.start(FAILING_VENV="failed").returncode == 1
        assert not has_switched(project)
        assert project.run(".venv/bin/chainroom").stdout == "first\n"
    assert project.start().stdout == "second\n"
    assert has_switched(project)


def test_vyper_gets_its_own_folder_is_repaired_and_never_keeps_chainroom_from_starting(project: SmallProject) -> None:
    project.write(".python-version", OWN_VERSION)
    project.write("app/views/contracts/vyper.txt", "vyper==1\n")
    project.variables |= {"PIP_NO_INDEX": "1", "PIP_FIND_LINKS": str(project.folder)}
    ended = project.start()
    assert ended.stdout == "first\n"
    assert "Vyper couldn't be installed" in ended.stderr

    write_wheel(project.folder, "vyper", "1", {"vyper/__init__.py": "whole"}, needs="Requires-Dist: immutables\n")
    module = project.clone / ".venv/vyper/vyper/__init__.py"
    for _ in ("missing", "damaged"):
        assert project.start().stderr == "  Installing Vyper...\n"
        assert module.read_text() == "whole"
        assert project.start().stderr == ""
        module.write_text("")
    assert "vyper-1" not in project.list_packages()

    project.write("app/views/contracts/vyper.txt", "vyper==2\n")
    assert "Vyper couldn't be installed" in project.start().stderr
    assert module.exists()
