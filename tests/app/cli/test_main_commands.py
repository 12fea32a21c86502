"""The checks that the workflow runs on each system pass in this checkout, with the results that are recorded."""

import json
import sys
from importlib import import_module
from pathlib import Path
from types import ModuleType, SimpleNamespace
from typing import Any

import pytest

from chain.rules_version import RULES_VERSION

ROOT = Path(__file__).parents[3]


@pytest.fixture
def checks(monkeypatch: pytest.MonkeyPatch) -> ModuleType:
    monkeypatch.syspath_prepend(ROOT / "tools")
    return import_module("main_commands")


@pytest.mark.slow
def test_the_recorded_results_are_current(
    checks: ModuleType, chainroom: Any, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The commands run in this process, which saves most of their time."""
    pytest.importorskip("bip_utils")

    def run(line: str, stdin: str = "", exit_code: int = 0) -> str:
        result = chainroom(*line.split(), stdin=stdin)
        assert result.exit_code == exit_code, result.output
        return result.stderr if exit_code else result.stdout

    monkeypatch.chdir(tmp_path)
    for check in checks.COMMAND_CHECKS:
        checks.compare(check(SimpleNamespace(run=run, folder=tmp_path, can_import=lambda _: True)))


def test_the_recorded_digest_is_of_the_current_rules_and_another_one_fails(checks: ModuleType) -> None:
    line = "run classroom --seed 7 --until 5m --json"
    text = "\n".join(json.loads(checks.RECORDED.read_bytes())[line])
    assert f"rules_version: {RULES_VERSION}\n" in text
    checks.compare({line: text})
    for other in (text.replace("digest: ", "digest: 0"), text.replace("\n", "\r\n")):
        with pytest.raises(checks.CheckFailed, match="--record"):
            checks.compare({line: other})


@pytest.mark.e2e
def test_servers_are_checked_without_a_terminal(checks: ModuleType) -> None:
    assert checks.check_all((sys.executable,), {"PYTHONPATH": str(ROOT)}, checks.SERVER_CHECKS) == 0
