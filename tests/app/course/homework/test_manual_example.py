"""The class list in docs/homework.md produces the results that the page shows."""

import re
from pathlib import Path

import pytest

from tests.app.course.homework.homework_files import play_homework, run_grade

GUIDE = (Path(__file__).parents[4] / "docs/homework.md").read_text(encoding="utf-8")
CLASS_LIST, RESULTS = re.findall(r"^```csv\n(.*?)^```", GUIDE, re.MULTILINE | re.DOTALL)
COMPLETED = [("Ana Ruiz", "forks"), ("Ana Ruiz", "fees"), ("Ben Okafor", "forks")]


@pytest.fixture
def hand_ins(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, bytes]:
    monkeypatch.chdir(tmp_path)
    return {f"{lesson} {student}.json": play_homework(student, lesson) for student, lesson in COMPLETED}


def test_the_example_produces_the_documented_results(hand_ins: dict[str, bytes]) -> None:
    result = run_grade(hand_ins, CLASS_LIST, "--set", "forks,fees")
    assert result.exit_code == 0, result.output
    assert Path("class-marks.csv").read_text(encoding="utf-8-sig") == RESULTS


@pytest.mark.parametrize("lessons", ["forks", "forks,fees"])
def test_completion_is_not_called_a_mark(hand_ins: dict[str, bytes], lessons: str) -> None:
    output = run_grade(hand_ins, CLASS_LIST, "--set", lessons).output
    assert "has the percentage completed (including steps solved with “Show me”), out of 100" in output
    assert "has the marks" not in output
