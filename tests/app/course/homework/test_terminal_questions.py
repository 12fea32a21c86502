"""A terminal is asked what a script has to say with options."""

import json
import os
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pexpect
import pytest

from app.base.storage.paths import get_home
from app.course.homework.members import compute_tag
from app.course.students import Student
from app.course.syllabus import list_exams
from tests.app.course.homework.homework_files import play_homework
from tests.helpers.quiet_pilot import PATIENCE_S
from tests.helpers.real_terminal import ROOT

EXAM = list_exams()["exam-short-path"]


@contextmanager
def run_lesson(folder: Path, *arguments: str) -> Iterator[pexpect.spawn]:
    command = ["-m", "app", "lesson", *arguments]
    environment = {**os.environ, "PYTHONPATH": str(ROOT)}
    with pexpect.spawn(
        sys.executable, command, timeout=PATIENCE_S, cwd=folder, env=environment, encoding="utf-8"
    ) as child:
        yield child
        child.expect(pexpect.EOF)
    assert child.exitstatus == 0, child.before


def answer(child: pexpect.spawn, question: str, text: str) -> str:
    """Answer a question, and return what was shown before it."""
    child.expect_exact(question)
    child.sendline(text)
    return child.before


def test_grading_asks_for_the_letters_the_owner_the_set_the_column_and_the_maximum(tmp_path: Path) -> None:
    class_list = "Roll no,Name,Essay: Merkle trees (draft)\n1,Aaron Abel,\n2,Zoë Müller,3\n"
    (tmp_path / "class.csv").write_bytes(class_list.encode("cp1252"))
    zoe = Student("Zoë Müller", "k7", (compute_tag("k7", "1"),))
    (tmp_path / "a.json").write_bytes(play_homework(zoe.write(), "merkle"))
    with run_lesson(tmp_path, "grade", "a.json", "--class", "class.csv", "--column", "Merkle trees") as child:
        assert "Western European (windows-1252)" in answer(child, "Which one is right?", "1")
        assert "1  Zoë Müller" in answer(child, "Whose work is it?", "1")
        answer(child, "Which lessons did you assign?", "merkel")
        answer(child, "Which lessons did you assign?", "merkle")
        answer(child, "Which column?", "1")
        answer(child, "Out of what?", "many")
        assert "a number above 0" in answer(child, "Out of what?", "7,5")
    assert (tmp_path / "class-marks.csv").read_text("cp1252") == class_list.replace(",3", ",7.5")


@pytest.mark.parametrize(("choice", "is_kept"), [("1", False), ("2", True)])
def test_assigning_asks_about_an_open_exam_and_a_doubtful_list(tmp_path: Path, choice: str, is_kept: bool) -> None:
    code = "3fa91c07be52_1700000000"
    saved = get_home() / "assignments.json"
    saved.parent.mkdir(parents=True, exist_ok=True)
    saved.write_text(json.dumps([{"lessons": EXAM.task_names, "code": code}]), "utf-8")
    (tmp_path / "class.csv").write_text("Name,ID,,Name,ID\nAna Ruiz,1001,,Dana Levi,1004\n", "utf-8")
    with run_lesson(tmp_path, "assign", EXAM.name, "--class", "class.csv") as child:
        assert code in answer(child, "Which links do you want?", choice)
        assert "repeats the heading" in answer(child, "with the list read like this?", "y")
    assert (code in saved.read_text("utf-8")) == is_kept
