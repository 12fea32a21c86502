"""What each protocol calls the stages of a journey."""

from app.run.protocols.finality import get_promise
from app.run.protocols.presentation import Wording, get_presentation
from app.timeline.follow.journey import Stage
from chain.simulation.world import World


def get_wording(world: World) -> Wording:
    """Return the terms of a run's protocol."""
    return get_presentation(world).wording


def name_stages(world: World) -> dict[Stage, str]:
    """Return a word for each stage."""
    wording = get_wording(world)
    final = wording.final if get_promise(world).word else "never final"
    return dict(zip(Stage, ("signed", "spreading", "mempool", wording.made, wording.confirming, final), strict=True))
