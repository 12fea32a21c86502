"""Analytics describes the moment in the header: live, rewound and from a save."""

import os
from itertools import count
from random import Random
from typing import Any
from unittest.mock import Mock

import pytest

from app.run.faults.syntax import parse_fault
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.run.snapshots import run_cache
from app.terminal.shell.next_slice import is_slice_due
from app.timeline.analysed_run import AnalysedRun, describe_moment
from app.timeline.locations import Location, put_location
from app.timeline.slides import go_to_slide
from app.views.analytics.readings import Readings
from app.views.analytics.verdict import build_verdict
from chain.consensus.registry import PROTOCOLS
from chain.replay import Bookmark, Replay, record
from chain.scenario import apply_settings, build
from chain.simulation.simulation import Simulation
from chain.units import MINUTE, SECOND, TimeUs, format_time
from tests.helpers.handled_events import watch_events

pytestmark = pytest.mark.crossing

VIEWS = ("analytics",)
SEEDS = range(6 if os.environ.get("CHAINROOM_FULL") else 1)
FAULTS = ("partition half", "partition n00 n01", "stop half", "stop n02")
VARIANTS = {"proof-of-stake": ["consensus.slots_per_epoch=2"], "snowman": ["consensus.window=1s"]}


def start(protocol: str = "proof-of-work", seed: int = 1) -> Simulation:
    settings = [f"consensus.protocol={protocol}", "network.nodes=6", "consensus.interval=2s", "traffic.rate_per_s=0.3"]
    return build(apply_settings(read_shipped_scenario("sandbox"), [*settings, *VARIANTS.get(protocol, ())]), seed)


def open_save(run: Simulation) -> Session:
    replay = Replay(record(run))
    return Session(replay.simulation, replay=replay, is_playing=False)


