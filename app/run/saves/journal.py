"""The journal of the open run: an append-only file that limits losses from a crash to a few seconds.

Each line is a JSON object. The first one identifies the run. Every line contains the new commands and digests, the
current time and all bookmarks, so that together they form a saved run (chain/replay.py). Lines also contain what is on
screen, for spectators (app/terminal/audience.py), and when they were written.

A crash can cut off the last line, which is then ignored. Any other damage is found by a checksum in each line, which
continues that of the line before. The run is then restored as far as possible (journal_repair.py), and the journal is
kept, with a marker beside it so that it is read only once.

The program holds the journal's lock while writing. An unlocked journal was left by a crash or a failed save, and the
next start saves its run. A journal is deleted only once a save has its work (app/run/destroying.py).
"""

import os
import re
import time
import zlib
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, NamedTuple

import msgspec
from msgspec.structs import replace

from app.base.storage.atomic import FILE_MODE, explain_errors, make_directory
from app.base.storage.errors import MissingFile, NewerFile, StorageBusy, StorageError
from app.base.storage.saves import SaveDocument
from app.run.destroying import erase_file, remove_journal
from app.run.saves.journal_repair import repair_run
from app.run.session import Session
from app.run.tag import FAMILY, NOTES, ORIGIN, TAG, read_tag
from app.run.work import PAUSED, RESULT, SCHEDULED
from chain.errors import InvalidReplay
from chain.replay import FORMAT, FORMAT_VERSION, LINE, get_format_version, read, record
from chain.rules_version import RULES_VERSION
from chain.scenario import Scenario, to_table
from chain.simulation.history import SHORT_DIGEST_BYTES
from chain.simulation.simulation import Simulation

SUFFIX: Final = ".journal"
_WRITER_BYTES: Final = 3
_TEXT_KINDS: Final = (NOTES, SCHEDULED, TAG, FAMILY, ORIGIN)
"""The texts of a view that become highlights. Only earlier releases wrote notes, a family and an origin."""
_OPEN_FLAGS: Final = os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_APPEND | getattr(os, "O_BINARY", 0)
"""Without O_BINARY, Windows writes two bytes for each line end."""
_LINE_START: Final = b'{"view":{'
_CHECKSUM: Final = re.compile(rb'\{"view":\{"checksum":(\d{1,10}),')
"""It is in the view, because earlier releases refuse unknown keys anywhere else."""


class NotStored(OSError):
    """A change was made, but is not on disk yet. The message names no file, so anybody may read it."""

    def __str__(self) -> str:
        return str(self.strerror)


def to_not_stored(error: BaseException) -> NotStored:
    """Return a failure to write with only the system's reason for it."""
    if isinstance(error, StorageBusy):
        return NotStored(None, "another chainroom is using its files")
    cause: BaseException | None = error
    while cause is not None and not isinstance(cause, OSError):
        cause = cause.__context__
    if cause is None or not cause.strerror:
        return NotStored(None, "a file can't be written")
    return NotStored(cause.errno, cause.strerror)


class _WrittenRun:
    """The run that the lines of a journal add up to."""

    def __init__(self, session: Session | None = None) -> None:
        self.session = session
        self._document: SaveDocument = {}
        self._view: dict[str, Any] = {}

    def add(self, addition: dict[str, Any]) -> None:
        """Add a decoded line. One that raises leaves the run unchanged."""
        view = msgspec.convert(addition.pop("view", {}), dict[str, Any])
        msgspec.convert([*(view.get(kind, "") for kind in _TEXT_KINDS), *view.get(RESULT, ())], list[str])
        msgspec.convert(view.get("written_s", 0.0), float)
        news = {"rolling": addition.pop("rolling"), "short": addition.pop("short")}
        commands = addition.pop("commands")
        document = self._document
        read(document | addition | {"commands": commands, "digests": news, "highlights": ()})
        document |= addition
        document.setdefault("commands", []).extend(commands)
        digests = document.setdefault("digests", {"rolling": [], "short": ""})
        digests["rolling"] += news["rolling"]
        digests["short"] += news["short"]
        if document["rules_version"] < 5:  # chain/simulation/unlogged_commands.py
            events = len(digests["short"]) // (2 * SHORT_DIGEST_BYTES)
            line_end = {"time_us": document["end_us"], "kind": LINE, "text": str(events)}
            document.setdefault("highlights", []).append(line_end)
        self._view |= view

    @property
    def written_s(self) -> float:
        """When the last line was written; 0 for earlier releases, which did not record it."""
        return float(self._view.get("written_s", 0.0))

    def build_document(self) -> SaveDocument:
        """Return the run, or nothing for a recording."""
        return _add_view(self._document, self._view)


