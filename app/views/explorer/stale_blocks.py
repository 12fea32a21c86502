"""The list of stale (orphaned) blocks, which are not on the canonical branch."""

from typing import Final

from app.base.entities import Entity
from app.base.formatting import (
    format_clock,
    format_count,
    name_maker,
    plural,
    shorten_hash,
    widen_for_names,
)
from app.base.models import Cell, Column, NamedValue, Table
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import find_stale_blocks, get_index
from app.run.blocks.known_chain import KnownChain
from app.views.explorer.model import Listing
from app.views.explorer.status import get_block_status
from chain.consensus.block_tree import BlockRecord
from chain.simulation.joining import Joining
from chain.simulation.simulation import Simulation
from chain.units import TimeUs

_STALE: Final = (
    Column("", 1),
    Column("height", 9, "right", kind="integer"),
    Column("hash", 9),
    Column("made by", 8),
    Column("when", 13, "right", kind="quantity"),
    Column("tx", 4, "right", kind="quantity"),
    Column("state", 14, is_flexible=True, kind="sentence"),
)


def build_stale_blocks(simulation: Simulation, _holders: Holders, at_us: TimeUs) -> Listing:
    """Return the blocks that are not on the canonical branch. Failed proposals are none."""
    world = simulation.world
    index = get_index(world)
    head = get_canonical(world, at_us)
    others = find_stale_blocks(index, head, at_us)
    timed = zip(others, Joining(world).compute_times(others), strict=True)
    records = [record for record, joined_us in timed if joined_us <= at_us][::-1]

    def build_row(record: BlockRecord) -> tuple[Cell, ...]:
        status = get_block_status(world, record, at_us)
        return (
            Cell(status.glyph, status.tone),
            Cell(f"#{record.height}"),
            Cell(shorten_hash(record.hash)),
            Cell(name_maker(world, record), "muted"),
            Cell(format_clock(record.published_us), "muted"),
            Cell(str(len(record.block.transactions)), "muted"),
            Cell(status.words, status.tone),
        )

    published = world.tree.count_published(at_us) - 1
    known = KnownChain(world, at_us)
    lost = sum(known.get_status(record) == "lost" for record in records)
    undecided = f" · ◌ {len(records) - lost} undecided" if lost < len(records) else ""
    fields = (
        NamedValue("stale", "off the branch", format_count(len(records)), "stale"),
        NamedValue("published", "published", format_count(published), note="blocks in total"),
        NamedValue("share", "share", f"{lost * 1000 // max(1, published) / 10:.1f} %", note="of all blocks are stale"),
    )
    empty = "No stale blocks yet. Partition the network (Network, c) and let both halves find blocks"
    table = Table(
        title=f"Blocks {len(records)}",
        columns=widen_for_names(world, _STALE, "made by"),
        items=records,
        build_row=build_row,
        name_entity=lambda record: Entity("block", record.hash),
        empty=empty,
        is_newest_first=True,
    )
    meaning = (
        "If two nodes propose blocks at nearly the same time or in separate partitions, one block stays and the other "
        "goes stale. A stale block's transactions return to the mempools."
    )
    return Listing(f"□ {plural(lost, 'block')}{undecided}", meaning, fields, table)
