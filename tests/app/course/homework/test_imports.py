"""Importing a marks file changes only the marks that chainroom gave, however old the export is."""

import re
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import NamedTuple

import pytest

from app.course.syllabus import list_exams
from tests.app.course.homework import importers
from tests.app.course.homework.homework_files import do_homework, play_homework, run_grade
from tests.app.course.homework.importers import Grades, read_rows

NAMES = {"1": ("Ana", "Ruiz"), "2": ("Ben", "Okafor"), "3": ("Cem", "Demir")}
MOODLE_TIME = "Tuesday, 5 January 2027, 9:30 AM"


class Export(NamedTuple):
    heading: str
    row: str
    upload: Callable[[Grades, bytes], None]
    full_mark: float
    encoding: str = "utf-8-sig"

    def write(self) -> bytes:
        rows = (self.row.format(id=key, first=first, last=last) for key, (first, last) in NAMES.items())
        return "\r\n".join([self.heading, *rows, ""]).encode(self.encoding)


def build_worksheet(heading: str, word: str, maximum: str, submitted: str = "-") -> Export:
    titles = heading.split(",")
    row = f'{word}{{id}},"{{first}} {{last}}",{{id}}@example.org,OK,,"{maximum}",OK,"{submitted}",-,'
    return Export(heading, row, partial(importers.import_moodle_worksheet, titles=(titles[4], *titles[-2:])), 15)


INTO_GRADEBOOK = partial(importers.import_into_moodle_gradebook, items=("Forks",))
CANVAS = Export(
    "Student,ID,SIS User ID,SIS Login ID,Section,Essay (12),Forks (13),Current Score\r\n,,,,,Manual Posting,,\r\n"
    '    Points Possible,,,,,50.00,20.00,(read only)\r\n"Student, Test",9,,x,7b,,,',
    '"{last}, {first}",{id},s{id},u{id},7b,4.00,,8.00',
    importers.import_into_canvas,
    20,
)
BRIGHTSPACE = Export(
    "OrgDefinedId,Last Name,First Name,Essay Points Grade <Numeric MaxPoints:50>,"
    "Forks Points Grade <Numeric MaxPoints:25 Weight:10>,End-of-Line Indicator",
    "#{id},{last},{first},4,,#",
    importers.import_into_brightspace,
    25,
)
EXPORTS = {
    "Canvas": CANVAS,
    "Canvas without the assignment": CANVAS._replace(heading=CANVAS.heading.replace("Forks", "Quiz"), full_mark=100),
    "Moodle's gradebook": Export(
        "First name,Last name,Email address,Assignment: Forks (Real),Assignment: Forks (Feedback),Quiz: Essay (Real)",
        "{first},{last},{id}@example.org,-,,4.00",
        INTO_GRADEBOOK,
        100,
    ),
    "Moodle's gradebook in German, without the item": Export(
        "Vorname;Nachname;E-Mail-Adresse;Zuletzt aus diesem Kurs geladen",
        "{first};{last};{id}@example.org;1300000000",
        INTO_GRADEBOOK,
        100,
    ),
    "Moodle's gradebook in French, without its time": Export(
        "Prénom;Nom;Adresse de courriel;Devoir: Forks (Brut)", "{first};{last};{id}@example.org;-", INTO_GRADEBOOK, 100
    ),
    "Moodle's worksheet": build_worksheet(
        "Identifier,Full name,Email address,Status,Grade,Maximum grade,Grade can be changed,"
        "Last modified (submission),Last modified (grade),Feedback comments",
        "Participant ",
        "15.00",
        MOODLE_TIME,
    ),
    "Moodle's worksheet in German, without decimals": build_worksheet(
        "ID,Vollständiger Name,E-Mail-Adresse,Status,Bewertung,Bestwertung,Änderbar,"
        "Zuletzt geändert (Abgabe),Zuletzt geändert (Bewertung),Feedback als Kommentar",
        "Teilnehmer/in",
        "15",
        "Dienstag, 5. Januar 2027, 09:30",
    ),
    "Moodle's worksheet in Japanese": build_worksheet(
        "ID,フルネーム,メールアドレス,ステータス,評点,最大評点,評点変更可,"
        "最終更新日時 (提出),最終更新日時 (評定),コメント",
        "参加者",
        "15.00",
        "2027年 01月 5日(火曜日) 09:30",
    ),
    "Blackboard": Export(
        "Last Name\tFirst Name\tUsername\tEssay [Total Pts: 50 Score] |66\tForks [Total Pts: 10 Score] |67",
        '"{last}"\t"{first}"\t"{id}"\t"4.00"\t""',
        importers.import_into_blackboard,
        10,
        "utf-16",
    ),
    "Brightspace": BRIGHTSPACE,
    "Brightspace without the item": BRIGHTSPACE._replace(
        heading=BRIGHTSPACE.heading.replace("Forks", "Quiz"), full_mark=100
    ),
}


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def build_grades(*items: str) -> Grades:
    """Return a gradebook in which everything has changed since the export."""
    return {(student, item): 7.5 for student in (*NAMES, "9") for item in ("Essay", "Quiz", "comments", *items)}


