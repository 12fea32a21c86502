"""Confidential data for selected members: the content is sent directly, and the chain stores only a commitment.

A commitment is the hash of a random salt and the content, published in a ``Commit`` transaction. Members with the
content can prove what was committed, and when. The secret salt prevents others from guessing the content, even if there
are few likely values.

Sources: Hyperledger Fabric, "Private data" (hash on the ledger, data sent from peer to peer, and a salt for predictable
data). Hash commitments: Katz & Lindell, "Introduction to Modern Cryptography".

Simplification: The content is sent to each member as if encrypted. Keys and encryption are not simulated.
"""

from dataclasses import dataclass, field, replace
from typing import Final

import msgspec

from chain.crypto.hashing import digest
from chain.encoding import encode
from chain.errors import AccessRefused, CommandRefused
from chain.network.propagation import Spread
from chain.units import Hash, NodeId, TimeUs

SALT_BYTES: Final = 32
MAX_CONTENT_BYTES: Final = 4096


class Payload(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """Shared data: the opening of a commitment."""

    salt: bytes
    content: bytes
    """UTF-8 text."""


def compute_commitment(payload: Payload) -> Hash:
    """Return a payload's 32-byte commitment."""
    return digest("payload", encode(payload))


def check_payload(payload: Payload) -> None:
    """Check the form of salt and content. Raises CommandRefused, rule command/payload."""
    if len(payload.salt) != SALT_BYTES or not 1 <= len(payload.content) <= MAX_CONTENT_BYTES:
        raise CommandRefused(
            "command/payload",
            f"a payload has a salt of {SALT_BYTES} bytes and a content of 1 to {MAX_CONTENT_BYTES}, "
            f"not {len(payload.salt)} and {len(payload.content)}",
        )
    try:
        payload.content.decode()
    except UnicodeDecodeError:
        raise CommandRefused("command/payload", "the content of a payload is text in UTF-8, and this is not") from None


@dataclass(slots=True)
class PayloadRecord:
    """A shared payload."""

    commitment: Hash
    payload: Payload
    origin: NodeId
    shared_us: TimeUs
    members: tuple[NodeId, ...]
    """Members that may read it, including the origin, in order."""
    spreads: dict[NodeId, Spread]
    """Delivery to each of the other members."""

    def get_known_us(self, node: int) -> int:
        """Return when a member receives the content."""
        return self.shared_us if node == self.origin else self.spreads[NodeId(node)].arrival_us(node)


@dataclass(slots=True)
class PayloadTable:
    """All payloads of a run, by commitment."""

    records: dict[Hash, PayloadRecord] = field(default_factory=dict)

    def add(self, record: PayloadRecord) -> None:
        """Append a payload."""
        self.records[record.commitment] = record

    def get_record(self, commitment: Hash, node: int, at_us: int) -> PayloadRecord:
        """Return a commitment's payload, if a node had it at a time. Raises AccessRefused, rule access/read."""
        record = self.records.get(commitment)
        name = f"commitment {commitment.hex()[:16]}…"
        if record is None or record.shared_us > at_us:
            raise AccessRefused("access/read", f"nobody has shared what {name} stands for")
        allowed = ", ".join(f"n{member:02d}" for member in record.members)
        if node not in record.members:
            raise AccessRefused("access/read", f"n{node:02d} may not read what {name} stands for; may: {allowed}")
        if record.get_known_us(node) > at_us:
            raise AccessRefused("access/read", f"what {name} stands for has not reached n{node:02d} yet")
        return record

    def refresh(self, changed: list[Spread]) -> None:
        """Update arrivals after links have changed."""
        by_key = {spread.key: spread for spread in changed}
        for record in self.records.values():
            for member, spread in record.spreads.items():
                record.spreads[member] = by_key.get(spread.key, spread)

    def copy(self) -> PayloadTable:
        """Return an independent table that shares the payloads."""
        return PayloadTable(
            {key: replace(record, spreads=record.spreads.copy()) for key, record in self.records.items()}
        )
