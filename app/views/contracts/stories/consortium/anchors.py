"""The anchors of a hybrid chain: the hashes that it has sent to the public chain, against those that it has now."""

from typing import Final, NamedTuple

from app.base.formatting import format_count, join_names, plural
from app.base.models import NamedValue
from app.figures.blocks import Banner, Block, BlocksFigure, Lane
from app.figures.model import State
from app.run.blocks.heads import get_canonical
from app.views.contracts.stories.consortium.members import News
from chain.simulation.anchoring import Anchoring, AnchorRecord, Inclusion
from chain.simulation.world import World
from chain.units import Hash, TimeUs

CAVEAT: Final = "An anchor reveals changes to a block, but can't prove the entries are true."
SHOWN: Final = 5


class CheckedAnchor(NamedTuple):
    """An anchor with its state on both chains."""

    anchor: AnchorRecord
    present: Hash | None
    """The block that the private chain has at that height; None if it has become shorter."""
    inclusion: Inclusion | None

    @property
    def is_rewritten(self) -> bool:
        return self.present != self.anchor.block


def check_anchors(world: World, anchoring: Anchoring, at_us: TimeUs) -> list[CheckedAnchor]:
    """Return all anchors sent so far, oldest first."""
    head = get_canonical(world, at_us)
    return [
        CheckedAnchor(
            anchor,
            world.tree.get_ancestor(head, anchor.height).hash if anchor.height <= head.height else None,
            anchoring.get_inclusion(anchor, at_us),
        )
        for anchor in anchoring.get_sent(at_us)
    ]


def describe_rewriting(checked: list[CheckedAnchor]) -> str:
    """Return which anchors expose a rewritten chain; empty if none does."""
    heights = [f"#{entry.anchor.height}" for entry in checked if entry.is_rewritten]
    if not heights:
        return ""
    subject = "block {} no longer has the hash" if len(heights) == 1 else "blocks {} no longer have the hashes"
    return f"The private chain was rewritten: {subject.format(join_names(heights))} sent to the public chain."


def list_news(checked: list[CheckedAnchor]) -> list[News]:
    """Return the latest anchor that the public chain includes, if any."""
    for anchor, _, inclusion in reversed(checked):
        if inclusion is not None:
            block = inclusion.block
            sentence = f"Private block #{anchor.height} is anchored: its hash is in public block #{block.height}."
            return [News(block.block.header.time_us, sentence)]
    return []


def build_fields(anchoring: Anchoring, checked: list[CheckedAnchor], at_us: TimeUs) -> tuple[NamedValue, ...]:
    """Return the state of the public chain, and how much of the private one it covers."""
    public = anchoring.public.world
    height = public.get_canonical(at_us).height
    included = [entry.inclusion for entry in checked if entry.inclusion is not None]
    final = sum(inclusion.is_final for inclusion in included)
    return (
        NamedValue("public", "public chain", f"#{height}, {plural(public.node_count, 'node')}", note="open to anyone"),
        NamedValue(
            "anchors",
            "anchors",
            f"{format_count(len(included))} in the public chain",
            "strong",
            note=f"{format_count(final)} final there",
        ),
    )


def build_figure(checked: list[CheckedAnchor], every: int) -> BlocksFigure:
    """Return the latest anchors below their private blocks. After a rewriting, it stays with the first that differ."""
    rewritten = [index for index, entry in enumerate(checked) if entry.is_rewritten]
    shown = checked[max(0, rewritten[0] - 1) :][:SHOWN] if rewritten else checked[-SHOWN:]
    private = tuple(_build_private_block(entry, column) for column, entry in enumerate(shown))
    public = tuple(_build_public_block(entry, column) for column, entry in enumerate(shown))
    title = f"An anchor every {plural(every, 'final block')}"
    if rewritten:
        banner = Banner("verdict", title, "broken", f"✖ {len(rewritten)} of {len(checked)} no longer match")
    elif checked:
        banner = Banner("verdict", title, "holds", "✔ all hashes match")
    else:
        banner = Banner("verdict", title, "pending", "none yet")
    return BlocksFigure(
        sentence="Anyone who is shown a private block can check it against the public chain.",
        lanes=(
            Lane("private", "Private chain: block and its current hash", "plain", private),
            Lane("public", "Public chain: block and the private hash it stores", "plain", public),
        ),
        columns=SHOWN,
        banner=banner,
    )


def _abbreviate(block: Hash) -> str:
    """Return the end of a hash, since proof of work makes its beginning zeros."""
    return f"…{block.hex()[-4:]}"


def _build_private_block(entry: CheckedAnchor, column: int) -> Block:
    height = entry.anchor.height
    label = f"#{height} {_abbreviate(entry.present) if entry.present else 'gone'}"
    state: State = "broken" if entry.is_rewritten else "plain"
    return Block(f"private-{height}", label, state, column, mark="✖" if entry.is_rewritten else "")


def _build_public_block(entry: CheckedAnchor, column: int) -> Block:
    anchor, _, inclusion = entry
    if inclusion is None:
        return Block(f"public-{anchor.height}", f"sent {_abbreviate(anchor.block)}", "pending", column)
    return Block(f"public-{anchor.height}", f"#{inclusion.block.height} {_abbreviate(anchor.block)}", "holds", column)
