"""The futures of one run as a tree: which run each has left, and from which line it is drawn.

The two can differ. Suppose that B leaves A at 2:00, and C then leaves B at 1:00. The parent of C is B. But at 1:00,
B was still the same as A and has no line of its own, so C is drawn from the line of A.
"""

from bisect import bisect_left, bisect_right, insort
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from itertools import compress, count
from operator import ne
from typing import Final, NamedTuple

from msgspec.json import encode

from app.base.storage.saves import SaveDocument
from app.run.differences import NOT_OF_SETUP
from app.run.tag import RunTag
from chain.simulation.history import SHORT_DIGEST_BYTES

_DIGITS_PER_EVENT: Final = 2 * SHORT_DIGEST_BYTES
_Command = tuple[int, bytes]
"""Its time, and what it is compared by."""


@dataclass(eq=False)
class Future:
    """A run of a family."""

    tag: RunTag
    document: SaveDocument

    @cached_property
    def digests(self) -> str:
        return str(self.document["digests"]["short"])

    @cached_property
    def setup(self) -> dict[tuple[str, str], bytes]:
        """The values of its scenario by table and key. The protocol's count as one, since it has only those set."""
        values: dict[tuple[str, str], bytes] = {}
        for name, table in self.document["scenario"].items():
            parts = table if isinstance(table, dict) and name not in ("consensus", "public") else {"": table}
            values |= {(name, key): encode(part, order="sorted") for key, part in parts.items()}
        return {key: value for key, value in values.items() if key[0] not in NOT_OF_SETUP}

    def has_setup_of(self, other: Future) -> bool:
        """Return whether two runs can have the same past. A save of an earlier release lacks the keys added since."""
        return all(other.setup.get(key, value) == value for key, value in self.setup.items())

    @cached_property
    def commands(self) -> list[_Command]:
        return [(entry["time_us"], encode(entry["command"])) for entry in self.document["commands"]]

    @cached_property
    def command_kinds(self) -> list[_Command]:
        return [(entry["time_us"], encode(entry["command"]["command"])) for entry in self.document["commands"]]


class Branch(NamedTuple):
    """Where a future is in the tree. Futures are given by their positions in the family."""

    future: int
    parent: int | None
    """The run that it has left. If that is deleted or not recorded, the one with the longest shared past."""
    left_us: int
    inherited: int
    """How many of its commands it has from its parent."""
    drawn_from: int | None
    """The ancestor on whose line its own line starts."""
    start_us: int
    end_us: int


def arrange(family: Sequence[Future]) -> list[Branch]:
    """Return the futures from the root down, each followed by those that are drawn from its line.

    Of those, the latest comes first, so that no lines cross.
    """
    branches: dict[int, Branch] = {}
    for index, parent in _find_parents(family).items():
        branches[index] = _build_branch(family, index, parent)
        _attach(family, branches, index)
    children: dict[int | None, list[Branch]] = {}
    for branch in sorted(branches.values(), key=lambda branch: (branch.start_us, -family[branch.future].tag.number)):
        children.setdefault(branch.drawn_from, []).append(branch)
    ordered = []
    waiting = children[None]
    while waiting:
        ordered.append(waiting.pop())
        waiting += children.get(ordered[-1].future, ())
    return ordered


def _build_branch(family: Sequence[Future], index: int, parent: int | None) -> Branch:
    future = family[index]
    end_us = future.document["end_us"]
    left_us = inherited = start_us = 0
    if parent is not None:
        left_us = max(0, _find_leaving(future, family[parent]))
        inherited = _count_inherited(future, family[parent], left_us)
        start_us = min(left_us, end_us, family[parent].document["end_us"])
    return Branch(index, parent, left_us, inherited, drawn_from=parent, start_us=start_us, end_us=end_us)


def _attach(family: Sequence[Future], branches: dict[int, Branch], index: int) -> None:
    """Move a branch up to the ancestor whose line has the moment at which it starts."""
    start_us = branches[index].start_us
    while (above := branches[index].drawn_from) is not None and start_us < branches[above].start_us:
        further = branches[above].drawn_from
        if further is not None and family[further].has_setup_of(family[above]):
            branches[index] = branches[index]._replace(drawn_from=further)
        else:  # another setup has recomputed the whole past, so that line is extended back instead
            branches[above] = branches[above]._replace(start_us=start_us)
            index = above


