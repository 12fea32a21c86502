"""The announce relay's event loop: inventory → request → block, with one upload at a time.

A node that has a block sends an inventory to each neighbour. The recipient requests the block from the first sender,
which serves requests in order: an upload starts when the previous one has been delivered. If both ends support compact
blocks, a compact block is sent. Reconstruction fails at random, and the missing part is then requested from the same
sender. This follows SimBlock (Aoki et al. 2019; Nagayama et al., arXiv:1912.04464; BIP 152).

Two exact optimizations make it fast. Only the earliest inventory to a node matters. And a delivery's time is known once
its request is served, so only requests are events, in order of (time, node). ``run_announce`` is plain Python that
numba can compile unchanged (chain/network/machine_code.py).
"""

import importlib.util
from collections.abc import Callable
from functools import cache
from heapq import heappop, heappush
from typing import Any, Final

from chain.network.loops import Short, open_heap

KIND_BITS: Final = 2
NODE_BITS: Final = 15
EVENT_BITS: Final = KIND_BITS + NODE_BITS
"""An event is packed into one integer: µs after the start, node, kind."""
NODE_MASK: Final = (1 << NODE_BITS) - 1
KIND_MASK: Final = (1 << KIND_BITS) - 1
INVENTORY: Final = 0
REQUEST: Final = 1
REQUEST_MISSING: Final = 2


def run_announce(  # noqa: PLR0912, PLR0915 - one loop on purpose: numba compiles it as it stands
    origin: int,
    relay: int,
    control_us: int,
    processing_us: int,
    first: Any,
    neighbor: Any,
    owner: Any,
    table_start: Any,
    extra: Any,
    transfer: Any,
    is_compact: Any,
    bandwidth: Any,
    tables: Any,
    inventory: Any,
    request: Any,
    block: Any,
    missing_request: Any,
    missing_block: Any,
    fails: Any,
    missing_bits: Any,
    reserved_first: Any,
    reserved_begin: Any,
    reserved_end: Any,
    busy: Any,
    best: Any,
    via: Any,
    arrival: Any,
    first_begin: Any,
    first_end: Any,
    missing_begin: Any,
    heap: Any = None,
) -> None:
    """Compute each node's ``arrival``, the edge it got the block over (``via``), and the uploads to it, in place.

    Times are µs after the start.

    Arrays by position (edge owner → neighbor): ``inventory`` is the delay of the inventory, or FAR if the link is
    closed; ``table_start`` and ``extra`` are latency table and lag; ``transfer`` and ``is_compact`` describe the first
    block message; ``bandwidth`` is in bit/s.

    Arrays by node: the latency levels of its four messages; ``fails``, whether it cannot reconstruct a compact block;
    ``missing_bits``. Outputs, with their initial values: ``busy`` (0) is the end of its last upload, ``best`` (FAR − 1)
    the earliest inventory, ``via`` (−1) the edge. The others start at FAR: ``arrival``, ``first_begin`` and
    ``first_end`` of the first upload to it, and ``missing_begin`` of the second.

    ``reserved_begin`` and ``reserved_end`` are uploads of earlier blocks, those of a node from ``reserved_first`` on.
    New uploads use the first gap that fits. ``heap`` provides memory for the events of compiled code.
    """
    node = origin
    time = moment = waiting = 0
    arrival[origin] = 0
    best[origin] = -1
    events = open_heap(heap)
    while True:
        # the node has had the block since `moment` and announces it
        if relay or node == origin:
            for edge in range(first[node], first[node + 1]):
                offer = moment + inventory[edge]
                target = neighbor[edge]
                if offer <= best[target]:
                    if offer == best[target] and (owner[via[target]] < node or (offer == time and target < node)):
                        continue  # ties go to the lowest node, unless already answered
                    best[target] = offer
                    via[target] = edge
                    due = offer + tables[table_start[edge] + request[target]] + extra[edge] + control_us
                    if due != first_end[target]:
                        first_end[target] = due  # provisional, until the upload is scheduled
                        heappush(events, (due << EVENT_BITS) | (target << KIND_BITS) | REQUEST)
                        waiting += 1
        # process events until the next node receives the block
        while True:
            if not waiting:
                return
            event = heappop(events)
            waiting -= 1
            time = event >> EVENT_BITS
            node = (event >> KIND_BITS) & NODE_MASK
            edge = via[node]
            latency = table_start[edge]
            sender = owner[edge]
            is_first = event & KIND_MASK == REQUEST
            if is_first:
                if best[node] < 0 or first_end[node] != time:
                    continue  # superseded by an earlier inventory
                best[node] = -1
                length = tables[latency + block[node]] + transfer[edge] + extra[edge]
            else:
                length = tables[latency + missing_block[node]] + processing_us + extra[edge]
                length += missing_bits[node] * 1_000_000 // bandwidth[edge]
            begin = max(time, busy[sender])
            for index in range(reserved_first[sender], reserved_first[sender + 1]):
                if begin + length > reserved_begin[index]:
                    begin = max(begin, reserved_end[index])
            moment = begin + length
            busy[sender] = moment
            if is_first:
                first_begin[node] = begin
                first_end[node] = moment
                if is_compact[edge] and fails[node]:
                    time = moment + tables[latency + missing_request[node]] + extra[edge] + control_us
                    heappush(events, (time << EVENT_BITS) | (node << KIND_BITS) | REQUEST_MISSING)
                    waiting += 1
                    continue
            else:
                missing_begin[node] = begin
            arrival[node] = moment
            break


def is_numba_installed() -> bool:
    """Return whether numba (the extra ``fast``) is installed, without importing it."""
    return importlib.util.find_spec("numba") is not None


@cache
def get_compiled(loop: Any = run_announce) -> Callable[..., None]:
    """Return a loop as machine code. It takes integers first, then arrays."""
    from chain.network.machine_code import load

    kinds = list(loop.__annotations__.values())
    return load(loop, kinds.count(int), kinds.count(Any) + kinds.count(Short))
