"""Where the column, its maximum or the set is unclear, nothing is written, and the advice settles it."""

import re
import shlex
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from app.cli.root import cli
from app.course.catalogue import find_lesson, find_lessons
from app.course.homework.assignment import parse_student
from app.course.syllabus import list_exams
from tests.app.course.homework.homework_files import play_homework, run_grade

WORKSHEET = "Name,Grade,Maximum grade\nAna,,20\nBen,,20\n"
GERMAN = (
    "ID,Name,Status,Bewertung,Bestwertung,Geändert (Abgabe),Geändert (Bewertung)\nTeilnehmer/in1,Ana,OK,{},{},-,-\n"
)


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "work").mkdir()
    monkeypatch.chdir(tmp_path / "work")


def grade_ana(class_list: str, *options: str) -> Result:
    return run_grade({"a.json": play_homework("Ana", "merkle")}, class_list, *options)


def read_marks() -> str:
    return Path("class-marks.csv").read_text("utf-8")


def read_advice(result: Result) -> str:
    """Return the last line of a refusal, after which there is no new file."""
    assert result.exit_code == 1, result.output
    assert {path.name for path in Path().iterdir()} == {"all.zip", "class.csv"}
    return result.stderr.splitlines()[-1]


# The column -----------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("class_list", "row"),
    [
        (GERMAN.format("3", "15"), "Teilnehmer/in1,Ana,OK,15,15,-,-"),
        ("Name,merkle\nAna,paid\n", "Ana,100"),
        ("Name,Essay: Merkle trees (draft)\nAna,55\n", "Ana,100"),
        (
            "Name,Email,Assignment: Merkle trees (Real),Quiz: Merkle trees (Real)\nAna,a@b.org,-,3\n",
            "Ana,a@b.org,100,3",
        ),
    ],
)
def test_a_doubtful_column_is_filled_only_once_it_is_named(class_list: str, row: str) -> None:
    option = re.search(r'--column "[^"]+"', read_advice(grade_ana(class_list)))[0]
    points = () if "Bestwertung" in class_list else ("--points", "100")
    assert grade_ana(class_list, *shlex.split(option), *points).exit_code == 0
    assert read_marks().splitlines()[1] == row


def test_a_shell_leaves_a_suggested_heading_alone() -> None:
    assert "--column '$HOME: Merkle trees'" in read_advice(grade_ana("Name,$HOME: Merkle trees\nAna,55\n"))


def test_another_heading_leaves_a_guessed_column_alone() -> None:
    grade_ana(GERMAN.format("3", "15"), "--column", "Neu")
    assert read_marks().splitlines()[1] == "Teilnehmer/in1,Ana,OK,3,15,-,-,100"


def test_columns_with_the_same_heading_have_to_be_renamed() -> None:
    assert "to the right column only" in read_advice(grade_ana("Name,Merkle trees,Merkle trees\nAna,1,2\n"))


def test_a_worksheet_without_a_maximum_needs_both_options() -> None:
    class_list = GERMAN.format("", "gut")
    assert re.search("--column .*--points", read_advice(grade_ana(class_list)))
    assert "Add --points" in read_advice(grade_ana(class_list, "--column", "Bewertung"))
    grade_ana(class_list, "--column", "Bewertung", "--points", "6")
    assert read_marks() == GERMAN.format("6", "gut")


@pytest.mark.parametrize(
    "class_list",
    [
        "User,Name,Email,Group,Essay,Midterm,Attendance\n"
        "student01,Ana,a@b.org,A,7.5,,10.0\nstudent02,Ben,b@b.org,A,8,6,10.0",
        "Term,Course,ID,Name,Email,Units,Program\n"
        "Fall 2026,CS 2,1,Ana,a@b.org,3.00,X\nFall 2026,CS 2,2,Ben,b@b.org,3.00,Y",
        "Student,ID,Section,Essay (20)\nAna,1,A,12\nBen,2,B,",
    ],
)
def test_a_list_that_resembles_an_export_comes_back_whole(class_list: str) -> None:
    grade_ana(class_list)
    rows = zip(class_list.splitlines(), ("Merkle trees", "100", ""), strict=True)
    assert read_marks().splitlines() == [f"{row},{cell}" for row, cell in rows]


# The maximum ----------------------------------------------------------------------------------------------------------


@pytest.mark.quick
@pytest.mark.parametrize("ending", [" (out of 20)", " /20", "/20", " [max. 20]", " (20 pts)", " - 20 points", " (/20)"])
def test_respects_the_maximum_in_a_heading(ending: str) -> None:
    grade_ana(f"Name,Merkle trees{ending}\nAna,3\n")
    assert read_marks().splitlines()[1] == "Ana,20"


@pytest.mark.parametrize("heading", ["Merkle trees (20)", "Merkle trees [Total Pts: 20 Percentage] |67"])
def test_asks_for_a_maximum_that_a_heading_may_state(heading: str) -> None:
    assert "Add --points" in read_advice(grade_ana(f"Name,{heading}\nAna,\n"))
    grade_ana(f"Name,{heading}\nAna,\n", "--points", "20")
    assert read_marks().splitlines()[1] == "Ana,20"


