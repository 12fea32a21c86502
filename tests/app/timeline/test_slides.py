"""Stepping through a recording's captions. Time is simulated: each tick stands for a tenth of a second."""

from collections import Counter
from typing import Any

import pytest
from msgspec.structs import replace

from app.base.storage.paths import get_shipped_saves
from app.base.storage.saves import read_save_file
from app.run.bookmarks import Bookmarks
from app.run.saves.starting import build_session, read_shipped_scenario, record_session
from app.run.session import Session
from app.timeline.captions import ON_WAY, build_caption, build_view, number_slide
from app.timeline.locations import Location, put_location, read_location, read_subject
from app.timeline.slides import (
    WAY_S,
    Reader,
    compute_reading_s,
    find_slide,
    go_to_slide,
    hide_notes,
    list_slides,
    step_back,
    step_on,
)
from app.views.contracts.exploits import bookmark_attacks
from app.web.handout import build_handout
from chain.replay import Bookmark
from chain.scenario import build
from chain.simulation.commands import StopNode
from chain.units import HOUR, SECOND
from tests.helpers.quiet_pilot import in_menu
from tests.helpers.verification import iter_verification

TICK_S = 0.1
END_US = 5 * HOUR
MARKS = (
    Bookmark(SECOND, "Soon", "Ask first."),
    Bookmark(2 * SECOND, "bookmark 2"),
    Bookmark(HOUR, "One side"),
    Bookmark(HOUR, "The other side", "Wait for hands."),
    Bookmark(END_US, "The end"),
    Bookmark(END_US + 1, "Beyond the end"),
)


@pytest.fixture
def session() -> Session:
    run = build(read_shipped_scenario("quiet"), 1)
    run.run_until(END_US)
    session = build_session(None, None, record_session(Session(run, bookmarks=Bookmarks(MARKS))))
    session.is_playing = False
    while not session.is_at_rest:
        session.tick(0)
    return session


def read(session: Session) -> tuple[str, str]:
    return number_slide(session), build_caption(session)


def play(session: Session) -> float:
    """Let the clock run until it stops, and return the real time that this has taken."""
    ticks = 0
    while session.is_playing:
        session.tick(TICK_S)
        ticks += 1
    return ticks * TICK_S


def test_each_step_takes_the_same_time_and_stops_at_a_caption(session: Session) -> None:
    seen = []
    ways_s = []
    while step_on(session):
        ways_s.append(play(session))
        session.tick(100)
        seen.append(read(session))
    assert seen == [("1/4", "Soon"), ("2/4", "One side"), ("3/4", "The other side"), ("4/4", "The end")]
    assert ways_s == pytest.approx([WAY_S, WAY_S, 0, WAY_S], abs=2 * TICK_S)
    assert session.replay is not None, "a step beyond the last caption doesn't continue the run"


def test_a_second_step_arrives_at_once_and_skips_nothing(session: Session) -> None:
    step_on(session)
    session.tick(TICK_S)
    assert read(session) == ("1/4", ON_WAY)
    step_on(session)
    assert read(session) == ("1/4", "Soon")
    assert not session.is_playing


def test_going_back_visits_each_caption_and_then_the_start(session: Session) -> None:
    session.go_live()
    assert read(session) == ("4/4", "The end")
    for number in ("3/4", "2/4", "1/4", "0/4", "0/4"):
        step_back(session)
        assert number_slide(session) == number
    assert session.cursor_us == 0


def test_going_back_on_the_way_returns_to_the_caption_that_was_left(session: Session) -> None:
    for _ in range(3):
        step_on(session)
    session.tick(TICK_S)
    step_back(session)
    assert read(session) == ("1/4", "Soon")


def test_going_back_before_the_way_has_begun_stays_at_the_caption(session: Session) -> None:
    go_to_slide(session, list_slides(session)[0])
    step_on(session)
    step_back(session)
    assert read(session) == ("1/4", "Soon")


def test_another_move_gives_up_the_way(session: Session) -> None:
    step_on(session)
    session.seek(0)
    session.play_for(2 * SECOND)
    assert session.cursor_us == 2 * SECOND


def watch(session: Session, reader: Reader) -> Counter[str]:
    """Let a recording play by itself, and return for how many ticks it stood at each caption."""
    ticks = Counter[str]()
    session.is_playing = True
    while session.is_playing:
        session.tick(reader.pace(session, TICK_S))
        if (slide := find_slide(session)) and slide.time_us == session.cursor_us:
            ticks[slide.name] += 1
    return ticks


@pytest.mark.slow
def test_a_recording_that_plays_by_itself_waits_at_each_caption(session: Session) -> None:
    for at_us, text in ((0, "Welcome"), (HOUR + 1, "After a command " * 9), (END_US, "Goodbye")):
        session.bookmark(text, at_us)
    session.speed = 1000
    reader = Reader()
    expected = {slide.name: compute_reading_s(slide) for slide in list_slides(session)}
    for _ in range(2):
        session.seek(0)
        waited = {text: ticks * TICK_S for text, ticks in watch(session, reader).items()}
        assert list(waited) == list(expected)
        assert waited == pytest.approx(expected, abs=3 * TICK_S)
        assert (session.is_over, build_caption(session)) == (True, "Goodbye")
    session.is_playing = True
    session.tick(reader.pace(session, TICK_S))
    assert session.is_live, "space at the end continues the run"


