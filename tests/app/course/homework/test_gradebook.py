"""Marks come back in the list that the teacher gave. Of an export, only what has to be imported remains."""

from pathlib import Path

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from app.course.homework.members import compute_tag
from tests.app.course.homework.homework_files import do_homework, run_grade

pytestmark = pytest.mark.usefixtures("third_edition")

LISTS = {
    "Moodle's worksheet": (
        '\ufeffIdentifier,"Full name",Status,Grade,"Maximum Grade","Grade can be changed","Last modified (grade)"\n'
        '"Participant 101","Ana Ruiz",Submitted,«|5»,5.00,Yes,-\n'
        '"Participant 102","Zoë Müller","Two lines,\nwith ""quotes""",«|1.67»,5.00,Yes,-\n'
        '«"Participant 103","Ben Okafor","No submission",3.00,5.00,Yes,-\n|»'
    ),
    "Moodle's worksheet with its columns rearranged": (
        "MAXIMUM GRADE,Full name,GRADE,Room\n6,Ana Ruiz,«|6»,12\n6,Zoë Müller,«|2»,12\n"
    ),
    "Moodle's worksheet with its time first": (
        "Last modified (grade),Maximum grade,Grade,Full name,Identifier\n"
        "-,6,«|6»,Ana Ruiz,Participant 1\n-,6,«|2»,Zoë Müller,Participant 2\n"
    ),
    "Moodle's worksheet in German": (
        'ID,"Vollständiger Name",Status,Bewertung,Bestwertung,"Bewertung kann geändert werden",Geändert\n'
        'Teilnehmer/in101,"Ana Ruiz",Abgegeben,«|20»,"20,00",Ja,-\n'
        'Teilnehmer/in102,"Zoë Müller",Abgegeben,«|"6,67"»,"20,00",Ja,-\n'
    ),
    "Moodle's gradebook": (
        '"First name","Last name","ID number","Email address","Assignment: Forks (Real)"\n'
        "Ana,Ruiz,007,a@example.org,«-|100»\nZoë,Müller,008,z@example.org,«-|33.33»\n«Ben,Okafor,009,b@example.org,-\n|»"
    ),
    "Moodle's gradebook without the item": (
        '"First name","Last name","Email address","Last downloaded from this course"«|,Forks»\n'
        "Ana,Ruiz,a@example.org,1798«|,100»\nZoë,Müller,z@example.org,1798«|,33.33»\n«Ben,Okafor,b@example.org,1798\n|»"
    ),
    "Canvas": (
        "Student,ID,SIS User ID,SIS Login ID,Section,«Soft forks (71),|»Forks (72)«,Current Score|»\n"
        ",,,,,«,|»Manual Posting«,|»\n"
        "    Points Possible,,,,,«10.00,|»20.00«,(read only)|»\n"
        '"Müller, Zoë",18,s2,zoe,7b,«9.00,,90|6.67»\n"Ruiz, Ana",17,s1,ana,7b,«8.00,,80|20»\n'
        '«"Student, Test",99,,x,7b,,,\n|»'
    ),
    "Canvas without the assignment": (
        "Student;ID;Section;«Current Score|Forks»\r\n;;;\r\n    Points Possible;;;«(read only)|100»\r\n"
        "Müller, Zoë;18;7b;«90|33,33»\r\nRuiz, Ana;17;7b;«80|100»\r\n"
    ),
    "a school year": "Class 7b\n\nName,Grade«|,Forks»\nAna Ruiz,7«|,100»\nZoë Müller«|,,33.33»\nBen Okafor,7«|,»",
    "names alone": "Ana Ruiz«|,100»\rZoë Müller«|,33.33»\r",
    "one line": '«Ana Ruiz, Zoë Müller|"Ana Ruiz",100\n"Zoë Müller",33.33\n»',
}
"""``«before|after»`` marks what changes."""


def choose(text: str, side: int) -> str:
    first, *rest = text.split("«")
    changes = (part.partition("»") for part in rest)
    return first + "".join(change.split("|")[side] + after for change, _, after in changes)


def grade_class(class_list: str | bytes, *options: str):
    files = {"a.json": do_homework("Ana Ruiz"), "z.json": do_homework("Zoë Müller", steps=1)}
    return run_grade(files, class_list, *options)


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize("text", LISTS.values(), ids=LISTS)
def test_fills_in_only_the_marks(text: str) -> None:
    grade_class(choose(text, 0), *(("--points", "100") if "(Real)" in text else ()))
    assert Path("class-marks.csv").read_bytes().decode() == choose(text, 1)


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "utf-16-be", "cp1252", "mac-roman"])
def test_keeps_the_encoding_and_the_decimal_comma(encoding: str) -> None:
    text = "Name;Vorname«|;Übung»\r\nRuiz;Ana«|;4»\r\nMüller;Zoë«|;1,33»\r\n"
    chosen = ("--encoding", encoding) if not encoding.startswith("utf") else ()
    grade_class(choose(text, 0).encode(encoding), "--column", "Übung", "--points", "4", "--marks", "out.csv", *chosen)
    assert Path("out.csv").read_bytes() == choose(text, 1).encode(encoding)


