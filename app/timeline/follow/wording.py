"""What each protocol calls the stages of a journey."""

from app.run.heads import get_canonical, name_block
from app.run.protocols.finality import get_promise
from app.run.protocols.presentation import Wording, get_presentation
from app.timeline.follow.journey import Stage
from chain.consensus.block_tree import BlockRecord
from chain.simulation.world import World
from chain.units import TimeUs


def get_wording(world: World) -> Wording:
    """Return the terms of a run's protocol."""
    return get_presentation(world).wording


def name_stages(world: World) -> dict[Stage, str]:
    """Return a word for each stage."""
    wording = get_wording(world)
    final = wording.final if get_promise(world).word else "never final"
    return dict(zip(Stage, ("signed", "spreading", "mempool", wording.made, wording.confirming, final), strict=True))


def name_carrier(world: World, block: BlockRecord, at_us: TimeUs) -> str:
    """Return a block's height. A proposal above the head has no rival, so it is not marked as one."""
    is_above = block.height > get_canonical(world, at_us).height
    return f"#{block.height}" if is_above else name_block(world, block, at_us)