class Journal:
    """Writes a session's run. Call ``build_line`` on the event loop, the other methods from one thread at a time."""

    def __init__(self, directory: Path) -> None:
        self.writer = os.urandom(_WRITER_BYTES).hex()
        """Begins the names of all its files, so that a spectator stays attached when the run changes."""
        self._directory = directory
        self._file: int | None = None
        self._path = directory
        self._lock: Any = None
        self._written = _WrittenRun()
        self._replaced: list[tuple[Path, Any, _WrittenRun]] = []
        """Journals to remove once the current one has its first line."""
        self._session: Session | None = None
        """That of the latest line."""
        self._begin()

    def _begin(self) -> None:
        self._simulation: Simulation | None = None
        self._counts = (0, 0, 0)
        self._state: tuple[Any, ...] = ()
        self._size = 0
        self._rest = b""
        self._checksum = 0

    @property
    def is_behind(self) -> bool:
        """Whether a write failed. The next ``write`` retries, even with an empty line."""
        return bool(self._rest)

    @property
    def is_gone(self) -> bool:
        """Whether another program, such as a sync client, has deleted the file. The next line begins a new one."""
        return self._file is not None and not os.path.exists(self._path)

    def build_line(
        self, session: Session, page: str = "", lesson: object = None, projection: object = None
    ) -> dict[str, Any]:
        """Return the changes since the last line, or an empty dictionary.

        ``lesson`` is the position on a lesson's own screen, if that is shown. ``projection`` is for spectators.
        """
        if self.is_gone:
            self._begin()
        run = session.simulation
        history = session.simulation.history
        view: dict[str, Any] = {
            "cursor_us": None if session.is_live else session.cursor_us,
            "speed": session.speed,
            "is_playing": session.is_playing,
            "page": page,
            "is_recording": session.replay is not None,
            TAG: replace(session.tag, revision=0),  # for the comparison with the line before
        }
        if lesson is not None:
            view["lesson"] = lesson
        if projection is not None:
            view["projection"] = projection
        if session.bookmarks.slide in session.bookmarks:
            view["slide"] = session.bookmarks.index(session.bookmarks.slide)
        if session.scheduled:
            view[SCHEDULED] = " ".join(session.scheduled)
        results = dict(session.results)
        state = (run, run.now_us, run.world.kernel.steps, len(run.log), tuple(session.bookmarks), view, results)
        if state == self._state or session.is_busy or session.catch_up_us is not None:
            return {}
        line: dict[str, Any] = {"view": view | {TAG: session.stamp().encode(), "written_s": time.time()}}
        if results and (run is not self._simulation or results != self._state[-1]):
            line["view"][RESULT] = session.encode_results()
        if run is not self._simulation:
            assert isinstance(run.scenario, Scenario)
            line |= {"format": FORMAT, "rules_version": run.rules_version}
            line |= {"scenario": to_table(run.scenario), "seed": run.seed}
            self._session = session
            self._simulation = run
            self._counts = (0, 0, 0)
        commands, rolling, short = self._counts
        line |= {"end_us": run.now_us, "steps": run.world.kernel.steps, "digest": run.compute_digest()}
        line |= {"format_version": get_format_version(session.bookmarks, run.log)}
        line |= {"bookmarks": list(session.bookmarks), "commands": run.log[commands:]}
        line |= {"rolling": history.rolling[rolling:], "short": history.short_digests[short:].hex()}
        self._state = state
        self._counts = (len(run.log), len(history.rolling), len(history.short_digests))
        return line

    def write(self, line: dict[str, Any]) -> None:
        """Append a line and sync it to disk. Raises NotStored; ``is_behind`` is then true."""
        try:
            self._append(line)
        except (OSError, StorageError) as error:
            raise to_not_stored(error) from error

    def _append(self, line: dict[str, Any]) -> None:
        if "format" in line:
            self._close_file()
            self._written = _WrittenRun(self._session)
            self._size = 0
            self._rest = b""
            self._checksum = 0
        if line:
            encoded = msgspec.json.encode(line)
            self._written.add(msgspec.json.decode(encoded))
            content = encoded.removeprefix(_LINE_START)
            self._checksum = zlib.crc32(content, self._checksum)
            self._rest += b'%s"checksum":%d,%s\n' % (_LINE_START, self._checksum, content)
        if self._file is None:
            self._open()
        assert self._file is not None
        os.ftruncate(self._file, self._size)  # remove a partial line from a failed attempt
        rest = self._rest
        while rest:
            rest = rest[os.write(self._file, rest) :]
        os.fsync(self._file)
        self._size = self._size + len(self._rest)
        self._rest = b""
        self._remove_replaced()

    def _open(self) -> None:
        make_directory(self._directory)
        path = self._directory / f"{self.writer}{os.urandom(3).hex()}{SUFFIX}"
        lock = lock_file(path)
        try:
            self._file = os.open(path, _OPEN_FLAGS, FILE_MODE)
        except OSError:
            release_lock(lock)
            raise
        self._path = path
        self._lock = lock

    def _close_file(self) -> None:
        if self._file is not None:
            os.close(self._file)
            self._file = None
            self._replaced.append((self._path, self._lock, self._written))

    def _remove_replaced(self) -> None:
        while self._replaced:
            path, lock, written = self._replaced.pop()
            remove_journal(path, written.build_document(), written.session.given_up if written.session else None)
            release_lock(lock)

    def close(self, *, is_saved: bool = True) -> None:
        """Close the journal, and delete it if its run has been saved. The next line begins a new one."""
        self._close_file()
        if is_saved:
            self._remove_replaced()
        for _, lock, _ in self._replaced:
            release_lock(lock)
        self._replaced = []
        self._begin()


