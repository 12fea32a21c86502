"""Teachers' lessons may use only the public subjects and measurements."""

from collections import Counter
from pathlib import Path

import pytest
from click.testing import CliRunner
from msgspec.structs import replace

from app.cli.root import cli
from app.course import catalogue, public
from app.course.catalogue import find_lesson, iter_lessons
from app.course.measurements import list_measurements
from app.course.public import iter_internal, read_public
from app.course.subjects import list_subjects
from app.course.validation import parse_lesson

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
    parse_lesson.cache_clear()
    yield
    parse_lesson.cache_clear()


@pytest.mark.usefixtures("with_internal")
@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("seconds >", "before(height) >", "line 9: step 1, goal.holds: the measurement 'height' is internal"),
        ("+ 1}", "+ height}", "line 9: step 1, goal.says: the measurement 'height' is internal"),
        (
            'button = "Go"',
            'button = "Go"\nfigure = { is = "blocks", of = "chains" }',
            "line 9: step 1, figure: the figure 'blocks of chains' is internal",
        ),
    ],
)
def test_only_the_course_may_use_an_internal_name(tmp_path: Path, monkeypatch, old, new, message) -> None:
    path = tmp_path / "mine.toml"
    path.write_text(LESSON, encoding="utf-8")
    assert find_lesson(str(path)).title == "Mine"
    path.write_text(LESSON.replace(old, new), encoding="utf-8")
    result = CliRunner().invoke(cli, ["lesson", "start", str(path)])
    assert result.exit_code == 1
    assert message in result.stderr
    monkeypatch.setattr(catalogue, "COURSE", tmp_path)
    assert find_lesson("mine", checks_shipped=True).title == "Mine"


def test_every_public_name_exists() -> None:
    names = read_public()
    assert names.measurements <= list_measurements().keys()
    for kind, subjects in names.subjects.items():
        assert set(subjects) <= set(list_subjects()[kind])


@pytest.mark.statistics
def test_what_a_second_lesson_needs_is_public() -> None:
    uses = Counter(name for lesson in iter_lessons() for name in {name for _, name in iter_internal(lesson)})
    assert [name for name, count in uses.items() if count > 1] == [], "add these to app/course/public.toml"
