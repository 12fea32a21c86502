"""Wagons of a chain that known members sign, with the anchors that a public chain holds for it."""

from collections.abc import Mapping, Sequence

from msgspec.structs import replace

from app.figures.blocks import Wagon
from app.figures.model import Part, State
from app.run.address_holders import Holders
from app.views.explorer.wagons import NO_NAMES, abbreviate, build_copied_wagon, build_wagon, identify_wagon
from chain.consensus.block_tree import BlockRecord
from chain.simulation.tampering import StoredCopy
from chain.simulation.world import World
from chain.units import Address, Hash


def build_wagons(
    world: World,
    branch: Sequence[BlockRecord],
    copy: StoredCopy | None,
    signers: Mapping[Address, str],
    names: Mapping[str, str] = NO_NAMES,
) -> list[Wagon]:
    """Return a branch, whose end may be replaced by a copy. Valid blocks name their signers, if those have names."""
    holders = Holders(world)
    copied = copy.blocks if copy else []
    kept = branch[: len(branch) - len(copied)]
    wagons = [build_wagon(record, holders, names) for record in kept]
    if copy:
        wagons += [build_copied_wagon(copy, position, holders, names) for position in range(len(copied))]
    blocks = [*(record.block for record in kept), *copied]
    return [
        _name_signer(replace(wagon, original=""), signers.get(block.header.proposer, ""))
        for wagon, block in zip(wagons, blocks, strict=True)
    ]


def _name_signer(wagon: Wagon, signer: str) -> Wagon:
    if wagon.state != "holds" or not signer:
        return wagon
    return replace(wagon, change=f"now by {signer}") if wagon.change else replace(wagon, verdict=f"by {signer}")


def add_anchors(
    wagons: Sequence[Wagon], copy: StoredCopy | None, anchors: Mapping[int, Hash], *, is_compared: bool
) -> list[Wagon]:
    """Return wagons with their anchors, which may say whether they match."""
    present = {block.header.height: block.hash for block in (copy.blocks if copy else ())}

    def build_anchor(height: int) -> Part:
        verdict: State = "holds" if present.get(height, anchors[height]) == anchors[height] else "broken"
        return Part(f"anchor-{height}", abbreviate(anchors[height]), verdict if is_compared else "plain")

    parts = {identify_wagon(height): build_anchor(height) for height in anchors}
    return [replace(wagon, anchor=parts.get(wagon.id)) for wagon in wagons]
