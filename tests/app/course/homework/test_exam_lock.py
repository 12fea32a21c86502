"""Until an exam's results open, only the teacher sees them."""

import json
import re
from collections.abc import Iterator
from datetime import UTC, datetime
from pathlib import Path
from zipfile import ZipFile

import pytest
from click.testing import CliRunner, Result

from app.base.storage.paths import get_home
from app.cli.root import cli
from app.course.exam_lock import CLOCK, find_opening_s, is_key, make_timed_code
from app.course.homework.codes import read_codes
from app.course.homework.suspended import Entry
from app.course.sets import build_set, describe_set
from app.course.students import Student
from app.course.syllabus import list_exams
from app.web.desk import Choices, Desk
from app.web.hosted import HostedSet
from chain.errors import InvalidInput
from tests.app.course.homework.homework_files import play_homework, run_grade

EXAM = list_exams()["exam-consensus"]
TASK = EXAM.task_names[0]
NOW_S = int(datetime(2030, 6, 1, tzinfo=UTC).timestamp())
CLOSES = "2030-06-28 14:00+02:00"
OPENS_S = int(datetime(2030, 6, 28, 12, tzinfo=UTC).timestamp())
CLASS = b"Name,ID\nAna Ruiz,1001\nBen Okafor,1002\n"


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(CLOCK, "read_s", lambda: NOW_S)
    Path("class.csv").write_bytes(CLASS)


def assign(*options: str, name: str = EXAM.name) -> Result:
    return CliRunner().invoke(cli, ["lesson", "assign", name, "--site", "https://example.org/", "--json", *options])


def get_code(result: Result) -> str:
    assert result.exit_code == 0, result.output
    return json.loads(result.stdout)[0]["code"]


def test_a_new_code_opens_in_a_week_and_stays() -> None:
    code = get_code(assign())
    assert find_opening_s(code) == NOW_S + 7 * 24 * 3600
    refused = assign("--closes", CLOSES)
    assert refused.exit_code == 1
    assert "add --resit" in refused.stderr
    assert get_code(assign()) == code
    assert find_opening_s(get_code(assign("--closes", CLOSES, "--resit"))) == OPENS_S


def test_once_results_are_open_links_need_a_choice_of_code() -> None:
    code = get_code(assign("--closes", CLOSES))
    CLOCK.read_s = lambda: OPENS_S - 1
    assert get_code(assign()) == code
    CLOCK.read_s = lambda: OPENS_S
    refused = assign("--class", "class.csv", "--csv", "links.csv")
    assert (refused.exit_code, refused.stdout, Path("links.csv").exists()) == (1, "", False)
    assert re.search(f"add --resit.*add --code {code}", refused.stderr)
    again = assign("--closes", CLOSES, "--code", code)
    assert get_code(again) == code
    assert "Results opened on" in again.stderr
    assert "replaces" not in again.stderr
    assert f"replaces the saved code {code}" in assign("--resit").stderr


@pytest.mark.parametrize(
    ("name", "closes", "advice"),
    [
        (EXAM.name, "Friday", "a date and time such as"),
        (EXAM.name, "2029-06-28", "Choose a later one"),
        (EXAM.name, "2300-06-28 14:00", "Check the year"),
        ("forks", CLOSES, "Leave out --closes"),
    ],
)
def test_refuses_a_time_that_would_lock_nothing(name: str, closes: str, advice: str) -> None:
    result = assign("--closes", closes, name=name)
    assert (result.exit_code, result.stdout) == (1, "")
    assert advice in result.stderr
    assert not (get_home() / "assignments.json").exists()


def test_only_the_teachers_link_has_the_key() -> None:
    result = assign("--class", "class.csv", "--csv", "links.csv")
    [(code, key)] = re.findall(rf"https://example.org/#desk={EXAM.name}&code=(\w+)&key=(\w+)", result.stderr)
    assert code == get_code(result)
    assert is_key(key, code)
    assert key not in result.stdout + Path("links.csv").read_text("utf-8")
    assert key in assign("--code", code).stderr
    assert key in assign("--class", "class.csv", "--csv", "-").stderr


