"""Input, ticks, drawing and writes reach only a screen and a run that are ready."""

import asyncio
import threading

import pytest
from textual import events
from textual.widgets import Static

from app.run.saves import last_run
from app.run.saves.starting import parse_choice
from app.terminal.shell.run_screen import RunScreen
from app.terminal.widgets.phase import Phase
from chain.units import SECOND

VIEWS = ("network",)


class SlowPart(Static):
    """A widget that is mounted only once it may be."""

    def __init__(self, may_mount):
        super().__init__()
        self.may_mount = may_mount

    async def on_mount(self):
        await self.may_mount.wait()


class SlowPage(RunScreen):
    """A page that notes its phase whenever something reaches it."""

    def __init__(self):
        super().__init__()
        self.may_mount = asyncio.Event()
        self.reached = set()

    def compose_body(self):
        yield SlowPart(self.may_mount)

    def show_body(self, session):
        self.reached.add(("body", self.phase))

    def show_hints(self):
        self.reached.add(("hints", self.phase))


async def test_a_screen_gets_nothing_until_it_is_ready(start_still):
    async with start_still() as (app, pilot):
        page = SlowPage()
        app.input_queue.intercept = lambda key: page.reached.add(("key", page.phase))
        app.push_screen(page)
        app.delivery.send_input(events.Key("f12", None))
        await app.wait_until(lambda: page.query(SlowPart))
        app.show()
        app.show_hints()
        for _ in range(10):  # the queue would deliver the key as soon as the event loop is idle
            await asyncio.sleep(0.001)
        reached_early = set(page.reached)
        page.may_mount.set()
        await pilot.pause()
        assert reached_early == set()
        assert page.reached == {(what, Phase.READY) for what in ("key", "body", "hints")}


@pytest.fixture
def saving(monkeypatch):
    """Writing the last run takes until this is set."""
    may_end = threading.Event()
    monkeypatch.setattr(
        "app.terminal.autosave.keep_run", lambda *given, **how: may_end.wait() and last_run.keep_run(*given, **how)
    )
    yield may_end
    may_end.set()


async def test_a_run_that_is_being_left_stands_still(start_still, saving):
    async with start_still() as (app, _):
        left = app.run_shown
        left.bookmark("worth saving")
        app.open_run(parse_choice("scenario/quiet"))
        try:
            await app.wait_until(lambda: app.life_cycle.phase is Phase.CLOSING)
            app.clock.tick()
            assert (left.now_us, left.is_playing) == (60 * SECOND, True)
        finally:
            saving.set()
        await app.wait_until(lambda: app.run_shown is not left)
        assert app.life_cycle.phase is Phase.READY


async def test_a_program_that_has_quit_begins_no_other_journal(start_still):
    async with start_still() as (app, _):
        app.run_shown.bookmark("worth saving")
        await app.write_journal()
        assert list(app.saves.directory.glob("*.journal"))
        await app.action_quit()
        app.run_shown.bookmark("too late")
        await app.write_journal()  # as its timer may, before Textual has stopped it
        assert not list(app.saves.directory.glob("*.journal"))
