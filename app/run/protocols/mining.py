"""The mining race, shared by all proof-of-work protocols.

A miner's expected blocks are its share of the recent ones, at its hash rate at the cursor.
"""

from collections import Counter
from collections.abc import Iterable
from typing import Final

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.formatting import format_count, format_hashes, format_quantity, format_span, name_maker, plural
from app.base.models import Cell, GridCell
from app.run.blocks.known_chain import KnownChain
from app.run.faults.sides import Side
from app.run.protocols.board import Board, Member, format_share
from app.run.protocols.presentation import get_hash_rate
from chain.consensus.block_tree import BlockRecord
from chain.simulation.world import World
from chain.units import SECOND, TimeUs

RACE_BLOCKS: Final = 30
"""Blocks shown in the race."""
NOTHING: Final = GridCell("·", "muted")
TEXTS: Final = """
next block: proof-of-work/target
Every hash has the same small chance of making a valid block. The search has no memory: however long it has run, the
expected wait stays the same. This wait is the expected number of hashes divided by the hash rate of all running miners.

difficulty: proof-of-work/bits
How many hashes it takes on average to find a block. 1 TH is a million million hashes, and 1 PH is 1000 TH.
The protocol, not the miner, sets this number, so a block that claims a different difficulty is invalid.

hash rate: proof-of-work/target
The combined hash rate of all running miners.

stale: consensus/fork-choice
Valid blocks that are not on this branch. Their miners get no block reward.

members: proof-of-work/target
A miner finds blocks in proportion to its share of the hash rate. Any difference is due to luck, which evens out over
time.
"""


def compute_network_hash_rate(world: World, at_us: TimeUs) -> int:
    """Return the total hash rate."""
    return sum(get_hash_rate(world, node, at_us) for node in world.consensus.agents)


def describe_cost(world: World, record: BlockRecord, head: BlockRecord) -> str:
    """Return the cost of undoing a block, as a sentence."""
    work = head.weight - (record.parent.weight if record.parent else 0)
    rate = compute_network_hash_rate(world, head.published_us)
    if not rate:
        return f"To undo this block, a rival chain needs more than {format_hashes(work)} of work."
    span = format_span(work * SECOND // rate)
    return f"To undo this block, a rival chain needs more work than all miners combined can do in {span}."


def _get_running_rates(sides: Iterable[Side]) -> dict[int, int]:
    """Return the hash rates of the miners on some sides, by node."""
    return {node: side.holdings[node] for side in sides for node in side.voters}


def add_next_block(board: Board, work: int) -> None:
    """Add the expected time and number of hashes until the next block, on the viewer's side."""
    rates = _get_running_rates([board.side] if board.side else board.sides)
    waited = format_span(board.at_us - board.head.published_us)
    total = sum(rates.values())
    parameters = board.rules.parameters
    if parameters.mining == "manual":
        value = f"when you press {name_key('do.mine')}"
        note = "manual mining"
    elif total:
        value = f"in about {format_span(work * SECOND // total)}"
        note = f"{waited} so far"
    else:
        value = "never"
        note = "no miner is running"
    numbers = ("expected hashes", format_count(work)), ("target interval", format_span(parameters.interval))
    board.add("next block", value, *numbers, tone="pending", note=note)
    board.add("difficulty", f"{format_hashes(work)} expected", numbers[0], note=plural(len(rates), "miner"))


def draw_race(board: Board, uncles: dict[bytes, int] | None = None) -> None:
    """Show the finders of recent blocks and each miner's statistics. ``uncles`` maps them to their nephew's height."""
    rates = _get_running_rates(board.sides)
    blocks = len(board.branch)
    aside = _find_aside(board)
    total = sum(rates.values())
    joules = board.rules.parameters.joules_per_terahash
    watts = f"{format_quantity(total * joules // 10**12)} W"
    board.add("hash rate", f"{format_hashes(total)}/s", ("joules per terahash", joules), note=watts)
    seen = blocks + len(aside)
    board.add("stale", format_share(len(aside), seen), note=f"{len(aside)} of the last {plural(seen, 'block')}")
    _draw_grid(board, aside, uncles or {})
    _add_miners(board, rates, Counter[int](record.origin for record in aside))


def _add_miners(board: Board, running: dict[int, int], stale: Counter[int]) -> None:
    blocks = len(board.branch)
    total = sum(running.values())
    rates = board.sides[0].holdings if board.sides else {}
    nodes = sorted(board.world.consensus.agents, key=lambda node: (-rates.get(node, 0), node))

    def build_member(index: int) -> Member:
        node = nodes[index]
        rate = get_hash_rate(board.world, node, board.at_us)
        share = running.get(node, 0) / max(1, total)
        cells = {
            "hash rate": f"{format_hashes(rate)}/s",
            "share": format_share(share, 1),
            f"found of {blocks}": Cell(str(board.made[node]), "good"),
            "expected": Cell(f"{share * blocks:.1f}", "muted"),
            "stale": Cell(str(stale[node]), "stale"),
        }
        return Member("● mines", "good", cells) if rate else Member("○ no miner", "muted", cells)

    board.list_members(nodes, build_member)


def _find_aside(board: Board) -> list[BlockRecord]:
    """Return the stale blocks that the viewer knows, from the oldest block of the branch on."""
    tree = board.world.tree
    first = min((record.index for record in board.branch), default=len(tree))
    known = KnownChain(board.world, board.at_us, board.node)
    records = filter(known.knows, tree.records[first : tree.count_published(board.at_us)])
    return [record for record in records if record not in board.branch and known.get_status(record) == "lost"]


def _draw_grid(board: Board, aside: list[BlockRecord], uncles: dict[bytes, int]) -> None:
    shown = sorted([*board.branch, *aside], key=lambda record: record.index)[-RACE_BLOCKS:]
    found = {record.origin for record in shown}
    stale = {record.index for record in aside}

    def build_spot(record: BlockRecord) -> GridCell:
        who = f"{name_maker(board.world, record)} found block #{record.height}"
        entity = Entity("block", record.hash)
        if record.index not in stale:
            return GridCell("■", "good", f"{who}, which is part of this chain.", entity)
        if record.hash in uncles:
            return GridCell(
                "◇", "accent", f"{who}, which went stale and is an uncle of #{uncles[record.hash]}.", entity
            )
        return GridCell("□", "stale", f"{who}, which is not part of this chain.", entity)

    def build_cells(node: int) -> list[GridCell]:
        return [build_spot(record) if record.origin == node else NOTHING for record in shown]

    order: list[int] = sorted(board.world.consensus.agents, key=lambda node: (node not in found, node))
    uncle_legend = "  ◇ uncle" if uncles else ""
    legend = f"■ on the branch  □ stale{uncle_legend}  one column per block: last digit of its height"
    headings = [str(record.height % 10) for record in shown]
    title = "The race: who found the latest blocks"
    hashes = [record.hash for record in shown]
    board.draw(
        "consensus/fork-choice", title, order, build_cells, legend=legend, headings=headings, column_names=hashes
    )
