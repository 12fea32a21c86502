"""The program trusts the lessons that it ships, and lists them by their first lines. These tests justify both."""

from pathlib import Path

import msgspec
import pytest
from click.testing import CliRunner

from app.cli.root import cli
from app.course import catalogue, editions
from app.course.catalogue import COURSE, Heading, get_own, iter_lessons, list_headings, read_lesson
from tools.freeze import drop_checks

SHIPPED = sorted([*COURSE.glob("*.toml"), *editions.FOLDER.glob("*/*.toml")])
SOUND = """
title = "Mine"
idea = "Blocks come by themselves."
[[step]]
text = "Miners are at work."
task = "Wait."
goal = { is = "condition", holds = "seconds > 50", says = "There they are." }
"""
FAULTY = f'scenario = "nowhere"{SOUND}'


@pytest.mark.parametrize("path", SHIPPED, ids=lambda path: f"{path.parent.name}/{path.stem}")
def test_a_shipped_lesson_passes_all_checks(path: Path) -> None:
    assert read_lesson(path, is_checked=True) == read_lesson(path)


def test_frozen_lessons_have_nothing_that_only_a_check_reads() -> None:
    frozen = {path: path.read_text(encoding="utf-8") for path in SHIPPED if path.parent != COURSE}
    assert [path for path, text in frozen.items() if drop_checks(text) != text] == []


def test_headings_agree_with_the_whole_files() -> None:
    assert list_headings() == msgspec.convert([*iter_lessons()], list[Heading], from_attributes=True)


def test_lists_only_the_valid_ones_of_the_users_lessons(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    get_own().mkdir()
    (get_own() / "my-sound.toml").write_text(SOUND, encoding="utf-8")
    (get_own() / "my-faulty.toml").write_text(FAULTY, encoding="utf-8")
    result = CliRunner().invoke(cli, ["lesson", "list"])
    assert "my-sound" in result.stdout
    assert "my-faulty" not in result.stdout
    assert "my-faulty.toml" in result.stderr


def test_lesson_check_does_not_trust_the_course(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(catalogue, "COURSE", tmp_path)
    (tmp_path / "faulty.toml").write_text(FAULTY, encoding="utf-8")
    assert read_lesson(tmp_path / "faulty.toml").scenario == "nowhere"
    output = CliRunner().invoke(cli, ["lesson", "check", "faulty"]).output
    assert "faulty.toml, line 1: scenario: There is no scenario 'nowhere'" in output
