"""Why a transaction is in its state: kinds and numbers. app/run/payments/transaction_words.py has their sentences.

``rule`` is the id of the rule that the manual explains it under.
"""

from typing import ClassVar, NamedTuple

from msgspec import Struct

from chain.units import Hash


class _Reason(Struct, frozen=True):
    rule: ClassVar[str] = "mempool/selection"


# It is over ----------------------------------------------------------------------------------------------------------


class NodeRefusal(NamedTuple):
    """Its node did not take it."""

    rule: str
    message: str
    """The values that disagreed."""


class Replaced(_Reason, frozen=True):
    """Another transaction has its nonce."""

    rule = "mempool/replacement"
    nonce: int
    rival: Hash | None
    """None if the nonce was used up in another way, as by a delegation."""
    height: int | None
    """Of the block with the rival; None while that is only in the mempool."""
    is_late: bool = False
    """Whether the rival in that block is the earlier one, as when a speed-up fails."""


class Expired(_Reason, frozen=True):
    """The mempools have dropped it."""

    rule = "mempool/expiry"
    expiry_us: int


class Reverted(Struct, frozen=True):
    """A block has it, but its code failed."""

    error: str
    """The machine's word for it, such as ``out of gas``."""
    output: bytes
    """What the contract reverted with."""

    @property
    def rule(self) -> str:
        """None is cited if the machine has stopped the code, as when the gas ran out."""
        return "contract/revert" if self.error == "reverted" else ""


# The transaction holds itself up -------------------------------------------------------------------------------------


class BelowBaseFee(_Reason, frozen=True):
    """The base fee has risen above its fee cap. Both are in units per gas."""

    rule = "ledger/fee-cap"
    fee_cap: int
    base_fee: int


class TooFewCoins(_Reason, frozen=True):
    """The sender can't cover it."""

    rule = "ledger/balance"
    max_cost: int
    available: int
    """The balance, less what the sender's earlier transactions may take."""


class Outbid(_Reason, frozen=True):
    """Higher tips fill the next block."""

    rank: int
    """Its position among those that wait at the node, from 1."""
    waiting: int
    blocks: int | None
    """Which block from now would take it if nothing else arrived; None if none of the next few."""


class EarlierNonce(_Reason, frozen=True):
    """A transaction of its sender must come first."""

    rule = "ledger/nonce"
    nonce: int
    awaited: int
    cause: BelowBaseFee | TooFewCoins | Outbid | None
    """What that one waits for; None if the node doesn't have it."""


class CrowdedOut(_Reason, frozen=True):
    """The node's mempool is full of higher tips. It returns when there is room."""

    rule = "mempool/full"
    capacity: int


class NotHeld(_Reason, frozen=True):
    """The node received it, but lost it in a crash, or no longer admits the sender."""

    node: int


# The network holds it up ---------------------------------------------------------------------------------------------


class NodeOff(_Reason, frozen=True):
    """The node that is asked, or the only one that has it, is switched off."""

    rule = "node/online"
    node: int


class Turnout(Struct, frozen=True):
    """How much of what makes blocks takes part. Amounts are in the unit of ``Rules.get_holdings``."""

    resource: str
    """``hash rate``, ``stake``, ``seats``, ``signers``, ``members`` or ``nodes``."""
    holders: int
    holders_present: int
    total: int
    present: int
    needed: int
    is_even: bool
    """Whether all hold the same, so that they can be counted instead of weighed."""
    holders_unheard: int = 0
    """Those that run, but are not present: they keep silent, or their votes don't arrive."""

    @property
    def holders_needed(self) -> int:
        """The number of holders that make a quorum, if all hold the same."""
        return -(-self.needed * self.holders // self.total)


class TooFewValidators(_Reason, frozen=True):
    """So many validators or miners are off or unheard that the others can't go on, even if they are connected."""

    rule = "consensus/finality"
    turnout: Turnout


class Partitioned(_Reason, frozen=True):
    """The network is split, and its side has no quorum, or may lose to another."""

    rule = "consensus/fork-choice"
    turnout: Turnout
    """Of its side."""
    nodes: tuple[int, ...]
    """Those on its side. If it is one, that node is cut off."""


class Halted(_Reason, frozen=True):
    """Several blocks are overdue, although enough validators are running and connected."""

    rule = "consensus/finality"
    silence_us: int


# It takes its usual course -------------------------------------------------------------------------------------------


class NotReceived(_Reason, frozen=True):
    """It has not reached the node that is asked."""

    node: int


class ManualMining(_Reason, frozen=True):
    """Blocks are only mined on request."""


class NextBlock(_Reason, frozen=True):
    """There is room for it in the next block."""

    rank: int
    waiting: int


class Undecided(_Reason, frozen=True):
    """It is in a proposal, or on a rival branch that may still win."""

    rule = "consensus/fork-choice"
    height: int


class Confirming(_Reason, frozen=True):
    """Its block is not final yet."""

    rule = "consensus/finality"
    confirmations: int
    needed: int | None
    """Confirmations that make it final; 0 if votes do; None if nothing does."""


Ending = NodeRefusal | Replaced | Expired | Reverted
Hindrance = BelowBaseFee | TooFewCoins | Outbid | EarlierNonce | CrowdedOut | NotHeld
Outage = NodeOff | TooFewValidators | Partitioned | Halted
UsualCourse = NotReceived | ManualMining | NextBlock | Undecided | Confirming
Reason = Ending | Hindrance | Outage | UsualCourse
