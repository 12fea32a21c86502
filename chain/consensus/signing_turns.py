"""Scheduler of Clique's signers, which wakes only those that still want to sign.

After each block, every signer waits for its turn, but most receive a better block first. So the waits of all signers
are drawn at once, and an agent wakes only when its own is over. Under rules version 2, every block wakes every signer.
"""

import numpy as np

from chain.consensus.base import CancelTimer, Effects, Ensemble, GlobalView, SetTimer, Wake
from chain.consensus.block_tree import BlockRecord, Nodes, Times
from chain.randomness import draw_array
from chain.units import NEVER, Address, NodeId, TimeUs


class SigningTurns(Ensemble):
    """The waiting signers of all blocks."""

    __slots__ = ("_waits", "interval_us", "nodes", "wiggle_us")

    def __init__(self, nodes: dict[Address, int], interval_us: int, wiggle_us: int) -> None:
        self.nodes = nodes
        self.interval_us = interval_us
        self.wiggle_us = wiggle_us
        self._waits: dict[int, tuple[Nodes, Times]] = {}  # signers and waits per block index

    def copy(self) -> SigningTurns:
        other = SigningTurns(self.nodes, self.interval_us, self.wiggle_us)
        other._waits = self._waits.copy()
        return other

    def on_start(self, stage: GlobalView, node: NodeId) -> Effects:
        return ()  # the agent sets its own timer

    def on_block(self, stage: GlobalView, block: BlockRecord) -> Effects:
        nodes, waits = self._waits[block.index] = self._draw_waits(stage.seed, block)
        turns = self._compute_turns(stage, block, nodes, waits)
        return [self._await_next(block, turns[turns >= stage.now_us])]

    on_moved = on_block

    def on_timer(self, stage: GlobalView, name: str, data: int) -> Effects:
        block = stage.tree.records[data]
        (nodes, waits) = self._waits[data]
        turns = self._compute_turns(stage, block, nodes, waits)
        return [
            Wake(block.hash, nodes[turns == stage.now_us]),
            self._await_next(block, turns[turns > stage.now_us]),
        ]

    def _draw_waits(self, seed: int, block: BlockRecord) -> tuple[Nodes, Times]:
        snapshot = block.state.snapshot
        able = [signer for signer in snapshot.get_able() if signer in self.nodes]
        luck = draw_array(seed, "wiggle", block.hash, size=len(able))
        waits = (luck % np.uint64(max(1, len(snapshot.signers) * self.wiggle_us))).astype(np.int64)
        if snapshot.next_in_turn in able:
            waits[able.index(snapshot.next_in_turn)] = 0
        return np.array([self.nodes[signer] for signer in able], dtype=np.intp), waits

    def _compute_turns(self, stage: GlobalView, block: BlockRecord, nodes: Nodes, waits: Times) -> Times:
        """Return when each node would sign; NEVER if it already knows a better block."""
        due_us = block.state.time_us + self.interval_us - stage.get_skews_us(nodes)
        turns: Times = np.maximum(block.known_us[nodes], due_us) + waits
        best = stage.tree.get_best(stage.now_us)
        if best.weight > block.weight:
            turns[best.known_us[nodes] <= stage.now_us] = NEVER
        return turns

    def _await_next(self, block: BlockRecord, turns: Times) -> SetTimer | CancelTimer:
        name = f"turn {block.index}"
        next_us = int(turns.min(initial=NEVER))
        if next_us < NEVER:
            return SetTimer(name, TimeUs(next_us), block.index)
        self._waits.pop(block.index, None)
        return CancelTimer(name)
