"""The run behind a server: its clock, its event stream, and the journal that stores confirmed commands.

Everything runs in one event loop, which may belong to another program. A command is confirmed once the journal is on
disk. Commands that wait at the same time share one write. Slow followers never block the run.
"""

import asyncio
import logging
import time
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, suppress
from contextvars import ContextVar
from typing import Any, Final, Protocol

import msgspec

from app.base.storage.errors import StorageError
from app.base.storage.saves import SaveDocument, Saves
from app.run.blocks.index import get_index
from app.run.destroying import Request
from app.run.saves.journal import Journal, NotStored, to_not_stored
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
_IS_ONE_CHANGE: Final = ContextVar("is_one_change", default=False)


class Keeper(Protocol):
    """Stores what a run's class has besides the run (app/server/classroom/keeping.py)."""

    @property
    def is_behind(self) -> bool: ...

    def note_loss(self) -> None: ...

    def prepare(self, *, is_leaving: bool = False) -> None: ...

    def write(self) -> None: ...

    def close(self) -> None: ...


class SessionHost:
    """Runs a session, publishes its events and stores its commands."""

    def __init__(self, session: Session, saves: Saves) -> None:
        self.session = session
        self.saves = saves
        self._problem = ""
        self.write_problem = ""
        """Why the run or its class is not on disk, until it is. It names no file."""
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
        self.keeper: Keeper | None = None
        self.find_hold: Callable[[], str] = str
        """If the program that moves the run has turned away from its present: what the teacher has to do about it."""
        self._left: Session | None = None
        """The run that is being replaced."""
        self._broadcast_count = len(session.simulation.history.records)
        self._journal = Journal(saves.directory)
        self._waiting: list[asyncio.Future[None]] = []
        self._writing: asyncio.Task[Any] | None = None
        self._ticked = asyncio.Event()
        self._noted_s = 0.0
        self._is_run_due = False
        self.change_count = 0
        """How many changes have been handed over for storing."""

    @property
    def problem(self) -> str:
        """Why clients should not rely on the run; empty if they can."""
        if self._failure is None:
            return self._problem or (self.write_problem and f"The run can't be saved: {self.write_problem}.")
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
        self._is_run_due |= time.perf_counter() - self._noted_s >= NOTE_EVERY_S
        if self._waiting or self._is_run_due:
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

    def check_hold(self, command: Command) -> None:
        """Raise CommandRefused if a command has to wait because the run is on hold."""
        is_carried_over = isinstance(command, TakeNode) and self.session.is_live  # seats go with the class
        if self.hold and not is_carried_over:
            raise CommandRefused("session/past", ON_HOLD)

    async def submit(self, *commands: Command, caption: str = "") -> bytes:
        """Apply commands at one moment, wait until they are on disk, and return the id of the last one's transaction.

        It is empty without a transaction. Replays show the caption.

        Raises CommandRefused, SimulationFailed, InvalidTransaction if a node refuses the transaction, and NotStored if
        the command was applied but not stored.
        """
        subject = b""
        refusal = None
        for command in commands:
            await self.settle()
            session = self.session
            self.check_hold(command)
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
        if refusal is not None:
            with suppress(NotStored):  # which would say that it has been done
                await self.store()
            raise refusal
        await self.store()
        return subject

    async def store(self, *, has_run: bool = True) -> None:
        """Wait until the class's record and the run are on disk. Raises NotStored if this fails.

        Without ``has_run``, only the record has changed, which spares a write.
        """
        self.change_count += 1
        await self.settle()
        self._is_run_due |= has_run
        if self.is_lasting:
            self._waiting.append(kept := asyncio.get_running_loop().create_future())
            self._note()
            try:
                await kept
            except NotStored:
                if not _IS_ONE_CHANGE.get():
                    raise

    @asynccontextmanager
    async def as_one_change(self) -> AsyncIterator[None]:
        """Let work of several steps finish even if it can't be stored, and only then raise NotStored."""
        token = _IS_ONE_CHANGE.set(True)
        try:
            yield
        finally:
            _IS_ONE_CHANGE.reset(token)
        await self.store()

    def _note(self) -> None:
        """Start writing what is due, unless a write or an event is in progress."""
        if self._writing is not None or self.session.is_busy:
            return
        self._is_run_due |= self._journal.is_gone
        self._prepare_keeper()
        line = {}
        if self._is_run_due:
            self._is_run_due = False
            self._noted_s = time.perf_counter()
            line = self._journal.build_line(self.session)
        waiting = self._waiting
        self._waiting = []
        self._writing = asyncio.create_task(self._write(line, waiting))

    def _prepare_keeper(self, *, is_leaving: bool = False) -> None:
        if self.keeper is not None:
            if self._journal.is_gone:
                self.keeper.note_loss()
            self.keeper.prepare(is_leaving=is_leaving)

    @property
    def _is_behind(self) -> bool:
        return self._journal.is_behind or (self.keeper is not None and self.keeper.is_behind)

    def _write_files(self, line: dict[str, Any]) -> None:
        """Write the class's record, and then a line of the journal. Raises StorageError, OSError."""
        try:
            if self.keeper is not None:
                self.keeper.write()
        finally:  # later lines build on this one
            if line or self._journal.is_behind:
                self._journal.write(line)

    async def _write(self, line: dict[str, Any], waiting: list[asyncio.Future[None]]) -> None:
        problem: NotStored | None = None
        try:
            if line or self._is_behind:
                await asyncio.to_thread(self._write_files, line)
        except Exception as error:  # waiting commands must hear of any
            problem = to_not_stored(error)
            log.error("The run can't be saved: %s", error)
        self.write_problem = "" if problem is None else str(problem)
        for kept in waiting:
            if not kept.done():  # not cancelled
                kept.set_result(None) if problem is None else kept.set_exception(problem)
        self._writing = None
        if self._waiting:
            self._note()

    async def finish_writing(self) -> None:
        """Wait until no line of the journal is being written."""
        while (writing := self._writing) is not None and not writing.cancelled():
            await asyncio.wait([writing])
            await asyncio.sleep(0)  # so that whoever has begun it can end it

    def release_journal(self) -> None:
        """Close the journal, so that it can be deleted. ``finish_writing`` must come right before."""
        self._journal.close(is_saved=False)

    async def leave(self) -> Session:
        """Stop, save and return the run, so that ``open`` can replace it.

        Raises CommandRefused if another run is already being prepared, and StorageError, after which the run continues.
        """
        self.check_present()
        left = self._left = self.session
        was_playing = left.is_playing
        left.is_playing = False
        left.seek(left.now_us - 1)  # refuses commands from now on
        if problem := await self._save(left):
            self._left = None
            left.go_live()
            left.is_playing = was_playing
            raise StorageError(problem)
        return left

    async def check_leaving(self) -> None:
        """Save the run, so that ``leave`` won't fail after other things have been changed. Raises as that does."""
        await self.settle()
        self.check_present()
        if problem := await self._save(self.session):
            raise StorageError(problem)

    async def _save(self, session: Session) -> str:
        """Save a run and its class. Return an error message or an empty string."""
        await self.finish_writing()
        self._prepare_keeper(is_leaving=True)
        self._writing = saving = asyncio.create_task(asyncio.to_thread(self._save_files, build_document(session)))
        try:
            return await saving
        finally:
            self._writing = None
            if self._waiting:
                self._note()

    def _save_files(self, document: SaveDocument | None) -> str:
        problem = ""
        if self.keeper is not None:
            try:
                self.keeper.write()
            except StorageError as error:
                problem = f"The class is not saved: {error}."
        return ("" if document is None else keep_run(self.saves, document)) or problem

    def open(self, session: Session, request: Request | None = None) -> None:
        """Continue with another run. Without a ``request`` that gives it up, the present one must be saved."""
        self.session.given_up = request or self.session.given_up
        self._left = None
        self.session = session
        self._broadcast_count = len(session.simulation.history.records)

    async def close(self) -> str:
        """Save the run for the next start. Return an error message or an empty string. An error keeps the journal."""
        problem = await self._save(self.session)
        if problem:
            with suppress(OSError, StorageError):  # the disk may have room for a line, but not for a save
                await asyncio.to_thread(self._write_files, self._journal.build_line(self.session))
        if self.keeper is not None:
            self.keeper.close()
        self._journal.close(is_saved=not problem)
        if not problem:
            cache_run(self.session.simulation, self.session.checkpoints)
        return problem
