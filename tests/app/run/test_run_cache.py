"""A run that has been computed once opens from the cache, and nothing in the cache can change a result."""

import errno
import json
import os
import shutil
from types import SimpleNamespace

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from app.run import cache_seal, run_cache
from app.run.index import get_index
from app.run.last_run import continue_document
from app.run.run_cache import cache_run, take_snapshot
from app.run.starting import build_session, read_shipped_scenario
from app.storage.paths import get_cache, get_home
from chain.errors import ReplayDiverged
from chain.replay import record
from chain.scenario import build
from chain.simulation.commands import MineBlock
from chain.simulation.world import World


@pytest.fixture(autouse=True)
def cache_short_runs(monkeypatch):
    monkeypatch.setattr(run_cache, "MIN_WORK", 10)


@pytest.fixture
def events(monkeypatch):
    """The events that any run has handled."""
    handled = []
    handle = World.handle

    def count(world, event):
        handled.append(event)
        handle(world, event)

    monkeypatch.setattr(World, "handle", count)
    return handled


def build_run(seed=7, rules_version=5):
    run = build(read_shipped_scenario("classroom"), seed, rules_version=rules_version)
    run.run_until("20s")
    run.submit(MineBlock(3))
    run.run_until("40s")
    return run


def reopen(document, events):
    events.clear()
    session = continue_document(json.loads(json.dumps(document)), lambda _: None, 10**6)
    assert session.simulation.compute_digest() == document["digest"]
    return session


def list_cache():
    return sorted((get_cache() / "runs").iterdir())


@pytest.mark.parametrize("rules_version", [4, 5])
def test_a_cached_run_opens_without_an_event_and_goes_on_as_before(events, rules_version):
    run = build_run(rules_version=rules_version)
    cache_run(run)
    restored = reopen(record(run), events).simulation
    assert not events
    assert get_index(restored.world).heights[1][0] is restored.world.tree.records[1]
    for each in (run, restored):
        each.run_until("70s")
    assert restored.compute_digest() == run.compute_digest()


def test_only_what_happened_after_the_snapshot_is_computed(events):
    run = build_run()
    cache_run(run)
    events.clear()
    run.submit(MineBlock(1))
    run.run_until("60s")
    later = len(events)
    reopen(record(run), events)
    assert len(events) == later


def test_a_recording_can_be_watched_and_branched_at_any_time(events):
    run = build_run()
    cache_run(run)
    events.clear()
    session = build_session(None, None, record(run))
    session.is_playing = False
    session.tick(0.1)
    assert session.replay.is_finished
    assert (session.cursor_us, events) == (0, [])
    session.seek(30_000_000)
    branch = session.branch()
    while branch.catch_up_us is not None:
        branch.tick(0)
    assert (branch.now_us, branch.simulation.log) == (30_000_000, run.log)


@pytest.mark.parametrize("has_command", [False, True])
def test_a_snapshot_from_after_the_save_or_its_next_command_is_not_used(events, has_command):
    run = build_run()
    quiet = run.copy()
    quiet.run_until(run.now_us + 1)  # no event, so the history is the same
    cache_run(quiet)
    if has_command:
        run.submit(MineBlock(1))
        run.run_until("50s")
    reopen(record(run), events)
    assert events


def test_a_forged_save_is_refused_although_the_true_one_is_cached(events):
    run = build_run()
    cache_run(run)
    other_command = record(run)
    other_command["commands"][0]["command"]["node"] = 4
    for forged in (other_command, record(run) | {"digest": "0" * 64}, record(run) | {"seed": 8}):
        with pytest.raises(ReplayDiverged):
            reopen(forged, events)


@pytest.mark.parametrize("damage", [lambda data: b"", lambda data: data[:-1], lambda data: data[:-9] + bytes(9)])
def test_a_damaged_snapshot_is_ignored(events, damage):
    run = build_run()
    cache_run(run)
    [path] = list_cache()
    path.write_bytes(damage(path.read_bytes()))
    reopen(record(run), events)
    assert events


def get_key_file():
    return get_home() / cache_seal.KEY_FILE


