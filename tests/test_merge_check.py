"""What .ci/run runs, in which order, and what it reports."""

import os
import re
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.helpers.tiers import TIERS

pytestmark = [pytest.mark.e2e, pytest.mark.needs("Unix shells")]

ROOT = Path(__file__).parents[1]
IN_VENV = ("python", "pytest", "ruff", "mypy", "lint-imports", "uv")
ON_PATH = ("python3", "npm", "chromium-headless-shell", "nginx", "openssl")
ON_DESKTOP = ("Xvfb", "xfce4-terminal", "xdotool", "xclip")
STAND_IN = """#!/bin/sh
call="${0##*/} $*"
echo "$call" >> "$CALLS"
case "$call" in
  *pytest*) for number in $(seq 12); do echo "${number}000 tests/test_$number.py"; done >> "$CHAINROOM_TIMES" ;;
esac
[ "$call" != "$FAILING" ]
"""
"""Notes its call instead of working. As pytest, it reports that file number n took n seconds."""
INSTALL = "python3 tools/install.py --test"
QUICK = "pytest -n auto -m quick"
REST = "python -m pytest -n 3 -m not quick and not tier_only"


@pytest.fixture
def check(tmp_path):
    """Run the script in a repository whose programs are stand-ins. Return its result, and the calls that it made."""
    project = tmp_path / "project"
    shutil.copytree(ROOT / ".ci", project / ".ci")
    shutil.copy(ROOT / "README.md", project)
    (project / "requirements.lock").touch()
    for folder, names in ((project / ".venv/bin", IN_VENV), (tmp_path / "bin", ON_PATH + ON_DESKTOP)):
        folder.mkdir(parents=True)
        for name in names:
            (folder / name).write_text(STAND_IN, encoding="utf-8")
            (folder / name).chmod(0o755)
    author = ("-c", "user.name=Test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false")
    for arguments in (("init",), ("add", "--force", "."), (*author, "commit", "--message", "Begin")):
        subprocess.run(["git", *arguments], cwd=project, check=True, capture_output=True)

    def run(*arguments, failing=""):
        calls = tmp_path / "calls"
        variables = {"PATH": f"{tmp_path / 'bin'}:{os.environ['PATH']}", "CALLS": str(calls), "FAILING": failing}
        command = ["bash", ".ci/run", *arguments]
        result = subprocess.run(command, cwd=project, env=variables, capture_output=True, text=True, check=False)
        return result, calls.read_text(encoding="utf-8").splitlines()

    return run


def read_parts(output):
    return dict(re.findall(r"^(\w+) +(passed|FAILED) +\d+ s$", output, re.MULTILINE))


def test_checks_the_source_first_and_installs_numba_after_the_quick_tests(check):
    result, calls = check()
    assert result.returncode == 0, result.stderr
    [extras] = (call for call in calls if "fast" in call)
    positions = [calls.index(call) for call in (INSTALL, "ruff check .", "npm run check", QUICK, extras, REST)]
    assert positions == sorted(positions)
    assert calls[-1] == REST


def test_ends_with_the_time_of_each_part_and_the_ten_slowest_files(check):
    result, _ = check()
    assert list(read_parts(result.stdout)) == ["install", "source", "quick", "extras", "rest"]
    slowest = [line.split() for line in result.stdout.splitlines()[-10:]]
    assert slowest == [[str(2 * number), "s", f"tests/test_{number}.py"] for number in range(12, 2, -1)]


def test_a_failed_check_of_the_source_ends_it_with_its_times(check):
    result, calls = check(failing="ruff check .")
    assert (result.returncode, calls[-1]) == (1, "ruff check .")
    assert read_parts(result.stdout) == {"install": "passed", "source": "FAILED"}


@pytest.mark.parametrize("failing", [QUICK, REST])
def test_a_failed_test_fails_it(check, failing):
    result, calls = check(failing=failing)
    assert (result.returncode, calls[-1]) == (1, failing)


def test_named_tiers_run_whole_even_after_one_has_failed(check):
    others = [tier for tier in TIERS if tier != "quick"]
    expected = {QUICK, *(f"python -m pytest -n 3 -m {tier} and not quick" for tier in others)}
    result, calls = check(*TIERS, failing="python -m pytest -n 3 -m ui and not quick")
    assert {call for call in calls if "pytest" in call} == expected
    assert result.returncode == 1
    assert [part for part, outcome in read_parts(result.stdout).items() if outcome == "FAILED"] == ["ui"]


def test_a_full_stage_leaves_nothing_out(check):
    result, calls = check("--full", "released")
    assert (result.returncode, calls[-1]) == (0, "python -m pytest -n 3 tests/released")
