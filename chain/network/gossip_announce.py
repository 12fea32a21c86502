"""The announce relay: computes how blocks spread, and recomputes their future when links change.

A node uploads one block at a time. With several blocks in transit, uploads of the one published first take precedence,
and others use the first gap that fits, while a real node would serve requests in order of arrival. Compared with an
exact simulation (600 nodes, 535 KB), the mean arrival is 0.5 % late with a block every 10 s, 1–4 % with one every 5 s,
4 % with one every 2 s, and equal at 600 s. A recomputed spread keeps its reservations, unless they were planned with
lag and have not begun: once the lag has ended, they would hold it up for far longer than those uploads take.
"""

from collections.abc import Callable
from ctypes import c_void_p
from functools import partial
from typing import Any, Final

import numpy as np
from msgspec.structs import replace

from chain.network import announce
from chain.network.announce import NODE_BITS
from chain.network.announce_changes import run_changes
from chain.network.compact_blocks import Announcing, Luck
from chain.network.flight import Base, Flight, Item, LinkChange, ReservedUploads, Sent, Uploads, build_spread
from chain.network.links import Links
from chain.network.propagation import NO_PARENT, Spread
from chain.network.push import FAR
from chain.network.topology import IntArray
from chain.units import NEVER

Found = tuple[IntArray, IntArray, tuple[Uploads, ...]]
"""(via, arrival, uploads): the edge over which each node gets the item, the time, and all uploads."""

MAX_ROUNDS: Final = 50
"""Maximum number of rounds. With longer paths, as in large rings, single events are faster."""
LONGEST_US: Final = 1 << 30
"""Upper limit of latencies and arrivals (18 minutes), so that a time and a node or edge fit into one integer."""
TIME_BITS = 31
INDEX_BITS = 30
SLOT_BITS = NODE_BITS + 1
HOLDER_SHIFT = 62 - NODE_BITS
LATE: Final = (1 << TIME_BITS) - 1
"""The time of events that never happen."""


def _pack_inventories(announcing: Announcing, item: Item, luck: Luck, links: Links) -> IntArray:
    """Return the delay and edge of each inventory, packed into one integer so that ties go to the lowest node."""
    topology = announcing.topology
    timing = announcing.timing
    inventory: IntArray = (
        timing.tables.take(timing.table_start + luck.inventory.take(topology.twin)) + announcing.control_us
    )
    if not (links.is_all_open and item.relay):
        is_shut = links.open_since.take(topology.link) == NEVER
        inventory[is_shut if item.relay else is_shut | (topology.neighbor != item.origin)] = LATE
    inventory[topology.first[item.origin] : topology.first[item.origin + 1]] = LATE
    inventory <<= INDEX_BITS
    inventory += topology.twin
    return inventory


def run_rounds(
    announcing: Announcing, item: Item, luck: Luck, links: Links, transfer_us: IntArray, bandwidth: IntArray
) -> Found | None:
    """Return the result for an item, or None if single events are needed.

    Array operations handle all nodes at once. Each round uses the previous arrivals to find every node's first
    inventory, the time of its request and the end of the upload. Events depend only on earlier ones, so each round
    extends the time span that is correct, and the result equals that of ``run_announce``. An upload ends at
    max(request, end of the previous one) + length, which is a running maximum once the total length so far is
    subtracted.

    Requires that no other item is in transit, every node has a link, and no link has lag. ``transfer_us`` (of the first
    block message) and ``bandwidth`` are by position.
    """
    topology = announcing.topology
    tables = announcing.timing.tables
    nodes = announcing.topology.nodes
    inventory = _pack_inventories(announcing, item, luck, links)
    levels = np.stack((luck.request, luck.missing_request, luck.block, luck.missing_block))
    missing_bits = luck.missing_bytes * 8_000_000
    slots = np.arange(2 * nodes, dtype=np.int64).reshape(nodes, 2).T  # first and second upload to each node
    arrival = np.full(nodes, LATE, dtype=np.int64)
    arrival[item.origin] = 0
    offers = np.empty_like(inventory)
    starts = topology.first[:-1].astype(np.intp)
    ends = np.full(2 * nodes, LATE, dtype=np.int64)
    before = b""
    for _ in range(MAX_ROUNDS):
        np.take(arrival << INDEX_BITS, topology.neighbor, out=offers, mode="clip")
        offers += inventory
        best = np.minimum.reduceat(offers, starts)
        via = best & (1 << INDEX_BITS) - 1
        latency_us = tables.take(levels + announcing.table_start.take(via))
        asked = latency_us[:2] + announcing.control_us
        lengths = latency_us[2:]
        asked[0] += best >> INDEX_BITS
        asked[1] += ends[::2]
        lengths[0] += transfer_us.take(via)
        lengths[1] += missing_bits // bandwidth.take(via) + announcing.timing.processing_us
        missed = luck.fails & announcing.is_compact.take(via)
        queue = np.minimum(asked, LATE, out=asked)
        queue += topology.owner.take(via) << TIME_BITS
        queue <<= SLOT_BITS
        queue += slots
        queue = np.concatenate((queue[0], queue[1, missed]))
        queue.sort()  # by holder, time, node
        slot = queue & (1 << SLOT_BITS) - 1
        holder = queue >> TIME_BITS + SLOT_BITS
        length = lengths.T.ravel().take(slot)
        total = length.cumsum()
        passed = total - (holder << HOLDER_SHIFT)
        end = np.maximum.accumulate((queue >> SLOT_BITS & LATE) + length - passed) + passed
        if queue.tobytes() == before:
            heard = best < LATE << INDEX_BITS
            if total[-1] >> HOLDER_SHIFT - 1 or np.where(heard, arrival, 0).max() >= LONGEST_US:
                return None
            begin = np.where(end - length < LATE, end - length, FAR)
            return np.where(heard, via, -1), np.where(arrival < LATE, arrival, FAR), ((holder, begin, end),)
        before = queue.tobytes()
        ends[slot] = end
        arrival = np.minimum(np.where(missed, ends[1::2], ends[::2]), LATE)
        arrival[item.origin] = 0
    return None


