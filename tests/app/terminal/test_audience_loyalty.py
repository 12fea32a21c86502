"""``chainroom watch`` stays with its program for as long as that lives."""

import sys

import pytest
from click import Context

from app.base.storage.errors import MissingFile
from app.base.storage.paths import get_saves
from app.cli.play import watch as watch_command
from app.run.saves.journal import Journal
from app.run.saves.spectators import Interval
from app.run.saves.starting import Source, build_session
from chain.units import SECOND
from tests.helpers.projector import watch
from tests.helpers.quiet_pilot import wait_until
from tests.helpers.wallet_player import play


@pytest.fixture(autouse=True)
def home(tmp_path, monkeypatch):
    monkeypatch.setenv("CHAINROOM_HOME", str(tmp_path))
    monkeypatch.setattr("app.terminal.application.NOTE_EVERY_S", 0.1)
    monkeypatch.setattr("app.run.saves.spectators.PATIENCE_S", 0)


def open_window(scenario):
    journal = Journal(get_saves())
    journal.write(journal.build_line(build_session(scenario, 1, None), "network"))
    return journal


async def test_it_waits_for_its_programs_next_run_while_another_window_is_open(tmp_path):
    async with play(tmp_path, (80, 24), ("network",)) as presenter, watch(presenter) as projector:
        other = open_window("classroom-pos")
        presenter.app.autosave.write_changes = write_nothing
        presenter.app.open_run(Source("scenario", "quiet"))
        await wait_until(lambda: presenter.session.simulation.scenario.name == "quiet")
        await wait_until(lambda: projector.app._interval or projector.session.simulation.scenario.name != "sandbox")
        del presenter.app.autosave.write_changes
        await projector.until(lambda: projector.session.simulation.scenario.name != "sandbox")
        assert projector.session.simulation.scenario.name == "quiet"
        other.close(is_saved=False)
    assert not list(get_saves().glob(".*.presenter.lock"))


async def write_nothing(_session):
    """Keep a program between two journals."""


def test_after_its_programs_end_it_prefers_a_restarted_one():
    first = open_window("quiet")
    [ended] = get_saves().glob("*.journal")
    other = open_window("quiet")
    first.close(is_saved=False)
    interval = Interval(ended)
    assert interval.find_journal().name.startswith(other.writer)
    restarted = open_window("quiet")
    other.write(other.build_line(build_session("classroom", 1, None)))
    assert interval.find_journal().name.startswith(restarted.writer)
    for journal in (other, restarted):
        journal.close(is_saved=False)


def test_before_any_program_it_says_what_to_do(monkeypatch):
    for stream in (sys.stdin, sys.stdout):
        monkeypatch.setattr(stream, "isatty", lambda: True)
    with Context(watch_command), pytest.raises(MissingFile, match="in another terminal first"):
        watch_command.callback()


async def test_it_does_not_play_past_a_paused_presenter(tmp_path):
    async with play(tmp_path, (80, 24), ("network",)) as presenter, watch(presenter) as projector:
        presenter.session.is_playing = False
        await presenter.advance(3)
        await projector.until(lambda: projector.session.now_us == presenter.session.now_us)
        await projector.until(lambda: projector.app._standstill is None)
        projector.session.play_for(5 * SECOND)
        assert projector.session.now_us == presenter.session.now_us


async def test_it_says_paused_once_its_program_has_fallen_silent(tmp_path, monkeypatch):
    monkeypatch.setattr("app.terminal.audience.SILENT_S", 0.3, raising=False)
    async with play(tmp_path, (80, 24), ("network",)) as presenter, watch(presenter) as projector:
        presenter.session.is_playing = True
        await presenter.advance(1)
        await projector.see("live")
        monkeypatch.setattr(projector.app, "_read_lines", list)  # as after kill -9
        await projector.see("paused")
