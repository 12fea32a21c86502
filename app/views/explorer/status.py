"""Status of blocks and transactions at a point in time.

The canonical branch is the one that the fork choice selects for an observer who hears everything at once. Node pages
show what a single node follows. Final blocks always have the kind of finality added (app/run/protocols/finality.py).
"""

from typing import Final, NamedTuple

from app.base.formatting import plural, shorten_hash
from app.base.models import BlockState, Tone
from app.run.blocks.earnings import describe_earning
from app.run.blocks.heads import get_letter
from app.run.blocks.index import get_index
from app.run.blocks.known_chain import KnownChain
from app.run.payments.transaction_view import TransactionView, TransactionViews
from app.run.payments.transaction_words import (
    AT_RISK,
    RISK_MARK,
    STATE_MARKS,
    TOO_LATE,
    describe_difference,
    describe_reason,
    describe_risk,
    describe_why,
    has_come_too_late,
    has_no_effect,
    name_inclusion,
    name_own_node,
    name_reason,
    number_block,
)
from app.run.protocols.finality import get_promise
from app.run.protocols.fork_choice import FROM_FUTURE
from app.run.protocols.presentation import get_presentation
from chain.consensus.block_tree import BlockRecord
from chain.node.transaction_records import TransactionRecord
from chain.simulation.world import World
from chain.simulation.wrong_clocks import is_from_future
from chain.units import TimeUs

# Blocks ----------------------------------------------------------------------------------------------------------

_BLOCK_LOOKS: Final[dict[BlockState, tuple[str, Tone]]] = {
    "canonical": ("■", "good"),
    "final": ("✔", "final"),
    "pending": ("◌", "pending"),
    "stale": ("□", "stale"),
}


class BlockStatus(NamedTuple):
    """Status of a block."""

    state: BlockState
    confirmations: int
    """Canonical blocks from this one on, including itself; 0 if it is not canonical."""
    words: str
    """Short description of the status."""
    meaning: str
    """Explanation of the status and its guarantees."""
    is_conflicting: bool = False
    """Whether some nodes consider the block final, although it is not canonical."""

    @property
    def glyph(self) -> str:
        return _BLOCK_LOOKS["final" if self.is_conflicting else self.state][0]

    @property
    def tone(self) -> Tone:
        return "bad" if self.is_conflicting else _BLOCK_LOOKS[self.state][1]


def get_block_status(world: World, record: BlockRecord, at_us: TimeUs) -> BlockStatus:
    """Return the status of a block."""
    return _read_block_status(KnownChain(world, at_us), record)


def _read_block_status(known: KnownChain, record: BlockRecord) -> BlockStatus:
    world = known.world
    head = known.head
    confirmations = known.count_confirmations(record)
    if not confirmations:
        return _get_side_status(known, record)
    if record.parent is None:
        meaning = "All nodes start from this block, which is agreed on in advance."
        return BlockStatus("final", confirmations, "genesis", meaning)
    promise = get_promise(world)
    presentation = get_presentation(world)
    cost = presentation.describe_cost(world, record, head)
    if known.get_status(record) == "final":
        meaning = f"{promise.keeps} {cost}".strip()
        return BlockStatus("final", confirmations, promise.describe_final(confirmations), meaning)
    words = promise.describe_progress(confirmations)
    if promise.depth > confirmations:
        missing = plural(promise.depth - confirmations, "more block")
        return BlockStatus("canonical", confirmations, words, f"Final by depth after {missing}. {cost}".strip())
    if reached := presentation.describe_progress(record, head):
        words += f" · {reached}"
    return BlockStatus("canonical", confirmations, words, f"{promise.waits} {cost}".strip())


def _get_side_status(known: KnownChain, record: BlockRecord) -> BlockStatus:
    world = known.world
    head = known.head
    index = get_index(world)
    if known.is_conflicting(record):
        meaning = (
            "Some nodes consider this block final, while others have finalised a different one. Neither side will "
            "give way, so finality has failed. Only people can decide which chain counts."
        )
        return BlockStatus("pending", 0, "conflict: final for some nodes", meaning, is_conflicting=True)
    if known.get_status(record) == "proposed":
        return BlockStatus("pending", 0, "proposed", get_promise(world).waits)
    if known.get_status(record) == "undecided" and is_from_future(world, record, known.at_us):
        return BlockStatus("pending", 0, "waits for the clocks", FROM_FUTURE)
    if known.get_status(record) == "undecided":
        meaning = (
            f"It is competing with the chain ending in #{head.height} {shorten_hash(head.hash)}. "
            "The next blocks will decide "
            "which wins."
        )
        return BlockStatus("pending", 0, "undecided fork", meaning)
    fork = record  # walk down from the stale block, because the head may be far above
    while fork.parent is not None and not index.is_on_branch(fork, head):
        fork = fork.parent
    winner = index.get_branch(head)[fork.height + 1] if fork.height < head.height else head
    meaning = (
        f"The network continued with #{winner.height} {shorten_hash(winner.hash)}. {describe_earning(known, record)} "
        "Its transactions went back to the mempools, except any that the other branch includes. The mark ′ indicates "
        "a block that does not count. If this branch wins after all, the rival block gets the mark instead."
    )
    return BlockStatus("stale", 0, "stale", meaning)


