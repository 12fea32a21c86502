"""Runs the teacher's desk (app/web/desk.py), and reports what it shows."""

import asyncio
import gc
import time
from collections.abc import Callable
from functools import partial
from typing import Any, Final

import msgspec

from app.base.formatting import to_sentence
from app.base.storage.paths import get_site
from app.course.exam_lock import CLOCK
from app.course.homework.codes import make_code
from app.tab.bridge import send, send_file
from app.tab.loop import PAUSE_S, TURN_S
from app.web.desk import Choices, Desk
from chain.errors import ChainroomError, describe_error

MAX_WAIT_S: Final = 600
"""A locked desk looks at the time this often, since timers stop while a computer sleeps."""


class DeskHost:
    """Its public methods are the page's actions."""

    def __init__(self) -> None:
        gc.enable()
        self._desk = Desk(get_site())
        self._grader: asyncio.Task[None] | None = None
        self._alarm: asyncio.Handle | None = None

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

    def make_code(self, opens_s: float | None = None) -> None:
        """Send a new code for the chosen lessons, with its key."""
        try:
            code, key = self._desk.make_code(None if opens_s is None else int(opens_s))
        except ChainroomError as error:
            send("deskCode", {"problem": to_sentence(describe_error(error))})
        else:
            send("deskCode", {"code": code, "key": key})

    def download_package(self, code: str) -> None:
        """Send a SCORM package, and the code to keep for it. Without a code, it gets a new one."""
        code = code or make_code()
        if self._download(partial(self._desk.build_package, code)):
            send("deskPackageCode", {"lessons": self._desk.choices.lessons, "code": code})

    def add_hand_in(self, path: str, content: Any = None) -> None:
        """Add a file. Grading begins with the next report."""
        self._desk.add_hand_in(tuple(path.strip("/").split("/")), None if content is None else content.to_bytes())

    def fail_to_read(self, path: str) -> None:
        """End the grading, since the browser couldn't read a file or a folder."""
        self._desk.fail_to_read(tuple(path.strip("/").split("/")))

    def skip(self) -> None:
        """Leave the file that is being graded without a mark."""
        self._desk.skip()

    def go_on(self) -> None:
        """Judge the files that were left without a mark."""
        self._desk.go_on()
        self.report()

    def download(self, kind: str, number: int) -> None:
        """Send one of the desk's files."""
        self._download(partial(self._desk.build_file, kind, number))

    def _download(self, build: Callable[[], tuple[str, bytes]]) -> bool:
        """Send a file, or the reason why there is none. Return whether it was sent."""
        try:
            send_file(*build())
        except ChainroomError as error:
            send("notice", to_sentence(describe_error(error)))
            return False
        return True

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
        self._report_at_opening()

    def _report_at_opening(self) -> None:
        if self._alarm is not None:
            self._alarm.cancel()
        if (opens_s := self._desk.find_next_opening_s()) is not None:
            wait_s = min(MAX_WAIT_S, 1 + opens_s - CLOCK.read_s())
            self._alarm = asyncio.get_running_loop().call_later(wait_s, self.report)

    async def _grade(self) -> None:
        while self._desk.is_grading:
            turn_ends_s = time.monotonic() + TURN_S
            while self._desk.is_grading and time.monotonic() < turn_ends_s:
                self._desk.grade_next()
            send("deskProgress", self._desk.describe_progress())
            await asyncio.sleep(PAUSE_S)
        self.report()
