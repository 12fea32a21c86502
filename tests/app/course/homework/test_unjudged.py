"""A run that isn't judged to its end gets no mark, in any table, and the teacher can go on with it."""

import csv
import io
from pathlib import Path

import pytest
from click.testing import CliRunner

from app.cli import lesson_grade
from app.cli.root import cli
from app.course.catalogue import get_own
from app.course.homework import grading
from app.course.homework.grading import TOO_MUCH
from app.web.desk import Choices, Desk
from tests.app.course.homework.homework_files import play_homework, run_grade
from tests.helpers.idle_homework import LESSON, play

pytestmark = pytest.mark.usefixtures("third_edition")

CLASS = "Name,Start /100\nAna,55\nBen,\n"
LONG_S = 1500


@pytest.fixture(autouse=True)
def small_limits(tmp_path, monkeypatch):
    """Let judging end after 1000 seconds without an event."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(grading, "IDLE_WORK", 100_000)
    monkeypatch.setattr(grading, "RECORD_WORK", 0)
    get_own().mkdir(parents=True, exist_ok=True)
    (get_own() / "start.toml").write_text(LESSON, "utf-8")


def read_marks(content: str = "") -> list[tuple[str, str, str]]:
    rows = csv.DictReader(io.StringIO(content or Path("grades.csv").read_text("utf-8-sig")))
    return sorted((row["LESSON"], row["RESULT"].partition(":")[0], row["PERCENT"]) for row in rows)


@pytest.mark.parametrize(("idle_s", "row"), [(990, ("done", "100")), (1010, ("not judged", ""))])
def test_a_silence_beyond_the_limit_gets_no_mark(idle_s, row):
    run_grade({"a.json": play("Ana", idle_s)}, "")
    assert read_marks() == [("start", *row)]


def test_each_event_allows_more_seconds(monkeypatch):
    monkeypatch.setattr(grading, "RECORD_WORK", 100_000)
    run_grade({"a.json": play("Ana", LONG_S)}, "")
    assert read_marks() == [("start", "done", "100")]


def test_the_gradebook_keeps_its_cell_until_a_larger_budget_judges_the_run():
    files = {"a.json": play("Ana", LONG_S), "b.json": play("Ben", 1)}
    output = run_grade(files, CLASS).output
    assert f"Ana gets no mark while “Start” is not judged: {TOO_MUCH}" in output
    assert "--budget" in output
    assert Path("class-marks.csv").read_text() == "Name,Start /100\nAna,55\nBen,100\n"
    run_grade(files, CLASS, "--budget", "2", "--force")
    assert Path("class-marks.csv").read_text() == "Name,Start /100\nAna,100\nBen,100\n"


def test_a_set_with_such_a_run_has_no_total(monkeypatch):
    files = {"a.json": play("Ana", LONG_S), "b.json": play_homework("Ana", "forks")}
    monkeypatch.setattr("app.course.progress.ANSWER_WORK", 0)
    run_grade(files, "Name\nAna\n", "--set", "start,forks")
    assert read_marks() == [("forks", "done", "100"), ("start", "not judged", ""), ("start,forks", "not judged", "")]
    assert not Path("class-marks.csv").exists()


@pytest.mark.parametrize(("is_solved", "row"), [(False, ("not judged", "")), (True, ("done", "100"))])
def test_only_another_save_with_the_full_mark_counts_instead(is_solved, row):
    output = run_grade({"long.json": play("Ana", LONG_S), "b.json": play("Ana", 1, is_solved=is_solved)}, "").output
    assert read_marks() == [("start", *row)]
    assert ("Ana gets no mark" in output) != is_solved


@pytest.mark.parametrize(
    ("typed", "row"), [("y\n", ("done", "100")), ("n\n", ("not judged", "")), ("", ("not judged", ""))]
)
def test_a_terminal_asks_whether_to_go_on(typed, row, monkeypatch):
    monkeypatch.setattr(lesson_grade, "can_ask", lambda: True)
    Path("a.json").write_bytes(play("Ana", LONG_S))
    assert "Continue without a limit?" in CliRunner().invoke(cli, ["lesson", "grade", "a.json"], input=typed).output
    assert read_marks() == [("start", *row)]


@pytest.mark.parametrize("is_skipped", [False, True])
def test_the_desk_shows_no_mark_until_the_teacher_goes_on(is_skipped):
    desk = Desk("https://example.org/")
    desk.add_lesson("start.toml", LESSON.encode())
    desk.choices = Choices(("start",))
    desk.add_hand_in(("a.json",), play("Ana", 500 if is_skipped else LONG_S))
    if is_skipped:
        desk.grade_next()
        desk.skip()
    cells = []
    for _ in range(2):
        while desk.is_grading:
            desk.grade_next()
        view = desk.describe()
        [cell] = view["results"]["rows"][0]["cells"]
        cells.append((cell["result"], cell["percent"], view["results"]["accepted"], view["progress"]["unjudged"]))
        desk.go_on()
    desk.close()
    assert cells == [("not judged", None, 0, 1), ("done", 100, 1, 0)]
