"""What a protocol says about itself, so that the engine, reports and screens needn't know which one it is.

The defaults claim nothing, and suit any protocol. Rules that can say more also derive from ``Traits``. These names are
kept out of ``Rules``, where they could collide with those in a user's file. Read them through ``Setup.traits``.
"""

from collections.abc import Collection, Iterable
from enum import Enum, auto
from typing import Any, Final, NamedTuple

from chain.consensus.block_tree import BlockRecord, Times
from chain.units import SECOND, Address, Hash

MIN_DELAY_US: Final = 2 * SECOND
"""No shorter delay counts as late, however short the block interval is."""
Attendance = dict[int, bool]
"""By node, whether its latest vote has arrived. A node is left out if no vote of it was due."""


class Production(Enum):
    """How blocks come about."""

    UNKNOWN = auto()
    """Unless nodes vote on them, they may come at random times."""
    MINED = auto()
    MINED_ON_COMMAND = auto()
    IN_TURNS = auto()

    @property
    def is_mined(self) -> bool:
        """Whether blocks need work, and no key."""
        return self in (Production.MINED, Production.MINED_ON_COMMAND)


class Counted(Enum):
    """What is counted to make a block final."""

    UNKNOWN = auto()
    BLOCKS = auto()
    """A fixed number of confirmations, whoever has made them."""
    SIGNERS = auto()
    """Confirmations by different signers."""
    VOTES = auto()
    POLLS = auto()
    """Answers of random peers, which every running node gives."""


class Rhythm(NamedTuple):
    """The pace of finality in a working network, in block intervals."""

    step: int = 1
    """From one rise of the final height to the next."""
    finality: int = 0
    """Until a block is final; 0 stands for twice ``Setup.depth``."""
    epoch: int = 0
    """The length of an epoch, whose votes are counted together; 0 without epochs."""
    round: int = 0
    """Until each producer has had its turn, if finality needs that; otherwise 0."""
    is_first_late: bool = False
    """Whether the first final block may take a round longer than ``finality``."""


class Traits:
    """The answers of a protocol, with their defaults."""

    production = Production.UNKNOWN
    counted = Counted.UNKNOWN
    may_idle = True
    """Whether it may make no blocks while no payment waits. Its run then has to show whether it does."""
    counts_energy = False
    """Whether its agents count all their energy, so that a total of zero is a measurement."""
    timeout_us = 0
    """How long the others wait for an absent proposer, if that can be longer than an interval."""
    loses_absent_turns = False
    """Whether the turn of a stopped proposer passes without a block."""
    offers_reserves = False
    """Whether signers offer lighter blocks out of turn, in case the one in turn doesn't come."""
    has_overlapping_quorums: bool | None = None
    """Whether it takes votes on both sides of a split to undo a final block. None judges by the kind of finality."""
    slashes = False
    """Whether a conviction burns stake."""
    pays_uncles = False
    """Whether a block that has lost a fork can be rewarded."""
    clock_tolerance_us: int | None = None
    """How far ahead of its own clock a node takes up a block. Later blocks wait; with None, none does."""
    counts_ticks = False
    """Whether its agents only measure durations, so that a wrong clock shows in nothing but timestamps."""

    def find_timestamp_skew_us(self, state: Any, node: int, skews_us: Times) -> int:
        """Return how far ahead the timestamp of a node's block after a state is, given how far each clock is."""
        return int(skews_us[node])

    def get_rhythm(self, holders: int) -> Rhythm:
        """Return the pace of finality, given the number of validators or producers."""
        return Rhythm()

    def compute_next_work(self, state: Any) -> int:
        """Return the hashes that the block after a state takes on average; 0 if it takes no work."""
        return 0

    def may_decide(self, share: float) -> bool:
        """Return whether a quorum that has this share of the holdings soon makes a block final."""
        return True

    def may_go_on(self, state: Any, accounts: Iterable[Address]) -> bool:
        """Return whether some holders without a quorum can still make a block, where blocks need a quorum."""
        return False

    def read_votes(self, head: BlockRecord, since_us: int) -> Attendance:
        """Return what a chain shows of the votes that have fallen due since a time."""
        return {}

    def list_convicted(self, record: BlockRecord) -> Collection[int]:
        """Return the validator that each piece of evidence in a block convicts."""
        return ()

    def list_uncles(self, record: BlockRecord) -> Collection[Hash]:
        """Return the stale blocks that a block names. Its rewards begin with two for each: the uncle's, and its own."""
        return ()

    def get_safe(self, state: Any) -> Hash | None:
        """Return the block that JSON-RPC calls ``safe`` after a state; None if that is the final one."""
        return None


UNKNOWN_TRAITS: Final = Traits()