def test_playing_on_from_a_caption_that_was_stepped_to_does_not_wait_there(session: Session) -> None:
    session.speed = 1000
    go_to_slide(session, list_slides(session)[1])
    assert list(watch(session, Reader())) == ["The other side", "The end"]


@pytest.mark.parametrize(("scenario", "times_us"), [("quiet", [1, 1, 2]), ("lesson-quiet", [0, 0, 0])])
def test_a_command_after_a_bookmark_comes_a_microsecond_later_except_in_a_lesson(
    scenario: str, times_us: list[int]
) -> None:
    live = Session(build(replace(read_shipped_scenario("quiet"), name=scenario), 1), is_playing=False)
    live.bookmark("Before")
    live.submit(StopNode(1))
    live.submit(StopNode(2))
    live.bookmark("Between")
    live.submit(StopNode(3))
    assert [entry.time_us for entry in live.simulation.log] == times_us
    assert live.is_live
    list(iter_verification(record_session(live)))


def test_a_branch_at_a_caption_keeps_its_slide(session: Session) -> None:
    go_to_slide(session, list_slides(session)[0])
    branch = session.branch()
    while not branch.is_at_work:
        branch.tick(0)
    branch.submit(StopNode(1))
    step_back(branch)
    assert build_caption(branch) == "Soon"
    assert branch.simulation.world.network.links.is_online(1, branch.cursor_us)


def test_a_bookmark_completes_the_microsecond_that_a_step_has_begun() -> None:
    run = build(read_shipped_scenario("classroom-pos"), 1)
    live = Session(run, is_playing=False)
    while run.world.get_next_us() != run.now_us:
        live.step(1)
    at_us = run.now_us
    assert live.bookmark("Here").time_us == at_us < run.world.get_next_us()


def test_a_caption_about_a_screen_ends_with_the_next_command() -> None:
    live = Session(build(read_shipped_scenario("quiet"), 1), is_playing=False)
    live.bookmarks.add(put_location(Bookmark(0, "All nodes run."), Location("network")))
    assert build_caption(live) == "All nodes run."
    live.submit(StopNode(1))
    assert "n01" in build_caption(live)


def test_an_edited_caption_keeps_its_place_among_those_of_its_moment(session: Session) -> None:
    session.bookmarks.replace(session.bookmarks[2], Bookmark(HOUR, "This side"))
    assert [bookmark.name for bookmark in session.bookmarks[2:4]] == ["This side", "The other side"]


def test_only_the_presenter_reads_the_note_of_the_caption_on_screen(session: Session) -> None:
    asides = []
    while step_on(session):
        play(session)
        asides.append(build_view(session, is_presenting=False, is_taught=False).aside)
        assert not build_view(session, is_presenting=True, is_taught=False).aside
    assert asides[1:3] == ["next, at 01:00:00: The other side", "Wait for hands. · next, at 05:00:00: The end"]


def test_an_audience_gets_no_notes_but_the_records_of_an_old_lesson() -> None:
    record = Bookmark(SECOND, "Done.", "step 1 of 3")
    assert hide_notes([MARKS[0], record]) == [Bookmark(SECOND, "Soon"), record]


@pytest.mark.parametrize(
    "location", ["chain", {"screen": 3}, {"row": -1}, {"subject": "block xy"}, {"subject": "real 0"}]
)
def test_a_location_that_cannot_be_read_names_nothing(location: object) -> None:
    found = read_location(Bookmark(SECOND, "Look.", values={"location": location}))
    assert (found.screen, found.row, read_subject(found)) == (Location().screen, None, None)


async def test_the_list_of_runs_presents_a_save_which_can_be_saved_again(start_still: Any, story: Any) -> None:
    marks = [Bookmark(0, "Welcome", "Ask first.")]
    async with start_still((80, 24), 0, "quiet", ("network",)) as (app, pilot):
        app.saves.write("monday", record_session(Session(story.simulation, bookmarks=Bookmarks(marks))))
        await pilot.press("o", "f5")
        await app.wait_until(lambda: "Welcome" in app.get_text())
        session = app.run_shown
        assert app.is_presenting
        assert not session.is_playing
        assert "Ask first." not in app.get_text()
        while not session.is_at_rest:
            session.tick(0)
        await pilot.press(*in_menu("Bookmark"), *"Hi", "enter", "ctrl+s", "enter")
        assert [entry.name for entry in app.saves.get_own_entries() if entry.name != "last"] == ["monday"]
        assert [bookmark["name"] for bookmark in app.saves.read("monday")["bookmarks"]] == ["Hi"]


def test_the_marks_of_attacks_on_contracts_are_no_stops_in_an_authors_story() -> None:
    session = build_session(None, None, read_save_file(get_shipped_saves() / "a-bug-and-its-fix.json"))
    session.is_playing = False
    while not session.is_at_rest:
        session.tick(0)
    written = list(session.bookmarks)
    session.bookmarks.replace_all([])
    bookmark_attacks(session)
    found = list(session.bookmarks)
    assert list_slides(session) == found != []
    session.bookmarks.add(written[0])
    assert list_slides(session) == written[:1]


def test_a_handout_has_the_notes_on_the_teachers_page(session: Session) -> None:
    page = build_handout(record_session(session), with_notes=True).html
    for_students, _, for_teacher = page.partition("For the teacher")
    assert "Soon" in for_students
    assert "Ask first." not in for_students
    assert "00:00:01: Ask first." in for_teacher
