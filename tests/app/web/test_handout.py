"""A handout shows the chain and the story, and nothing that needs a screen."""

import re
from pathlib import Path

import pytest
from click.testing import CliRunner

from app.base.storage.saves import Saves
from app.cli.root import cli
from app.course.catalogue import find_lesson
from app.course.solving import solve
from app.run.saves.starting import read_shipped_scenario
from app.web.handout import build_handout
from chain.replay import Bookmark, record
from chain.scenario import apply_settings, build
from chain.units import SECOND, TimeUs


def record_run(*marks: Bookmark) -> dict:
    run = build(apply_settings(read_shipped_scenario("classroom"), ["consensus.grind_hashes=16"]), 7)
    run.run_until(TimeUs(40 * SECOND))
    return record(run, marks)


def test_draws_a_fork_before_and_after_it_is_decided(tmp_path: Path) -> None:
    target = tmp_path / "for Frau Yılmaz.html"
    assert CliRunner().invoke(cli, ["saves", "export", "a-fork", str(target)]).exit_code == 0
    _, before, fork, decided, _ = target.read_text(encoding="utf-8").split("<figure>")
    assert "n03 and n08 have both found a block 12" in fork
    twelfth = r'<rect class="(\w+)"[^>]*/><text class="height" y="15">12</text><text y="26">(\w+)'
    assert re.findall(twelfth, before) == []
    assert sorted(state for state, _ in re.findall(twelfth, fork)) == ["chain", "rival"]
    assert re.findall(twelfth, decided) == [("chain", "n03"), ("lost", "n08")]


def test_draws_the_secret_chain_that_a_caption_names(tmp_path: Path) -> None:
    target = tmp_path / "theft.html"
    assert CliRunner().invoke(cli, ["saves", "export", "payment-taken-back", str(target)]).exit_code == 0
    *_, delivered, robbed = target.read_text(encoding="utf-8").split("<figure>")
    honest, secret = delivered.split('class="lane secret"')
    assert "Kenji has delivered" in honest
    assert secret.count('class="broken"') == 12
    assert robbed.count('class="faded"') == 6


def test_keeps_captions_as_text() -> None:
    page = build_handout(record_run(Bookmark(TimeUs(SECOND), "Who \u202e<b>wins</b>?", "ask &\x1b wait")))
    assert "<b>Who &lt;b&gt;wins&lt;/b&gt;?</b>" in page
    assert "ask &amp; wait" in page


@pytest.mark.parametrize("note", ["Pelican", ""])
@pytest.mark.parametrize("suffix", [".html", ".json", ".pdf", ".csv"])
def test_an_export_says_so_if_it_contains_speaker_notes(tmp_path: Path, monkeypatch, suffix: str, note: str) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    Saves(tmp_path / "saves").write("talk", record_run(Bookmark(TimeUs(SECOND), "bookmark 1", note)))
    target = tmp_path / f"shared{suffix}"
    result = CliRunner().invoke(cli, ["saves", "export", "talk", str(target)])
    assert ("speaker note" in result.stderr) == (b"Pelican" in target.read_bytes())


@pytest.mark.parametrize("suffix", [".html", ".json"])
def test_the_advised_export_has_no_speaker_notes_and_the_save_keeps_them(tmp_path: Path, monkeypatch, suffix) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    old_record = Bookmark(TimeUs(2 * SECOND), "Done", "Step 1 of 3")
    Saves(tmp_path / "saves").write("talk", record_run(Bookmark(TimeUs(SECOND), "A fork", "Pelican"), old_record))
    saved = (tmp_path / "saves/talk.json").read_bytes()
    target = tmp_path / f"shared{suffix}"
    export = ["saves", "export", "talk", str(target)]
    advised = re.findall(r"--[a-z-]+", CliRunner().invoke(cli, export).stderr)
    result = CliRunner().invoke(cli, [*export, *advised])
    assert (result.exit_code, result.stderr) == (0, "")
    assert b"Pelican" not in target.read_bytes()
    assert b"A fork" in target.read_bytes()
    assert (tmp_path / "saves/talk.json").read_bytes() == saved
    if suffix == ".json":
        assert b"Step 1 of 3" in target.read_bytes()
        assert CliRunner().invoke(cli, ["replay", str(target)]).exit_code == 0


@pytest.mark.parametrize("change", [{"rules_version": 999}, {"bookmarks": [{"remark": "Pelican"}]}])
def test_a_save_that_cannot_be_read_is_not_exported_without_notes(tmp_path: Path, monkeypatch, change) -> None:
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    Saves(tmp_path / "saves").write("talk", record_run(Bookmark(TimeUs(SECOND), "A fork", "Pelican")) | change)
    target = tmp_path / "shared.json"
    assert CliRunner().invoke(cli, ["saves", "export", "talk", str(target), "--without-notes"]).exit_code == 1
    assert not target.exists()
    assert CliRunner().invoke(cli, ["saves", "export", "talk", str(target)]).exit_code == 0


def test_a_run_without_bookmarks_has_a_scene_at_its_end() -> None:
    assert re.search(r"<time>[0:]+40</time><b>\w", build_handout(record_run()))


def test_a_lesson_has_its_steps_and_keeps_the_answers_for_the_teacher() -> None:
    lesson = find_lesson("forks")
    session = solve(lesson).session
    for_students, for_teacher = build_handout(record(session.simulation, tuple(session.bookmarks))).split(
        'class="teacher"'
    )
    assert for_students.count("<figure>") == len(lesson.step)
    assert lesson.question.ask in for_students
    assert lesson.question.reveal not in for_students
    assert lesson.question.reveal in for_teacher
    assert "What many believe" in for_teacher
