"""Writes the record of the class that a host serves, whenever it has changed.

The host writes the record before the journal. So after a kill the record may be ahead of the run, but never behind it.
The voters of an open poll come between the two (app/run/classes/poll_voters.py).
"""

import secrets
import time
from collections.abc import Callable
from contextlib import ExitStack
from typing import Final

from msgspec.structs import replace

from app.base.storage.errors import DamagedFile, NewerFile, StorageBusy, StorageError
from app.run.classes.edit_clock import EditClock
from app.run.classes.landmarks import find_landmark
from app.run.classes.links import find_class, join_class
from app.run.classes.migration import name_beginning
from app.run.classes.poll_voters import PollVoters, Voters
from app.run.classes.record import (
    MERGEABLE,
    SETTINGS,
    ClassRecord,
    get_path,
    hold_class,
    read_held_record,
    write_record,
)
from app.run.session import Session
from app.server.classroom.members import seat_members
from app.server.host import SessionHost
from chain.errors import CommandRefused
from chain.simulation.commands import LeaveNode, RequestCoins, TakeNode

_VIEW_KEYS: Final = ("scene", "podium_us", "timetable", "position", "has_begun")
"""The keys of the part ``stage`` that only say what the projector shows."""
Rewrite = Callable[[], None]
"""Writes a file again that has vanished. Any thread can call it. Raises StorageError."""


def _read_work(record: ClassRecord) -> ClassRecord:
    """Return a record without what changes when the teacher only looks at the class, or a phone reconnects."""
    stage = {key: value for key, value in record.parts.get("stage", {}).items() if value and key not in _VIEW_KEYS}
    return replace(
        record,
        students=tuple(replace(student, device="", joined_ms=0) for student in record.students),
        parts=record.parts | {"stage": stage},
        edited_ms=0,
        opened_s=0.0,
        speed=None,
        question="",
        left_s=None,
        landmarks={},
        sittings={},
    )


def _read_network_work(session: Session) -> tuple[str, int] | None:
    """Return a run's id and the index of its last command that a merge can't repeat, as it does seats and gifts."""
    log = session.simulation.log
    for index in reversed(range(len(log))):
        command = log[index].command
        is_gift = isinstance(command, RequestCoins) and index > 0 and isinstance(log[index - 1].command, TakeNode)
        if not (is_gift or isinstance(command, TakeNode | LeaveNode)):
            return session.tag.id, index
    return None


