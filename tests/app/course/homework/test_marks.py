"""The right student gets the mark: whatever the list's order, under the assignment's code, and for the first try."""

import csv
import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from app.cli.root import cli
from app.course.catalogue import find_lesson
from app.course.homework.assignment import choose_seed
from app.course.homework.codes import read_codes
from app.course.homework.links import add_student, read_set
from app.course.homework.members import compute_tag
from app.course.homework.tries import Answer, Try, compute_joint_percent, is_taken_twice
from app.course.students import Student
from app.course.syllabus import list_exams
from app.web.desk import Choices, Desk
from tests.app.course.homework.homework_files import pack, play_homework, run_grade
from tests.released.releases import FILES

SITE = "https://example.org/"
EXAM = list_exams()["exam-consensus"]
FIRST, SECOND = EXAM.task_names[:2]
FULL = str(len(EXAM.task_names))
ROWS = ["Anna Schmidt,1001", "Anna Schmidt,1002", "Ben Okafor,1003"]


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def write_list(rows: list[str], heading: str = "Name,ID") -> str:
    return "\n".join([heading, *rows, ""])


def assign(class_list: str, *options: str) -> list[str]:
    """Return what follows ``#`` in each link."""
    Path("class.csv").write_text(class_list, encoding="utf-8")
    listed = ["--class", "class.csv"] if class_list else []
    result = CliRunner().invoke(cli, ["lesson", "assign", EXAM.name, *listed, "--site", SITE, "--json", *options])
    assert result.exit_code == 0, result.output
    return [row["link"].partition("#")[2] for row in json.loads(result.stdout)]


def sit(link: str, *, right: tuple[str, ...] = (FIRST,), wrong: tuple[str, ...] = ()) -> bytes:
    student = read_set(link)[1]
    return pack({f"{task}.json": play_homework(student, task, is_careless=task in wrong) for task in right + wrong})


def enter(typed: str) -> str:
    return add_student(assign("", "--code", "k7")[0], typed)


def grade(files: dict[str, bytes], class_list: str, *options: str) -> Result:
    Path("class-marks.csv").unlink(missing_ok=True)
    result = run_grade(files, class_list, "--set", EXAM.name, "--points", FULL, "--force", *options)
    assert result.exit_code == 0, result.output
    return result


def read_marks() -> dict[str, str]:
    """Return the points by ID."""
    path = Path("class-marks.csv")
    _, *rows = csv.reader(path.read_text("utf-8").splitlines()) if path.exists() else [[]]
    return {row[1]: row[-1] for row in rows if row[-1]}


# Who ------------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("heading", "rows"),
    [
        ("Name,ID", ROWS),
        ("Name,Matrikelnummer", ROWS),
        ("Name,Kód", ROWS),
        ("Name,StudentID,Course ID", [f"{row},77" for row in ROWS]),
        ("Name,E-Mail", ["Anna Schmidt,anna.s@a.org", "Anna Schmidt,annas@a.org", "Ben Okafor,"]),
        ("Name", ["Anna Schmidt <a@a.org>", "Anna Schmidt <b@a.org>", "Ben Okafor <c@a.org>"]),
        ("Name,Class", ["Anna Schmidt,7a", "Anna Schmidt,7b", "Ben Okafor,7a"]),
    ],
)
def test_sorting_or_leaving_changes_nobodys_link(heading: str, rows: list[str]) -> None:
    links = assign(write_list(rows, heading))
    assert len({choose_seed(find_lesson(FIRST), read_set(link)[1]) for link in links}) == 3
    assert assign(write_list(rows[::-1], heading)) == links[::-1]
    assert assign(write_list(rows[:2], heading)) == links[:2]
    assert not any("@" in link or "%40" in link for link in links)


def test_a_namesake_never_inherits_a_link_or_a_mark() -> None:
    first, second, _ = assign(write_list(ROWS))
    assert assign(write_list(ROWS[1:]))[0] == second
    files = {"Anna Schmidt_5_assignsubmission_file/a.zip": sit(first)}
    grade(files, write_list(ROWS[::-1]))
    assert read_marks() == {"1001": "1"}
    output = grade(files, write_list(ROWS[1:])).output
    assert (read_marks(), "rejected" in output) == ({}, False)


def test_another_export_of_the_class_needs_only_one_of_the_keys() -> None:
    link, _ = assign("Name,ID,Email\nAnna Schmidt,1001,a@a.org\nAnna Schmidt,1002,b@a.org\n")
    grade({"a.zip": sit(link)}, "Name,Email\nAnna Schmidt,b@a.org\nAnna Schmidt,A@a.org\n")
    assert read_marks() == {"A@a.org": "1"}


