"""``chainroom watch``: follow the run of another chainroom on this machine.

The other program appends to its journal every two seconds (app/run/saves/journal.py). This one replays the commands at
the same speed, never past the end of the journal. If the other one is paused, it shows the same moment.
It begins at the latest state of that run which is in the cache.
"""

import time
from pathlib import Path
from typing import Any

import msgspec

from app.base.commands import name_key
from app.base.storage.accounts import WalletAccount
from app.base.storage.errors import DamagedFile, MissingFile
from app.run.names import name_run
from app.run.saves.journal import find_journal, has_ended
from app.run.saves.spectators import Interval, Seat
from app.run.saves.starting import Source
from app.run.session import Session
from app.run.snapshots.run_cache import find_passed, iter_cached
from app.run.tag import TAG, RunTag
from app.terminal.application import ChainroomApp
from app.terminal.timeline.locations import PAGES, find_selection, name_screen
from app.terminal.timeline.projector import SETTINGS, shows_overview
from app.timeline.locations import OVERVIEW, Location, read_location
from app.timeline.projection import Projection
from app.timeline.slides import find_slide, go_to_slide, play_to_slide
from chain.replay import FORMAT, Bookmark
from chain.scenario import build, convert_scenario
from chain.simulation.commands import Command, CommandEntry
from chain.simulation.simulation import Simulation
from chain.units import SECOND, TimeUs

POLL_INTERVAL_S = 0.25
LATE_S = 5
"""Lag after which this program catches up at full speed."""
SILENT_S = 5
"""Time without a line after which the other program no longer counts as playing. It may be suspended, or killed."""


def _build_run(lines: list[dict[str, Any]]) -> Simulation:
    """Return the latest cached state that a journal's run has passed through, or else its beginning."""
    first = lines[0]
    last = lines[-1]
    scenario = convert_scenario(first["scenario"], first["rules_version"])
    origin = build(scenario, first["seed"], rules_version=first["rules_version"])
    commands = msgspec.convert([entry for line in lines for entry in line["commands"]], list[CommandEntry])
    short_digests = bytes.fromhex("".join(line["short"] for line in lines))
    return find_passed(iter_cached(origin, commands, last["end_us"]), short_digests, last["steps"]) or origin


