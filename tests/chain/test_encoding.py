"""One value has one encoding, and therefore one hash."""

import contextlib

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.encoding import decode, encode
from chain.errors import InvalidEncoding


class Pair(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """A value that is hashed."""

    number: int
    data: bytes
    name: str = ""


PAIRS = st.builds(
    Pair, st.integers(min_value=-(2**63), max_value=2**63 - 1), st.binary(max_size=40), st.text(max_size=20)
)


def test_encodes_a_struct_as_an_array_without_field_names() -> None:
    assert encode(Pair(5, b"\x01", "a")) == bytes.fromhex("93 05 c4 01 01 a1 61")


@given(PAIRS)
def test_encoding_round_trips(pair: Pair) -> None:
    assert decode(Pair, encode(pair)) == pair


@given(st.binary(max_size=40))
def test_any_bytes_are_canonical_or_refused(data: bytes) -> None:
    with contextlib.suppress(InvalidEncoding):
        assert encode(decode(Pair, data)) == data


@given(PAIRS, st.data())
def test_every_value_has_exactly_one_encoding(pair: Pair, data: st.DataObject) -> None:
    canonical = encode(pair)
    offset = data.draw(st.integers(min_value=0, max_value=len(canonical) - 1))
    other = bytearray(canonical)
    other[offset] ^= data.draw(st.integers(min_value=1, max_value=255))
    with contextlib.suppress(InvalidEncoding):
        assert decode(Pair, bytes(other)) != pair


@pytest.mark.parametrize(
    "data",
    [
        "93 cd 00 05 c4 01 01 a1 61",  # 5 in three bytes
        "93 05 c5 00 01 01 a1 61",  # one byte with a two-byte length
        "93 05 c4 01 01 d9 01 61",  # one letter with a separate length
        "dc 00 03 05 c4 01 01 a1 61",  # three fields with a two-byte length
        "92 05 c4 01 01",  # the default is omitted
        "94 05 c4 01 01 a1 61 c0",  # one field too many
        "93 05 c4 01 01 a1 61 00",  # trailing data
        "93 05 c4 01 01 a1",  # cut short
        "93 05 c4 01 01 a1 ff",  # not UTF-8
        "83 05 c4 01 01 a1 61",  # a map
        "",
        "91" * 100_000,  # nested too deeply for any stack
    ],
)
def test_rejects_non_canonical_encodings(data: str) -> None:
    with pytest.raises(InvalidEncoding, match="canonical"):
        decode(Pair, bytes.fromhex(data))


LARGE = st.integers(min_value=2**64, max_value=2**256 - 1)


@given(LARGE, st.binary(max_size=40), st.text(max_size=20), st.data())
def test_numbers_up_to_256_bits_have_one_encoding_too(number: int, data: bytes, name: str, more: st.DataObject) -> None:
    pair = Pair(number, data, name)
    canonical = encode(pair)
    assert decode(Pair, canonical) == pair
    other = bytearray(canonical)
    other[more.draw(st.integers(0, len(canonical) - 1))] ^= more.draw(st.integers(1, 255))
    with contextlib.suppress(InvalidEncoding):
        assert decode(Pair, bytes(other)) != pair


def test_encodes_a_large_number_as_an_extension_type() -> None:
    assert encode(Pair(2**64, b"")) == bytes.fromhex("93 c7 09 01 01 00 00 00 00 00 00 00 00 c4 00 a0")


@pytest.mark.parametrize(
    "number",
    [
        "d6 01 00 00 00 05",  # a small one
        "c7 0a 01 00 01 00 00 00 00 00 00 00 00",  # a leading zero
        "c7 09 02 01 00 00 00 00 00 00 00 00",  # another extension
        "c7 21 01 01" + "00" * 32,  # 257 bits
    ],
)
def test_rejects_non_canonical_numbers(number: str) -> None:
    with pytest.raises(InvalidEncoding, match="canonical"):
        decode(Pair, bytes.fromhex("93" + number + "c4 00 a0"))


@pytest.mark.parametrize("number", [2**256, -(2**64)])
def test_rejects_numbers_beyond_256_bits(number: int) -> None:
    with pytest.raises(OverflowError):
        encode(Pair(number, b""))


def test_a_decoding_error_shows_the_first_bytes() -> None:
    with pytest.raises(InvalidEncoding, match="'c1ff' is not allowed; allowed: the canonical bytes of a Pair"):
        decode(Pair, b"\xc1\xff")
