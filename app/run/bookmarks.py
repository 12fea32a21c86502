"""The bookmarks of an open run."""

from collections.abc import Iterable, Iterator, Sequence
from typing import overload

from chain.replay import Bookmark


class Bookmarks(Sequence[Bookmark]):  # noqa: PLW1641  # it changes, so it has no hash
    """Bookmarks in the order of time, and the one that the user has stepped to. They change in place."""

    def __init__(self, marks: Iterable[Bookmark] = ()) -> None:
        self._marks = tuple(marks)
        self.slide: Bookmark | None = None
        """The caption that the user has stepped to or is given time to read (app/timeline/slides.py), or None."""

    @overload
    def __getitem__(self, index: int) -> Bookmark: ...

    @overload
    def __getitem__(self, index: slice) -> Sequence[Bookmark]: ...

    def __getitem__(self, index: int | slice) -> Bookmark | Sequence[Bookmark]:
        return self._marks[index]

    def __iter__(self) -> Iterator[Bookmark]:
        return iter(self._marks)

    def __len__(self) -> int:
        return len(self._marks)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Sequence) and self._marks == tuple(other)

    def __repr__(self) -> str:
        return f"Bookmarks({self._marks})"

    def list_until(self, time_us: int) -> list[Bookmark]:
        """Return those up to a moment, including it."""
        return [mark for mark in self._marks if mark.time_us <= time_us]

    def add(self, mark: Bookmark) -> None:
        """Add a bookmark after the others of its moment."""
        self._sort([*self._marks, mark])

    def remove(self, old: Bookmark) -> None:
        """Remove this very bookmark, and none that is equal to it."""
        self._marks = tuple(mark for mark in self._marks if mark is not old)
        if self.slide is old:
            self.slide = None

    def replace(self, old: Bookmark, new: Bookmark) -> None:
        """Put a bookmark in the place of another, or add it if that is gone."""
        if any(mark is old for mark in self._marks):
            self._sort(new if mark is old else mark for mark in self._marks)
        else:
            self.add(new)
        if self.slide is old:
            self.slide = new

    def replace_all(self, marks: Iterable[Bookmark]) -> None:
        """Take other bookmarks, in their order."""
        self._marks = tuple(marks)

    def _sort(self, marks: Iterable[Bookmark]) -> None:
        self._marks = tuple(sorted(marks, key=lambda mark: mark.time_us))
