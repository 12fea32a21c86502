"""The changeable things that all nodes of a protocol file can reach, each as a table that can be read and restored."""

import itertools
import random
from collections import Counter, deque
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass, field
from functools import cached_property, partial
from types import CellType, FunctionType, MemberDescriptorType, ModuleType, SimpleNamespace
from typing import Any, Final

import numpy as np
from msgspec import Struct

from chain.consensus.base import Setup

Entries = dict[Any, Any]
_PLAIN: Final = (int, bytes, str, float, type(None))


@dataclass(slots=True)
class Table:
    """A container, or the attributes of something."""

    path: str
    """How the file would write it, such as ``Node.votes``. Empty for the module."""
    read: Callable[[], Entries]
    write: Callable[[Entries], None] = lambda _: None
    has_names: bool = False
    """Whether its keys are the names of attributes."""
    first: Entries = field(init=False)
    """What it held before any handler ran."""

    def __post_init__(self) -> None:
        self.first = self.read()

    def name(self, key: object) -> str:
        """Return what to call the thing that changes with an entry."""
        return f"{self.path}.{key}".removeprefix(".") if self.has_names else self.path

    def list_changed(self, before: Entries) -> list[Any]:
        """Return the keys whose entries differ from earlier ones."""
        now = self.read()
        changed = [key for key, value in now.items() if key not in before or not is_same(value, before[key])]
        return changed + [key for key in before if key not in now]


def is_same(one: object, other: object) -> bool:
    """Return whether two values are equal."""
    try:
        return one is other or bool(one == other)
    except ValueError:  # arrays
        return repr(one) == repr(other)


def find_shared(module: ModuleType, setup: Setup[Any]) -> list[Table]:
    """Return what can be reached from the module, from the rules, or from more than one agent."""
    seen: set[int] = set()
    tables = [table for _, table in iter_tables(module, [("", module), ("rules", setup.rules)], seen)]
    by_agent = [dict(iter_tables(module, [("self", agent)], set(seen))) for agent in setup.agents.values()]
    owners = Counter(address for own in by_agent for address in own)
    shared = {address: table for own in by_agent for address, table in own.items() if owners[address] > 1}
    return [*tables, *shared.values()]


def iter_tables(module: ModuleType, roots: Iterable[tuple[str, Any]], seen: set[int]) -> Iterator[tuple[int, Table]]:
    """Yield the id and the table of all that some named values lead to, each under its shortest path."""
    waiting = deque(roots)
    while waiting:
        path, value = waiting.popleft()
        if type(value) in _PLAIN or id(value) in seen:
            continue
        seen.add(id(value))
        if table := _build_table(module, path, value):
            yield id(value), table
            parts = ((key, part) for key, part in table.first.items() if type(part) not in _PLAIN)
            waiting += ((table.name(key) if table.has_names else f"{path}[{key!r}]", part) for key, part in parts)
        waiting += _list_fixed_parts(module, path, value)


def _build_table(module: ModuleType, path: str, value: Any) -> Table | None:
    """Return None for what can't change, and for the engine's objects."""
    match value:
        case dict():
            return Table(path, partial(dict, value), lambda entries: _refill(value, value.update, entries))
        case set():
            return Table(path, partial(dict.fromkeys, value), lambda entries: _refill(value, value.update, entries))
        case list() | deque() | bytearray():
            return Table(path, lambda: dict(enumerate(value)), lambda old: _refill(value, value.extend, old.values()))
        case CellType():
            return Table(path, lambda: {0: value.cell_contents}, lambda old: setattr(value, "cell_contents", old[0]))
        case random.Random() if not isinstance(value, random.SystemRandom):
            return Table(path, lambda: {0: repr(value.getstate())})
        case np.ndarray():
            return Table(path, lambda: {0: value.tobytes()})
        case itertools.count():
            return Table(path, lambda: {0: repr(value)})
    if value is module or isinstance(value, SimpleNamespace) or _is_own(module, value):
        return Table(path, partial(_read_attributes, value), partial(_write_attributes, value), has_names=True)
    return None


def _is_own(module: ModuleType, value: Any) -> bool:
    """Return whether the file defines a class or function, or the class of an object."""
    definition = value if isinstance(value, type | FunctionType) else type(value)
    return getattr(definition, "__module__", None) == module.__name__


def _list_fixed_parts(module: ModuleType, path: str, value: Any) -> list[tuple[str, Any]]:
    if isinstance(value, tuple):
        return [(f"{path}[{index}]", part) for index, part in enumerate(value)]
    if isinstance(value, staticmethod | classmethod):
        return [(path, value.__func__)]
    if not _is_own(module, value):
        return []
    if not isinstance(value, FunctionType):
        classes = value.__bases__ if isinstance(value, type) else (type(value),)
        return [(kind.__name__, kind) for kind in classes]
    code = value.__code__
    names = reversed(code.co_varnames[: code.co_argcount])
    defaults = dict(zip(names, reversed(value.__defaults__ or ()), strict=False)) | (value.__kwdefaults__ or {})
    cells = zip(code.co_freevars, value.__closure__ or (), strict=True)
    return [
        *((f"the default value of {name}", default) for name, default in defaults.items()),
        *((name, cell) for name, cell in cells if _is_filled(cell)),
    ]


def _is_filled(cell: CellType) -> bool:
    return cell != CellType()


def _refill(container: Any, fill: Callable[[Any], None], content: Any) -> None:
    container.clear()
    fill(content)


def _read_attributes(owner: Any) -> Entries:
    members = {} if isinstance(owner, type) else {name: getattr(type(owner), name, None) for name in dir(type(owner))}
    slots = [name for name, member in members.items() if isinstance(member, MemberDescriptorType)]
    attributes = {name: getattr(owner, name, None) for name in slots} | dict(getattr(owner, "__dict__", {}))
    return {
        name: value
        for name, value in attributes.items()
        if not name.endswith("__") and not isinstance(members.get(name), cached_property)
    }


def _write_attributes(owner: Any, entries: Entries) -> None:
    kind: Any = type if isinstance(owner, type) else object  # a frozen dataclass would refuse
    for name, value in _read_attributes(owner).items():
        if name not in entries:
            kind.__delattr__(owner, name)
        elif value is not entries[name]:
            (setattr if isinstance(owner, Struct | ModuleType) else kind.__setattr__)(owner, name, entries[name])
