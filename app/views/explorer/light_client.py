"""The chain as a light client (SPV) sees it: headers only."""

from typing import Final

from app.base.commands import name_key
from app.base.entities import Entity
from app.base.formatting import (
    format_bytes,
    format_count,
    plural,
    shorten_hash,
)
from app.base.models import Cell, Column, NamedValue, Table, Tone
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical
from app.run.blocks.index import get_index
from app.run.protocols.presentation import get_presentation
from app.views.explorer.model import Listing
from chain.consensus.block_tree import BlockRecord
from chain.encoding import encode
from chain.errors import InvalidBlock
from chain.ledger.block import Block
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import TimeUs

_HEADERS: Final = (
    Column("height", 9, "right", kind="integer"),
    Column("hash", 9),
    Column("parent", 12, kind="sentence"),
    Column("seal", 26, is_flexible=True, kind="sentence"),
    Column("holds", 8, "right", kind="quantity"),
    Column("leaves out", 10, "right", kind="quantity"),
)


def build_light_client(simulation: Simulation, _holders: Holders, at_us: TimeUs) -> Listing:
    """Return the chain as a light client sees it, with its checks and limits."""
    world = simulation.world
    index = get_index(world)
    head = get_canonical(world, at_us)
    count = head.height + 1

    def build_row(record: BlockRecord) -> tuple[Cell, ...]:
        size = len(encode(record.block.header))
        problem = check_seal(world, record)
        return (
            Cell(f"#{record.height}"),
            Cell(shorten_hash(record.hash)),
            _describe_link(record),
            Cell("✓ holds" if not problem else f"✗ {problem}", "bad" if problem else "good"),
            Cell(f"{size} B", "muted"),
            Cell(f"{max(0, record.block.size_bytes - size)} B", "muted"),
        )

    size = len(encode(head.block.header))
    fields = (
        NamedValue("headers", "headers", format_count(count), "strong", note=f"to #{head.height}"),
        NamedValue("bytes", "keeps about", format_bytes(size * count), note=f"{size} B per header"),
        NamedValue("seal", "checks", get_presentation(world).seal),
        NamedValue("trust", "trusts", "that blocks were executed correctly; that it knows the best branch"),
        NamedValue("genesis", "starts from", world.tree.records[0].hash.hex(), "muted", note="known in advance"),
    )
    headers = index.get_branch(head)[head.height :: -1]
    title = f"Headers {format_count(count)}"
    table = Table(
        title=title,
        columns=_HEADERS,
        items=headers,
        build_row=build_row,
        name_entity=lambda record: Entity("block", record.hash),
        is_newest_first=True,
    )
    meaning = (
        "A light client stores only headers. It checks each header's parent and seal, and asks full nodes for proofs "
        f"of transactions and balances (press {name_key('page.proof')} on their pages). It executes nothing, "
        "so it cannot detect blocks that "
        "break the ledger's rules."
    )
    return Listing(f"● {plural(count, 'header')}", meaning, fields, table)


def _describe_link(record: BlockRecord) -> Cell:
    if record.parent is None:
        return Cell("genesis", "final")
    is_linked = record.block.header.parent == record.parent.hash
    tone: Tone = "good" if is_linked else "bad"
    return Cell("✓ linked" if is_linked else "✗ broken", tone)


def check_seal(world: World, record: BlockRecord) -> str:
    """Return the consensus rule that a header breaks, or an empty string."""
    if record.parent is None:
        return ""
    try:
        world.consensus.rules.check(record.parent.state, Block(record.block.header))
    except InvalidBlock as error:
        return error.rule
    return ""
