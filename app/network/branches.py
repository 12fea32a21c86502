"""Who follows which branch at a moment, and the figure ``network`` that shows it."""

from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import reduce
from typing import Final, NamedTuple

from app.figures.model import Part, State
from app.figures.network import CAMPS, Branch, Link, Message, NetworkFigure, Node
from app.formatting import name_node, plural
from app.network.map import iter_hops
from app.run.heads import get_node_head
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import get_online_heads, is_ancestor
from chain.simulation.world import World
from chain.units import TimeUs

MAX_BRANCHES: Final = 3
SHOWN_BLOCKS: Final = 2
"""Of the trunk, and of each branch."""
REMEMBERED_BLOCKS: Final = 3
"""A fork is shown until all nodes share so many blocks after it."""
GROUP_GAP: Final = 1.2
"""Between groups that can't reach each other, in nodes."""


class Prospect(NamedTuple):
    """A block that a miner would find."""

    miner: int
    parent: BlockRecord


@dataclass
class Camp:
    """A branch: a block that began it, and those that were the first to build on its tip."""

    maker: int
    parent: BlockRecord
    blocks: list[BlockRecord] = field(default_factory=list)
    followers: list[int] = field(default_factory=list)
    prospect: Prospect | None = None


class Branches:
    """The branches that have grown since the nodes last agreed before ``since_us``."""

    def __init__(self, world: World, since_us: TimeUs, at_us: TimeUs) -> None:
        self.world = world
        self.at_us = at_us
        self.heads = {node: world.tree.records[index] for node, index in get_online_heads(world, at_us).items()}
        shared = _find_shared(world, at_us)
        start = world.tree.get_fork_point(_find_shared(world, since_us), shared)
        self.base = shared.get_ancestor(max(start.height, shared.height - REMEMBERED_BLOCKS))
        self.camps = self._list_camps()

    def _list_camps(self) -> list[Camp]:
        tree = self.world.tree
        camps = []
        by_block: dict[int, Camp] = {}
        for record in tree.records[self.base.index + 1 : tree.count_published(self.at_us)]:
            assert record.parent is not None
            camp = by_block.get(record.parent.index)
            if camp is None and record.parent is not self.base:
                continue
            if camp is None or camp.blocks[-1] is not record.parent:
                camp = Camp(record.origin, record.parent)
                camps.append(camp)
            camp.blocks.append(record)
            by_block[record.index] = camp
        for node, head in self.heads.items():
            if head.index in by_block:
                by_block[head.index].followers.append(node)
        return camps if len(camps) < MAX_BRANCHES else [camp for camp in camps if camp.followers]

    def expect(self, miner: int) -> Camp:
        """Add the block that a miner would find now, and return its branch."""
        prospect = Prospect(miner, get_node_head(self.world, miner, self.at_us))
        camp = next((camp for camp in self.camps if camp.blocks[-1] is prospect.parent), None)
        if camp is None:
            camp = Camp(miner, prospect.parent)
            self.camps.append(camp)
        camp.prospect = prospect
        return camp

    def name(self, camp: Camp) -> str:
        """Return the name of the node that began a branch."""
        return name_node(self.world, camp.maker)

    def describe(self) -> str:
        """Return who follows what."""
        followed = [camp for camp in self.camps if camp.followers]
        if not followed:
            return f"There is no fork after block {self.base.height}."
        first, *others = followed
        count = len(first.followers)
        if len(others) > 1:
            return f"The nodes follow {len(followed)} different branches."
        if others:
            rival = f"{len(others[0].followers)} on {self.name(others[0])}'s"
            return f"The chain has forked: {plural(count, 'node')} on {self.name(first)}'s branch, and {rival}."
        nodes = plural(len(self.heads), "node" if len(self.heads) == self.world.node_count else "running node")
        if count < len(self.heads):
            return f"{self.name(first)}'s block has reached {count} of the {nodes}."
        stale = next((camp for camp in self.camps if camp.blocks and not camp.followers), None)
        everyone = f"{self.name(first)}'s branch has all {nodes}."
        return f"{everyone} Nobody follows {self.name(stale)}'s." if stale else everyone

    def build_figure(self, *, picked: int | None = None, dashed_from_us: TimeUs | None = None) -> NetworkFigure:
        """Return the figure. Blocks that are published from ``dashed_from_us`` on haven't happened yet."""
        world = self.world
        links = _list_links(world, self.at_us)
        is_ring = all(abs(link.source - link.target) in (1, world.node_count - 1) for link in links)
        turns = _list_turns(world, self.at_us, is_ring=is_ring)
        camps = {node: number % CAMPS for number, camp in enumerate(self.camps) for node in camp.followers}
        nodes = []
        for node, turn in enumerate(turns):
            state: State = "yours" if node == picked else "plain"
            state = state if node in self.heads else "faded"
            nodes.append(Node(f"node-{node}", name_node(world, node), state, turn, camps.get(node)))
        heights = range(self.base.height + 1)[-SHOWN_BLOCKS:]
        largest = sorted(enumerate(self.camps), key=lambda pair: (not pair[1].prospect, -len(pair[1].followers)))
        shown = sorted(largest[:MAX_BRANCHES], key=lambda pair: pair[0])
        return NetworkFigure(
            sentence=self.describe(),
            nodes=tuple(nodes),
            links=links,
            is_ring=is_ring,
            messages=tuple(self._iter_messages()) if dashed_from_us is None else (),
            trunk=tuple(Part(f"trunk-{height}", str(height), "plain") for height in heights),
            branches=tuple(self._build_branch(number, camp, dashed_from_us) for number, camp in shown),
        )

    def _build_branch(self, number: int, camp: Camp, dashed_from_us: TimeUs | None) -> Branch:
        blocks = []
        for record in camp.blocks[-SHOWN_BLOCKS:]:
            is_followed = any(is_ancestor(self.world, record, head) for head in self.heads.values())
            state: State = "plain" if is_followed else "faded"
            is_dashed = dashed_from_us is not None and record.published_us >= dashed_from_us
            blocks.append(
                Part(f"block-{number}-{record.height}", str(record.height), "pending" if is_dashed else state)
            )
        if camp.prospect is not None:
            height = camp.prospect.parent.height + 1
            blocks.append(Part(f"block-{number}-{height}", str(height), "pending"))
        blocks = blocks[-SHOWN_BLOCKS:]
        label = f"by {self.name(camp)}"
        if camp.blocks:
            label += f" · {plural(len(camp.followers), 'follows', 'follow')}"
        state = "faded" if camp.blocks and not camp.followers else "plain"
        has_gap = blocks[0].label != str(self.base.height + 1)
        return Branch(f"branch-{number}", label, state, number % CAMPS, blocks=tuple(blocks), has_gap=has_gap)

    def _iter_messages(self) -> Iterator[Message]:
        for number, camp in enumerate(self.camps):
            for record in camp.blocks[-SHOWN_BLOCKS:]:
                for hop in iter_hops(self.world.spreads[record.hash], "block", self.at_us):
                    name = f"message-{record.index}-{hop.target}"
                    yield Message(name, hop.source, hop.target, round(hop.fraction, 3), number % CAMPS)


