"""Remembers an agent's attributes, and tells what a handler has changed, down to an entry of a dictionary or set."""

from collections import deque
from collections.abc import Iterator
from enum import Enum
from itertools import islice
from types import FunctionType, MethodType, ModuleType
from typing import Any, Final

from chain.consensus.base import Agent, Rules
from chain.consensus.block_tree import BlockRecord
from chain.consensus.validators import Keyring, ProtocolContext
from chain.ledger.block import Block
from chain.trace.model import Change
from chain.trace.notation import Instance, Notation, read_fields

MAX_ENTRIES: Final = 3_000
"""Of a larger attribute, only the length is followed."""
MAX_DEPTH: Final = 8
MAX_CHANGES: Final = 24
FEW: Final = 4
"""A set or list of up to this many is written in full."""
_PLAIN: Final = frozenset((int, bool, float, str, bytes, type(None), frozenset))
_OPAQUE: Final = (Agent, Rules, Keyring, ProtocolContext, type, FunctionType, MethodType, ModuleType)
_BOOKKEEPING: Final = ("_guard_watch", "uptime", "heard_us", "agreed")
"""Attributes for the engine. Only the first is in a protocol file's agent without its author's knowledge."""
_MISSING: Final = object()


class _TooLarge(Exception):
    """An attribute has more than ``MAX_ENTRIES``."""


class _Copier:
    """Copies one attribute into values that can be compared."""

    def __init__(self) -> None:
        self._left = MAX_ENTRIES

    def copy(self, value: Any, depth: int = MAX_DEPTH) -> Any:
        if type(value) in _PLAIN or isinstance(value, Enum | int | bytes | str):
            return value
        if isinstance(value, Block | BlockRecord):
            return value.hash
        if isinstance(value, set):
            return frozenset(value)
        if not depth or isinstance(value, _OPAQUE) or hasattr(type(value), "iter_known_back"):
            return Instance(type(value).__name__, {})
        if isinstance(value, dict):
            self._count(value)
            return {key: self.copy(part, depth - 1) for key, part in value.items()}
        if type(value) is tuple or isinstance(value, list | deque):
            self._count(value)
            parts = [self.copy(part, depth - 1) for part in value]
            return tuple(parts) if isinstance(value, tuple) else parts
        if hasattr(type(value), "tolist"):  # NumPy's arrays and numbers
            return self.copy(value.tolist(), depth - 1)
        attributes = read_fields(value) or _read_attributes(value)
        return Instance(type(value).__name__, self.copy(attributes, depth))

    def _count(self, container: Any) -> None:
        self._left -= len(container)
        if self._left < 0:
            raise _TooLarge


def _read_attributes(value: object) -> dict[str, Any]:
    state: Any = object.__getstate__(value) or {}
    attributes, slots = state if isinstance(state, tuple) else (state, {})
    return {**(attributes or {}), **slots}


def remember(agent: Agent, *, is_from_file: bool) -> dict[str, Any]:
    """Return a copy of an agent's attributes."""
    hidden = _BOOKKEEPING[:1] if is_from_file else (*_BOOKKEEPING, "parameters", "state")
    return {name: _copy(value) for name, value in _read_attributes(agent).items() if name not in hidden}


def _copy(value: Any) -> Any:
    if type(value) in _PLAIN:
        return value
    try:
        return _Copier().copy(value)
    except _TooLarge:
        return Instance(type(value).__name__, {"length": len(value)} if hasattr(value, "__len__") else {})


def list_changes(before: dict[str, Any], after: dict[str, Any], notation: Notation) -> tuple[Change, ...]:
    """Return the differences between two results of ``remember``."""
    changes = (
        change
        for name in before | after
        for change in _compare(name, before.get(name, _MISSING), after.get(name, _MISSING), notation)
    )
    return tuple(islice(changes, MAX_CHANGES))


def _compare(name: str, old: Any, new: Any, notation: Notation) -> Iterator[Change]:
    if old is new or old == new:
        return
    if isinstance(old, Instance) and isinstance(new, Instance) and old.kind == new.kind:
        for key in old.attributes | new.attributes:
            parts = (instance.attributes.get(key, _MISSING) for instance in (old, new))
            yield from _compare(f"{name}.{key}", next(parts), next(parts), notation)
    elif isinstance(old, dict) and isinstance(new, dict):
        for key in old | new:
            if (was := old.get(key, _MISSING)) != (now := new.get(key, _MISSING)):
                yield from _compare(f"{name}[{notation.write(key)}]", was, now, notation)
    elif type(old) is type(new) and type(old) in (frozenset, list, tuple) and _has_shared_bulk(old, new):
        gone, added = _subtract(old, new)
        texts = (_write_rest(part, notation) for part in (gone, added))
        yield Change(name, next(texts), next(texts), notation.list_mentions(added))
    else:
        texts = ("" if value is _MISSING else notation.write(value, name) for value in (old, new))
        yield Change(name, next(texts), next(texts), notation.list_mentions(new))


def _has_shared_bulk(old: Any, new: Any) -> bool:
    """Return whether two containers are too long to write in full, and have items in common that can be left out."""
    is_long = max(len(old), len(new)) > FEW or any(isinstance(item, tuple | Instance) for item in new)
    return is_long and len(_subtract(old, new)[0]) < len(old)


def _subtract(old: Any, new: Any) -> tuple[Any, Any]:
    """Return what is left of two sets without their common items, or of two lists without their common beginning."""
    if isinstance(old, frozenset):
        return old - new, new - old
    differing = (index for index, (one, other) in enumerate(zip(old, new, strict=False)) if one != other)
    shared = next(differing, min(len(old), len(new)))
    return old[shared:], new[shared:]


def _write_rest(rest: Any, notation: Notation) -> str:
    text = notation.write(rest)
    return f"{text[0]}…{', ' if rest else ''}{text[1:]}"
