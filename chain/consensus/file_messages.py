"""A protocol file's messages as values: when two are the same, and copies through which nodes share no memory."""

from collections.abc import Iterable, Iterator
from copy import copy, deepcopy
from dataclasses import fields, is_dataclass
from enum import Enum
from typing import Any, Final

from msgspec import Struct
from msgspec.structs import astuple, force_setattr

from chain.crypto.hashing import digest
from chain.encoding import encode
from chain.ledger.block import Block
from chain.ledger.transaction import SignedTransaction

_CONSTANTS: Final = (int, bytes, str, float, type(None), Enum, Block, SignedTransaction)


def identify(message: Any) -> tuple[bytes, bytes]:
    """Return a message's encoding, and a digest of its fields and classes. Both are the same in every process."""
    classes = list(_iter_classes(message))
    has_sets = any(issubclass(kind, set | frozenset) for kind in classes)
    encoded = encode(_sort_sets(message) if has_sets else message)
    return encoded, digest("content", encode((encoded, [kind.__qualname__ for kind in classes])))


def _sort_sets(value: Any) -> Any:
    parts = _list_parts(value)
    return value if parts is None else [_sort_sets(part) for part in parts]


def _iter_classes(value: Any) -> Iterator[type]:
    yield type(value)
    for part in _list_parts(value) or ():
        yield from _iter_classes(part)


def _list_parts(value: Any) -> Iterable[Any] | None:
    if isinstance(value, _CONSTANTS):
        return None
    if isinstance(value, Struct):
        return astuple(value)
    if is_dataclass(value):
        return [getattr(value, field.name) for field in fields(value)]
    if isinstance(value, dict):
        return value.items()
    if isinstance(value, set | frozenset):
        return sorted(value, key=identify)
    return value if isinstance(value, list | tuple) else None


def copy_message(value: Any) -> Any:
    """Return an equal value that shares nothing changeable with the given one."""
    if isinstance(value, _CONSTANTS):
        return value
    if type(value) in (list, tuple):
        return type(value)(map(copy_message, value))
    if isinstance(value, Struct):
        return _copy_struct(value)
    return bytes(value) if isinstance(value, memoryview) else deepcopy(value)


def _copy_struct(struct: Struct) -> Struct:
    if struct.__struct_config__.frozen and all(isinstance(field, _CONSTANTS) for field in astuple(struct)):
        return struct
    other = copy(struct)  # unlike deepcopy, this doesn't run __post_init__ again
    for name in struct.__struct_fields__:
        force_setattr(other, name, copy_message(getattr(struct, name)))
    return other
