"""BLAKE2b-256 with domain separation, and proof of work based on it.

Every use names its domain, which goes into BLAKE2b's personalisation block. The hash of one kind of data can therefore
never be valid for another (a leaf as a node, a message as a transaction).

Source: RFC 7693 (BLAKE2), section 2.8 of the BLAKE2 paper (personalisation). Proof of work follows Hashcash (Back,
2002), with Bitcoin's rule that the digest must not exceed the target, and its midstate optimisation: the constant part
before the nonce is hashed only once.

Simplification: Bitcoin uses double SHA-256 and a 4-byte nonce; this uses a single BLAKE2b and 8 bytes.
"""

import hashlib
from typing import Final, Protocol

from chain.errors import InvalidInput
from chain.units import Hash
from chain.work import spend

HASH_BYTES: Final = 32
MAX_DOMAIN_BYTES: Final = 16
"""Size of BLAKE2b's personalisation block. Shorter domains are padded with zeros."""
NONCE_BYTES: Final = 8
MAX_TARGET: Final = 2**256 - 1
"""The target that any digest meets."""


class HashState(Protocol):
    """A hash object from hashlib."""

    def copy(self) -> HashState:
        """Return an independent copy."""

    def update(self, data: bytes, /) -> None:
        """Hash more data."""

    def digest(self) -> bytes:
        """Return the digest of the data so far."""


_LAST_BYTES: Final = [bytes([last]) for last in range(256)]
_openings: dict[bytes | str, HashState] = {}  # copying a state takes half the time of creating one


def _open_domain(domain: bytes | str) -> HashState:
    state = _openings.get(domain)
    if state is None:
        person = domain.encode() if isinstance(domain, str) else domain
        if not 0 < len(person) <= MAX_DOMAIN_BYTES:
            raise InvalidInput("hash domain", domain, f"1 to {MAX_DOMAIN_BYTES} bytes")
        state = _openings[domain] = hashlib.blake2b(digest_size=HASH_BYTES, person=person)
    return state


def digest(domain: bytes | str, data: bytes) -> Hash:
    """Return the 32-byte hash of ``data`` in a domain. Raises InvalidInput if the domain is not 1 to 16 bytes long."""
    state = _open_domain(domain).copy()
    state.update(data)
    return Hash(state.digest())


def grind(domain: bytes | str, prefix: bytes, target: int, start: int = 0) -> int:
    """Return the first nonce from ``start`` whose digest meets the target.

    This takes about ``2**256 / target`` attempts. Raises InvalidInput if the target is not in 0 … 2**256 - 1, or if no
    8-byte nonce meets it.
    """
    if not 0 <= target <= MAX_TARGET:
        raise InvalidInput("proof-of-work target", target, "0 to 2**256 - 1")
    midstate = _open_domain(domain).copy()
    midstate.update(prefix)
    bound = target.to_bytes(HASH_BYTES)  # equally long bytes compare like numbers
    for first in range(start >> 8, 2 ** (8 * NONCE_BYTES - 8)):
        spend(len(_LAST_BYTES) // 2)
        nearly = midstate.copy()
        nearly.update(first.to_bytes(NONCE_BYTES - 1))
        copy = nearly.copy
        for last in _LAST_BYTES:
            state = copy()
            state.update(last)
            if state.digest() <= bound and (nonce := first << 8 | last[0]) >= start:
                return nonce
    raise InvalidInput("proof-of-work nonce", start, "a start from which an 8-byte nonce meets the target")
