"""The state of a run as bytes, from which the same installation can continue it without computing it again.

This is a pickle, not a file format. It is only valid for the code that wrote it, and reading one can execute anything:
never read a snapshot that another person could have written. Runs are shared as saves (chain/replay.py).

The running digest uses libsodium's BLAKE2b, because ``hashlib`` can't store an unfinished hash.
"""

import io
import pickle
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, Final

import msgspec
from nacl.hashlib import blake2b

from chain.ledger.block import Lazy
from chain.simulation.simulation import FrozenRun, Simulation

MIN_EXTRA_BYTES: Final = 5_000_000
MAX_EXTRA_BYTES: Final = 50_000_000
"""Within these limits, checkpoints may take as much room as the run itself."""
_RUN_SHARE: Final = 0.8
"""Roughly how much of the work of writing is the run's, and not that of its checkpoints."""
Report = Callable[[float], None]
"""Is told which share of some work is done. It may raise an exception to end the work."""


def ignore_progress(_share: float) -> None:
    """Stand in for a report that nobody reads."""


def write_snapshot(simulation: Simulation, derived: object = None) -> bytes:
    """Return a run as bytes, together with data that refers to its blocks and transactions."""
    data, _ = write_with_checkpoints(simulation, derived, ())
    return data


def write_with_checkpoints(
    simulation: Simulation, derived: object, checkpoints: Sequence[FrozenRun], report: Report = ignore_progress
) -> tuple[bytes, int]:
    """Return a snapshot that also has the first of a run's checkpoints, and how many of them found room.

    Each is a pickle of its own that refers to those before it, so a reader can stop once it has what it needs.
    """
    simulation.world.settle()
    lazy_total = 2 * simulation.world.ledger.count_blocks()  # a block and its execution
    written = 0

    def measure(_position: int) -> None:
        run_share = min(1.0, pickler.lazy_count / lazy_total)
        report(_RUN_SHARE * run_share + (1 - _RUN_SHARE) * written / max(1, len(checkpoints)))

    file = _ObservedFile(b"", measure)
    pickler = _Pickler(file, pickle.HIGHEST_PROTOCOL)
    try:
        pickler.dump((simulation, derived))
        limit_bytes = file.tell() + min(max(file.tell(), MIN_EXTRA_BYTES), MAX_EXTRA_BYTES)
        while written < len(checkpoints) and file.tell() < limit_bytes:
            pickler.dump(checkpoints[written])
            written += 1
        return file.getvalue(), written
    finally:  # the two refer to each other, so their memory would wait for the garbage collector
        pickler.clear_memo()
        file.close()


def read_snapshot(data: bytes, checkpoint: int = 0, report: Report = ignore_progress) -> tuple[Simulation, Any]:
    """Return the run and the derived data. With ``checkpoint``, which counts from 1, the run is in that state."""
    reader = pickle.Unpickler(_ObservedFile(data, lambda position: report(position / len(data))))
    simulation, derived = reader.load()
    checkpoints = [reader.load() for _ in range(checkpoint)]
    return checkpoints[-1]() if checkpoints else simulation, derived


class _ObservedFile(io.BytesIO):
    """Tells its position whenever pickle turns to it, which is once in 64 kB."""

    def __init__(self, data: bytes, observe: Callable[[int], None]) -> None:
        super().__init__(data)
        self._observe = observe

    def read(self, size: int | None = -1, /) -> bytes:
        self._observe(self.tell())
        return super().read(size)

    def write(self, data: Any, /) -> int:
        self._observe(self.tell())
        return super().write(data)


class _Pickler(pickle.Pickler):
    lazy_count = 0

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, Lazy):
            self.lazy_count += 1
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
