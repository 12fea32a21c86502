"""Where the nodes are and which branches they follow, for the component ``map.js``."""

from functools import cache
from typing import Final

from app.base.formatting import FULL_CELLS, name_maker
from app.base.map_layout import get_land_dots, place_on_map
from app.run.blocks.index import get_index
from app.views.network.map import compute_groups
from app.web.blocks import get_leading_head
from chain.consensus.block_tree import BlockRecord
from chain.simulation.world import World
from chain.units import TimeUs

BRANCH_LETTERS: Final = "abcde"
OTHER_BRANCHES: Final = "f"
"""The letter that all further branches share."""
WIDTH: Final = 120
HEIGHT: Final = 50
"""Size of the map, in dots."""


def build_map(world: World) -> tuple[str, list[tuple[int, int]]]:
    """Return the land as an SVG path of dots, and the coordinates of each node."""
    locations = [(location.latitude, location.longitude) for location in world.network.places]
    return _draw_land(), [(3 * x + 1, 2 * y + 1) for x, y in place_on_map(locations, WIDTH // 3, HEIGHT // 2)]


@cache
def _draw_land() -> str:
    rows = enumerate(get_land_dots(WIDTH, HEIGHT))
    return "".join(f"M{x} {y}h0" for y, row in rows for x, dot in enumerate(row) if dot)


def group_nodes(world: World, now_us: TimeUs) -> tuple[str, dict[str, str]]:
    """Return a letter per node for the branch it follows, and a legend: ``a`` is the first one, ``-`` means offline."""
    groups = compute_groups(world, now_us)
    leader = get_leading_head(world, now_us)
    order = sorted(range(len(groups.heads)), key=lambda group: groups.heads[group] is not leader)
    letters = {}
    legend = {}
    for rank, group in enumerate(order):
        if rank < len(BRANCH_LETTERS):
            letters[group] = BRANCH_LETTERS[rank]
            legend[letters[group]] = _describe_head(world, groups.heads[group], first=groups.heads[order[0]])
        else:
            letters[group] = OTHER_BRANCHES
            legend[OTHER_BRANCHES] = "at other blocks"
    if groups.offline:
        legend["-"] = "switched off"
    links = world.network.links
    by_node = [letters[group] if links.is_online(node, now_us) else "-" for node, group in enumerate(groups.of)]
    return "".join(by_node), legend


def _describe_head(world: World, head: BlockRecord, first: BlockRecord) -> str:
    if head is not first and get_index(world).is_on_branch(head, first):
        return f"still at block {head.height}"
    if head.height == 0:
        return "at block 0"
    return f"at block {head.height} by {name_maker(world, head, FULL_CELLS)}"
