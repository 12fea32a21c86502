"""The interface of a contract: its functions, events and errors, from the compiler's JSON.

Call data starts with the function's selector (the first four bytes of the hash of its signature), followed by the
encoded arguments. An event's first topic is the full hash of its signature. Revert data starts with the selector of an
error.

Source: Solidity documentation, "Contract ABI Specification"; ``Error(string)`` and ``Panic(uint256)`` from "Error
handling".
"""

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from types import MappingProxyType
from typing import Any, Final

from chain.contracts.abi_types import (
    AbiType,
    Array,
    Elementary,
    Tuple,
    decode_value,
    encode_value,
    is_dynamic,
    parse_type,
)
from chain.contracts.evm.message import Log
from chain.crypto.keccak import compute_keccak
from chain.errors import InvalidEncoding, InvalidInput

Enums = Mapping[str, tuple[str, ...]]
"""The members of enums, by their types as solc writes them: ``enum Loan.State``."""
NO_ENUMS: Final[Enums] = MappingProxyType({})
WriteValue = Callable[[AbiType, Any], str]
"""Formats an argument of a custom error."""
SELECTOR_BYTES: Final = 4
_OF_LIBRARIES: Final = re.compile(r"[A-Z]|mapping\b|.* storage\b")
"""Types that only occur in solc's libraries, such as ``Shelf.Box storage``, a contract or an enum."""
MAX_ENTRIES: Final = 4096
"""Entries per ABI. Each function takes ten bytes of code, and code is limited to 24 576 bytes (EIP-170)."""
MAX_PARAMETERS: Final = 256
"""Arguments per function, values per event, components per tuple."""
PANICS: Final = {
    0x00: "compiler panic",
    0x01: "assertion failed",
    0x11: "arithmetic overflow or underflow",
    0x12: "division by zero",
    0x21: "value out of range for an enum",
    0x22: "storage byte array wrongly encoded",
    0x31: "pop from an empty array",
    0x32: "index out of bounds",
    0x41: "out of memory",
    0x51: "call of an uninitialised function",
}


@lru_cache(maxsize=10_000)
def _hash_signature(signature: str) -> bytes:
    return compute_keccak(signature.encode())


@dataclass(frozen=True, slots=True)
class Parameter:
    """A named argument or result."""

    name: str
    """May be empty."""
    type: AbiType
    indexed: bool = False
    """For events: whether the value is in a topic and can be searched for."""
    parts: tuple[Parameter, ...] = ()
    """The named components of a tuple."""


def _get_row(parameters: tuple[Parameter, ...]) -> Tuple:
    return Tuple(tuple(parameter.type for parameter in parameters))


@dataclass(frozen=True, slots=True)
class _Entry:
    """Base of functions, events and errors."""

    name: str
    inputs: tuple[Parameter, ...]

    @property
    def signature(self) -> str:
        """Return the name with its types: ``transfer(address,uint256)``."""
        return f"{self.name}{_get_row(self.inputs)}"

    @property
    def selector(self) -> bytes:
        """Return the first four bytes of the signature's hash."""
        return _hash_signature(self.signature)[:SELECTOR_BYTES]

    def encode_call(self, values: Sequence[Any]) -> bytes:
        """Return the call data. Raises InvalidInput naming an argument that does not match its type."""
        return self.selector + encode_arguments(self.inputs, values)

    def decode_call(self, data: bytes) -> tuple[Any, ...]:
        """Decode the arguments in call data. Raises InvalidEncoding."""
        values: tuple[Any, ...] = decode_value(_get_row(self.inputs), data[SELECTOR_BYTES:])
        return values


@dataclass(frozen=True, slots=True)
class Function(_Entry):
    """A function of a contract."""

    outputs: tuple[Parameter, ...] = ()
    mutability: str = "nonpayable"
    """pure and view are read-only, payable accepts money, nonpayable rejects it."""

    @property
    def reads_only(self) -> bool:
        """Return whether the function is declared read-only."""
        return self.mutability in ("pure", "view")

    def decode_output(self, data: bytes) -> tuple[Any, ...]:
        """Decode the results of a call. Raises InvalidEncoding."""
        values: tuple[Any, ...] = decode_value(_get_row(self.outputs), data)
        return values


@dataclass(frozen=True, slots=True)
class Event(_Entry):
    """An event that a contract can emit."""

    anonymous: bool = False
    """Whether the first topic is not the signature's hash."""

    @property
    def topic(self) -> bytes:
        """Return the signature's hash, the first topic of its logs."""
        return _hash_signature(self.signature)

    def decode(self, log: Log) -> dict[str, Any]:
        """Return the values of a log by name, in order. Unnamed ones get their position as name: ``0``, ``1`` …

        Indexed values of dynamic types are stored only as a hash, returned as 32 bytes. Raises InvalidEncoding.
        """
        topics = list(log.topics) if self.anonymous else list(log.topics)[1:]
        indexed = [parameter for parameter in self.inputs if parameter.indexed]
        if len(topics) != len(indexed):
            raise InvalidEncoding("event topics", len(topics), f"{len(indexed)} for {self.signature}")
        plain = tuple(parameter for parameter in self.inputs if not parameter.indexed)
        data = iter(decode_value(_get_row(plain), log.data))
        values: dict[str, Any] = {}
        for index, parameter in enumerate(self.inputs):
            name = parameter.name if parameter.name and parameter.name not in values else str(index)
            values[name] = _decode_topic(parameter.type, topics.pop(0)) if parameter.indexed else next(data)
        return values


