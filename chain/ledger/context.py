"""The input and output of a block's execution."""

from collections.abc import Callable
from typing import NamedTuple

import msgspec

from chain.ledger.actions import Notice
from chain.ledger.block import Lazy, Receipt
from chain.ledger.parameters import LedgerParameters
from chain.units import Address, Hash


class Reward(NamedTuple):
    """New money in addition to the subsidy, which a consensus protocol pays through a block."""

    address: Address
    amount: int
    """Units."""


class StakeChange(NamedTuple):
    """A request to consensus in a block: a vote, deposit or exit.

    Stake is in 10⁻⁹ coins, regardless of the ledger's unit.
    """

    sender: Address
    action: Notice


def get_no_hash(_height: int) -> Hash:
    """Return 32 zero bytes, for blocks whose hash is unknown."""
    return Hash(bytes(32))


class BlockContext(msgspec.Struct, frozen=True, gc=False):
    """The data of a block that its transactions can read."""

    height: int
    time_us: int
    proposer: Address
    base_fee_per_gas: int
    parameters: LedgerParameters
    rewards: tuple[Reward, ...] = ()
    """Payments in addition to the subsidy."""
    parent: Hash = Hash(bytes(32))
    get_ancestor_hash: Callable[[int], Hash] = get_no_hash
    prev_randao: Hash | None = None
    """The random value that contracts read, if set by a test suite."""
    """Returns the hash of an ancestor at a height, one of the last 256."""


class BlockExecution(Lazy, msgspec.Struct, frozen=True, eq=False):
    """The result of a block, except for the new state."""

    receipts: tuple[Receipt, ...]
    """One per transaction, in order."""
    gas_used: int
    burned: int
    """Burned base fees, in units."""
    tips: int
    """Tips paid to the proposer, in units."""
    subsidy: int
    """New money paid to the proposer, in units."""
    rewards: tuple[Reward, ...] = ()
    """Other new money, with its recipients."""
    deposited: int = 0
    """Units that left the balances as stake."""
    changes: tuple[StakeChange, ...] = ()
    """Requests to consensus."""
    balances: tuple[tuple[Address, int], ...] = ()
    """Final balances of all touched accounts. Only set if the block ran contracts, whose payments are not in receipts,
    or if amounts are in wei."""
    moved: tuple[tuple[int, Address, int], ...] = ()
    """What code and ``SetBalance`` have done to balances, apart from fees: the transaction's position, the account and
    its change. Neither transactions nor receipts show this. No hash covers it."""