def _find_shared(world: World, at_us: TimeUs) -> BlockRecord:
    """Return the newest block that is on the chain of every running node."""
    heads = (world.tree.records[index] for index in set(get_online_heads(world, at_us).values()))
    return reduce(world.tree.get_fork_point, heads, world.get_canonical(at_us))


def _list_links(world: World, at_us: TimeUs) -> tuple[Link, ...]:
    links = world.network.links
    own = (Link(*ends, links.is_open(index, at_us)) for index, ends in enumerate(links.topology.links))
    return (*own, *(Link(*ends, is_open=True) for ends in links.get_new_links(at_us)))


def _list_turns(world: World, at_us: TimeUs, *, is_ring: bool) -> list[float]:
    """Return where each node is. Unless that would tangle a ring, those that can reach each other stand together."""
    count = world.node_count
    groups = [0] * count if is_ring else world.network.links.compute_groups(at_us).tolist()
    sizes = Counter(groups)
    for node in range(count):  # a stopped node keeps its neighbour's company
        if not world.network.links.is_online(node, at_us):
            groups[node] = groups[node - 1] if node else sizes.most_common(1)[0][0]
    ranks = {group: rank for rank, group in enumerate(dict.fromkeys(groups))}
    order = sorted(range(count), key=lambda node: ranks[groups[node]])
    whole = count + (GROUP_GAP * len(ranks) if len(ranks) > 1 else 0)
    return [round((order.index(node) + GROUP_GAP * ranks[groups[node]]) / whole, 4) for node in range(count)]
