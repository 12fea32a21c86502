"""The bookmarks of an open run."""

from collections.abc import Iterable, Iterator, Sequence
from typing import overload

from chain.replay import Bookmark


class Bookmarks(Sequence[Bookmark]):  # noqa: PLW1641  # it changes, so it has no hash
    """Bookmarks in the order of time, and the one that the user has stepped to. They change in place."""

    def __init__(self, bookmarks: Iterable[Bookmark] = ()) -> None:
        self._bookmarks = tuple(bookmarks)
        self.slide: Bookmark | None = None
        """The caption that the user has stepped to or is given time to read (app/timeline/slides.py), or None."""

    @overload
    def __getitem__(self, index: int) -> Bookmark: ...

    @overload
    def __getitem__(self, index: slice) -> Sequence[Bookmark]: ...

    def __getitem__(self, index: int | slice) -> Bookmark | Sequence[Bookmark]:
        return self._bookmarks[index]

    def __iter__(self) -> Iterator[Bookmark]:
        return iter(self._bookmarks)

    def __len__(self) -> int:
        return len(self._bookmarks)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Sequence) and self._bookmarks == tuple(other)

    def __repr__(self) -> str:
        return f"Bookmarks({self._bookmarks})"

    def list_until(self, time_us: int) -> list[Bookmark]:
        """Return those up to a moment, including it."""
        return [bookmark for bookmark in self._bookmarks if bookmark.time_us <= time_us]

    def add(self, bookmark: Bookmark, after: Bookmark | None = None) -> None:
        """Add a bookmark directly after one of its moment, by default the last."""
        end = next((end for end, other in enumerate(self._bookmarks, 1) if other is after), len(self._bookmarks))
        self._sort([*self._bookmarks[:end], bookmark, *self._bookmarks[end:]])

    def remove(self, old: Bookmark) -> None:
        """Remove this very bookmark, and none that is equal to it."""
        self._bookmarks = tuple(bookmark for bookmark in self._bookmarks if bookmark is not old)
        if self.slide is old:
            self.slide = None

    def replace(self, old: Bookmark, new: Bookmark) -> None:
        """Put a bookmark in the place of another, or add it if that is gone."""
        if any(bookmark is old for bookmark in self._bookmarks):
            self._sort(new if bookmark is old else bookmark for bookmark in self._bookmarks)
        else:
            self.add(new)
        if self.slide is old:
            self.slide = new

    def replace_all(self, bookmarks: Iterable[Bookmark]) -> None:
        """Take other bookmarks, in their order."""
        self._bookmarks = tuple(bookmarks)

    def _sort(self, bookmarks: Iterable[Bookmark]) -> None:
        self._bookmarks = tuple(sorted(bookmarks, key=lambda bookmark: bookmark.time_us))
