"""Starting a lesson by its name or from a file."""

from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
from click.testing import CliRunner

from app.base.storage.saves import Saves
from app.cli.root import cli
from app.course.catalogue import adopt_lesson
from app.course.homework.assignment import choose_seed
from app.course.runs import build_start, perform, roll_seed
from app.run.sharing import read_line
from chain.replay import record
from chain.units import MINUTE, TimeUs
from tests.helpers.lesson_files import FIRST_EDITION

pytestmark = pytest.mark.usefixtures("first_edition")

FORKS = (FIRST_EDITION / "forks.toml").read_text(encoding="utf-8")


@pytest.fixture
def start(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., str]:
    """Return a function that runs ``lesson start`` and returns the moment that the interface would open."""
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path / "home"))
    lines: list[str] = []
    monkeypatch.setattr("app.cli.root.open_interface", lambda line, **_: lines.append(line))

    def run(*arguments: str) -> str:
        result = CliRunner().invoke(cli, ["lesson", "start", *arguments])
        assert result.exit_code == 0, result.output
        return lines.pop()

    return run


@pytest.mark.parametrize("name", ["mine", "forks"])
async def test_a_file_opens_with_its_own_texts(
    start: Callable[..., str], still_app: Callable[..., Any], tmp_path: Path, name: str
) -> None:
    path = tmp_path / f"{name}.toml"
    path.write_text(FORKS.replace("Which one counts?", "Xylophone?"), encoding="utf-8")
    line = start(str(path))
    path.unlink()
    app = still_app(scenario=line)
    async with app.run_test(size=(80, 24)):
        await app.wait_for_run()
        await app.wait_until(lambda: app.run_shown.catch_up_us is None or app.run_shown.tick(0.1))
        app.show()
        await app.wait_until(lambda: "make a guess" in app.get_text())
        assert "Xylophone?" in app.get_text()


def test_dice_are_random_except_in_homework(start: Callable[..., str], monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("app.course.homework.assignment.roll_seed", roll_seed)
    assert read_line(start("keys")).simulation.seed != read_line(start("keys")).simulation.seed
    assert start("keys", "--student", "Ana") == start("keys", "--student", "Ana")
    assert read_line(start("keys", "--seed", "0")).simulation.seed == 0
    assert start("forks") == start("forks")


def test_homework_from_a_file_is_graded_where_it_was_assigned(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("mine.toml").write_text(FORKS, encoding="utf-8")
    Path("class.csv").write_text("Name\nAna Ruiz\n", encoding="utf-8")
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path / "student"))
    lesson = adopt_lesson("mine.toml")
    run = build_start(lesson, choose_seed(lesson, "Ana Ruiz"), "Ana Ruiz")
    perform(run, lesson.step[0].show, TimeUs(run.now_us + 3 * MINUTE))
    Saves(tmp_path / "mail").write("ana", record(run))
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path / "teacher"))
    grade = ["lesson", "grade", "mail", "--csv", "-"]
    assert "is not on this computer" in CliRunner().invoke(cli, grade).stdout
    assert CliRunner().invoke(cli, ["lesson", "assign", "mine.toml", "--class", "class.csv"]).exit_code == 0
    assert '"Ana Ruiz","mine","2 of 2","done"' in CliRunner().invoke(cli, grade).stdout
