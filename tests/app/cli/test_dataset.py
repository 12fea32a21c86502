"""``lab dataset`` writes labelled windows."""

import csv
from collections.abc import Callable
from pathlib import Path

from click.testing import Result

from chain.analytics.diagnosis.cases import RECIPES, WORK, build_case
from chain.analytics.diagnosis.features import FEATURES

Chainroom = Callable[..., Result]


def test_writes_the_same_labelled_windows_to_a_file_and_to_a_pipe(chainroom: Chainroom, tmp_path: Path) -> None:
    table = tmp_path / "windows.csv"
    command = ("lab", "dataset", "--runs", 3, "--seed", 5, "--csv")
    result = chainroom(*command, table)
    rows = list(csv.DictReader(table.read_text("utf-8").splitlines()))
    assert result.stdout == f"{len(rows)} windows of 3 runs in {table}\n"
    assert {row["seed"] for row in rows} == {"5", "6", "7"}
    for row in rows:
        case = build_case(row["protocol"], int(row["seed"]))
        assert row["cause"] == RECIPES[case.fault if float(row["at"]) > case.start + 1 else case.earlier_fault].cause
        assert all(float(row[name]) >= 0 for name in FEATURES)
    assert chainroom(*command, "-").stdout == table.read_text("utf-8")


def test_a_balanced_table_has_equally_many_runs_of_each_fault(chainroom: Chainroom) -> None:
    table = chainroom("lab", "dataset", "--balanced", "--runs", 1, "--seed", 5, "--csv", "-").stdout
    seeds = {int(row["seed"]) for row in csv.DictReader(table.splitlines())}
    faults = [fault for fault, recipe in RECIPES.items() if WORK in recipe.protocols]
    assert min(seeds) == 5
    assert sorted(build_case(WORK, seed).fault for seed in seeds) == sorted(faults)


def test_keeps_an_existing_file(chainroom: Chainroom, check_failure: Callable[..., None], tmp_path: Path) -> None:
    table = tmp_path / "mine.csv"
    table.write_text("mine", encoding="utf-8")
    check_failure(chainroom("lab", "dataset", "--csv", table), "already exists")
    assert table.read_text("utf-8") == "mine"
