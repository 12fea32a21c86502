"""What the teacher has to decide before marks are written. Each front end adds how she does that there."""

from collections.abc import Sequence
from typing import Literal

from app.base.storage.errors import StorageError

Subject = Literal["column", "points", "set"]


class OpenQuestion(StorageError):
    """Marks would rest on a guess. The message gives the cause. Without a subject, the list has to be changed."""

    def __init__(self, cause: str, *subjects: Subject, candidates: Sequence[str] = ()) -> None:
        super().__init__(cause)
        self.subjects = subjects
        self.candidates = tuple(candidates)
        """The headings of the likely columns, or the names of what was handed in."""
