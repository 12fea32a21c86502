"""Deleting a save leaves no copy of its run on the disk, and costs no other run anything."""

import pytest
from click.testing import CliRunner

from app.base.storage.paths import get_cache, get_home, get_saves
from app.base.storage.saves import Saves
from app.cli.root import cli
from app.run.saves.journal import Journal
from app.run.saves.last_run import build_document, keep_run
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from app.run.snapshots import run_cache
from app.run.snapshots.run_cache import cache_run
from chain.replay import record
from chain.scenario import build
from chain.simulation.commands import MineBlock, TakeNode

STUDENT = "Ana Ruiz"


@pytest.fixture
def saves(monkeypatch):
    monkeypatch.setattr(run_cache, "MIN_WORK", 1)
    return Saves(get_saves())


def build_class(student=STUDENT):
    run = build(read_shipped_scenario("classroom"), 7)
    run.submit(TakeNode(node=3, name=student, address=bytes(20)))
    run.run_until("20s")
    return run


def delete(name):
    result = CliRunner().invoke(cli, ["saves", "delete", name, "--yes"])
    assert result.exit_code == 0, result.output
    return result.output


def find_traces():
    """Return the files that have the student's name in their content or their name."""
    files = [path for path in get_home().rglob("*") if path.is_file()]
    return [path.name for path in files if STUDENT.encode() in path.name.encode() + path.read_bytes()]


def write_journal(saves, run):
    journal = Journal(saves.directory)
    journal.write(journal.build_line(Session(run)))
    return journal


def test_snapshots_of_earlier_moments_and_other_installations_are_deleted(saves):
    run = build_class()
    cache_run(run)
    run.run_until("40s")
    cache_run(run)
    (get_cache() / "runs/0123-1-1-4567.run").write_text(STUDENT)
    (get_cache() / "runs/.0123-1-1-4567.run.89ab.tmp").write_text(STUDENT)
    saves.write(f"forks {STUDENT}", record(run))
    assert len(find_traces()) >= 5
    delete(f"forks {STUDENT}")
    assert find_traces() == []


def test_another_run_of_the_same_scenario_and_seed_keeps_its_snapshot_and_backup(saves):
    other = build_class("Ben")
    saves.write("7a", record(other))
    other.run_until("40s")
    saves.write("7a", record(other), overwrite=True)
    cache_run(other)
    kept = [*(get_cache() / "runs").iterdir(), saves.directory / "7a.json.bak"]
    saves.write("7b", record(build_class()))
    cache_run(build_class())
    delete("7b")
    assert find_traces() == []
    assert [path.exists() for path in kept] == [True, True]


def test_a_damaged_save_takes_its_snapshot_with_it(saves):
    cache_run(build_class())
    saves.write("7b", record(build_class())).write_text("{")
    delete("7b")
    assert find_traces() == []


def test_a_replaced_run_is_also_deleted_from_the_backup_of_the_last_one(saves):
    keep_run(saves, record(build_class()))
    keep_run(saves, record(build_class("Ben")))
    assert "last.json.bak" in find_traces()
    delete("before")
    assert find_traces() == []
    assert saves.is_own("last")


def test_a_damaged_save_keeps_the_backup_that_it_is_read_from(saves):
    document = record(build_class())
    saves.write("7b", document)
    saves.write("copy", document)
    saves.write("copy", record(build_class("Ben")), overwrite=True).write_text("{")
    delete("7b")
    assert saves.read("copy")["digest"] == document["digest"]


@pytest.mark.parametrize("is_damaged", [False, True])
def test_an_abandoned_journal_of_the_run_is_deleted(saves, is_damaged):
    run = build_class()
    write_journal(saves, run).close(is_saved=False)
    if is_damaged:
        [path] = saves.directory.glob("*.journal")
        path.write_bytes(path.read_bytes() + b"damage\n")
        path.with_suffix(".journal.damaged").touch()
    saves.write("7b", record(run))
    delete("7b")
    assert list(saves.directory.iterdir()) == []


def test_a_journal_stays_if_it_is_being_written_or_has_more_than_the_save(saves):
    run = build_class()
    saves.write("7b", record(run))
    live = write_journal(saves, run)
    run.submit(MineBlock(1))
    write_journal(saves, run).close(is_saved=False)
    delete("7b")
    assert len(list(saves.directory.glob("*.journal"))) == 2
    live.close()


@pytest.mark.parametrize("more", ["caption", "time"])
def test_a_journal_and_a_backup_stay_if_the_save_lacks_their_caption_or_ends_earlier(saves, more):
    session = Session(build_class())
    saves.write("7b", record(session.simulation))
    if more == "caption":
        session.bookmark("an evening of work")
    else:
        session.simulation.run_until(session.now_us + 1)
    journal = Journal(saves.directory)
    journal.write(journal.build_line(session))
    journal.close(is_saved=False)
    saves.write("other", build_document(session))
    saves.write("other", record(build_class("Ben")), overwrite=True)
    delete("7b")
    assert {".journal", ".bak"} <= {path.suffix for path in saves.directory.iterdir()}


def test_says_so_if_a_copy_cannot_be_deleted(saves):
    saves.write("7b", record(build_class()))
    (get_cache() / "runs/folder").mkdir(parents=True)
    assert "a copy of its run may remain" in delete("7b")
    assert not saves.is_own("7b")
