"""Parse and format ABI values as text.

Numbers can have separators (``1_000``, ``1 000``), an exponent (``5e18``) or a unit: ``CR`` for coins, or Solidity's
units of ether and of time. An address is ``cr1q…``, ``0x…``, ``address(0)`` or a known name; bytes are ``0x…``. Lists
are in ``[ ]`` and tuples in ``( )`` or ``[ ]``, separated by commas; quote strings that contain a comma.
"""

import re
from collections.abc import Callable, Iterator
from decimal import Decimal, InvalidOperation, localcontext
from functools import partial
from typing import Any, Final

from app.base.formatting import format_count, read_amount
from app.base.text import clean
from app.run.address_holders import ZERO_NAME, Holders
from chain.contracts.abi_types import AbiType, Array, Elementary, Tuple, get_bounds
from chain.errors import InvalidAddress, InvalidInput
from chain.ledger.parameters import LedgerParameters
from chain.units import Address, format_amount
from chain.wallet.address import ADDRESS_BYTES, decode_address, encode_address
from chain.wording import join_choices

MAX_TEXT: Final = 20_000
"""Maximum input length, in characters."""
UNITS: Final = {"wei": 1, "gwei": 10**9, "ether": 10**18, "eth": 10**18}
"""What they mean in Solidity, whatever a run's coin is."""
TIME_UNITS: Final = {"second": 1, "minute": 60, "hour": 3_600, "day": 86_400, "week": 604_800}
_FACTORS: Final = UNITS | TIME_UNITS | {f"{unit}s": seconds for unit, seconds in TIME_UNITS.items()}
_UNIT: Final = re.compile(rf"(?:cr|{'|'.join(_FACTORS)})$", re.IGNORECASE | re.ASCII)
_DIGITS: Final = re.compile(r"^(?:0x[0-9a-f]+|[-+\d\s_'.,]*(?:e[-+]?\d+)?)\s*", re.IGNORECASE)
_NUMBERED_ADDRESS: Final = re.compile(r"address\( *(?:0x([0-9a-f]{1,40})|(\d{1,40})) *\)", re.IGNORECASE | re.ASCII)
_ROUND: Final = 10**12
"""Multiples of this are written in ether, or with an exponent."""
_MAX_ETHER: Final = 10**12 * UNITS["ether"]
_BOOLS: Final = dict.fromkeys(("true", "yes", "1", "on"), True) | dict.fromkeys(("false", "no", "0", "off"), False)
NUMBER_EXAMPLES: Final = "1000, 5e18, 25 CR, 1 ether or 7 days"
_QUOTED: Final = re.compile(r"""\s*["'“”„‘’].*["'“”‘’]\s*""")
_PAIRS: Final = {"(": ")", "[": "]"}

Resolve = Callable[[str], Address | None]
"""Looks up an address by name; returns None if the name is unknown."""


def parse_value(
    kind: AbiType, text: str, ledger: LedgerParameters, resolve: Resolve, examples: str = NUMBER_EXAMPLES
) -> Any:
    """Parse a value. Raises InvalidInput with the format that the type accepts, and ``examples`` for a large number."""
    if len(text) > MAX_TEXT:
        sentence = f"The value is too long. Use at most {MAX_TEXT} characters."
        raise InvalidInput("length of the value", len(text), f"at most {MAX_TEXT} characters", sentence=sentence)
    if isinstance(kind, Elementary):
        return _parse_elementary(kind, text, ledger, resolve, examples)
    parse_item = partial(parse_value, ledger=ledger, resolve=resolve, examples=examples)
    opening = "[" if isinstance(kind, Array) or text.lstrip()[:1] == "[" else "("  # Remix writes tuples as lists
    items = split_items(kind, text.strip(), opening)
    if isinstance(kind, Tuple):
        if len(items) != len(kind.items):
            raise _refuse(kind, text, f"{len(kind.items)} values in ( ), separated by commas")
        return tuple(parse_item(item_type, item) for item_type, item in zip(kind.items, items, strict=True))
    if kind.length >= 0 and len(items) != kind.length:
        raise _refuse(kind, text, f"{kind.length} values in [ ], separated by commas")
    return tuple(parse_item(kind.item, item) for item in items)


def parse_payment(text: str, ledger: LedgerParameters) -> int:
    """Parse the coins that go with a call. A number alone counts coins. Raises InvalidInput."""
    amount = text.strip()
    unit = _UNIT.search(amount)
    if unit is not None and unit[0].lower() in UNITS:
        return int(_parse_number(Elementary("uint", 256), amount, ledger))
    return read_amount(amount, ledger) if amount else 0


def _parse_elementary(kind: Elementary, text: str, ledger: LedgerParameters, resolve: Resolve, examples: str) -> Any:
    stripped = text.strip()
    if kind.members:
        return _parse_member(kind, stripped)
    match kind.kind:
        case "string":
            return text
        case "address":
            return _parse_address(kind, stripped, resolve)
        case "bytes" | "function":
            return _parse_bytes(kind, stripped)
        case "bool" if stripped.lower() in _BOOLS:
            return _BOOLS[stripped.lower()]
        case "bool":
            raise _refuse(kind, stripped, "true or false")
    return _parse_number(kind, stripped, ledger, examples)


