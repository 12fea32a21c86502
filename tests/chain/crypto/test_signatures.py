"""Ed25519: the results of RFC 8032, without exceptions, and independent of the cache."""

from hashlib import sha512

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.crypto.signatures import SignatureCache, expand_seed, get_public_key, is_valid_signature, sign
from chain.errors import InvalidInput
from tests.helpers.shared_vectors import with_vectors

RFC_8032 = [
    (
        "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60",
        "d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a",
        "",
        "e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e06522490155"
        "5fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b",
    ),
    (
        "c5aa8df43f9f837bedb7442f31dcb7b166d38535076f094b85ce3a2e0b4458f7",
        "fc51cd8e6218a1a38da47ed00230f0580816ed13ba3303ac5deb911548908025",
        "af82",
        "6291d657deec24024827e69c3abe01a30ce548a284743a445e3680d7db5ac3ac"
        "18ff9b538d16f290ae67f760984dc6594a7c15e9716ed28dc027beceea1ec40a",
    ),
]
"""Seed, public key, message and signature. Source: RFC 8032, section 7.1, TEST 1 and TEST 3."""
SEED = bytes(range(32))
FIELD_PRIME = 2**255 - 19
GROUP_ORDER = 2**252 + 27742317777372353535851937790883648493


@with_vectors("vector", RFC_8032, "rfc8032_ed25519.json", lambda file: file["tests"])
def test_matches_rfc_8032_vectors(vector: list[str]) -> None:
    seed, public_key, message, signature = map(bytes.fromhex, vector)
    assert get_public_key(seed) == public_key
    assert sign(seed, message) == signature
    assert is_valid_signature(public_key, message, signature)


@pytest.mark.parametrize(
    "point", [1, FIELD_PRIME - 1, 0, 1 << 255], ids=["order 1", "order 2", "order 4", "its inverse"]
)
def test_rejects_public_keys_of_small_order(point: int) -> None:
    """With such a key, any R = S·B satisfies the equation for at least a quarter of all messages."""
    scalar = int.from_bytes(sha512(SEED).digest()[:32], "little") & (2**254 - 8) | 2**254
    forged = get_public_key(SEED) + (scalar % GROUP_ORDER).to_bytes(32, "little")
    assert not any(is_valid_signature(point.to_bytes(32, "little"), bytes([number]), forged) for number in range(32))


def test_signatures_are_not_malleable() -> None:
    public_key = get_public_key(SEED)
    signature = sign(SEED, b"message")
    scalar = int.from_bytes(signature[32:], "little") + GROUP_ORDER
    malleable = signature[:32] + scalar.to_bytes(32, "little")
    assert not is_valid_signature(public_key, b"message", malleable)


@given(bit=st.integers(0, 64 * 8 - 1))
def test_any_flipped_bit_invalidates_a_signature(bit: int) -> None:
    signature = int.from_bytes(sign(SEED, b"message")) ^ 1 << bit
    assert not is_valid_signature(get_public_key(SEED), b"message", signature.to_bytes(64))


@given(public_key=st.binary(max_size=70), message=st.binary(max_size=70), signature=st.binary(max_size=70))
def test_verification_never_raises_on_arbitrary_bytes(public_key: bytes, message: bytes, signature: bytes) -> None:
    assert not is_valid_signature(public_key, message, signature)
    assert not SignatureCache().is_valid(public_key, message, signature)


def test_an_expanded_seed_gives_the_same_signatures() -> None:
    assert sign(expand_seed(SEED), b"message") == sign(SEED, b"message")


@pytest.mark.parametrize("length", [0, 31, 33, 63, 65])
def test_rejects_a_key_of_the_wrong_length(length: int) -> None:
    with pytest.raises(InvalidInput, match="Ed25519 seed length"):
        sign(bytes(length), b"message")


def test_a_cache_checks_each_content_once() -> None:
    cache = SignatureCache()
    public_key = get_public_key(SEED)
    signature = sign(SEED, b"message")
    assert all(cache.is_valid(public_key, b"message", signature) for _ in range(3))
    assert not any(cache.is_valid(public_key, b"another", signature) for _ in range(3))
    assert cache.checks == 2


def test_a_full_cache_evicts_the_oldest_entry() -> None:
    cache = SignatureCache(limit=2)
    public_key = get_public_key(SEED)
    messages = [bytes([i]) for i in range(3)]
    for message in messages:
        assert cache.is_valid(public_key, message, sign(SEED, message))
    assert len(cache) == 2
    assert cache.is_valid(public_key, messages[0], sign(SEED, messages[0]))
    assert cache.checks == 4
    assert cache.is_valid(public_key, messages[2], sign(SEED, messages[2]))
    assert cache.checks == 4