class Abandoned(NamedTuple):
    """A run left by a crashed program."""

    document: SaveDocument
    written_s: float
    """When the last line of its journal was written."""
    problem: str
    """Reason that it was not saved, or empty. Without a document, what could not be read."""

    def describe(self) -> str:
        """Return the problem as a message."""
        if self.document:
            return f"An earlier run could not be saved. Its journal has been kept: {self.problem}"
        return f"A journal could only be partly read, so its file has been kept: {self.problem}"


class _JournalContent(NamedTuple):
    """What can be read of a journal."""

    document: SaveDocument
    written_s: float
    damaged_line: int
    """The number of the first line that is damaged, or 0."""


def find_journal(directory: Path) -> Path:
    """Return the latest journal that another program is writing. Raises MissingFile."""
    for path in iter_open(directory):
        return path
    raise MissingFile(f"No other chainroom instance is using {directory} for its saves.")


def iter_open(directory: Path, writer: str = "") -> Iterator[Path]:
    """Yield the journals that are being written, by one writer or by any, latest first. Raises StorageError."""
    return filter(is_locked, reversed(_list(directory, writer)))


def has_ended(journal: Path) -> bool:
    """Return whether a journal is gone, or its writer has begun another."""
    return _list(journal.parent, read_writer(journal))[-1:] != [journal]


def read_writer(journal: Path) -> str:
    """Return the ``Journal.writer`` of a file."""
    return journal.name[: 2 * _WRITER_BYTES]


def is_open(directory: Path, run_id: str) -> bool:
    """Return whether a program is writing the journal of a run."""
    for path in _list(directory):
        with suppress(OSError, StorageError):
            if is_locked(path) and (document := read_journal(path)) and read_tag(document).id == run_id:
                return True
    return False


