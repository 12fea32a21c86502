"""What has become of a thief's payment to a merchant, with a secret branch or in an eclipse."""

from dataclasses import dataclass
from enum import Enum, auto
from functools import cached_property
from typing import Final

from app.run.attacks.base import get_share
from chain.adversary.double_spending import GIVEN_UP, DoubleSpending
from chain.adversary.selfish_mining import SecretMiner
from chain.consensus.block_tree import BlockRecord
from chain.simulation import commands as c
from chain.simulation.facts import find_reversed_payments
from chain.simulation.thefts import Theft, find_payment
from chain.simulation.world import World
from chain.units import NodeId, TimeUs

DECISIVE_LEAD: Final = 8
"""Lead of the real chain over an eclipsed merchant's from which the payment counts as lost."""


class PurchasePhase(Enum):
    """How far a double spend has come."""

    WAITING = auto()
    DELIVERED = auto()
    REVERSED_TOO_EARLY = auto()
    REVERSED_BY_THIEF = auto()
    REVERSED_BY_NETWORK = auto()
    FOOLED = auto()
    """The merchant has delivered and is still eclipsed, while the real chain spends the coins elsewhere."""
    SURVIVED_ECLIPSE = auto()
    GIVEN_UP = auto()


OPEN: Final = (PurchasePhase.WAITING, PurchasePhase.DELIVERED)
ROBBED: Final = (PurchasePhase.REVERSED_BY_THIEF, PurchasePhase.REVERSED_BY_NETWORK, PurchasePhase.FOOLED)


@dataclass(frozen=True)
class Purchase(Theft):
    """A double spend at one moment, with the state of the race."""

    @cached_property
    def fork(self) -> BlockRecord:
        """The block from which the thief's chain and the honest one are counted."""
        if self.world.setup.rules_version < 5:  # homework is graded by it
            return self.world.get_canonical(self.since_us)
        return self.world.view(NodeId(self.command.node), self.since_us).heaviest()

    @cached_property
    def share(self) -> float:
        """The thief's share of the hash rate when the attack began."""
        return get_share(self.world, self.command.node, self.since_us)

    @cached_property
    def phase(self) -> PurchasePhase:
        """How far the attack has come."""
        if self.world.setup.rules_version < 5:
            return self._compute_earlier_phase()
        if self.is_replaced(self.head):
            return self._name_reversal(is_delivered=self.is_delivered)
        if not self.is_delivered:
            return PurchasePhase.WAITING
        if self.command.eclipse_us:
            return self._compute_eclipse_outcome()
        return PurchasePhase.GIVEN_UP if self._has_given_up() else PurchasePhase.DELIVERED

    def list_revealed(self) -> list[BlockRecord]:
        """Return the blocks that the thief has published from a secret branch, at any time since the payment."""
        tree = self.world.tree
        since = tree.records[tree.count_published(self.since_us) :]
        own = [record for record in since if record.origin == self.command.node]
        strikes_us = {record.published_us for record in own if record.published_us > record.block.header.time_us}
        return [record for record in own if record.published_us in strikes_us]

    def count_secret_blocks(self) -> int:
        """Return how many blocks the thief has mined in secret so far, including those that it published later."""
        node = NodeId(self.command.node)
        found_us: list[int] = [record.block.header.time_us for record in self.list_revealed()]
        agent = self.world.consensus.agents[node]
        if isinstance(agent, SecretMiner):
            found_us += agent.found_us
        if isinstance(agent, DoubleSpending) and self.world.setup.rules_version >= 5:
            found_us += agent.abandoned_us
        return sum(time_us <= self.at_us for time_us in found_us)

    def _name_reversal(self, *, is_delivered: bool) -> PurchasePhase:
        if not is_delivered:
            return PurchasePhase.REVERSED_TOO_EARLY
        return PurchasePhase.REVERSED_BY_NETWORK if self.command.eclipse_us else PurchasePhase.REVERSED_BY_THIEF

    def _compute_eclipse_outcome(self) -> PurchasePhase:
        best = self.world.get_canonical(self.at_us)
        if self.is_replaced(best) and best.height - self.head.height >= DECISIVE_LEAD:
            return PurchasePhase.FOOLED
        branch = self.world.tree.iter_branch(best)
        public = next(record for record in branch if (record.known_us <= self.at_us).sum() > 2 or not record.height)
        is_public = self.count_confirmations(public) >= self.command.confirmations
        return PurchasePhase.SURVIVED_ECLIPSE if is_public else PurchasePhase.DELIVERED

    def _has_given_up(self) -> bool:
        agent = self.world.consensus.agents[NodeId(self.command.node)]
        if isinstance(agent, DoubleSpending) and agent.payment == self.payment.id:
            return agent.given_up_us <= self.at_us
        return self.confirmations - self.count_secret_blocks() > GIVEN_UP  # its node has other work by now

    def _compute_earlier_phase(self) -> PurchasePhase:
        """Return the phase by which homework of rules version 4 and lower is graded."""
        command = self.command
        seen = self.confirmations
        if not seen:
            reversals = find_reversed_payments(self.world, self.at_us)
            reversal = next((reversal for reversal in reversals if reversal.transaction == self.payment), None)
            if reversal is not None:
                return self._name_reversal(is_delivered=reversal.confirmations >= command.confirmations)
        settled_us = self.since_us + command.eclipse_us + self.world.consensus.rules.interval_us
        if seen and command.eclipse_us and self.at_us > settled_us:
            return PurchasePhase.SURVIVED_ECLIPSE
        if seen > GIVEN_UP:
            return PurchasePhase.GIVEN_UP
        return PurchasePhase.DELIVERED if seen >= command.confirmations else PurchasePhase.WAITING


def find_purchase(world: World, command: c.DoubleSpend, since_us: TimeUs, at_us: TimeUs) -> Purchase | None:
    """Return the purchase that a command began at ``since_us``; None if the thief's node refused the payment."""
    payment = find_payment(world, command, since_us)
    return None if payment is None else Purchase(world, command, payment, since_us, at_us)
