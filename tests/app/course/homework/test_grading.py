"""Homework: each name gets its own seed, and submitted saves are re-executed."""

from pathlib import Path
from shutil import make_archive
from typing import Any

import pytest
from click.testing import CliRunner

from app.base.storage.saves import Saves, read_save_file
from app.cli.root import cli
from app.course.catalogue import read_lesson
from app.course.homework.assignment import choose_seed
from app.course.homework.grading import grade
from app.course.progress import Progress
from app.course.runs import build_start, perform
from app.course.solving import solve
from chain.replay import record
from chain.units import SECOND, TimeUs
from tests.helpers.lesson_files import FIRST_EDITION

pytestmark = pytest.mark.usefixtures("first_edition")

LESSON = read_lesson(FIRST_EDITION / "forks.toml")


def do_homework(folder: Path, student: str, do: tuple[str, ...]) -> Path:
    run = build_start(LESSON, choose_seed(LESSON, student), student)
    perform(run, do, TimeUs(run.now_us + 60 * SECOND))
    return Saves(folder).write(student, record(run))


def test_only_a_solved_lesson_is_graded_as_done(tmp_path: Path) -> None:
    done = do_homework(tmp_path, "Ana Ruiz", LESSON.step[0].show)
    assert grade(done)[:4] == ("Ana Ruiz", "forks", "2 of 2", "done")
    beaten = do_homework(tmp_path, "Mo Salah", LESSON.step[0].show)  # another block was there just before both
    assert grade(beaten)[2:4] == ("2 of 2", "done")
    assert grade(do_homework(tmp_path, "Ben", ()))[2:4] == ("0 of 2", "not done")
    assert grade(tmp_path / "missing.json").describe_result() == "unreadable: there is no such file"


@pytest.mark.parametrize(("key", "value", "why"), [("student", "Ben", "that of Ben"), ("seed", 5, "rejected")])
def test_a_copy_under_another_name_is_rejected(tmp_path: Path, key: str, value: Any, why: str) -> None:
    document = read_save_file(do_homework(tmp_path, "Ana", LESSON.step[0].show))
    (document if key in document else document["scenario"])[key] = value
    assert why in grade(Saves(tmp_path).write("copy", document)).describe_result()


def test_homework_counts_after_a_lesson_has_been_reworded(tmp_path: Path) -> None:
    document = read_save_file(do_homework(tmp_path, "Ana", LESSON.step[0].show))
    document["scenario"] |= {"title": "Branches · Ana", "description": "An earlier wording."}
    assert grade(Saves(tmp_path).write("old", document))[:4] == ("Ana", "forks", "2 of 2", "done")


def test_grades_all_homework_in_a_folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("empty").mkdir()
    do_homework(tmp_path / "class", "Ana", ())
    for folder, expected in (("empty", "There is no saved homework"), ("class", "Ana      forks   0 of 2")):
        assert expected in CliRunner().invoke(cli, ["lesson", "grade", folder]).output


@pytest.mark.parametrize("name", ["double-spend", "first-in-line"])
def test_grading_agrees_with_live_progress(name: str) -> None:
    lesson = read_lesson(FIRST_EDITION / f"{name}.toml")
    run = solve(lesson)
    again = Progress(lesson, build_start(lesson))
    again.advance(run.world, run.records)
    assert again.is_done
    assert again.reached == run.progress.reached


def test_finds_homework_in_school_platform_exports(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    folders = Path("all/Ana_17_file"), Path("all/Ben_18_file")
    for folder, renamed in zip(folders, ("forks.json.txt", "FORKS.JSON"), strict=True):
        folder.mkdir(parents=True)
        do_homework(folder, folder.name[:3], ()).rename(folder / renamed)
    make_archive("all", "zip", "all")
    Path("all.zip").rename("class.zip")
    for source in ("all", "class.zip"):
        output = CliRunner().invoke(cli, ["lesson", "grade", source, "--csv", "-"]).output
        assert '"Ana","forks","0 of 2","not done","forks.json.txt"' in output
        assert '"Ben","forks","0 of 2","not done","FORKS.JSON"' in output
