"""Who has voted in the poll that is open, so that nobody votes twice after a restart.

This can't be in the class's record: compared with its backup, that would show a voter together with their vote. So it
is a file of its own, which is overwritten, and removed when the poll closes. It has only the ids of students,
sorted, since the last one would be the voter whom the backup lacks.

Two files can't be written in one step. This one follows the record, and a vote is confirmed after both. If a kill comes
in between, there are not as many voters as votes. Nobody's vote is then called counted, and the teacher is told to ask
again.
"""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final

import msgspec

from app.base.storage.atomic import read_whole, write_whole
from app.base.storage.errors import StorageError

Voters = Mapping[str, Sequence[str | int]]
"""Sorted ids of students, by the id of the round. Up to 0.8.0, it had nodes, by the number of the question."""
MAX_BYTES: Final = 1024 * 1024


class PollVoters:
    """The file of one class."""

    def __init__(self, directory: Path, class_id: str) -> None:
        self._path = directory / f"{class_id}.voters"
        self.stored: Voters = {}
        with suppress(StorageError, msgspec.DecodeError):
            self.stored = msgspec.json.decode(read_whole(self._path, MAX_BYTES), type=Voters)

    def store(self, voters: Voters) -> None:
        """Replace the file if they differ from it. After a failure, it lacks voters, which the next start notices."""
        if voters == self.stored:
            return
        with suppress(StorageError, OSError):
            if voters:
                write_whole(self._path, msgspec.json.encode(voters))
            else:
                self._path.unlink(missing_ok=True)
            self.stored = voters
