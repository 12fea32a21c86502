"""The public chain of a hybrid network, and the anchors in it."""

from typing import Final

from app.base.formatting import (
    format_clock_seconds,
    format_count,
    name_maker,
    plural,
    shorten_hash,
)
from app.base.models import Cell, Column, Explanation, NamedValue, Table
from app.run.address_holders import Holders
from app.run.blocks.heads import get_canonical, get_finalized
from app.run.blocks.index import get_index
from app.run.blocks.private_network import explain_anchor
from app.views.explorer.model import Listing, NotThere
from chain.consensus.block_tree import BlockRecord
from chain.simulation.anchoring import Anchoring, AnchorRecord, get_anchoring
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import TimeUs
from chain.wallet.address import encode_address

_PUBLIC: Final = (
    Column("height", 6, "right", kind="integer"),
    Column("hash", 9),
    Column("holds", 16, is_flexible=True, kind="sentence"),
    Column("when", 9, "right", kind="quantity"),
    Column("by", 4),
    Column("tx", 3, "right", kind="quantity"),
)


def build_public_chain(simulation: Simulation, _holders: Holders, at_us: TimeUs) -> Listing | NotThere:
    """Return the public chain of a hybrid network, which is all that outsiders see: headers and anchors, newest first.

    The explanation of a header with an anchor lists the steps of the proof that links it to the private block.
    """
    world = simulation.world
    anchoring = get_anchoring(simulation.world)
    if anchoring is None:
        kind = world.access.kind
        return NotThere("Public chain", f"This network is {kind}. Only a hybrid network is anchored to another chain.")
    public = anchoring.public.world
    head = get_canonical(public, at_us)
    final = get_finalized(public, at_us)
    headers = get_index(public).get_branch(head)[head.height :: -1]
    holding = _find_anchors(anchoring, at_us)

    def build_row(record: BlockRecord) -> tuple[Cell, ...]:
        anchors = holding.get(record.index, [])
        heights = ", ".join(f"#{anchor.height}" for anchor in anchors)
        return (
            Cell(f"#{record.height}", "final" if record.height <= final.height else "text"),
            Cell(shorten_hash(record.hash), "strong"),
            Cell(f"private {heights}" if anchors else "–", "accent" if anchors else "muted"),
            Cell(format_clock_seconds(record.published_us), "muted"),
            Cell(name_maker(public, record) if record.height else "–"),
            Cell(str(len(record.block.transactions))),
        )

    def explain(record: BlockRecord) -> Explanation:
        anchors = holding.get(record.index, [])
        return explain_anchor(world, anchors[-1], at_us) if anchors else _explain_header(record, head)

    title = f"Headers {format_count(len(headers))}"
    table = Table(
        title, _PUBLIC, headers, build_row, explain=explain, identify=lambda record: record.hash, is_newest_first=True
    )
    count = sum(len(anchors) for anchors in holding.values())
    meaning = (
        "This is a separate chain that anyone can read. It holds only hashes of the private network's blocks, but "
        "these are enough to prove that no earlier block was rewritten. Press enter on a header with an anchor to "
        "verify its proof."
    )
    state = f"● {plural(len(headers), 'header')}, {plural(count, 'anchor')}"
    return Listing(state, meaning, _build_fields(anchoring, public, at_us, count), table)


def _build_fields(anchoring: Anchoring, public: World, at_us: TimeUs, count: int) -> tuple[NamedValue, ...]:
    head = get_canonical(public, at_us)
    final = get_finalized(public, at_us)
    consensus = public.consensus
    waiting = len(anchoring.get_sent(at_us)) - count
    return (
        NamedValue("protocol", "protocol", consensus.name, "strong", note=f"{plural(public.node_count, 'node')}"),
        NamedValue("head", "head", f"#{head.height} {shorten_hash(head.hash)}", "strong", whole=head.hash.hex()),
        NamedValue("final", "final", f"#{final.height}", "final", note=f"{consensus.rules.finality.value} finality"),
        NamedValue("anchors", "anchors", format_count(count), "accent", note=f"{waiting} pending"),
        NamedValue("every", "one every", plural(anchoring.every, "private block")),
        NamedValue("sender", "written by", encode_address(anchoring.signer.address), "muted"),
    )


def _find_anchors(anchoring: Anchoring, at_us: TimeUs) -> dict[int, list[AnchorRecord]]:
    """Return the anchors by index of the public block that includes them."""
    found: dict[int, list[AnchorRecord]] = {}
    for anchor in anchoring.get_sent(at_us):
        inclusion = anchoring.get_inclusion(anchor, at_us)
        if inclusion is not None:
            found.setdefault(inclusion.block.index, []).append(anchor)
    return found


def _explain_header(record: BlockRecord, head: BlockRecord) -> Explanation:
    header = record.block.header
    numbers = (
        ("hash", record.hash.hex()),
        ("parent", header.parent.hex()),
        ("state root", header.state_root.hex()),
        ("transactions root", header.transactions_root.hex()),
        ("blocks above it", str(head.height - record.height)),
    )
    return Explanation(
        f"Public header #{record.height}", "", numbers, "This block contains no anchor for the private chain."
    )
