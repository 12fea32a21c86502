"""A run as a notebook shows it: its newest blocks and its latest fork, however long it is."""

from html import escape
from typing import Final

from app.base.formatting import format_clock, plural
from app.run.heads import get_finalized
from app.run.index import get_index
from app.web.blocks import list_blocks
from app.web.chain_picture import CHAIN_STYLE, STATES, draw_chain, draw_key
from chain.simulation.simulation import Simulation

COLUMNS: Final = 10
STYLE: Final = """
.chainroom > div { margin: .4em 0 }
.chainroom > svg { display: block; width: 760px; max-width: 100% }
.chainroom span { display: inline-block; margin-right: 1em }
.chainroom span svg { width: 1em; margin-right: .3em; vertical-align: -.15em }
"""


def draw_run(run: Simulation) -> str:
    """Return HTML without scripts, whose styles affect nothing around it."""
    world = run.world
    head = world.get_canonical()
    parts = [f"<div><b>{escape(run.scenario.name)}</b>, {_summarize(run)}</div>"]
    shown = []
    for title, heights in _choose_stretches(run).items():
        blocks = list_blocks(world, run.now_us, head, heights=heights)
        parts.append(f"<div>{title}</div>{draw_chain(blocks, COLUMNS)}")
        shown += blocks
    key = draw_key(shown, STATES | {"final": "final"})
    return f'<div class="chainroom"><style>{STYLE}{CHAIN_STYLE}</style>{"".join(parts)}<div>{key}</div></div>'


def _summarize(run: Simulation) -> str:
    height = run.world.get_canonical().height
    final = get_finalized(run.world, run.now_us).height
    others = len(run.world.tree) - 1 - height
    counts = f"{plural(height, 'block')} in the best chain ({final} final), {others} on other branches"
    return f"seed {run.seed}, at {format_clock(run.now_us)[:-4]}: {counts}"


def _choose_stretches(run: Simulation) -> dict[str, range]:
    """Return the heights to draw, by title. The latest fork gets its own picture if it began before the newest."""
    tree = run.world.tree
    head = run.world.get_canonical()
    index = get_index(run.world)
    top = max(head.height, tree.records[-1].height)  # a proposal or a lighter branch may be above the head
    newest = range(top + 1)[-COLUMNS:]
    rival = next((record for record in reversed(tree.records) if not index.is_on_branch(record, head)), head)
    fork_height = tree.get_fork_point(head, rival).height
    stretches = {"Newest blocks": newest}
    if fork_height not in newest:
        stretches["Latest fork"] = range(fork_height, fork_height + COLUMNS)
    return stretches
