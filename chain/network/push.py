"""Push: each node that receives an item sends it to all neighbours at once, so arrivals are shortest paths.

``arrival[v] = min over open links u→v of max(arrival[u], open_since[u, v]) + delay[u, v]``. The parent is the
neighbour that gives the minimum, and ties go to the lowest index. Nodes send to all neighbours in parallel, without
queues.

When links change at ``now``, arrivals up to ``now`` stay the same, and later ones are recomputed with the same formula.
So a message in transit over a closing link is lost, and is sent again with the same delay when the link opens.

Three algorithms give the same result: Dijkstra's with a heap of integers for small networks, Bellman–Ford with arrays
for large ones, and a form of it that is several times as fast for many items at once.
"""

from heapq import heappop, heappush
from typing import Any, Final

import numpy as np
import numpy.typing as npt

from chain.network.latency import LUCK_SHIFT
from chain.network.loops import Short, open_heap
from chain.network.propagation import NO_PARENT
from chain.network.topology import Topology

IntArray = npt.NDArray[np.int64]
Adjacency = list[list[tuple[int, int]]]
Columns = tuple[npt.NDArray[np.intp], list[tuple[IntArray, IntArray]]]
"""Nodes by decreasing number of neighbours, and by column, the positions of edges and the neighbours they come from."""
Found = tuple[npt.NDArray[np.signedinteger[Any]], npt.NDArray[np.signedinteger[Any]]]
"""(arrival, parent) with a row per item."""

SMALL_EDGES: Final = 200
"""Maximum number of directed edges for which plain integers are faster than arrays."""
FAR: Final = 1 << 60
"""Later than any arrival, in µs after the start. Twice this value still fits into 64 bits."""
SOON: Final = 1 << 30
"""Times below this fit into 32 bits, and so does the sum of two."""
NODE_BITS: Final = 15
NODE_MASK: Final = (1 << NODE_BITS) - 1
LATEST: Final = 1 << 47
"""Later than any arrival, and small enough to be stored in one number with a node."""


def build_adjacency(topology: Topology) -> Adjacency:
    """Return each node's neighbours, with the positions of the edges towards them."""
    twin = topology.twin.tolist()
    neighbor = topology.neighbor.tolist()
    first = topology.first.tolist()
    return [
        [(neighbor[edge], twin[edge]) for edge in range(first[node], first[node + 1])] for node in range(topology.nodes)
    ]


def compute_push_small(
    adjacency: Adjacency, delay: list[int], known: dict[int, int], open_since: list[int] | None
) -> tuple[list[int], list[int]]:
    """Return (arrival, parent) by node, in µs after the start; FAR and NO_PARENT for nodes that are not reached.

    ``delay`` is by position (edge neighbor → owner), FAR for closed links. ``known`` holds arrivals up to now, which no
    offer precedes, and those of messages whose sender has stopped. ``open_since`` is by position, or None if all open
    links opened before the first arrival.
    """
    nodes = len(adjacency)
    best = [FAR] * nodes
    arrival = [FAR] * nodes
    parent = [NO_PARENT] * nodes
    heap: list[int] = []
    for node, moment in known.items():
        best[node] = moment
        heappush(heap, moment << NODE_BITS | node)
    while heap:
        entry = heappop(heap)
        node = entry & NODE_MASK
        if arrival[node] != FAR:
            continue
        moment = arrival[node] = entry >> NODE_BITS
        for target, edge in adjacency[node]:
            offer = (moment if open_since is None else max(moment, open_since[edge])) + delay[edge]
            if offer < best[target]:
                best[target] = offer
                parent[target] = node
                heappush(heap, offer << NODE_BITS | target)
            elif offer == best[target] and node < parent[target]:
                parent[target] = node
    return arrival, parent


def run_push(
    origin: int, first: Any, neighbor: Any, twin: Any, delay: Any, arrival: Any, parent: Any, heap: Any = None
) -> None:
    """Do the same for a new item, in a form that can be compiled.

    ``arrival`` and ``parent`` must be filled with FAR and NO_PARENT.
    """
    events = open_heap(heap)
    node = origin
    time = waiting = 0
    arrival[origin] = 0
    while True:
        for edge in range(first[node], first[node + 1]):
            target = neighbor[edge]
            offer = time + delay[twin[edge]]
            if offer < arrival[target]:
                arrival[target] = offer
                parent[target] = node
                heappush(events, (offer << NODE_BITS) | target)
                waiting += 1
            elif offer == arrival[target] and node < parent[target]:
                parent[target] = node
        time = -1
        while time != arrival[node]:  # skip outdated offers
            if not waiting:
                return
            event = heappop(events)
            waiting -= 1
            time = event >> NODE_BITS
            node = event & NODE_MASK


