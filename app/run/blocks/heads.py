"""Canonical and per-node heads and final blocks.

A head is the last block of a chain. Where nodes vote on each block, that is the last accepted one, although a node may
already build on proposals above it: on its *tip*. Elsewhere, head and tip are the same.
"""

from collections.abc import Iterable
from operator import attrgetter

from app.base.glyphs import RIVAL
from app.run.cache import Latest, per_world
from chain.consensus.block_tree import BlockRecord
from chain.consensus.traits import Counted
from chain.simulation.facts import compute_heads, is_ancestor, is_never_final
from chain.simulation.joining import Joining, is_voted
from chain.simulation.world import World
from chain.trace.notation import write_letters
from chain.units import TimeUs

_moments = Latest[tuple[BlockRecord, BlockRecord]]()
"""Cache of the latest result, because screens request the same blocks many times per frame."""


def _get_moment(world: World, at_us: TimeUs) -> tuple[BlockRecord, BlockRecord]:
    key = (at_us, world.kernel.steps, len(world.history.records))
    return _moments.get(world, key, lambda: (Joining(world.recall(at_us)).get_head(at_us), world.get_finalized(at_us)))


def get_canonical(world: World, at_us: TimeUs) -> BlockRecord:
    """Return the canonical head: that of an observer who hears everything at once."""
    return _get_moment(world, at_us)[0]


class _Siblings:
    """The blocks of each height, in the order of their publication."""

    def __init__(self) -> None:
        self.by_height: dict[int, list[BlockRecord]] = {}
        self.contested: list[BlockRecord] = []
        self._count = 0

    def update(self, world: World) -> None:
        for record in world.tree.records[self._count :]:
            siblings = self.by_height.setdefault(record.height, [])
            if siblings:
                self.contested += [record] if len(siblings) > 1 else [siblings[0], record]
            siblings.append(record)
        self._count = len(world.tree.records)


_get_siblings = per_world(_Siblings, _Siblings.update)


def get_contested(world: World) -> list[BlockRecord]:
    """Return the blocks that share their height with another."""
    return _get_siblings(world).contested


def get_letter(world: World, record: BlockRecord, at_us: TimeUs) -> str:
    """Return what tells a block from others of its height: ``a`` for the first. Empty if ``′`` is enough for that.

    It is enough for two blocks, unless finality is of an unknown kind, under which nodes may disagree for good.
    """
    siblings = _get_siblings(world).by_height.get(record.height, ())
    published = [sibling.hash for sibling in siblings if sibling.published_us <= at_us]
    most_unlettered = 1 if world.consensus.traits.counted is Counted.UNKNOWN else 2
    if len(published) <= most_unlettered or record.hash not in published:
        return ""
    return write_letters(published.index(record.hash))


def name_block(world: World, record: BlockRecord, at_us: TimeUs) -> str:
    """Return a block's name: ``#812``, or ``#812′`` if it is beside the chain, and ``#812c′`` among several rivals."""
    head = get_canonical(world, at_us)
    is_in_line = is_ancestor(world, record, head) or is_ancestor(world, head, record)
    return f"#{record.height}{get_letter(world, record, at_us)}{'' if is_in_line else RIVAL}"


def get_finalized(world: World, at_us: TimeUs) -> BlockRecord:
    """Return the observer's highest final block, or genesis if blocks never become final."""
    return world.tree.records[0] if is_never_final(world) else _get_moment(world, at_us)[1]


def get_node_finalized(world: World, node: int, at_us: TimeUs) -> BlockRecord:
    """Return a node's highest final block."""
    return world.tree.records[0] if is_never_final(world) else world.view(node, at_us).get_finalized()


def get_node_head(world: World, node: int, at_us: TimeUs) -> BlockRecord:
    """Return the last block of a node's chain."""
    view = world.recall(at_us).view(node, at_us)
    return view.get_finalized() if is_voted(world) else view.get_head()


def find_highest_head(world: World, nodes: Iterable[int], at_us: TimeUs, to_beat: BlockRecord | None) -> BlockRecord:
    """Return the highest of some nodes' heads and another block. On a tie, that block wins, and then the first node."""
    by_height = _get_siblings(world).by_height
    highest = to_beat
    for node in nodes:
        if highest is None:
            highest = get_node_head(world, node, at_us)
        elif any(record.known_us[node] <= at_us for record in by_height.get(highest.height + 1, ())):
            # only then is the fork choice worth its time
            highest = max(highest, get_node_head(world, node, at_us), key=attrgetter("height"))
    assert highest is not None
    return highest


def get_node_tip(world: World, node: int, at_us: TimeUs) -> BlockRecord:
    """Return the block that a node builds on. Lessons measure by it, since released marks depend on that."""
    return world.view(node, at_us).get_head()


def list_node_heads(world: World, at_us: TimeUs) -> list[BlockRecord]:
    """Return the head of each node."""
    if is_voted(world):
        return [world.view(node, at_us).get_finalized() for node in range(world.node_count)]
    records = world.tree.records
    return [records[index] for index in compute_heads(world.recall(at_us), at_us).tolist()]


def get_running_heads(world: World, at_us: TimeUs) -> dict[int, BlockRecord]:
    """Return the heads of the nodes that are switched on."""
    heads = list_node_heads(world, at_us)
    return {node: heads[node] for node in world.network.links.get_online(at_us).tolist()}
