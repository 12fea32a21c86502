"""Screenshots and recordings of a saved run, made in a headless terminal."""

import asyncio
import json
from collections.abc import AsyncIterator, Callable, Coroutine, Iterator, Sequence
from io import StringIO
from math import ceil
from typing import Any, Final, NamedTuple, Protocol

from rich.console import Console
from textual.geometry import Size
from textual.pilot import Pilot
from textual.strip import Strip
from textual.widget import Widget

from app.base.models import CaptionView
from app.base.storage.saves import SaveDocument
from app.base.text import clean_lines
from app.run.caption_labels import read_caption
from app.run.saves.starting import build_session
from app.run.session import Session
from app.run.tag import NO_LINK, SaveLink
from app.terminal.application import ChainroomApp
from app.terminal.shell.next_slice import is_slice_due
from app.terminal.timeline.locations import can_show, name_screen
from app.terminal.widgets.caption_bar import CaptionBar
from app.terminal.widgets.internals import render_screen
from app.terminal.widgets.screenshot import build_plain_svg
from app.timeline.captions import ON_WAY
from app.timeline.locations import Scene, read_scene
from app.timeline.slides import compute_reading_s, find_index, find_slide, has_slides, hide_notes, list_slides
from chain.replay import Bookmark
from chain.simulation.simulation import Simulation
from chain.snapshot import Report, ignore_progress
from chain.units import SECOND, TimeUs

SIZE: Final = (120, 36)
PRINT_THEME: Final = "paper"
COMPUTING_SHARE: Final = 0.2
"""The part of the progress that stands for computing the run."""
SETTLING_FRAMES: Final = 3
"""Frames in which a caption's screen gets its size and divides its rows."""


class _Pace(NamedTuple):
    """How a film plays between its captions."""

    frames_per_s: int
    longest_s: int
    """Its maximum length, without the waits at captions; longer runs play faster."""


CAST_PACE: Final = _Pace(6, 180)
GIF_PACE: Final = _Pace(2, 30)


class Frame(NamedTuple):
    """A picture of a film."""

    rows: Sequence[Strip]
    lasts_s: float


class _Shot(NamedTuple):
    """What a frame shows."""

    at_us: TimeUs
    lasts_s: float = 0.0
    slide: Bookmark | None = None


class _Stage(ChainroomApp):
    """The interface without a running clock."""

    is_for_audience = True
    is_visiting = False  # a picture has no way back

    is_narrated = True
    """Whether the program describes the run between the captions."""

    def __init__(self, session: Session) -> None:
        super().__init__("")
        self._staged = session

    def _build_session(self) -> Session:
        """Leave the user's saves and journals alone."""
        return self._staged

    def fit_caption(self, caption: CaptionView) -> CaptionView:
        """Keep the bar's rows between two captions, so that the picture doesn't jump."""
        session = self.run_shown
        if self.is_narrated or find_slide(session) is not None:
            return super().fit_caption(caption)
        return CaptionView(ON_WAY, number=caption.number) if has_slides(session) else CaptionView()

    def start_clock(self) -> None:
        """Leave the clock stopped."""

    def _prepare_pages(self, step: int = 0) -> None:
        """Mount no pages in the background, since the picture may be finished first."""


class _Export[R](Protocol):
    def __call__(self, document: SaveDocument, origin: SaveLink = NO_LINK, report: Report = ignore_progress) -> R:
        """Draw a run. ``origin`` names it in the header."""


def _on_stage[R](draw: Callable[[_Stage, Session, Report], Coroutine[Any, Any, R]]) -> _Export[R]:
    """Let a function draw a saved run, which is opened and replayed to the end."""

    async def run(document: SaveDocument, origin: SaveLink, report: Report) -> R:
        session = build_session(None, None, document)
        session.tag.save = origin
        app = _Stage(session)
        app.animation_level = "none"  # motion follows the real time, which has no meaning in a film
        async with app.run_test(size=SIZE) as pilot:
            while app.life_cycle.is_starting:
                await pilot.pause(0.05)
            session.is_playing = False
            session.is_filmed = True
            session.bookmarks.replace_all(hide_notes(session.bookmarks))
            while session.replay is not None and not session.replay.is_finished:
                report(COMPUTING_SHARE * session.now_us / max(1, session.end_us))
                session.tick(0)
            return await draw(app, session, lambda share: report(COMPUTING_SHARE + share * (1 - COMPUTING_SHARE)))

    return lambda document, origin=NO_LINK, report=ignore_progress: asyncio.run(run(document, origin, report))


async def _show(app: _Stage, session: Session, shot: _Shot, *, is_still: bool) -> None:
    """Draw a frame in full. One that stays on screen, or begins another page, also waits until the page is idle."""
    session.is_playing = not is_still
    session.seek(shot.at_us)
    session.bookmarks.slide = shot.slide
    is_new_page = await app.slide_show.catch_up()
    app.follow_run()
    if is_still or is_new_page:
        await _settle(app)
    await _complete(app)
    app.screen.refresh()
    await app.animator.wait_for_idle()


