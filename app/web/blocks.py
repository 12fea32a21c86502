"""The recent blocks as a node or the whole network sees them, for the component ``chain.js``."""

from dataclasses import dataclass, field
from itertools import pairwise
from typing import Final, Literal

from app.base.formatting import FULL_CELLS, name_maker, name_node, name_simulated
from app.run.blocks.heads import get_canonical, get_finalized, get_node_finalized, get_node_head
from app.run.blocks.index import get_index
from app.run.blocks.known_chain import KnownChain
from app.views.network.map import compute_groups
from chain.adversary.selfish_mining import SecretMiner
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import is_ancestor
from chain.simulation.world import World
from chain.units import NodeId, TimeUs

HEIGHTS: Final = 8
"""Number of block heights on a page."""

BlockState = Literal["final", "chain", "rival", "lost", "unheard", "secret"]


@dataclass
class ClassBlockModel:
    """A block as seen by one node or by the whole network."""

    id: str
    parent: str | None
    height: int
    name: str = field(metadata={"description": "Participant or node that made it."})
    payments: int
    state: BlockState = field(metadata={"description": "`unheard`: not yet received; `secret`: withheld by the node."})
    is_own: bool = False
    leads: bool = field(default=False, metadata={"description": "Whether it is on the branch that is shown first."})


def get_leading_head(world: World, now_us: TimeUs) -> BlockRecord:
    """Return the head of the branch that the projector shows first, so that both sides of a split keep their colours.

    This is the branch that most nodes follow, or else the one that began first. The longest one may change often.
    """
    found = compute_groups(world, now_us)
    tree = world.tree
    best = get_canonical(world, now_us)
    groups = [*zip(found.heads, found.groups, strict=True)]
    rival = next((head for head in found.heads if not is_ancestor(world, head, best)), best)
    height = tree.get_fork_point(best, rival).height + 1

    def weigh(head: BlockRecord) -> tuple[int, int]:
        first = tree.get_ancestor(head, height)
        return sum(group.nodes for tip, group in groups if is_ancestor(world, first, tip)), -first.index

    return max(best, rival, key=weigh)


def list_blocks(world: World, now_us: TimeUs, leader: BlockRecord, node: int | None = None) -> list[ClassBlockModel]:
    """Return the recent blocks by height, those on the followed branch first, as seen by a node or the network.

    ``leader`` comes from ``get_leading_head``, so that a branch has the same colour on all pages.
    """
    index = get_index(world)
    best = get_canonical(world, now_us)
    head = leader if node is None else get_node_head(world, node, now_us)
    final = get_finalized(world, now_us) if node is None else get_node_finalized(world, node, now_us)
    secret = [] if node is None else _list_secret(world, NodeId(node))
    top = max(head.height, best.height, *(block.height for block in secret))
    known = KnownChain(world, now_us, node)
    found = []

    def get_state(record: BlockRecord) -> BlockState:
        if node is not None and record.known_us[node] > now_us:
            return "unheard"
        if index.is_on_branch(record, head):
            return "final" if index.is_on_branch(record, final) else "chain"
        return "lost" if known.get_status(record) == "lost" else "rival"

    for height in range(max(0, top - HEIGHTS + 1), top + 1):
        records = index.get_at_height(height, now_us)
        for record in sorted(records, key=lambda record: (not index.is_on_branch(record, head), record.origin != node)):
            block = ClassBlockModel(
                id=get_block_id(record),
                parent=get_block_id(record.parent) if record.parent is not None else None,
                height=height,
                name=name_maker(world, record, FULL_CELLS) if height else "",
                payments=len(record.block.transactions),
                state=get_state(record),
                is_own=record.origin == node and world.tables.is_by_owner(record),
                leads=index.is_on_branch(record, leader),
            )
            found.append(block)
    return found + [block for block in secret if block.height > top - HEIGHTS]


def _list_secret(world: World, node: NodeId) -> list[ClassBlockModel]:
    agent = world.consensus.agents.get(node)
    if not isinstance(agent, SecretMiner) or agent.base is None:
        return []
    record = world.tree[agent.base]
    ids = [get_block_id(record), *(f"secret {number}" for number in range(len(agent.found_us)))]
    blocks = []
    for number, (parent, block_id) in enumerate(pairwise(ids)):
        is_own = node in world.tables.owned_since_us or (node, agent.found_us[number]) in world.tables.templates
        name = name_node(world, node, FULL_CELLS) if is_own else name_simulated(world, node)
        height = record.height + 1 + number
        blocks.append(ClassBlockModel(block_id, parent, height, name, payments=0, state="secret", is_own=is_own))
    return blocks


def get_block_id(record: BlockRecord) -> str:
    """Return what identifies a block on a page."""
    return record.hash.hex()[-16:]
