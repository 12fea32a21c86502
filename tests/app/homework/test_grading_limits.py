"""The last save that grading accepts and the first that it doesn't, and what its row then says."""

from pathlib import Path

import pytest

from app.homework import grading
from app.homework.assignment import choose_seed
from app.homework.grading import TOO_MUCH, grade, grade_submission
from app.homework.submissions import Submission
from app.lessons.catalogue import adopt_text
from app.lessons.lesson import build_start, perform
from app.lessons.solving import solve
from app.run.lesson_marks import Mark
from chain.replay import Replay, record
from chain.units import SECOND
from chain.work import limit_work
from tests.app.homework.homework_files import write_save
from tests.app.lessons.test_on_figures import OWN_LESSON

LESSON = """
title = "Stop"
idea = "Nodes stop."
scenario = "quiet"
settings = ["traffic.rate_per_s=1"]
before = ["1s stop n05"]
begin = "5s"

[[step]]
text = ""
task = "Stop two more nodes."
goal = { is = "condition", holds = "online == 3", says = "Done." }
"""
SOLUTION = ("1s stop n00 n01",)


@pytest.fixture(autouse=True)
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def play(student="Ana", actions=SOLUTION, marks=(), idle_s=0):
    lesson = adopt_text("stop", LESSON)
    run = build_start(lesson, choose_seed(lesson, student), student)
    run.run_until(run.now_us + idle_s * SECOND)
    perform(run, actions, run.now_us + 3 * SECOND)
    return record(run, tuple(mark.build_bookmark() for mark in marks))


def hand_in(document, **options):
    path = Path("one.json")
    path.write_bytes(write_save(document))
    row = grade_submission(Submission((path.name,), path), **options)
    assert row == grade(path, **options)
    return row


@pytest.mark.parametrize(("letters", "result"), [(0, "rejected"), (1, "done"), (500, "done"), (501, "rejected")])
def test_a_name_has_1_to_500_letters(letters, result):
    assert hand_in(play("A" * letters)).result == result


def test_an_unsolved_lesson_is_accepted_with_no_points():
    row = hand_in(play(actions=()))
    assert (row.is_accepted, row.percent, row.describe_result(), row.help) == (True, 0, "not done", "")


@pytest.mark.parametrize(
    ("marks", "help_"), [((), "solved alone"), ((Mark(5 * SECOND, "Hint", "hint", 1),), "with hints")]
)
def test_a_solved_lesson_says_what_help_it_took(marks, help_):
    row = hand_in(play(marks=marks))
    assert (row.percent, row.completed, row.describe_result(), row.help) == (100, 1, "done", help_)


@pytest.mark.parametrize(
    ("edit", "reason"),
    [
        (lambda save: save.update(seed=save["seed"] + 1), "its seed is not that of Ana"),
        (lambda save: save.update(commands=save["commands"][1:]), "it does not begin like the lesson"),
        (lambda save: save["scenario"]["network"].update(nodes=7), "it does not begin like the lesson"),
        (lambda save: save["scenario"]["network"].update(nodes=0), "this run is damaged"),
        (lambda save: save["scenario"].update(name="quiet"), "it is not a saved lesson"),
        (lambda save: save.update(commands=save["commands"][:-1]), "diverged"),
    ],
)
def test_rejects_a_save_with_one_change(edit, reason):
    document = play()
    edit(document)
    row = hand_in(document)
    assert (row.result, row.is_accepted, row.completed, row.rules_version) == ("rejected", False, 0, 0)
    assert reason in row.reason


def test_an_unreadable_file_keeps_its_name_and_400_letters_of_the_reason():
    row = grade_submission(Submission(("all", "Ana", "essay.pdf"), None, "a" * 401))
    assert (row.result, row.file, len(row.reason)) == ("unreadable", "essay.pdf", 400)


def test_says_why_a_file_cannot_be_read(monkeypatch):
    path = Path("one.json")
    assert grade(path).describe_result() == "unreadable: there is no such file"
    path.write_text("{")
    assert grade(path).describe_result().startswith("unreadable: it ")
    monkeypatch.setattr(grading, "read_save_file", lambda *_: 1 / 0)
    assert grade(path).describe_result() == "unreadable: chainroom fails on it (ZeroDivisionError)"


def measure_work(document):
    with limit_work(10**9, "") as budget:
        replay = Replay(document)
        while not replay.is_finished:
            replay.advance(100)
    return budget.spent


def test_a_step_beyond_the_budget_counts_only_with_a_larger_one(monkeypatch):
    document = play(idle_s=100)
    monkeypatch.setattr(grading, "FILE_WORK", measure_work(document) * 2 // 3)
    assert hand_in(document).describe_result().startswith("not done: its run is too long, and counts up to 00:0")
    assert hand_in(document, budgets=2).describe_result() == "done"


def test_answers_count_although_the_rest_of_the_run_is_cut_off(monkeypatch):
    lesson = adopt_text("four", OWN_LESSON)
    seed = choose_seed(lesson, "Ana")
    run = build_start(lesson, seed, "Ana")
    run.run_until(600 * SECOND)
    damaged_end = record(run, tuple(solve(lesson, seed).session.bookmarks)) | {"digest": "00"}
    monkeypatch.setattr(grading, "FILE_WORK", 60_000)  # enough for judging one answer
    assert hand_in(damaged_end).describe_result() == "done"


def test_building_the_network_may_take_twice_the_budget(monkeypatch):
    document = play()
    with limit_work(10**9, "") as budget:
        Replay(document)
    monkeypatch.setattr(grading, "FILE_WORK", (budget.spent + 1) // 2)
    assert hand_in(document).is_accepted
    monkeypatch.setattr(grading, "FILE_WORK", (budget.spent - 1) // 2)
    assert hand_in(document).reason == TOO_MUCH
