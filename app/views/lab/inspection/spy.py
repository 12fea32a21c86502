"""Notes where a protocol file reads chance, the clock, or something that differs between processes.

The file is compiled so that its calls and loops pass through a ``Spy``, with their line numbers kept. Hashes, ids and
the order of a set are often harmless, so the spy can also shake them, which shows whether the run depends on them.
"""

import ast
import itertools
import os
import random
import secrets
import sys
import time
import uuid
from collections import deque
from collections.abc import Callable, Collection
from dataclasses import fields, is_dataclass
from datetime import date
from functools import partial, reduce
from numbers import Number
from types import BuiltinMethodType, FrameType
from typing import Any, Final, Literal, NamedTuple, cast

import numpy as np

from chain.encoding import encode

Source = Literal["chance", "clock", "hash", "id", "set"]

_CLOCKS: Final = ("time", "monotonic", "perf_counter", "process_time", "thread_time")
_ALWAYS: Final[dict[int, Source]] = {
    **{id(getattr(time, name + unit, time.time)): "clock" for name in _CLOCKS for unit in ("", "_ns")},
    **{id(getattr(secrets, name)): "chance" for name in ("randbelow", "token_bytes", "token_hex", "token_urlsafe")},
    **{id(function): "chance" for function in (os.urandom, uuid.uuid1, uuid.uuid4)},
}
"""Functions by their ids, since not all that can be called can be hashed."""
_WITHOUT_ARGUMENTS: Final[dict[int, Source]] = {
    **{id(function): "chance" for function in (random.Random, np.random.default_rng, np.random.RandomState)},
    **{id(function): "clock" for function in (time.ctime, time.gmtime, time.localtime)},
}
_SHARED_DICE: Final = frozenset(id(cast(Any, function).__self__) for function in (random.random, np.random.random))
_ORDER_READERS: Final = frozenset(
    map(id, (list, tuple, iter, enumerate, zip, map, filter, min, max, sorted, deque, reduce, encode))
) | {id(getattr(itertools, name)) for name in ("chain", "combinations", "cycle", "islice", "permutations", "product")}
_ORDER_READING_METHODS: Final = ("extend", "fromkeys", "join")


class Use(NamedTuple):
    """A line that reads a source."""

    source: Source
    line: int
    function: str


class Spy:
    """Watches one module."""

    def __init__(self, shaken: Collection[object] = ()) -> None:
        self.uses: dict[Use, None] = {}
        self._shaken = shaken
        self._seeding: set[str] = set()  # functions whose draws follow from a seed of their own
        self._ids: dict[int, tuple[int, object]] = {}  # with the object, so that no other gets its address

    def build_names(self) -> dict[str, Any]:
        """Return the globals that code from ``instrument`` needs."""
        return {"__called__": self._call, "__ordered__": self._loop, "hash": self._hash, "id": self._id}

    def _note(self, source: Source, frame: FrameType) -> bool:
        """Note a use, and return whether to shake it."""
        use = Use(source, frame.f_lineno, frame.f_code.co_name)
        self.uses[use] = None
        return use in self._shaken

    def _hash(self, value: object) -> int:
        frame = sys._getframe(1)
        is_shaken = frame.f_code.co_name != "__hash__" and _is_unstable(value) and self._note("hash", frame)
        return _scramble(hash(value)) if is_shaken else hash(value)

    def _id(self, value: object) -> int:
        number, _ = self._ids.setdefault(id(value), (_scramble(len(self._ids)), value))
        return _scramble(number) if self._note("id", sys._getframe(1)) else number

    def _loop(self, values: Any) -> Any:
        return self._order(values, sys._getframe(1))

    def _order(self, values: Any, frame: FrameType) -> Any:
        has_order = isinstance(values, set | frozenset) and len(values) > 1 and any(map(_is_unstable, values))
        return list(values)[::-1] if has_order and self._note("set", frame) else values

    def _call(self, function: Any) -> Any:
        """Return what to call in place of a function."""
        frame = sys._getframe(1)
        owner = getattr(function, "__self__", None)
        method = function.__name__ if isinstance(function, BuiltinMethodType) else ""
        if source := _ALWAYS.get(id(function)):
            self._note(source, frame)
        elif id(function) in _WITHOUT_ARGUMENTS:
            return partial(self._call_seedable, frame, function)
        elif id(function) in _ORDER_READERS or method in _ORDER_READING_METHODS:
            return partial(self._read_in_order, frame, function)
        elif method == "pop" and isinstance(owner, set):
            return partial(self._pop, frame, owner)
        elif method in ("now", "today", "utcnow") and isinstance(owner, type) and issubclass(owner, date):
            self._note("clock", frame)
        elif isinstance(owner, random.SystemRandom):
            self._note("chance", frame)
        elif function is np.random.seed or id(owner) in _SHARED_DICE:
            return partial(self._roll, frame, function)
        return function

    def _call_seedable(self, frame: FrameType, function: Callable[..., Any], /, *arguments: Any, **options: Any) -> Any:
        if not _has_value(*arguments, *options.values()):
            self._note(_WITHOUT_ARGUMENTS[id(function)], frame)
        return function(*arguments, **options)

    def _roll(self, frame: FrameType, function: Callable[..., Any], /, *arguments: Any, **options: Any) -> Any:
        caller = frame.f_code.co_qualname.partition(".<locals>")[0]
        if function.__name__ != "seed":
            if caller not in self._seeding:
                self._note("chance", frame)
        elif _has_value(*arguments, *options.values()):
            self._seeding.add(caller)
        return function(*arguments, **options)

    def _read_in_order(self, frame: FrameType, function: Callable[..., Any], /, *arguments: Any, **options: Any) -> Any:
        if function not in (min, max, sorted) or "key" in options:  # only a key leaves ties
            arguments = tuple(self._order(argument, frame) for argument in arguments)
        return function(*arguments, **options)

    def _pop(self, frame: FrameType, values: set[Any]) -> Any:
        ordered = self._order(values, frame)
        if ordered is values:
            return values.pop()
        values.remove(ordered[0])
        return ordered[0]


def _has_value(*arguments: object) -> bool:
    return any(argument is not None for argument in arguments)


def _scramble(number: int) -> int:
    return random.Random(number).getrandbits(60)


def _is_unstable(value: Any) -> bool:
    """Return whether a value's hash may differ in another process."""
    if isinstance(value, tuple | frozenset):
        return any(map(_is_unstable, value))
    if is_dataclass(value) and type(value).__hash__ is not object.__hash__:
        return any(_is_unstable(getattr(value, field.name)) for field in fields(value) if field.compare)
    return not isinstance(value, Number)


def instrument(source: str) -> ast.Module:
    """Return a file's code with its calls and loops passed through the names of a ``Spy``."""
    tree = ast.parse(source)
    for node in list(ast.walk(tree)):
        match node:
            case ast.Call():
                node.func = _pass_through("__called__", node.func)
            case ast.For() | ast.comprehension():
                node.iter = _pass_through("__ordered__", node.iter)
            case ast.Starred(ctx=ast.Load()) | ast.YieldFrom() | ast.Assign(targets=[ast.Tuple() | ast.List()]):
                node.value = _pass_through("__ordered__", node.value)
    return ast.fix_missing_locations(tree)


def _pass_through(name: str, value: ast.expr) -> ast.expr:
    return ast.copy_location(ast.Call(ast.Name(name, ast.Load()), [value], []), value)