@pytest.mark.parametrize(
    ("typed", "owner"),
    [
        ("okafor, BEN", "1003"),
        ("01002", "1002"),
        ("Anna Schmidt (1001)", "1001"),
        ("Anna Schmidt", ""),
        ("Anna Schmidt 1003", ""),
        ("Ben Okafro", ""),
    ],
)
def test_what_a_student_types_counts_only_if_it_fits_one_student(typed: str, owner: str) -> None:
    files = {"a.zip": sit(enter(typed))}
    output = grade(files, write_list(ROWS)).output
    assert read_marks() == ({owner: "1"} if owner else {})
    if not owner:
        assert f'--match "{typed}=STUDENT"' in output
        grade(files, write_list(ROWS), "--match", f"{typed}=1002")
        assert read_marks() == {"1002": "1"}


@pytest.mark.parametrize("owner", ["00417", "417"])
@pytest.mark.parametrize("emails", [("", ""), ("a@a.org", "b@a.org")])
def test_leading_zeros_decide_between_namesakes(owner: str, emails: tuple[str, str]) -> None:
    rows = [f"Anna Weber,00417,{emails[0]}", f"Anna Weber,417,{emails[1]}"]
    grade({"a.zip": sit(enter(f"Anna Weber {owner}"))}, write_list(rows, "Name,ID,Email"))
    assert read_marks() == {owner: "1"}


@pytest.mark.parametrize("heading", ["Name,ID", "Name,Kód"])
def test_a_spreadsheets_decimals_change_no_link(heading: str) -> None:
    assert assign(write_list([f"{row}.0" for row in ROWS], heading)) == assign(write_list(ROWS, heading))


def test_a_link_that_was_made_with_the_decimals_keeps_its_mark() -> None:
    link = f"set={EXAM.name}&code=k7-{compute_tag('k7', '1002.0')}&student=Anna Schmidt"
    grade({"a.zip": sit(link)}, write_list([f"{row}.0" for row in ROWS]))
    assert read_marks() == {"1002.0": "1"}


@pytest.mark.parametrize("heading", ["Name,Matr,Class", ""])
@pytest.mark.parametrize(
    ("second_class", "key", "name"),
    [("7b", "Ana Ruiz (7b)", "Ana Ruiz"), ("7a", "Ana Ruiz (2)", "Ana Ruiz 2"), ("7b", "1003", "Ana Ruiz")],
    ids=["0.6.1 by class", "0.6.1 by position", "0.6.2"],
)
def test_a_namesakes_link_of_any_release_keeps_its_mark(heading: str, second_class: str, key: str, name: str) -> None:
    rows = ["Ana Ruiz,1001.0,7a", "Ben Ode,1002.0,7a", f"Ana Ruiz,1003.0,{second_class}"]
    link = f"set={EXAM.name}&code=k7-{compute_tag('k7', key)}&student={name}"
    grade({"a.zip": sit(link)}, write_list(rows, heading))
    assert read_marks() == {"1003.0": "1"}


@pytest.mark.parametrize("heading", ["Name,ID", "Name,Matr"])
@pytest.mark.parametrize("form", ["1,00{}", "1.00{}", "1 00{}", "1.00{}E+03"])
def test_a_link_keeps_its_mark_after_a_spreadsheet_has_formatted_the_ids(heading: str, form: str) -> None:
    link = assign(write_list(ROWS, heading))[1]
    rows = [f'{row.partition(",")[0]},"{form.format(number)}"' for number, row in enumerate(ROWS, 1)]
    grade({"a.zip": sit(link)}, write_list(rows, heading))
    assert read_marks() == {form.format(2): "1"}


@pytest.mark.parametrize("second", ["Anna Schmidt [file B]", "Anna Schmidt [2]"])
def test_namesakes_who_type_the_same_are_asked_about_apart(second: str) -> None:
    link = enter("Anna Schmidt")
    files = {"a.zip": sit(link), "b.zip": sit(link, right=(), wrong=(FIRST,))}
    matches = ("--match", "Anna Schmidt=1002", "--match", f"{second}=1001")
    output = grade(files, write_list(ROWS), *matches).output
    assert "twice" not in output
    assert "no effect" not in output
    assert "Anna Schmidt [file B], in “b.zip”, counts for" in output
    assert "has the marks" in output
    assert read_marks() == {"1001": "0", "1002": "1"}


