"""The branches of a run at a moment: those that nodes follow, those that are secret, and the blocks that are lost."""

from collections import defaultdict
from collections.abc import Iterator
from itertools import takewhile
from typing import NamedTuple

from app.run.blocks.heads import get_running_heads
from app.run.blocks.index import get_index
from app.run.blocks.known_chain import KnownChain
from chain.adversary.selfish_mining import SecretMiner
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import is_ancestor
from chain.simulation.world import World
from chain.units import TimeUs


class Branch(NamedTuple):
    """A chain, and the running nodes that follow it or are catching up with it."""

    tip: BlockRecord
    followers: tuple[int, ...]
    hidden: int = 0
    """The blocks on top of ``tip`` that its only follower has not published."""

    @property
    def height(self) -> int:
        """That of its last block, published or not."""
        return self.tip.height + self.hidden


def list_branches(world: World, at_us: TimeUs) -> list[Branch]:
    """Return what the running nodes follow. Nodes that can't reach each other never share a branch."""
    labels = world.network.links.compute_groups(at_us).tolist()
    secret = [*_iter_secret(world, at_us)]
    groups: dict[int, dict[int, BlockRecord]] = defaultdict(dict)
    for node, head in get_running_heads(world, at_us).items():
        if not any(node in branch.followers for branch in secret):
            groups[labels[node]][node] = head
    public = [branch for heads in groups.values() for branch in _iter_followed(world, heads)]
    return [*sorted(public, key=lambda branch: branch.followers), *secret]


def _iter_followed(world: World, heads: dict[int, BlockRecord]) -> Iterator[Branch]:
    distinct = {head.index: head for head in heads.values()}.values()
    tips = [head for head in distinct if sum(is_ancestor(world, head, other) for other in distinct) == 1]
    followers: dict[int, list[int]] = defaultdict(list)
    for node, head in heads.items():
        ahead = [tip for tip in tips if is_ancestor(world, head, tip)]
        if len(ahead) == 1:  # otherwise, the node has not taken a side yet
            followers[ahead[0].index].append(node)
    return (Branch(tip, tuple(followers[tip.index])) for tip in tips)


def _iter_secret(world: World, at_us: TimeUs) -> Iterator[Branch]:
    """Yield the secret branches. Seen from a later time, some of their blocks have been published since."""
    for node, agent in world.consensus.agents.items():
        if not isinstance(agent, SecretMiner):
            continue
        later = (record for record in world.tree.records[world.tree.count_published(at_us) :] if record.origin == node)
        shown = [*takewhile(lambda record: record.block.header.time_us <= at_us, later)]
        hidden = len(shown) + sum(found_us <= at_us for found_us in agent.found_us)
        if shown and shown[0].parent is not None:
            yield Branch(shown[0].parent, (node,), hidden)
        elif hidden and agent.base is not None:
            yield Branch(world.tree[agent.base], (node,), hidden)


def list_blocks(world: World, tip: BlockRecord, lowest: int) -> list[BlockRecord]:
    """Return the blocks of a chain from a height on."""
    return [*takewhile(lambda record: record.height >= lowest, world.tree.iter_branch(tip))][::-1]


def list_lost(world: World, at_us: TimeUs, lowest: int) -> list[BlockRecord]:
    """Return the lost blocks from a height on, at most one for each height. A failed proposal is none."""
    known = KnownChain(world, at_us)
    index = get_index(world)
    published = (
        record for height in range(lowest, len(index.heights)) for record in index.get_at_height(height, at_us)
    )
    lost = (record for record in published if known.get_status(record) == "lost" and known.has_joined(record))
    return [*{record.height: record for record in lost}.values()]
