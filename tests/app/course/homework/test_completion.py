"""Today's lessons are completed, and only exams are marked. The other files here test homework of 0.5.0."""

import csv
from pathlib import Path

import pytest

from app.base.storage.saves import Saves
from app.course.catalogue import find_lesson
from app.course.homework.hand_in import build_set_hand_in
from app.course.homework.links import read_set
from app.course.syllabus import list_exams
from app.web.hosted import HostedLesson
from app.web.web_lesson import WebLesson
from tests.app.course.homework.homework_files import run_grade
from tests.helpers.web_player import answer, begin, finish

EXAM = "exam-consensus"


@pytest.fixture
def saves(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Saves:
    monkeypatch.chdir(tmp_path)
    return Saves(tmp_path / "saves", tmp_path / "shipped", print)


def grade(saves: Saves, names: str) -> dict[str, dict[str, str]]:
    """Return Ana's rows by lesson."""
    files = dict([build_set_hand_in(saves, *read_set(f"set={names}&student=Ana"))])
    result = run_grade(files, "", "--set", names, "--csv", "grades.csv", "--misconceptions", "--force")
    assert result.exit_code == 0, result.output
    return {row["LESSON"]: row for row in read_rows("grades.csv")}


def read_rows(name: str) -> list[dict[str, str]]:
    with Path(name).open(encoding="utf-8-sig", newline="") as file:
        return list(csv.DictReader(file))


def miss_a_prediction(page: WebLesson) -> int:
    while not page.progress.step.predict:
        answer(page)
    number = page.progress.number
    answer(page, is_right=False)
    page.run.go_back()
    return number


def test_a_miss_costs_nothing_but_is_in_the_teachers_table(saves: Saves) -> None:
    page = begin("merkle&student=Ana", saves)
    missed = miss_a_prediction(page)
    finish(page)
    assert page.describe()["progress"]["points"] is None
    rows = grade(saves, "merkle,coins")
    assert (rows["merkle"]["PERCENT"], rows["merkle"]["HELP"]) == ("100", "with retries")
    assert (rows["merkle,coins"]["STEPS"], rows["merkle,coins"]["PERCENT"]) == ("1 of 2 lessons", "50")
    verdicts = {row["PART"]: row["VERDICT"] for row in read_rows("misconceptions.csv")}
    assert verdicts[f"step {missed}"] == "wrong"


def test_only_the_exam_makes_the_mark_of_a_set(saves: Saves) -> None:
    tasks = list_exams()[EXAM].task_names
    names = f"merkle,{EXAM}"
    finish(begin("merkle&student=Ana", saves))
    assert grade(saves, names)[names]["STEPS"] == f"0 of {len(tasks)} points"
    answer(WebLesson(f"{tasks[0]}&student=Ana", saves))
    total = grade(saves, names)[names]
    assert (total["STEPS"], total["LESSONS COMPLETED"]) == (f"1 of {len(tasks)} points", "1 of 1")
    assert total["EXAM"] == total["PERCENT"] == f"{100 / len(tasks):.0f}"


def test_a_platform_learns_how_much_is_complete(saves: Saves) -> None:
    page = HostedLesson("merkle&set=merkle,coins&student=s-1042", saves, "")
    page.act("guess", {"answer": "0"})
    done = miss_a_prediction(page)
    answer(page)
    assert page.describe()["suspended"].percent == round(50 * done / len(find_lesson("merkle").step), 2)
