"""Class lists as schools export them: columns, headings and encodings differ, the students are the same."""

import json
import re
import shlex
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from app.base.storage.errors import StorageError
from app.base.storage.paths import get_home
from app.cli.root import cli
from app.course.catalogue import find_lessons
from app.course.homework.class_list import read_class_list
from app.web.desk import Choices, Desk
from chain.errors import InvalidInput

LISTS = {
    "separate columns": "Surname,Forename,Group\nRuiz,Ana,3b\nRuiz,Pat,3b\nMüller,Zoë,3c",
    "another order": "No;First Name;E-mail;Last Name\n1;Ana;a@b.org;Ruiz\n2;Pat;p@b.org;Ruiz\n3;Zoë;z@b.org;Müller",
    "German": "Name;Vorname\nRuiz;Ana\nRuiz;Pat\nMüller;Zoë",
    "French": "Nom\tPrénom\nRuiz\tAna\nRuiz\tPat\nMüller\tZoë",
    "Russian": "Фамилия;Имя\nRuiz;Ana\nRuiz;Pat\nMüller;Zoë",
    "a number": "No;Name\n1;Ana Ruiz\n2;Pat Ruiz\n3;Zoë Müller",
    "a number sign": "Student;Student #\nAna Ruiz;1001\nPat Ruiz;1002\nZoë Müller;1003",
    "a number sign first": "Student #;Student\n1001;Ana Ruiz\n1002;Pat Ruiz\n1003;Zoë Müller",
    "no heading": "1;Ana;Ruiz;3b\n2;Pat;Ruiz;3b\n3;Zoë;Müller;3c",
    "whole names and teams": "Ana Ruiz,Red\nPat Ruiz,Blue\nZoë Müller,Red",
    "sep": "sep=;\nName;Group\nAna Ruiz;3b\nPat Ruiz;3b\nZoë Müller;3c",
    "a title": "Class 3b\n\nName,Group\nAna Ruiz,3b\nPat Ruiz,3b\nZoë Müller,3c",
    "fields of a fixed width": "Name\0\0\0\0\0,Group\nAna Ruiz\0,3b\nPat Ruiz\0,3b\nZoë Müller,3c",
    "a single zero": "Name,Group\nAna Ruiz\0,3b\nPat Ruiz,3b\nZoë Müller,3c",
    "a title alone": "Class 3b\nAna Ruiz\nPat Ruiz\nZoë Müller",
    "numbered lines": "1. Ana Ruiz\n2. Pat Ruiz\n3. Zoë Müller\n",
    "one line": "Class 3b:\nAna Ruiz, Pat Ruiz, Zoë Müller",
    "mail addresses": "Ana Ruiz <ana@example.org>; Pat Ruiz <p@example.org>; Zoë Müller <z@example.org>",
    "a short name": '"Name";"Langname";"Vorname"\n"RuiA";"Ruiz";"Ana"\n"RuiP";"Ruiz";"Pat"\n"MüZ";"Müller";"Zoë"',
    "bars": "Nachname|Vorname|Klasse\nRuiz|Ana|3b\nRuiz|Pat|3b\nMüller|Zoë|3b",
    "longer headings": "First Name [Required],Last Name [Required]\nAna,Ruiz\nPat,Ruiz\nZoë,Müller",
    "Name as first name": "Surname,Name,Group\nRuiz,Ana,3b\nRuiz,Pat,3b\nMüller,Zoë,3b",
    "an open quote": 'Name;Group\n"Ana Ruiz;3b\nPat Ruiz;3b\nZoë Müller;3b',
    "a preferred name": "Last name,Preferred name,First name\nRuiz,,Ana\nRuiz,Paddy,Pat\nMüller,,Zoë",
    "a preferred first name": "Preferred first name,First name,Surname\n,Ana,Ruiz\nPaddy,Pat,Ruiz\n,Zoë,Müller",
    "a preferred name beside the whole": "Student,Preferred name\nAna Ruiz,Ana\nPat Ruiz,Paddy\nZoë Müller,",
    "a preferred name beside a surname as Name": "Name,Preferred name\nRuiz,Ana\nRuiz,Pat\nMüller,Zoë",
    "a Spanish heading for both sexes": "Alumno/a;Grupo\nAna Ruiz;1A\nPat Ruiz;1A\nZoë Müller;1A",
    "only a preferred name": "Last name,Preferred name\nRuiz,Ana\nRuiz,Pat\nMüller,Zoë",
    "a German usual name": "Name;Rufname;Vorname\nRuiz;;Ana\nRuiz;Paddy;Pat\nMüller;;Zoë",
    "only a German usual name": "Name;Rufname\nRuiz;Ana\nRuiz;Pat\nMüller;Zoë",
    "an unknown word beside ID": "ID;Jina\n1;Ana Ruiz\n2;Pat Ruiz\n3;Zoë Müller",
    "a heading in an unknown language": "Namba;Jina\n1;Ana Ruiz\n2;Pat Ruiz\n3;Zoë Müller",
    "Japanese": "氏名\nAna Ruiz\nPat Ruiz\nZoë Müller",
    "Vietnamese": "Họ và tên\nAna Ruiz\nPat Ruiz\nZoë Müller",
    "empty lines": "Ana Ruiz\n\nPat Ruiz\n\nZoë Müller",
    "an empty second line": "Ana Ruiz\n\nPat Ruiz\nZoë Müller",
    "a title set apart": "Biology\n\nAna Ruiz\nPat Ruiz\nZoë Müller",
    "several pages": "Name;Group\nAna Ruiz;3b\nPat Ruiz;3b\n\nName;Group\nZoë Müller;3b",
}


