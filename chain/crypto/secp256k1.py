"""The curve secp256k1, y² = x³ + 7: signing and public key recovery.

Uses the package btclib-secp256k1. Browsers lack it, so there plain Python gives the same results, more slowly.

Source: SEC 1, version 2, section 4.1.6 (recovery); SEC 2, section 2.4.1 (parameters); RFC 6979 (nonce).

Simplification: the Python version does not run in constant time, so it could leak a key to other programs on the
machine.
"""

import hmac
from typing import Final

from chain.crypto.curves import add, multiply
from chain.crypto.keccak import compute_keccak

P: Final = 2**256 - 2**32 - 977
N: Final = 0xFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFEBAAEDCE6AF48A03BBFD25E8CD0364141
"""Number of points on the curve."""
G: Final = (
    0x79BE667EF9DCBBAC55A06295CE870B07029BFCDB2DCE28D959F2815B16F81798,
    0x483ADA7726A3C4655DA4FBFC0E1108A8FD17B448A68554199C47D08FFB10D4B8,
)


def recover_key_plainly(digest: bytes, y_parity: int, r: int, s: int) -> bytes | None:
    """Return the public key (x and y) that signed a digest, or None.

    ``r`` and ``s`` must be from 1 to N - 1, and the parity 0 or 1. As in Ethereum, the rare points with x ≥ N are not
    supported.
    """
    square = (r**3 + 7) % P
    y = pow(square, (P + 1) // 4, P)
    if y * y % P != square:
        return None
    if y & 1 != y_parity:
        y = P - y
    inverse = pow(r, -1, N)
    key = add(
        multiply((r, y), s * inverse, P, N),
        multiply(G, -int.from_bytes(digest) * inverse, P, N),
        P,
    )
    return key and key[0].to_bytes(32) + key[1].to_bytes(32)


def recover_key(digest: bytes, y_parity: int, r: int, s: int) -> bytes | None:
    """Return the public key that signed a digest, or None. Like ``recover_key_plainly``, but faster."""
    try:
        from btclib_secp256k1 import recovery
    except ImportError:
        return recover_key_plainly(digest, y_parity, r, s)
    signature = r.to_bytes(32) + s.to_bytes(32)
    try:
        return recovery.recover(digest, signature, y_parity, compressed=False)[1:]
    except ValueError:  # there is no key
        return None


def compute_public_key(key: int) -> tuple[int, int]:
    """Return the public key of a private key from 1 to N - 1."""
    point = multiply(G, key, P, N)
    assert point is not None, "no private key"
    return point


def compute_address(key: int) -> bytes:
    """Return the Ethereum address of a private key."""
    x, y = compute_public_key(key)
    return compute_keccak(x.to_bytes(32) + y.to_bytes(32))[12:]


def sign_plainly(key: int, digest: bytes) -> bytes:
    """Return r, the lower s and the parity of y: 65 bytes. Omits RFC 6979's practically impossible second attempt."""
    state = bytes(32)
    value = b"\1" * 32
    secret = key.to_bytes(32) + (int.from_bytes(digest) % N).to_bytes(32)
    for mark in (b"\0", b"\1"):
        state = hmac.digest(state, value + mark + secret, "sha256")
        value = hmac.digest(state, value, "sha256")
    nonce = int.from_bytes(hmac.digest(state, value, "sha256"))
    r, y = compute_public_key(nonce)
    s = (int.from_bytes(digest) + r * key) * pow(nonce, -1, N) % N
    is_high = s > N // 2
    return r.to_bytes(32) + (N - s if is_high else s).to_bytes(32) + bytes([(y & 1) ^ is_high])


def sign(key: int, digest: bytes) -> bytes:
    """Return the signature of a digest. Like ``sign_plainly``, but faster."""
    try:
        from btclib_secp256k1 import recovery
    except ImportError:
        return sign_plainly(key, digest)
    signature, y_parity = recovery.sign(digest, key)
    return signature + bytes([y_parity])
