"""Whose homework a save is, whatever the title of its lesson and the student's name contain."""

import pytest

from app.course.catalogue import adopt_text
from app.course.homework.assignment import Assignment
from app.course.runs import get_saved_student, get_student
from app.run.sharing import read_line, write_line
from chain.replay import Replay, record
from tests.app.course.homework.homework_files import read_results, run_grade, write_save

LESSON = """
title = "{title}"
idea = "Nodes stop."
scenario = "quiet"
begin = "1s"

[[step]]
text = ""
task = "Stop a node."
goal = {{ is = "condition", holds = "online < nodes", says = "Done." }}
"""


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def begin(title, student):
    return Assignment(adopt_text("week", LESSON.format(title=title)), student).build_start()


@pytest.mark.parametrize("is_earlier_release", [False, True])
@pytest.mark.parametrize(
    ("title", "student"),
    [("Week 3 · Coins", "Ana"), ("Coins", "Ana · 7b"), ("A · B ·", "· C · D"), ("C" * 100, "Ana")],
)
def test_homework_is_credited_to_its_student(title, student, is_earlier_release):
    document = record(begin(title, student))
    if is_earlier_release:
        del document["scenario"]["student"]
    run_grade({"a.json": write_save(document)}, "")
    assert read_results() == [(student, "not done")]
    assert get_student(Replay(document).simulation) == student


def test_the_name_does_not_depend_on_the_title_and_travels_in_a_line():
    run = begin("Coins", "Ana")
    document = record(run)
    document["scenario"]["title"] = "Coins · Ben"
    assert get_saved_student(document) == "Ana"
    assert read_line(write_line(run, run.now_us)).simulation.scenario.student == "Ana"


def test_a_dot_in_a_title_does_not_make_a_lesson_homework():
    run = begin("Week 3 · Coins", "")
    assert get_student(run) == get_saved_student(record(run)) == ""
    assert "student" not in record(run)["scenario"], "earlier releases would refuse the key"


@pytest.mark.parametrize("key", ["student", "title"])
def test_a_save_does_not_pass_under_another_name(key):
    document = record(begin("Week 3 · Coins", "Ana"))
    del document["scenario"]["student"]
    document["scenario"][key] = "Ben" if key == "student" else "Week 3 · Coins · Ben"
    run_grade({"a.json": write_save(document)}, "")
    assert read_results() == [("Ben", "rejected: its seed is not that of Ben")]
