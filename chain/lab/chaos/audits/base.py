"""An audit compares a run with its protocol's specification, without calling the code that it checks.

A mistake in a vote needs a rare schedule to end in two final branches. An audit sees the vote itself. A protocol needs
none: without one, only its declared rewards are taken on trust.
"""

from collections.abc import Callable, Iterator, Sequence
from typing import Any, NoReturn

from msgspec.structs import replace

from chain.consensus.block_tree import BlockRecord, Times
from chain.consensus.validators import sign_block
from chain.lab.chaos.violation import Violation, check_equal, name_block
from chain.ledger.block import Block
from chain.node.message_records import MessageRecord
from chain.node.view import NodeView
from chain.scenario import Scenario, get_consensus_parameters
from chain.simulation.commands import CommandEntry
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import COIN, Address

Payments = Sequence[tuple[Address, int]]
"""Recipients and amounts in 10⁻⁹ coins."""
Forgeries = Iterator[tuple[str, Block]]
"""Invalid blocks, each after what is wrong with it."""


class Audit:
    """The audit of one run. Blocks and messages are passed to it in order of publication."""

    tolerance_us: int | None = None
    """How far ahead of a node's clock the specification lets a block be; None if it may be any time."""

    def __init__(self, simulation: Simulation) -> None:
        scenario = simulation.scenario
        assert isinstance(scenario, Scenario)
        self._simulation = simulation
        self.parameters = get_consensus_parameters(scenario)
        self.rules: Any = simulation.world.consensus.rules
        self.genesis = simulation.world.tree.records[0].hash
        self.accounts = simulation.world.setup.proposers
        coins = scenario.nodes.stakes_coins or [scenario.nodes.stake_coins] * scenario.network.nodes
        self.stakes = {self.accounts[node]: stake * COIN for node, stake in enumerate(coins) if stake}
        """Those at genesis, in order of nodes."""
        self.traitors: set[int] = set()
        self.messages: dict[int, MessageRecord] = {}
        """By number, including those that the run has forgotten."""
        self.begin()

    @property
    def world(self) -> World:
        """The present state of the run."""
        return self._simulation.world

    @property
    def log(self) -> list[CommandEntry]:
        """The commands that the run has accepted."""
        return self._simulation.log

    @property
    def has_all_messages(self) -> bool:
        """Whether no message was forgotten before the audit could read it."""
        return len(self.messages) == self.world.messages.count

    def was_given(self, *kinds: type) -> bool:
        """Return whether the run has accepted a command of one of these kinds."""
        return any(isinstance(entry.command, kinds) for entry in self.log)

    def read_messages(self) -> None:
        """Pass the new messages to ``check_message``."""
        records = self.world.messages.records
        new = [record for number, record in records.items() if number not in self.messages]
        self.messages |= records
        for record in new:
            self.check_message(record)

    # What an audit overrides -------------------------------------------------------------------------------------

    def begin(self) -> None:
        """Set up its own records."""

    def check_block(self, parent: BlockRecord, block: BlockRecord) -> None:
        """Check a block that the rules have accepted, and the state after it."""

    def list_rewards(self, parent: BlockRecord, block: BlockRecord, subsidy: int) -> Payments:
        """Return what a checked block pays besides subsidy and tips."""
        return ()

    def choose_skew_us(self, block: BlockRecord, skews_us: Times) -> int:
        """Return how far ahead the clock is from which a block takes its time."""
        return int(skews_us[block.origin])

    def check_message(self, record: MessageRecord) -> None:
        """Check a message that the rules have accepted."""

    def check_view(self, view: NodeView) -> None:
        """Check the head and the final block of an honest node."""

    def iter_forgeries(self, parent: BlockRecord, block: BlockRecord) -> Forgeries:
        """Yield variants of a block that the rules must refuse."""
        yield from ()

    # What audits share -------------------------------------------------------------------------------------------

    def check_heaviest(self, view: NodeView, weigh: Callable[[BlockRecord], Any]) -> None:
        """Check that a node builds on the heaviest block that it knows, and of equals on the first that it got."""
        ranks = {block.hash: (weigh(block), -block.known_us.item(view.node)) for block in self.list_known(view)}
        best = max(ranks, key=ranks.__getitem__)
        if ranks.get(view.get_head().hash) != ranks[best]:
            reject_head(view, self.world.tree[best])

    def check_head_is_final(self, view: NodeView) -> None:
        """Check that a node builds on the highest block that it has finalised."""
        finals = [
            block
            for block in self.world.tree.records
            if block.parent is None or (block.final_us is not None and block.final_us.item(view.node) <= view.now_us)
        ]
        highest = max(finals, key=lambda block: block.height)
        head = view.get_head()
        if not any(head is block for block in finals if block.height == highest.height):
            reject_head(view, highest)

    def list_known(self, view: NodeView) -> list[BlockRecord]:
        """Return the blocks that a node knows, parents first."""
        return [block for block in self.world.tree.records if block.known_us.item(view.node) <= view.now_us]

    def sign(self, block: BlockRecord, seal: Any, domain: str, key_of: Address, **changes: Any) -> Block:
        """Return a block with another seal or header, signed with the key of an account."""
        keyring = self.rules.keyring
        index = next(validator.index for validator in keyring.validators if validator.account == key_of)
        changed = Block(replace(block.block.header, **changes), block.block.transactions)
        return sign_block(changed, seal, keyring, index, domain)

    def iter_impostors(self, block: BlockRecord, seal: Any, domain: str) -> Forgeries:
        """Yield a block as signed by another validator than the one whose turn it is."""
        owner = block.block.header.proposer
        for other in [account for account in self.stakes if account != owner][:1]:
            yield "another validator's signature", self.sign(block, seal, domain, other)
            yield "a proposer out of turn", self.sign(block, seal, domain, other, proposer=other)
            yield "another account than its signer's", self.sign(block, seal, domain, owner, proposer=other)


def require(holds: object, otherwise: str) -> None:
    """Raise a Violation unless a rule of the protocol holds."""
    if not holds:
        raise Violation("protocol", otherwise)


def reject_head(view: NodeView, due: BlockRecord) -> NoReturn:
    """Raise a Violation because a node's head is not the one that the fork choice leads to."""
    head = view.get_head()
    raise Violation("protocol", f"n{view.node:02d} builds on {name_block(head)} instead of {name_block(due)}")


def expect(block: BlockRecord, subject: str, found: object, expected: object) -> None:
    """Raise a Violation unless a value of a block is the one that the audit has computed."""
    check_equal("protocol", f"{name_block(block)}, {subject}", found, expected)


def check_final_height(view: NodeView, height: int) -> None:
    """Check that a node's final block is its head's ancestor at a height."""
    head = view.get_head()
    final = view.get_finalized()
    if final is not (due := head.get_ancestor(height)):
        expect(head, "last final block", name_block(final), name_block(due))
