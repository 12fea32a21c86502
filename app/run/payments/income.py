"""What blocks do to a balance apart from the account's payments. The two together add up to the balance."""

from bisect import bisect_right
from collections.abc import Sequence
from typing import Final, Literal, NamedTuple

from app.run.blocks.credits import Credit
from app.run.blocks.earnings import RewardStatus, find_reward_status
from app.run.blocks.index import get_index
from app.run.blocks.known_chain import KnownChain
from app.run.payments.transaction_view import TransactionViews
from app.run.protocols.presentation import get_presentation
from chain.consensus.block_tree import BlockRecord
from chain.simulation.joining import is_voted
from chain.simulation.world import World
from chain.units import Address, TimeUs

Source = Literal["genesis", "block reward", "uncle reward", "reward", "withdrawal", "set balance"]
IncomeState = Literal["final", "confirmed", "undecided", "lost"]

_FOLDED: Final[tuple[Source, ...]] = ("block reward", "uncle reward", "reward")


class Income(NamedTuple):
    """A row of a history: one credit, or many rewards with the same source, state and alternative."""

    views: TransactionViews
    source: Source
    state: IncomeState
    credits: Sequence[Credit]
    """Oldest first."""
    instead: RewardStatus | None
    """If these credits are not paid: what the blocks that they reward get otherwise."""

    @property
    def known(self) -> KnownChain:
        return self.views.known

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
        """How many of the credits the observer counts, although the rest of the network doesn't share them."""
        if not self.is_paid:
            return 0
        shared = bisect_right(self.credits, False, key=lambda credit: self.views.find_side(credit.block) is not None)
        return len(self.credits) - shared

    @property
    def confirmations(self) -> int:
        return self.known.count_confirmations(self.block)

    @property
    def key(self) -> tuple[object, ...]:
        """What stays the same while more rewards are folded into the row."""
        return (self.source, self.state, self.instead) if self.source in _FOLDED else (self.source, self.block.index)

    def unfold(self) -> list[Income]:
        """Return a row for each credit, newest first."""
        return [self._replace(credits=(credit,)) for credit in reversed(self.credits)]


def list_income(views: TransactionViews, address: Address) -> list[Income]:
    """Return an account's income as an observer knows it, newest first, with the rewards folded."""
    rows = []
    for source, credited in _get_credits(views.world, address).items():
        for (state, instead), alike in _group_by_state(views.known, credited).items():
            if alike:
                income = Income(views, source, state, alike, instead)
                rows += [income] if source in _FOLDED else income.unfold()
    return sorted(rows, key=lambda income: -income.block.index)


def _group_by_state(
    known: KnownChain, credited: list[Credit]
) -> dict[tuple[IncomeState, RewardStatus | None], list[Credit]]:
    branch = get_index(known.world).get_branch(known.head)
    height = known.head.height
    has_forks = not is_voted(known.world)  # a mere proposal has paid nobody
    paid = []
    unpaid: dict[tuple[IncomeState, RewardStatus | None], list[Credit]] = {}
    for credit in credited:
        block = credit.block
        if not credit.amount:
            continue
        if block.height <= height and branch[block.height] is block:  # inline, as a miner has thousands in each frame
            paid.append(credit)
        elif has_forks and known.knows(block):
            state: IncomeState = "lost" if known.get_status(block) == "lost" else "undecided"
            instead = "unpaid" if credit.earner is None else find_reward_status(known, credit.earner)
            unpaid.setdefault((state, instead), []).append(credit)
    final = bisect_right(paid, False, key=lambda credit: known.get_status(credit.block) != "final")
    return {("final", None): paid[:final], ("confirmed", None): paid[final:], **unpaid}


def _get_credits(world: World, address: Address) -> dict[Source, list[Credit]]:
    """Return an account's credits on all branches and at all times, in the order of their blocks."""
    credited = get_index(world).credits.get(address, {})
    adjustments = world.ledger.get_adjustments(address)
    adjusted = (Credit(world.tree[block], change) for block, change in adjustments.items())
    return {
        "block reward": credited.get("block reward", []),
        "uncle reward": credited.get("uncle reward", []),
        get_presentation(world).payout: credited.get("payout", []),
        "set balance": sorted(adjusted, key=lambda credit: credit.block.index),
        "genesis": [Credit(world.tree.records[0], world.setup.allocations.get(address, 0))],
    }
