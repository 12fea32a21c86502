"""Protocol events: participants that joined, left, were elected or slashed, and final blocks that were undone.

Each block's state is compared with its parent's once, and the events are attributed to that block. If the protocol does
not penalize double signing, it is reported as well. Like the index in app/run/blocks/index.py, the log grows with the
run and includes events after the cursor.
"""

from bisect import bisect_right
from collections.abc import Iterator
from typing import Final, NamedTuple

from app.base.formatting import name_maker, name_node
from app.base.models import Tone
from app.run.cache import per_world
from app.run.protocols.finality import describe_undone, get_promise
from app.run.protocols.presentation import EventKind, get_presentation
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import find_final_conflict, find_undone, get_least_branch, is_never_final
from chain.simulation.reorgs import find_reorgs
from chain.simulation.world import World
from chain.units import Hash, TimeUs

TONES: Final[dict[EventKind, Tone]] = {
    "queued": "pending",
    "joined": "good",
    "leaving": "warning",
    "left": "muted",
    "not elected": "warning",
    "voted out": "warning",
    "slashed": "attack",
    "power": "pending",
    "leader": "good",
    "difficulty": "pending",
    "signed twice": "attack",
    "finality undone": "attack",
}


class MemberEvent(NamedTuple):
    """A change that concerns a participant."""

    time_us: TimeUs
    """Publication time of the block that caused it."""
    kind: EventKind
    text: str
    """Such as ``n03 was slashed``. Released lessons wait for parts of it, so its wording must stay."""
    node: int
    block: Hash
    why: str
    """The evidence, as a sentence."""
    noticed_us: TimeUs = TimeUs(0)
    """When it came to light, if that was later."""

    @property
    def tone(self) -> Tone:
        """The colour of its kind."""
        return TONES[self.kind]


class EventLog:
    """The events of one world in chronological order, updated incrementally."""

    def __init__(self) -> None:
        self.events: list[MemberEvent] = []
        self._count = 1  # genesis changes nothing
        self._last: dict[int, str] = {}  # by node
        self._best = 0  # index of the heaviest block so far
        self._is_contradicted = False  # whether nodes have finalized conflicting blocks
        self._undone: set[tuple[int, bool]] = set()  # (lowest height, is kept) of violations already reported

    def update(self, world: World) -> None:
        """Process blocks published since the last update."""
        for record in world.tree.records[self._count :]:
            self._log_undone(world, record)
            for event in find_events(world, record):
                if event.text != self._last.get(event.node):  # a competing block may cause the same event
                    self._last[event.node] = event.text
                    self.events.append(event)
        self._count = len(world.tree)

    def _log_undone(self, world: World, record: BlockRecord) -> None:
        """Report final blocks that were undone. Searches only if branches compete or finalized blocks conflict."""
        before = world.tree.records[self._best]
        best = world.tree.get_best(record.published_us)
        self._best = best.index
        if (record.parent is before and not self._is_contradicted) or is_never_final(world):
            return
        fork = world.tree.get_fork_point(before, record)
        is_long = max(before.height, record.height) >= fork.height + get_least_branch(world)
        if not (is_long or self._is_contradicted):
            return
        undone = find_undone(world, record.published_us, best)
        self._is_contradicted = undone is not None and undone.is_kept
        if undone is not None and (undone.first, undone.is_kept) not in self._undone:
            if undone.is_kept and find_final_conflict(world, record.published_us, range(world.node_count)) is None:
                return  # the heaviest branch is final for nobody: a pile of proposals, or a side without the quorum
            self._undone.add((undone.first, undone.is_kept))
            text = describe_undone(world, undone) + (", not for others" if undone.is_kept else ", then undone")
            block = undone.final.hash
            why = get_promise(world).keeps
            time_us = record.published_us
            if not undone.is_kept:  # the node had left them before this block
                earliest_us = self.events[-1].time_us if self.events else 0
                left = (reorg.time_us for reorg in find_reorgs(world) if reorg.node == undone.node)
                time_us = max((left_us for left_us in left if earliest_us <= left_us <= time_us), default=time_us)
            event = MemberEvent(time_us, "finality undone", text, node=undone.node, block=block, why=why)
            self.events.append(event._replace(noticed_us=record.published_us))

    def get_until(self, at_us: TimeUs) -> list[MemberEvent]:
        """Return the events that were known at a point in time."""
        return self.events[: bisect_right(self.events, at_us, key=lambda event: max(event.time_us, event.noticed_us))]


get_log = per_world(EventLog, EventLog.update)


def find_events(world: World, record: BlockRecord) -> Iterator[MemberEvent]:
    """Yield the events that a block caused or reveals."""
    presentation = get_presentation(world)
    parent = record.parent
    if parent is None:
        return
    for node, kind, words in presentation.find_events(world, parent, record):
        text = f"{name_node(world, node)} {words}" if node >= 0 else words
        why = "This block caused the change. Press enter to open it."
        yield MemberEvent(record.published_us, kind, text, node=node, block=record.hash, why=why)
    if presentation.unpunished and _has_twin(world, parent, record):
        text = f"{name_maker(world, record)} signed two blocks for one turn"
        why = (
            "The node signed two headers for one turn. Press enter to open the second one. "
            f"The fork choice rule keeps one of them, and {presentation.unpunished}"
        )
        yield MemberEvent(record.published_us, "signed twice", text, node=record.origin, block=record.hash, why=why)


def _has_twin(world: World, parent: BlockRecord, record: BlockRecord) -> bool:
    """Return whether the proposer has already published another block for the same slot, step or parent."""
    proposer = record.block.header.proposer
    turn = _get_turn(record)
    others = world.tree.records[parent.index + 1 : record.index]
    return any(other.block.header.proposer == proposer and _get_turn(other) == turn for other in others)


def _get_turn(record: BlockRecord) -> object:
    state = record.state
    return getattr(state, "slot", getattr(state, "step", record.parent))