def _parse_member(kind: Elementary, text: str) -> int:
    for number, member in enumerate(kind.members):
        if text in (member, f"{kind.name}.{member}", str(number)):
            return number
    raise _refuse(kind, text, f"one of {', '.join(kind.members)}", f"Enter {join_choices(kind.members)}.")


def split_items(kind: AbiType, text: str, opening: str) -> list[str]:
    """Split a list or tuple into its items, without quotation marks. Raises InvalidInput."""
    if text[:1] != opening or text[-1:] != _PAIRS[opening] or len(text) < 2:
        raise _refuse(kind, text, f"values in {opening} {_PAIRS[opening]}, separated by commas")
    items = list[str]()
    current = ""
    closing = list[str]()
    quoted = False
    for char in text[1:-1]:
        if char == '"':
            quoted = not quoted
        elif not quoted and char in _PAIRS:
            closing.append(_PAIRS[char])
        elif not quoted and closing and char == closing[-1]:
            closing.pop()
        elif not quoted and not closing and char == ",":
            items.append(current)
            current = ""
            continue
        current += char
    if quoted or closing:
        unclosed = "quotation mark" if quoted else closing[-1]
        raise _refuse(kind, text, f"a closing {unclosed}", f"Add a closing {unclosed}.")
    if current.strip() or items:
        items.append(current)
    stripped = (item.strip() for item in items)
    return [text[1:-1] if len(text) > 1 and text[0] == text[-1] == '"' else text for text in stripped]


def _parse_number(
    kind: Elementary, text: str, ledger: LedgerParameters, examples: str = NUMBER_EXAMPLES
) -> int | Decimal:
    low, high = get_bounds(kind)
    allowed = f"a whole number from {_shorten(low)} to {_shorten(high)}"
    allowed += f", such as {examples}" if high > 5 * 10**18 else ""
    digits = re.sub(r"(?<=\d)[ _'](?=\d)", "", text)
    unit = _UNIT.search(digits)
    if re.fullmatch(r"0[xX][0-9a-fA-F]{1,64}", digits):
        number = Decimal(int(digits, 16))
    else:
        try:
            number = Decimal(digits[: unit.start()] if unit else digits)
        except InvalidOperation:
            raise _refuse(kind, text, allowed) from None
        if not number.is_finite() or number.adjusted() > 80:
            raise _refuse(kind, text, allowed)
        with localcontext() as context:
            context.prec = 200
            number *= _FACTORS.get(unit[0].lower(), ledger.coin) if unit else 1
    if "fixed" in kind.kind:
        return number
    if number != int(number) or not low <= int(number) <= high:
        raise _refuse(kind, text, allowed)
    return int(number)


def is_quoted(text: str) -> bool:
    """Return whether a text is in quotation marks. Outside a list, they become part of a string."""
    return _QUOTED.fullmatch(text) is not None


def is_unit(word: str) -> bool:
    """Return whether a word scales a number by itself, as ``CR`` and ``days`` do, whatever a token is called."""
    return _UNIT.fullmatch(word) is not None


def read_unit(text: str) -> str:
    """Return what follows the digits of a number, in lower case: ``cr``, ``days`` or a token's symbol."""
    return _DIGITS.sub("", text.strip(), count=1).lower()


def _shorten(number: int) -> str:
    if abs(number) < 10**12:
        return str(number)
    return f"-2^{(-number).bit_length() - 1}" if number < 0 else f"2^{number.bit_length()} - 1"


def _parse_address(kind: Elementary, text: str, resolve: Resolve) -> bytes:
    known = resolve(text)
    if known is not None:
        return known
    if text.lower() in (ZERO_NAME, "0x0"):
        return bytes(ADDRESS_BYTES)
    if numbered := _NUMBERED_ADDRESS.fullmatch(text):
        return (int(numbered[1], 16) if numbered[1] else int(numbered[2])).to_bytes(ADDRESS_BYTES)
    if re.fullmatch(r"0[xX][0-9a-fA-F]{40}", text):
        return bytes.fromhex(text[2:])
    try:
        return decode_address(text)
    except InvalidAddress as error:
        allowed = f"cr1q…, 0x and {2 * ADDRESS_BYTES} hexadecimal digits, or a name you know"
        [mistake] = error.list_mistakes()
        detail = f" ({mistake.key}: {mistake.allowed})" if text.lower().startswith("cr1") else ""
        advice = f"Enter a known name, a cr1q… address, or 0x and {2 * ADDRESS_BYTES} hexadecimal digits{detail}."
        raise _refuse(kind, text, allowed + detail, advice) from None


