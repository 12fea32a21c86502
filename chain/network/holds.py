"""Items that reach a node, but are kept from it for a while.

A partition can't do this: once two sides meet, each learns all that the other knows. With holds, a node can get later
messages before earlier ones, and hear one node but not another, as an asynchronous network allows.
"""

from collections.abc import Iterable
from typing import NamedTuple

from chain.network.topology import IntArray


class Hold(NamedTuple):
    """Keeps the items of some senders from some receivers, if they arrive within a period."""

    senders: tuple[int, ...]
    receivers: tuple[int, ...]
    after_us: int
    until_us: int
    release_us: int
    """When the receivers get them."""

    def release(self, now_us: int) -> Hold:
        """Return the hold as ended now, unless it has ended before."""
        next_us = now_us + 1  # this moment's arrivals may have been handled
        return self._replace(release_us=min(self.release_us, next_us))


def apply_holds(holds: Iterable[Hold], origin: int, arrival: IntArray) -> IntArray:
    """Return when each node gets an item; the same array if nothing is held."""
    delivery = arrival
    for hold in holds:
        if origin not in hold.senders:
            continue
        for node in hold.receivers:
            at_us = arrival.item(node)
            if node != origin and hold.after_us < at_us < min(hold.until_us, hold.release_us):
                delivery = delivery.copy() if delivery is arrival else delivery
                delivery[node] = max(delivery.item(node), hold.release_us)
    return delivery