@pytest.mark.parametrize("code", ["k7m2qx", "3fa91c07be521799758800", "1799758800"])
def test_an_older_code_stays_and_has_no_time(code: str) -> None:
    get_home().mkdir(parents=True, exist_ok=True)
    (get_home() / "assignments.json").write_text(json.dumps([{"lessons": EXAM.task_names, "code": code}]), "utf-8")
    assert f"add --code {code}" in assign().stderr
    assert get_code(assign("--code", code)) == code
    assert find_opening_s(code) is None


def test_links_never_inherit_the_open_code_of_a_package() -> None:
    assert CliRunner().invoke(cli, ["lesson", "scorm", EXAM.name, "--site", "https://example.org/"]).exit_code == 0
    assert find_opening_s(get_code(assign()))
    assert find_opening_s(get_code(assign(name="forks"))) is None


def test_links_do_not_replace_the_code_of_a_package() -> None:
    def read_package() -> list[bytes]:
        CliRunner().invoke(cli, f"lesson scorm {EXAM.name} --site https://example.org/ --out p.zip --force")
        with ZipFile("p.zip") as package:
            return [*map(package.read, package.namelist())]

    package = read_package()
    code = get_code(assign())
    assert read_package() == package
    assert get_code(assign()) == code
    package_code = read_codes()[0].code
    run_grade({"a.json": play_homework(Student("Ana Ruiz", package_code).write(), TASK)}, "")
    assert "not counted" in Path("grades.csv").read_text("utf-8")


def test_a_code_that_a_student_has_made_up_enters_no_command() -> None:
    files = {"a.json": play_homework(Student("Ana Ruiz", "$(id)").write(), TASK)}
    printed = run_grade(files, CLASS, "--code", "k7").stderr
    assert "doesn't count" in printed
    assert "--code" not in printed


def test_a_students_list_says_when_but_a_hosts_never_waits() -> None:
    code, _ = make_timed_code(OPENS_S)
    student = Student("Ana", code).write()
    hosted = HostedSet(f"set={EXAM.name}&code={code}&student=Ana", "")
    hosted.entries = {name: Entry(name, 1, 1, "", "", "r") for name in EXAM.task_names}
    assert hosted.describe_list()["sections"][0]["result"]
    [section] = describe_set(build_set([EXAM.name]), hosted.list_attempts(), student).sections
    assert not section.result
    assert "June 2030" in section.rule
    CLOCK.read_s = lambda: OPENS_S
    assert describe_set(build_set([EXAM.name]), hosted.list_attempts(), student).sections[0].result


# The desk -------------------------------------------------------------------------------------------------------------


@pytest.fixture
def desk() -> Iterator[Desk]:
    opened = Desk("https://example.org/")
    yield opened
    opened.close()


def hand_in(desk: Desk, files: dict[str, bytes]) -> None:
    for name, content in files.items():
        desk.add_hand_in((name,), content)
    while desk.is_grading:
        desk.grade_next()


def list_outputs(files: dict[str, bytes], code: str, lessons: tuple[str, ...]) -> list[object]:
    """Return all that a desk without the key shows and writes, under many choices."""
    desk = Desk("https://example.org/")
    hand_in(desk, files)
    outputs: list[object] = []
    for class_list in (b"", CLASS):
        desk.set_list("class.csv", class_list)
        for chosen in ("", code, "none", "k7"):
            desk.choices = Choices(lessons, code=chosen, keys=(code, code.partition("_")[0], ""), opened=0)
            kinds = ["grades", "misconceptions", *(["marks"] if desk.describe().get("marksFiles") else [])]
            outputs += [desk.describe(), *map(desk.build_file, kinds)]
    desk.close()
    return outputs


@pytest.mark.parametrize(
    "lessons",
    [(), (EXAM.name,), (TASK,), ("merkle",), ("merkle", EXAM.name)],
    ids=["nothing", "exam", "task", "lesson", "lesson and exam"],
)
def test_nothing_at_a_locked_desk_depends_on_the_answer(lessons: tuple[str, ...]) -> None:
    code, _ = make_timed_code(OPENS_S)
    ana = Student("Ana Ruiz", code).write()
    others = {"b.json": play_homework(ana, "merkle"), "c.json": play_homework(Student("Ana Ruiz", "k7").write(), TASK)}
    right, wrong = ({"a.json": play_homework(ana, TASK, is_careless=errs)} | others for errs in (False, True))
    assert list_outputs(right, code, lessons) == list_outputs(wrong, code, lessons)


