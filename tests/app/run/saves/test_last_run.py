"""The last run is saved, and continued to the same digest, or the program says why it can't be."""

import re
from pathlib import Path

import pytest

from app.base.storage.database import LIMIT_BYTES
from app.base.storage.errors import DamagedFile
from app.base.storage.paths import get_shipped_scenarios
from app.base.storage.save_names import BEFORE, LAST
from app.base.storage.saves import Saves
from app.run.saves import last_run
from app.run.saves.last_run import build_document, continue_run, keep_run, open_session
from app.run.saves.starting import read_shipped_scenario
from app.run.session import Session
from chain.errors import InvalidReplay
from chain.replay import Replay
from chain.scenario import build, load_scenario
from chain.simulation.commands import MineBlock, RequestCoins, TurnByzantine
from chain.units import COIN, MINUTE, Address, TimeUs


def ignore(percent: int) -> None:
    """Ignore the progress."""


@pytest.fixture
def saves(tmp_path: Path) -> Saves:
    return Saves(tmp_path / "saves")


@pytest.fixture
def session() -> Session:
    name = "classroom"
    session = Session(build(load_scenario((get_shipped_scenarios() / f"{name}.toml").read_text(), name), 5))
    session.simulation.run_until(TimeUs(2 * MINUTE))
    session.go_live()
    session.submit(RequestCoins(3, Address(bytes(20)), COIN))
    session.simulation.run_until(TimeUs(3 * MINUTE + 7))
    session.go_live()
    session.bookmark("here")
    return session


def test_a_run_resumes_where_it_was_left(saves: Saves, session: Session) -> None:
    document = build_document(session)
    assert document is not None
    assert keep_run(saves, document) == ""
    seen: list[int] = []
    again = continue_run(saves, seen.append)
    assert again is not None
    assert again.simulation.compute_digest() == session.simulation.compute_digest()
    assert (again.cursor_us, again.is_live, again.replay) == (session.now_us, True, None)
    assert again.bookmarks == session.bookmarks
    assert seen == sorted(seen)
    assert len(seen) > 15, "the progress is shown even if there are few events"
    for run in (session, again):
        run.submit(MineBlock(1))
        run.simulation.run_until(TimeUs(4 * MINUTE))
    assert again.simulation.compute_digest() == session.simulation.compute_digest()


@pytest.mark.parametrize("is_playing", [True, False])
def test_a_paused_run_resumes_paused(saves: Saves, session: Session, is_playing: bool) -> None:
    session.is_playing = is_playing
    assert keep_run(saves, build_document(session)) == ""
    again = continue_run(saves, ignore)
    assert again is not None
    assert again.is_playing is is_playing
    assert open_session(saves, None, None, ignore).is_playing, "a server's clock runs"


def test_saving_again_replaces_the_last_run(saves: Saves, session: Session) -> None:
    for until_us in (4 * MINUTE, 5 * MINUTE):
        session.simulation.run_until(TimeUs(until_us))
        document = build_document(session)
        assert document is not None
        keep_run(saves, document)
    assert [entry.name for entry in saves.get_entries()] == [LAST]
    again = continue_run(saves, ignore)
    assert again is not None
    assert again.now_us == 5 * MINUTE


def test_a_users_run_is_not_overwritten_by_another_run(saves: Saves, session: Session) -> None:
    for command in (RequestCoins(3, Address(bytes(20)), COIN), TurnByzantine(2, "selfish")):
        session.submit(command)
    document = build_document(session)
    other = build_document(Session(build(session.simulation.scenario, 6)))
    assert document is not None
    assert other is not None
    for kept in (document, other):
        assert keep_run(saves, kept) == ""
    assert re.fullmatch(r"classroom \d+ [A-Z][a-z]{2}, 1 attack, 1 bookmark", saves.get_entry(BEFORE).name)
    assert saves.read(BEFORE)["digest"] == document["digest"]
    assert saves.read(LAST)["digest"] == other["digest"]
    assert keep_run(saves, document) == ""  # the other one has no user commands
    assert saves.read(BEFORE)["digest"] == document["digest"]


