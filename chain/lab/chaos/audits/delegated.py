"""Delegated proof of stake: turns, elections, and the last irreversible block of EOS and of BitShares."""

from collections import Counter

from msgspec.structs import replace

from chain.consensus.block_tree import BlockRecord
from chain.consensus.delegated_proof_of_stake import SEAL_DOMAIN, DelegatedSeal
from chain.encoding import decode
from chain.lab.chaos.audits.base import Forgeries, check_final_height, expect, require
from chain.lab.chaos.audits.stakes import BondAudit
from chain.lab.chaos.violation import name_block
from chain.node.view import NodeView
from chain.units import Address


class DelegatedAudit(BondAudit):
    """Irreversibility is recomputed on each branch until its producers change."""

    def begin(self) -> None:
        self.tolerance_us = 7_000_000 if self.parameters.irreversible == "eos" else 2_500_000
        super().begin()
        self._is_eos = self.parameters.irreversible == "eos"
        self._signed = Counter[Address]()
        """The highest block that each producer has signed, on any branch."""
        self._confirmations = {self.genesis: Counter[int]()}
        """After each block, the confirmations by height."""
        self._vouched = {self.genesis: dict[Address, int]()}
        """After each block, the height up to which each producer considers the branch settled."""
        genesis = self.world.tree.records[0]
        self._first_producers = genesis.state.schedule.producers

    def check_block(self, parent: BlockRecord, block: BlockRecord) -> None:
        header = block.block.header
        name = name_block(block)
        refund_us = parent.block.header.time_us + self.parameters.refund_delay
        self.check_book(parent, block, block.state.electorate.book, refund_us)
        order = parent.state.order
        turn = header.time_us // self.parameters.interval // self.parameters.repetitions
        producer = self.rules.keyring.validators[order[turn % len(order)]]
        require(header.proposer == producer.account, f"{name} is out of turn")
        require(len(set(order)) == len(order), f"a producer has two turns in the round of {name}")
        confirmed = decode(DelegatedSeal, header.consensus).confirmed
        if confirmed and producer.node not in self.traitors:
            is_new = block.height - confirmed > self._signed[header.proposer]
            require(is_new, f"{name} confirms a height at which honest n{producer.node:02d} has signed before")
        self._signed[header.proposer] = max(self._signed[header.proposer], block.height)
        self._check_election(parent, block)
        if parent.hash in self._vouched and parent.state.schedule.producers == self._first_producers:
            self._check_irreversible(parent, block, confirmed)

    def _check_election(self, parent: BlockRecord, block: BlockRecord) -> None:
        before = parent.state.schedule
        after = block.state.schedule
        if self._is_eos and after.producers != before.producers:
            is_settled = block.state.confirmations.irreversible >= before.pending_height > 0
            require(is_settled, f"{name_block(block)} changes the producers before their election is irreversible")
        elected = after.proposed if self._is_eos else after.producers
        if parent.height == 0:
            elected = before.producers
        elif elected in ((), before.proposed, before.producers):
            return
        approval = Counter[int]()
        for voter, candidates in parent.state.electorate.ballots:
            approval.update(dict.fromkeys(candidates, self.compute_stake(parent, voter)))
        best = [stake for _, stake in approval.most_common(self.parameters.producers) if stake]
        expect(block, "approval of the elected", sorted(approval[index] for index in elected), sorted(best))

    def _check_irreversible(self, parent: BlockRecord, block: BlockRecord, confirmed: int) -> None:
        count = len(self._first_producers)
        needed = 2 * count // 3 + 1 if self._is_eos else -(-7 * count // 10)
        height = block.height
        if self._is_eos:
            before = self._confirmations[parent.hash]
            self._confirmations[block.hash] = before + Counter(range(height - confirmed, height + 1))
            height = max((earlier for earlier, votes in before.items() if votes >= needed), default=0)
        vouched = self._vouched[parent.hash] | {block.block.header.proposer: height}
        self._vouched[block.hash] = vouched
        irreversible = sorted(vouched.values())[-needed] if len(vouched) >= needed else 0
        expect(block, "irreversible height", block.state.confirmations.irreversible, irreversible)

    def check_view(self, view: NodeView) -> None:
        self.check_heaviest(view, lambda block: (self._is_eos and block.state.confirmations.irreversible, block.height))
        check_final_height(view, view.get_head().state.confirmations.irreversible)

    def iter_forgeries(self, parent: BlockRecord, block: BlockRecord) -> Forgeries:
        header = block.block.header
        seal = decode(DelegatedSeal, header.consensus)
        yield from self.iter_impostors(block, seal, SEAL_DOMAIN)
        greedy = replace(seal, confirmed=block.height)
        yield "too many confirmations", self.sign(block, greedy, SEAL_DOMAIN, header.proposer)
        yield "a time off its slot", self.sign(block, seal, SEAL_DOMAIN, header.proposer, time_us=header.time_us + 1)
