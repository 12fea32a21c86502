"""Solidity's ``console.log``: a library that sources can import, and the lines that its calls print.

It calls an address without code, so it costs gas but changes nothing. Its functions are those of Hardhat's and
forge-std's ``console.sol``.
"""

import re
from collections.abc import Callable
from decimal import Decimal
from functools import cache
from itertools import product
from typing import Any, Final, NamedTuple

from chain.contracts.abi import SELECTOR_BYTES
from chain.contracts.abi_types import decode_value, parse_type
from chain.contracts.evm.calls import CONSOLE
from chain.contracts.tracer import Trace, TracedCall
from chain.crypto.keccak import compute_keccak
from chain.errors import InvalidEncoding
from chain.units import Address
from chain.wallet.address import encode_ethereum_address

_PLACEHOLDER: Final = re.compile(r"%(?:[%sdiox]|(\d{0,2})e)")


class _Overload(NamedTuple):
    name: str
    types: tuple[str, ...]


_MIXABLE: Final = ("string", "uint256", "bool", "address")
_SINGLE: Final = (*_MIXABLE, "int256", "bytes", *(f"bytes{size}" for size in range(1, 33)))
_HARDHAT: Final = (
    *(_Overload("log", types) for count in range(5) for types in product(_MIXABLE, repeat=count)),
    *(_Overload(f"log{kind.removesuffix('256').capitalize()}", (kind,)) for kind in _SINGLE),
)
_FORGE: Final = (*_HARDHAT, _Overload("log", ("int256",)), _Overload("log", ("string", "int256")))
"""These make ``log(5)`` ambiguous, so Hardhat's library must not have them."""
_SENDING: Final = f"""
function _call(bytes memory data) private view {{
    assembly {{ pop(staticcall(gas(), {CONSOLE:#x}, add(data, 32), mload(data), 0, 0)) }}
}}
function _print(bytes memory data) private pure {{
    function(bytes memory) internal view viewing = _call;
    function(bytes memory) internal pure disguised;
    assembly {{ disguised := viewing }}
    disguised(data);
}}
"""
"""The disguise lets pure functions print."""


def _write_function(overload: _Overload) -> str:
    names = [f"p{index}" for index in range(len(overload.types))]
    located = (f"{kind} memory" if kind in ("string", "bytes") else kind for kind in overload.types)
    parameters = ", ".join(f"{kind} {name}" for kind, name in zip(located, names, strict=True))
    arguments = ", ".join([f'"log({",".join(overload.types)})"', *names])
    return f"function {overload.name}({parameters}) internal pure {{ _print(abi.encodeWithSignature({arguments})); }}\n"


@cache
def get_console_sources() -> dict[str, str]:
    """Return the libraries by the paths under which they are imported."""

    def write(overloads: tuple[_Overload, ...]) -> str:
        return f"library console {{{_SENDING}{''.join(map(_write_function, overloads))}}}"

    return {
        "hardhat/console.sol": write(_HARDHAT),
        "forge-std/console.sol": write(_FORGE),
        "forge-std/console2.sol": 'import {console as console2} from "./console.sol";',
    }


@cache
def _list_signatures() -> dict[bytes, tuple[str, ...]]:
    """Return the parameter types by selector. Early libraries hashed ``uint`` for ``uint256``."""
    signatures = {}
    for overload in _FORGE:
        types = ",".join(overload.types)
        for signature in (f"log({types})", f"log({types.replace('256', '')})", f"{overload.name}({types})"):
            signatures[compute_keccak(signature.encode())[:SELECTOR_BYTES]] = overload.types
    return signatures


def is_log(call: TracedCall) -> bool:
    """Return whether a call prints a line."""
    return int.from_bytes(call.address) == CONSOLE


def list_logs(trace: Trace) -> list[TracedCall]:
    """Return the calls that print, also those before a failure."""
    return list(filter(is_log, trace.calls))


def read_log(data: bytes, describe: Callable[[Address], str] = encode_ethereum_address) -> str:
    """Return the line of a call. A first text may have placeholders: ``%s``, ``%d``, ``%x``, ``%18e`` and the like."""
    kinds = _list_signatures().get(data[:SELECTOR_BYTES])
    try:
        values = decode_value(parse_type(f"({','.join(kinds)})"), data[SELECTOR_BYTES:]) if kinds else ()
    except InvalidEncoding:
        kinds = None
    if kinds is None:
        return f"0x{data.hex()}"
    left = [describe(value) if kind == "address" else value for kind, value in zip(kinds, values, strict=True)]

    def fill(placeholder: re.Match[str]) -> str:
        if placeholder[0] == "%%":
            return "%"
        return _write_as(placeholder, left.pop(0)) if left else placeholder[0]

    first = [_PLACEHOLDER.sub(fill, left.pop(0))] if len(kinds) > 1 and kinds[0] == "string" else []
    return " ".join([*first, *map(_write, left)])


def _write_as(placeholder: re.Match[str], value: Any) -> str:
    if type(value) is int and placeholder[0] == "%x":
        return hex(value)
    if type(value) is int and int(placeholder[1] or 0):
        return f"{Decimal(f'{value}e-{placeholder[1]}'):f}".rstrip("0").rstrip(".")
    return _write(value)


def _write(value: Any) -> str:
    if isinstance(value, bytes):
        return f"0x{value.hex()}"
    return str(value).lower() if isinstance(value, bool) else str(value)