def test_a_locked_exam_does_not_pass_for_lessons_that_were_handed_in(desk: Desk) -> None:
    code, _ = make_timed_code(OPENS_S)
    files = {
        "a.json": play_homework(Student("Ana Ruiz", code).write(), TASK),
        "b.json": play_homework(Student("Ben Okafor", code).write(), "merkle"),
    }
    hand_in(desk, files)
    desk.set_list("class.csv", b"Name\nAna Ruiz\nBen Okafor\n")
    desk.choices = Choices(("merkle", EXAM.name))
    results = desk.describe()["results"]
    assert [column["title"] for column in results["columns"][:2]] == ["Lessons completed", "Exam"]
    assert [cell["result"] for cell in results["rows"][0]["cells"][:2]] == ["missing", "handed in"]


def test_the_key_or_the_time_opens_the_exam_and_lessons_need_neither(desk: Desk) -> None:
    code, key = make_timed_code(OPENS_S)
    ana = Student("Ana Ruiz", code).write()
    files = {"a.json": play_homework(ana, TASK), "b.json": play_homework(ana, "merkle")}
    hand_in(desk, files)
    desk.set_list("class.csv", CLASS)

    def list_cells(*keys: str) -> list[str]:
        desk.choices = Choices(("merkle", EXAM.name), keys=keys)
        return [cell["label"] or cell["result"] for cell in desk.describe()["results"]["rows"][0]["cells"][:4]]

    assert list_cells() == ["1 of 1", "handed in", "completed", "handed in"]
    assert desk.describe()["locked"][0]["students"] == ["Ana Ruiz"]
    assert desk.describe()["results"]["problems"] == []
    assert desk.find_next_opening_s() == OPENS_S
    marked = list_cells(key)
    assert marked[3] == "right"
    run_grade(files, CLASS)
    assert f"1 of {len(EXAM.task_names)} points" in Path("grades.csv").read_text("utf-8")
    CLOCK.read_s = lambda: OPENS_S
    assert list_cells() == marked


def test_a_stray_practice_exam_is_not_marked_in_place_of_the_locked_one(desk: Desk) -> None:
    code, _ = make_timed_code(OPENS_S)
    students = [Student("Ana", code), Student("Ben", code), Student("Cem")]
    hand_in(desk, {f"{student.name}.json": play_homework(student.write(), TASK) for student in students})
    assert desk.describe()["results"]["accepted"] == 0


def test_an_edited_time_unlocks_nothing(desk: Desk) -> None:
    code, _ = make_timed_code(OPENS_S)
    content = play_homework(Student("Ana", code).write(), TASK)
    hand_in(desk, {"a.json": content.replace(str(OPENS_S).encode(), str(NOW_S).encode())})
    assert "is rejected" in desk.describe()["results"]["problems"][0]["text"]


def test_the_links_of_an_open_exam_are_shown_only_on_request(desk: Desk) -> None:
    code, _ = make_timed_code(OPENS_S)
    desk.choices = Choices((EXAM.name,), code=code)
    assert "classLink" in desk.describe()
    CLOCK.read_s = lambda: OPENS_S
    assert "classLink" not in desk.describe()
    desk.choices = Choices((EXAM.name,), code=code, reused_code=code)
    assert "classLink" in desk.describe()


def test_a_saved_code_without_a_time_is_open(desk: Desk) -> None:
    assert assign("--code", "k7").exit_code == 0
    refused = assign()
    assert (refused.exit_code, refused.stdout) == (1, "")
    assert re.search("has no time.*add --resit.*add --code k7", refused.stderr)

    for stored in ((), (((EXAM.name,), "k7"),)):  # the address alone may have it
        desk.choices = Choices((EXAM.name,), code="k7", assignments=stored)
        assert "classLink" not in desk.describe()


def test_only_an_exam_needs_a_time(desk: Desk) -> None:
    desk.choices = Choices(("merkle",))
    assert desk.make_code(None)[1] == ""
    desk.choices = Choices(("merkle", EXAM.name))
    with pytest.raises(InvalidInput):
        desk.make_code(None)
