"""The branches of a run at a moment: those that nodes follow, those that are secret, and the blocks that are lost."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import reduce
from itertools import takewhile
from typing import NamedTuple

from app.course.probe import Probe
from chain.adversary.selfish_mining import SecretMiner
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import get_online_heads, is_ancestor
from chain.simulation.world import World
from chain.units import NodeId, TimeUs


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


def list_branches(probe: Probe) -> list[Branch]:
    """Return what the running nodes follow. Nodes that can't reach each other never share a branch."""
    world = probe.world
    labels = world.network.links.compute_groups(probe.at_us).tolist()
    secret = [*_iter_secret(probe)]
    groups: dict[int, dict[int, BlockRecord]] = defaultdict(dict)
    for node, index in get_online_heads(world, probe.at_us).items():
        if not any(node in branch.followers for branch in secret):
            groups[labels[node]][node] = world.tree.records[index]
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


def _iter_secret(probe: Probe) -> Iterator[Branch]:
    world = probe.world
    for node, agent in world.consensus.agents.items():
        if isinstance(agent, SecretMiner) and agent.base is not None:
            hidden = sum(found_us <= probe.at_us for found_us in agent.found_us)
            if hidden:
                yield Branch(world.tree[agent.base], (node,), hidden)


def find_root(probe: Probe, branches: Sequence[Branch]) -> BlockRecord:
    """Return the newest block that nobody has disputed since the step began."""
    world = probe.world
    earlier = get_online_heads(world, TimeUs(max(0, probe.since_us - 1))).values()
    heads = [*(world.tree.records[index] for index in set(earlier)), *(branch.tip for branch in branches)]
    return reduce(world.tree.get_fork_point, heads, probe.head)


def list_blocks(world: World, tip: BlockRecord, lowest: int) -> list[BlockRecord]:
    """Return the blocks of a chain from a height on."""
    return [*takewhile(lambda record: record.height >= lowest, world.tree.iter_branch(tip))][::-1]


def list_lost(probe: Probe, branches: Sequence[Branch], lowest: int) -> list[BlockRecord]:
    """Return the published blocks from a height on that are on no branch, at most one for each height."""
    tree = probe.world.tree
    tips = (probe.head, *(branch.tip for branch in branches))
    kept = {record.index for tip in tips for record in list_blocks(probe.world, tip, lowest)}
    published = tree.records[: tree.count_published(probe.at_us)]
    lost = {record.height: record for record in published if record.height >= lowest and record.index not in kept}
    return [lost[height] for height in sorted(lost)]


def find_final_height(probe: Probe, branch: Branch) -> int:
    """Return the height of the newest block of a branch that one of its followers holds final."""
    finals = (probe.world.view(NodeId(node), probe.at_us).get_finalized() for node in branch.followers)
    return max(final.height for final in finals)
