"""The lessons in the manual work as they are printed, and a slip in one gives one message."""

import re
from pathlib import Path

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from app.course.validation import InvalidLesson, parse_lesson
from tests.helpers.manual_pages import get_blocks

[ROLLUPS] = get_blocks("docs/lessons-guide.md", "toml")
MARGIN, PARTITIONS, *_ = get_blocks("docs/lessons.md", "toml")
LINES = f"{ROLLUPS}\n{MARGIN}".splitlines()


@pytest.mark.parametrize("text", [ROLLUPS, f"{ROLLUPS}\n{MARGIN}", PARTITIONS], ids=["cast", "margin", "network"])
def test_an_example_passes_the_check(tmp_path: Path, text: str) -> None:
    path = tmp_path / "mine.toml"
    path.write_text(text, encoding="utf-8")
    result = CliRunner().invoke(cli, ["lesson", "check", str(path), "--seeds", "2"])
    assert result.exit_code == 0, result.output


@pytest.mark.parametrize("slip", [r"\1x = \2", r"\1 = 2030-01-02", r"\1 \2"], ids=["key", "value", "syntax"])
def test_one_slip_gives_one_message(slip: str) -> None:
    assignments = [index for index, line in enumerate(LINES) if re.match(r"\w+ = .*[^\[]$", line)]
    assert len(assignments) > 50
    noisy = []
    for index in assignments:
        faulty = re.sub(r"(\w+) = (.*)", slip, LINES[index], count=1)
        with pytest.raises(InvalidLesson) as caught:
            parse_lesson("\n".join([*LINES[:index], faulty, *LINES[index + 1 :]]), Path("mine.toml"), is_checked=True)
        if len(caught.value.list_mistakes()) > 1:
            noisy.append(f"{faulty}: {caught.value}")
    assert noisy == []
