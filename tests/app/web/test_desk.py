"""The teacher's desk, without its page."""

import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from app.course.catalogue import adopt_text, get_own
from app.course.homework.assignment import Assignment
from app.course.syllabus import list_exams
from app.web.desk import Choices, Desk
from chain.replay import record
from tests.app.course.homework.homework_files import pack, play_homework, run_grade, write_save
from tests.helpers.web_lessons import LESSON

pytestmark = pytest.mark.usefixtures("third_edition")

CLASS = b"Name,Grade,Maximum grade\nAna,,20\nBen,,20\n"


@pytest.fixture
def desk(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Desk]:
    monkeypatch.chdir(tmp_path)
    opened = Desk("https://example.org/")
    opened.set_list("class.csv", CLASS)
    yield opened
    opened.close()


def finish(desk: Desk) -> dict:
    while desk.is_grading:
        desk.grade_next()
    return desk.describe()


def test_writes_the_same_files_as_the_command_line(desk: Desk) -> None:
    files = {"a.json": play_homework("Ana", "merkle", is_careless=True), "ben_1_2_a.json": b"{"}
    desk.choices = Choices(("merkle", "forks"))
    for _ in range(2):
        desk.add_hand_in(("all.zip",), pack(files))
    view = finish(desk)
    assert view["progress"] == {"graded": 2, "files": 2, "share": 0, "unjudged": 0}
    assert [row["cells"][0]["result"] for row in view["results"]["rows"]] == ["not done", "unreadable"]
    run_grade(files, CLASS, "--set", "merkle,forks", "--misconceptions")
    for kind in ("marks", "grades", "misconceptions"):
        name, content = desk.build_file(kind)
        assert content == Path(name).read_bytes()


def test_a_whole_unit_goes_by_its_name(desk: Desk) -> None:
    exam = list_exams()["exam-ledger"]
    desk.choices = Choices((*exam.units[0].lessons, exam.name), code="k7")
    assert desk.describe()["links"][0] == ("Ana", "https://example.org/#set=unit-ledger&code=k7&student=Ana")


def test_asks_about_namesakes_before_it_makes_links(desk: Desk) -> None:
    desk.set_list("class.csv", b"No.,Name\n1,Ana Ruiz\n2,Ana Ruiz\n")
    desk.choices = Choices(("merkle",), code="k7")
    view = desk.describe()
    assert "More than one student is called Ana Ruiz" in view["namesakes"]
    assert view.keys().isdisjoint({"links", "classLink"})
    desk.choices = Choices(("merkle",), code="k7", is_numbered=True)
    assert [student for student, _ in desk.describe()["links"]] == ["Ana Ruiz", "Ana Ruiz 2"]


def test_an_own_lesson_counts_only_once_the_teacher_adds_it(desk: Desk) -> None:
    start = Assignment(adopt_text("mine", LESSON), "Ana").build_start()  # a link has left it among the visitor's files
    desk.add_hand_in(("mine.json",), write_save(record(start)))
    assert "Add its file" in finish(desk)["results"]["problems"][0]["text"]
    desk.add_lesson("mine.toml", LESSON.encode())
    assert finish(desk)["results"]["rows"][0]["cells"][0]["percent"] == 0
    desk.add_lesson("other.toml", LESSON.encode())
    assert not [*get_own().rglob("other.toml")]


def test_a_problem_stays_in_its_section(desk: Desk) -> None:
    desk.choices = Choices(("../secret.toml",))
    assert [*desk.describe()["problems"]] == ["lessons"]
    desk.choices = Choices(("merkle",), points="many")
    desk.add_hand_in(("a.json",), play_homework("Ana", "merkle"))
    assert [*finish(desk)["problems"]] == ["marks"]
    desk.set_list("class.xlsx", b"PK\3\4")
    view = desk.describe()
    assert "save it as CSV" in view["problems"]["list"]
    assert view["results"]["accepted"] == 1


def test_reads_an_old_encoding_without_statistics(desk: Desk, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "chardet", None)
    desk.choices = Choices(("merkle",), code="k7")
    desk.set_list("class.csv", "Name\nZoë Müller\n".encode("cp1252"))
    view = desk.describe()
    assert view["links"][0][0] == "Zoë Müller"
    assert view["list"]["isGuessed"]
