"""JSON-RPC encoding of results, and decoding of parameters by their names in the method's signature.

Sources: the Ethereum JSON-RPC specification (execution-apis); EIP-1474 for error codes.
"""

import re
from collections.abc import Callable, Iterable
from functools import cache, partial
from inspect import Parameter, signature
from typing import Any, Final

from msgspec import DecodeError, convert
from msgspec.json import decode

from chain.contracts.ethereum_transaction import AccessList
from chain.contracts.evm.message import Authorization
from chain.errors import InvalidInput, describe_error
from chain.units import Address

PARSE_ERROR = -32700
INVALID_REQUEST = -32600
UNKNOWN_METHOD = -32601
INVALID_PARAMETERS = -32602
BUG = -32603
REFUSED = -32000
NOT_FOUND = -32001
TOO_MUCH = -32005
REVERTED = 3
Table = dict[str, Any]
Methods = dict[str, Callable[..., Any]]
"""Functions by JSON-RPC method name. The first argument is the caller."""


class RpcError(Exception):
    """A JSON-RPC error response."""

    def __init__(self, message: str, code: int = REFUSED, data: str | None = None) -> None:
        super().__init__(message)
        self.code = code
        self.data = data


def write(value: Any) -> Any:
    """Encode a result for JSON-RPC: bytes and numbers in hexadecimal, numbers without leading zeros."""
    if isinstance(value, bytes):
        return "0x" + value.hex()
    if isinstance(value, dict):
        return {key: write(member) for key, member in value.items()}
    if isinstance(value, list | tuple):
        return [write(element) for element in value]
    return hex(value) if isinstance(value, int) and not isinstance(value, bool) else value


def read_number(value: Any, maximum: int = 2**256 - 1) -> int:
    """Read a number such as ``"0x1a"`` or a plain JSON number. Raises InvalidInput."""
    is_text = isinstance(value, str) and re.fullmatch("0x[0-9a-fA-F]{1,64}", value)
    number = int(value, 16) if is_text else value
    if type(number) is int and 0 <= number <= maximum:
        return number
    raise InvalidInput("number", value, f"up to {maximum:#x}, in hexadecimal digits after 0x")


