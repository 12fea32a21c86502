"""tools/check_style.py finds packed code, and leaves readable code alone."""

import runpy
from pathlib import Path

import pytest

TOOL = runpy.run_path(str(Path(__file__).parents[1] / "tools/check_style.py"))


def list_problems(source: str) -> list[str]:
    return [problem.text for problem in TOOL["check_file"]("app/example.py", source)]


@pytest.mark.parametrize(
    ("source", "problem"),
    [
        ("paid, fee = 1, 2", "packed assignment"),
        ("total = sum(it.amount for it in payments)", "name it after what it holds"),
        ("word = 'none' if empty else 'late' if late else 'on time'", "nested conditional"),
        ("word = 'late' * bool(late)", "times a bool"),
        ("draw(1, 2, 3, 4, 5, 6)", "6 positional arguments"),
        ("def tell_story(): ...", "use describe"),
        ("MOST_ROWS = 3", "use MAX_"),
    ],
)
def test_reports_packed_code_and_private_words(source: str, problem: str) -> None:
    [found] = list_problems(source)
    assert problem in found


@pytest.mark.parametrize("source", ["x, y = 1, 2", "left, right = right, left", "rule = '-' * width"])
def test_accepts_pairs_swaps_and_repeated_text(source: str) -> None:
    assert list_problems(source) == []
