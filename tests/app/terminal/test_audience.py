"""The second screen follows a run that another program writes, without changing anything."""

import msgspec

from app.run.caption_labels import label_caption
from app.run.new_run import set_protocol
from app.run.saves.journal import Journal
from app.run.saves.starting import build_session, read_shipped_scenario
from app.run.session import Session
from app.terminal.application import ChainroomApp
from app.terminal.audience import Audience
from app.terminal.timeline.locations import find_location
from app.timeline.locations import Location, put_location
from app.timeline.slides import go_to_slide
from chain.replay import Bookmark, record
from chain.scenario import apply_settings, build
from chain.simulation.commands import MineBlock, StopNode
from chain.units import SECOND, TimeUs
from tests.helpers.quiet_pilot import get_text, wait_until


async def test_follows_a_run_that_another_process_writes(still_app: type[ChainroomApp], tmp_path) -> None:
    scenario = apply_settings(read_shipped_scenario("classroom"), ["consensus.grind_hashes=16"])
    session = Session(build(scenario, 5), speed=1000)
    journal = Journal(directory := tmp_path / "saves")

    def go_on(seconds: int, page: str) -> None:
        session.simulation.run_until(TimeUs(seconds * SECOND))
        session.go_live()
        session.submit(StopNode(seconds % 12))
        journal.write(journal.build_line(session, page))

    go_on(20, "network")
    app = Audience(directory)
    async with app.run_test(size=(80, 24)):
        for seconds, page in ((40, "chain"), (70, "network")):
            go_on(seconds, page)
            await wait_until(lambda seconds=seconds: app.session and app.session.now_us >= seconds * SECOND - 1)
            await wait_until(lambda page=page: app.home.get_view().id == page)
        assert not any("has its own run" in str(notification.message) for notification in app._notifications)
        session.is_playing = False
        for node in (3, 5):  # two blocks at the same moment, shown one by one
            session.submit(MineBlock(node))
            journal.write(journal.build_line(session, "network"))
            digest = session.simulation.compute_digest()
            await wait_until(lambda digest=digest: app.session.simulation.compute_digest() == digest)
            assert app.session.cursor_us == session.now_us
        session.is_playing = True
        go_on(75, "network")
        await wait_until(lambda: app.session.now_us >= 75 * SECOND - 1)
        await wait_until(lambda: app.session.reached_speed == 0)  # it waits for the other program, and isn't slow
        own, other = (bytes(run.simulation.history.short_digests) for run in (app.session, session))
        assert len(own) > 100
        assert other.startswith(own)
        assert not app.submit(MineBlock(0))
        assert app.is_presenting
    assert len(list(directory.iterdir())) == 2, "the other program's journal and its lock"


async def test_shows_the_caption_stepped_to_without_its_note(still_app: type[ChainroomApp], tmp_path) -> None:
    session = Session(build(read_shipped_scenario("quiet"), 5))
    session.simulation.run_until(TimeUs(20 * SECOND))
    first = Bookmark(TimeUs(10 * SECOND), "On the map", "Ask first.")
    second = put_location(Bookmark(first.time_us, "One node", "Ask again."), Location("node", "node 4"))
    session.bookmarks.replace_all([first, second])
    go_to_slide(session, second)
    journal = Journal(tmp_path / "saves")
    journal.write(journal.build_line(session, "network"))
    app = Audience(tmp_path / "saves")

    def is_there() -> bool:
        text = get_text(app)
        assert "Ask" not in text
        return "One node" in text and find_location(app).subject == "node 4"

    async with app.run_test(size=(80, 24)):
        await wait_until(is_there, lambda: get_text(app))


async def test_says_which_protocol_a_copied_caption_was_written_for(still_app, tmp_path) -> None:
    scenario = read_shipped_scenario("quiet")
    copied = label_caption(Bookmark(TimeUs(SECOND), "Both halves go on"), "Proof of Work")
    session = Session(build(set_protocol(scenario, "raft"), 5))
    session.simulation.run_until(TimeUs(3 * SECOND))
    session.bookmarks.replace_all([copied, Bookmark(TimeUs(2 * SECOND), "Raft waits")])
    journal = Journal(tmp_path / "saves")

    def step_to(index: int) -> None:
        go_to_slide(session, session.bookmarks[index])
        journal.write(journal.build_line(session, "network"))

    step_to(0)
    app = Audience(tmp_path / "saves")
    async with app.run_test(size=(80, 24)):
        await wait_until(lambda: "Both halves go on" in get_text(app))
        assert "Written for Proof of Work: Both halves go on" in get_text(app)
        step_to(1)
        await wait_until(lambda: "Raft waits" in get_text(app))
        assert "Written for" not in get_text(app)


async def test_follows_the_slides_of_a_recording_that_is_already_computed(still_app, tmp_path) -> None:
    run = build(read_shipped_scenario("quiet"), 5)
    run.run_until(TimeUs(90 * SECOND))
    slides = [Bookmark(TimeUs(10 * SECOND), "Opening"), Bookmark(run.now_us, "Ending"), Bookmark(run.now_us, "Moral")]
    session = build_session(None, None, msgspec.to_builtins(record(run, slides)))
    while not session.replay.is_finished:
        session.replay.advance(1000)
    journal = Journal(tmp_path / "saves")

    def step_to(index: int) -> None:
        go_to_slide(session, session.bookmarks[index])
        journal.write(journal.build_line(session, "network"))

    async def see(caption: str, counter: str) -> None:
        await wait_until(lambda: caption in get_text(app) and counter in get_text(app), lambda: get_text(app))
        assert app.session.cursor_us == session.cursor_us

    step_to(0)
    app = Audience(tmp_path / "saves")
    async with app.run_test(size=(80, 24)):
        await see("Opening", "1/3")
        step_to(2)
        await see("Moral", "3/3")
        session.seek(89 * SECOND)
        session.is_playing = True
        journal.write(journal.build_line(session, "network"))
        await wait_until(lambda: app.session.bookmarks.slide is None and app.session.is_live)
        app.session.tick(0.25)
        assert app.session.now_us == run.now_us, "it never runs ahead of the other program"


async def test_shows_the_story_of_a_run_that_is_opened_later_and_denies_no_wallet(still_app, tmp_path) -> None:
    journal = Journal(tmp_path / "saves")
    journal.write(journal.build_line(Session(build(read_shipped_scenario("quiet"), 5)), "wallet"))
    app = Audience(tmp_path / "saves")
    async with app.run_test(size=(80, 24)):
        await wait_until(lambda: "There is no account to show yet." in get_text(app), lambda: get_text(app))
        await wait_until(lambda: app.get_view("contracts"))
        journal.write(journal.build_line(Session(build(read_shipped_scenario("escrow"), 5)), "contracts"))
        await wait_until(lambda: "▸Story" in get_text(app), lambda: get_text(app))
