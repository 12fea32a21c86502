"""A file that is damaged, huge, foreign or endless costs only its own row."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from app.course.conditions import fill_constants
from app.course.homework import grading, submissions
from app.course.homework.grading import grade
from app.course.progress import Progress
from tests.app.course.homework.homework_files import do_homework, pack, play_homework, read_results, run_grade

pytestmark = pytest.mark.usefixtures("third_edition")


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def change(student: str, edit: Callable[[dict], object], lesson: str = "forks") -> bytes:
    save = json.loads(do_homework(student, lesson=lesson))
    edit(save["run"]["1"])
    return json.dumps(save).encode()


def grade_bytes(content: bytes) -> grading.HomeworkGrade:
    Path("one.json").write_bytes(content)
    return grade(Path("one.json"))


def enlarge(run: dict) -> None:
    run["scenario"]["network"].update(nodes=20_000, degree=1000)


@pytest.mark.slow
def test_bad_files_among_300_cost_only_their_rows(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(submissions, "MAX_SAVE_BYTES", 2**20)
    monkeypatch.setattr(submissions, "MAX_BYTES", 8 * 2**20)
    bad = {
        "Cut": do_homework("Cut")[:500],
        "Deep": b"[" * 100_000,
        "Foreign": b"%PDF-1.7",
        "Half": change("Half", lambda run: run["scenario"].update(student="\ud800")),
        "Huge": b" " * 2**21,
        "Network": change("Network", enlarge),
        "Odd": change("Odd", lambda run: run["scenario"].update(name=["lesson-forks"])),
    }
    names = [f"Ana {first}{second}" for first in "BCDFGHJKLMNPRST" for second in "abcdefghijklmnopqrst"]
    good = names[: 300 - len(bad) - 1]
    files = {f"{name}_1_assignsubmission_file/a.json": content for name, content in bad.items()}
    files |= {f"Aaa_1_assignsubmission_file/{number}.json": b" " * 2**19 for number in range(20)}  # all the allowance
    files |= {f"{name}_1_assignsubmission_file/a.json": play_homework(name, "merkle") for name in good}
    result = run_grade(files, "\n".join(["Name", "Aaa", *bad, *good]))
    results = dict(read_results())
    assert (result.exit_code, len(results)) == (0, 300)
    assert {results[name] for name in good} == {"done"}
    assert all(results[name].startswith(("rejected", "unreadable")) for name in ("Aaa", *bad))


@pytest.mark.parametrize(
    ("edit", "reason"),
    [
        (enlarge, "does not begin like the lesson"),
        (lambda run: run.update(seed=5), "seed is not that of Ana"),
        (lambda run: run["scenario"].update(name="classroom"), "not a saved lesson"),
    ],
)
def test_a_save_is_compared_with_its_lesson_before_it_is_replayed(edit, reason, monkeypatch) -> None:
    monkeypatch.delattr(grading, "Replay")
    assert reason in grade_bytes(change("Ana", edit)).reason


def test_a_bug_becomes_the_files_row_and_leaves_it_without_a_mark(monkeypatch: pytest.MonkeyPatch) -> None:
    files = {"a.zip": pack({"a.json": do_homework("Ana")})}
    monkeypatch.setattr(Progress, "advance", lambda *_: 1 / 0)
    assert run_grade(files, "").exit_code == 0
    result = "not judged: chainroom fails on it (ZeroDivisionError). Open the file, and mark it by hand"
    assert read_results() == [("Ana", result)]


def test_rounding_to_any_place_is_quick() -> None:
    assert fill_constants("{= round(1, -999999999)} {= round(1250, -2)} {= round(2.6)}") == "0 1200 3"


def test_an_oversize_hand_in_costs_only_its_row() -> None:
    lists = change("Ben", lambda run: run.update(bookmarks=[[]] * 1_000_000))
    files = {"Ana_1_assignsubmission_file/a.json": do_homework("Ana"), "Ben_2_assignsubmission_file/a.json": lists}
    assert run_grade(files, "Name\nAna\nBen").exit_code == 0
    results = dict(read_results())
    assert results["Ana"] == "done"
    assert results["Ben"].startswith("unreadable: it is damaged or too large: it has more than 2,000,000 values.")