def test_a_heading_that_the_encoding_lacks_loses_no_letter() -> None:
    result = grade_class("Name\nAna Ruiz\nZoë Müller\n".encode("cp1252"), "--column", "Оценка", "--encoding", "cp1252")
    assert Path("class-marks.csv").read_bytes() == "Name,Оценка\nAna Ruiz,100\nZoë Müller,33.33\n".encode("utf-8-sig")
    assert "its file is in UTF-8" in result.stderr


def test_a_wrong_guess_leaves_the_cells_as_they_were() -> None:
    text = "Name,Tutor,Forks /100\nAna Ruiz,Ayşe Yılmaz,«|100»\nBen Okafor,Çağla Doğan,\n"
    result = grade_class(choose(text, 0).encode("cp1254"))
    assert "Ayşe" not in result.stderr
    assert Path("class-marks.csv").read_bytes() == choose(text, 1).encode("cp1254")


def test_writes_nothing_while_the_letters_of_a_name_are_a_guess() -> None:
    result = grade_class("Name\nAna Ruiz\nZoë Müller\n".encode("cp1252"))
    assert (result.exit_code, "--encoding" in result.stderr) == (1, True)
    assert {path.name for path in Path().iterdir()} == {"all.zip", "class.csv"}


def test_the_printed_table_has_decimals_and_its_file_has_none() -> None:
    assert grade_class("").stdout.splitlines()[-1].endswith(" 33.33")
    assert ',"33",' in Path("grades.csv").read_text("utf-8")


def test_names_replaced_marks() -> None:
    assert (
        "replaces 1 mark in the list: Zoë Müller had 80"
        in grade_class("Name,Forks /100\nAna Ruiz,100\nZoë Müller,80").stderr
    )


def test_each_lesson_has_a_column_unless_the_list_has_only_one() -> None:
    files = {name: do_homework(name) for name in ("Ana Ruiz", "Ben Okafor")}
    files["other"] = do_homework("Ana Ruiz", lesson="partition")
    run_grade(files, "Name\nAna Ruiz\nBen Okafor\n")
    assert (
        Path("class-marks.csv").read_text("utf-8") == "Name,Forks,Network partitions\nAna Ruiz,100,0\nBen Okafor,100,\n"
    )
    result = run_grade(files, "Name,Grade,Maximum grade\nAna Ruiz,,6\nBen Okafor,,6\n", "--force")
    assert (result.exit_code, "add --set forks,partition" in result.stderr) == (1, True)


def test_refuses_a_worksheet_with_a_scale() -> None:
    result = grade_class("Identifier,Full name,Email,Status,Grade,Scale,Changed\nParticipant 1,Ana Ruiz,,,,Good,Yes")
    assert result.exit_code == 1
    assert "graded on a scale" in result.output


def test_does_not_guess_a_maximum_that_the_list_should_have() -> None:
    result = grade_class("Student,ID,Forks (7)\nPoints Possible,,n/a\nAna Ruiz,1,")
    assert "The maximum of “Forks (7)” is n/a. Nothing was written. Add --points" in result.output
    assert not Path("class-marks.csv").exists()


def test_links_come_back_in_the_list() -> None:
    Path("class.csv").write_text("Name;Mail\nAna Ruiz;a@example.org\n", encoding="utf-8")
    CliRunner().invoke(cli, "lesson assign forks --class class.csv --site https://a.org/x --csv links.csv --code k7")
    link = f"https://a.org/x/#lesson=forks&code=k7-{compute_tag('k7', 'a@example.org')}&student=Ana%20Ruiz"
    assert Path("links.csv").read_text("utf-8") == f"Name;Mail;Link\nAna Ruiz;a@example.org;{link}\n"


@pytest.mark.parametrize(
    ("old", "heading"),
    [("https://a.org/x/#lesson=forks&code=k7-1", "Name;Link"), ("https://a.org/~ana", "Name;Link;Link")],
)
def test_new_links_replace_earlier_ones_but_not_the_teachers_own(old: str, heading: str) -> None:
    Path("class.csv").write_text(f"Name;Link\nAna Ruiz;{old}\n", encoding="utf-8")
    CliRunner().invoke(cli, "lesson assign forks --class class.csv --site https://a.org/x --csv links.csv --code m8")
    titles, row = Path("links.csv").read_text("utf-8").splitlines()
    assert (titles, "code=m8" in row, old in row) == (heading, True, heading.count("Link") == 2)


@pytest.mark.parametrize("first", ["https://a.org/x/#lesson=fees&code=k7-1", "https://a.org/~ana"])
def test_no_earlier_link_stays_in_a_second_column(first: str) -> None:
    second = "https://a.org/x/#lesson=keys&code=k7-1"
    Path("class.csv").write_text(f"Name;Link;Link\nAna Ruiz;{first};{second}\n", encoding="utf-8")
    CliRunner().invoke(cli, "lesson assign forks --class class.csv --site https://a.org/x --csv links.csv --code m8")
    titles, row = Path("links.csv").read_text("utf-8").splitlines()
    assert titles == "Name;Link;Link"
    assert "code=k7" not in row
    assert ("~ana" in row) == ("~ana" in first)


@pytest.mark.parametrize("points", ["8", "100"])
def test_says_to_set_a_maximum_that_a_new_column_cannot_carry(points: str) -> None:
    result = grade_class(choose(LISTS["Moodle's gradebook without the item"], 0), "--points", points)
    assert ("Set that maximum" in result.output) == (points != "100")