COMPILE_AT_NODES = 300
"""Minimum size for the compiled loop, if numba is installed. Compiling takes a second, once."""
ROUNDS_AT_NODES = 100
"""Minimum size at which array operations are faster than single events in plain Python."""


def choose_compiled(loop: Any, nodes: int, fast: bool | None) -> Callable[..., None] | None:
    """Return the compiled loop, or None for plain Python. If ``fast`` is None, compile if it works and is worth it."""
    if fast is not None:
        return announce.get_compiled(loop) if fast else None
    try:
        return announce.get_compiled(loop) if nodes >= COMPILE_AT_NODES and announce.is_numba_installed() else None
    except Exception:  # an incompatible version of numba
        return None


class AnnounceRelay:
    """Computes spreads with the announce relay. Stateless: current uploads are passed in and returned."""

    def __init__(
        self, announcing: Announcing, fast: bool | None, *, forgets_lag: bool = True, follows_sent: bool = True
    ) -> None:
        """``fast`` selects the compiled loop or plain Python. None decides by size and whether numba is installed.

        Without ``forgets_lag``, as before rules version 5, a recomputed spread keeps all its reservations. Without
        ``follows_sent``, as before version 7, a block from a stopped sender can reach a node that has stopped too.
        """
        self._forgets_lag = forgets_lag
        self._follows_sent = follows_sent
        self._fast = fast
        self._announcing = announcing
        self._topology = announcing.topology
        self._compiled = choose_compiled(announce.run_announce, self._topology.nodes, fast)
        tables = announcing.timing.tables
        nodes = self._topology.nodes
        is_apt = tables.min() > 0 and tables.max() < LONGEST_US and len(self._topology.linked) == nodes
        self._has_rounds = is_apt and nodes >= ROUNDS_AT_NODES and self._compiled is None
        self._kept: dict[tuple[int, bool], tuple[Any, ...]] = {}
        start = np.array([0, FAR - 1, -1, FAR, FAR, FAR, FAR], dtype=np.int64)
        self._state = np.repeat(start[:, np.newaxis], nodes, axis=1)

    def __reduce__(self) -> tuple[object, ...]:
        """Leave out what is derived, which includes addresses in memory."""
        build = partial(type(self), forgets_lag=self._forgets_lag, follows_sent=self._follows_sent)
        return build, (self._announcing, self._fast)

    def start(self, item: Item, links: Links, reserved: ReservedUploads) -> Flight:
        """Return the flight of an item published now. ``reserved`` are the uploads of earlier items."""
        luck = self._announcing.draw_luck(item)
        found = None
        if self._has_rounds and not links.is_lagged and not len(reserved.end_us):
            *_, transfer_us, _, bandwidth, _ = self._get_fixed(item.size_bytes, links, as_lists=False)
            found = run_rounds(self._announcing, item, luck, links, transfer_us, bandwidth)
        via, arrival, uploads = found or self._run_events(item, luck, links, reserved)
        reached = via >= 0
        parent = np.where(reached, self._topology.owner.take(via), NO_PARENT)
        spread, last_us, is_complete = build_spread(item, arrival, parent)
        is_compact = self._announcing.is_compact.take(via)
        missed = luck.fails & is_compact & reached
        bytes_sent = int((self._announcing.get_first_bytes(item.size_bytes, is_compact) * reached).sum())
        bytes_sent += int((luck.missing_bytes * missed).sum())
        messages = self._count_messages(spread, links, is_complete) + 2 * int(np.count_nonzero(missed))
        base = Base(reserved, None, links, ())
        return Flight(spread, last_us, is_complete, messages, bytes_sent, base=base, uploads=uploads)

    def change(self, flight: Flight, change: LinkChange, reserved: ReservedUploads) -> Flight:
        """Return the flight after a change of links. Arrivals up to now stay the same."""
        is_moving = flight.last_us > change.now_us
        if is_moving and flight.base is not None:
            base = replace(flight.base, changes=(*flight.base.changes, change))
            if self._forgets_lag and change.before.is_lagged:
                base = replace(base, reserved=base.reserved.keep_begun(change.now_us))
        elif change.opened or (is_moving and self._follows_sent):
            # Without a base, only blocks from stopped senders are in transit: all others were lost in reconnecting.
            base = Base(reserved, flight.spread, change.before, (change,))
        else:
            return flight
        item = flight.item
        arrival, parent, uploads, bytes_sent = run_changes(self._announcing, item, base, flight.sent)
        spread, last_us, is_complete = build_spread(item, arrival, parent)
        messages = self._count_messages(spread, change.after, is_complete)
        bytes_sent += flight.bytes_sent if base.spread is not None else 0
        new = Flight(spread, last_us, is_complete, messages, bytes_sent, base=base, uploads=(uploads,))
        return replace(new, sent=flight.sent)

    def find_sent(self, flight: Flight, sender: int, links: Links, now_us: int) -> list[Sent]:
        """Return the blocks that a node has finished uploading."""
        announcing = self._announcing
        topology = self._topology
        luck = self._announcing.draw_luck(flight.item)
        edges = slice(topology.first[sender], topology.first[sender + 1])
        nodes = topology.neighbor[edges]
        arrival = flight.spread.arrival
        is_second = luck.fails[nodes] & announcing.is_compact[edges]
        levels = np.where(is_second, luck.missing_block[nodes], luck.block[nodes])
        latency_us = announcing.timing.get_latencies(announcing.table_start[edges] + levels)
        latency_us = latency_us + links.extra_us.take(topology.link[edges])
        is_sent = (flight.spread.parent.take(nodes) == sender) & (arrival.take(nodes) - latency_us <= now_us)
        return [(int(arrival[node]), sender, node) for node in nodes[is_sent].tolist()]

    def _run_events(self, item: Item, luck: Luck, links: Links, reserved: ReservedUploads) -> Found:
        """Return (via, arrival, uploads), computed with ``run_announce``."""
        announcing = self._announcing
        topology = self._topology
        inventory = announcing.timing.get_latencies(announcing.table_start + luck.inventory)
        inventory += announcing.control_us
        if links.is_lagged:
            inventory += links.extra_us.take(topology.link)
        if not links.is_all_open:
            inventory[links.open_since.take(topology.link) == NEVER] = FAR
        fixed = self._get_fixed(item.size_bytes, links, as_lists=self._compiled is None)
        by_node = (luck.request, luck.block, luck.missing_request, luck.missing_block, luck.fails.astype(np.int64))
        taken = (reserved.first, reserved.begin_us - item.start_us, reserved.end_us - item.start_us)
        changing: Any = [inventory, *by_node, luck.missing_bytes * 8, *taken, *self._state.copy()]
        if self._compiled is None:
            changing = [array.tolist() for array in changing]
        loop = self._compiled or announce.run_announce
        times = (announcing.control_us, announcing.timing.processing_us)
        loop(item.origin, int(item.relay), *times, *fixed, *changing)
        via, arrival, begin, end, missing = (np.array(values, dtype=np.int64, copy=None) for values in changing[-5:])
        holder = topology.owner.take(via)
        return via, arrival, ((holder, begin, end), (holder, missing, arrival))

    def _get_fixed(self, size_bytes: int, links: Links, *, as_lists: bool) -> tuple[Any, ...]:
        """Return the inputs that depend only on size and lag. Caches the last result without lag."""
        if not links.is_lagged and (size_bytes, as_lists) in self._kept:
            return self._kept[size_bytes, as_lists]
        announcing = self._announcing
        topology = self._topology
        transfer_us = announcing.get_first_transfer_us(size_bytes, links)
        bandwidth = announcing.get_bandwidth(links)
        edges = (topology.first, topology.neighbor, topology.owner, announcing.table_start)
        costs = (links.extra_us.take(topology.link), transfer_us, announcing.is_compact.astype(np.int64), bandwidth)
        arrays = (*edges, *costs, announcing.timing.tables)
        fixed: tuple[Any, ...] = arrays
        if as_lists:
            fixed = (*(array.tolist() for array in arrays[:-1]), arrays[-1].data)  # a list would be large
        elif self._compiled is not None:
            fixed = tuple(array.ctypes.data_as(c_void_p) for array in arrays)
        if not links.is_lagged:
            self._kept = {(size_bytes, as_lists): fixed}
        return fixed

    def _count_messages(self, spread: Spread, links: Links, is_complete: bool) -> int:
        """Return the number of messages: inventories over open links, and a request and a block per recipient."""
        if is_complete and spread.relay and links.is_all_open:
            return self._announcing.timing.edges + 2 * (self._topology.nodes - 1)
        holders = spread.arrival < FAR if spread.relay else np.arange(len(spread.arrival)) == spread.origin
        is_open = links.open_since.take(self._topology.link) < NEVER
        inventories = int(np.count_nonzero(holders.take(self._topology.owner) & is_open))
        return inventories + 2 * (int(np.count_nonzero(spread.arrival < FAR)) - 1)