async def _settle(app: _Stage) -> None:
    """Let the screen handle its messages and timers."""
    for _ in range(SETTLING_FRAMES):
        app.show()
        await Pilot(app).pause()


async def _complete(app: _Stage) -> None:
    """Show the screen and let it finish its work. Repeat that if its parts have changed their sizes."""
    for _ in range(SETTLING_FRAMES):
        sizes = _list_sizes(app)
        app.show()
        while is_slice_due(app):
            await Pilot(app).pause()
        await Pilot(app).pause(0)
        if _list_sizes(app) == sizes:
            return


def _list_sizes(app: _Stage) -> list[Size]:
    return [widget.outer_size for widget in app.screen.walk_children(Widget)]


@_on_stage
async def draw_picture(app: _Stage, session: Session, _: Report) -> str:
    """Return a screenshot of the end of a run, as SVG. If it ends on captions, the last one is shown on its page."""
    closing = (slide for slide in reversed(list_slides(session)) if slide.time_us == session.end_us)
    await _show(app, session, _Shot(session.end_us, slide=next(closing, None)), is_still=True)
    return app.export_screenshot(title="chainroom")


@_on_stage
async def draw_screens(app: _Stage, session: Session, report: Report) -> tuple[dict[Scene, str], Simulation]:
    """Return the screen of each caption that has one, as SVG for print, and the run. The caption is left out."""
    app.apply_theme(PRINT_THEME, is_kept=False)
    screens = {}
    slides = list_slides(session)
    for number, slide in enumerate(slides):
        report(number / len(slides))
        await _show(app, session, _Shot(slide.time_us, slide=slide), is_still=True)
        scene = read_scene(slide)
        if can_show(app, scene.location) and name_screen(app) == scene.location.screen:
            rows = render_screen(app.screen)
            bars = (bar.region.y for bar in app.screen.query(CaptionBar) if bar.display)
            screens[scene] = build_plain_svg(rows[: next(bars, len(rows))])
    return screens, session.simulation


def _iter_shots(session: Session, pace: _Pace) -> Iterator[_Shot]:
    """Yield the frames of a run that plays, and between them each caption for its reading time."""
    speed = max(session.speed, session.end_us / SECOND / pace.longest_s)
    slides = list_slides(session)
    for frame in range(ceil(session.end_us / SECOND / speed * pace.frames_per_s) + 1):
        at_us = min(TimeUs(round(frame * speed * SECOND / pace.frames_per_s)), session.end_us)
        slide = None
        while slides and slides[0].time_us <= at_us:
            slide = slides.pop(0)
            yield _Shot(slide.time_us, compute_reading_s(slide), slide)
        if slide is None or slide.time_us < at_us:
            yield _Shot(at_us, 1 / pace.frames_per_s)


async def _play(app: _Stage, session: Session, pace: _Pace, report: Report) -> AsyncIterator[_Shot]:
    """Yield each shot of a film while it is on the screen."""
    shots = list(_iter_shots(session, pace))
    for number, shot in enumerate(shots):
        report(number / len(shots))
        await _show(app, session, shot, is_still=shot.slide is not None)
        yield shot


@_on_stage
async def draw_frames(app: _Stage, session: Session, report: Report) -> list[Frame]:
    """Return the frames of a GIF."""
    app.is_narrated = False  # nobody can pause a GIF, and these sentences change too fast to be read
    app.follow_run()  # it bookmarks attacks on contracts
    shots = _play(app, session, GIF_PACE, report)
    return [Frame(render_screen(app.screen), shot.lasts_s) async for shot in shots]


@_on_stage
async def build_film(app: _Stage, session: Session, report: Report) -> str:
    """Return an asciicast v2 recording, with bookmarks as markers."""
    console = Console(file=StringIO(), force_terminal=True, color_system="truecolor", legacy_windows=False)
    header = {"version": 2, "width": SIZE[0], "height": SIZE[1], "title": clean_lines(app.title)}
    events: list[tuple[float, str, str]] = []
    shown = [""] * SIZE[1]
    app.follow_run()  # it bookmarks attacks on contracts
    slides = list_slides(session)
    bookmarks = [bookmark for bookmark in session.bookmarks if find_index(slides, bookmark) is None]
    begin_s = 0.0
    async for shot in _play(app, session, CAST_PACE, report):
        now = [strip.render(console) for strip in render_screen(app.screen)]
        changed = [(y, text) for y, text in enumerate(now) if text != shown[y]]
        events.append((begin_s, "o", "".join(f"\x1b[{y + 1};1H{text}" for y, text in changed)))
        while bookmarks and bookmarks[0].time_us <= shot.at_us:
            events.append((begin_s, "m", clean_lines(bookmarks.pop(0).name)))
        if shot.slide is not None:
            events.append((begin_s, "m", clean_lines(read_caption(shot.slide))))
        shown = now
        begin_s += shot.lasts_s
    events.append((begin_s, "o", ""))  # a film ends with its last event
    lines = [header, *([round(at_s, 3), kind, text] for at_s, kind, text in events)]
    return "".join(f"{json.dumps(line)}\n" for line in lines)