def test_every_run_with_user_actions_is_saved_under_a_name(saves: Saves) -> None:
    """This holds without events, too. A run that ended earlier does not replace the last one."""
    documents = []
    for seed in range(4):
        session = Session(build(read_shipped_scenario("quiet"), 1))
        session.simulation.run_until(TimeUs(seed * MINUTE))
        session.bookmark(f"run {seed}", TimeUs(seed))
        documents.append(build_document(session))
        assert keep_run(saves, documents[-1], float("inf") if seed < 3 else 1e9) == ""
    assert [saves.read(name)["digest"] for name in (LAST, BEFORE)] == [document["digest"] for document in documents[2:]]
    names = {entry.name for entry in saves.get_entries()} - {LAST}
    assert {saves.read(name)["bookmarks"][0]["name"] for name in names} == {"run 0", "run 1", "run 3"}
    assert all(re.fullmatch(r"quiet \d+ [A-Z][a-z]{2}( \d\d\.\d\d( \d+)?)?, 1 bookmark", name) for name in names)


def test_the_last_run_of_a_newer_release_stays_in_the_list(saves: Saves, session: Session) -> None:
    newer = build_document(session) | {"rules_version": 99}
    for _ in range(2):
        saves.write(LAST, newer, overwrite=True)
        assert keep_run(saves, build_document(session)) == ""
    versions = {entry.name: entry.summary["rules_version"] for entry in saves.get_own_entries()}
    assert versions == {LAST: session.simulation.rules_version} | dict.fromkeys(
        ("last of another release", "last of another release 2"), 99
    )


@pytest.mark.parametrize("size_bytes", [1, LIMIT_BYTES + 1])
def test_an_unreadable_last_run_does_not_block_saving_the_next_one(
    saves: Saves, session: Session, size_bytes: int
) -> None:
    saves.directory.mkdir()
    with (saves.directory / f"{LAST}.json").open("wb") as file:
        file.truncate(size_bytes)
    assert keep_run(saves, build_document(session)) == ""
    assert saves.read(LAST)["digest"] == session.simulation.compute_digest()


def test_without_a_last_run_there_is_nothing_to_continue(saves: Saves) -> None:
    assert continue_run(saves, ignore) is None


def test_a_watched_replay_is_not_saved(session: Session) -> None:
    document = build_document(session)
    replay = Replay(document)
    assert build_document(Session(replay.simulation, replay=replay)) is None


def test_reports_a_damaged_file(saves: Saves, session: Session) -> None:
    saves.directory.mkdir()
    (saves.directory / f"{LAST}.json").write_text("{")
    with pytest.raises(DamagedFile):
        continue_run(saves, ignore)


@pytest.mark.parametrize(
    ("change", "message"),
    [({"rules_version": 0}, "under rules"), ({"digest": "00" * 32}, "final digest"), ({"format": "other"}, "format")],
)
def test_reports_a_run_that_cannot_be_resumed(saves: Saves, session: Session, change: dict, message: str) -> None:
    document = build_document(session)
    assert document is not None
    keep_run(saves, document | change)
    with pytest.raises(InvalidReplay, match=message):
        continue_run(saves, ignore)


def test_does_not_resume_a_run_that_would_take_too_long(
    saves: Saves, session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    document = build_document(session)
    assert document is not None
    keep_run(saves, document)
    monkeypatch.setattr(last_run, "MAX_EVENTS", 10)
    with pytest.raises(InvalidReplay, match="it is too long"):
        continue_run(saves, ignore)


def test_reports_an_unwritable_directory(tmp_path: Path, session: Session) -> None:
    (tmp_path / "saves").write_text("a file stands in the way")
    document = build_document(session)
    assert document is not None
    assert "not saved" in keep_run(Saves(tmp_path / "saves"), document)
