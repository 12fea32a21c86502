"""The teacher's desk, without its page."""

import errno
from collections.abc import Iterator
from pathlib import Path

import pytest

from app.base.storage.errors import StorageError
from app.course.catalogue import adopt_text, get_own
from app.course.homework import grading
from app.course.homework.assignment import Assignment, parse_student
from app.course.homework.questions import OpenQuestion
from app.course.syllabus import list_exams
from app.web.desk import Choices, Desk
from chain.replay import record
from tests.app.course.homework.homework_files import do_homework, pack, play_homework, run_grade, write_save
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


def test_shows_a_mark_with_two_decimals(desk: Desk) -> None:
    desk.add_hand_in(("a.json",), do_homework("Ana", steps=1))
    assert finish(desk)["results"]["rows"][0]["cells"][0]["label"] == "33.33 %"


def test_a_whole_unit_goes_by_its_name(desk: Desk) -> None:
    exam = list_exams()["exam-ledger"]
    desk.choices = Choices((*exam.units[0].lessons, exam.name), code="k7", reused_code="k7")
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


def test_makes_no_links_or_marks_until_the_letters_are_certain(desk: Desk) -> None:
    desk.set_list("class.csv", "Ayşe Yılmaz\nÇağla Doğan".encode("cp1254"))
    desk.choices = Choices(("merkle",), code="k7")
    desk.add_hand_in(("a.json",), play_homework("Ayşe Yılmaz", "merkle"))
    view = finish(desk)
    assert "“Ayþe Yýlmaz”" in view["list"]["letters"]["cause"]
    assert view.keys().isdisjoint({"links", "results", "marksFiles"})
    for kind in ("links", "marks", "grades"):
        with pytest.raises(StorageError, match="step 2"):
            desk.build_file(kind)
    desk.choices = Choices(("merkle",), encoding="windows-1254", code="k7")
    view = desk.describe()
    assert "“Ayşe Yılmaz”" in view["list"]["notes"][0]
    assert view["links"][0][0] == "Ayşe Yılmaz"


def test_recalls_a_set_with_an_exam_by_its_latest_code(desk: Desk) -> None:
    exam = list_exams()["exam-ledger"]
    names = ("merkle", exam.name)
    for code in ("k7", "m8"):
        desk.add_hand_in((f"{code}.json",), play_homework(parse_student("Ana", code), "merkle"))
    assert finish(desk)["question"]["subjects"] == ("set",)
    with pytest.raises(OpenQuestion):
        desk.build_file("marks")
    desk.choices = Choices(assignments=((names, "k7"), (names, "m8")))
    recalled = desk.describe()["results"], desk.build_file("marks")
    desk.choices = Choices(names, code="m8")
    assert recalled == (desk.describe()["results"], desk.build_file("marks"))


@pytest.mark.parametrize(("owner", "name"), [(Path, "write_bytes"), (grading, "read_save_file")])
def test_a_failure_of_its_storage_ends_the_grading(desk: Desk, monkeypatch, owner: object, name: str) -> None:
    def fail(*_arguments: object) -> None:
        raise OSError(errno.ENOSPC, "No space left on device")

    ana, ben = (play_homework(student, "merkle") for student in ("Ana", "Ben"))
    with monkeypatch.context() as patch:
        patch.setattr(owner, name, fail)
        desk.add_hand_in(("a.json",), ana)
        finish(desk)
    desk.add_hand_in(("b.json",), ben)
    view = finish(desk)
    assert ("results" in view, "This computer failed at a.json" in view["problems"]["files"]) == (False, True)
    with pytest.raises(StorageError, match="reload this page"):
        desk.build_file("marks")