def _parse_bytes(kind: Elementary, text: str) -> bytes:
    count = f"{{{kind.size}}}" if kind.size else "*"
    if not re.fullmatch(rf"0[xX](?:[0-9a-fA-F]{{2}}){count}", text):
        size = f"{2 * kind.size} hexadecimal digits" if kind.size else "an even number of hexadecimal digits"
        raise _refuse(kind, text, f"0x and {size}")
    return bytes.fromhex(text[2:])


def _refuse(kind: AbiType, text: str, allowed: str, advice: str = "") -> InvalidInput:
    name = name_type(kind)
    value = clean(text, 60)
    problem = f"'{value}' is not a valid {name}." if value else "The value is missing."
    sentence = f"{problem} {advice or f'Enter {allowed}.'}"
    return InvalidInput(f"value of type {name}", value, allowed, sentence=sentence)


def name_type(kind: AbiType) -> str:
    """Return a type as the source names it."""
    if isinstance(kind, Array):
        return f"{name_type(kind.item)}[{kind.length if kind.length >= 0 else ''}]"
    return kind.name or str(kind)


def iter_fields(name: str, kind: AbiType) -> Iterator[tuple[str, AbiType]]:
    """Yield the name and type of each field of a form for a value. A struct has one for each member."""
    if isinstance(kind, Tuple) and kind.members:
        for member, item in zip(kind.members, kind.items, strict=True):
            yield from iter_fields(f"{name}.{member}" if name else member, item)
    else:
        yield name, kind


def join_fields(kind: AbiType, values: Iterator[Any]) -> Any:
    """Return a value from those of its fields."""
    if isinstance(kind, Tuple) and kind.members:
        return tuple(join_fields(item, values) for item in kind.items)
    return next(values)


def get_placeholder(kind: AbiType, name: str = "", numbers: str = "1000, 5e18 or 25 CR") -> str:
    if isinstance(kind, Array):
        return f"[{get_placeholder(kind.item, numbers=numbers)}, …]"
    if isinstance(kind, Tuple):
        items = kind.members or (get_placeholder(item, numbers=numbers) for item in kind.items)
        return f"({', '.join(items)})"
    if kind.members:
        return clean(", ".join(kind.members), 100)
    examples = {"address": "name, 0x… or cr1q…", "bool": "true or false", "string": "text", "bytes": "0x…"}
    named = {"decimals": "2 allows 0.01 of a token", "supply": "1000e2 = 1000 with 2 decimals"}
    if name not in named and kind.kind in ("uint", "int") and kind.size <= 16:
        return "{} to {}".format(*get_bounds(kind))
    return examples.get(kind.kind, named.get(name, numbers))


def write_value(kind: AbiType, value: Any, holders: Holders) -> str:
    """Format a value with the names and the notation of a contract."""
    return format_value(kind, value, holders.describe, in_ether=holders.counts_ether)


def format_value(
    kind: AbiType, value: Any, describe: Callable[[Address], str] = encode_address, *, in_ether: bool = False
) -> str:
    """Format a value for display. ``describe`` names addresses. Call ``clean`` on the result before showing it."""
    format_part = partial(format_value, describe=describe, in_ether=in_ether)
    if isinstance(kind, Array):
        return f"[{', '.join(format_part(kind.item, part) for part in value)}]"
    if isinstance(kind, Tuple):
        texts = [format_part(item, part) for item, part in zip(kind.items, value, strict=True)]
        named = [f"{member}: {text}" for member, text in zip(kind.members, texts, strict=False)]
        return f"{kind.name}({', '.join(named or texts)})"
    if value in range(len(kind.members)):
        return str(kind.members[value])
    if kind.kind == "address":
        return describe(Address(value))
    if isinstance(value, bytes):
        return f"0x{value.hex()}"
    if isinstance(value, bool):
        return "true" if value else "false"
    if isinstance(value, int):
        return format_integer(value, in_ether=in_ether)
    return str(value)


def format_integer(value: int, *, in_ether: bool = False) -> str:
    """Format an integer exactly: ``1 600`` or, if it is large and round, ``1.6e18`` or ``1.6 ether``."""
    is_round = value != 0 and value % _ROUND == 0
    if is_round and in_ether and abs(value) < _MAX_ETHER:
        return f"{format_amount(value, coin_decimals=18)} ether"
    if is_round and abs(value) >= 10**15:
        digits = str(abs(value))
        is_in_tokens = len(digits.rstrip("0")) > 1 and UNITS["ether"] <= abs(value) < _MAX_ETHER
        exponent = 18 if is_in_tokens else len(digits) - 1  # most tokens have 18 decimals
        return f"{format_amount(value, coin_decimals=exponent)}e{exponent}"
    return format_count(value)


def shorten_integer(value: int, cells: int) -> str:
    """Fit a non-negative integer into a number of cells, with an exponent if necessary."""
    text = format_integer(value)
    digits = str(value)
    return text if len(text) <= cells else f"{digits[0]}.{digits[1 : cells - 6]}…e{len(digits) - 1}"
