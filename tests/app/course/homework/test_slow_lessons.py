"""A lesson that needs much work is never refused if it is the user's own. One from a link asks whether to go on."""

from pathlib import Path
from types import SimpleNamespace

import pytest
from click.testing import CliRunner, Result

from app.cli import waiting
from app.cli.root import cli
from app.course import conditions
from app.course.catalogue import SLOW_LESSON, UNTRUSTED, adopt_text, get_own
from app.course.homework import assignment
from app.course.homework.assignment import Assignment
from app.course.homework.links import read_assignment, write_set_link
from app.course.progress import Progress
from app.course.sets import build_set
from chain.errors import TooMuchWork
from chain.replay import record
from chain.work import limit_work
from tests.app.course.homework.homework_files import read_results, run_grade, write_save
from tests.helpers.real_terminal import Terminal
from tests.helpers.terminal_sets import arrive, start

LESSON = """
title = "Slow"
idea = "It has a history."
scenario = "quiet"
settings = ["traffic.rate_per_s=1"]
begin = "20s"

[[step]]
text = ""
task = "Stop a node."
show = ["0s stop n00"]
goal = { is = "condition", holds = "pending_at('n01') >= 0 and online < nodes", says = "Done." }
"""


@pytest.fixture(autouse=True)
def small_limit(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(assignment, "START_WORK", 1000)
    Path("slow.toml").write_text(LESSON, "utf-8")


def write_link(text: str = LESSON, before: tuple[str, ...] = ()) -> str:
    """Return Ana's link, as a teacher on another computer writes it."""
    Path("sent").mkdir(exist_ok=True)
    Path("sent/slow.toml").write_text(text, "utf-8")
    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("CHAINROOM_HOME", str(Path("teacher").resolve()))
        return write_set_link("https://example.org/", build_set([*before, "sent/slow.toml"]), "Ana")


@pytest.fixture
def opened(monkeypatch) -> list[str]:
    """The moments that the interface was opened with."""
    lines = []
    monkeypatch.setattr("app.cli.root.open_interface", lambda line, **_: lines.append(line))
    return lines


def run(*arguments: str, typed: str = "") -> Result:
    return CliRunner().invoke(cli, arguments, input=typed)


def test_an_own_lesson_is_checked_begun_and_graded(opened):
    assert run("lesson", "check", "slow.toml", "--seeds", "1").exit_code == 0
    assert run("lesson", "start", "slow.toml").exit_code == 0
    (get_own() / "slow.toml").write_text(LESSON, "utf-8")
    assert run("lesson", "start", "slow", "--student", "Ana").exit_code == 0
    assert run("lesson", "start", write_link()).exit_code == 0, "the link carries a file that was opened before"
    run_grade({"a.json": write_save(record(Assignment(adopt_text("slow", LESSON), "Ana").build_start()))}, "")
    assert read_results() == [("Ana", "not done")]


@pytest.mark.parametrize(("lacking", "exit_code"), [(0, 0), (1, 1)])
def test_a_link_may_use_all_of_its_limit(lacking, exit_code, opened, monkeypatch):
    with limit_work(10**9, "") as budget:
        Assignment(adopt_text("slow", f"{LESSON}\n"), "Ana").build_start()
    monkeypatch.setattr(assignment, "START_WORK", budget.spent - lacking)
    assert run("lesson", "start", write_link()).exit_code == exit_code


def test_without_a_terminal_a_link_says_how_to_go_on():
    result = run("tell", write_link(), "--until", "21s")
    [sign] = get_own().rglob(UNTRUSTED)
    assert result.exit_code == 1
    assert f"delete the file {sign}," in result.output
    sign.unlink()
    assert run("tell", write_link(), "--until", "21s").exit_code == 0


@pytest.mark.parametrize("command", [("lesson", "start"), ("tell", "--until", "21s")])
def test_a_terminal_asks_until_the_user_says_yes(command, opened, monkeypatch):
    monkeypatch.setattr(waiting, "sys", SimpleNamespace(stdin=SimpleNamespace(isatty=lambda: True)))
    results = [run(*command, write_link(), typed=typed) for typed in ("n\n", "y\n", "")]
    assert [(SLOW_LESSON in result.output, result.exit_code) for result in results] == [
        (True, 1),
        (True, 0),
        (False, 0),
    ]


def test_opening_the_same_file_by_its_path_trusts_it(opened):
    assert run("lesson", "start", write_link()).exit_code == 1
    assert run("lesson", "start", "slow.toml").exit_code == 0


def test_only_a_condition_from_a_link_is_limited(monkeypatch):
    monkeypatch.setattr(conditions, "MAX_WORK", -1)
    own = adopt_text("slow", f"{LESSON}\n")
    sent = read_assignment(write_link().partition("#")[2]).lesson
    simulation = Assignment(own).build_start()
    simulation.run_until("22s")
    Progress(own, simulation).advance(simulation.world)
    with pytest.raises(TooMuchWork, match="To go on anyway"):
        Progress(sent, simulation).advance(simulation.world)


async def test_the_list_of_a_set_asks_for_a_later_lesson(still_app, monkeypatch):
    async with start(still_app, monkeypatch, write_link(before=("merkle",))) as learner:
        await learner.press("down", "enter")
        await learner.app.wait_until(lambda: "came in a link" in learner.read_screen())
        await learner.press("enter")
        await learner.app.wait_until(lambda: learner.app.run_shown.simulation.scenario.title == "Slow · Ana")
        await arrive(learner, "")


@pytest.mark.e2e
def test_a_real_terminal_shows_the_question_and_the_progress_and_can_cancel(tmp_path):
    huge = LESSON.replace('"traffic.rate_per_s=1"', '"network.nodes=20000", "network.degree=1000"')
    asked = Terminal(tmp_path / "home", "lesson", "start", write_link(huge))
    asked.process.expect("Go on\\?", timeout=60)
    asked.process.sendline("n")
    asked.process.expect("not opened")
    asked.process.close()

    Path("slow.toml").write_text(LESSON.replace('"20s"', '"300d"'), "utf-8")
    endless = Terminal(tmp_path / "home", "lesson", "start", str(tmp_path / "slow.toml"))
    endless.process.expect("preparing the lesson", timeout=60)
    endless.process.sendintr()
    endless.process.expect("interrupted")
    endless.process.close()