class Screen:
    """What the screen does with a session, up to the values of the moment."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self._run = AnalysedRun()
        self._readings: Readings | None = None

    def read(self, at_us: int) -> tuple[object, ...]:
        self._session.seek(at_us)
        while self._session.awaited_us is not None:
            self._session.tick(0)
        simulation = self._run.advance(self._session, 60)
        if self._readings is None or self._readings.analysis.simulation is not simulation:
            self._readings = Readings(simulation)
        readings = self._readings
        while readings.at_us != at_us:
            assert readings.read(0) or readings.at_us == at_us
        verdict = build_verdict(readings)
        return readings.now, verdict.tone, [finding.sentence for finding in (verdict.main, *verdict.others)]


@pytest.mark.parametrize("seed", SEEDS)
@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_a_moment_has_the_same_facts_live_rewound_and_from_the_save(protocol: str, seed: int) -> None:
    dice = Random(f"{protocol} {seed}")
    run = start(protocol, seed)
    screen = Screen(Session(run, is_playing=False))
    live = {}
    for _ in range(3):
        run.run_until(run.now_us + dice.randrange(SECOND, 8 * SECOND))
        run.submit(parse_fault(f"{dice.choice(FAULTS)} for {dice.randrange(5, 20)}s"))
        run.run_until(run.now_us + dice.randrange(8 * SECOND, 20 * SECOND))
        live[run.now_us] = screen.read(run.now_us)
    run.run_until(run.now_us + 20 * SECOND)
    first_us, second_us, third_us = live
    for at_us in (second_us, third_us, first_us):
        assert screen.read(at_us) == live[at_us]
    saved = open_save(run)
    while not saved.is_at_rest:
        saved.tick(0)
    screen = Screen(saved)
    assert {at_us: screen.read(at_us) for at_us in live} == live


def test_one_copy_follows_a_replay_that_plays() -> None:
    run = start()
    for second in range(5, 60, 10):
        run.run_until(second * SECOND)
        run.submit(parse_fault("stop n01 for 3s"))
    session = open_save(run)
    session.clock = map((0.001).__mul__, count()).__next__
    session.build_branch = Mock(wraps=session.build_branch)
    session.is_playing = True
    analysed = AnalysedRun()
    while session.is_playing:
        session.tick(0.1)
        simulation = analysed.advance(session, 60)
        assert session.cursor_us - simulation.now_us in (0, 1)
        assert run.history.short_digests.startswith(simulation.history.short_digests)
    assert session.build_branch.call_count == 1


def test_a_far_jump_ahead_begins_at_a_checkpoint() -> None:
    session = Session(build(read_shipped_scenario("quiet"), 1), is_playing=False)
    for minute in (10, 11):
        session.simulation.run_until(minute * MINUTE)
        session.checkpoints.keep(session.simulation, minute)
    analysed = AnalysedRun()
    early = analysed.advance(session, 60)
    session.seek(10 * MINUTE + SECOND)
    assert analysed.advance(session, 60) is not early


def test_a_far_jump_ahead_begins_at_a_cached_state(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(run_cache, "MIN_WORK", 10)
    session = Session(start(), is_playing=False)
    session.simulation.run_until(6 * MINUTE)
    run_cache.cache_run(session.simulation)
    session.simulation.run_until(7 * MINUTE)
    analysed = AnalysedRun()
    analysed.advance(session, 60)
    events = watch_events(monkeypatch)
    session.seek(6 * MINUTE + 10 * SECOND)
    assert analysed.advance(session, 60).now_us == session.cursor_us
    assert events[0].time_us > 6 * MINUTE


def test_a_far_jump_without_a_checkpoint_builds_only_one_copy() -> None:
    session = Session(start(), is_playing=False)
    session.simulation.run_until(7 * MINUTE)
    analysed = AnalysedRun()
    early = analysed.advance(session, 60)
    session.build_branch = Mock(wraps=session.build_branch)
    session.seek(6 * MINUTE)
    while (late := analysed.advance(session, 0)) is None:
        pass
    assert late is early
    assert session.build_branch.call_count == 1


@pytest.mark.parametrize(("analysed_s", "shown_s"), [(None, 10), (10, 10), (20, 20)])
def test_a_caption_of_an_earlier_release_keeps_its_moment_and_names_it(analysed_s: int | None, shown_s: int) -> None:
    session = Session(start())
    session.simulation.run_until("30s")
    location = Location("analytics", analysed_us=analysed_s and analysed_s * SECOND)
    slide = put_location(Bookmark(TimeUs(10 * SECOND), "Look"), location)
    session.bookmarks.add(slide)
    go_to_slide(session, slide)
    shown_us = AnalysedRun().advance(session, 60).now_us
    assert shown_us == shown_s * SECOND
    assert ("00:00:20" in describe_moment(session, shown_us)) == (shown_s == 20)


async def settle(app: Any) -> str:
    app.show()
    await app.wait_until(lambda: not is_slice_due(app))
    await app.wait_until(lambda: "This screen shows" not in app.get_text())
    return app.get_text()


async def test_both_screens_go_back_and_name_their_moment_until_then(start_still: Any, monkeypatch: Any) -> None:
    async with start_still((80, 24), seconds=30) as (app, pilot):
        session = app.run_shown
        app.submit(parse_fault("stop all for 150s"))
        app.play(240)
        session.is_playing = False
        await pilot.press("7")
        assert "The chain has halted" not in await settle(app)
        view = app.get_view()
        view.select("height")
        for keys, at_s in ((("w",), 150), (("escape",), 170)):
            await pilot.press(*keys)
            await settle(app)
            with monkeypatch.context() as patch:
                patch.setattr(Simulation, "run_until", lambda *_: False)
                shown = format_time(session.cursor_us)
                session.seek(at_s * SECOND)
                app.show()
                await app.wait_until(lambda shown=shown: f"This screen shows {shown}" in app.get_text())
            await settle(app)
        await app.wait_until(lambda: "The chain has halted" in app.get_text())
        assert view.get_curve().label == "height"
        session.seek(0)
        await settle(app)
        await app.wait_until(lambda: "There are no blocks yet" in app.get_text())
