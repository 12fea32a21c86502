"""Clique and Aura: who may sign and when, votes on signers, fork choice and finality."""

from itertools import islice

from msgspec.structs import replace

from chain.consensus import aura
from chain.consensus.block_tree import BlockRecord
from chain.consensus.proof_of_authority import SEAL_DOMAIN, CliqueSeal
from chain.encoding import decode
from chain.lab.chaos.audits.base import Audit, Forgeries, check_final_height, expect, require
from chain.lab.chaos.violation import name_block
from chain.node.view import NodeView
from chain.units import Address


class CliqueAudit(Audit):
    """EIP-225."""

    tolerance_us = 0

    def begin(self) -> None:
        self._difficulty = {self.genesis: 0}
        self._votes = {self.genesis: set[tuple[Address, Address]]()}
        """After each block, the pending votes: who wants whom added or dropped."""

    def check_block(self, parent: BlockRecord, block: BlockRecord) -> None:
        header = block.block.header
        require(header.proposer in self._find_able(parent), f"the signer of {name_block(block)} may not sign it")
        is_due = header.time_us >= parent.block.header.time_us + self.parameters.interval
        require(is_due, f"{name_block(block)} comes before the period is over")
        self._difficulty[block.hash] = self._difficulty[parent.hash] + _get_difficulty(parent, header.proposer)
        expect(block, "total difficulty", block.state.total_difficulty, self._difficulty[block.hash])
        self._count_vote(parent, block)

    def _find_able(self, parent: BlockRecord) -> set[Address]:
        signers = parent.state.snapshot.signers
        recent = islice(self.world.tree.iter_branch(parent), len(signers) // 2)
        return set(signers) - {earlier.block.header.proposer for earlier in recent}

    def _count_vote(self, parent: BlockRecord, block: BlockRecord) -> None:
        header = block.block.header
        signers = set(parent.state.snapshot.signers)
        candidate = decode(CliqueSeal, header.consensus).beneficiary
        vote = header.proposer, candidate
        votes = self._votes[parent.hash] - {vote} if block.height % self.parameters.epoch_blocks else set()
        if any(header.nonce) != (candidate in signers):
            votes.add(vote)
        if 2 * sum(subject == candidate for _, subject in votes) > len(signers):
            signers ^= {candidate}
            votes = {pending for pending in votes if candidate not in pending}
        self._votes[block.hash] = votes
        is_right = list(block.state.snapshot.signers) == sorted(signers)
        require(is_right, f"the signers after {name_block(block)} are not those that were voted for")

    def _weigh(self, block: BlockRecord) -> tuple[int, ...]:
        """Return the total difficulty, and then what EIP-3436 adds: a low height, a recent turn, a low hash."""
        if self.parameters.fork_choice == "first-seen" or block.parent is None:
            return (self._difficulty[block.hash],)
        signers = block.parent.state.snapshot.signers
        since_turn = (block.height - signers.index(block.block.header.proposer)) % len(signers)
        return self._difficulty[block.hash], -block.height, -since_turn, -int.from_bytes(block.hash)

    def check_view(self, view: NodeView) -> None:
        self.check_heaviest(view, self._weigh)
        check_final_height(view, view.get_head().height + 1 - self.parameters.confirmations)

    def iter_forgeries(self, parent: BlockRecord, block: BlockRecord) -> Forgeries:
        signer = block.block.header.proposer
        seal = decode(CliqueSeal, block.block.header.consensus)
        early_us = parent.block.header.time_us + self.parameters.interval - 1
        yield "too early a time", self.sign(block, seal, SEAL_DOMAIN, signer, time_us=early_us)
        yield "a wrong difficulty", self.sign(block, replace(seal, difficulty=3 - seal.difficulty), SEAL_DOMAIN, signer)
        for other in sorted(set(self.accounts) - self._find_able(parent)):
            own = replace(seal, difficulty=_get_difficulty(parent, other))
            yield "another signer's signature", self.sign(block, seal, SEAL_DOMAIN, other)
            yield "a signer who may not sign", self.sign(block, own, SEAL_DOMAIN, other, proposer=other)


def _get_difficulty(parent: BlockRecord, signer: Address) -> int:
    signers = parent.state.snapshot.signers
    return 2 if signers[(parent.height + 1) % len(signers)] == signer else 1


class AuraAudit(Audit):
    """OpenEthereum's Authority Round."""

    tolerance_us = 0

    def _get_step(self, block: BlockRecord) -> int:
        return int(block.block.header.time_us // self.parameters.interval)

    def check_block(self, parent: BlockRecord, block: BlockRecord) -> None:
        step = self._get_step(block)
        is_primary = block.block.header.proposer == list(self.stakes)[step % len(self.stakes)]
        require(is_primary and step > self._get_step(parent), f"{name_block(block)} is out of turn")

    def check_view(self, view: NodeView) -> None:
        self.check_heaviest(view, lambda block: (block.height, -self._get_step(block)))
        too_few = len(self.stakes) // 2 if self.parameters.majority == "half" else 2 * len(self.stakes) // 3
        signers = set()
        for block in self.world.tree.iter_branch(view.get_head()):
            signers.add(block.block.header.proposer)
            if len(signers) > too_few:
                break
        check_final_height(view, block.height)

    def iter_forgeries(self, parent: BlockRecord, block: BlockRecord) -> Forgeries:
        header = block.block.header
        seal = decode(aura.AuraSeal, header.consensus)
        yield from self.iter_impostors(block, seal, aura.SEAL_DOMAIN)
        late_us = header.time_us + self.parameters.interval
        yield "a time outside its step", self.sign(block, seal, aura.SEAL_DOMAIN, header.proposer, time_us=late_us)
