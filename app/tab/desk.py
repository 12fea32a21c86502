"""Runs the teacher's desk (app/web/desk.py), and reports what it shows."""

import asyncio
import gc
import time
from typing import Any

import msgspec

from app.base.formatting import to_sentence
from app.base.storage.paths import get_site
from app.tab.bridge import send, send_file
from app.tab.loop import PAUSE_S, TURN_S
from app.web.desk import Choices, Desk
from chain.errors import ChainroomError, describe_error


class DeskHost:
    """Its public methods are the page's actions."""

    def __init__(self) -> None:
        gc.enable()
        self._desk = Desk(get_site())
        self._grader: asyncio.Task[None] | None = None

    def choose(self, choices: str) -> None:
        """Take the ``Choices`` in JSON."""
        self._desk.choices = msgspec.json.decode(choices, type=Choices)
        self.report()

    def add_lesson(self, name: str, content: Any) -> None:
        """Add a lesson's file."""
        try:
            send("deskLesson", {"name": self._desk.add_lesson(name, content.to_bytes()), "problem": ""})
        except ChainroomError as error:
            send("deskLesson", {"name": "", "problem": describe_error(error)})
        self.report()

    def set_list(self, name: str, content: Any) -> None:
        """Replace the class list."""
        self._desk.set_list(name, content.to_bytes())
        self.report()

    def add_hand_in(self, path: str, content: Any = None) -> None:
        """Add a file. Grading begins with the next report."""
        self._desk.add_hand_in(tuple(path.strip("/").split("/")), None if content is None else content.to_bytes())

    def skip(self) -> None:
        """Leave the file that is being graded without a mark."""
        self._desk.skip()

    def go_on(self) -> None:
        """Judge the files that were left without a mark."""
        self._desk.go_on()
        self.report()

    def download(self, kind: str) -> None:
        """Send one of the desk's files."""
        try:
            send_file(*self._desk.build_file(kind))
        except ChainroomError as error:
            send("notice", to_sentence(describe_error(error)))

    def clear(self) -> None:
        """Forget everything."""
        self._desk.close()
        self._desk = Desk(get_site())
        self.report()

    def report(self) -> None:
        """Send what the desk shows, and grade what is waiting."""
        send("desk", self._desk.describe())
        if self._desk.is_grading and (self._grader is None or self._grader.done()):
            self._grader = asyncio.create_task(self._grade())

    async def _grade(self) -> None:
        while self._desk.is_grading:
            turn_ends_s = time.monotonic() + TURN_S
            while self._desk.is_grading and time.monotonic() < turn_ends_s:
                self._desk.grade_next()
            send("deskProgress", self._desk.describe_progress())
            await asyncio.sleep(PAUSE_S)
        self.report()
