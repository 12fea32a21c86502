"""Who follows which branch at a moment, and the figure ``network`` that shows it."""

from collections import Counter
from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from functools import reduce
from typing import Final, NamedTuple

from app.base.formatting import plural
from app.figures.model import Part, State
from app.figures.network import CAMPS, Branch, Link, Message, NetworkFigure, Node
from app.run.blocks.heads import get_node_head
from app.run.blocks.known_chain import KnownChain
from app.run.protocols.presentation import get_presentation
from app.views.network.map import iter_hops
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import get_online_heads, is_ancestor
from chain.simulation.world import World
from chain.units import TimeUs

MAX_NODES: Final = 500
MAX_BRANCHES: Final = 3
SHOWN_BLOCKS: Final = 2
"""Of the trunk, and of each branch."""
REMEMBERED_BLOCKS: Final = 3
"""A fork is shown until all nodes share so many blocks after it."""
MAX_NAMED: Final = 24
CROWD_ROOM: Final = 6
"""For all nodes without a name together, in nodes with one."""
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
        start = world.tree.get_fork_point(_find_shared(world, TimeUs(max(0, since_us - 1))), shared)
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
        shows_all = len(camps) < MAX_BRANCHES and not get_presentation(self.world).hides_failed_proposals
        return [camp for camp in camps if camp.followers or shows_all]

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
        """Return the name of the node that began a branch or, without a fork, made the newest block."""
        return number_node(camp.blocks[-1].origin if camp.blocks and len(self.camps) == 1 else camp.maker)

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
        everyone = f"All {nodes} follow {self.name(first)}'s branch."
        return f"{everyone} Nobody follows {self.name(stale)}'s." if stale else everyone

    def build_figure(
        self,
        offered: Collection[int],
        picked: int | None,
        dashed_from_us: TimeUs | None = None,
        *,
        names_makers: bool = True,
    ) -> NetworkFigure:
        """Return the figure. Blocks that are published from ``dashed_from_us`` on haven't happened yet.

        If there are too many nodes to name them all, those that are ``offered`` get most of the ring.
        """
        world = self.world
        links = _list_links(world, self.at_us)
        is_ring = all(abs(link.source - link.target) in (1, world.node_count - 1) for link in links)
        named = next((nodes for nodes in (range(world.node_count), offered) if len(nodes) <= MAX_NAMED), ())
        turns = _list_turns([0] * world.node_count if is_ring else _list_groups(world, self.at_us), named)
        camps = {node: number % CAMPS for number, camp in enumerate(self.camps) for node in camp.followers}
        nodes = []
        for node, turn in enumerate(turns):
            state: State = "yours" if node == picked else "plain"
            state = state if node in self.heads else "faded"
            nodes.append(
                Node(f"node-{node}", number_node(node), state, turn, camps.get(node), is_small=node not in named)
            )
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
            branches=tuple(
                self._build_branch(number, camp, dashed_from_us, names_maker=names_makers) for number, camp in shown
            ),
        )

    def _build_branch(self, number: int, camp: Camp, dashed_from_us: TimeUs | None, *, names_maker: bool) -> Branch:
        blocks: list[tuple[int, State]] = []
        for record in camp.blocks[-SHOWN_BLOCKS:]:
            state = self._judge(record)
            is_dashed = dashed_from_us is not None and record.published_us >= dashed_from_us
            blocks.append((record.height, "pending" if is_dashed else state))
        if camp.prospect is not None:
            blocks.append((camp.prospect.parent.height + 1, "pending"))
        blocks = blocks[-SHOWN_BLOCKS:]
        is_joint = len(self.camps) > 1 and any(record.origin != camp.maker for record in camp.blocks)
        role = "begun by" if is_joint else "by"
        words = [f"{role} {self.name(camp)}"] if names_maker else []
        tags = [f"maker={self.name(camp)}"] if names_maker else []
        state = "plain"
        if camp.blocks and self._judge(camp.blocks[-SHOWN_BLOCKS:][0]) == "pending":
            words.append("not final")
        elif camp.blocks:
            words.append(plural(len(camp.followers), "node"))
            tags.append(f"followers={len(camp.followers)}")
            state = "plain" if camp.followers else "faded"
        first_height, _ = blocks[0]
        return Branch(
            id=f"branch-{number}",
            label=" · ".join(words),
            state=state,
            camp=number % CAMPS,
            blocks=tuple(Part(f"block-{number}-{height}", str(height), verdict) for height, verdict in blocks),
            tags=tuple(tags),
            has_gap=first_height != self.base.height + 1,
        )

    def _judge(self, record: BlockRecord) -> State:
        """Return whether a block is followed, waits for votes, or is lost."""
        world = self.world
        if any(is_ancestor(world, record, head) for head in self.heads.values()):
            return "plain"
        return "pending" if KnownChain(world, self.at_us).get_status(record) == "proposed" else "faded"

    def _iter_messages(self) -> Iterator[Message]:
        for number, camp in enumerate(self.camps):
            for record in camp.blocks[-SHOWN_BLOCKS:]:
                for hop in iter_hops(self.world.spreads[record.hash], "block", self.at_us):
                    name = f"message-{record.index}-{hop.target}"
                    yield Message(name, hop.source, hop.target, round(hop.fraction, 3), number % CAMPS)


def number_node(node: int) -> str:
    """Return a node's name as lessons write it, also if a student runs it."""
    return f"n{node:02d}"


def _find_shared(world: World, at_us: TimeUs) -> BlockRecord:
    """Return the newest block that no running node disputes. One that is merely behind disputes none."""
    best = world.get_canonical(at_us)
    heads = (world.tree.records[index] for index in set(get_online_heads(world, at_us).values()))
    return reduce(world.tree.get_fork_point, (head for head in heads if not is_ancestor(world, head, best)), best)


def _list_links(world: World, at_us: TimeUs) -> tuple[Link, ...]:
    links = world.network.links
    own = (Link(*ends, links.is_open(index, at_us)) for index, ends in enumerate(links.topology.links))
    return (*own, *(Link(*ends, is_open=True) for ends in links.get_new_links(at_us)))


def _list_groups(world: World, at_us: TimeUs) -> list[int]:
    """Return a label per node, shared by those that can reach each other. Stopped ones join the node before them."""
    links = world.network.links
    groups: list[int] = links.compute_groups(at_us).tolist()
    [(largest, _)] = Counter(groups).most_common(1)
    for node in range(world.node_count):
        if not links.is_online(node, at_us):
            groups[node] = groups[node - 1] if node else largest
    return groups


def _list_turns(groups: list[int], named: Collection[int]) -> list[float]:
    """Return where each node is on the ring, on which groups stand together."""
    labels = [*dict.fromkeys(groups)]
    crowd_width = min(1, CROWD_ROOM / max(1, len(groups) - len(named))) if named else 1
    gap = GROUP_GAP * max(1, len(groups) * crowd_width / MAX_NAMED) if len(labels) > 1 else 0
    centres = {}
    end = 0.0
    for label in labels:
        for node in (node for node, group in enumerate(groups) if group == label):
            width = 1 if node in named else crowd_width
            centres[node] = end + width / 2
            end += width
        end += gap
    return [round((centres[node] - centres[0]) / end, 4) for node in range(len(groups))]
