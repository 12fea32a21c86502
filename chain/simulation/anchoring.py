"""Anchoring: the public chain of a hybrid network, and the account that writes private block hashes to it.

The public chain is a complete simulation with its own nodes, network, protocol and people. Its seed is derived from the
private run's. Both advance in lockstep: each time the actor is due, the public chain runs to the same virtual time and
its digest enters the private run's history, so a single digest covers both. Copying the world copies the public chain.

After every ``every`` final private blocks, the consortium's account signs an ``Anchor`` transaction with the latest
block hash and submits it to a public node. The public chain can be asked at any time for the block that includes it,
its confirmations and its finality.
"""

from bisect import bisect_right
from itertools import islice
from typing import Any, Final, NamedTuple

from chain.anchors import build_anchor_proof
from chain.consensus.block_tree import BlockRecord
from chain.ledger.actions import Anchor
from chain.simulation.event_queue import LANE_TRAFFIC
from chain.simulation.signer import Signer
from chain.simulation.simulation import Simulation
from chain.simulation.world import Actor, World
from chain.units import SECOND, Hash, NodeId, TimeUs

POLL_US: Final = 2 * SECOND
"""Interval at which new final blocks are looked for. The public chain is never further behind."""
GATEWAY: Final = NodeId(0)
"""The public node that receives the consortium's transactions."""
MAX_UNDER_WAY: Final = 8
TIP_PER_GAS: Final = 100
MAX_HEADERS: Final = 200
"""Maximum number of public headers in a proof."""


class AnchorRecord(NamedTuple):
    """A submitted anchor."""

    height: int
    """Height of the private block."""
    block: Hash
    transaction: Hash
    """Its id on the public chain."""
    sent_us: TimeUs


class Inclusion(NamedTuple):
    """The inclusion of an anchor in the public chain at a given time."""

    block: BlockRecord
    confirmations: int
    """Includes the block with the anchor."""
    is_final: bool
    """By the rules of the public protocol."""


class Anchoring(Actor):
    """The actor that anchors the private chain."""

    name = "anchoring"

    def __init__(self, public: Simulation, signer: Signer, every: int, index: int) -> None:
        self.public = public
        self.signer = signer
        self.every = every
        self.index = index
        self.anchors: list[AnchorRecord] = []
        """All submitted anchors, in order."""

    def start(self, world: World) -> None:
        self._schedule(world)

    def on_due(self, world: World, data: int) -> None:
        self.public.run_until(world.now_us)
        world.history.note(b"public" + bytes.fromhex(self.public.compute_digest()))
        self._anchor(world)
        self._schedule(world)

    def _schedule(self, world: World) -> None:
        world.kernel.schedule(TimeUs(world.now_us + POLL_US), LANE_TRAFFIC, "actor", self.index)

    def _anchor(self, world: World) -> None:
        final = world.get_finalized()
        height = final.height - final.height % self.every
        if height <= (self.anchors[-1].height if self.anchors else 0):
            return
        block = world.tree.get_ancestor(final, height).hash
        action = Anchor(world.setup.ledger.chain_id, height, block)
        signed = self.public.world.sign_action(self.signer, GATEWAY, action, TIP_PER_GAS, MAX_UNDER_WAY)
        if signed is None or self.public.world.submit_transaction(GATEWAY, signed) is None:
            return  # retried at the next poll
        self.anchors.append(AnchorRecord(height, block, signed.id, world.now_us))
        world.record("anchor", -1, block, f"#{height} in public transaction {signed.id.hex()[:16]}…", signed.id)

    def get_inclusion(self, anchor: AnchorRecord, at_us: TimeUs) -> Inclusion | None:
        """Return the public block that includes an anchor at a time, or None if the canonical branch has none."""
        world = self.public.world
        record = world.transactions.get(anchor.transaction)
        head = world.get_canonical(at_us)
        for index in record.blocks if record else ():
            block = world.tree.records[index]
            if block.height <= head.height and world.tree.get_ancestor(head, block.height) is block:
                is_final = world.get_finalized(at_us).height >= block.height
                return Inclusion(block, head.height - block.height + 1, is_final)
        return None

    def build_proof(self, world: World, anchor: AnchorRecord, at_us: TimeUs) -> dict[str, Any] | None:
        """Return the proof of an anchor (chain/anchors.py), or None if no public block includes it yet."""
        public = self.public.world
        inclusion = self.get_inclusion(anchor, at_us)
        record = public.transactions.get(anchor.transaction)
        if inclusion is None or record is None:
            return None
        ids: list[bytes] = [signed.id for signed in inclusion.block.block.transactions]
        branch = list(islice(public.tree.iter_branch(public.get_canonical(at_us)), inclusion.confirmations))
        headers = tuple(block.block.header for block in branch[::-1][:MAX_HEADERS])
        finality = public.consensus.rules.finality.value
        return build_anchor_proof(world.tree[anchor.block].block.header, record.signed, ids, headers, finality)

    def get_sent(self, at_us: TimeUs) -> list[AnchorRecord]:
        """Return the anchors submitted up to a time, in order."""
        return self.anchors[: bisect_right(self.anchors, at_us, key=lambda anchor: anchor.sent_us)]

    def is_rewritten(self, world: World, anchor: AnchorRecord, at_us: TimeUs) -> bool:
        """Return whether the anchored block is no longer part of the private chain."""
        head = world.get_canonical(at_us)
        return anchor.height > head.height or world.tree.get_ancestor(head, anchor.height).hash != anchor.block

    def copy(self) -> Anchoring:
        other = Anchoring(self.public.copy(), self.signer.copy(), self.every, self.index)
        other.anchors = self.anchors.copy()
        return other


def get_anchoring(world: World) -> Anchoring | None:
    """Return the actor that anchors a world, or None."""
    return next((actor for actor in world.actors if isinstance(actor, Anchoring)), None)