def test_a_classmates_id_may_be_a_typo_and_accuses_nobody() -> None:
    output = grade({"Ben Okafor_9_assignsubmission_file/a.zip": sit(enter("1002"))}, write_list(ROWS)).output
    assert (read_marks(), "rejected" in output) == ({}, False)


def test_a_copied_hand_in_is_one_line_without_names_of_files() -> None:
    link, *_ = assign(write_list(ROWS))
    work = sit(link, right=(FIRST,), wrong=(SECOND,))
    desk = Desk(SITE)
    desk.set_list("class.csv", write_list(ROWS).encode())
    desk.choices = Choices((EXAM.name,), keys=tuple(kept.key for kept in read_codes()))
    desk.add_hand_in(("a.zip",), work)
    desk.add_hand_in(("Week 3_1003_attempt_2026-10-01-09-30-00_a.zip",), work)
    while desk.is_grading:
        desk.grade_next()
    results = desk.describe()["results"]
    desk.close()
    copied = "Ben Okafor has handed in the homework of Anna Schmidt (1001). That copy doesn't count."
    assert [problem["text"] for problem in results["problems"]] == [copied]
    assert [cell["label"] for cell in results["rows"][0]["cells"][1:3]] == ["right", "wrong"]


# The code -------------------------------------------------------------------------------------------------------------


def test_only_the_present_code_counts_and_another_computer_finds_it(monkeypatch: pytest.MonkeyPatch) -> None:
    class_list = write_list(ROWS)
    before = assign(class_list)
    resit = assign(class_list, "--resit")
    assert assign(class_list) == resit
    task = find_lesson(FIRST)
    assert choose_seed(task, read_set(before[2])[1]) != choose_seed(task, read_set(resit[2])[1])
    files = {
        "a.zip": sit(before[0]),
        "b.zip": sit(before[1]),
        "c.zip": sit(resit[2], right=(), wrong=(FIRST,)),
        "d.zip": sit(f"set={EXAM.name}&student=Ben Okafor"),
    }
    output = grade(files, class_list).output
    assert read_marks() == {"1003": "0"}
    assert output.count("doesn't count: it was done with the code") == output.count("without a code") == 1
    grade(files, class_list, "--code", "none")
    assert read_marks() == {"1003": "1"}
    monkeypatch.setenv("CHAINROOM_HOME", str(Path("elsewhere").resolve()))
    grade(files, class_list)
    assert read_marks() == {"1001": "1", "1002": "1"}
    del files["a.zip"]
    assert "as many students have another" in grade(files, class_list).output
    assert read_marks() == {}


def test_homework_of_a_release_without_codes_still_counts() -> None:
    earlier = FILES / "0.5.0/homework/forks Ana Ruiz.json"
    run_grade({"a.json": earlier.read_bytes()}, "Name,ID\nAna Ruiz,1\n", "--code", "k7")
    assert read_marks() == {"1": "100"}


def test_a_lesson_with_the_code_voids_no_exam_from_before_there_were_codes() -> None:
    exam = FILES / "0.5.0/sets/exam-voting Ana Ruiz.zip"
    files = {"exam.zip": exam.read_bytes(), "lesson.json": play_homework("Ana Ruiz\tk7", "fingerprints")}
    result = run_grade(files, "Name,ID\nAna Ruiz,1\n", "--set", "fingerprints,exam-voting", "--code", "k7")
    assert "not counted" not in result.output
    assert "1" in read_marks()


@pytest.mark.parametrize("options", [(), ("--set", "fingerprints")])
@pytest.mark.parametrize(("code", "remark"), [("", "without a code still counts"), ("k7", "code k7 still counts")])
def test_assigning_a_lesson_again_changes_no_mark(options: tuple[str, ...], code: str, remark: str) -> None:
    files = {"a.json": play_homework(Student("Ben Okafor", code).write(), "fingerprints")}
    for is_assigned in (False, True):
        if is_assigned:
            assert CliRunner().invoke(cli, ["lesson", "assign", "fingerprints"]).exit_code == 0
        output = run_grade(files, write_list(ROWS), "--force", *options).output
        assert (read_marks(), remark in output) == ({"1003": "100"}, is_assigned)


