"""The slide show in the terminal: the clicker's keys, and the screen of each caption."""

import asyncio
from functools import partial
from typing import Final

from app.base.commands import get_command, list_directions
from app.run.session import Session
from app.terminal.shell.keys_in_force import describe_way
from app.terminal.shell.run_screen import RunScreen
from app.terminal.timeline.locations import PAGES, name_screen, show_location
from app.terminal.wallet_dialogs.program import WalletProgram
from app.terminal.widgets.workers import start_worker
from app.timeline.locations import Location, read_location
from app.timeline.slides import find_slide, has_slides, is_watched, step_back, step_on
from chain.replay import Bookmark

STEPS: Final = dict(zip((spec.key for spec in list_directions(get_command("run.next-caption"))), (1, -1), strict=True))
"""The direction of each of the clicker's keys."""
HINT_S: Final = 4.0


def _is_computed(session: Session) -> bool:
    """Return whether all that happens at the cursor is known, such as the block that a caption selects."""
    is_ahead = session.replay is None or session.replay.is_finished or session.cursor_us < session.now_us
    return is_ahead and session.awaited_us is None


def explain_no_steps(app: WalletProgram) -> str:
    """Return why there are no captions to step through; empty if there are."""
    session = app.run_shown
    if app.is_following:
        return "This terminal is following another program. Step through the captions in that program."
    if has_slides(session):
        return ""
    if session.is_lesson and session.replay is None:
        return f"This is a lesson. Press {describe_way(app, 'go.answer')} to carry out the current step."
    return f"This run has no captions. Press {describe_way(app, 'run.bookmark')} to write one."


class SlideShow:
    """Steps through the captions of an application's run, and keeps the screen where they are."""

    def __init__(self, app: WalletProgram) -> None:
        self._app = app
        self._session: Session | None = None
        self._shown: tuple[Bookmark | None, bool] = (None, False)
        """The caption that the screen was last set for, and whether the run was on its way there."""
        self._screen = ""
        """Where that has left the user. Whoever has gone elsewhere is only brought back by a step."""
        self._is_asked = False
        self._turn = asyncio.Lock()

    @property
    def is_on(self) -> bool:
        """Whether the run is watched as a story."""
        return is_watched(self._app.run_shown, is_presenting=self._app.is_presenting)

    def handle_key(self, key: str) -> bool:
        """Take the clicker's keys before a list does. Return whether the key is used up."""
        if key not in STEPS or not isinstance(self._app.screen, RunScreen) or not self.is_on:
            return False
        self.step(STEPS[key])
        return True

    def step(self, direction: int) -> None:
        """Play to the next caption, or with -1 go to the previous one."""
        app = self._app
        session = app.run_shown
        if reason := explain_no_steps(app):
            app.show_notice(reason, lasts_s=HINT_S)
            return
        if direction < 0:
            step_back(session)
        elif not step_on(session) and not (app.is_presenting and session.bookmarks.slide):  # then the bar says it
            way = describe_way(app, "run.start")
            app.show_notice(f"There are no more captions. Press {way} to start again.", lasts_s=HINT_S)
        app.follow_captions(is_asked=True)
        app.show()

    def follow_run(self, *, is_asked: bool = False) -> None:
        """Start going to the caption's screen, if that has changed or the user has asked for it."""
        self._is_asked |= is_asked
        if (location := self._take_change()) is not None:
            self.turn_to(location)

    def turn_to(self, location: Location) -> None:
        """Start going to a screen."""
        start_worker(self._app, partial(self._show, location))

    @property
    def is_turning(self) -> bool:
        """Whether a screen is being opened."""
        return self._turn.locked()

    async def catch_up(self) -> bool:
        """Go to the caption's screen if it has changed, and return whether it has."""
        if (location := self._take_change()) is not None:
            await self._show(location)
        return location is not None

    def _take_change(self) -> Location | None:
        """Return the location that is due now, once; None if the screen can stay as it is."""
        app = self._app
        session = app.run_shown
        if session is not self._session:
            self._session = session
            self._shown = (None, False)
            self._screen = "contracts" if session.has_story else session.first_view
        if app.screen.is_modal or not self.is_on or not (session.is_on_way or _is_computed(session)):
            return None
        slide = session.bookmarks.slide if session.is_on_way else find_slide(session)
        location = Location() if slide is None else read_location(slide)
        if app.life_cycle.is_starting and location.screen not in ("", *PAGES) and app.get_view(location.screen) is None:
            return None  # its view is still to be mounted
        before, was_on_way = self._shown
        if (slide, session.is_on_way) == self._shown and not self._is_asked:
            return None
        is_wanted = self._is_asked or was_on_way or self._turn.locked() or name_screen(app) == self._screen
        has_branched = before is None and session.parent is not None  # the screen has forgotten its selection
        is_wanted |= (has_branched or app.is_for_audience) and name_screen(app) == location.screen
        self._shown = (slide, session.is_on_way)
        self._is_asked = False
        if slide is None and before is not None:
            location = _let_go(read_location(before))
        elif session.is_on_way:
            location = _let_go(location)
        return location if is_wanted and location.screen else None

    async def _show(self, location: Location) -> None:
        async with self._turn:
            await show_location(self._app, location)
            self._screen = name_screen(self._app)


def _let_go(location: Location) -> Location:
    """Return a location for the time between two captions, when a view follows the run and not one of its blocks."""
    if page := PAGES.get(location.screen):
        return Location() if page.is_still else location
    return Location(location.screen, panel=location.panel, layout=location.layout)
