"""Draws a tree of futures, with one line for each.

All lines share one time axis, so an earlier moment is never to the right of a later one. The axis is not to scale.
Columns are used first to keep the tree's shape readable, then to separate close moments, and only then to show
durations. The history that all futures share is kept short.
"""

from collections.abc import Sequence
from itertools import accumulate, pairwise
from typing import Final, NamedTuple

from app.run.saves.family_tree import Branch

_SHARED_CELLS: Final = 3


class _Point(NamedTuple):
    """The start or the end of a line. At the same moment, starts come first."""

    time_us: int
    is_end: bool = False


def measure_width(branches: Sequence[Branch]) -> int:
    """Return how many cells are needed to show from which line each branch starts."""
    return max(_compute_tight_columns(branches).values()) + 1


def draw_lines(branches: Sequence[Branch], width: int) -> list[str]:
    """Return a line of so many cells for each branch."""
    columns = _compute_columns(branches, width)
    lines = []
    rising: dict[int | None, set[int]] = {}  # the columns of vertical lines, by the future that they lead up to
    for branch in reversed(branches):
        start = columns[_Point(branch.start_us)]
        end = columns[_Point(branch.end_us, is_end=True)]
        forks = rising.pop(branch.future, set())
        passing = set().union(*rising.values())
        cells = ["┃" if column in passing else " " for column in range(width)]
        cells[start:end] = ("┳" if column in forks else "━" for column in range(start, end))
        if branch.drawn_from is not None:
            cells[start] = "┣" if start in passing | forks else "┗"
            rising.setdefault(branch.drawn_from, set()).add(start)
        cells[end] = "●"
        lines.append("".join(cells))
    return lines[::-1]


def _compute_tight_columns(branches: Sequence[Branch]) -> dict[_Point, int]:
    """Return the leftmost columns, in order of time, at which each fork is between the two ends of its line."""
    by_future = {branch.future: branch for branch in branches}
    to_the_left: dict[_Point, list[_Point]] = {}
    for branch in branches:
        start = _Point(branch.start_us)
        to_the_left.setdefault(start, [])
        to_the_left.setdefault(_Point(branch.end_us, is_end=True), []).append(start)
        if branch.drawn_from is not None:
            above = by_future[branch.drawn_from]
            to_the_left[start].append(_Point(above.start_us))
            to_the_left[_Point(above.end_us, is_end=True)].append(start)
    columns: dict[_Point, int] = {}
    column = 0
    for point in sorted(to_the_left):
        column = max([column, *(columns[other] + 1 for other in to_the_left[point] if other < point)])
        columns[point] = column
    return columns


def _compute_columns(branches: Sequence[Branch], width: int) -> dict[_Point, int]:
    """Return the column of each point."""
    tight = _compute_tight_columns(branches)
    needed = max(tight.values())
    spare = width - 1 - needed
    if spare < 0:
        return {point: column * (width - 1) // needed for point, column in tight.items()}
    steps = [right - left for left, right in pairwise(tight.values())]
    spans_us = [right.time_us - left.time_us for left, right in pairwise(tight)]
    merged = [gap for gap, step in enumerate(steps) if step == 0]
    for gap in sorted(merged, key=spans_us.__getitem__, reverse=True)[:spare]:
        steps[gap] = 1
    steps[0] += min(_SHARED_CELLS - 1, width - 1 - sum(steps))
    spare = width - 1 - sum(steps)
    since_fork_us = [0, *accumulate(spans_us[1:], initial=0)]
    total_us = max(1, since_fork_us[-1])
    positions = zip(tight, accumulate(steps, initial=0), since_fork_us, strict=True)
    return {point: column + spare * passed_us // total_us for point, column, passed_us in positions}
