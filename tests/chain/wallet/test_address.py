"""Addresses: derived from a key, written and parsed, with an error for each mistake."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.crypto.hashing import digest
from chain.crypto.signatures import get_public_key
from chain.errors import InvalidAddress, InvalidInput
from chain.units import Address
from chain.wallet.address import (
    ADDRESS_LENGTH,
    compute_address,
    decode_address,
    encode_address,
    encode_ethereum_address,
    shorten_address,
)
from chain.wallet.bech32m import bech32m_encode, split_bytes

PUBLIC_KEY = get_public_key(bytes(32))
ADDRESS = compute_address(PUBLIC_KEY)
TEXT = encode_address(ADDRESS)


def test_an_address_is_the_suffix_of_the_key_hash() -> None:
    assert digest("address", PUBLIC_KEY)[12:] == ADDRESS


def test_encodes_a_known_address() -> None:
    assert TEXT.startswith("cr1q")
    assert len(TEXT) == ADDRESS_LENGTH == 42
    assert decode_address(TEXT) == decode_address(f"  {TEXT.upper()}\n") == ADDRESS
    assert shorten_address(ADDRESS) == f"{TEXT[:8]}…{TEXT[-4:]}"


@given(st.binary(min_size=20, max_size=20))
def test_every_address_round_trips_through_text(address: bytes) -> None:
    assert decode_address(encode_address(Address(address))) == address


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "begins with cr1"),
        ("bc1qw508d6qejxtdg4y5r3zarvary0c5xw7kv8f3t4", "begins with cr1"),
        (TEXT[:-1], "address length: '41'"),
        (TEXT + "q", "address length: '43'"),
        (TEXT[:10] + "b" + TEXT[11:], "character 11: 'b'"),
        (TEXT[:10] + "1" + TEXT[11:], "character 11: '1'"),
        (TEXT[:10] + "ß" + TEXT[11:], "character 11: 'ß'"),
        (TEXT[:-1] + TEXT[-1].upper(), "character 42: .* not mixed"),
        ("C" + TEXT[1:], "character 2: .* not mixed"),
        (bech32m_encode("cr", [1, *split_bytes(ADDRESS)]), "address version: '1'"),
    ],
)
def test_errors_explain_an_invalid_address(text: str, message: str) -> None:
    if text == TEXT[:-1] + TEXT[-1].upper():
        assert TEXT[-1].isalpha()
    with pytest.raises(InvalidAddress, match=message):
        decode_address(text)


CHECKED = (  # from EIP-55
    "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed",
    "0xfB6916095ca1df60bB79Ce92cE3Ea74c37c5d359",
    "0xdbF03B407c01E7cD3CBea99509d93f8DDDC8C6FB",
    "0xD1220A0cf47c7B9Be7A2E6BA89F429762e7b9aDb",
)


@pytest.mark.parametrize("text", CHECKED)
def test_encodes_ethereum_addresses(text: str) -> None:
    address = decode_address(text)
    assert encode_ethereum_address(address) == text
    assert decode_address(f" {text.lower()}") == decode_address("0x" + text[2:].upper()) == address


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("0x", "0 characters after 0x"),
        (CHECKED[0][:-1], "39 characters after 0x"),
        (CHECKED[0][:-1] + "g", "digits from 0 to f"),
        (CHECKED[0][:-1] + "D", "address checksum"),
        (CHECKED[0].replace("5a", "5b"), "address checksum"),
    ],
)
def test_errors_explain_an_invalid_ethereum_address(text: str, message: str) -> None:
    with pytest.raises(InvalidAddress, match=message):
        decode_address(text)


def test_a_single_mistyped_character_is_located() -> None:
    wrong = TEXT[:20] + ("q" if TEXT[20] != "q" else "p") + TEXT[21:]
    with pytest.raises(InvalidAddress, match=r"if only one character is wrong, it is character 21$"):
        decode_address(wrong)


def test_recognizes_an_address_in_the_older_bech32() -> None:
    shift = 0x2BC830A3 ^ 1  # the difference between the two checksums
    charset = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
    tail = "".join(charset[charset.index(c) ^ (shift >> 5 * (5 - i) & 31)] for i, c in enumerate(TEXT[-6:]))
    with pytest.raises(InvalidAddress, match=r"this one is right for bech32$"):
        decode_address(TEXT[:-6] + tail)


@given(st.text(max_size=50))
def test_rejects_arbitrary_text(text: str) -> None:
    for candidate in (text, "cr1" + text, (TEXT[:20] + text)[: len(TEXT)]):
        if candidate.strip().lower() != TEXT:
            with pytest.raises(InvalidAddress):
                decode_address(candidate)


@pytest.mark.parametrize("length", [0, 19, 21, 32])
def test_rejects_an_address_of_the_wrong_length(length: int) -> None:
    with pytest.raises(InvalidInput, match="20 bytes"):
        encode_address(Address(bytes(length)))


@pytest.mark.parametrize("length", [0, 31, 33])
def test_rejects_a_public_key_of_the_wrong_length(length: int) -> None:
    with pytest.raises(InvalidInput, match="32 bytes"):
        compute_address(bytes(length))