def compute_push_large(
    topology: Topology, delay: IntArray, arrival: IntArray, open_since: IntArray | None
) -> tuple[IntArray, IntArray]:
    """Return (arrival, parent) by node like ``compute_push_small``, by relaxing all edges until nothing improves.

    ``arrival`` holds known arrivals, and FAR elsewhere. The number of rounds is one more than the hops of the longest
    path.
    """
    parent = np.full(arrival.shape, NO_PARENT, dtype=np.int64)
    if not delay.size:
        return arrival, parent
    known = arrival
    neighbor = topology.neighbor
    linked = topology.linked
    starts = topology.first[linked].astype(np.intp)
    is_all_linked = len(linked) == topology.nodes
    before = arrival.tobytes()  # comparing bytes is ten times faster than comparing arrays
    while True:
        offers = arrival.take(neighbor)
        if open_since is not None:
            np.maximum(offers, open_since, out=offers)
        offers += delay
        best = np.minimum.reduceat(offers, starts)
        if is_all_linked:
            arrival = np.minimum(best, arrival, out=best)
        else:
            arrival = arrival.copy()
            arrival[linked] = np.minimum(best, arrival[linked])
        after = arrival.tobytes()
        if after == before:
            break
        before = after
    chosen = (offers == arrival.take(topology.owner)).nonzero()[0][::-1]
    parent[topology.owner.take(chosen)] = neighbor.take(chosen)  # the lowest comes last
    parent[known <= arrival] = NO_PARENT
    return arrival, parent


def build_columns(topology: Topology) -> Columns:
    """Return the edges as columns: the first edges towards all nodes, the second edges, and so on."""
    degree = np.diff(topology.first)
    order = np.argsort(-degree, kind="stable")
    ends = [int(np.count_nonzero(degree > column)) for column in range(int(degree.max()))]
    columns = [topology.first.take(order[:end]) + column for column, end in enumerate(ends)]
    return order, [(edges, topology.neighbor.take(edges)) for edges in columns]


def compute_push_many(columns: Columns, delay: npt.NDArray[np.signedinteger[Any]], origins: list[int]) -> Found | None:
    """Return (arrival, parent) with a row per item, or None if one does not reach all nodes within 17 minutes.

    ``delay`` has a column per item. Each operation works on one column of edges for all items, which are adjacent in
    memory.
    """
    if int(delay.max()) >= SOON:
        return None
    order, edges = columns
    rank = np.argsort(order)
    delays = delay.astype(np.int32, copy=False)
    steps = [(len(incoming), rank.take(source), delays.take(incoming, axis=0), source) for incoming, source in edges]
    arrival = np.full((len(order), len(origins)), SOON, dtype=np.int32)
    arrival[rank[origins], np.arange(len(origins))] = 0
    before = b""
    while (after := arrival.tobytes()) != before:
        before = after
        for end, source, delays, _ in steps:
            offers = arrival.take(source, axis=0)
            offers += delays
            np.minimum(arrival[:end], offers, out=arrival[:end])
    if int(arrival.max()) >= SOON:
        return None
    nobody = np.int16(NODE_MASK)
    parent = np.full(arrival.shape, nobody)
    for end, source, delays, node in steps:  # the lowest that it can be from; arithmetic is faster than np.where
        is_other = (arrival.take(source, axis=0) + delays != arrival[:end]).view(np.int8)
        offers = np.maximum(is_other * nobody, node[:, np.newaxis].astype(np.int16))
        np.minimum(parent[:end], offers, out=parent[:end])
    parent[arrival == 0] = NO_PARENT
    return arrival.take(rank, axis=0).T.copy(), parent.take(rank, axis=0).T.copy()


