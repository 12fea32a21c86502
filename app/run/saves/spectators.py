"""How a program knows that ``chainroom watch`` follows it.

Each spectator holds the lock of an empty file beside the journal. The system releases the lock however the spectator
ends, so a file that can be locked is a leftover.
"""

import os
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

from app.base.storage.errors import StorageBusy, StorageError
from app.run.saves.journal import lock_file, read_writer, release_lock

_SUFFIX: Final = ".spectator"


class Seat:
    """A spectator's sign of life."""

    def __init__(self) -> None:
        self._name = os.urandom(6).hex()
        self._path = Path()
        self._lock: Any = None

    def take(self, journal: Path) -> None:
        """Sign in with the writer of a journal. Call it regularly, since others may delete the file."""
        path = journal.with_name(f".{read_writer(journal)}-{self._name}{_SUFFIX}")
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


def has_spectators(directory: Path, writer: str) -> bool:
    """Return whether anyone follows the journals of a writer. Removes what killed spectators have left."""
    is_followed = False
    with suppress(OSError):
        for path in directory.glob(f".*{_SUFFIX}.lock"):
            try:
                release_lock(lock_file(path.with_suffix("")))
            except StorageBusy:
                is_followed |= path.name.startswith(f".{writer}-")
            except StorageError:
                continue
    return is_followed