class RecordKeeper:
    """Holds the class of a host's run. A run without one gets a new class, which has no file until it is needed."""

    def __init__(self, host: SessionHost) -> None:
        """Raises StorageError, also if another program holds the class."""
        self._host = host
        self._session = host.session
        self._holding = ExitStack()
        self._is_holding = False
        self._sitting = secrets.token_hex(4)
        self._written: ClassRecord | None = None
        self._pending: ClassRecord | None = None
        self._build: Callable[[ClassRecord], ClassRecord] = lambda record: record
        self.list_rewrites: Callable[[], list[Rewrite]] = list
        """Returns what the class needs on disk besides its record and its run."""
        self._rewrites: list[Rewrite] = []
        stored = self._read()
        self.is_saved = stored is not None
        """Whether the class has a file, or gets one even before anything has happened in it."""
        self.record = stored or self._begin()
        """The class when it was last looked at."""
        self.poll_voters = PollVoters(host.saves.directory, self.record.id)
        self.list_poll_voters: Callable[[], Voters] = dict
        self._voters = self.poll_voters.stored
        """Those whose votes ``record`` has."""
        self.clock = EditClock(self.record.edited_ms)
        self._counted = _read_work(self.record)
        self._counted_network = _read_network_work(self._session)

    def follow(self, build: Callable[[ClassRecord], ClassRecord]) -> None:
        """Begin to record a class that has been loaded. ``build`` returns a record with what has happened in it.

        Loading may fill in defaults and give members their seats. That is no work, so it is counted from here.
        """
        self._build = build
        self.record = build(self.record)
        self._counted = _read_work(self.record)
        self._counted_network = _read_network_work(self._session)

    def _update(self) -> None:
        """Take the class as it is now. Nothing in the new record is changed later, so a thread can write it."""
        built = self._build(self.record)
        self._voters = self.list_poll_voters()
        edited = [key for key in SETTINGS if built.controls.get(key) != self.record.controls.get(key)]
        settings_ms = built.settings_ms | {key: self.clock.tick() for key in edited}
        self.record = replace(built, settings_ms=settings_ms, edited_ms=self.clock.latest_ms)

    def _read(self) -> ClassRecord | None:
        saves = self._host.saves
        known = find_class(saves, self._session)
        class_id = self._session.tag.class_id
        if not (class_id and any(saves.directory.glob(f"{get_path(saves, class_id).name}*"))):
            return known
        try:
            self._hold(class_id)
            return read_held_record(saves, class_id, saves.on_notice) or known
        except StorageError as error:
            if known is None or isinstance(error, StorageBusy | NewerFile | DamagedFile):
                raise
            return known  # a read-only folder still gives its reports

    def _begin(self) -> ClassRecord:
        """Return a new class. People who have come without their record keep its id, by which it is deleted."""
        tag = self._session.tag
        run = self._session.simulation
        beginning = name_beginning(run.seed, run.log)
        known_id = tag.class_id if beginning or tag.class_us is None else ""
        class_id = known_id or secrets.token_hex(4)
        if beginning and not known_id:  # up to 0.3.0, tokens had no salt
            return ClassRecord(class_id, beginnings=[beginning])
        return ClassRecord(class_id, salt=class_id)

    def _hold(self, class_id: str) -> None:
        if not self._is_holding:
            self._holding.enter_context(hold_class(self._host.saves, class_id))
            self._is_holding = True

    def enter(self, session: Session) -> None:
        """Make a run the class's network or its lesson, and the class the latest, even if the clock is behind."""
        if session is not self._session:
            self._note_landmark()
            self._session.class_name = self._session.class_name if session.is_lesson else ""
        self._session.is_served = False
        self._session = session
        session.is_served = True
        self.record = replace(
            self.record,
            network=self.record.network if session.is_lesson else session.tag.id,
            lesson=session.tag.id if session.is_lesson else "",
        )
        join_class(session, self.record)
        self.open_after(self.record.opened_s)

    def open_after(self, opened_s: float) -> None:
        """Make this class later than one that was opened at a time."""
        self.record = replace(self.record, opened_s=max(time.time(), self.record.opened_s, opened_s + 0.001))

    def _note_landmark(self) -> None:
        record = self.record
        landmarks = record.landmarks | {self._session.tag.id: find_landmark(self._session.simulation)}
        kept = {run_id: landmarks[run_id] for run_id in (record.network, record.lesson) if run_id in landmarks}
        self.record = replace(record, landmarks=kept)

    def note_loss(self) -> None:
        """Have the record written again, since the journal has vanished. If both have, so has the whole folder."""
        self._written = None
        if not get_path(self._host.saves, self.record.id).exists():
            self.poll_voters.stored = {}
            self._rewrites = [self._release, *self.list_rewrites()]  # the lock's file is gone, too

    def prepare(self, *, is_leaving: bool = False) -> None:
        """Take what ``write`` is to write. When a run is left, that is done anyway, so that the backup has it all."""
        if (session := self._host.session) is not self._session:  # as after evm_revert
            if not session.is_at_work:
                return
            try:
                seat_members(session, self.record.students)
            except CommandRefused:  # a state that was loaded may have too few nodes; the class stays as it was
                return
            self.enter(session)
        self._update()
        join_class(self._session, self.record)
        self.is_saved |= self.record.has_begun
        if is_leaving:
            self._note_landmark()
        if self.is_saved:
            self._count_work(is_leaving=is_leaving)
            if is_leaving or self.is_behind or self.record != self._written:
                self._pending = self.record

    def _count_work(self, *, is_leaving: bool) -> None:
        """Count the changes of this sitting. Of those to the network, only the first costs a write of the record."""
        if (work := _read_work(self.record)) != self._counted:
            self._counted = work
            self._count(self._sitting + MERGEABLE)
        is_due = not self._session.is_lesson and (is_leaving or self._sitting not in self.record.sittings)
        if is_due and (network := _read_network_work(self._session)) != self._counted_network:
            self._counted_network = network
            if network is not None:
                self._count(self._sitting)

    def _count(self, key: str) -> None:
        sittings = self.record.sittings
        self.record = replace(self.record, sittings=sittings | {key: sittings.get(key, 0) + 1})

    @property
    def is_behind(self) -> bool:
        """Whether ``write`` has something to do."""
        return self._pending is not None or bool(self._rewrites) or self._voters != self.poll_voters.stored

    def write(self) -> None:
        """Write what was prepared. Any thread can do this. Raises StorageError."""
        while self._rewrites:
            self._rewrites[0]()
            del self._rewrites[0]
        if self._pending is not None:
            self._hold(self._pending.id)
            write_record(self._host.saves, self._pending)
            self._written = self._pending
            self._pending = None
        self.poll_voters.store(self._voters)

    def close(self) -> None:
        """Let other programs have the class. Nothing more is written."""
        self._session.is_served = False
        self._host.keeper = None
        self._release()

    def _release(self) -> None:
        self._holding.close()
        self._is_holding = False