@pytest.mark.parametrize("trouble", ["damaged", "unwritable"])
def test_a_code_that_cannot_be_kept_stops_neither_links_nor_marks(trouble: str, monkeypatch) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(Path("home").resolve()))
    blocked = Path("home/assignments.json" if trouble == "damaged" else "home")
    blocked.parent.mkdir(exist_ok=True)
    blocked.write_text("[{", encoding="utf-8")
    result = CliRunner().invoke(cli, ["lesson", "assign", EXAM.name, "--site", SITE, "--json"])
    [row] = json.loads(result.stdout)
    assert f"and to grade it, add --code {row['code']}." in result.stderr
    grade({"a.zip": sit(add_student(row["link"].partition("#")[2], "1003"))}, write_list(ROWS))
    assert (read_marks(), blocked.read_text(encoding="utf-8")) == ({"1003": "1"}, "[{")


def test_a_gradebook_column_is_found_by_an_earlier_title_unless_it_has_the_present_one() -> None:
    files = {"a.json": play_homework("Ben", "need-a-chain")}
    for headings, row in (("Private blockchains", "Ben,100"), ("Private blockchains,need-a-chain", "Ben,,100")):
        run_grade(files, f"Name,{headings}\nBen{',' * len(headings.split(','))}\n", "--force", "--points", "100")
        assert Path("class-marks.csv").read_text("utf-8").splitlines() == [f"Name,{headings}", row]


def test_another_spelling_gets_the_same_numbers() -> None:
    seeds = [choose_seed(find_lesson(FIRST), read_set(enter(typed))[1]) for typed in ("Zoë Lee", "LEE, zoe", "Zoe Li")]
    assert seeds[0] == seeds[1] != seeds[2]


def test_a_terminal_needs_a_name_for_the_link_of_a_class() -> None:
    result = CliRunner().invoke(cli, ["lesson", "start", f"{SITE}#{assign('')[0]}"])
    assert (result.exit_code, "--student" in result.output) == (2, True)


# Two tries ------------------------------------------------------------------------------------------------------------


@pytest.mark.parametrize("again", ["Ben Okafor", "1003"])
def test_a_miss_stays_when_an_exam_is_taken_twice(again: str) -> None:
    first = sit(enter("Ben Okafor"), right=(), wrong=(FIRST,))
    result = grade({"a.zip": first, "b.zip": sit(enter(again), right=(FIRST, SECOND))}, write_list(ROWS))
    assert read_marks() == {"1003": "1"}
    assert result.stdout.splitlines()[-1].endswith("taken twice")


def test_a_later_file_of_the_same_try_is_no_second_try() -> None:
    link = enter("1003")
    files = {"a.zip": sit(link, right=(), wrong=(FIRST,)), "b.zip": sit(link, right=(SECOND,), wrong=(FIRST,))}
    assert "twice" not in grade(files, write_list(ROWS)).output
    assert read_marks() == {"1003": "1"}


@pytest.mark.parametrize(
    ("earlier", "is_twice", "percent"),
    [
        ((), False, 100),
        ((Answer(0, "a", None),), False, 100),
        ((Answer(0, "b", None),), True, 100),
        ((Answer(0, "a", 0),), True, 50),
    ],
)
def test_an_exam_of_several_steps_is_joined_step_by_step(earlier: tuple, is_twice: bool, percent: int) -> None:
    tries = [Try(7, 2, earlier), Try(7, 2, (Answer(0, "a", 1), Answer(1, "c", 1)))]
    assert (is_taken_twice(tries), compute_joint_percent(tries)) == (is_twice, percent)


# Two columns ----------------------------------------------------------------------------------------------------------


def test_a_gradebook_gets_two_columns_and_keeps_them() -> None:
    files = {f"{name}.json": play_homework("Ana", name) for name in ("merkle", FIRST)}
    options = ("--set", f"merkle,coins,{EXAM.name}", "--force")
    run_grade(files, "Student,ID\nPoints Possible,\nAna,1\n", *options)
    lessons = f"Lessons completed in {find_lesson('merkle').title} + {find_lesson('coins').title}"
    marked = [["Student", "ID", lessons, EXAM.title], ["Points Possible", "", "2", "100"]]
    marked.append(["Ana", "1", "1", f"{round(100 / int(FULL), 2):g}"])
    assert [*csv.reader(Path("class-marks.csv").read_text("utf-8").splitlines())] == marked
    exported = f'Student,ID,"{lessons} (71)",{EXAM.title} (72)\nPoints Possible,,2,{FULL}\nAna,1,,\n'
    run_grade(files, exported, *options)
    assert Path("class-marks.csv").read_text("utf-8") == exported.replace("Ana,1,,", "Ana,1,1,1")
    run_grade({"resit.json": files[f"{FIRST}.json"]}, exported.replace("Ana,1,,", "Ana,1,2,0"), *options)
    assert Path("class-marks.csv").read_text("utf-8").endswith("Ana,1,2,1\n")
