"""Double spends and rewritten history: harm that an attack can do without undoing a final block."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property

from chain.consensus.block_tree import BlockRecord
from chain.ledger.actions import Transfer
from chain.ledger.transaction import SignedTransaction
from chain.node.transaction_records import TransactionRecord
from chain.simulation import commands as c
from chain.simulation.double_spend_attack import get_people
from chain.simulation.facts import is_ancestor, is_included
from chain.simulation.joining import Joining
from chain.simulation.world import World
from chain.units import Address, NodeId, TimeUs


@dataclass(frozen=True)
class Theft:
    """A thief's payment to a merchant, at one moment."""

    world: World
    command: c.DoubleSpend
    payment: TransactionRecord
    since_us: TimeUs
    at_us: TimeUs

    @property
    def home(self) -> NodeId:
        """The merchant's node."""
        return NodeId(self.command.victim % self.world.node_count)

    @cached_property
    def head(self) -> BlockRecord:
        """The head of the merchant's node."""
        return self.world.view(self.home, self.at_us).get_head()

    @cached_property
    def confirmations(self) -> int:
        """The payment's confirmations on the merchant's chain."""
        return self.count_confirmations(self.head)

    @cached_property
    def is_delivered(self) -> bool:
        """Whether the merchant has seen enough confirmations, now or on a branch that was lost later."""
        tree = self.world.tree
        heights = {tree.records[index].height + self.command.confirmations - 1 for index in self.payment.blocks}
        for record in tree.records[tree.count_published(self.since_us) : tree.count_published(self.at_us)]:
            known_us = TimeUs(int(record.known_us[self.home]))
            if record.height in heights and known_us <= self.at_us:
                head = self.world.view(self.home, known_us).get_head()
                if self.count_confirmations(head) >= self.command.confirmations:
                    return True
        return self.confirmations >= self.command.confirmations

    def count_confirmations(self, head: BlockRecord) -> int:
        """Return the payment's confirmations on a chain."""
        for index in self.payment.blocks:
            block = self.world.tree.records[index]
            if is_ancestor(self.world, block, head):
                return head.height - block.height + 1
        return 0

    def is_replaced(self, head: BlockRecord) -> bool:
        """Return whether a chain has another transaction of the thief in the payment's place."""
        signed = self.payment.signed
        next_nonce = self.world.ledger.state(head.hash).get_account(signed.sender).nonce
        return next_nonce > signed.transaction.nonce and not self.count_confirmations(head)

    def has_succeeded(self) -> bool:
        """Return whether the merchant has delivered, and their chain or the best one spends the coins elsewhere."""
        heads = self.head, self.world.get_canonical(self.at_us)
        return any(map(self.is_replaced, heads)) and self.is_delivered


def find_payment(world: World, command: c.DoubleSpend, since_us: TimeUs) -> TransactionRecord | None:
    """Return the payment that a command made at ``since_us``; None if the thief's node refused it."""
    people = get_people(world)
    thief = people[command.node].address
    recipient = command.account or people[command.victim].address
    records = world.transactions.records
    purchases = []
    for record in records[records.count_submitted(since_us - 1) : records.count_submitted(since_us)]:
        action = record.signed.transaction.action
        is_purchase = isinstance(action, Transfer) and action.recipient == recipient and action.amount == command.amount
        if is_purchase and record.signed.sender == thief:
            purchases.append(record)
    return max(purchases, key=lambda record: record.signed.transaction.nonce, default=None)  # not one sent again


def list_thefts(world: World) -> list[Theft]:
    """Return all attempts to rob a merchant, as they stand now."""
    thefts = []
    for index, command in world.history.commands.items():
        since_us = world.history.records[index].time_us
        if isinstance(command, c.DoubleSpend) and (payment := find_payment(world, command, since_us)):
            thefts.append(Theft(world, command, payment, since_us, world.now_us))
    return thefts


def list_abandoned(world: World, path: Sequence[BlockRecord]) -> list[BlockRecord]:
    """Return the blocks that have joined a branch other than the chain ``path``."""
    kept = {record.index for record in path}
    if len(kept) == len(world.tree):
        return []
    return [record for record, _ in Joining(world).list_joined() if record.index not in kept]


def count_displaced(world: World, head: BlockRecord, abandoned: Sequence[BlockRecord], thefts: Sequence[Theft]) -> int:
    """Return the number of payments in abandoned blocks whose sender did something else with the nonce on the chain.

    These are double spends without a simulated merchant, such as paying on both sides of a partition.
    """
    judged = {_get_slot(theft.payment.signed) for theft in thefts}
    records = (world.transactions.get(signed.id) for block in abandoned for signed in block.block.transactions)
    lost = {record for record in records if record and not is_included(world, record, head)}
    if not lost:
        return 0
    kept = (signed for block in world.tree.iter_branch(head) for signed in block.block.transactions)
    actions = {_get_slot(signed): signed.transaction.action for signed in kept}
    count = 0
    for record in lost:
        slot = _get_slot(record.signed)
        count += slot in actions and slot not in judged and actions[slot] != record.signed.transaction.action
    return count


def count_rewritten(world: World, path: Sequence[BlockRecord], abandoned: Sequence[BlockRecord]) -> int:
    """Return the number of blocks that were replaced by a history signed with old keys."""
    count = 0
    for fault in (fault for fault in world.faults if isinstance(fault.command, c.OldKeys)):
        signed = (record for record in path if record.origin in fault.nodes)
        if any(record.block.header.time_us < record.published_us == fault.until_us for record in signed):
            count += sum(fault.since_us <= record.published_us < fault.until_us for record in abandoned)
    return count


def _get_slot(signed: SignedTransaction) -> tuple[Address, int]:
    return signed.sender, signed.transaction.nonce
