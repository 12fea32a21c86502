"""How a program and ``chainroom watch`` know of each other.

Each spectator holds the lock of an empty file beside the journal. While it has spectators, so does the program, since
it has no journal between two runs. The system releases a lock however its holder ends, so a file that can be locked is
a leftover.
"""

import os
import time
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

from app.base.storage.errors import MissingFile, StorageError
from app.run.saves.journal import find_journal, is_locked, iter_open, lock_file, read_writer, release_lock

_SPECTATOR: Final = ".spectator"
_PRESENTER: Final = ".presenter"
PATIENCE_S: Final = 4.0
"""Time for a program to notice its first spectator, or for a new one to begin its journal."""


class _Sign:
    """A sign of life."""

    _path = Path()
    _lock: Any = None

    def _hold(self, path: Path) -> None:
        if self._lock is not None and path == self._path and os.path.exists(self._lock.lock_file):
            return
        self.leave()
        with suppress(StorageError):  # watching also works in a read-only folder
            self._lock = lock_file(path)
            self._path = path

    def leave(self) -> None:
        """Sign out."""
        if self._lock is not None:
            release_lock(self._lock)
            self._lock = None


class Seat(_Sign):
    """A spectator's sign of life."""

    def __init__(self) -> None:
        self._name = os.urandom(6).hex()

    def take(self, journal: Path) -> None:
        """Sign in with the writer of a journal. Call it regularly, since others may delete the file."""
        self._hold(journal.with_name(f".{read_writer(journal)}-{self._name}{_SPECTATOR}"))


class Lectern(_Sign):
    """The sign of life of a program that has spectators."""

    def take(self, directory: Path, writer: str) -> None:
        """Keep the spectators of a writer waiting for its next journal. Call it regularly."""
        self._hold(_get_lectern_path(directory, writer))


def _get_lectern_path(directory: Path, writer: str) -> Path:
    return directory / f".{writer}{_PRESENTER}"


class Interval:
    """A spectator's wait for the next journal, from the moment at which one has ended."""

    def __init__(self, ended: Path) -> None:
        self._directory = ended.parent
        self._writer = read_writer(ended)
        self._began_s = time.monotonic()
        self._known = {read_writer(journal) for journal in iter_open(self._directory)}

    def find_journal(self) -> Path:
        """Return the same program's next journal. After its end, prefer one that has started since.

        Raises MissingFile, StorageError.
        """
        journals = list(iter_open(self._directory, self._writer))
        is_early = time.monotonic() - self._began_s < PATIENCE_S
        if not (journals or is_early or is_locked(_get_lectern_path(self._directory, self._writer))):
            journals = sorted(iter_open(self._directory), key=lambda journal: read_writer(journal) in self._known)
        if not journals:
            raise MissingFile("the other instance has not begun its next run")
        return journals[0]


def wait_for_journal(directory: Path) -> Path:
    """Return the latest open journal, also of a program that has only just started. Raises MissingFile."""
    end_s = time.monotonic() + PATIENCE_S
    while not any(iter_open(directory)) and time.monotonic() < end_s:
        time.sleep(0.1)
    return find_journal(directory)


def has_spectators(directory: Path, writer: str) -> bool:
    """Return whether anyone follows the journals of a writer. Removes what killed programs have left."""
    is_followed = False
    with suppress(OSError):
        for lock in directory.glob(".*.lock"):
            sign = lock.with_suffix("")
            with suppress(StorageError):
                if sign.suffix in (_SPECTATOR, _PRESENTER) and is_locked(sign):
                    is_followed |= sign.name.startswith(f".{writer}-")
    return is_followed
