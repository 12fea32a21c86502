"""``check --only`` accepts the name of every row that a release had. check_names.txt lists them."""

import json
import shlex
from pathlib import Path
from typing import Any

import pytest

from app.cli.chosen_checks import choose_checks
from chain.lab.all_checks import CHECKS

NAMES = Path(__file__).with_name("check_names.txt").read_text(encoding="utf-8").splitlines()
FORMER = [name for name in NAMES if name not in {check.name for check in CHECKS}]
SIMULATED = ("stale blocks", "mean distance", "validators finalise", "continues with", "goes on")
KEYS = ["name", "source", "expected", "measured", "samples", "z", "tolerance", "verdict", "run"]


def test_every_released_name_selects_one_row_of_that_name() -> None:
    counts = {name: [check.name for check in choose_checks(False, (name,))].count(name) for name in NAMES}
    assert [name for name in NAMES if counts[name] != 1] == []


@pytest.mark.parametrize(
    "name",
    [
        pytest.param(name, marks=[pytest.mark.statistics] if any(words in name for words in SIMULATED) else [])
        for name in FORMER
    ],
)
def test_a_row_of_an_earlier_release_runs_and_passes(chainroom: Any, name: str) -> None:
    result = chainroom(f"check --quick --json --only {shlex.quote(name)}")
    assert result.exit_code == 0, result.output
    [row] = json.loads(result.stdout)
    assert list(row) == KEYS
    assert (row["name"], row["verdict"]) == (name, "ok")


def test_a_renamed_row_runs_once_and_under_its_latest_name() -> None:
    names = [check.name for check in choose_checks(False, ("7 members, raft", "messages a second"))]
    assert names == ["messages per second, 7 members, Raft"]


def test_the_full_table_has_only_present_rows() -> None:
    assert choose_checks(False, ()) == list(CHECKS)
