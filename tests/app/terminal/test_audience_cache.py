"""A second screen begins at the latest cached state of the presenter's run, and never at one of another future."""

from contextlib import asynccontextmanager

import pytest

from app.base.storage.paths import get_saves
from app.run.saves.journal import Journal
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.run.snapshots import run_cache
from app.run.snapshots.run_cache import cache_run
from app.terminal.audience import Audience
from app.timeline.slides import go_to_slide
from chain.replay import Bookmark
from chain.scenario import build
from chain.simulation.commands import MineBlock, StopNode
from chain.units import SECOND, TimeUs
from tests.helpers.handled_events import watch_events
from tests.helpers.quiet_pilot import get_text, wait_until

FORK_US = 40 * SECOND


@pytest.fixture
def events(still_app, monkeypatch):
    """The events that any run has handled."""
    monkeypatch.setattr(run_cache, "MIN_WORK", 10)
    return watch_events(monkeypatch)


def build_run(*commands, until="80s"):
    """Return one of several futures that begin alike."""
    run = build(read_shipped_scenario("classroom"), 7)
    run.run_until("20s")
    run.submit(MineBlock(3))
    run.run_until(TimeUs(FORK_US))
    for command in commands:
        run.submit(command)
    run.run_until(until)
    return run


@asynccontextmanager
async def watch(run, events):
    """Yield a watcher that has reached the digest of a paused presenter, and a function that makes her write."""
    presenter = Session(run, is_playing=False, cursor_us=run.now_us)
    journal = Journal(get_saves())

    def write():
        journal.write(journal.build_line(presenter, "network"))

    write()
    events.clear()
    app = Audience(get_saves())
    async with app.run_test(size=(120, 36)) as pilot:
        await wait_for_digest(app, run)
        yield app, pilot, presenter, write
    journal.close()


async def wait_for_digest(app, run):
    digest = run.compute_digest()
    await wait_until(lambda: not app.life_cycle.is_starting and app.session.simulation.compute_digest() == digest)


async def test_computes_nothing_of_a_cached_run_and_follows_it_further(events):
    run = build_run()
    cache_run(run)
    async with watch(run, events) as (app, _, presenter, write):
        assert not events
        presenter.submit(StopNode(2))
        run.run_until("100s")
        presenter.go_live()
        write()
        await wait_for_digest(app, run)


async def test_computes_only_what_follows_the_cached_state(events):
    cache_run(build_run(until="40s"))
    run = build_run(StopNode(2))
    expected = [event for event in events if event.time_us > FORK_US]
    async with watch(run, events):
        assert expected
        assert events == expected


@pytest.mark.parametrize(
    ("cached", "shown"),
    [([StopNode(2)], [StopNode(5)]), ([StopNode(2)], []), ([], [StopNode(5)])],
    ids=["another command", "one more command", "a missed command"],
)
async def test_ignores_another_future_with_the_same_beginning(events, cached, shown):
    cache_run(build_run(*cached, until="60s"))
    async with watch(build_run(*shown), events):
        assert events[0].time_us < FORK_US


async def test_ignores_a_state_that_the_presenter_has_yet_to_reach(events):
    cache_run(build_run(until="81s"))
    async with watch(build_run(), events):
        assert events[0].time_us < FORK_US


def differs_only_in_events(run, other):
    is_alike = run.now_us == other.now_us and run.history.short_digests == other.history.short_digests
    return is_alike and run.world.kernel.steps != other.world.kernel.steps


async def test_ignores_a_state_that_is_one_event_ahead_in_the_same_microsecond(events):
    ahead = build(read_shipped_scenario("classroom-pos"), 7)
    ahead.run_until("80s")
    run = ahead.copy()
    while not differs_only_in_events(run, ahead):
        run = ahead.copy()
        ahead.run_until("1h", max_events=1)
    cache_run(ahead)
    async with watch(run, events):
        assert events


async def test_shows_the_past_of_a_cached_run_as_it_does_without_the_cache(events):
    run = build_run()
    caption = Bookmark(TimeUs(10 * SECOND), "Before the block")

    async def read_past():
        async with watch(run, events) as (app, pilot, presenter, write):
            presenter.bookmarks.add(caption)
            go_to_slide(presenter, caption)
            write()
            await wait_until(lambda: caption.name in get_text(app))
            assert app.session.cursor_us == caption.time_us
            presenter.bookmarks.remove(caption)
            presenter.seek(20 * SECOND + 1)
            write()
            await wait_until(lambda: app.session.cursor_us == presenter.cursor_us)
            app.show()
            await pilot.pause()
            return get_text(app), len(events)

    computed, computed_count = await read_past()
    cache_run(run)
    assert await read_past() == (computed, 0)
    assert computed_count
    assert "You had n03 mine a block." in computed
