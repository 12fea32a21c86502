"""What a block pays if it is on the chain, as the ledger has executed it. All that tells of a reward begins here."""

from collections.abc import Iterator
from typing import Literal, NamedTuple

from chain.consensus.block_tree import BlockRecord
from chain.simulation.world import World
from chain.units import Address

CreditKind = Literal["block reward", "uncle reward", "payout"]
"""A payout is whatever else a protocol pays, such as withdrawn stake."""


class Credit(NamedTuple):
    """What one block adds to a balance, in units. A set balance may also take coins away."""

    block: BlockRecord
    amount: int
    earner: BlockRecord | None = None
    """The block whose maker it rewards: the paying block itself, or one of its uncles."""
    subsidy: int = 0
    fees: int = 0
    """The rest of a block reward, after subsidy and fees, is for naming uncles."""

    @property
    def kind(self) -> CreditKind:
        if self.earner is None:
            return "payout"
        return "block reward" if self.earner is self.block else "uncle reward"


def iter_credits(world: World, block: BlockRecord) -> Iterator[tuple[Address, Credit]]:
    """Yield whom a block pays how much, beginning with its own reward."""
    execution = world.ledger.execution(block.hash)
    header = block.block.header
    rewards = execution.rewards
    uncles = world.consensus.traits.list_uncles(block) if rewards else ()
    paired = rewards[: 2 * len(uncles)]  # each uncle's reward is followed by the one for naming it
    amount = execution.subsidy + execution.tips + sum(reward.amount for reward in paired[1::2])
    yield header.proposer, Credit(block, amount, block, execution.subsidy, execution.tips)
    for uncle, reward in zip(uncles, paired[::2], strict=False):
        yield reward.address, Credit(block, reward.amount, world.tree[uncle])
    for reward in rewards[len(paired) :]:
        yield reward.address, Credit(block, reward.amount)


def find_maker(world: World, block: BlockRecord) -> int:
    """Return the node whose block it is. A miner can name any account, while a validator's may be sent by an ally."""
    proposers = world.setup.proposers
    proposer = block.block.header.proposer
    is_signed = not world.consensus.traits.production.is_mined
    if proposers[block.origin] == proposer:  # the usual case, which needs no search
        return block.origin
    return proposers.index(proposer) if is_signed and proposer in proposers else block.origin


def read_block_reward(world: World, block: BlockRecord) -> Credit:
    """Return what a block pays its maker while it is on the chain."""
    _, credit = next(iter_credits(world, block))
    return credit
