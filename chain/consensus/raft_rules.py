"""Raft's messages and block validation. See chain/consensus/raft.py for the agent.

Messages are the two remote procedure calls of figure 2 and their replies, signed by the sender. A block is a log entry:
its height is the index, and its seal names the term and the leader. Blocks do not prove that this leader was elected,
because Raft trusts its members.

Source: Ongaro & Ousterhout, "In Search of an Understandable Consensus Algorithm" (extended version), figure 2.
"""

from typing import Any, Final

import msgspec

from chain.consensus.base import Envelope, Finality, LocalView, Rules
from chain.consensus.block_tree import BlockRecord
from chain.consensus.quorums import Quorum, compute_majority
from chain.consensus.traits import Counted, Production, Traits
from chain.consensus.validators import Agents, Holdings, Keyring
from chain.encoding import decode, encode
from chain.errors import InvalidBlock, InvalidMessage
from chain.ledger.block import Block
from chain.ledger.context import StakeChange
from chain.rules_version import RULES_VERSION

KEPT_INTERVALS: Final = 20
"""Messages are kept for at least this many intervals, and at most twice as long."""


class RequestVote(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """A candidate's request for a vote."""

    term: int
    sender: int
    last_index: int
    last_term: int
    signature: bytes = b""


class VoteReply(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """A member's reply to a candidate."""

    term: int
    sender: int
    is_granted: bool
    signature: bytes = b""


class AppendEntries(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """Log entries that follow a given one, from the leader to one or all followers; a heartbeat may have none."""

    term: int
    sender: int
    number: int
    """Sequence number of the leader's message."""
    prev_index: int
    prev_term: int
    entries: tuple[bytes, ...]
    """Block hashes."""
    leader_commit: int
    signature: bytes = b""


class AppendReply(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """A follower's reply to the leader."""

    term: int
    sender: int
    number: int
    """The ``AppendEntries.number`` it replies to."""
    is_success: bool
    last_index: int
    """Index of the last entry shared with the leader, or after a failure, of the last one that may be shared."""
    signature: bytes = b""


Message = RequestVote | VoteReply | AppendEntries | AppendReply


class RaftSeal(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """Raft's part of the header (``consensus``)."""

    term: int
    leader: int


class RaftState(msgspec.Struct, frozen=True, array_like=True, gc=False):
    """The consensus state after a block: its index and term in the log."""

    index: int
    term: int


class RaftRules(Rules[RaftState], Traits):
    """Checks entries and messages. One object serves every node."""

    finality = Finality.INSTANT
    tolerates_liars = False
    production = Production.IN_TURNS
    counted = Counted.VOTES
    may_idle = False
    counts_energy = True
    counts_ticks = True

    def __init__(self, keyring: Keyring, interval_us: int, timeout_us: int, rules_version: int = RULES_VERSION) -> None:
        self.keyring = keyring
        self.interval_us = interval_us
        self.timeout_us = timeout_us
        self.rules_version = rules_version
        self.members = tuple(validator.index for validator in keyring.validators if validator.power)
        self.majority = compute_majority(len(self.members))

    def genesis(self, block: Block) -> RaftState:
        return RaftState(0, 0)

    def check(self, parent: RaftState, block: Block) -> None:
        seal = decode(RaftSeal, block.header.consensus)
        if seal.term < max(parent.term, 1):
            raise InvalidBlock("raft/term", f"an entry of term {seal.term} follows one of term {parent.term}")
        if seal.leader not in self.members:
            raise InvalidBlock("raft/leader", f"node {seal.leader} is none of {len(self.members)} members")
        if block.header.proposer != self.keyring.validators[seal.leader].account:
            message = f"the account {block.header.proposer.hex()[:16]}… is not that of node {seal.leader}"
            raise InvalidBlock("raft/leader", message)

    def apply(self, parent: RaftState, block: Block, changes: tuple[StakeChange, ...] = ()) -> RaftState:
        return RaftState(parent.index + 1, decode(RaftSeal, block.header.consensus).term)

    def weight(self, state: RaftState) -> int:
        return state.term << 40 | state.index  # §5.4.1: a later term is more up to date, then a longer log

    def head(self, view: LocalView) -> BlockRecord:
        return view.latest_final()

    def get_holdings(self, state: RaftState, agents: Agents) -> Holdings:
        ones = (1,) * len(self.members)
        return Holdings("members", ones, 1, 2, is_reached_by_equal=True, nodes=self.members)

    def get_quorum(self, total: int) -> Quorum:
        return Quorum(compute_majority(total), is_needed_for_blocks=True)

    def get_era(self, now_us: int) -> int:
        """Return the number of the period whose messages are dropped together."""
        return now_us // (KEPT_INTERVALS * self.interval_us)

    def check_message(self, view: LocalView, message: Any) -> Envelope:
        if not isinstance(message, Message):
            return super().check_message(view, message)
        domain, data = get_signed_data(message)
        if not self.keyring.is_valid(message.sender, domain, data, message.signature):
            raise InvalidMessage("raft/signature", f"{domain} of node {message.sender} is not signed by it")
        summary = summarize(message) if isinstance(message, AppendEntries) else b""
        return Envelope(("raft", self.get_era(view.now_us)), b"", message.sender, summary=summary)


def get_signed_data(message: Message) -> tuple[str, bytes]:
    """Return the domain of a message's signature and the bytes it covers."""
    kind = type(message)
    return f"raft-{kind.__name__[:8].lower()}", encode(msgspec.structs.replace(message, signature=b""))


def summarize(message: AppendEntries) -> bytes:
    """Return what a heartbeat says, which stays the same until the next block."""
    return encode(msgspec.structs.replace(message, number=0, signature=b""))