def _find_parents(family: Sequence[Future]) -> dict[int, int | None]:
    """Return each future's parent, with parents before their children.

    A deleted run is represented by the future that left it last, since that has most of its past.
    """
    by_stay = sorted(enumerate(family), key=lambda pair: (not pair[1].tag.is_switched, pair[1].tag.branched_us or 0))
    positions = {future.tag.parent: index for index, future in by_stay if future.tag.parent}
    positions |= {future.tag.id: index for index, future in enumerate(family)}
    recorded = [positions.get(future.tag.parent) for future in family]
    waiting = sorted(range(len(family)), key=lambda index: _rank_by_age(family[index].tag))
    parents: dict[int, int | None] = {}
    by_digests: list[int] = []
    while waiting:
        ready = (index for index in waiting if recorded[index] in (None, index) or recorded[index] in parents)
        index = next(ready, waiting[0])  # a file may claim anything, such as a circle
        waiting.remove(index)
        parent = recorded[index]
        if parent not in parents:
            closest = _find_closest(family, by_digests, family[index].digests)
            candidates = (other for other in parents if other in closest)  # the oldest wins a tie
            parent = max(candidates, key=lambda other: _count_same_commands(family[index], family[other]), default=None)
        parents[index] = parent
        insort(by_digests, index, key=lambda other: family[other].digests)
    return parents


def _rank_by_age(tag: RunTag) -> tuple[bool, int, str]:
    return tag.id != tag.family, -1 if tag.branched_us is None else tag.branched_us, tag.id


def _find_closest(family: Sequence[Future], by_digests: Sequence[int], digests: str) -> set[int]:
    """Return the futures that share the most events with a run. When sorted by digests, they are its neighbours."""
    position = bisect_left(by_digests, digests, key=lambda index: family[index].digests)
    neighbours = by_digests[max(0, position - 1) : position + 1]
    length = max((_measure_shared_digits(digests, family[index].digests) for index in neighbours), default=0)
    first = bisect_left(by_digests, digests[:length], key=lambda index: family[index].digests[:length])
    stop = bisect_right(by_digests, digests[:length], key=lambda index: family[index].digests[:length])
    return {*by_digests[first:stop]}


def _measure_shared_digits(digests: str, others: str) -> int:
    lengths = range(_DIGITS_PER_EVENT, len(digests) + 1, _DIGITS_PER_EVENT)
    return _DIGITS_PER_EVENT * bisect_left(lengths, True, key=lambda length: not others.startswith(digests[:length]))


def _get_commands(one: Future, other: Future) -> tuple[list[_Command], list[_Command]]:
    """Return the commands of two runs for comparison. Under another setup, payments are signed again."""
    if one.has_setup_of(other):
        return one.commands, other.commands
    return one.command_kinds, other.command_kinds


def _count_same_commands(one: Future, other: Future) -> int:
    """Return how many commands come before the first difference."""
    ours, theirs = _get_commands(one, other)
    differences = compress(count(), map(ne, ours, theirs, strict=False))
    return next(differences, min(len(ours), len(theirs)))


def _count_inherited(child: Future, parent: Future, left_us: int) -> int:
    """Commands of the very moment of a branch may be from before it, or from after it."""
    ours, theirs = _get_commands(child, parent)
    shared = Counter(ours) & Counter(theirs)
    earlier = sum(time_us < left_us for time_us, _ in ours)
    return earlier + sum(number for (time_us, _), number in shared.items() if time_us == left_us)


def _find_leaving(child: Future, parent: Future) -> int:
    """Return when a future has left its parent. If that stands in for another, no later than their first difference."""
    tag = child.tag
    if tag.branched_us is not None and (tag.parent == parent.tag.id or (tag.is_switched and not tag.parent)):
        return tag.branched_us
    same = _count_same_commands(child, parent)
    times_us = [run.commands[same][0] for run in (child, parent) if same < len(run.commands)]
    own_us = child.document["end_us"] if tag.branched_us is None else tag.branched_us
    latest_us: int = min(own_us, parent.document["end_us"], *times_us)
    return latest_us
