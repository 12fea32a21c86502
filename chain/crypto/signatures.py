"""Ed25519 signatures, based on libsodium, with a cache for verification results.

The validity of a signature depends only on key, message and signature. Results can therefore be cached by content, so
that a thousand nodes share a single verification.

Invariants: ``is_valid_signature`` accepts any bytes and never raises. Cached results always equal fresh ones, so
evictions cannot affect a run.

Source: RFC 8032, section 5.1; libsodium's ``crypto_sign``, which also rejects unreduced scalars, and public keys and R
of small order.
"""

from itertools import islice
from typing import Final, NewType

from nacl.bindings import crypto_sign, crypto_sign_open, crypto_sign_seed_keypair
from nacl.exceptions import BadSignatureError

from chain.crypto.hashing import digest
from chain.errors import InvalidInput

PublicKey = NewType("PublicKey", bytes)
"""32 bytes: a compressed point of edwards25519."""
Signature = NewType("Signature", bytes)
"""64 bytes: the point R and the scalar S."""

SEED_BYTES: Final = 32
SIGNING_KEY_BYTES: Final = 64
PUBLIC_KEY_BYTES: Final = 32
SIGNATURE_BYTES: Final = 64
SIGNATURE_CACHE_LIMIT: Final = 1 << 14


def expand_seed(seed: bytes) -> bytes:
    """Return the 64-byte signing key (seed and public key) of a 32-byte seed. Returns a signing key unchanged.

    Raises InvalidInput for other lengths.
    """
    if len(seed) == SIGNING_KEY_BYTES:
        return seed
    if len(seed) != SEED_BYTES:
        raise InvalidInput("Ed25519 seed length", len(seed), f"{SEED_BYTES} bytes")
    return bytes(crypto_sign_seed_keypair(seed)[1])


def get_public_key(seed: bytes) -> PublicKey:
    """Return the public key of a 32-byte seed. Raises InvalidInput for other lengths."""
    return PublicKey(expand_seed(seed)[SEED_BYTES:])


def sign(key: bytes, message: bytes) -> Signature:
    """Sign a message.

    ``key`` is a 32-byte seed or the result of ``expand_seed``, which saves almost half of the time for repeated use.
    Raises InvalidInput for other lengths.
    """
    return Signature(bytes(crypto_sign(message, expand_seed(key))[:SIGNATURE_BYTES]))


def is_valid_signature(public_key: bytes, message: bytes, signature: bytes) -> bool:
    """Return whether ``signature`` is valid for the public key and message."""
    if len(public_key) != PUBLIC_KEY_BYTES or len(signature) != SIGNATURE_BYTES:
        return False
    try:
        crypto_sign_open(signature + message, public_key)
    except BadSignatureError:
        return False
    return True


class SignatureCache:
    """Cache of verification results with at most ``limit`` entries. The oldest are evicted first."""

    __slots__ = ("_verdicts", "checks", "last", "limit")

    def __init__(self, limit: int = SIGNATURE_CACHE_LIMIT) -> None:
        self.limit = limit
        self.checks = 0
        """Number of signatures that were actually verified."""
        self.last: tuple[int, str, bytes, bytes] | None = None
        """The last signature, with the validator, domain and data that it belongs to."""
        self._verdicts: dict[bytes, bool] = {}

    def __len__(self) -> int:
        return len(self._verdicts)

    def is_valid(self, public_key: bytes, message: bytes, signature: bytes) -> bool:
        """Return the same as ``is_valid_signature``, using the cache."""
        if len(public_key) != PUBLIC_KEY_BYTES or len(signature) != SIGNATURE_BYTES:
            return False
        content = digest(b"signature-memo", public_key + signature + message)
        verdict = self._verdicts.get(content)
        if verdict is None:
            self.checks += 1
            verdict = self._verdicts[content] = is_valid_signature(public_key, message, signature)
        if len(self._verdicts) > self.limit:  # half of them at once, since the first is slow to find after deletions
            self._verdicts = dict(islice(self._verdicts.items(), len(self._verdicts) - self.limit // 2 - 1, None))
        return verdict

    def sign(self, signing_key: bytes, message: bytes) -> Signature:
        """Sign with a 64-byte key from ``expand_seed``, and cache the signature as valid."""
        signature = sign(signing_key, message)
        self._verdicts[digest(b"signature-memo", signing_key[SEED_BYTES:] + signature + message)] = True
        return signature