def _decode_topic(kind: AbiType, topic: bytes) -> Any:
    hashed = not isinstance(kind, Elementary) or is_dynamic(kind)
    return topic if hashed else decode_value(kind, topic)


@dataclass(frozen=True, slots=True)
class CustomError(_Entry):
    """A custom error that a revert can carry, encoded like a call."""

    encode = _Entry.encode_call
    decode = _Entry.decode_call


ERROR_STRING: Final = CustomError("Error", (Parameter("message", Elementary("string")),))
PANIC: Final = CustomError("Panic", (Parameter("code", Elementary("uint", 256)),))


@dataclass(frozen=True, slots=True)
class Abi:
    """The complete interface of a contract."""

    functions: tuple[Function, ...] = ()
    events: tuple[Event, ...] = ()
    errors: tuple[CustomError, ...] = ()
    constructor: Function = Function("", ())
    """Its inputs are the constructor's arguments. It has no selector."""
    receives: bool = False
    """Whether it accepts plain transfers, through a receive function or a payable fallback."""

    def get_function(self, name: str) -> Function:
        """Return a function by name, or by signature if it is overloaded. Raises InvalidInput."""
        found = [function for function in self.functions if name == function.name]
        found = found or [function for function in self.functions if name == function.signature]
        if len(found) != 1:
            known = [function.signature for function in self.functions]
            allowed = f"one of {', '.join(known) or 'no functions'}"
            sentence = "" if known else "The contract has no functions."
            raise InvalidInput("function", name, allowed, choices=known, sentence=sentence)
        return found[0]

    def find_function(self, data: bytes) -> Function | None:
        """Return the function that the call data selects, or None."""
        selector = data[:SELECTOR_BYTES]
        return next((function for function in self.functions if function.selector == selector), None)

    def decode_log(self, log: Log) -> tuple[Event, dict[str, Any]] | None:
        """Return the event of a log with its values, or None if no event of this contract matches."""
        for event in self.events:
            if not event.anonymous and log.topics[:1] == (event.topic,):
                try:
                    return event, event.decode(log)
                except InvalidEncoding:
                    continue
        return None

    def explain_revert(self, data: bytes, write: WriteValue | None = None, *, is_whole: bool = False) -> str:
        """Explain a revert: its message, panic, custom error with values, or raw bytes, which may be shortened."""
        if not data:
            return "reverted without a reason"
        reason = self._decode_revert(data, write or _write_plainly)
        raw = f"0x{data.hex()}" if is_whole else _format_raw(data)
        return f"reverted with {raw}" if reason is None else reason

    def describe_revert_data(self, data: bytes) -> str:
        """Return only the reason, for a sentence that already says that the call reverted."""
        reason = self._decode_revert(data, _write_plainly)
        return _format_raw(data) if reason is None else reason

    def _decode_revert(self, data: bytes, write: WriteValue) -> str | None:
        for error in (ERROR_STRING, PANIC, *self.errors):
            if data[:SELECTOR_BYTES] == error.selector:
                try:
                    return _describe(error, error.decode(data), write)
                except InvalidEncoding:
                    continue
        return None


def _format_raw(data: bytes) -> str:
    return f"0x{data[:64].hex()}" + ("…" if len(data) > 64 else "")


def _write_plainly(kind: AbiType, value: Any) -> str:
    if isinstance(kind, Elementary) and value in range(len(kind.members)):
        return str(kind.members[value])
    return f"0x{value.hex()}" if isinstance(value, bytes) else str(value)


def _describe(error: CustomError, values: tuple[Any, ...], write: WriteValue) -> str:
    if error is ERROR_STRING:
        return str(values[0])
    if error is PANIC:
        return PANICS.get(values[0], f"panic {values[0]:#x}")
    arguments = []
    for parameter, value in zip(error.inputs, values, strict=True):
        text = write(parameter.type, value)
        arguments.append(f"{parameter.name}={text}" if parameter.name else text)
    return f"{error.name}({', '.join(arguments)})"


def encode_arguments(parameters: tuple[Parameter, ...], values: Sequence[Any]) -> bytes:
    """Encode arguments. Raises InvalidInput for a wrong number, or naming the argument that does not match its type."""
    if len(values) != len(parameters):
        raise InvalidInput("number of arguments", len(values), str(len(parameters)))
    for index, (parameter, value) in enumerate(zip(parameters, values, strict=True)):
        try:
            encode_value(parameter.type, value)
        except InvalidInput as error:
            name = parameter.name or f"number {index + 1}"
            named = InvalidInput(f"argument {name}, {error.thing}", error.value, error.allowed)
            raise named.shown_as(error.list_mistakes()[0]._replace(key=named.thing)) from None
    return encode_value(_get_row(parameters), list(values))


