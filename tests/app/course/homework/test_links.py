"""Links to homework start the run that the student's command starts."""

import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from app.base.storage.errors import MissingFile
from app.base.storage.saves import Saves
from app.cli.root import cli
from app.course.homework.links import prepare_link
from app.course.runs import get_student
from app.course.students import Student, read_student
from app.run.sharing import read_line
from chain.work import finish
from tests.helpers.web_lessons import LESSON

SITE = "https://example.org/chainroom/"


@pytest.fixture
def saves(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Saves:
    monkeypatch.chdir(tmp_path)
    Path("class.csv").write_text("Name\nSeán O'Brien Jr.\n李雷\nA+B & C#=D\nعلی رضا\n", encoding="utf-8")
    Path("Übung 1.toml").write_text(LESSON, encoding="utf-8")
    return Saves(tmp_path / "saves")


def assign(*arguments: str) -> Result:
    return CliRunner().invoke(cli, ["lesson", "assign", "--class", "class.csv", *arguments])


@pytest.mark.parametrize("lesson", ["forks", "Übung 1.toml"])
def test_a_link_has_the_students_name_and_seed(saves: Saves, lesson: str, monkeypatch: pytest.MonkeyPatch) -> None:
    rows = json.loads(assign(lesson, "--site", f"{SITE}?from=chat#course", "--json").stdout)
    monkeypatch.setenv("CHAINROOM_HOME", str(Path("student").resolve()))
    assert len(rows) == 4
    for row in rows:
        assert row["link"].startswith(f"{SITE}#lesson=")
        run = read_line(finish(prepare_link(row["link"], saves))[0]).simulation
        assert (read_student(get_student(run)), run.seed) == (Student(row["student"], row["code"]), row["seed"])


def test_refuses_a_link_that_is_cut_off_or_names_a_path(saves: Saves) -> None:
    link = json.loads(assign("Übung 1.toml", "--site", SITE, "--json").stdout)[0]["link"]
    for damaged in (
        link[:-20],
        link.replace("lesson=", "lesson=..%2F"),
        "#lesson=forks&student=Zo%C3",
        "#lesson=forks&code=k7",
    ):
        with pytest.raises(MissingFile):
            finish(prepare_link(damaged, saves))


def test_the_table_has_links_once_the_site_is_known(saves: Saves, monkeypatch: pytest.MonkeyPatch) -> None:
    assert assign("forks").stdout.split()[:4] == ["STUDENT", "SEED", "COMMAND", "Seán"]
    assert "the address of the browser version" in assign("forks", "--site", "example.org").output
    assert assign("forks", "--site", SITE).stdout.split()[:3] == ["STUDENT", "SEED", "LINK"]
    assert "only on this computer" in assign("forks", "--site", "http://localhost:8000").stderr
    monkeypatch.setenv("CHAINROOM_SITE", SITE)
    assert assign("forks").stdout.split()[:4] == ["STUDENT", "SEED", "COMMAND", "LINK"]