class Audience(ChainroomApp):
    """A read-only view of another program's run."""

    is_following = True
    is_for_audience = True

    def __init__(self, directory: Path, ascii_glyphs: bool = False) -> None:
        super().__init__("", ascii_glyphs=ascii_glyphs)
        self.starts_presenting = self.is_for_audience
        self._directory = directory
        self._path = directory
        self._offset = 0
        self._commands: list[CommandEntry] = []
        self._page = ""
        self._lesson: Any = None  # the position on the lesson's own screen
        self._standstill: dict[str, Any] | None = None
        """The latest line, if the other program's run stands still there and this one has yet to arrive."""
        self._heard_s = time.monotonic()
        self._seat = Seat()
        self._interval: Interval | None = None
        """None unless the journal has ended, and the next one has yet to be read."""
        self._projection: Projection | None = None
        """None until the other program has noticed this one. One without a screen never does."""
        self._projected_s = 0.0
        """When it last changed, as Unix time."""
        self._has_opened_overview = False
        """Whether Chain shows its overview only because the presenter's does."""

    @property
    def authors_account(self) -> WalletAccount | None:
        """The account on the presenter's Wallet."""
        return super().authors_account if self._projection is None else self._projection.account

    @property
    def account(self) -> WalletAccount | None:
        """The wallet's own account, unless the presenter's takes its place."""
        return super().account if self._projection is None else None

    def _build_session(self) -> Session:
        """Build the run from the journal. Raises MissingFile."""
        self._open()
        self._commands = []
        lines = self._read_lines()
        if not lines or lines[0].get("format") != FORMAT:
            raise MissingFile("the other instance has not written anything yet; try again in a moment")
        self._interval = None
        session = Session(_build_run(lines), is_copy=True, own_from=0)  # cached commands are told like any others
        for line in lines:
            self._follow(session, line)
        session.catch_up_us = session.due_us
        return session

    def _open(self) -> None:
        """Find the journal. Raises MissingFile."""
        self._path = find_journal(self._directory) if self._interval is None else self._interval.find_journal()
        self._offset = 0

    def _has_ended(self) -> bool:
        """Return whether the journal is closed: the other program has opened another run or ended."""
        if self._interval is None and has_ended(self._path):
            self._interval = Interval(self._path)
        return self._interval is not None

    def _read_lines(self) -> list[dict[str, Any]]:
        """Return the complete lines added to the journal since the last call."""
        with self._path.open("rb") as file:
            file.seek(self._offset)
            data = file.read()
        whole = data[: data.rfind(b"\n") + 1]
        try:
            lines = [msgspec.json.decode(line, type=dict[str, Any]) for line in whole.splitlines()]
        except msgspec.DecodeError:
            raise DamagedFile("is damaged, so the other instance can't be followed", self._path) from None
        self._offset += len(whole)
        return lines

    def _follow(self, session: Session, line: dict[str, Any]) -> None:
        """Apply a line of the journal: commands, progress, and the other program's view."""
        self._heard_s = time.monotonic()
        self._commands += msgspec.convert(line["commands"], list[CommandEntry])
        session.simulation.feed(self._commands)
        session.due_us = TimeUs(max(0, line["end_us"] - 1))  # more events may follow in the same microsecond
        session.bookmarks.replace_all(msgspec.convert(line["bookmarks"], list[Bookmark]))
        view = line["view"]
        is_live = view["cursor_us"] is None
        session.speed = view["speed"]
        session.is_playing = session.due_us >= session.now_us if is_live else view["is_playing"]
        self._standstill = None if is_live and view["is_playing"] else line
        if is_live and not session.is_live:
            session.go_live()
        if session.due_us - session.now_us > (LATE_S * session.speed * SECOND if is_live else 0):
            session.catch_up_us = session.due_us
        if self.is_for_audience:
            self._follow_presenter(session, view)

    def _follow_presenter(self, session: Session, view: dict[str, Any]) -> None:
        """Take what a line says about the presenter's screen."""
        self._page = view["page"]
        self._lesson = view.get("lesson")
        session.tag.label = name_run(session, msgspec.json.decode(view[TAG], type=RunTag))
        projection = msgspec.convert(view.get("projection"), Projection | None)
        if projection != self._projection:
            self._projection = projection
            self._projected_s = time.time()

    def follow_captions(self, *, is_asked: bool = False) -> None:
        """Put the cursor in place first. Catching up leaves it at the end, which the audience must not see yet."""
        session = self.run_shown
        self._arrive(session)
        if self._standstill is not None and (cursor_us := self._standstill["view"]["cursor_us"]) is not None:
            session.cursor_us = min(session.cursor_us, cursor_us)
        super().follow_captions(is_asked=is_asked)

    def _arrive(self, session: Session) -> None:
        """Stop at the same event as the other program, and show its moment and caption."""
        line = self._standstill
        if line is None or session.catch_up_us is not None or session.is_busy or session.now_us < (session.due_us or 0):
            return
        self._standstill = None
        session.simulation.run_until(line["end_us"], line["steps"] - session.simulation.world.kernel.steps)
        view = line["view"]
        session.is_playing = view["is_playing"]
        session.due_us = session.now_us  # it waits there, whoever lets it play
        if view["cursor_us"] is None:
            session.go_live()
        else:
            session.seek(view["cursor_us"])
        if self.is_for_audience and view.get("slide") in range(len(session.bookmarks)):
            step = play_to_slide if view["is_playing"] else go_to_slide
            step(session, session.bookmarks[view["slide"]])

    def start_clock(self) -> None:
        """Start following the journal."""
        super().start_clock()
        self.autosave.is_on = False
        self.app_suspend_signal.subscribe(self, lambda _: self._seat.leave(), immediate=True)
        self.set_interval(POLL_INTERVAL_S, self._poll)

    async def on_unmount(self) -> None:
        """Let the other program know that this one has gone."""
        self._seat.leave()

    def _poll(self) -> None:
        if self.is_for_audience:
            self._seat.take(self._path)
        session = self.session
        if session is None or session.catch_up_us is not None or not self.is_running:
            return
        try:
            if self.is_for_audience and self.life_cycle.is_starting and self._has_ended():
                return  # the views that another run begins with are still being mounted
            if self._has_ended():
                self.session = session = self._build_session()
                if self.is_for_audience:
                    self.action_go("network")  # open pages show the former run
                    self.home.begin()
                    self.follow_captions(is_asked=True)
            for line in self._read_lines():
                self._follow(session, line)
        except OSError, MissingFile:
            session.is_playing = False
            return
        except DamagedFile as error:
            if session.is_playing:
                self.show_notice(str(error), "warning")
            session.is_playing = False
            return
        if self.is_for_audience:
            self._pause_after_silence(session)
        self._arrive(session)
        self._mirror_lesson()
        if self._lesson is None and not self.slide_show.is_turning:
            self._mirror_page()

    def _pause_after_silence(self, session: Session) -> None:
        """Stop playing if there is nothing left to play, and the other program no longer writes."""
        if session.bookmarks.slide is not None:  # it has nothing to write while a caption is read
            self._heard_s = time.monotonic()
        has_caught_up = session.is_live and session.now_us >= (session.due_us or 0)
        if has_caught_up and time.monotonic() - self._heard_s > SILENT_S:
            session.is_playing = False

    def _mirror_page(self) -> None:
        """Go to the presenter's view, or to the page of their caption. Whoever uses this keyboard may open others."""
        page = None if self._projection is None or self.pressed_s > self._projected_s else self._projection.page
        if page is not None and page.screen in PAGES:
            shown = find_selection(self)
            if shown.screen != page.screen or page.subject not in ("", shown.subject):
                self.slide_show.turn_to(page)
            else:
                self._mirror_setting(page)
            return
        has_left_page = page is not None and bool(page.screen) and len(self.screen_stack) > 1
        if self._page and (has_left_page or self.home.get_view() is not self.home.get_view(self._page)):
            self.action_go(self._page)
            slide = find_slide(self.run_shown)
            if slide is not None and read_location(slide).screen == self._page:  # it has yet to make its selection
                self.follow_captions(is_asked=True)
        if page is not None and page.screen == name_screen(self):
            self._mirror_setting(page)
            self._mirror_overview()

    def _mirror_overview(self) -> None:
        """Show Chain's overview as long as the presenter does, and then the caption's own selection again."""
        is_wanted = self._projection is not None and self._projection.is_overview
        if is_wanted and not shows_overview(self):
            self._has_opened_overview = True
            self.slide_show.turn_to(OVERVIEW)
        elif self._has_opened_overview and not is_wanted:
            self._has_opened_overview = False
            self.follow_captions(is_asked=True)

    def _mirror_setting(self, page: Location) -> None:
        """Set the screen as its caption has it, also if this program has never shown that caption."""
        if page.screen in SETTINGS:
            shown = find_selection(self)
            setting = SETTINGS[page.screen].field
            wanted = getattr(page, setting)
            if wanted not in (None, "", getattr(shown, setting)):  # a saved caption may have none
                self.slide_show.turn_to(msgspec.structs.replace(shown, **{setting: wanted}))

    def _mirror_lesson(self) -> None:
        if (attempt := self.find_attempt()) is None:
            return
        from app.terminal.course.attempt import Position

        attempt.mirror(msgspec.convert(self._lesson, Position | None))
        self.arrange_lesson()

    def submit(self, command: Command) -> bool:
        """Reject the command: the run belongs to another program."""
        self.show_notice("This terminal is view-only. Use the other terminal to change the run.")
        return False

    def open_run(self, source: Source) -> None:
        """Opening another run would end this one."""
        self.show_notice(
            f"This terminal is following another program. Press {name_key('app.quit')} to quit before opening a run.",
            "warning",
        )

    async def branch(self) -> None:
        """Branching isn't possible either."""
        self.show_notice("This terminal is view-only. Use the other terminal to change the run.")
