"""The run behind a server: its clock, its event stream, and the journal that stores confirmed commands.

Everything runs in one event loop, which may belong to another program. A command is confirmed once the journal is on
disk. Commands that wait at the same time share one write. Slow followers never block the run.
"""

import asyncio
import logging
import time
from collections.abc import Callable
from contextlib import suppress
from typing import Any, Final

import msgspec

from app.base.storage.errors import StorageError
from app.base.storage.saves import Saves
from app.run.blocks.index import get_index
from app.run.saves.journal import Journal
from app.run.saves.last_run import build_document, keep_run
from app.run.session import Session
from app.run.sharing import describe_failure
from app.run.snapshots.run_cache import cache_run
from chain.errors import ChainroomError, CommandRefused, InvalidTransaction
from chain.simulation.commands import Command, TakeNode
from chain.simulation.simulation import Failure
from chain.simulation.world import World
from chain.units import TimeUs

TICKS_PER_S: Final = 30
NOTE_EVERY_S: Final = 2.0  # between journal lines when no command is waiting
MAX_NEWS: Final = 100  # events per message
ON_HOLD: Final = "The network is paused while the teacher's terminal shows another run or moment. Try again later."
log: Final = logging.getLogger("chainroom.server")


class SessionHost:
    """Runs a session, publishes its events and stores its commands."""

    def __init__(self, session: Session, saves: Saves) -> None:
        self.session = session
        self.saves = saves
        self._problem = ""
        self._failure: Failure | None = None
        """The error in the engine that has been logged, while the clock is paused because of it."""
        self._late_refusals: list[ChainroomError] | None = None
        """While a command takes several turns: where its refusal goes, whoever has given it the last turn."""
        self.followers: set[asyncio.Queue[str]] = set()
        """Queues that receive events."""
        self.is_lasting = True
        """Whether commands are confirmed only once they are on disk."""
        self.jobs: list[Any] = []
        """Experiments (app/server/routes/jobs.py)."""
        self.on_tick: Callable[[], None] = lambda: None
        """Called after each tick, before what has happened is stored."""
        self.find_hold: Callable[[], str] = str
        """If the program that moves the run has turned away from its present: what the teacher has to do about it."""
        self._left: Session | None = None
        """The run that is being replaced."""
        self._broadcast_count = len(session.simulation.history.records)
        self._journal = Journal(saves.directory)
        self._waiting: list[asyncio.Future[None]] = []
        self._writing: asyncio.Task[None] | None = None
        self._ticked = asyncio.Event()
        self._noted_s = 0.0

    @property
    def problem(self) -> str:
        """Why clients should not rely on the run; empty if they can."""
        if self._failure is None:
            return self._problem
        return f"The clock is paused: {self._failure.describe()}. The server's log has a line that reproduces it."

    @property
    def world(self) -> World:
        """The run's tables."""
        return self.session.simulation.world

    @property
    def now_us(self) -> TimeUs:
        """Virtual time."""
        return self.session.now_us

    @property
    def hold(self) -> str:
        """Why the run is on hold, and how the teacher ends that; empty if it isn't."""
        return "" if self._left is self.session else self.find_hold()

    def check_present(self) -> None:
        """Raise CommandRefused unless the run can be left now."""
        if not self.session.is_live:
            raise CommandRefused("session/past", self.hold or "Another run is being prepared. Try again in a moment.")

    @property
    def is_playing(self) -> bool:
        """Whether the clock runs for the clients."""
        return self.session.is_playing and not self.hold

    async def run(self) -> None:
        """Advance the clock until cancelled."""
        last_s = time.perf_counter()
        try:
            while True:
                await asyncio.sleep(1 / TICKS_PER_S)
                now_s = time.perf_counter()
                self.tick(now_s - last_s)
                last_s = now_s
        except Exception:
            self._problem = "The run has stopped."
            log.exception(self._problem)

    def tick(self, elapsed_s: float) -> None:
        """Advance the run by the real time that has passed."""
        self._tick_session(elapsed_s)
        self.follow()

    def _tick_session(self, elapsed_s: float) -> None:
        try:
            self.session.tick(elapsed_s)
        except ChainroomError as error:
            if self._late_refusals is None:
                raise
            self._late_refusals.append(error)
        if not self.session.is_busy:
            self._late_refusals = None

    def follow(self) -> None:
        """Store and publish what has happened. Call this after each tick of the session."""
        self._report_failure()
        self.on_tick()
        if self.is_lasting:  # otherwise each evm_revert would rebuild it
            get_index(self.world)  # updated here so that requests don't wait for it
        self._ticked.set()
        self._ticked = asyncio.Event()
        if self._waiting or time.perf_counter() - self._noted_s >= NOTE_EVERY_S:
            self._note()
        self._broadcast_news()

    def _report_failure(self) -> None:
        """Log an error in the engine once, and forget it when the clock runs again."""
        failure = self.session.simulation.failure
        if failure is not None and failure is not self._failure:
            self._failure = failure
            log.error("The clock is paused: %s", describe_failure(self.session.simulation))
        elif failure is None and self.session.is_playing:
            self._failure = None

    def _broadcast_news(self) -> None:
        records = self.world.history.records
        news = records[max(self._broadcast_count, len(records) - MAX_NEWS) :]
        missed = len(records) - MAX_NEWS - self._broadcast_count
        self._broadcast_count = len(records)
        if not news or not self.followers:
            return
        events = [{**msgspec.structs.asdict(event), "subject": event.subject.hex()} for event in news]
        self.broadcast({"events": events, "missed": max(0, missed)})

    def broadcast(self, news: dict[str, Any]) -> None:
        """Send a message to all followers."""
        frame = msgspec.json.encode(news).decode()
        for queue in self.followers:
            if queue.full():
                queue.get_nowait()
            queue.put_nowait(frame)

    async def wait(self) -> None:
        """Wait for the next tick."""
        await self._ticked.wait()

    async def settle(self) -> None:
        """Finish the current event or branch in steps that don't block the event loop."""
        while self.session.is_busy or self.session.catch_up_us is not None:
            self._tick_session(0)
            await asyncio.sleep(0)

    async def submit(self, *commands: Command, caption: str = "") -> bytes:
        """Apply commands at one moment, wait until they are on disk, and return the id of the last one's transaction.

        It is empty without a transaction. Replays show the caption.

        Raises CommandRefused, SimulationFailed, InvalidTransaction if a node refuses the transaction, and StorageError
        or OSError if the command was applied but not stored.
        """
        subject = b""
        refusal = None
        for command in commands:
            await self.settle()
            session = self.session
            is_carried_over = isinstance(command, TakeNode) and session.is_live  # seats go with the class
            if self.hold and not is_carried_over:
                raise CommandRefused("session/past", ON_HOLD)
            earlier = session.failure
            try:
                subject = session.submit(command)
            except InvalidTransaction as error:  # part of the run, so it is stored too
                refusal = error
            late = list[ChainroomError]()
            self._late_refusals = late if session.is_busy else None
            await self.settle()
            if late:
                raise late[0]
            session.check_commands(earlier)  # contract code may have taken several turns
        if caption:
            self.session.bookmark(caption)
        await self.store()
        if refusal is not None:
            raise refusal
        return subject

    async def store(self) -> None:
        """Wait until the run and a class's notes are on disk. Raises StorageError or OSError if this fails."""
        await self.settle()
        if self.is_lasting:
            self._waiting.append(kept := asyncio.get_running_loop().create_future())
            self._note()
            await kept

    def _note(self) -> None:
        """Start writing a journal line, unless a write or an event is in progress."""
        if self._writing is None and not self.session.is_busy:
            self._noted_s = time.perf_counter()
            waiting = self._waiting
            self._waiting = []
            self._writing = asyncio.create_task(self._write(self._build_line(), waiting))

    def _build_line(self) -> dict[str, Any]:
        return self._journal.build_line(self.session, notes=self.session.get_notes())

    async def _write(self, line: dict[str, Any], waiting: list[asyncio.Future[None]]) -> None:
        error: Exception | None = None
        try:
            was_behind = self._journal.is_behind
            if line or was_behind:
                await asyncio.to_thread(self._journal.write, line)
            if was_behind:
                self._problem = ""
        except Exception as problem:  # waiting commands must get any error
            error = problem
            self._problem = f"The journal cannot be written: {problem}"
            log.error(self._problem)
        for kept in waiting:
            if not kept.done():  # not cancelled
                kept.set_result(None) if error is None else kept.set_exception(error)
        self._writing = None
        if self._waiting:
            self._note()

    async def finish_writing(self) -> None:
        """Wait until no line of the journal is being written."""
        while (writing := self._writing) is not None:
            await writing

    def discard_journal(self) -> None:
        """Delete the journal without saving the run. ``finish_writing`` must come right before, and ``open`` after."""
        self._journal.close()

    async def leave(self) -> Session:
        """Stop, save and return the run, so that ``open`` can replace it.

        Raises CommandRefused if another run is already being prepared, and StorageError, after which the run continues.
        """
        self.check_present()
        left = self._left = self.session
        left.is_playing = False
        left.seek(left.now_us - 1)  # refuses commands from now on
        await self.finish_writing()
        if problem := await asyncio.to_thread(keep_run, self.saves, build_document(left) or {}):
            self._left = None
            left.go_live()
            raise StorageError(problem)
        return left

    def open(self, session: Session) -> None:
        """Continue with another run."""
        self._left = None
        self.session = session
        self._broadcast_count = len(session.simulation.history.records)

    async def close(self) -> str:
        """Save the run for the next start. Return an error message or an empty string. An error keeps the journal."""
        await self.finish_writing()
        document = build_document(self.session)
        problem = await asyncio.to_thread(keep_run, self.saves, document) if document is not None else ""
        if problem:
            with suppress(OSError, StorageError):  # the disk may have room for a line, but not for a save
                await asyncio.to_thread(self._journal.write, self._build_line())
        self._journal.close(is_saved=not problem)
        if not problem:
            cache_run(self.session.simulation, self.session.checkpoints)
        return problem
