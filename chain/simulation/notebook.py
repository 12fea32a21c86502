"""A run as a notebook shows it: its newest blocks and its latest fork, however long it is."""

from dataclasses import dataclass
from html import escape
from typing import Final

from chain.consensus.block_tree import BlockRecord
from chain.simulation.chain_picture import CHAIN_STYLE, STATES, draw_chain, draw_key
from chain.simulation.facts import is_never_final, list_competing_tips
from chain.simulation.joining import Joining
from chain.simulation.world import World
from chain.units import format_time

COLUMNS: Final = 10
STYLE: Final = """
.chainroom > div { margin: .4em 0 }
.chainroom > svg { display: block; width: 760px; max-width: 100% }
.chainroom span { display: inline-block; margin-right: 1em }
.chainroom span svg { width: 1em; margin-right: .3em; vertical-align: -.15em }
"""


@dataclass
class _Block:
    """A ``DrawnBlock`` of a notebook."""

    id: str
    parent: str | None
    height: int
    name: str
    payments: int
    state: str


def draw_run(world: World, name: str) -> str:
    """Return HTML for the run of the scenario ``name``. It has no scripts, and its styles affect nothing around it."""
    joining = Joining(world)
    head = joining.get_head()
    joined = [record for record, _ in joining.list_joined()]
    states = _compute_states(world, head, joined)
    parts = [f"<div><b>{escape(name)}</b>, {_summarize(world, head, joined)}</div>"]
    shown = []
    for title, heights in _choose_stretches(world, head, joined, states).items():
        blocks = _list_blocks(world, [record for record in joined if record.height in heights], states)
        parts.append(f"<div>{title}</div>{draw_chain(blocks, COLUMNS)}")
        shown += blocks
    key = draw_key(shown, STATES | {"final": "final"})
    return f'<div class="chainroom"><style>{STYLE}{CHAIN_STYLE}</style>{"".join(parts)}<div>{key}</div></div>'


def _get_final(world: World) -> BlockRecord:
    return world.tree.records[0] if is_never_final(world) else world.get_finalized(world.now_us)


def _compute_states(world: World, head: BlockRecord, joined: list[BlockRecord]) -> list[str]:
    """Return the state of each block, by its index."""
    tree = world.tree
    final = {record.index for record in tree.iter_branch(_get_final(world))}
    states = ["lost"] * len(tree)
    for record in tree.iter_branch(head):
        states[record.index] = "final" if record.index in final else "chain"
    same_height = [record for record in joined if record.height == head.height]
    for tip in list_competing_tips(world, head, same_height, world.now_us):
        for record in tree.iter_branch(tip):
            if states[record.index] != "lost":
                break
            states[record.index] = "rival"
    return states


def _is_in_best_chain(record: BlockRecord, states: list[str]) -> bool:
    return states[record.index] in ("final", "chain")


def _summarize(world: World, head: BlockRecord, joined: list[BlockRecord]) -> str:
    height = head.height
    others = len(joined) - 1 - height
    blocks = "1 block" if height == 1 else f"{height:,} blocks".replace(",", " ")
    counts = f"{blocks} in the best chain ({_get_final(world).height} final), {others} on other branches"
    clock = format_time(world.now_us).replace("  ", " ").removeprefix("day 0 ").partition(".")[0]
    return f"seed {world.setup.seed}, at {clock}: {counts}"


def _choose_stretches(
    world: World, head: BlockRecord, joined: list[BlockRecord], states: list[str]
) -> dict[str, range]:
    """Return the heights to draw, by title. The latest fork gets its own picture if it began before the newest."""
    top = max(head.height, joined[-1].height)  # a lighter branch may be above the head
    newest = range(top + 1)[-COLUMNS:]
    rival = next((record for record in reversed(joined) if not _is_in_best_chain(record, states)), head)
    fork_height = world.tree.get_fork_point(head, rival).height
    stretches = {"Newest blocks": newest}
    if fork_height not in newest:
        stretches["Latest fork"] = range(fork_height, fork_height + COLUMNS)
    return stretches


def _list_blocks(world: World, records: list[BlockRecord], states: list[str]) -> list[_Block]:
    """Return some blocks by height, with that of the best chain first at each."""
    records.sort(key=lambda record: (record.height, not _is_in_best_chain(record, states)))
    return [
        _Block(
            id=record.hash.hex(),
            parent=record.parent.hash.hex() if record.parent is not None else None,
            height=record.height,
            name=_name_maker(world, record) if record.height else "",
            payments=len(record.block.transactions),
            state=states[record.index],
        )
        for record in records
    ]


def _name_maker(world: World, record: BlockRecord) -> str:
    """Return the name of the participant who made a block, or else that of its node."""
    owner = world.tables.owners.get(record.origin)
    return owner.name if owner and world.tables.is_by_owner(record) else world.setup.node_names.get(record.origin)
