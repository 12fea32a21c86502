"""Tendermint: each vote and decision of an honest validator is justified by the votes that it had received."""

from collections import defaultdict

import numpy as np

from chain.consensus.block_tree import BlockRecord, Times
from chain.consensus.tendermint_messages import PRECOMMIT, PREVOTE, Vote
from chain.consensus.tendermint_rules import TendermintSeal
from chain.encoding import decode
from chain.lab.chaos.audits.base import expect, require
from chain.lab.chaos.audits.stakes import BondAudit
from chain.lab.chaos.violation import name_block
from chain.node.message_records import MessageRecord
from chain.node.view import NodeView
from chain.simulation import commands as c
from chain.units import COIN, Hash


class TendermintAudit(BondAudit):
    """Lines are those of Algorithm 1 in arXiv:1807.04938."""

    def begin(self) -> None:
        super().begin()
        self._votes = defaultdict[tuple[str, bytes], list[int]](list)
        """Numbers of messages, by kind and block."""
        self._cast: dict[tuple[int, str, int, int], bytes] = {}
        self._locks: dict[tuple[int, int], Vote] = {}
        """By node and height, the latest precommit for a block."""
        self._convicted = {self.genesis: set[int]()}

    def check_block(self, parent: BlockRecord, block: BlockRecord) -> None:
        header = block.block.header
        validators = self.rules.keyring.validators
        self.check_book(parent, block, block.state.book, header.time_us + self.parameters.unbonding)
        accused = {validators[piece.one.validator].node for piece in decode(TendermintSeal, header.consensus).evidence}
        require(accused <= self.traitors, f"{name_block(block)} convicts an honest validator")
        convicted = self._convicted[block.hash] = self._convicted[parent.hash] | accused
        powers = tuple(
            0 if validator.node in convicted else self.compute_stake(block, validator.account) // COIN
            for validator in validators
        )
        expect(block, "powers at the next height", block.state.powers, parent.state.following.powers)
        if any(powers):
            expect(block, "powers two heights later", block.state.following.powers, powers)

    def choose_skew_us(self, block: BlockRecord, skews_us: Times) -> int:
        """Return the slowest clock that is not behind more than half of the power (CometBFT's BFT Time)."""
        assert block.parent is not None
        powers = np.array(block.parent.state.powers, dtype=np.int64)
        clocks_us = skews_us[[validator.node for validator in self.rules.keyring.validators]]
        return min(int(clock_us) for clock_us in clocks_us if 2 * powers[clocks_us > clock_us].sum() <= powers.sum())

    def check_message(self, record: MessageRecord) -> None:
        vote = record.message
        if not isinstance(vote, Vote):
            return
        self._votes[vote.kind, vote.block].append(record.number)
        node = self.rules.keyring.validators[vote.validator].node
        if node in self.traitors:
            return
        name = f"n{node:02d}'s {vote.kind} at height {vote.height}, round {vote.round}"
        step = node, vote.kind, vote.height, vote.round
        if step in self._cast:
            require(self._cast[step] == vote.block, f"{name} contradicts its earlier one")
            return
        self._cast[step] = vote.block
        if not vote.block or not self.has_all_messages:
            return
        lock = self._locks.get((node, vote.height))
        if vote.kind == PRECOMMIT:  # line 36
            polkas = self._find_quorums(PREVOTE, vote.block, node, record.published_us)
            require(vote.round in polkas, f"{name} rests on no more than two thirds of the prevotes")
            self._locks[node, vote.height] = vote
        elif lock is not None and lock.block != vote.block:  # lines 23 and 29
            polkas = self._find_quorums(PREVOTE, vote.block, node, record.published_us)
            require(any(lock.round <= polka < vote.round for polka in polkas), f"{name} breaks its lock")

    def check_view(self, view: NodeView) -> None:
        self.check_head_is_final(view)
        final = view.get_finalized()
        if final.final_us is not None and self.has_all_messages and not self.was_given(c.LongRange):  # line 49
            commits = self._find_quorums(PRECOMMIT, final.hash, view.node, final.final_us.item(view.node))
            require(
                commits, f"n{view.node:02d} decided {name_block(final)} on no more than two thirds of the precommits"
            )

    def _find_quorums(self, kind: str, block: bytes, node: int, at_us: int) -> list[int]:
        """Return the rounds in which a node had votes for a block from more than two thirds of the power."""
        parent = self.world.tree[Hash(block)].parent
        assert parent is not None
        powers = parent.state.powers
        rounds = defaultdict[int, dict[int, int]](dict)
        for number in self._votes[kind, block]:
            record = self.messages[number]
            if record.spread.is_known(node, at_us):
                rounds[record.message.round][record.message.validator] = powers[record.message.validator]
        return [number for number, voters in rounds.items() if 3 * sum(voters.values()) > 2 * sum(powers)]
