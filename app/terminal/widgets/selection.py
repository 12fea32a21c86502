"""Finds a chosen item again after its list has changed, without reading all of a long list."""

from collections.abc import Callable, Iterator
from itertools import takewhile
from typing import Final, NamedTuple

REACH: Final = 200
"""Distance from its expected places within which an item is sought."""
NEIGHBOURS: Final = 3
"""Items on each side that are remembered, for the case that the chosen one leaves."""
GetKey = Callable[[int], object]
"""Returns what tells the item at an index from the others, whatever else changes about it."""


class Selection(NamedTuple):
    """A chosen item, with its place in the list as that was when the item was last seen."""

    key: object
    row: int
    rows: int
    above: tuple[object, ...]
    """The keys of its neighbours, the nearest first."""
    below: tuple[object, ...]
    seen_us: int = 0
    """The latest moment of the run at which it was listed."""


def build_selection(row: int, rows: int, get_key: GetKey, seen_us: int = 0) -> Selection:
    """Return the selection of the item in a row."""
    above = range(row - 1, max(-1, row - 1 - NEIGHBOURS), -1)
    below = range(row + 1, min(rows, row + 1 + NEIGHBOURS))
    return Selection(get_key(row), row, rows, tuple(map(get_key, above)), tuple(map(get_key, below)), seen_us=seen_us)


def follow_choice(
    choice: Selection, rows: int, get_key: GetKey, at_us: int, reach: int = REACH
) -> tuple[int, Selection | None]:
    """Return the cursor's row in a list that shows a moment of the run, and what is chosen from now on.

    If the item is missing, a neighbour gets the cursor. The item stays chosen if it is only still to come.
    """
    row = find_row(choice, rows, get_key, reach)
    if get_key(row) == choice.key:
        return row, build_selection(row, rows, get_key, max(at_us, choice.seen_us))
    return row, choice if at_us < choice.seen_us else None


def find_row(selection: Selection, rows: int, get_key: GetKey, reach: int = REACH) -> int:
    """Return the row of a chosen item in the changed list. If it has left, return that of a neighbour."""
    above: dict[int, int] = {}
    below: dict[int, int] = {}
    for row in _iter_likely_rows(selection, rows, reach):
        key = get_key(row)
        if key == selection.key:
            return row
        if key in selection.above:
            above.setdefault(selection.above.index(key), row)
        elif key in selection.below:
            below.setdefault(selection.below.index(key), row)
    if above:
        return min(above[min(above)] + 1, rows - 1)
    return below[min(below)] if below else min(selection.row, rows - 1)


def _iter_likely_rows(selection: Selection, rows: int, reach: int) -> Iterator[int]:
    """Yield each row once, outwards from where the item is if the list has changed only above it, or only below."""
    starts = (selection.row + rows - selection.rows, selection.row)
    seen = set[int]()
    for distance in takewhile(lambda _: len(seen) < rows, range(reach)):
        for row in (start + side * distance for start in starts for side in (1, -1)):
            if 0 <= row < rows and row not in seen:
                seen.add(row)
                yield row