@pytest.mark.parametrize(
    "class_list",
    [
        "Name,Merkle trees\nAna,\n",
        "Name,Merkle trees\nOut of,20\nAna,\n",
        "Points,20\nName,Merkle trees\nAna,\n",
        "Name,Email,Assignment: Merkle trees (Real)\nAna,a@b.org,-\n",
    ],
)
def test_asks_for_the_maximum_of_a_column_that_states_none(class_list: str) -> None:
    assert "Add --points" in read_advice(grade_ana(class_list))
    grade_ana(class_list, "--points", "20")
    assert read_marks().endswith(",20\n")


def test_the_answer_for_one_column_leaves_another_its_own_maximum() -> None:
    files = {f"{lesson}.json": play_homework("Ana", lesson) for lesson in ("merkle", "coins")}
    run_grade(files, f"Name,Merkle trees /20,{find_lesson('coins').title}\nAna,,\n", "--points", "10")
    assert read_marks().endswith("Ana,20,10\n")


def test_refuses_more_points_than_the_list_allows() -> None:
    assert "out of 20, not 100" in read_advice(grade_ana(WORKSHEET, "--points", "100"))


# The set --------------------------------------------------------------------------------------------------------------


def assign(code: str, *names: str) -> None:
    assert CliRunner().invoke(cli, ["lesson", "assign", *names, "--code", code]).exit_code == 0


def hand_in(code: str, **lessons: str) -> dict[str, bytes]:
    return {f"{name}.json": play_homework(parse_student(name, code), lesson) for name, lesson in lessons.items()}


@pytest.mark.parametrize("second", ["merkle", "coins"])
def test_one_column_gets_the_set_whose_code_the_hand_ins_have(second: str) -> None:
    assign("k7", "merkle", "coins")
    assign("m8", "merkle")
    run_grade(hand_in("k7", Ana="merkle", Ben=second), WORKSHEET)
    assert read_marks() == WORKSHEET.replace(",,", ",10,")
    run_grade(hand_in("k7", Ana="merkle", Ben=second), "Name\nAna\nBen\n", "--column", "Homework")
    assert read_marks() == "Name,Homework\nAna,50\nBen,50\n"


def write_own_lesson(tmp_path: Path) -> Path:
    file = tmp_path / "mine.toml"
    file.write_bytes(find_lessons()["merkle"].read_bytes())
    return file


def hand_in_own(code: str, file: Path) -> dict[str, bytes]:
    return {"Ana.json": play_homework(parse_student("Ana", code), str(file))}


def test_a_recalled_set_has_a_lesson_that_was_assigned_from_a_file(tmp_path: Path) -> None:
    file = write_own_lesson(tmp_path)
    assign("k7", str(file), "coins")
    files = hand_in_own("k7", file)
    file.unlink()
    assert "as with --set coins,mine.toml" in run_grade(files, WORKSHEET).stderr
    assert "Ana,10,20" in read_marks()


def test_the_advice_names_the_file_of_a_lesson_that_has_no_other_name(tmp_path: Path) -> None:
    files = hand_in_own("k7", write_own_lesson(tmp_path))
    assert read_advice(run_grade(files, WORKSHEET)).endswith("add --set mine.toml")
    write_own_lesson(Path())
    run_grade(files, WORKSHEET, "--set", "mine.toml")
    assert "Ana,20,20" in read_marks()


def test_a_recalled_set_has_its_exam() -> None:
    exam = next(iter(list_exams().values()))
    assign("k7", "merkle", exam.name)
    files = hand_in("k7", Ana=exam.task_names[0], Ben="merkle")
    assert f"as with --set merkle,{exam.name}" in run_grade(files, WORKSHEET).stderr
    recalled = read_marks()
    run_grade(files, WORKSHEET, "--set", f"merkle,{exam.name}")
    assert read_marks() == recalled


def test_a_plain_list_keeps_a_column_per_lesson() -> None:
    assign("k7", "merkle", "coins")
    run_grade(hand_in("k7", Ana="merkle"), "Name\nAna\n")
    assert read_marks() == "Name,Merkle trees\nAna,100\n"


@pytest.mark.parametrize(("code", "assigned"), [("m8", "k7"), ("", "k7"), ("m8", "")])
def test_asks_for_the_set_if_no_saved_code_tells_it(code: str, assigned: str) -> None:
    if assigned:
        assign(assigned, "merkle", "coins")
    files = hand_in(code, Ana="merkle")
    assert read_advice(run_grade(files, WORKSHEET)).endswith("add --set merkle")
    run_grade(files, WORKSHEET, "--set", "merkle")
    assert "Ana,20,20" in read_marks()


def test_asks_if_the_hand_ins_have_the_codes_of_two_sets() -> None:
    assign("k7", "merkle", "coins")
    assign("m8", "merkle")
    files = hand_in("k7", Ana="merkle") | hand_in("m8", Ben="merkle")
    assert "--set" in read_advice(run_grade(files, WORKSHEET))
    run_grade(files, WORKSHEET, "--code", "k7")
    assert "Ana,10,20" in read_marks()