def write(folder: Path, text: str, encoding: str = "utf-8") -> Path:
    path = folder / "list.csv"
    path.write_bytes(text.encode(encoding))
    return path


@pytest.mark.parametrize("text", LISTS.values(), ids=LISTS)
def test_finds_the_name_columns(tmp_path: Path, text: str) -> None:
    found = read_class_list(write(tmp_path, text))
    assert found.students == ("Ana Ruiz", "Pat Ruiz", "Zoë Müller")


@pytest.mark.parametrize(
    "heading",
    [
        "Nombre;Primer apellido;Segundo apellido",
        "Primer nombre;Apellido paterno;Apellido materno",
        "Nombre;Apellido1;Apellido2",
        "Nombre;1er apellido;2.º apellido",
        "First name;Surname;Second surname",
    ],
)
def test_reads_two_surnames(tmp_path: Path, heading: str) -> None:
    text = f"{heading};Email\nAna;Ruiz;García;a@b.org\nPat;Lo;Paz;p@b.org\nBen;Okafor;;"
    found = read_class_list(write(tmp_path, text))
    assert (found.students, found.doubts) == (("Ana Ruiz García", "Pat Lo Paz", "Ben Okafor"), ())


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16", "utf-16-le", "utf-16-be", "cp1252", "mac_roman"])
def test_reads_common_encodings(tmp_path: Path, encoding: str) -> None:
    text = LISTS["separate columns"].replace("\n", "\r" if encoding == "mac_roman" else "\r\n")
    found = read_class_list(write(tmp_path, text, encoding))
    assert found.students == ("Ana Ruiz", "Pat Ruiz", "Zoë Müller")
    assert ("is not in UTF-8" in found.notes[0]) == (not encoding.startswith("utf"))


@pytest.mark.parametrize(
    "text", ["Ruiz, Ana\nRuiz, Pat", 'Name;Class\n"Ruiz, Ana";7b\n"Ruiz, Pat";7b', "Name\nRuiz, Ana\nRuiz, Pat"]
)
def test_keeps_a_leading_last_name(tmp_path: Path, text: str) -> None:
    assert read_class_list(write(tmp_path, text)).students == ("Ruiz, Ana", "Ruiz, Pat")


@pytest.mark.parametrize("heading", ["Apellidos y nombre", "LastFirst", "Name, Vorname", "Student"])
def test_skips_rows_without_a_student(tmp_path: Path, heading: str) -> None:
    text = f'"{heading}",ID\n    Points Possible,\n"Ruiz, Ana",7\n"Ruiz, Pat",8\n\nTotal: 2 students,'
    found = read_class_list(write(tmp_path, text))
    assert found.students == ("Ruiz, Ana", "Ruiz, Pat")
    assert found.notes[-2:] == (
        "Left out line 2 (looks like no student): Points Possible",
        "Left out line 6 (looks like no student): Total: 2 students",
    )


def test_does_not_merge_different_students(tmp_path: Path) -> None:
    found = read_class_list(write(tmp_path, "Name;Class\nAna Ruiz;7a\nBen;7a\nana ruiz;7b"))
    assert found.students == ("Ana Ruiz", "Ben", "ana ruiz 2")
    assert "called ana ruiz (7b) here" in found.notes[-1]


@pytest.mark.parametrize(
    ("data", "why"), [(b"PK\3\4abc", "save it as CSV"), (b"", "has no names"), (b"Name\n", "no names")]
)
def test_rejects_a_file_that_is_not_a_class_list(tmp_path: Path, data: bytes, why: str) -> None:
    path = tmp_path / "list.xlsx"
    path.write_bytes(data)
    with pytest.raises(StorageError, match=why):
        read_class_list(path)


def test_rejects_an_anonymous_worksheet(tmp_path: Path) -> None:
    text = "Identifier,Status\nParticipant 1,No submission\nParticipant 2,No submission\nParticipant 3,Submitted late"
    with pytest.raises(StorageError, match="“Status” is too repetitive for names"):
        read_class_list(write(tmp_path, text))


