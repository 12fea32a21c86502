"""Ethereum's transactions: those signed by other programs are decoded, and encoded to the same bytes."""

import json
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.contracts.ethereum_transaction import EthereumEnvelope, is_envelope, read_envelope, sign_ethereum
from chain.contracts.rlp import decode_rlp, encode_rlp
from chain.crypto.keccak import compute_keccak
from chain.crypto.secp256k1 import N
from chain.errors import InvalidTransaction

VECTORS = Path(__file__).parents[2] / "vectors" / "ethereum_transactions.json"
SIGNED = json.loads(VECTORS.read_text(encoding="utf-8"))["transactions"]
KEY = int("46" * 32, 16)
SENDER = bytes.fromhex("9d8a62f656a8d1615c1294fd71e9cfb3e4855a4f")
EXAMPLE = (  # of EIP-155
    "f86c098504a817c800825208943535353535353535353535353535353535353535880de0b6b3a76400008025"
    "a028ef61340bd939bc2195fe537567866003e1a15d3c71ff63e1590620aa636276"
    "a067cbe9d8997f761aecb703304b3800ccf555c9f3dc64214b297fb1966a3b6d83"
)


def get_raw(name: str) -> bytes:
    return bytes.fromhex(SIGNED[name]["raw"])


@pytest.mark.parametrize("name", SIGNED)
def test_decodes_and_re_signs_externally_signed_transactions(name: str) -> None:
    raw = get_raw(name)
    envelope = read_envelope(raw)
    assert envelope.sender == SENDER
    assert (envelope.nonce, envelope.gas_limit) == (9, 100_000)
    assert envelope.chain_id == (0 if name == "before EIP-155" else 31337)
    assert compute_keccak(raw).hex() == SIGNED[name]["hash"]
    assert sign_ethereum(envelope, KEY) == raw
    assert is_envelope(raw)


def test_decodes_each_field_correctly() -> None:
    envelope = read_envelope(get_raw("authorizations"))
    assert (envelope.type, envelope.max_fee_per_gas, envelope.max_tip_per_gas) == (4, 2 * 10**9, 10**9)
    assert envelope.access_list == ((b"\xde" * 20, (3, 7)),)
    assert envelope.authorizations[0].target == b"\x35" * 20
    assert read_envelope(get_raw("access list"))[4:6] == (20 * 10**9, 20 * 10**9)


def test_matches_the_example_of_eip_155() -> None:
    envelope = read_envelope(bytes.fromhex(EXAMPLE))
    assert (envelope.chain_id, envelope.sender, envelope.value, envelope.v) == (1, SENDER, 10**18, 37)
    assert (
        sign_ethereum(EthereumEnvelope(0, 1, 9, 21_000, 20 * 10**9, 0, b"\x35" * 20, 10**18, b""), KEY).hex() == EXAMPLE
    )


def change(name: str, index: int, item: object) -> bytes:
    raw = get_raw(name)
    items = decode_rlp(raw[1:] if raw[0] < 5 else raw)
    items[index] = item
    return raw[: raw[0] < 5] + encode_rlp(items)


@pytest.mark.parametrize(
    ("raw", "message"),
    [
        (b"", "it is unknown"),
        (b"\x03\xc0", "type 03: its blobs .* rule: ethereum/type"),
        (b"\x05\xc0", "type 05: it is unknown; types 0, 1, 2 and 4 are accepted; rule: ethereum/type"),
        (b"\x02", "rule: ethereum/encoding"),
        (b"\x02\xc0", "a list of 12 items is needed; rule: ethereum/encoding"),
        (get_raw("fees") + b"\0", "the one encoding"),
        (change("fees", 0, 0), "chain_id: it must not be empty or 0"),
        (change("fees", 1, b"\0"), "nonce: a number of at most 8 bytes without zeros in front is needed"),
        (change("fees", 5, b"\1" * 19), "to: 0 or 20 bytes are needed"),
        (change("fees", 6, [b""]), "value: a number"),
        (change("fees", 8, [[b"\1" * 20]]), "access_list: a list of 2 items is needed"),
        (change("access list", 7, [[b"\1" * 20, [b"\1"]]]), "access_list: 32 bytes are needed"),
        (change("authorizations", 9, []), "authorizations: it must not be empty"),
        (change("authorizations", 5, b""), "to: it must not be empty"),
        (change("fees", 7, bytes(200_000)), "a transaction has at most 131072"),
        (change("fees", 9, 2), "rule: ethereum/signature"),
        (change("fees", 11, 0), "rule: ethereum/signature"),
        (change("legacy", 6, 35), "rule: ethereum/signature"),
    ],
)
def test_rejects_invalid_transactions(raw: bytes, message: str) -> None:
    with pytest.raises(InvalidTransaction, match=message):
        read_envelope(raw)


def test_a_signature_with_high_s_is_refused() -> None:
    """The other form of a signature can be computed without the key, and would be a second transaction (EIP-2)."""
    raw = get_raw("fees")
    items = decode_rlp(raw[1:])
    items[9:] = [1 - int.from_bytes(items[9]), items[10], N - int.from_bytes(items[11])]
    with pytest.raises(InvalidTransaction, match="s must be low"):
        read_envelope(raw[:1] + encode_rlp(items))


@given(st.binary(max_size=300))
def test_hostile_bytes_are_refused(data: bytes) -> None:
    for raw in (data, b"\x02" + data, b"\x04\xf8" + data):
        with pytest.raises(InvalidTransaction):
            read_envelope(raw)