def read_abi(entries: object, enums: Enums = NO_ENUMS) -> Abi:
    """Parse a compiler's JSON list, without functions that only linked code can call.

    Raises InvalidInput naming an entry that is not valid.
    """
    if not isinstance(entries, Sequence) or isinstance(entries, str):
        raise InvalidInput("ABI", entries, "a list of functions, events and errors")
    if len(entries) > MAX_ENTRIES:
        sentence = f"An ABI can have at most {MAX_ENTRIES} entries."
        raise InvalidInput(
            "entries of the ABI", len(entries), f"at most {MAX_ENTRIES}: code has no room for more", sentence=sentence
        )
    functions = []
    events = []
    errors = []
    constructor = Function("", ())
    receives = False
    for entry in entries:
        if not isinstance(entry, Mapping):
            raise InvalidInput("ABI entry", entry, "an object with type, name and inputs")
        if _needs_linking(entry):
            continue
        kind = entry.get("type", "function")
        name = str(entry.get("name", ""))
        inputs = _read_parameters(entry.get("inputs"), enums)
        if kind == "function":
            outputs = _read_parameters(entry.get("outputs"), enums)
            functions.append(Function(name, inputs, outputs, _read_mutability(entry)))
        elif kind == "event":
            events.append(Event(name, inputs, bool(entry.get("anonymous"))))
        elif kind == "error":
            errors.append(CustomError(name, inputs))
        elif kind == "constructor":
            constructor = Function("", inputs, (), _read_mutability(entry))
        elif kind in ("receive", "fallback"):
            receives = receives or kind == "receive" or _read_mutability(entry) == "payable"
        else:
            raise InvalidInput("ABI entry", kind, "function, event, error, constructor, receive or fallback")
    return Abi(
        functions=tuple(functions),
        events=tuple(events),
        errors=tuple(errors),
        constructor=constructor,
        receives=receives,
    )


def _needs_linking(entry: Mapping[str, Any]) -> bool:
    """Return whether only linked code can call a function: solc's libraries use types that the ABI does not have."""
    inputs = entry.get("inputs")
    types = (
        [parameter.get("type") for parameter in inputs if isinstance(parameter, Mapping)]
        if isinstance(inputs, list)
        else []
    )
    return any(isinstance(type_name, str) and _OF_LIBRARIES.match(type_name) is not None for type_name in types)


def _read_mutability(entry: Mapping[str, Any]) -> str:
    if entry.get("constant"):
        old = "view"
    elif entry.get("payable"):
        old = "payable"
    else:
        old = "nonpayable"
    return str(entry.get("stateMutability", old))


def _read_parameters(entries: object, enums: Enums, depth: int = 0) -> tuple[Parameter, ...]:
    if entries is None:
        return ()
    if not isinstance(entries, Sequence) or isinstance(entries, str) or len(entries) > MAX_PARAMETERS:
        raise InvalidInput("parameters in the ABI", entries, f"a list of at most {MAX_PARAMETERS}")
    return tuple(read_parameter(entry, enums, depth) for entry in entries)


def read_parameter(entry: object, enums: Enums, depth: int = 0) -> Parameter:
    """Parse an argument or a result in an ABI. Raises InvalidInput."""
    if not isinstance(entry, Mapping) or not isinstance(entry.get("type"), str) or depth > 16:
        raise InvalidInput("ABI parameter", entry, "an object with name and type")
    text: str = entry["type"]
    parts: tuple[Parameter, ...] = ()
    if text.startswith("tuple"):
        parts = _read_parameters(entry.get("components"), enums, depth + 1)
        text = str(_get_row(parts)) + text.removeprefix("tuple")
    declared = str(entry.get("internalType", "")).partition("[")[0]
    kind = _add_names(parse_type(text), declared, parts, enums)
    return Parameter(str(entry.get("name", "")), kind, bool(entry.get("indexed")), parts)


def _add_names(kind: AbiType, declared: str, parts: tuple[Parameter, ...], enums: Enums) -> AbiType:
    """Return a type with the names of the struct or enum that it was declared as."""
    if isinstance(kind, Array):
        return replace(kind, item=_add_names(kind.item, declared, parts, enums))
    keyword, _, path = declared.partition(" ")
    name = path.rpartition(".")[2]
    if isinstance(kind, Tuple) and parts:
        members = tuple(part.name for part in parts)
        return Tuple(_get_row(parts).items, name, members if all(members) else ())
    if isinstance(kind, Elementary) and kind.kind == "uint" and keyword == "enum":
        return replace(kind, name=name, members=enums.get(declared, ()))
    return kind