def assign(path: Path, *options: str) -> Result:
    return CliRunner().invoke(cli, ["lesson", "assign", "forks", "--class", str(path), "--json", *options])


def list_students(result: Result) -> list[str]:
    return [row["student"] for row in json.loads(result.stdout)]


@pytest.mark.parametrize(
    ("encoding", "names"),
    [
        ("cp1250", ["Jiří Dvořák", "Tomáš Černý", "Eliška Nováková"]),
        ("cp1251", ["Пётр Иванов", "Анна Смирнова"]),
        ("cp1252", ["Zoë Müller", "Jörg Weiß"]),
        ("windows-1252", ["Niccolò Rossi", "Hélène Lefèvre"]),
        ("gbk", ["王伟", "李娜", "张敏"]),
        ("shift-jis", ["山田 太郎", "佐藤 花子", "鈴木 一郎"]),
    ],
)
def test_detects_a_legacy_encoding(tmp_path: Path, encoding: str, names: list[str]) -> None:
    path = write(tmp_path, "\n".join(names), encoding)
    suggested = re.search(r"add (--encoding) ([\w-]+)", assign(path).stderr).groups()
    assert list_students(assign(path, *suggested)) == names


def test_only_the_letters_of_names_are_asked_about(tmp_path: Path) -> None:
    path = write(tmp_path, "Name;Remarque\nAna Ruiz;arrivée en été\nBen Okafor;élève très sérieux", "cp1252")
    assert list_students(assign(path)) == ["Ana Ruiz", "Ben Okafor"]


@pytest.mark.parametrize(
    ("encoding", "names", "shown"),
    [
        ("cp850", ["Ana Ruiz", "Zoë Müller"], "Zoâ MÅller"),
        ("windows-1254", ["Ayşe Yılmaz", "Çağla Doğan"], "Ayþe Yýlmaz"),
    ],
)
def test_a_wrong_guess_is_shown_and_can_be_corrected(
    tmp_path: Path, encoding: str, names: list[str], shown: str
) -> None:
    path = write(tmp_path, "\n".join(names), encoding)
    refused = assign(path)
    assert (refused.exit_code, refused.stdout) == (1, "")
    assert f"“{shown}”" in refused.stderr
    assert not (get_home() / "assignments.json").exists()
    assert list_students(assign(path, "--encoding", encoding)) == names


def test_the_encoding_can_be_named(tmp_path: Path) -> None:
    path = write(tmp_path, "Иван\nАнна", "koi8-r")
    assert "--encoding" in assign(path).stderr
    assert list_students(assign(path, "--encoding", "koi8-r")) == ["Иван", "Анна"]
    with pytest.raises(StorageError, match="is not in utf-8"):
        read_class_list(path, "utf-8")
    with pytest.raises(InvalidInput, match="such as windows-1250"):
        read_class_list(path, "klingon")


def test_names_the_columns_and_every_row_that_is_left_out(tmp_path: Path) -> None:
    rows = [
        "Term 1",
        "Last Name,First Name,Mail",
        "Date,,",
        "Gewicht,,",
        "Ruiz,Ana,a@b.org",
        ",,c@b.org",
        "Sari,,s@b.org",
    ]
    result = assign(write(tmp_path, "\n".join(rows)), "--yes")
    assert list_students(result) == ["Ana Ruiz", "Sari"]
    assert "from columns “First Name” and “Last Name”" in result.stderr
    assert re.findall(r"Left out line (\d)", result.stderr) == ["1", "2", "3", "4", "6"]
    assert "Check line 7" in result.stderr


@pytest.mark.parametrize("text", ["Adi\nBen\nMia", "Ben\nAdi\nMia", "Adi;Cohen\nBen;Levi\nMia;Novak"])
def test_a_student_whose_name_is_a_heading_is_kept(tmp_path: Path, text: str) -> None:
    assert len(read_class_list(write(tmp_path, text)).students) == 3


def test_a_first_row_that_may_be_a_heading_is_pointed_out(tmp_path: Path) -> None:
    assert "the first student is Jina, in line 1" in assign(write(tmp_path, "Jina\nAna\nBen")).stderr


def test_rejects_a_huge_cell_with_a_short_message(tmp_path: Path) -> None:
    with pytest.raises(StorageError, match="has a cell of more than 131,072 characters"):
        read_class_list(write(tmp_path, f"Name,Photo\nAna,{'x' * 200_000}"))


