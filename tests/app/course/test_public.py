"""Teachers' lessons get a note if they use an internal subject or measurement."""

import re
from collections import Counter
from pathlib import Path

import pytest
from click.testing import CliRunner
from msgspec.structs import replace

from app.base.storage.saves import Saves
from app.cli.root import cli
from app.course import public
from app.course.catalogue import COURSE, adopt_lesson, iter_lessons
from app.course.homework.assignment import Assignment
from app.course.homework.links import write_homework_link
from app.course.measurements import list_measurements
from app.course.public import list_internal, read_public
from app.course.subjects import list_subjects
from app.web.web_lesson import WebLesson

SITE = "https://example.org/"
LESSON = """title = "Mine"
idea = "The height is only a word here."
[dice]
height = [1, 2]
[[step]]
text = "Wait for {height} blocks."
task = "Wait."
button = "Go"
goal = { is = "condition", holds = "seconds > {height} and 'height' != ''", says = "{= {height} + 1} it is." }
"""


@pytest.fixture
def with_internal(monkeypatch: pytest.MonkeyPatch):
    """Make the measurement ``height`` and the figure ``blocks of chains`` internal."""
    names = read_public()
    fewer = replace(names, measurements=names.measurements - {"height"}, subjects=names.subjects | {"blocks": ()})
    monkeypatch.setattr(public, "read_public", lambda: fewer)


@pytest.mark.usefixtures("with_internal")
@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("seconds >", "before(height) >", "the measurement 'height'"),
        ("+ 1}", "+ height}", "the measurement 'height'"),
        (
            'button = "Go"',
            'button = "Go"\nfigure = { is = "blocks", of = "chains" }',
            "the figure 'blocks of chains'",
        ),
    ],
)
def test_the_check_notes_an_internal_name(tmp_path: Path, old, new, message) -> None:
    path = tmp_path / "mine.toml"
    for text, notes in ((LESSON, []), (LESSON.replace(old, new), [message])):
        path.write_text(text, encoding="utf-8")
        result = CliRunner().invoke(cli, ["lesson", "check", str(path), "--seeds", "1"])
        assert re.findall("It uses (.+), which is internal", result.stderr) == notes


@pytest.mark.slow
@pytest.mark.parametrize("path", sorted(COURSE.glob("*.toml")), ids=lambda path: path.stem)
def test_a_reworded_copy_of_a_lesson_can_be_played(path: Path, tmp_path: Path) -> None:
    """Its terms and claims still quote the former words."""
    reworded = re.sub(
        r'(?m)^(idea|text|reveal|terms) = (\[?)"[^"]+"', r'\1 = \2"Neu"', path.read_text(encoding="utf-8")
    )
    (tmp_path / "mine.toml").write_text(reworded, encoding="utf-8")
    lesson = adopt_lesson(str(tmp_path / "mine.toml"))
    page = WebLesson(write_homework_link(SITE, Assignment(lesson)).partition("#lesson=")[2], Saves(tmp_path))
    assert (page.run.lesson.idea, page.describe()["stage"]) == ("Neu", "story")


def test_every_public_name_exists() -> None:
    names = read_public()
    assert names.measurements <= list_measurements().keys()
    for kind, subjects in names.subjects.items():
        assert set(subjects) <= set(list_subjects()[kind])


@pytest.mark.slow
def test_what_a_second_lesson_needs_is_public() -> None:
    uses = Counter(name for lesson in iter_lessons() for name in list_internal(lesson))
    assert [name for name, count in uses.items() if count > 1] == [], "add these to app/course/public.toml"
