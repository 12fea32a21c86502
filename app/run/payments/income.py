"""What blocks do to a balance apart from the account's payments. The two together add up to the balance."""

from bisect import bisect_right
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Final, Literal, NamedTuple

from app.run.blocks.index import get_index
from app.run.blocks.known_chain import KnownChain
from app.run.cache import per_world
from app.run.protocols.presentation import get_presentation
from chain.consensus.block_tree import BlockRecord
from chain.simulation.joining import is_voted
from chain.simulation.world import World
from chain.units import Address, TimeUs

Source = Literal["genesis", "block reward", "uncle reward", "reward", "withdrawal", "set balance"]
IncomeState = Literal["final", "confirmed", "undecided", "lost"]

_FOLDED: Final[tuple[Source, ...]] = ("block reward", "uncle reward", "reward")


class Credit(NamedTuple):
    """What one block adds to a balance, in units. A set balance may also take coins away."""

    block: BlockRecord
    amount: int
    subsidy: int = 0
    fees: int = 0
    """The rest of a block reward, after subsidy and fees, is for naming uncles."""


class Income(NamedTuple):
    """A row of a history: one credit, or many rewards with the same source and state."""

    known: KnownChain
    source: Source
    state: IncomeState
    credits: Sequence[Credit]
    """Oldest first."""

    @property
    def block(self) -> BlockRecord:
        """That of the latest credit."""
        return self.credits[-1].block

    @property
    def time_us(self) -> TimeUs:
        return self.block.published_us

    @property
    def amount(self) -> int:
        """Whether it is paid or not."""
        return sum(credit.amount for credit in self.credits)

    @property
    def is_paid(self) -> bool:
        return self.state in ("final", "confirmed")

    @property
    def one_sided_count(self) -> int:
        """How many of the credits the observer counts, although the main chain doesn't have them."""
        if not self.is_paid:
            return 0
        network = KnownChain(self.known.world, self.known.at_us)
        shared = bisect_right(self.credits, False, key=lambda credit: not network.is_on_chain(credit.block))
        return len(self.credits) - shared

    @property
    def confirmations(self) -> int:
        return self.known.count_confirmations(self.block)

    @property
    def key(self) -> tuple[str, str | int]:
        """What stays the same while more rewards are folded into the row."""
        return self.source, self.state if self.source in _FOLDED else self.block.index

    def unfold(self) -> list["Income"]:
        """Return a row for each credit, newest first."""
        return [self._replace(credits=(credit,)) for credit in reversed(self.credits)]


def list_income(known: KnownChain, address: Address) -> list[Income]:
    """Return an account's income as an observer knows it, newest first, with the rewards folded."""
    rows = []
    for source, credited in _get_credits(known.world, address).items():
        for state, alike in _group_by_state(known, credited).items():
            if alike:
                income = Income(known, source, state, alike)
                rows += [income] if source in _FOLDED else income.unfold()
    return sorted(rows, key=lambda income: -income.block.index)


def _group_by_state(known: KnownChain, credited: list[Credit]) -> dict[IncomeState, list[Credit]]:
    branch = get_index(known.world).get_branch(known.head)
    height = known.head.height
    has_forks = not is_voted(known.world)  # a mere proposal has paid nobody
    paid = []
    groups: dict[IncomeState, list[Credit]] = {"undecided": [], "lost": []}
    for credit in credited:
        block = credit.block
        if block.height <= height and branch[block.height] is block:  # inline, as a miner has thousands in each frame
            paid.append(credit)
        elif has_forks and known.knows(block):
            groups["lost" if known.get_status(block) == "lost" else "undecided"].append(credit)
    final = bisect_right(paid, False, key=lambda credit: known.get_status(credit.block) != "final")
    return {"final": paid[:final], "confirmed": paid[final:], **groups}


@dataclass
class _Rewards:
    """The rewards of an account on all branches, as far as they have been read."""

    blocks_read: int = 0
    by_source: dict[Source, list[Credit]] = field(default_factory=dict)


_rewards = per_world(dict[Address, _Rewards])


def _get_credits(world: World, address: Address) -> dict[Source, list[Credit]]:
    """Return an account's credits on all branches and at all times, in the order of their blocks."""
    rewards = _rewards(world).setdefault(address, _Rewards())
    for block in get_index(world).rewarded.get(address, [])[rewards.blocks_read :]:
        for source, credit in _iter_rewards(world, block, address):
            if credit.amount:
                rewards.by_source.setdefault(source, []).append(credit)
        rewards.blocks_read += 1
    adjustments = world.ledger.get_adjustments(address)
    adjusted = (Credit(world.tree[block], change) for block, change in adjustments.items() if change)
    allocation = world.setup.allocations.get(address)
    return {
        **rewards.by_source,
        "set balance": sorted(adjusted, key=lambda credit: credit.block.index),
        "genesis": [Credit(world.tree.records[0], allocation)] if allocation else [],
    }


def _iter_rewards(world: World, block: BlockRecord, address: Address) -> Iterator[tuple[Source, Credit]]:
    execution = world.ledger.execution(block.hash)
    source = get_presentation(world).payout
    rewards = execution.rewards
    for_uncles = 0
    if source == "uncle reward":  # each is followed by the proposer's reward for naming the uncle
        for_uncles = sum(reward.amount for reward in rewards[1::2])
        rewards = rewards[::2]
    if block.block.header.proposer == address:
        amount = execution.subsidy + execution.tips + for_uncles
        yield "block reward", Credit(block, amount, execution.subsidy, execution.tips)
    yield from ((source, Credit(block, reward.amount)) for reward in rewards if reward.address == address)
