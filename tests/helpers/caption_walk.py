"""Steps through a recording with a clicker, in a program whose clock stands still."""

import asyncio
from collections.abc import AsyncIterator
from typing import Any

from textual.pilot import Pilot

from app.run.saves.starting import Source
from app.terminal.application import ChainroomApp
from app.terminal.widgets.canvas import CanvasWidget
from app.terminal.widgets.internals import render_screen
from app.timeline.slides import list_slides
from chain.replay import Bookmark
from tests.helpers.terminal_flaws import find_drawing_flaws

PICTURES = "FigureView, Drawing, CaptionCard"


async def walk_captions(app: ChainroomApp, pilot: Pilot[Any], name: str) -> AsyncIterator[Bookmark]:
    """Open a saved run, and yield each of its captions while it is on screen."""
    app.open_run(Source("save", name))
    while app.life_cycle.is_switching:
        await asyncio.sleep(0.01)
    session = app.run_shown
    for slide in list_slides(session):
        await pilot.press("pagedown", "pagedown")  # the first one plays, and the second arrives
        while session.awaited_us is not None:
            session.tick(0)
        await app.slide_show.catch_up()
        app.follow_run()
        for _ in range(2):  # a screen divides its rows once it knows its size
            app.show()
            await pilot.pause()
        yield slide


def read_screen(app: ChainroomApp) -> list[str]:
    """Return the rows of the screen."""
    return [strip.text.rstrip() for strip in render_screen(app.screen)]


def list_flaws(app: ChainroomApp) -> list[str]:
    """Return the words in the screen's pictures that are clipped, shortened or drawn over."""
    pictures = (widget for widget in app.screen.query(PICTURES).results(CanvasWidget) if widget.region)
    return [flaw for widget in pictures for flaw in find_drawing_flaws(widget)]
