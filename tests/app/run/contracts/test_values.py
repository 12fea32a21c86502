"""Contract values as users type and read them."""

from decimal import Decimal

import pytest

from app.run.contracts.values import MAX_TEXT, format_integer, format_value, get_placeholder, parse_value
from chain.contracts.abi_types import encode_value, parse_type
from chain.errors import InvalidInput
from chain.ledger.parameters import NINE_DECIMALS
from chain.units import COIN
from chain.wallet.address import encode_address

OMAR = bytes(range(20))


def resolve(name):
    return OMAR if name == "Omar" else None


@pytest.mark.parametrize(
    ("kind", "text", "value"),
    [
        ("uint256", "1000", 1000),
        ("uint256", " 1 000_000 ", 1_000_000),
        ("uint256", "5e18", 5 * 10**18),
        ("uint256", "2.5 CR", 5 * COIN // 2),
        ("uint256", "0xff", 255),
        ("uint256", "7 days", 604_800),
        ("uint32", "1.5 Hours", 5_400),
        ("uint256", "1 week", 604_800),
        ("address", "address(1)", (1).to_bytes(20)),
        ("address", "zero address", bytes(20)),
        ("uint256", str(2**256 - 1), 2**256 - 1),
        ("int128", "-7", -7),
        ("fixed168x10", "1.5", Decimal("1.5")),
        ("address", "Omar", OMAR),
        ("address", encode_address(OMAR), OMAR),
        ("address", "0x" + OMAR.hex(), OMAR),
        ("bool", "Yes", True),
        ("bool", "false", False),
        ("string", " hello, world ", " hello, world "),
        ("bytes", "0x", b""),
        ("bytes", "0xAbCd", b"\xab\xcd"),
        ("bytes4", "0x01020304", b"\1\2\3\4"),
        ("uint8[]", "[]", ()),
        ("uint8[]", "[1, 2,3]", (1, 2, 3)),
        ("uint8[2][]", "[[1,2],[3,4]]", ((1, 2), (3, 4))),
        ("(address,uint256)", "(Omar, 5 CR)", (OMAR, 5 * COIN)),
        ("string[]", '["a, b", c]', ("a, b", "c")),
    ],
)
def test_parses_input_into_an_encodable_value(kind, text, value):
    parsed = parse_value(parse_type(kind), text, NINE_DECIMALS, resolve)
    assert parsed == value
    encode_value(parse_type(kind), parsed)


@pytest.mark.parametrize(
    ("kind", "text", "allowed"),
    [
        ("uint8", "256", "0 to 255"),
        ("uint8", "5 minutes", "0 to 255"),
        ("uint256", "0.5 seconds", "whole number"),
        ("uint256", "days", "7 days"),
        ("uint8", "-1", "0 to 255"),
        ("uint256", "many", "whole number"),
        ("uint256", "", "whole number"),
        ("uint256", "1.5", "whole number"),
        ("uint256", "1e400", "whole number"),
        ("uint256", "NaN", "whole number"),
        ("uint256", "0.0000000001 CR", "whole number"),
        ("address", "Nobody", "name you know"),
        ("address", encode_address(OMAR)[:-1] + "q", "name you know"),
        ("bool", "maybe", "true or false"),
        ("bytes4", "0x0102", "8 hexadecimal"),
        ("bytes", "abc", "0x and"),
        ("bytes", "0xabc", "0x and"),
        ("uint8[2]", "[1]", "2 values"),
        ("uint8[]", "1,2", "values in \\[ \\]"),
        ("(bool,bool)", "(true)", "2 values"),
        ("uint8[]", "[[1]", "closing"),
        ("string[]", '["a]', "quotation mark"),
        ("string", "x" * (MAX_TEXT + 1), "characters"),
        ("uint256", "[/x]\x1b[31m", "whole number"),
    ],
)
def test_rejects_invalid_input_and_says_what_is_expected(kind, text, allowed):
    with pytest.raises(InvalidInput, match=allowed) as refusal:
        parse_value(parse_type(kind), text, NINE_DECIMALS, resolve)
    assert "\x1b" not in str(refusal.value)


def test_formats_values_readably():
    kind = parse_type("(address,uint256,bool,bytes,string,uint256[])")
    text = format_value(kind, (OMAR, 1_234_567, True, b"\1", "hi", (10**21, 7)), lambda _: "Omar")
    assert text == "(Omar, 1 234 567, true, 0x01, hi, [1e21, 7])"


@pytest.mark.parametrize(
    ("number", "plain", "in_ether"),
    [
        (0, "0", "0"),
        (16 * 10**17, "1.6e18", "1.6 ether"),
        (-(10**21), "-1e21", "-1 000 ether"),
        (1_250 * 10**18, "1 250e18", "1 250 ether"),
        (25 * 10**15, "2.5e16", "0.025 ether"),
        (10**14, "100 000 000 000 000", "0.0001 ether"),
        (10**18 + 1, "1 000 000 000 000 000 001", "1 000 000 000 000 000 001"),
        (10**40, "1e40", "1e40"),
    ],
)
def test_a_number_can_be_typed_as_it_is_shown(number, plain, in_ether):
    assert (format_integer(number), format_integer(number, in_ether=True)) == (plain, in_ether)
    assert {parse_value(parse_type("int256"), text, NINE_DECIMALS, resolve) for text in (plain, in_ether)} == {number}


@pytest.mark.parametrize("kind", ["uint256", "address", "bool", "string", "bytes32", "(bool,address)[]"])
def test_every_type_has_an_example(kind):
    assert get_placeholder(parse_type(kind))
