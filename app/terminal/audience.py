"""``chainroom watch``: follow the run of another chainroom on this machine.

The other program appends to its journal every two seconds (app/run/saves/journal.py). This one replays the commands at
the same speed, never past the end of the journal. If the other one is paused, it shows the same moment.
"""

import os
from contextlib import suppress
from pathlib import Path
from typing import Any

import msgspec

from app.base.commands import name_key
from app.base.storage.errors import DamagedFile, MissingFile
from app.run.saves.journal import find_journal
from app.run.saves.starting import Source
from app.run.session import Session
from app.terminal.application import ChainroomApp
from app.timeline.slides import go_to_slide, play_to_slide
from chain.replay import FORMAT, Bookmark
from chain.scenario import build, convert_scenario
from chain.simulation.commands import Command, CommandEntry
from chain.units import SECOND, TimeUs

POLL_INTERVAL_S = 0.25
LATE_S = 5
"""Lag after which this program catches up at full speed."""


class Audience(ChainroomApp):
    """A read-only view of another program's run."""

    is_following = True
    is_for_projector = True

    def __init__(self, directory: Path, ascii_glyphs: bool = False) -> None:
        super().__init__("", ascii_glyphs=ascii_glyphs)
        self.starts_presenting = self.is_for_projector
        self._directory = directory
        self._path = directory
        self._offset = 0
        self._commands: list[CommandEntry] = []
        self._page = ""
        self._lesson: Any = None  # the position on the lesson's own screen
        self._standstill: dict[str, Any] | None = None
        """The latest line, if the other program's run stands still there and this one has yet to arrive."""

    def _build_session(self) -> Session:
        """Build the run from the journal. Raises MissingFile."""
        self._open()
        self._commands = []
        lines = self._read_lines()
        if not lines or lines[0].get("format") != FORMAT:
            raise MissingFile("the other instance has not written anything yet; try again in a moment")
        first = lines[0]
        scenario = convert_scenario(first["scenario"], first["rules_version"])
        session = Session(build(scenario, first["seed"], rules_version=first["rules_version"]), is_copy=True)
        for line in lines:
            self._follow(session, line)
        session.catch_up_us = session.due_us
        return session

    def _open(self) -> None:
        """Find the journal. Raises MissingFile."""
        self._path = find_journal(self._directory)
        self._offset = 0

    def _has_ended(self) -> bool:
        """Return whether the journal is closed: the other program has opened another run or ended."""
        return not os.path.exists(self._path)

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
        self._commands += msgspec.convert(line["commands"], list[CommandEntry])
        session.simulation.feed(self._commands)
        session.due_us = TimeUs(max(0, line["end_us"] - 1))  # more events may follow in the same microsecond
        session.bookmarks.replace_all(msgspec.convert(line.get("marks", line["bookmarks"]), list[Bookmark]))
        view = line["view"]
        session.copied_protocols = view.get("protocols", ())
        is_live = view["cursor_us"] is None
        session.speed = view["speed"]
        session.is_playing = session.due_us >= session.now_us if is_live else view["is_playing"]
        self._standstill = None if is_live and view["is_playing"] else line
        if is_live and not session.is_live:
            session.go_live()
        if session.due_us - session.now_us > (LATE_S * session.speed * SECOND if is_live else 0):
            session.catch_up_us = session.due_us
        self._page = view["page"] if self.is_for_projector else ""
        self._lesson = view.get("lesson") if self.is_for_projector else None

    def follow_captions(self, *, is_asked: bool = False) -> None:
        """Put the cursor in place first. Catching up leaves it at the end, which the audience must not see yet."""
        self._arrive(self.run_shown)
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
        if view["cursor_us"] is None:
            session.go_live()
        else:
            session.due_us = session.now_us  # a cursor that plays up to the end waits there
            session.seek(view["cursor_us"])
        if self.is_for_projector and view.get("slide") in range(len(session.bookmarks)):
            step = play_to_slide if view["is_playing"] else go_to_slide
            step(session, session.bookmarks[view["slide"]])

    def start_clock(self) -> None:
        """Start following the journal."""
        super().start_clock()
        self.autosave.is_on = False
        self.set_interval(POLL_INTERVAL_S, self._poll)

    def _poll(self) -> None:
        session = self.session
        if session is None or session.catch_up_us is not None:
            return
        try:
            if self._has_ended():
                self.session = session = self._build_session()
                if self.is_for_projector:
                    self.home.begin()
            for line in self._read_lines():
                self._follow(session, line)
        except (OSError, MissingFile):
            session.is_playing = False
            return
        except DamagedFile as error:
            if session.is_playing:
                self.show_notice(str(error), "warning")
            session.is_playing = False
            return
        self._arrive(session)
        self._mirror_lesson()
        if self._page and self._lesson is None and self.home.get_view() is not self.home.get_view(self._page):
            self.action_go(self._page)

    def _mirror_lesson(self) -> None:
        if (attempt := self.find_attempt()) is None:
            return
        from app.terminal.course.attempt import Position

        with suppress(msgspec.ValidationError):  # the other program may be of another release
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
