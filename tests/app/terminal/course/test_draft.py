"""A draft of a lesson, made from a run with bookmarks."""

import pytest
from click.testing import CliRunner

from app.base.storage.saves import Saves
from app.cli.root import cli
from app.course.catalogue import find_lesson
from app.course.solving import solve
from chain.replay import Bookmark, record
from tests.helpers.learner import begin_lesson

pytestmark = pytest.mark.usefixtures("first_edition")


@pytest.mark.usefixtures("second_edition")
async def test_a_run_with_bookmarks_becomes_a_lesson_that_can_be_played(tmp_path, monkeypatch, still_app):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    played = solve(find_lesson("your-first-payment"))
    progress = played.progress
    begins = [progress.begin_us, progress.reached[0].time_us]
    marks = (
        Bookmark(begins[0], "A “new”\u202e {account}\x7f", "Who asks\x1b the faucet?"),
        Bookmark(begins[1], "bookmark 2"),
    )
    Saves(tmp_path / "saves").write("money", record(played.session.simulation, marks))
    assert "--with-notes" in CliRunner().invoke(cli, ["lesson", "draft", "money"]).stderr
    [path] = (tmp_path / "lessons").glob("*.toml")
    assert "faucet?" not in path.read_text("utf-8")
    path.unlink()
    drafted = CliRunner().invoke(cli, ["lesson", "draft", "money", "--with-notes"])
    assert drafted.exit_code == 0
    assert "contains 1 speaker note," in drafted.stderr
    checked = CliRunner().invoke(cli, ["lesson", "check", "money-draft"])
    assert checked.exit_code == 0, checked.output
    draft = find_lesson("money-draft")
    assert draft.step[1].do == ("3.0s pay 5 to Omar",)
    assert [step.text for step in draft.step] == ["A “new” (account)", ""]
    assert draft.notes == ("0m Who asks the faucet?",)
    async with begin_lesson(still_app, draft) as learner:
        for _ in draft.step:
            await learner.commit({})
            await learner.press("enter")
        assert "The lesson is complete." in learner.read_screen()
        assert len(learner.attempt.session.simulation.log) == len(played.session.simulation.log)
