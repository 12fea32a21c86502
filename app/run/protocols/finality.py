"""The meaning of "final" under each protocol, so that every screen names the kind of finality."""

from typing import Final, NamedTuple

from app.base.formatting import name_node, plural
from app.run.protocols.presentation import get_presentation
from chain.consensus.base import Finality
from chain.simulation.facts import FinalityViolation, is_never_final
from chain.simulation.world import World

WORDS: Final = {
    Finality.DEPTH: ("by depth", "final by depth"),
    Finality.ECONOMIC: ("by stake", "finalized"),
    Finality.INSTANT: ("at once", "final at once"),
}
"""Default wording for final blocks, by kind of finality."""


class Promise(NamedTuple):
    """A protocol's notion of finality."""

    word: str
    """Suffix after a height: ``806 by depth``. Empty if blocks never become final."""
    final: str
    """Status of a final block: ``final by depth``."""
    keeps: str
    """What protects a final block, and what could still undo it."""
    waits: str
    """What a block needs to become final."""
    depth: int = 0
    """Required confirmations; 0 if finality does not depend on depth."""

    def describe_progress(self, confirmations: int) -> str:
        """Return the progress of a block that is not final yet: ``3 of 6 confirmations``."""
        if self.is_within_depth(confirmations):
            return f"{confirmations} of {self.depth} confirmations"
        return plural(confirmations, "confirmation")

    def is_within_depth(self, confirmations: int) -> bool:
        """Return whether the depth measures progress. With too few signers, a block passes it and is not final."""
        return self.depth > 0 and confirmations <= self.depth

    def describe_final(self, confirmations: int) -> str:
        """Return the status of a final block: ``final by depth · 7 confirmations``."""
        return f"{self.final} · {plural(confirmations, 'confirmation')}"


NEVER: Final = Promise(
    "",
    "never final",
    "Blocks never become final here: a heavier rival chain would replace any block, however deep.",
    "Blocks never become final here: more confirmations only make a block costlier to undo.",
)


def get_promise(world: World) -> Promise:
    """Return the notion of finality of a run's protocol."""
    if is_never_final(world):
        return NEVER
    presentation = get_presentation(world)
    words = presentation.final or WORDS[world.consensus.rules.finality]
    return Promise(
        *words, presentation.explained["final"][1], presentation.explained["not final"][1], world.consensus.depth
    )


def describe_undone(world: World, undone: FinalityViolation) -> str:
    """Return a description of final blocks that are not on the branch: ``#4–#10 were final for n10``."""
    first = undone.first
    last = undone.final.height
    blocks, verbs = (f"#{first}", ("is", "was")) if first == last else (f"#{first}–#{last}", ("are", "were"))
    return f"{blocks} {verbs[not undone.is_kept]} final for {name_node(world, undone.node)}"
