"""``Spread``: when each node receives an item, and from which neighbour.

``Network`` (chain/network/network.py) computes it, and again when links change. That is how a node that was offline
catches up.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Final

import numpy as np
import numpy.typing as npt

from chain.units import NEVER

NO_PARENT: Final = -1
"""The parent of the origin and of nodes that the item does not reach."""


@dataclass(slots=True, eq=False)
class Spread:
    """The propagation of one item through the network, as currently foreseen.

    Never changed, but not frozen, because runs create one for every message. When links change, the network returns a
    new spread with the same ``key`` and equal arrivals up to the time of the change.
    """

    key: bytes
    """Unique key of the item, such as the hash of a block or transaction."""
    origin: int
    """The node that published it."""
    start_us: int
    """Time of publication, which is also the origin's arrival."""
    size_bytes: int
    """Size on the wire."""
    kind: str
    """``block``, ``transaction`` or a kind of consensus message."""
    relay: bool
    """Whether nodes relay it. Otherwise only the origin's neighbours receive it."""
    arrival: npt.NDArray[np.int64]
    """Time in µs at which each node has fully received it, or NEVER; read-only."""
    parent: npt.NDArray[np.int16]
    """The neighbour from which each node receives it; NO_PARENT for the origin and unreached nodes; read-only."""

    def arrival_us(self, node: int) -> int:
        """Return when ``node`` receives the item as a plain integer, or NEVER."""
        return int(self.arrival.item(node))

    def parent_of(self, node: int) -> int:
        """Return the neighbour ``node`` gets the item from, or NO_PARENT."""
        return int(self.parent.item(node))

    def is_like(self, other: Spread) -> bool:
        """Return whether two spreads of one item have the same arrivals and parents."""
        return np.array_equal(self.arrival, other.arrival) and np.array_equal(self.parent, other.parent)

    def is_known(self, node: int, at_us: int) -> bool:
        """Return whether ``node`` has the item at a time."""
        return bool(self.arrival.item(node) <= at_us)

    def count_known(self, at_us: int) -> int:
        """Return the number of nodes that have the item at a time."""
        return int(np.count_nonzero(self.arrival <= at_us))

    def get_last_us(self) -> int:
        """Return the last arrival, or NEVER if some node is not reached."""
        return int(self.arrival.max())

    def get_share_time_us(self, per_mille: int) -> int:
        """Return the time until a share of all nodes, including the origin, has the item, or NEVER."""
        count = max(-(-len(self.arrival) * per_mille // 1000), 1)
        moment = int(np.partition(self.arrival, count - 1)[count - 1])
        return moment if moment >= NEVER else moment - self.start_us


class PendingSpread(Spread):
    """A lazy spread, computed together with other pending ones when its arrivals are first read.

    Until then the slots of its arrays are empty, so that Python calls ``__getattr__``.
    """

    __slots__ = ("_settle",)
    _settle: Callable[[], None]

    def __init__(
        self, key: bytes, origin: int, start_us: int, size_bytes: int, kind: str, settle: Callable[[], None]
    ) -> None:
        """``settle`` computes all pending spreads of the network."""
        self.key = key
        self.origin = origin
        self.start_us = start_us
        self.size_bytes = size_bytes
        self.kind = kind
        self.relay = True
        self._settle = settle

    def __getattr__(self, name: str) -> object:
        if name not in ("arrival", "parent"):
            raise AttributeError(name)
        self._settle()
        return object.__getattribute__(self, name)

    def fill(self, arrival: npt.NDArray[np.int64], parent: npt.NDArray[np.int16]) -> None:
        """Set the computed arrays, and drop the reference to the network."""
        self.arrival = arrival
        self.parent = parent
        del self._settle
