"""Rewriting a private chain under Clique, as it was when the lesson began. The run itself is never changed."""

from collections.abc import Collection
from typing import Final

from app.course.probe import Probe
from chain.consensus.block_tree import BlockRecord
from chain.consensus.validators import HasKeyring
from chain.errors import InvalidInput
from chain.simulation.anchoring import get_anchoring
from chain.simulation.tampering import StoredCopy
from chain.simulation.world import World
from chain.units import Address, Hash, TimeUs

MAX_BLOCKS: Final = 6
"""Only so many of the newest blocks can be rewritten."""


def measure_unsigned_blocks(probe: Probe, height: int, nodes: str) -> int:
    """Return how many blocks stay invalid if some nodes erase a block's first payment, and sign all that they may."""
    copy = _rewrite(probe, height, nodes)
    return sum(bool(copy.get_opinion(position).rule) for position in range(len(copy.blocks)))


def measure_exposing_anchor(probe: Probe, height: int, nodes: str) -> int:
    """Return the height of the first public anchor that no longer matches after that; 0 if all do."""
    return find_exposing_anchor(_rewrite(probe, height, nodes), list_anchors(probe.world, probe.begin_us))


def measure_last_anchor(probe: Probe) -> int:
    """Return the height of the newest private block whose hash is in the public chain; 0 if there is none."""
    return max(list_anchors(probe.world, probe.begin_us), default=0)


def measure_has_word(_: Probe, text: str, word: str) -> bool:
    """Return whether a text has a word, such as one of the picked choices of an input."""
    return str(word) in str(text).split()


def _rewrite(probe: Probe, height: int, nodes: str) -> StoredCopy:
    branch = list_newest(probe.world, probe.begin_us)
    return rewrite(probe.world, branch, int(height), list_accounts(probe.world, probe.read_nodes(nodes)))


def list_newest(world: World, at_us: TimeUs) -> list[BlockRecord]:
    """Return the newest blocks after genesis, lowest first."""
    head = world.get_canonical(at_us)
    return [head.get_ancestor(height) for height in range(1, head.height + 1)[-MAX_BLOCKS:]]


def list_accounts(world: World, nodes: Collection[int]) -> list[Address]:
    """Return the accounts under which some nodes sign blocks. Raises InvalidInput."""
    rules = world.consensus.rules
    if not isinstance(rules, HasKeyring):
        phrase = "Clique (whose blocks can be signed again)"
        raise InvalidInput("protocol", world.consensus.name, "Clique, whose blocks can be signed again", phrase=phrase)
    return [validator.account for validator in rules.keyring.validators if validator.node in nodes]


def list_anchors(world: World, at_us: TimeUs) -> dict[int, Hash]:
    """Return the private hashes that the public chain includes, by their heights."""
    anchoring = get_anchoring(world)
    if anchoring is None:
        return {}
    sent = anchoring.get_sent(at_us)
    return {anchor.height: anchor.block for anchor in sent if anchoring.get_inclusion(anchor, at_us)}


def erase(world: World, branch: list[BlockRecord], height: int) -> StoredCopy:
    """Return a copy of a branch from a height on, without that block's first transaction. Raises InvalidInput."""
    heights = [record.height for record in branch if record.block.transactions]
    if height not in heights:
        raise InvalidInput("block", height, f"one of the newest with a payment: {', '.join(map(str, heights))}")
    first, *later = (record for record in branch if record.height >= height)
    copy = StoredCopy(world, first, later)
    copy.drop(0)
    return copy


def rewrite(
    world: World, branch: list[BlockRecord], height: int, signers: Collection[Address], most: int = MAX_BLOCKS
) -> StoredCopy:
    """Return that copy once some signers have signed as many blocks again as they may. Raises InvalidInput."""
    copy = erase(world, branch, height)
    for position in range(min(most, len(copy.blocks))):
        if not copy.sign_again(position, signers):
            break
    return copy


def find_exposing_anchor(copy: StoredCopy, anchors: dict[int, Hash]) -> int:
    """Return the height of the first anchor that a copy contradicts; 0 if there is none."""
    headers = (block.header for block in copy.blocks)
    return next((header.height for header in headers if anchors.get(header.height, header.hash) != header.hash), 0)
