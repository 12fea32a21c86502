"""The merge check leaves out what tests/tier_only.txt lists, and nothing else."""

import os
import re
import subprocess
import sys

import pytest

from tests.helpers.tiers import TESTS, TIER_ONLY, get_function_id, is_tier_only

ROOT = TESTS.parent
STORED_FILES = ("tests/released/", "tests/app/run/classes/test_migration.py")


@pytest.mark.e2e
def test_pytest_leaves_out_what_is_listed_and_reports_each_time_once(tmp_path):
    listed = min(test for test in TIER_ONLY if test.startswith("tests/fidelity/") and "[" not in test)
    unlisted = "tests/test_collecting.py"
    times = tmp_path / "times"
    command = [sys.executable, "-m", "pytest", "-p", "no:cacheprovider", "-n", "1", "-m", "not tier_only"]
    variables = os.environ | {"CHAINROOM_TIMES": str(times)}
    subprocess.run([*command, listed, unlisted], cwd=ROOT, env=variables, check=True)
    phases = [line.split()[1] for line in times.read_text(encoding="utf-8").splitlines()]
    assert phases == [unlisted] * len(("setup", "call", "teardown"))


def test_a_new_test_runs_and_so_does_a_new_case_unless_its_function_is_listed():
    case = min(test for test in TIER_ONLY if "[" in test)
    function = min(test for test in TIER_ONLY if "[" not in test)
    assert is_tier_only(case)
    assert is_tier_only(f"{function}[any]")
    assert not is_tier_only(f"{get_function_id(case)}[new]")
    assert not is_tier_only(f"{function}_again")


def test_each_function_that_is_left_out_exists():
    functions = {tuple(get_function_id(test).split("::")[:2]) for test in TIER_ONLY}
    words = {path: set(re.findall(r"\w+", (ROOT / path).read_text(encoding="utf-8"))) for path in dict(functions)}
    assert [name for path, name in functions if name not in words[path]] == []


def test_of_the_stored_files_only_single_cases_are_left_out_and_no_replay():
    stored = [test for test in TIER_ONLY if test.startswith(STORED_FILES)]
    assert [test for test in stored if "[" not in test or "test_a_released_save_replays" in test] == []
