"""What a release depends on: its tag, its tests, and a program that reads its files alike on every system."""

import re
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.helpers.tiers import SLOW_TESTS
from tools.check_chaos import RUNS, is_as_expected
from tools.check_tag import find_problem
from tools.find_slow_tests import GUARDS
from tools.site.manual import write_manual
from tools.site.previews import Addresses, read_repository

ROOT = Path(__file__).parents[1]
RELEASED = "## 1.2.0 (2027-01-31)"


@pytest.mark.parametrize(
    ("tag", "heading", "problem"),
    [
        ("v1.2.0", RELEASED, None),
        ("v1.2.1", RELEASED, "needs the tag v1.2.0"),
        ("1.2.0", RELEASED, "needs the tag v1.2.0"),
        ("v1.2.0", f"## Unreleased\n\n{RELEASED}", "CHANGELOG.md"),
        ("v1.2.0", "## 1.2.0", "CHANGELOG.md"),
    ],
)
def test_a_tag_names_the_version_that_the_change_log_has_dated(
    tmp_path: Path, tag: str, heading: str, problem: str | None
) -> None:
    (tmp_path / "pyproject.toml").write_text('[project]\nversion = "1.2.0"', encoding="utf-8")
    (tmp_path / "CHANGELOG.md").write_text(f"# Changes\n\n{heading}\n", encoding="utf-8")
    found = find_problem(tag, tmp_path)
    assert found is None if problem is None else problem in found


def test_whatever_may_publish_waits_for_the_tests() -> None:
    workflow = (ROOT / ".github/workflows/publish.yml").read_text(encoding="utf-8")
    jobs = dict(re.findall(r"^  (\w+):\n((?:    .*\n|\n)+)", workflow.partition("\njobs:\n")[2], re.MULTILINE))

    def is_tested(job: str) -> bool:
        needed = re.findall(r"\w+", "".join(re.findall(r"needs: (.+)", jobs[job])))
        return "uses: ./.github/workflows/test.yml" in jobs[job] or any(map(is_tested, needed))

    publishers = {job: is_tested(job) for job, text in jobs.items() if ": write" in text}
    assert publishers == {"deploy": True, "release": True, "pypi": True}


def test_the_workflow_tests_the_oldest_and_the_newest_python_and_every_promise() -> None:
    workflow = (ROOT / ".github/workflows/test.yml").read_text(encoding="utf-8")
    supported = re.findall(r"Python :: (3\.\d+)", (ROOT / "pyproject.toml").read_text(encoding="utf-8"))
    assert {supported[0], supported[-1]} <= set(re.findall(r'ubuntu-latest, python: "(.+)"', workflow))
    assert "run: python tools/check_installed.py\n" in workflow
    assert 'run: python tools/check_installed.py tests -m "not quick" tests/released\n' in workflow


def test_the_workflow_checks_the_source_as_the_local_script_does() -> None:
    workflow = (ROOT / ".github/workflows/test.yml").read_text(encoding="utf-8")
    stage = re.search(r"stage_source\(\) {\n(.*?)\n}", (ROOT / ".ci/run").read_text(encoding="utf-8"), re.DOTALL)[1]
    checks = [line.strip().removeprefix("$bin/") for line in stage.splitlines()]
    assert "mypy" in checks
    assert [check for check in checks if f"- run: {check}\n" not in workflow] == []


@pytest.mark.needs("Unix shells")
def test_a_failed_stage_stops_at_its_error_and_cancels_no_other() -> None:
    stages = "stage_one() { false; echo too far; }; stage_two() { echo reached; }"
    steps = "run_part one stage_one; run_part two stage_two; CHAINROOM_TIMES= print_times; exit $exit_code"
    script = f"set -euo pipefail; source .ci/parts; {stages}; {steps}"
    done = subprocess.run(["bash", "-c", script], cwd=ROOT, capture_output=True, text=True, check=False)
    assert done.returncode == 1
    assert "too far" not in done.stdout
    assert re.search(r"reached\n\none +FAILED +\d+ s\ntwo +passed +\d+ s\ntotal +\d+ s\n$", done.stdout)


