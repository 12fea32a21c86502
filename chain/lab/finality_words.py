"""What each kind of finality promises, in the words of a comparison."""

from typing import Final

from chain.consensus.base import Finality

MEANINGS: Final = {
    Finality.NONE: "never final",
    Finality.DEPTH: "by depth: can be undone",
    Finality.ECONOMIC: "undoing costs a third of the stake",
    Finality.INSTANT: "for good",
}
CORRECTIONS: Final = {("delegated-proof-of-stake", "instant"): ("two rounds", "several partitions can undo it")}
"""A name and a meaning, by protocol and kind of finality, where the kind alone would mislead."""


def describe_finality(protocol: str, kind: Finality) -> str:
    """Return what it means for a block to be final under a protocol."""
    _, meaning = CORRECTIONS.get((protocol, kind.value), ("", MEANINGS[kind]))
    return meaning
