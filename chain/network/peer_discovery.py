"""Peer discovery: nodes that lose their neighbours find new ones.

If a partition or offline nodes split one side into several parts, a node of each smaller part connects to the largest,
as in real networks. The new links last as long as their cause. Links closed manually or by a permission are not
replaced. Source: Bitcoin Core replaces lost outbound peers (``ThreadOpenConnections`` in net.cpp).
"""

from itertools import islice
from typing import Final

import numpy as np

from chain.network.links import Links
from chain.network.topology import Pair, label_parts
from chain.randomness import draw_below

ATTEMPTS: Final = 100
"""Maximum number of pairs drawn per part. Pairs that already have a link, which must be closed, are skipped."""


def find_new_links(links: Links, seed: int) -> tuple[Pair, ...]:
    """Return the links that reconnect each side of the network."""
    topology = links.topology
    sides = links.sides
    is_online = np.zeros(topology.nodes, dtype=np.bool_)
    is_online[links.get_online_now()] = True
    if is_online.all() and not sides.any():
        return ()
    ends = topology.ends
    lasting = links.find_lasting()
    one, other = sides[ends].T
    is_open = lasting & (one == other) & is_online[ends].all(axis=1)
    wholes, parts = (label_parts(topology.nodes, ends[mask]) for mask in (lasting, is_open))
    found: dict[tuple[int, int], dict[int, list[int]]] = {}
    for node in np.flatnonzero(is_online).tolist():
        side = found.setdefault((int(wholes[node]), int(sides[node])), {})
        side.setdefault(int(parts[node]), []).append(node)
    new_links: list[Pair] = []
    for side in found.values():
        largest, *rest = sorted(side.values(), key=lambda part: (-len(part), part[0]))
        for part in rest:
            pairs = (_draw_pair(part, largest, seed, attempt) for attempt in range(ATTEMPTS))
            new_links += islice((pair for pair in pairs if topology.get_link(*pair) is None), 1)
    return tuple(new_links)


def _draw_pair(part: list[int], largest: list[int], seed: int, attempt: int) -> Pair:
    key = ("new-peer", part[0], attempt)
    one = draw_below(seed, len(part), *key, 0)
    other = draw_below(seed, len(largest), *key, 1)
    return part[one], largest[other]