def run_push_many(  # noqa: PLR0912 - plain loops, which numba vectorises
    items: int,
    nodes: int,
    first: Any,
    neighbor: Any,
    table_start: Any,
    tables: Short,
    wait_us: Short,
    origins: Any,
    words: Any,
    delay: Short,
    arrival: Short,
    parent: Short,
    is_due: Any = None,
) -> None:
    """Do the same in a form that can be compiled, for an int32 of each item in one instruction.

    A message takes a time from ``tables``, chosen by ``words``, and ``wait_us`` by edge. The last three arrays have a
    column per item: memory for delays, and the results, with SOON for nodes that are not reached. ``is_due`` is memory
    for the nodes with a neighbour whose arrivals have changed.
    """
    edges = first[nodes]
    size = (first[nodes] + 3) >> 2
    for edge in range(edges):
        for item in range(items):
            level = (words[item * size + (edge >> 2)] >> 16 * (edge & 3) & 0xFFFF) >> LUCK_SHIFT
            delay[edge * items + item] = tables[table_start[edge] + level] + wait_us[edge]
    for index in range(nodes * items):
        arrival[index] = SOON
    for node in range(nodes):
        is_due[node] = 1
    for item in range(items):
        arrival[origins[item] * items + item] = 0
    best = parent
    is_moving = True  # memory for the best offers of one node at a time
    while is_moving:
        is_moving = False
        for node in range(nodes):
            if not is_due[node]:
                continue
            row = node * items
            is_due[node] = 0
            for item in range(items):
                best[item] = arrival[row + item]
            for edge in range(first[node], first[node + 1]):
                source = neighbor[edge] * items
                index = edge * items
                for item in range(items):
                    offer = np.int32(arrival[source + item] + delay[index + item])
                    best[item] = offer if offer < best[item] else best[item]
            gain = np.int32(0)
            for item in range(items):
                gain = np.int32(gain | (arrival[row + item] - best[item]))
            if gain != 0:
                is_moving = True
                for item in range(items):
                    arrival[row + item] = best[item]
                for edge in range(first[node], first[node + 1]):
                    is_due[neighbor[edge]] = 1
    for node in range(nodes):
        row = node * items
        for item in range(items):
            parent[row + item] = SOON
        for edge in range(first[node], first[node + 1]):
            source = neighbor[edge] * items
            index = edge * items
            other = np.int32(neighbor[edge])
            for item in range(items):
                is_from = np.int32(arrival[source + item] + delay[index + item]) == arrival[row + item]
                lowest = other if is_from else np.int32(SOON)
                parent[row + item] = lowest if lowest < parent[row + item] else parent[row + item]
    for item in range(items):
        parent[origins[item] * items + item] = NO_PARENT


def run_search(
    items: int,
    nodes: int,
    target: int,
    first: Any,
    neighbor: Any,
    twin: Any,
    tables: Any,
    table_start: Any,
    least_us: Any,
    wait_us: Any,
    rows: Any,
    origins: Any,
    words: Any,
    best: Any,
    arrival: Any,
    parent: Short,
    heap: Any = None,
) -> None:
    """Do the same for items to one node with A* (Hart, Nilsson & Raphael 1968), which visits only nodes near the path.

    A message takes a time from ``tables``, chosen by ``words``, and ``wait_us`` by edge, LATEST if the link is closed;
    from a node to the target, at least ``least_us``. ``best`` holds arrival and parent in one number, so that of equal
    arrivals, that from the lowest node counts. At first, all arrivals must be LATEST. The item's one of ``rows``
    in ``arrival`` and ``parent`` has the time at its origin, and gets those of the nodes on its path.
    """
    for item in range(items):
        events = open_heap(heap)
        row = item * nodes
        size = (first[nodes] + 3) >> 2
        origin = origins[item]
        best[row + origin] = 0
        heappush(events, (least_us[origin] << NODE_BITS) | origin)
        waiting = 1
        while waiting:
            event = heappop(events)
            waiting -= 1
            total_us = event >> NODE_BITS
            node = event & NODE_MASK
            if total_us > best[row + target] >> NODE_BITS:  # if equal, there may be another parent
                break
            time_us = best[row + node] >> NODE_BITS
            if total_us > time_us + least_us[node]:
                continue  # outdated
            for candidate in range(first[node], first[node + 1]):
                other = neighbor[candidate]
                edge = twin[candidate]
                level = (words[item * size + (edge >> 2)] >> 16 * (edge & 3) & 0xFFFF) >> LUCK_SHIFT
                offer = time_us + tables[table_start[edge] + level] + wait_us[edge]
                if (offer << NODE_BITS) | node < best[row + other]:
                    best[row + other] = (offer << NODE_BITS) | node
                    if offer + least_us[other] <= best[row + target] >> NODE_BITS:
                        heappush(events, ((offer + least_us[other]) << NODE_BITS) | other)
                        waiting += 1
        start_us = arrival[rows[item] * nodes + origin]
        node = target
        while node != origin:
            source = best[row + node] & NODE_MASK
            candidate = rows[item] * nodes + node
            arrival[candidate] = start_us + (best[row + node] >> NODE_BITS)
            parent[candidate] = source
            node = source
