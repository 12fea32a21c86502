"""Which run a link continues (app/tab/last_run.py), which needs no browser."""

from pathlib import Path

import pytest

from app.base.storage.save_names import LAST
from app.base.storage.saves import Saves
from app.run.saves.last_run import build_document, keep_run
from app.run.saves.starting import build_session
from app.run.tag import read_tag
from app.tab.last_run import choose_last_run
from chain.simulation.commands import StopNode

PAY = "scenario=classroom&view=pay"


@pytest.fixture
def saves(tmp_path: Path) -> Saves:
    return Saves(tmp_path / "saves")


def leave_run(saves: Saves, *, is_visit: bool = False) -> str:
    """Save a run with some work as the last one, and return its id."""
    session = build_session("quiet", None, None)
    session.tag.is_visit = is_visit
    session.submit(StopNode(1))
    assert not keep_run(saves, build_document(session))
    return session.tag.id


def find_continued(saves: Saves, target: str, run_id: str = "") -> str | None:
    is_continued = choose_last_run(saves, target, run_id, is_resumed=bool(run_id))
    return read_tag(saves.read(LAST)).id if is_continued else None


def test_pay_someone_begins_a_network_only_for_a_visitor_without_one(saves: Saves) -> None:
    assert find_continued(saves, PAY) is None
    leave_run(saves, is_visit=True)
    assert find_continued(saves, PAY) is None
    own = leave_run(saves)
    assert find_continued(saves, PAY) == own
    visit = leave_run(saves, is_visit=True)
    assert find_continued(saves, PAY, visit) == own


@pytest.mark.parametrize(("scenario", "is_continued"), [("sandbox", True), ("quiet", False)])
def test_a_network_that_was_only_watched_needs_people_who_pay(saves: Saves, scenario: str, is_continued: bool) -> None:
    keep_run(saves, build_document(build_session(scenario, None, None)))
    assert bool(find_continued(saves, PAY)) == is_continued


@pytest.mark.parametrize(
    "target", ["scenario=classroom", "scenario=quiet&view=pay", "play=a-fork&view=pay", "moment:a"]
)
def test_any_other_link_opens_what_it_names(saves: Saves, target: str) -> None:
    leave_run(saves)
    assert find_continued(saves, target) is None
    assert find_continued(saves, target, "a replay, which is never saved") is None


def test_going_back_continues_the_run_that_was_shown_there(saves: Saves) -> None:
    own = leave_run(saves)
    visit = leave_run(saves, is_visit=True)
    assert find_continued(saves, "moment:a", visit) == visit
    assert find_continued(saves, "scenario=quiet", own) == own
    assert find_continued(saves, "moment:a", visit) is None