def upload(export: Export, grades: Grades) -> Grades:
    for path in Path().glob("class-marks*.csv"):
        export.upload(grades, path.read_bytes())
    return grades


@pytest.mark.quick
@pytest.mark.usefixtures("third_edition")
@pytest.mark.parametrize("export", EXPORTS.values(), ids=EXPORTS)
def test_only_our_marks_differ_also_after_late_work(export: Export) -> None:
    grades = build_grades("Forks")
    for student, steps, share in (("1", 2, 1), ("2", 1, 1 / 3)):
        expected = grades | {(student, "Forks"): round(share * export.full_mark, 2)}
        points = ("--points", "100") if ": Forks (" in export.heading else ()  # Moodle exports no item's maximum
        result = run_grade({"a.json": do_homework(" ".join(NAMES[student]), steps)}, export.write(), *points)
        assert result.exit_code == 0, result.output
        assert upload(export, grades) == expected


@pytest.mark.usefixtures("third_edition")
def test_columns_with_different_students_get_their_own_files_until_they_have_the_same() -> None:
    files = {name: do_homework(name) for name in ("Ana Ruiz", "Ben Okafor")}
    files["other"] = do_homework("Ana Ruiz", lesson="partition")
    result = run_grade(files, CANVAS.write())
    assert "Written to class-marks-column-2.csv, with “Network partitions”" in result.stderr
    before = build_grades("Forks", "Network partitions")
    ours = {("1", "Forks"): 20, ("2", "Forks"): 20, ("1", "Network partitions"): 0}
    assert upload(CANVAS, {**before}) == before | ours
    refused = run_grade(files, CANVAS.write(), "--marks", "-")
    assert (refused.exit_code, refused.stdout, "Use --marks FILE" in refused.stderr) == (1, "", True)
    run_grade(files | {"late": do_homework("Ben Okafor", lesson="partition")}, CANVAS.write())
    assert [path.name for path in Path().glob("class-marks*.csv")] == ["class-marks.csv"]
    assert upload(CANVAS, {**before}) == before | ours | {("2", "Network partitions"): 0}


@pytest.mark.usefixtures("third_edition")
@pytest.mark.parametrize("name", ["Moodle's worksheet", "Moodle's worksheet in German, without decimals"])
def test_a_worksheet_loses_all_comments_and_its_zeros_are_named(name: str) -> None:
    export = EXPORTS[name]
    export = export._replace(heading=f"{export.heading},Marker 1 comment", row=f"{export.row},old")
    result = run_grade({"a.json": do_homework("Ana Ruiz"), "b.json": do_homework("Ben Okafor", 0)}, export.write())
    heading, _, ben = read_rows(Path("class-marks.csv").read_bytes())
    assert (heading, ben[4]) == (export.heading.split(",")[:-2], "0")
    assert "enter it by hand for Ben Okafor\n" in result.stderr


def test_a_resit_counts_no_lessons_for_someone_who_handed_in_none() -> None:
    exam = next(iter(list_exams().values()))
    files = {name: play_homework(name, exam.task_names[0]) for name in ("Ana Ruiz", "Ben Okafor")}
    files["lesson"] = play_homework("Ben Okafor", "merkle")
    run_grade(files, CANVAS.write(), "--set", f"merkle,{exam.name}")
    counts = read_rows(Path("class-marks-column-2.csv").read_bytes())
    assert [(row[1], row[-1]) for row in counts[2:]] == [("", "1"), ("2", "1")]
    assert [row[1] for row in read_rows(Path("class-marks.csv").read_bytes())[3:]] == ["1", "2"]


@pytest.mark.parametrize("students", [("Ben Okafor",), ("Ana Ruiz", "Ben Okafor")], ids=["one file", "two files"])
def test_a_worksheets_count_of_lessons_reaches_the_gradebook_as_advised(students: tuple[str, ...]) -> None:
    exam = next(iter(list_exams().values()))
    files = {name: play_homework(name, exam.task_names[0]) for name in students}
    files["lesson"] = play_homework("Ben Okafor", "merkle")
    result = run_grade(files, EXPORTS["Moodle's worksheet"].write(), "--set", f"merkle,{exam.name}")
    advice = re.search(r"To import “(.+)”, upload its file in the gradebook's import", result.stderr)
    grades: Grades = {}
    for path in Path().glob("class-marks*.csv"):
        importers.import_into_moodle_gradebook(grades, path.read_bytes(), items=(advice[1],))
    assert [*grades.items()] == [(("2", advice[1]), 1)]
