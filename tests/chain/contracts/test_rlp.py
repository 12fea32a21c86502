"""RLP: Ethereum's published examples, and a unique encoding for each value."""

from functools import reduce
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.contracts.rlp import decode_rlp, encode_rlp
from chain.errors import InvalidEncoding

LOREM = b"Lorem ipsum dolor sit amet, consectetur adipisicing elit"
items = st.recursive(st.binary(max_size=70), lambda inner: st.lists(inner, max_size=6), max_leaves=20)


@pytest.mark.parametrize(
    ("item", "data"),
    [
        (b"dog", b"\x83dog"),
        ([b"cat", b"dog"], b"\xc8\x83cat\x83dog"),
        (b"", b"\x80"),
        ([], b"\xc0"),
        (b"\0", b"\0"),
        (b"\x0f", b"\x0f"),
        (b"\x04\0", b"\x82\x04\0"),
        ([[], [[]], [[], [[]]]], bytes.fromhex("c7c0c1c0c3c0c1c0")),
        (LOREM, b"\xb8\x38" + LOREM),
        ([LOREM], b"\xf8\x3a\xb8\x38" + LOREM),
    ],
)
def test_matches_ethereums_examples(item: Any, data: bytes) -> None:
    """Source: ethereum.org, "Recursive-length prefix serialization", examples."""
    assert encode_rlp(item) == data
    assert decode_rlp(data) == item


def test_numbers_have_no_leading_zeros() -> None:
    assert [encode_rlp(number) for number in (0, 15, 1024)] == [b"\x80", b"\x0f", b"\x82\x04\0"]


@given(items)
def test_encoding_round_trips(item: Any) -> None:
    assert decode_rlp(encode_rlp(item)) == item


@given(st.binary(max_size=40) | st.builds(lambda head, rest: bytes([head]) + rest, st.integers(0xB7, 255), st.binary()))
def test_accepts_only_canonical_encodings(data: bytes) -> None:
    try:
        item = decode_rlp(data)
    except InvalidEncoding:
        return
    assert encode_rlp(item) == data


@pytest.mark.parametrize(
    "data",
    [
        "",
        "8100",
        "817f",
        "b800",
        "b837" + "aa" * 55,
        "b90038" + "aa" * 56,
        "f800",
        "83646f",
        "c283646f67",
        "c28100",
        "bfffffffffffffffff",
        "ffffffffffffffffff",
        "8080",
        "c1" * 100 + "c0",
        encode_rlp(reduce(lambda inner, _: [inner], range(20), [])).hex(),
    ],
)
def test_rejects_non_canonical_encodings(data: str) -> None:
    with pytest.raises(InvalidEncoding, match="the one encoding"):
        decode_rlp(bytes.fromhex(data))