def read_bytes(value: Any, size: int | None = None) -> bytes:
    """Read hexadecimal bytes, of any length unless ``size`` is given. Raises InvalidInput."""
    is_text = isinstance(value, str) and len(value) % 2 == 0 and re.fullmatch("0x[0-9a-fA-F]*", value)
    if is_text and size in (None, len(value) // 2 - 1):
        return bytes.fromhex(value[2:])
    raise InvalidInput("bytes", value, f"{size or 'any number of'} bytes in hexadecimal digits after 0x")


def is_hash(where: Any) -> bool:
    """Return whether a block parameter is a hash."""
    return "blockHash" in where if isinstance(where, dict) else len(str(where)) == 66


def read_fields(value: Any, thing: str, names: Iterable[str]) -> Table:
    """Read the fields of a JSON object that are not null. Raises InvalidInput for a name that is not in ``names``."""
    given = {name: member for name, member in convert(value, Table).items() if member is not None}
    if unknown := given.keys() - set(names):
        raise InvalidInput(thing, min(unknown), choices=names)
    return {name: _READERS[name](member) for name, member in given.items()}


def read_request(value: Any) -> Table:
    """Read a transaction object; ``data`` is always set. Raises InvalidInput."""
    given = read_fields(value, "transaction field", _REQUEST)
    if given.keys() >= {"data", "input"} and given["data"] != given["input"]:
        sentence = "'input' and 'data' differ. Give only one of them."
        raise InvalidInput("input", value["input"], "the same as data, or only one of them", sentence=sentence)
    return {"data": b""} | {name.replace("input", "data"): member for name, member in given.items()}


def _read_access_list(value: Any) -> AccessList:
    return tuple(
        (_read_address(access.get("address")), tuple(int.from_bytes(read_bytes(key, 32)) for key in keys))
        for access in convert(value, list[Table])
        for keys in [convert(access.get("storageKeys") or [], list)]
    )


def _read_authorizations(value: Any) -> tuple[Authorization, ...]:
    return tuple(
        Authorization(*(_READERS[name](fields.get(name)) for name in AUTHORIZATION))
        for fields in convert(value, list[Table])
    )


def _read_overrides(value: Any) -> dict[Address, Table]:
    rows = convert(value, Table).items()
    changes = {_read_address(name): read_fields(fields, "state override", _ACCOUNT) for name, fields in rows}
    if any({"state", "stateDiff"} <= override.keys() for override in changes.values()):
        sentence = "An account's override can have either state or stateDiff, but not both."
        raise InvalidInput("state override", "state, stateDiff", "only one of them for an account", sentence=sentence)
    return changes


def _read_storage(value: Any) -> dict[int, int]:
    return {read_number(key): read_number(word) for key, word in convert(value, Table).items()}


def _read_address(value: Any) -> Address:
    return Address(read_bytes(value, 20))


AUTHORIZATION: Final = ("chainId", "address", "nonce", "yParity", "r", "s")
"""Fields of an EIP-7702 authorization in the order of ``Authorization``."""
_REQUEST: Final = (
    *("from", "to", "data", "input", "value", "gas", "nonce", "chainId", "gasPrice", "maxFeePerGas"),
    *("maxPriorityFeePerGas", "type", "accessList", "authorizationList"),
)
_ACCOUNT: Final = ("balance", "nonce", "code", "state", "stateDiff")
_BLOCK: Final = ("number", "time", "gasLimit", "baseFeePerGas", "feeRecipient", "prevRandao")
_CALLS: Final = ("calls", "stateOverrides", "blockOverrides")
_SIMULATION: Final = ("blockStateCalls", "traceTransfers", "validation", "returnFullTransactions")
_MINING: Final = ("timestamp", "blocks")
_KINDS: Final[dict[str, Callable[[Any], Any]]] = {
    "address from to token spender feeRecipient": _read_address,
    "key word prevRandao": partial(read_bytes, size=32),
    "raw message code data input": read_bytes,
    "index slot wei gas value number time gasLimit balance chainId yParity r s": read_number,
    "gasPrice maxFeePerGas maxPriorityFeePerGas baseFeePerGas": read_number,
    "nonce": partial(read_number, maximum=2**64 - 2),
    "type": partial(read_number, maximum=4),
    "count blocks": read_number,
    "seconds milliseconds time_s depth timestamp": partial(read_number, maximum=10**11),
    "is_on traceTransfers validation returnFullTransactions": partial(convert, type=bool),
    "kind words name": partial(convert, type=str),
    "options query tracing calling": partial(convert, type=Table),
    "mining": lambda value: read_fields(value if isinstance(value, dict) else {"timestamp": value}, "option", _MINING),
    "choice": partial(convert, type=Table | bool),
    "where": partial(convert, type=str | int | Table),
    "instead": partial(convert, type=list[tuple[Any, int]]),
    "percentiles": partial(convert, type=list[float]),
    "document": lambda value: convert(
        decode(value) if isinstance(value, str) else value, Table
    ),  # ethers sends a string
    "request": read_request,
    "accessList": _read_access_list,
    "authorizationList": _read_authorizations,
    "state stateDiff storage": _read_storage,
    "overrides stateOverrides": _read_overrides,
    "block blockOverrides": partial(read_fields, thing="block override", names=_BLOCK),
    "calls": lambda value: list(map(read_request, convert(value, list))),
    "blockStateCalls": lambda value: [read_fields(row, "field of a block", _CALLS) for row in convert(value, list)],
    "simulation": partial(read_fields, thing="option", names=_SIMULATION),
    "kinds": partial(convert, type=list[str]),
}
_READERS: Final = {name: reader for names, reader in _KINDS.items() for name in names.split()}
"""Decoders of parameters and of the fields of objects, by name. They raise InvalidInput or DecodeError."""


@cache
def _list_parameters(function: Callable[..., Any]) -> list[Parameter]:
    names = list(signature(function).parameters.values())[1:]
    is_open = bool(names) and names[-1].kind is Parameter.VAR_POSITIONAL
    return names[:-1] + [names[-1].replace(kind=Parameter.POSITIONAL_ONLY, default="")] * 9 if is_open else names


def read_parameters(function: Callable[..., Any], values: list[Any]) -> list[Any]:
    """Decode the arguments of a method, except the caller. Raises RpcError."""
    names = _list_parameters(function)
    arguments = []
    required = sum(name.default is name.empty for name in names)
    if not required <= len(values) <= len(names):
        raise RpcError(f"expected {required} to {len(names)} params, got {len(values)}", INVALID_PARAMETERS)
    for index, (parameter, value) in enumerate(zip(names, values, strict=False)):
        try:
            arguments.append(
                parameter.default if value is None and index >= required else _READERS[parameter.name](value)
            )
        except (InvalidInput, DecodeError) as error:
            raise RpcError(f"params[{index}]: {describe_error(error)}", INVALID_PARAMETERS) from None
    return arguments
