"""``Flight``: a spread that may still change, with the data needed to recompute its future."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

import msgspec
import numpy as np
import numpy.typing as npt

from chain.network.links import Links
from chain.network.propagation import Spread
from chain.network.push import FAR
from chain.network.topology import IntArray
from chain.units import NEVER

Uploads = tuple[IntArray, IntArray, IntArray]
"""(holder, begin, end) of uploads, in µs after the item's start. Entries whose begin is FAR are empty."""
Sent = tuple[int, int, int]
"""(arrival, sender, receiver) of a message whose sender has stopped."""


class Item(NamedTuple):
    """A published item: the immutable fields of a ``Spread``."""

    key: bytes
    origin: int
    start_us: int
    size_bytes: int
    kind: str
    relay: bool


@dataclass(frozen=True, slots=True)
class ReservedUploads:
    """Uploads of earlier items, in order of time. Those of node v are at first[v] … first[v + 1] − 1."""

    first: IntArray
    begin_us: IntArray
    end_us: IntArray

    def keep_begun(self, now_us: int) -> ReservedUploads:
        """Return the uploads that have begun by a moment."""
        has_begun = self.begin_us <= now_us
        kept_before = np.concatenate(([0], np.cumsum(has_begun)))
        return ReservedUploads(kept_before[self.first], self.begin_us[has_begun], self.end_us[has_begun])


class Base(msgspec.Struct, frozen=True, eq=False):
    """Starting point for recomputing an announced spread."""

    reserved: ReservedUploads
    """Uploads of earlier items."""
    spread: Spread | None
    """The spread at rest, or None to start from its publication."""
    links: Links
    """The links at the starting point."""
    changes: tuple[LinkChange, ...]
    """Changes of links since then."""


class Flight(msgspec.Struct, frozen=True, eq=False, gc=False):
    """A spread in progress."""

    spread: Spread
    last_us: int
    """The last finite arrival."""
    is_complete: bool
    """Whether the item reaches every node with the current links."""
    messages: int
    """Number of messages, including future ones."""
    bytes_sent: int
    """Bytes sent, without control messages."""
    delays: IntArray | None = None
    """Push relay: delays by position, kept if lag changed during the flight; otherwise they are drawn again."""
    base: Base | None = None
    """Announce relay: starting point for recomputing the spread."""
    uploads: tuple[Uploads, ...] = ()
    """Announce relay: the item's uploads, which all end by the last arrival."""
    is_direct: bool = False
    """Whether it uses the direct relay (chain/network/direct_relay.py)."""
    target: int | None = None
    """Direct relay: the only recipient; None for all nodes."""
    is_stem: bool = False
    """Push relay: whether it began with a path (Dandelion++)."""
    sent: tuple[Sent, ...] = ()
    """Messages that nodes sent before they stopped, including those that have arrived."""

    @property
    def item(self) -> Item:
        """The published item."""
        spread = self.spread
        return Item(spread.key, spread.origin, spread.start_us, spread.size_bytes, spread.kind, spread.relay)

    def repeat(self, item: Item) -> Flight:
        """Return the flight of an item that takes the same ways in the same time."""
        later_us = item.start_us - self.spread.start_us
        arrival = self.spread.arrival + later_us
        arrival.flags.writeable = False
        spread = Spread(*item, arrival, self.spread.parent)
        return Flight(spread, self.last_us + later_us, True, self.messages, self.messages * item.size_bytes)


@dataclass(frozen=True, slots=True)
class LinkChange:
    """A change of links that affects flights."""

    now_us: int
    before: Links
    after: Links
    opened: bool
    """Whether any link opened."""


def build_spread(
    item: Item, arrival: Sequence[int] | IntArray, parent: Sequence[int] | IntArray
) -> tuple[Spread, int, bool]:
    """Return (spread, last arrival, whether it is complete). ``arrival`` is in µs after the start, or FAR."""
    moments = np.array(arrival, dtype=np.int64)
    latest = max(arrival) if isinstance(arrival, list) else int(moments.max())  # that of a list is faster
    is_complete = latest < FAR
    if not is_complete:
        reached = moments < FAR
        latest = int(moments[reached].max())
        moments[~reached] = NEVER - item.start_us
    moments += item.start_us
    parents = np.array(parent, dtype=np.int16)
    for array in moments, parents:
        array.setflags(write=False)
    return Spread(*item, moments, parents), latest + item.start_us, is_complete


def build_spreads(
    items: Sequence[Item], arrival: npt.NDArray[np.signedinteger[Any]], parent: npt.NDArray[np.signedinteger[Any]]
) -> list[tuple[Spread, int, bool]]:
    """Return the same for many items, with a row per item."""
    if int(arrival.max()) >= FAR:
        return [build_spread(*one) for one in zip(items, arrival, parent, strict=True)]
    moments = arrival + np.array([[item.start_us] for item in items])
    parents = parent.astype(np.int16)
    moments.flags.writeable = parents.flags.writeable = False
    return [
        (Spread(*fields, row, origins), latest, True)
        for fields, row, origins, latest in zip(items, moments, parents, moments.max(axis=1).tolist(), strict=True)
    ]


def build_reserved(nodes: int, flights: Iterable[Flight]) -> ReservedUploads:
    """Return the flights' uploads by node, in order of time."""
    uploads = [(flight.spread.start_us, *arrays) for flight in flights for arrays in flight.uploads]
    none = np.zeros(0, dtype=np.int64)
    holder = np.concatenate([none, *(holder[begin < FAR] for _, holder, begin, _ in uploads)])
    begin_us = np.concatenate([none, *(start_us + begin[begin < FAR] for start_us, _, begin, _ in uploads)])
    end_us = np.concatenate([none, *(start_us + end[begin < FAR] for start_us, _, begin, end in uploads)])
    order = np.lexsort((end_us, begin_us, holder))
    first = np.searchsorted(holder[order], np.arange(nodes + 1))
    return ReservedUploads(first, begin_us[order], end_us[order])
