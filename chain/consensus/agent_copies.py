"""Deep copies of agents whose authors needn't know that a run can branch.

Pickle does the copying, in memory: it handles dictionaries and sets in C, and asks us about everything else.
"""

import io
import pickle
from collections.abc import Callable
from types import FunctionType, MappingProxyType, ModuleType
from typing import Any, Final

from chain.consensus.base import Agent, Rules
from chain.consensus.block_tree import BlockRecord
from chain.consensus.validators import Keyring, ProtocolContext
from chain.ledger.block import Block

_SHARED: Final = (
    *(type, FunctionType, ModuleType, MappingProxyType, io.IOBase),
    *(Rules, Keyring, ProtocolContext, Block, BlockRecord),
)


def copy_into(agent: Agent, target: Agent, find_record: Callable[[BlockRecord], Any] = lambda record: record) -> None:
    """Give ``target``, which may be the agent itself, a deep copy of its attributes, with other block records."""
    state: Any = object.__getstate__(agent)
    attributes, slots = state if isinstance(state, tuple) else (state, {})
    file = io.BytesIO()
    writer = _Writer(file, agent)
    writer.dump(attributes | slots)

    def get_shared(number: int) -> object:
        value = writer.shared[number]
        if isinstance(value, BlockRecord):
            return find_record(value)
        return target if value is agent else value

    file.seek(0)
    for name, value in _Reader(file, get_shared).load().items():
        object.__setattr__(target, name, value)


class _Shared:
    """Stands in the pickle for the function that returns a shared value."""


class _Writer(pickle.Pickler):
    def __init__(self, file: io.BytesIO, agent: Agent) -> None:
        super().__init__(file, pickle.HIGHEST_PROTOCOL)
        self._agent = agent
        self.shared: list[object] = []

    def reducer_override(self, value: Any) -> Any:
        is_view = hasattr(value, "iter_known_back")  # it leads to the whole world
        if value is _Shared or not (value is self._agent or is_view or isinstance(value, _SHARED)):
            return NotImplemented
        self.shared.append(value)
        return _Shared, (len(self.shared) - 1,)


class _Reader(pickle.Unpickler):
    def __init__(self, file: io.BytesIO, get_shared: Callable[[int], object]) -> None:
        super().__init__(file)
        self._get_shared = get_shared

    def find_class(self, module: str, name: str) -> Any:
        return self._get_shared if module == __name__ else super().find_class(module, name)
