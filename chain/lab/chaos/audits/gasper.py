"""Gasper: honest validators are never slashable, and checkpoints rest on votes of two thirds of the stake."""

from collections import defaultdict

from msgspec.structs import replace

from chain.consensus.beacon_chain import BeaconState
from chain.consensus.block_tree import BlockRecord
from chain.consensus.casper_ffg import Attestation, CheckpointVote
from chain.consensus.gasper import BLOCK_DOMAIN, Seal
from chain.encoding import decode, encode
from chain.lab.chaos.audits.base import Audit, Forgeries, Payments, expect, require
from chain.lab.chaos.audits.gasper_balances import compute_block_balances, compute_epoch_balances, find_withdrawals
from chain.lab.chaos.audits.gasper_head import check_head
from chain.lab.chaos.violation import check_equal, name_block
from chain.ledger.actions import Deposit
from chain.ledger.block import Block
from chain.node.message_records import MessageRecord
from chain.node.view import NodeView


class GasperAudit(Audit):
    """Casper FFG as in arXiv:1710.09437 and arXiv:2003.03052."""

    tolerance_us = 0

    def begin(self) -> None:
        self._votes = defaultdict[int, list[CheckpointVote]](list)
        self._proposals: set[tuple[int, int]] = set()
        self._included = {self.genesis: tuple[Attestation, ...]()}
        """After each block, all votes on its branch."""
        self._finalized = {self.genesis}

    def check_message(self, record: MessageRecord) -> None:
        if not isinstance(record.message, Attestation) or record.sender in self.traitors:
            return
        vote = record.message.vote
        for earlier in self._votes[record.sender]:
            targets = vote.target.epoch - earlier.target.epoch
            is_surround = targets * (vote.source.epoch - earlier.source.epoch) < 0
            if vote != earlier and (targets == 0 or is_surround):
                require(False, f"honest n{record.sender:02d}'s votes in slots {earlier.slot} and {vote.slot} conflict")
        self._votes[record.sender].append(vote)

    def check_block(self, parent: BlockRecord, block: BlockRecord) -> None:
        seal = decode(Seal, block.block.header.consensus)
        name = name_block(block)
        is_first = (seal.slot, seal.proposer) not in self._proposals
        require(is_first or seal.proposer in self.traitors, f"{name} is an honest validator's second in its slot")
        self._proposals.add((seal.slot, seal.proposer))
        self._included[block.hash] = self._included[parent.hash] + seal.attestations
        state = parent.state
        while state.epoch < seal.slot // self.parameters.slots_per_epoch:
            state = self._check_epoch(parent, state)
        accused = {vote.validator for vote, _ in seal.slashed_votes}
        accused.update(decode(Seal, header.consensus).proposer for header, _ in seal.slashed_proposals)
        require(accused <= self.traitors, f"{name} slashes an honest validator")
        is_slashed = all(block.state.registry.validators[index].is_slashed for index in accused)
        require(is_slashed, f"{name} has evidence against a validator, but doesn't slash it")
        balances = compute_block_balances(state, block.state, sorted(accused), self.parameters)
        for signed in block.block.transactions:
            action = signed.transaction.action
            if isinstance(action, Deposit) and action.validator in self.accounts:
                gwei = 10 ** (self.world.setup.ledger.decimals - 9)
                balances[self.accounts.index(action.validator)] += action.units // gwei
        check_equal("supply", f"{name}, stakes", list(block.state.registry.balances), balances)

    def _check_epoch(self, tip: BlockRecord, before: BeaconState) -> BeaconState:
        """Check the end of an epoch on a branch, and return the state after it."""
        epoch = before.epoch
        after: BeaconState = self.rules.get_state(before, epoch + 1)
        justified = before.justification.justified
        finalized = before.justification.finalized
        for target in (epoch - 1, epoch) if epoch > 1 else ():
            if link := self._find_link(tip, before, target):
                is_between_justified = after.justification.bits >> (epoch - target + 1) & 1
                if target - link.source.epoch <= 1 + is_between_justified and link.source.epoch:
                    finalized = link.source
                justified = link.target
        expect(tip, f"justified after epoch {epoch}", after.justification.justified.epoch, justified.epoch)
        expect(tip, f"finalised after epoch {epoch}", after.justification.finalized.epoch, finalized.epoch)
        self._finalized.add(finalized.block)
        balances = compute_epoch_balances(before, after, self.parameters)
        check_equal("supply", f"stakes after epoch {epoch}", list(after.registry.balances), balances)
        return after

    def _find_link(self, tip: BlockRecord, state: BeaconState, epoch: int) -> CheckpointVote | None:
        """Return a vote for a branch's checkpoint of an epoch, if the branch has such votes of two thirds."""
        first_slot = epoch * self.parameters.slots_per_epoch
        checkpoint = next(block.hash for block in self.world.tree.iter_branch(tip) if block.state.slot <= first_slot)
        votes = {
            attestation.validator: attestation.vote
            for attestation in self._included[tip.hash]
            if attestation.vote.target.epoch == epoch and attestation.vote.target.block == checkpoint
        }
        validators = state.registry.validators
        stake = sum(validators[index].effective_balance for index in votes if not validators[index].is_slashed)
        total = sum(validator.effective_balance for validator in validators if validator.is_active(state.epoch))
        return next(iter(votes.values())) if stake and 3 * stake >= 2 * total else None

    def check_view(self, view: NodeView) -> None:
        check_head(self, view)
        final = view.get_finalized()
        for tip in reversed(self.list_known(view)):  # a node ends an epoch before any block does
            if final.hash in self._finalized:
                return
            self._check_epoch(tip, self._check_epoch(tip, tip.state))
        require(False, f"n{view.node:02d} holds {name_block(final)} final, which no branch has finalised")

    def list_rewards(self, parent: BlockRecord, block: BlockRecord, subsidy: int) -> Payments:
        state = self.rules.get_state(parent.state, block.state.epoch)
        return [(state.owners[index], state.registry.balances[index]) for index in find_withdrawals(state)]

    def iter_forgeries(self, parent: BlockRecord, block: BlockRecord) -> Forgeries:
        seal = decode(Seal, block.block.header.consensus)
        yield "another validator's signature", self._sign(block, seal, (seal.proposer + 1) % len(self.accounts))
        seals = {"randomness of its own choice": replace(seal, reveal=seal.signature)}
        for vote in seal.attestations[:1]:
            seals["a forged vote"] = replace(seal, attestations=(replace(vote, signature=seal.signature),))
            seals["one vote as evidence against itself"] = replace(seal, slashed_votes=((vote, vote),))
        for flaw, forged in seals.items():
            yield flaw, self._sign(block, forged, seal.proposer)

    def _sign(self, block: BlockRecord, seal: Seal, index: int) -> Block:
        header = replace(block.block.header, consensus=encode(replace(seal, signature=b"")))
        signed = replace(seal, signature=self.rules.keyring.sign(index, BLOCK_DOMAIN, header.hash))
        return Block(replace(header, consensus=encode(signed)), block.block.transactions)
