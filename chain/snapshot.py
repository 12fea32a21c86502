"""The state of a run as bytes, from which the same installation can continue it without computing it again.

This is a pickle, not a file format. It is only valid for the code that wrote it, and reading one can execute anything:
never read a snapshot that another person could have written. Runs are shared as saves (chain/replay.py).
"""

import io
import pickle
from functools import partial
from typing import Any

import msgspec
from nacl.hashlib import blake2b

from chain.simulation.simulation import Simulation


def write_snapshot(simulation: Simulation, derived: object = None) -> bytes:
    """Return a run as bytes, together with data that refers to its blocks and transactions."""
    simulation.world.settle()
    file = io.BytesIO()
    _Pickler(file, pickle.HIGHEST_PROTOCOL).dump((simulation, derived))
    return file.getvalue()


def read_snapshot(data: bytes) -> tuple[Simulation, Any]:
    """Return what ``write_snapshot`` was given."""
    simulation, derived = pickle.loads(data)
    return simulation, derived


class _Pickler(pickle.Pickler):
    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, msgspec.Struct) and value.__struct_config__.omit_defaults:
            return _reduce_without_defaults(value)
        if isinstance(value, Simulation):
            return _reduce_run(value)
        if isinstance(value, blake2b):
            return _reduce_hash(value)
        return NotImplemented


def _reduce_without_defaults(value: msgspec.Struct) -> tuple[Any, ...]:
    """Keep defaults identical. msgspec would encode a mere copy of one, and that changes a command's digest."""
    names = value.__struct_fields__
    defaults = dict(zip(reversed(names), reversed(value.__struct_defaults__), strict=False))
    given = {name: getattr(value, name) for name in names}
    fields = {name: field for name, field in given.items() if field is not defaults.get(name, msgspec.NODEFAULT)}
    return partial(type(value), **fields), ()


def _reduce_run(simulation: Simulation) -> tuple[Any, ...]:
    """Write the blocks first and in order. From the head, pickle would recurse through all its ancestors."""
    slots = {name: getattr(simulation, name) for name in Simulation.__slots__}
    return _create_run, (simulation.world.tree.records,), (None, slots)


def _create_run(_blocks: object) -> Simulation:
    return Simulation.__new__(Simulation)


def _reduce_hash(running: blake2b) -> tuple[Any, ...]:
    """Write an unfinished hash. No library offers this, so it reads libsodium's state from a private buffer."""
    return _restore_hash, (running.digest_size, bytes(running._state._statebuf))


def _restore_hash(digest_size: int, state: bytes) -> blake2b:
    running = blake2b(digest_size=digest_size)
    running._state._statebuf[0 : len(state)] = state
    return running
