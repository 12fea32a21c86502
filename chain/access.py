"""Permissions in public, private and hybrid networks.

There are four rights, each with an allowlist. JOIN: connect to other nodes. READ: open blocks, transactions and
messages. SEND: submit transactions (for accounts). PROPOSE: create blocks (for nodes, identified by their account).
Public networks have no restrictions. Private ones refuse anyone not on the list, with a rule named after the right.
Hybrid ones are private and anchored in a public chain (chain/simulation/anchoring.py).

A node's rights build on each other: PROPOSE requires READ, which requires JOIN. Granting a right also grants those it
requires, and revoking it also revokes those that require it.

Invariants. SEND and PROPOSE are consensus rules. Their lists apply by height, so a block's validity depends only on the
block and its height, for every node and on every branch. A change takes effect at the first height without a published
block, so it never invalidates one. JOIN and READ concern connections and keys, so they apply by time. Data read before
a revocation stays readable.

Nodes without READ relay encrypted items but cannot open them. A later grant opens all of them from then on.

Sources: Hyperledger Besu, "Use local permissioning" (allowlists of nodes and accounts), "Onchain permissioning" (blocks
with transactions from unauthorized accounts are not imported), "Add and remove validators without voting"
(``transitions``: a list of validators that applies from a block number on, configured on every node).

Simplifications. All nodes change their configuration at the same time, without a process to agree on it. Under proof of
work, headers name their proposer without a signature, so an outsider could mine for a member's account. All other
protocols sign.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Mapping
from copy import copy
from enum import Enum
from typing import Annotated, Final, Literal, NamedTuple

import msgspec
import numpy as np
import numpy.typing as npt
from msgspec import Meta

from chain.errors import InvalidBlock, InvalidTransaction
from chain.ledger.block import Block
from chain.units import NEVER, Address, NodeId
from chain.wallet.address import shorten_address

Times = npt.NDArray[np.int64]
Kind = Literal["public", "private", "hybrid"]
MAX_NAMED: Final = 6
"""Maximum number of allowed nodes or accounts named in a refusal."""


class Right(Enum):
    """A right of a node or an account."""

    JOIN = "join"
    READ = "read"
    SEND = "send"
    PROPOSE = "propose"


NODE_RIGHTS: Final = (Right.JOIN, Right.READ, Right.PROPOSE)
"""The rights of nodes. Each requires those before it."""

Who = NodeId | Address
"""A node, or for SEND an account."""


class AccessParameters(msgspec.Struct, frozen=True, forbid_unknown_fields=True, repr_omit_defaults=True):
    """The ``[access]`` table of a scenario. Omitted lists allow all nodes or accounts."""

    kind: Kind = "public"
    """Whether the network is open to all, restricted, or restricted and anchored in a public chain."""
    join: tuple[Annotated[int, Meta(ge=0)], ...] | None = None
    """Nodes that may join; left out: all."""
    read: tuple[Annotated[int, Meta(ge=0)], ...] | None = None
    """Nodes that may read; left out: those that may join."""
    send: tuple[str, ...] | None = None
    """Accounts that may send: ``people``, ``members``, ``faucet``, ``n03`` (those at a node) or an address."""
    propose: tuple[Annotated[int, Meta(ge=0)], ...] | None = None
    """Nodes that may propose blocks; left out: those that may read."""
    anchor_every: Annotated[int, Meta(ge=1, le=100_000)] = 5
    """Hybrid networks: number of final blocks from one anchor to the next."""
    payloads_per_1000_s: Annotated[int, Meta(ge=0, le=100_000)] = 0
    """How often members share confidential data, per 1000 virtual seconds."""


class PermissionChange(NamedTuple):
    """The grant or revocation of a right."""

    time_us: int
    """Time of the change."""
    height: int
    """The first height at which it applies, for SEND and PROPOSE."""
    is_allowed: bool


class Access:
    """The permissions of a run and their history, which can be queried for any time or height."""

    __slots__ = ("_changes", "_node_of", "_sealed", "accounts", "is_public", "kind", "residents")

    def __init__(
        self,
        kind: Kind,
        accounts: tuple[Address, ...],
        residents: tuple[tuple[Address, ...], ...] = (),
        allowed: Mapping[Right, Iterable[int | Address]] | None = None,
    ) -> None:
        """``accounts`` are the nodes' reward accounts, ``residents`` the accounts that send from each node."""
        self.kind = kind
        self.is_public = kind == "public"
        """Whether there are no restrictions."""
        self.accounts = accounts
        self.residents = residents
        self._node_of = {account: NodeId(node) for node, account in enumerate(accounts)}
        first = PermissionChange(0, 0, True)
        self._changes: dict[tuple[Right, int | Address], tuple[PermissionChange, ...]] = {
            (right, who): (first,) for right, everyone in (allowed or {}).items() for who in everyone
        }
        self._sealed = self._get_sealed_nodes()

    def copy(self) -> Access:
        """Return an independent copy. Immutable parts are shared."""
        other = copy(self)
        other._changes = self._changes.copy()
        return other

    # Asking ------------------------------------------------------------------------------------------------------

    def is_allowed(self, right: Right, who: int | Address, at_us: int) -> bool:
        """Return whether a node or account had a right at a time; for SEND and PROPOSE, at the next new height."""
        if self.is_public:
            return True
        changes = self._get(right, who)
        index = bisect_right(changes, at_us, key=lambda change: change.time_us)
        return index > 0 and changes[index - 1].is_allowed

    def is_allowed_in(self, right: Right, who: int | Address, height: int) -> bool:
        """Return whether a node or account has a right at a height."""
        if self.is_public:
            return True
        changes = self._get(right, who)
        index = bisect_right(changes, height, key=lambda change: change.height)
        return index > 0 and changes[index - 1].is_allowed

    def get_allowed(self, right: Right, at_us: int) -> tuple[int | Address, ...]:
        """Return the nodes or accounts with a right at a time, in order; empty for a public network."""
        listed = [who for listed, who in self._changes if listed is right and self.is_allowed(right, who, at_us)]
        return tuple(sorted(listed))

    def get_changed_us(self, right: Right, who: int | Address, at_us: int) -> int:
        """Return when a right was last granted or revoked; 0 if it never was."""
        return max((change.time_us for change in self._get(right, who) if change.time_us <= at_us), default=0)

    def get_node(self, account: Address) -> NodeId | None:
        """Return the node with this reward account, or None."""
        return self._node_of.get(account)

    def _get(self, right: Right, who: int | Address) -> tuple[PermissionChange, ...]:
        return self._changes.get((right, who), ())

    # Rules -------------------------------------------------------------------------------------------------------

    def check_block(self, block: Block) -> None:
        """Check a block's proposer and senders against the permissions at its height.

        Raises InvalidBlock, rule access/propose or access/send.
        """
        if self.is_public:
            return
        height = block.header.height
        proposer = block.header.proposer
        node = self._node_of.get(proposer)
        if node is None or not self.is_allowed_in(Right.PROPOSE, node, height):
            name = shorten_address(proposer) if node is None else f"n{node:02d}"
            message = f"{name} may not propose block #{height}; {self._describe_allowed_in(Right.PROPOSE, height)}"
            raise InvalidBlock("access/propose", message)
        for index, signed in enumerate(block.transactions):
            if not self.is_allowed_in(Right.SEND, signed.sender, height):
                message = f"transaction {index} ({signed.id.hex()[:16]}…): {self._refuse_sender(signed.sender, height)}"
                raise InvalidBlock("access/send", message)

    def check_sender(self, sender: Address, height: int) -> None:
        """Check that an account may send at a height. Raises InvalidTransaction, rule access/send."""
        if not self.is_allowed_in(Right.SEND, sender, height):
            raise InvalidTransaction("access/send", self._refuse_sender(sender, height))

    def _refuse_sender(self, sender: Address, height: int) -> str:
        allowed = self._describe_allowed_in(Right.SEND, height)
        return f"{shorten_address(sender)} may not send from block #{height} on; {allowed}"

    def _describe_allowed_in(self, right: Right, height: int) -> str:
        listed = [who for listed, who in self._changes if listed is right and self.is_allowed_in(right, who, height)]
        return describe_allowed(listed)

    def describe_refusal(self, right: Right, who: int | Address, at_us: int) -> str:
        """Return the text of a refusal, which also names those with the right."""
        name = f"n{who:02d}" if isinstance(who, int) else shorten_address(who)
        return f"{name} may not {right.value}; {describe_allowed(self.get_allowed(right, at_us))}"

    # Changing ----------------------------------------------------------------------------------------------------

    def change(self, right: Right, who: int | Address, is_allowed: bool, time_us: int, height: int) -> None:
        """Grant or revoke a right. Neither time nor height may be before the previous change's."""
        key = (right, NodeId(who) if isinstance(who, int) else who)
        self._changes[key] = (*self._changes.get(key, ()), PermissionChange(time_us, height, is_allowed))
        self._sealed = self._get_sealed_nodes()

    # Reading -----------------------------------------------------------------------------------------------------

    def _get_sealed_nodes(self) -> tuple[int, ...]:
        """Return the nodes that lack, or once lacked, permission to read."""
        everything = (PermissionChange(0, 0, True),)
        nodes = range(0 if self.is_public else len(self.accounts))
        return tuple(node for node in nodes if self._get(Right.READ, node) != everything)

    def compute_opened_us(self, node: int, arrival_us: int) -> int:
        """Return when a node can open an item that arrives at a time: at once, with a later grant, or NEVER.

        Items that arrive at the exact time of a revocation can still be opened, just as closing links deliver them.
        """
        changes = self._get(Right.READ, node)
        index = bisect_left(changes, arrival_us, key=lambda change: change.time_us)
        if arrival_us >= NEVER or self.is_public or (index > 0 and changes[index - 1].is_allowed):
            return arrival_us
        return next((change.time_us for change in changes[index:] if change.is_allowed), NEVER)

    def compute_opened(self, arrival_us: Times) -> Times:
        """Return when each node can open an item, given its arrivals; the same array if nothing is delayed."""
        opened = arrival_us
        for node in self._sealed:
            opened_us = self.compute_opened_us(node, arrival_us.item(node))
            if opened_us != arrival_us.item(node):
                opened = opened.copy() if opened is arrival_us else opened
                opened[node] = opened_us
        return opened


def describe_allowed(allowed: Iterable[int | Address]) -> str:
    """Return the allowed nodes or accounts as text: ``may: n00, n01 and 4 more``."""
    listed = list(allowed)
    names = [f"n{who:02d}" if isinstance(who, int) else shorten_address(who) for who in listed[:MAX_NAMED]]
    more = f" and {len(listed) - MAX_NAMED} more" if len(listed) > MAX_NAMED else ""
    return f"may: {', '.join(names) or 'nobody'}{more}"


def get_needed(right: Right) -> tuple[Right, ...]:
    """Return the rights to grant together with a right, in order of dependency and including itself."""
    return NODE_RIGHTS[: NODE_RIGHTS.index(right) + 1] if right in NODE_RIGHTS else (right,)


def get_resting(right: Right) -> tuple[Right, ...]:
    """Return the rights to revoke together with a right, dependent ones first and including itself."""
    return NODE_RIGHTS[NODE_RIGHTS.index(right) :][::-1] if right in NODE_RIGHTS else (right,)
