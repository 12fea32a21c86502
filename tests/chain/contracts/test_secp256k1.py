"""Recovering the signer: btclib-secp256k1 and plain Python accept the same signatures, with the same results."""

import sys
from collections.abc import Iterator
from random import Random

import pytest

from chain.contracts.evm import Context, MemoryHost, Message, execute_message
from chain.contracts.evm.bn254 import multiply
from chain.crypto.keccak import compute_keccak
from chain.crypto.secp256k1 import G, N, P, compute_address, recover_key, recover_key_plainly, sign, sign_plainly
from chain.units import Address

DIGEST = bytes(range(32))


@pytest.fixture
def _no_library(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(sys.modules, "btclib_secp256k1", None)


def make_cases() -> Iterator[tuple[bytes, int, int, int]]:
    """Yield arguments for ``recover_key``: valid signatures, random numbers, and edge cases."""
    random = Random(6)
    for _ in range(20):
        digest = random.randbytes(32)
        signature = sign(random.randrange(1, N), digest)
        yield digest, signature[64], int.from_bytes(signature[:32]), int.from_bytes(signature[32:64])
        yield random.randbytes(32), random.randrange(2), random.randrange(1, N), random.randrange(1, N)
    edges = (1, 2, 3, N // 2, N // 2 + 1, P - N, P - N + 1, N - 2, N - 1)
    for r in (*edges, G[0]):
        for s in edges:
            yield random.choice([DIGEST, bytes(32), b"\xff" * 32, N.to_bytes(32)]), random.randrange(2), r, s
    for factor in (1, 2, 3, N - 1):  # s R = m G: the key would be the point at infinity
        r, y = multiply(G, factor, P, N)
        yield (5 * factor % N).to_bytes(32), y & 1, r, 5
        yield (5 * factor % N).to_bytes(32), ~y & 1, r, 5  # and here the same point is added to itself


def test_python_recovery_matches_the_library() -> None:
    cases = list(make_cases())
    found = [recover_key_plainly(*case) for case in cases]
    assert found == [recover_key(*case) for case in cases]
    assert 40 < sum(key is not None for key in found) < len(cases) - 20


def test_python_signatures_match_the_library() -> None:
    random = Random(7)
    for key in (1, N - 1, *(random.randrange(1, N) for _ in range(4))):
        for digest in (bytes(32), b"\xff" * 32, random.randbytes(32)):
            assert sign(key, digest) == sign_plainly(key, digest)


@pytest.mark.usefixtures("_no_library")
def test_ecrecover_works_without_the_library() -> None:
    """As in a browser, the precompile finds the same signer."""
    signature = sign(7, DIGEST)
    data = DIGEST + (27 + signature[64]).to_bytes(32) + signature[:64]
    result = execute_message(
        MemoryHost(), Context(), Message(Address(bytes(20)), Address(b"\1".rjust(20, b"\0")), 10**5, data=data)
    )
    assert result.output[12:] == compute_address(7)


def test_a_key_is_recovered_from_a_published_signature() -> None:
    """The transaction in EIP-155's example."""
    digest = bytes.fromhex("daf5a779ae972f972197303d7b574746c7ef83eadac0f2791ad23db92e4c8e53")
    r = 0x28EF61340BD939BC2195FE537567866003E1A15D3C71FF63E1590620AA636276
    s = 0x67CBE9D8997F761AECB703304B3800CCF555C9F3DC64214B297FB1966A3B6D83
    key = recover_key_plainly(digest, 0, r, s)
    assert key is not None
    assert compute_keccak(key)[12:].hex() == "9d8a62f656a8d1615c1294fd71e9cfb3e4855a4f"