def take_abandoned(directory: Path, save: Callable[[SaveDocument, float], str]) -> Iterator[Abandoned]:
    """Save the runs left by crashed programs, oldest first. Journals that cannot be saved are kept.

    ``save`` takes a run and the time of its last write. It returns an error message, or an empty string.
    """
    for path in sorted(_list(directory), key=_read_time):
        lock = None
        problem = ""
        try:
            lock = lock_file(path)
        except StorageBusy:
            continue
        except StorageError as error:  # the directory may be read-only
            problem = str(error)
        try:
            found = _take(path, save, problem)
        except FileNotFoundError:  # handled by another program meanwhile
            found = []
        except OSError as error:
            found = [Abandoned({}, 0.0, f"{path} cannot be read: {error.strerror}")]
        except NewerFile as error:
            found = [Abandoned({}, 0.0, str(error))]
        finally:
            if lock is not None:
                release_lock(lock)
        yield from found


def _take(path: Path, save: Callable[[SaveDocument, float], str], problem: str) -> list[Abandoned]:
    """Save the run of a journal unless there is a ``problem``. Return the run and any damage."""
    content = _read(path)
    damage = ""
    if content.damaged_line:
        content, damage = _repair(path, content)
    document, written_s, _ = content
    if document and not problem:
        problem = save(document, written_s)
    found = [Abandoned(document, written_s, problem)] if document else []
    if damage:
        if not problem:
            with suppress(OSError):  # then the next start reads it again
                _get_marker(path).touch(FILE_MODE)
        found.append(Abandoned({}, written_s, f"{path}: {damage}"))
    elif not problem:
        remove_journal(path, document)
    return found


def _repair(path: Path, intact: _JournalContent) -> tuple[_JournalContent, str]:
    """Return as much of a damaged journal's run as can be restored, and a description of the damage."""
    lines = path.read_bytes().splitlines(keepends=True)
    damage = f"line {intact.damaged_line} of {len(lines)} is damaged"
    if not _is_complete(lines[-1]):
        lines.pop()
    repaired = repair_run(lines)
    if repaired is None or repaired.line_count < intact.damaged_line:
        return intact, f"{damage}, so everything from there on is left out"
    recorded = msgspec.json.encode(record(repaired.simulation, repaired.bookmarks))
    document = _add_view(msgspec.json.decode(recorded), repaired.view)
    content = intact._replace(document=document, written_s=repaired.view.get("written_s", intact.written_s))
    if repaired.line_count < len(lines):
        return content, f"{damage}, and everything after line {repaired.line_count} is left out"
    return content, f"{damage}, but the run was restored to its end"


def delete_abandoned(directory: Path, is_unwanted: Callable[[SaveDocument], bool]) -> None:
    """Delete the journals of some runs, also damaged ones, unless a program is writing them. Raises StorageError."""
    for path in directory.glob(f"*{SUFFIX}"):
        delete_unless_open(path, lambda journal: is_unwanted(_read(journal).document))


def delete_unless_open(path: Path, is_unwanted: Callable[[Path], bool] = lambda _: True) -> None:
    """Delete a journal, unless a program is writing it. Raises StorageError."""
    try:
        lock = lock_file(path)
    except StorageBusy:
        return
    try:
        with explain_errors(path, "cannot be read: %s"), suppress(FileNotFoundError, NewerFile):
            if is_unwanted(path):
                for file in (path, _get_marker(path)):
                    erase_file(file)
    finally:
        release_lock(lock)


def _get_marker(path: Path) -> Path:
    """Return the file which says that all that is readable in a damaged journal has been saved."""
    return path.with_name(f"{path.name}.damaged")


def _read_time(path: Path) -> float:
    try:
        return _read(path).written_s
    except OSError, NewerFile:
        return 0.0


def _list(directory: Path, writer: str = "") -> list[Path]:
    """Return the journals, oldest first. Other programs may delete them at any time."""
    found = []
    for path in directory.glob(f"{writer}*{SUFFIX}"):
        with suppress(OSError):
            if not _get_marker(path).exists():
                found.append((path.stat().st_mtime, path))
    return [path for _, path in sorted(found)]