@pytest.mark.needs("Unix shells")
def test_the_local_script_names_missing_programs_and_unknown_tiers_at_once(tmp_path: Path) -> None:
    (tmp_path / "git").write_text("#!/bin/sh\necho .\n", encoding="utf-8")
    (tmp_path / "id").write_text("#!/bin/sh\necho 1000\n", encoding="utf-8")
    for program in ("git", "id"):
        (tmp_path / program).chmod(0o755)

    def run(*arguments: str) -> subprocess.CompletedProcess[str]:
        command = [shutil.which("bash"), ".ci/run", *arguments]
        return subprocess.run(
            command, cwd=ROOT, env={"PATH": str(tmp_path)}, capture_output=True, text=True, check=False
        )

    assert re.search(r"Install .* npm chromium-headless-shell .* xvfb", run().stderr)
    assert re.search(r"Install .*: nodejs npm\n", run("source").stderr)
    assert run("fast").returncode == run("--full", "quick").returncode == 2


def test_the_known_failure_of_the_chaos_runs_hides_no_other() -> None:
    known = {"protocol": "delegated-proof-of-stake", "check": "finality"}
    assert is_as_expected({"runs": RUNS, "failures": [known]})
    assert not is_as_expected({"runs": RUNS - 1, "failures": [known]})
    for failures in ([known, known], [known | {"check": "supply"}], [known, known | {"protocol": "raft"}]):
        assert not is_as_expected({"runs": RUNS, "failures": failures})


def test_the_workflow_runs_the_walk_and_the_tests_that_cross_features() -> None:
    workflow = (ROOT / ".github/workflows/test.yml").read_text(encoding="utf-8")
    assert 'run: python tools/check_installed.py tests -m "crossing and not quick"\n' in workflow
    marker = re.compile(r"^pytestmark = .*pytest\.mark\.crossing", re.MULTILINE)
    tests = (ROOT / "tests/app").rglob("test_*.py")
    crossing = {path.stem.removeprefix("test_") for path in tests if marker.search(path.read_text(encoding="utf-8"))}
    assert crossing >= {"walk", "walk_under_other_protocols", "walk_under_stake", "walk_under_votes"}
    assert crossing >= {"leaving", "what_the_author_saw", "proposals", "known_chain", "every_protocol"}


@pytest.mark.parametrize(
    ("urls", "repository"),
    [
        ("", ""),
        ('Homepage = "https://example.org/page"', ""),
        ('Repository = "https://example.org/us/chainroom.git"', "https://example.org/us/chainroom"),
        ('"Source Code" = "https://example.org/us/chainroom/"', "https://example.org/us/chainroom"),
    ],
)
def test_finds_the_repository_under_its_usual_labels(tmp_path: Path, urls: str, repository: str) -> None:
    (tmp_path / "pyproject.toml").write_text(f"[project.urls]\n{urls}", encoding="utf-8")
    assert read_repository(tmp_path / "pyproject.toml") == repository


@pytest.mark.slow
@pytest.mark.parametrize("repository", ["", "https://example.org/us/chainroom"])
def test_the_manual_of_the_page_links_to_the_repository_once_it_is_known(tmp_path: Path, repository: str) -> None:
    write_manual(tmp_path, Addresses("ours", "", repository))
    pages = "".join(page.read_text(encoding="utf-8") for page in tmp_path.rglob("*.html"))
    linked = set(re.findall(r'href="https://example.org/us/chainroom/blob/HEAD/([^"]+)"', pages))
    assert ("<a>" in pages) == (not repository)
    assert ({"CONTRIBUTING.md#reporting-a-problem", "SECURITY.md"} <= linked) == bool(repository)
    assert [link for link in linked if not (ROOT / link.partition("#")[0]).exists()] == []


def test_the_program_names_the_encoding_of_every_text_file() -> None:
    """The workflow runs the tests in UTF-8 mode, so they would not notice Windows' default encoding."""
    opening = re.compile(r"(?:(?<!texts)\.read_text|\.write_text|(?<![\w.])(?<!def )open)\(.*")
    sources = [path.read_text(encoding="utf-8") for name in ("app", "chain") for path in (ROOT / name).rglob("*.py")]
    calls = [call for source in sources for call in opening.findall(source)]
    assert len(calls) > 10
    assert [call for call in calls if not re.search(r'encoding=|"utf-8"|"[rwa]b\+?"', call)] == []


def test_no_guard_of_a_release_is_left_out_of_the_quick_tests_for_its_time() -> None:
    assert [name for name in SLOW_TESTS if name.startswith(GUARDS)] == []
