"""If the name in a personal link contradicts its ID, the hand-in counts for nobody until the teacher decides."""

import csv
import re
import shlex
from pathlib import Path

import pytest

from app.course.homework.members import compute_tag
from app.course.students import Student
from tests.app.course.homework.homework_files import do_homework, read_results, run_grade

pytestmark = pytest.mark.usefixtures("third_edition")


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def hand_in(name: str, *keys: str, steps: int = 2) -> bytes:
    return do_homework(Student(name, "k7", tuple(compute_tag("k7", key) for key in keys)).write(), steps)


def read_marks() -> dict[str, str]:
    path = Path("class-marks.csv")
    rows = csv.DictReader(path.read_text("utf-8").splitlines() if path.exists() else [])
    return {row["Name"]: row["Forks"] for row in rows if row["Forks"]}


def read_match(printed: str, student: str) -> list[str]:
    """Return the suggested option as a shell passes it on."""
    return shlex.split(re.search(r'--match "[^"$`\\!%]+=STUDENT"', printed)[0].replace("STUDENT", student))


@pytest.mark.parametrize(
    ("name", "key", "rows", "owner"),
    [
        ("Ana Ruiz", "1", "1,Aaron Abel\n2,Ana Ruiz", ""),
        ("Ana Ruiz", "1001", "1001,Aaron Abel\n1002,Ana Ruiz", ""),
        ("Ana Ruiz", "1001", "1001,Ana María Ruiz\n1002,Ana Ruiz", ""),
        ("Dung Le", "1001", "1001,Dũng Le\n1002,Dung Le", ""),
        ("Ana Ruiz", "999", "999,Ana Levi", ""),
        ("Ana Ruiz", "1000", "1000,Ana Levi", "Ana Levi"),
        ("Ana Ruiz", "a@b.org", "a@b.org,Ana Levi", "Ana Levi"),
        ("Ana Ruiz", "1", '1,"RUÍZ, Ana María"\n2,Ben Okafor', "RUÍZ, Ana María"),
    ],
)
def test_counts_only_if_the_name_does_not_contradict_the_id(name: str, key: str, rows: str, owner: str) -> None:
    result = run_grade({"a.json": hand_in(name, key)}, f"ID,Name\n{rows}\n")
    assert read_marks() == ({owner: "100"} if owner else {})
    assert ("--match" in result.stderr) == (not owner)


@pytest.mark.parametrize("upload", ["", "Ana Ruiz_7_assignsubmission_file/", "Cem Demir_8_assignsubmission_file/"])
def test_a_borrowed_link_changes_no_mark_until_it_is_matched(upload: str) -> None:
    files = {"a.json": hand_in("Ana Ruiz", "1001", steps=1), f"{upload}c.json": hand_in("Cem Demir", "1001")}
    class_list = "ID,Name\n1001,Ana Ruiz\n1003,Cem Demir\n"
    printed = run_grade(files, class_list).stderr
    assert read_marks() == {"Ana Ruiz": "33.33"}
    for option in (read_match(printed, "1003"), ["--match", "Cem Demir=1003"]):
        run_grade(files, class_list, *option)
        assert read_marks() == {"Ana Ruiz": "33.33", "Cem Demir": "100"}


def test_without_a_list_a_borrowed_link_has_its_own_row() -> None:
    files = {"a.json": hand_in("Ana Ruiz", "1", steps=1), "b.json": hand_in("Ana Ru", "1", steps=1)}
    run_grade(files | {"c.json": hand_in("Cem Demir", "1")}, "")
    assert read_results() == [("Ana Ruiz", "not done"), ("Cem Demir", "done")]


def test_an_id_in_the_second_half_of_a_row_is_not_that_of_the_first() -> None:
    run_grade({"a.json": hand_in("1004")}, "Name,ID,,Name,ID\nAna Ruiz,1001,,Dana Levi,1004\n")
    assert read_marks() == {}


@pytest.mark.parametrize("typed", ['Benny "B" O', "A $(echo x) `id` \\ !1 %PATH%", "$$"])
def test_the_suggested_option_is_safe_and_still_names_the_hand_in(typed: str) -> None:
    files = {"a.json": hand_in(typed)}
    class_list = "ID,Name\n1001,Ana Ruiz\n"
    for option in (read_match(run_grade(files, class_list).stderr, "1001"), ["--match", f"{typed}=1001"]):
        assert "no effect" not in run_grade(files, class_list, *option).stderr
        assert read_marks() == {"Ana Ruiz": "100"}


def test_names_that_differ_only_in_a_shells_signs_are_matched_apart() -> None:
    files = {"a.json": hand_in("Al$Bo", "7"), "b.json": hand_in("Al%Bo", "8", steps=1)}
    class_list = "ID,Name\n1001,Ana Ruiz\n1002,Ben Okafor\n"
    run_grade(files, class_list, "--match", "Al Bo=1001", "--match", "Al Bo [file B]=1002")
    assert read_marks() == {"Ana Ruiz": "100", "Ben Okafor": "33.33"}