def read_journal(path: Path) -> SaveDocument:
    """Return the run up to its first unreadable line. Empty if there is none or the run is a recording."""
    try:
        return {} if _get_marker(path).exists() else _read(path).document
    except NewerFile:
        return {}


def _read(path: Path) -> _JournalContent:
    """Read a journal as far as possible. Raises NewerFile, OSError."""
    run = _WrittenRun()
    damaged_line = 0
    checksum = 0
    for number, line in enumerate(path.read_bytes().splitlines(keepends=True), 1):
        try:
            addition = _decode_line(line, path)
            checksum = _check_line(line, checksum)
            run.add(addition)
        except msgspec.DecodeError, InvalidReplay, ValueError, LookupError, TypeError, RecursionError:
            if _is_complete(line):
                damaged_line = number
            break
    return _JournalContent(run.build_document(), run.written_s or path.stat().st_mtime, damaged_line)


def _is_complete(line: bytes) -> bool:
    """Return whether a line has its end. Otherwise it is the last one, cut off by a crash."""
    return line.endswith((b"\n", b"\r"))


def _check_line(line: bytes, previous: int) -> int:
    """Return the checksum of a line; earlier releases wrote none. Raises ValueError if it is wrong."""
    match = _CHECKSUM.match(line)
    if match is None:
        return previous
    checksum = zlib.crc32(line[match.end() :].rstrip(b"\r\n"), previous)
    if checksum != int(match[1]):
        raise ValueError("the line has changed, or the one before it is missing")
    return checksum


def _decode_line(line: bytes, path: Path) -> dict[str, Any]:
    """Return the content of a line. Raises NewerFile, DecodeError, TypeError."""
    addition = msgspec.json.decode(line, type=dict[str, Any])
    if addition.get("rules_version", 0) > RULES_VERSION or addition.get("format_version", 0) > FORMAT_VERSION:
        raise NewerFile(
            "was written by a newer version of chainroom. Update to open it. The file was left as it is", path
        )
    return addition


def _add_view(document: SaveDocument, view: dict[str, Any]) -> SaveDocument:
    """Return a run with its stopped clock and the texts of its view, or nothing for a recording."""
    if view.get("is_recording") or "scenario" not in document:
        return {}
    texts = [] if view.get("is_playing", True) else [(PAUSED, "")]
    texts += [(kind, view[kind]) for kind in _TEXT_KINDS if view.get(kind)]
    texts += [(RESULT, text) for text in view.get(RESULT, ())]
    added = [{"time_us": document["end_us"], "kind": kind, "text": text} for kind, text in texts]
    return document | {"highlights": [*document.get("highlights", ()), *added]}


def list_pauses(session: Session) -> tuple[dict[str, Any], ...]:
    """Return the highlight that keeps the clock stopped when the run is opened, if it is stopped."""
    return () if session.is_playing else ({"time_us": session.cursor_us, "kind": PAUSED, "text": ""},)


def lock_file(path: Path) -> Any:
    """Return the lock of a file, such as a journal. Raises StorageBusy, StorageError."""
    from filelock import FileLock, Timeout

    # One thread writes a journal, and another closes it.
    lock = FileLock(f"{path}.lock", timeout=0, mode=FILE_MODE, thread_local=False)
    with explain_errors(path, "cannot be locked: %s", is_writing=True):
        try:
            lock.acquire()
        except Timeout:
            raise StorageBusy("is being written by another chainroom instance", path) from None
    return lock


def is_locked(path: Path) -> bool:
    """Return whether a program holds the lock of a file. Removes a lock that is left over. Raises StorageError."""
    try:
        release_lock(lock_file(path))
    except StorageBusy:
        return True
    return False


def release_lock(lock: Any) -> None:
    """Release a lock, and delete its file."""
    lock.release()
    with suppress(OSError):
        Path(lock.lock_file).unlink(missing_ok=True)
