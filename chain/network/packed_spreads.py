"""Spreads that are rarely read again, in about a third of the memory. Nothing is lost.

If n nodes vote, a round has n² arrivals. Each is kept as a delay of as few bits as needed, about twenty, which can be
read on its own. Parents are compressed for all spreads together, since a node hears from only a few neighbours.
"""

import zlib
from collections.abc import Sequence
from functools import lru_cache
from typing import Any, NamedTuple

import numpy as np
import numpy.typing as npt

from chain.network.flight import Item
from chain.network.propagation import Spread


class _Packing(NamedTuple):
    """What the spreads that were packed together share."""

    nodes: int
    delay_bits: int
    parents: bytes
    """Compressed, with a row per node and a column per spread."""


class PackedSpread(Spread):
    """Builds its arrays whenever they are read. Their slots stay empty, so that Python calls ``__getattr__``."""

    __slots__ = ("_column", "_delays", "_packing")

    def __init__(self, item: Item, delays: bytes, packing: _Packing, column: int) -> None:
        self.key, self.origin, self.start_us, self.size_bytes, self.kind, self.relay = item
        self._delays = delays
        self._packing = packing
        self._column = column

    def __reduce__(self) -> tuple[Any, ...]:
        """Stay packed in a snapshot."""
        return PackedSpread, (_get_item(self), self._delays, self._packing, self._column)

    def __getattr__(self, name: str) -> object:
        if name == "arrival":
            return self._unpack_arrival()
        if name == "parent":
            return _unpack_parents(self._packing)[:, self._column]
        raise AttributeError(name)

    def arrival_us(self, node: int) -> int:
        width = self._packing.delay_bits
        first, shift = divmod(int(node) * width, 8)
        window = int.from_bytes(self._delays[first : first + 9], "little")
        return self.start_us + (window >> shift) % (1 << width)

    def _unpack_arrival(self) -> npt.NDArray[np.int64]:
        nodes, width, _ = self._packing
        stored = np.unpackbits(np.frombuffer(self._delays, np.uint8), count=nodes * width, bitorder="little")
        bits = np.zeros((nodes, 64), dtype=np.uint8)
        bits[:, :width] = stored.reshape(nodes, width)
        arrival: npt.NDArray[np.int64] = np.packbits(bits, bitorder="little").view("<i8") + self.start_us
        arrival.flags.writeable = False
        return arrival


def pack_spreads(spreads: Sequence[Spread]) -> list[PackedSpread]:
    """Return equal spreads that need less memory."""
    longest_us = max(spread.get_last_us() - spread.start_us for spread in spreads)
    width = int(longest_us).bit_length()
    parents = np.stack([spread.parent for spread in spreads], axis=1)
    packing = _Packing(len(parents), width, zlib.compress(parents.tobytes(), level=1))
    packed = []
    for column, spread in enumerate(spreads):
        delays = (spread.arrival - spread.start_us).astype("<i8")
        bits = np.unpackbits(delays.view(np.uint8), bitorder="little").reshape(-1, 64)
        stored = np.packbits(bits[:, :width], bitorder="little")
        packed.append(PackedSpread(_get_item(spread), stored.tobytes(), packing, column))
    return packed


def _get_item(spread: Spread) -> Item:
    return Item(spread.key, spread.origin, spread.start_us, spread.size_bytes, spread.kind, spread.relay)


@lru_cache(maxsize=1)
def _unpack_parents(packing: _Packing) -> npt.NDArray[np.int16]:
    return np.frombuffer(zlib.decompress(packing.parents), np.int16).reshape(packing.nodes, -1)