CHANGES = {
    "another installation": lambda patch: patch.setattr(cache_seal, "_identify_installation", lambda: b"another"),
    "another key": lambda _: get_key_file().write_bytes(bytes(32)),
    "no key": lambda _: get_key_file().unlink(),
    "a key that others can read": lambda _: get_key_file().chmod(0o640),
    "another user's key": lambda patch: patch.setattr(os, "getuid", lambda: get_key_file().stat().st_uid + 1),
}


@pytest.mark.parametrize("change", CHANGES if hasattr(os, "getuid") else [*CHANGES][:3])
def test_a_snapshot_without_the_users_own_seal_is_never_unpickled(events, monkeypatch, change):
    run = build_run()
    cache_run(run)
    unpickled = []
    monkeypatch.setattr(run_cache, "read_snapshot", lambda *given: unpickled.append(given))
    CHANGES[change](monkeypatch)
    reopen(record(run), events)
    assert not unpickled


@pytest.mark.parametrize("content", [b"", bytes(31), bytes(33)], ids=len)
def test_a_damaged_key_is_replaced(events, content):
    run = build_run()
    cache_run(run)
    first = get_key_file().read_bytes()
    get_key_file().write_bytes(content)
    cache_run(run)
    assert get_key_file().read_bytes() not in (first, content)
    reopen(record(run), events)
    assert not events


def test_a_run_with_someones_own_code_gets_no_snapshot():
    run = build_run()
    assert take_snapshot(run) is not None
    run.world.actors = (*run.world.actors, SimpleNamespace())
    assert take_snapshot(run) is None


def test_the_least_recently_used_snapshot_makes_room(events, monkeypatch):
    runs = [build_run(seed) for seed in (1, 2, 3)]
    for run in runs[:2]:
        cache_run(run)
    for path in list_cache():
        os.utime(path, (0, 0))
    limit = sum(path.stat().st_size for path in list_cache()) * 5 // 4
    monkeypatch.setattr(run_cache, "MAX_TOTAL_BYTES", limit)
    reopen(record(runs[0]), events)
    cache_run(runs[2])
    assert sum(path.stat().st_size for path in list_cache()) <= limit
    was_computed = [bool(reopen(record(run), events) and events) for run in runs]
    assert was_computed == [False, True, False]


def test_a_cache_that_cannot_be_written_costs_nothing(events):
    get_cache().parent.mkdir(parents=True, exist_ok=True)
    get_cache().write_text("a file")
    run = build_run()
    cache_run(run)
    reopen(record(run), events)


def test_the_cache_gives_way_on_a_disk_that_is_nearly_full(monkeypatch):
    cache_run(build_run(1))
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=100_000))
    cache_run(build_run(2))
    assert not list_cache()


def test_the_cache_is_emptied_when_the_quota_is_used_up(monkeypatch):
    def refuse(*_):
        raise OSError(errno.EDQUOT, "Disk quota exceeded")

    cache_run(build_run(1))
    with monkeypatch.context() as patch:
        patch.setattr(os, "fsync", refuse)
        cache_run(build_run(2))
    assert not list(get_cache().rglob("*.run"))


def test_a_program_that_was_upgraded_while_running_leaves_no_snapshot(monkeypatch):
    monkeypatch.setattr(cache_seal, "_STARTED_NS", 0)  # before the files were written
    monkeypatch.setattr(cache_seal, "_identify_installation", cache_seal._identify_installation.__wrapped__)
    cache_run(build_run())
    assert not list(get_cache().rglob("*.run"))


def test_commands_use_the_cache_except_for_verification(events):
    def count_events(*arguments):
        events.clear()
        result = CliRunner().invoke(cli, arguments)
        assert result.exit_code == 0, result.output
        return len(events)

    computed = count_events("run", "classroom", "--until", "1m", "--save", "mine")
    assert count_events("analyse", "mine", "--json") == 0
    assert count_events("replay", "mine", "--verify") == computed > 0


async def test_the_program_returns_to_its_last_run_without_computing_it(start_still, still_app, events):
    async with start_still(seconds=40, views=("network",)) as (app, pilot):
        digest = app.session.simulation.compute_digest()
        await pilot.press("ctrl+q")
        await app.wait_until(lambda: app.return_code is not None)
    events.clear()
    app = still_app()
    app.views = ("network",)
    async with app.run_test():
        await app.wait_for_run()
        assert app.session.simulation.compute_digest() == digest
    assert not events
