"""Mistakes with files: the message names the file, and says what to do."""

from pathlib import Path
from typing import Any

import pytest


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def test_offers_force_for_a_file_or_save_that_exists(chainroom: Any, check_failure: Any) -> None:
    for line, message in (
        ("saves export a-fork week3.json", "week3.json already exists. Use --force to overwrite it."),
        ("saves import week3.json", "A save called 'week3' already exists. Use --force to replace it, or --name"),
    ):
        assert chainroom(*line.split()).exit_code == 0
        check_failure(chainroom(*line.split()), message)
        assert chainroom(*line.split(), "--force").exit_code == 0


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("saves export a-fork slides/out.json", "because the folder 'slides' doesn't exist."),
        ("saves import week3.toml", "week3.toml looks like a scenario, not a saved run."),
        ("run week4.toml", "Can't find the file week4.toml. Did you mean 'week3.toml'?"),
        ("run week3.toml", "week3.toml, line 1: 'event' must be a list of tables. Write [[event]]"),
        ("run quiet --save a:b", "A save's name can't contain ':'."),
    ],
)
def test_says_what_is_wrong(chainroom: Any, check_failure: Any, line: str, message: str) -> None:
    Path("week3.toml").write_text("[event]")
    check_failure(chainroom(*line.split()), message)