def test_assigned_commands_use_portable_quotes(tmp_path: Path) -> None:
    result = assign(write(tmp_path, 'Name\nSeán O\'Brien\nRobert "Bob" Smith\nKe$ha\x1b %PATH% & Co'))
    for row in json.loads(result.stdout):
        assert re.fullmatch(r'chainroom lesson start forks --code [\w-]+ --student "[^"$%\x1b]+"', row["command"])
        assert shlex.split(row["command"])[-1] == row["student"]
    assert "is called Robert 'Bob' Smith here" in result.stderr


def test_a_command_keeps_the_name_of_a_lessons_file(tmp_path: Path) -> None:
    path = tmp_path / "cost $5.toml"
    path.write_bytes(find_lessons()["merkle"].read_bytes())
    [row] = json.loads(CliRunner().invoke(cli, ["lesson", "assign", str(path), "--json"]).stdout)
    assert f"start '{path}' --code" in row["command"]


# Lines that are left out or cut on a guess ----------------------------------------------------------------------------

PLAIN = "Ana Ruiz\n{}\nCem Demir\nDee Lo"
DOUBTFUL = [
    *((PLAIN.format(line), "Okafor") for line in ("Ben Okafor 1002", "Ben Okafor: new", "Ben\tOkafor", "Okafor, Ben")),
    (PLAIN.format("Ben Okafor, Eva Lind"), "Eva Lind"),
    ("Eva Lind 7b\nAna Ruiz\nCem Demir", "Eva Lind"),
    ("Eva Lind\nName\nAna Ruiz", "Eva Lind"),
    ("Eva Lind,new\nAna Ruiz,1001\nCem Demir,1003", "Eva Lind"),
    ("Ana Ruiz, Ben Okafor\nCem Demir, Dee Lo", "Dee Lo"),
    ("First,Last,Email\nAna,Ruiz,a@example.org\nSukarno,,\nCem,Demir,c@example.org", "Sukarno"),
    ("Name,ID\nAna Ruiz,1001\nKing, Martin\nCem Demir,1003", "Martin"),
    ("Name,ID\n,1002\nAna Ruiz,1001", "1002"),
    ("First,Last,Login\n,,bokafor\nAna,Ruiz,aruiz", "bokafor"),
    ("van Dijk\tJan\tnew\nOkafor\tBen\t1002\nDemir\tCem\t1003", "van Dijk"),
    ("Ine\tnone\nBen\tb@example.org\nCem\tc@example.org", "Ine"),
    (LISTS["a heading in an unknown language"], "Jina"),
    ("Name,ID,,Name,ID\nAna Ruiz,1001,,Dana Levi,1004", "repeats the heading for names, as “Name”"),
    (
        "First name,Surname,First name 2,Surname 2\nAna,Ruiz,Dana,Levi",
        "repeats the heading for names, as “First name 2”",
    ),
]
CLEAR = [
    *(text for name, text in LISTS.items() if not re.search("title|one line|unknown language", name)),
    'Student,ID,Section,Quiz\n,,,Manual Posting\n  Points Possible,,,10\n"Ruiz, Ana",1,7b,EX\n"Student, Test",2,7b,',
    "Name,ID,Notes\nAna Ruiz,1001,\nSukarno,1002,new this year\nCem Demir,,",
    PLAIN.format("Ben Okafor, 1002"),
    PLAIN.format("Sukarno"),
]


@pytest.mark.parametrize(("text", "lost"), DOUBTFUL)
def test_a_guess_is_a_doubt(tmp_path: Path, text: str, lost: str) -> None:
    assert lost in " ".join(read_class_list(write(tmp_path, text)).doubts)


@pytest.mark.parametrize("text", CLEAR)
def test_headings_platforms_rows_and_whole_students_are_no_doubts(tmp_path: Path, text: str) -> None:
    assert read_class_list(write(tmp_path, text)).doubts == ()


def test_a_script_must_accept_the_reading_each_time(tmp_path: Path) -> None:
    path = write(tmp_path, PLAIN.format("Ben Okafor 1002"))
    refused = assign(path)
    assert (refused.exit_code, refused.stdout) == (1, "")
    assert "Ben Okafor 1002" in refused.stderr
    assert "add --yes" in refused.stderr
    assert not (get_home() / "assignments.json").exists()
    assert list_students(assign(path, "--yes")) == ["Ana Ruiz", "Cem Demir", "Dee Lo"]
    assert assign(path).exit_code == 1


def test_the_desk_asks_also_with_an_earlier_code() -> None:
    desk = Desk("https://example.org/")
    desk.set_list("class.csv", PLAIN.format("Okafor, Ben").encode())
    desk.choices = Choices(("forks",), code="k7")
    assert "links" not in desk.describe()
    with pytest.raises(StorageError):
        desk.build_file("links")
    desk.choices = Choices(("forks",), code="k7", is_accepted=True)
    assert desk.describe()["links"]
    assert desk.describe()["list"]["doubts"]
    desk.close()
