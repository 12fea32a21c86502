"""The futures of one run as a tree, and the lines that show when each has left its parent and how far it has come."""

from bisect import bisect_left
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import takewhile, zip_longest
from typing import Final, NamedTuple

from msgspec.json import encode

from app.base.storage.saves import SaveDocument
from app.run.tag import RunTag
from chain.simulation.history import SHORT_DIGEST_BYTES

MAX_INDENT: Final = 3
"""Deeper futures aren't indented further, so that their names stay readable. The lines still show their parents."""
_Command = tuple[int, bytes]
"""Its time, and what it is known by."""
_Pair = tuple[_Command | None, _Command | None]


class Future(NamedTuple):
    """A run of a family."""

    tag: RunTag
    document: SaveDocument


class Branch(NamedTuple):
    """Where a future is in the tree."""

    future: int
    """Its position in the family."""
    parent: int | None
    """The position of its parent among the branches."""
    left_us: int
    end_us: int
    inherited: int
    """How many of its commands it has from its parent."""
    prefix: str
    """What stands before its name."""


def arrange(family: Sequence[Future]) -> list[Branch]:
    """Return the futures from the root down, each followed by those that have left it."""
    parents = _find_parents(family)
    children: dict[int | None, list[tuple[int, int]]] = {}
    for index, parent in parents.items():
        left_us = 0 if parent is None else _find_leaving(family[index], family[parent])
        children.setdefault(parent, []).append((left_us, index))
    branches: list[Branch] = []
    waiting: list[tuple[int, int, int | None, tuple[bool, ...]]] = [(*children[None][0], None, ())]
    while waiting:
        left_us, index, parent, lasts = waiting.pop()
        document = family[index].document
        inherited = 0
        if parent is not None:
            inherited = _count_inherited(document, family[branches[parent].future].document, left_us)
        branches.append(Branch(index, parent, left_us, document["end_us"], inherited, prefix=_build_prefix(lasts)))
        for position, child in enumerate(sorted(children.get(index, ()), reverse=True)):
            waiting.append((*child, len(branches) - 1, (*lasts, position == 0)))
    return branches


def _count_inherited(document: SaveDocument, parent: SaveDocument, left_us: int) -> int:
    """Commands of the very moment of a branch may be from before it, or from after it."""
    shared = Counter(_iter_commands(document, parent)) & Counter(_iter_commands(parent, document))
    earlier = sum(1 for entry in document["commands"] if entry["time_us"] < left_us)
    return earlier + sum(count for (time_us, _), count in shared.items() if time_us == left_us)


def _build_prefix(lasts: Sequence[bool]) -> str:
    """``lasts`` says for each level whether the future there is the last of its siblings."""
    if not lasts:
        return ""
    rails = ("  " if is_last else "│ " for is_last in lasts[:-1][: MAX_INDENT - 1])
    return "".join(rails) + ("└ " if lasts[-1] else "├ ")


def _find_parents(family: Sequence[Future]) -> dict[int, int | None]:
    """Return each future's parent. If that isn't recorded, it is the one with the longest shared past.

    The place of a deleted run goes to the future that stayed with it longest, since that has most of its past.
    """
    by_stay = sorted(enumerate(family), key=lambda pair: (not pair[1].tag.is_switched, pair[1].tag.branched_us or 0))
    positions = {future.tag.parent: index for index, future in by_stay if future.tag.parent}
    positions |= {future.tag.id: index for index, future in enumerate(family)}
    recorded = [positions.get(future.tag.parent) for future in family]
    waiting = sorted(range(len(family)), key=lambda index: _rank_by_age(family[index].tag))
    parents: dict[int, int | None] = {}
    while waiting:
        ready = (index for index in waiting if recorded[index] == index or recorded[index] not in waiting)
        index = next(ready, waiting[0])  # a file may claim anything, such as a circle
        waiting.remove(index)
        parent = recorded[index]
        if parent not in parents:
            own = family[index].document
            parent = max(parents, key=lambda other: _measure_likeness(own, family[other].document), default=None)
        parents[index] = parent
    return parents


def _rank_by_age(tag: RunTag) -> tuple[bool, int]:
    return tag.id != tag.family, -1 if tag.branched_us is None else tag.branched_us


def _measure_likeness(one: SaveDocument, other: SaveDocument) -> tuple[int, int]:
    """Return how long two runs have the same events. Under different protocols, only their commands are alike."""
    digests, others = (str(document["digests"]["short"]) for document in (one, other))
    shared = bisect_left(range(len(digests) + 1), True, key=lambda length: not others.startswith(digests[:length]))
    return shared // (2 * SHORT_DIGEST_BYTES), sum(1 for _ in takewhile(_is_same, _pair_commands(one, other)))


def _pair_commands(one: SaveDocument, other: SaveDocument) -> Iterator[_Pair]:
    return zip_longest(_iter_commands(one, other), _iter_commands(other, one))


def _iter_commands(run: SaveDocument, other: SaveDocument) -> Iterator[_Command]:
    """Yield a run's commands as they compare with another's. Under another protocol, payments are signed again."""
    protocols = {str(document["scenario"].get("consensus", {}).get("protocol")) for document in (run, other)}
    for entry in run["commands"]:
        yield entry["time_us"], encode(entry["command"] if len(protocols) == 1 else entry["command"]["command"])


def _is_same(pair: _Pair) -> bool:
    return pair[0] == pair[1]


def _find_leaving(child: Future, parent: Future) -> int:
    """Return when a future has left its parent. If that stands in for another, no later than their first difference."""
    tag = child.tag
    if tag.branched_us is not None and (tag.parent == parent.tag.id or (tag.is_switched and not tag.parent)):
        return tag.branched_us
    different = next((pair for pair in _pair_commands(child.document, parent.document) if not _is_same(pair)), ())
    times_us = [command[0] for command in different if command is not None]
    own_us = child.document["end_us"] if tag.branched_us is None else tag.branched_us
    latest_us: int = min(own_us, parent.document["end_us"], *times_us)
    return latest_us


def draw_lines(branches: Sequence[Branch], width: int) -> list[str]:
    """Return a line of so many cells for each branch, all to one scale."""
    latest_us = max(1, *(branch.end_us for branch in branches))
    starts: list[int] = []
    for branch in branches:  # each has room for its corner and its end
        earliest = 0 if branch.parent is None else starts[branch.parent] + 1
        starts.append(min(width - 2, max(earliest, branch.left_us * (width - 1) // latest_us)))
    rows = [[" "] * width for _ in branches]
    for index, (branch, start) in enumerate(zip(branches, starts, strict=True)):
        forks = [starts[child] for child, other in enumerate(branches) if other.parent == index]
        end = min(width - 1, max(start + 1, branch.end_us * (width - 1) // latest_us, *forks))
        rows[index][start : end + 1] = "━" * (end - start) + "●"
        if branch.parent is not None:
            rows[index][start] = "┗"
            _join(rows, branch.parent, index, start)
    return ["".join(row) for row in rows]


def _join(rows: list[list[str]], parent: int, child: int, column: int) -> None:
    """Draw the way from a parent's line down to a child's. It passes in front of other lines."""
    rows[parent][column] = {"━": "┳", "┗": "┣"}.get(rows[parent][column], rows[parent][column])
    for row in rows[parent + 1 : child]:
        row[column] = {" ": "┃", "━": "┃", "┗": "┣"}.get(row[column], row[column])
