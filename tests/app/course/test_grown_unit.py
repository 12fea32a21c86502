"""``unit-scaling`` had two lessons up to 0.14.0. What was assigned or begun with them keeps its code and its marks."""

import csv
import json
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from click.testing import CliRunner

from app.base.storage.saves import Saves
from app.cli.root import cli
from app.course import editions, syllabus
from app.course.homework.hand_in import build_set_hand_in
from app.course.homework.links import read_set
from app.web.hosted import HostedLesson, HostedSet
from app.web.web_set import describe_list
from tests.app.course.homework.homework_files import run_grade
from tests.helpers.web_player import begin, finish
from tests.released.releases import FILES, RELEASES

RELEASE = "0.14.0"
FORMER = ["block-size", "channel"]


@contextmanager
def as_released() -> Iterator[None]:
    """Put the units and the revision of the release in place of today's."""
    later = [
        f"revision_{revision}" for revision in editions.list_revisions() if revision >= RELEASES[RELEASE]["revision"]
    ]
    folder = shutil.copytree(editions.FOLDER, Path("editions").resolve(), ignore=shutil.ignore_patterns(*later, "__*"))
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(editions, "FOLDER", folder)
        patch.setattr(syllabus, "UNITS", FILES / RELEASE / "units")
        yield


@pytest.fixture
def saves(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Saves:
    monkeypatch.chdir(tmp_path)
    return Saves(tmp_path / "saves", tmp_path / "shipped", print)


def assign(*options: str) -> str:
    result = CliRunner().invoke(cli, ["lesson", "assign", "unit-scaling", "--json", *options])
    return json.loads(result.stdout)[0]["code"]


def list_lessons(target: str, saves: Saves) -> list[str]:
    return [row["name"] for part in describe_list(target, saves)["sections"] for row in part["rows"]]


def hand_in_channel(code: str, saves: Saves) -> dict[str, bytes]:
    target = f"set=unit-scaling&code={code}&student=Ana"
    finish(begin(f"channel&{target}", saves))
    return dict([build_set_hand_in(saves, *read_set(target))])


def read_table(name: str) -> list[dict[str, str]]:
    with Path(name).open(encoding="utf-8-sig", newline="") as file:
        return [*csv.DictReader(file)]


@pytest.mark.usefixtures("saves")
def test_assigning_it_again_gives_the_same_code_until_a_resit() -> None:
    with as_released():
        code = assign()
    assert assign() == code
    resit = assign("--resit")
    assert assign() == resit != code


def test_a_begun_set_keeps_its_lessons_and_its_mark(saves: Saves) -> None:
    with as_released():
        code = assign()
        files = hand_in_channel(code, saves)
    assert list_lessons(f"set=unit-scaling&code={code}&student=Ana", saves) == FORMER
    assert list_lessons(f"set=unit-scaling&code={code}&student=Ben", saves) == [*FORMER, "optimistic-rollup"]
    assert run_grade(files, "", "--set", "unit-scaling", "--csv", "grades.csv").exit_code == 0
    [total] = [row for row in read_table("grades.csv") if row["LESSON"] == "unit-scaling"]
    assert (total["STEPS"], total["PERCENT"]) == ("1 of 2 lessons", "50")


def test_its_former_lessons_still_find_the_column_of_the_unit(saves: Saves) -> None:
    """A bookmark of the desk names the lessons, and not the unit."""
    with as_released():
        files = hand_in_channel(assign(), saves)
    options = "--set", ",".join(FORMER), "--marks", "marks.csv", "--points", "100"
    result = run_grade(files, "Name,Quiz,Scaling\nAna,7,\n", *options)
    assert result.exit_code == 0, result.output
    assert read_table("marks.csv") == [{"Name": "Ana", "Quiz": "7", "Scaling": "50"}]


def test_a_learning_platform_keeps_the_score(saves: Saves) -> None:
    target = "set=unit-scaling&code=k7m2qx&student=s-1042"
    with as_released():
        page = HostedLesson(f"channel&{target}", saves, "")
        page.act("guess", {"answer": "0"})
        finish(page)
        before = page.describe()["suspended"]
    assert before.score == 50
    assert HostedSet(target, before.state).suspend() == before