# Transactions ----------------------------------------------------------------------------------------------------

_IN_THE_MEMPOOLS: Final = "Anyone can read it in the mempools, but a real chain shows only addresses, not names."


class Status(NamedTuple):
    """A transaction's view, in the explorer's words."""

    view: TransactionView
    is_yours: bool = False

    @property
    def tone(self) -> Tone:
        if self.view.is_at_risk:
            return RISK_MARK[1]
        state = "failed" if has_no_effect(self.view) else self.view.state
        return STATE_MARKS[state][1] if self.view.obstacle is None and self.view.side is None else "warning"

    @property
    def rule(self) -> str:
        return "consensus/finality" if self.view.reason is None else self.view.reason.rule

    @property
    def words(self) -> str:
        """Its state in a line."""
        view = self.view
        world = view.observer.world
        if view.block is not None:
            where = "failed in block" if has_no_effect(view) else "in block"
            inclusion = name_inclusion(view, is_yours=self.is_yours)
            parts = [f"{where} #{inclusion}", _read_block_status(view.observer.known, view.block).words]
            if view.block_elsewhere is not None:
                parts.append(f"not in {name_own_node(view, is_yours=self.is_yours)}'s chain")
        elif view.state == "pending" and view.undecided_block is not None:
            parts = ["pending", f"in block #{number_block(view, view.undecided_block)}, which is undecided"]
        elif view.state == "pending":
            parts = ["pending", f"seen by {view.nodes_reached} of {plural(world.node_count, 'node')}"]
        elif view.state == "replaced" and has_come_too_late(view):
            parts = [f"{TOO_LATE}: an earlier transaction used its nonce"]
        elif view.state == "replaced":
            parts = ["replaced: another transaction used its nonce"]
        else:
            parts = [view.state]
        if view.obstacle is not None and view.side is None:
            parts.append(name_reason(view.obstacle))
        if view.is_waiting and view.lost_block is not None:
            outcome = "a proposal that failed" if view.was_only_proposed else "which went stale"
            letter = get_letter(world, view.lost_block, view.observer.at_us)
            parts.append(f"was in #{view.lost_block.height}{letter}′, {outcome}")
        return " · ".join(parts)

    @property
    def meaning(self) -> str:
        """Why it is in its state, and what that guarantees."""
        view = self.view
        world = view.observer.world
        if view.is_at_risk:
            return describe_risk(view, is_yours=self.is_yours)
        if view.block is not None:
            difference = describe_difference(view, is_yours=self.is_yours)
            is_canonical = view.block is view.in_network.block
            guarantees = _read_block_status(view.observer.known, view.block).meaning if is_canonical else ""
            return " ".join(filter(None, (difference, describe_reason(view.trouble, world), guarantees)))
        is_in_mempools = view.state == "pending" and view.undecided_block is None
        return f"{describe_why(view)} {_IN_THE_MEMPOOLS}" if is_in_mempools else describe_why(view)

    def __str__(self) -> str:
        if self.view.is_at_risk:
            return f"{RISK_MARK[0]} {AT_RISK} · {self.words}"
        return f"{STATE_MARKS[self.view.state][0]} {self.words}"


def get_status(world: World, record: TransactionRecord, at_us: TimeUs, *, is_yours: bool = False) -> Status:
    """Return the status of a transaction in the chain of its node, or else on the canonical branch.

    A node that is switched off counts no confirmations, so the network does that for a block that both have.
    """
    network = TransactionViews(world, at_us).get(record)
    own = network.at_node
    is_outdated = own.block is network.block and not world.network.links.is_online(record.origin, at_us)
    return Status(network if own.block is None or is_outdated else own, is_yours)
