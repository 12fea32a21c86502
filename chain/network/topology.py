"""Network topologies: ring, complete, random, random regular, small-world, or an explicit list of links.

Links are bidirectional. All topologies except ``explicit`` are connected: random and small-world networks get an extra
link for each separate part, and random regular ones are drawn again. Peers change only if a fault separates nodes
(chain/network/links.py).

Sources: random peers without duplicates and measured out-degrees as in SimBlock (Aoki et al. 2019); random regular
graphs after Steger & Wormald, "Generating random regular graphs quickly" (1999); small worlds after Watts & Strogatz,
Nature 393 (1998).
"""

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Final

import numpy as np
import numpy.typing as npt

from chain.errors import InvalidScenario
from chain.network.parameters import NetworkParameters
from chain.network.regions import OUT_DEGREES
from chain.randomness import draw_below, draw_shuffled, iter_below
from chain.work import LINK_WORK, spend

Pair = tuple[int, int]
IntArray = npt.NDArray[np.int64]
Mask = npt.NDArray[np.bool_]

MAX_ATTEMPTS: Final = 200
"""Maximum number of attempts to draw a random regular network."""


@dataclass(frozen=True, slots=True)
class Topology:
    """Links, and each node's neighbours in ascending order, in concatenated arrays.

    A position p in first[v] … first[v + 1] − 1 refers to the neighbour u = neighbor[p] of v = owner[p]. It also denotes
    a directed edge: u → v in arrays sorted by target, and v → u in arrays sorted by source. ``twin[p]`` is the position
    of the same link at its other end, so indexing with ``twin`` converts between the two orders.
    """

    nodes: int
    """Number of nodes."""
    links: tuple[Pair, ...]
    """Pairs of nodes, of which the first opened the connection. A link's ID is its index."""
    ends: IntArray = field(repr=False)
    """The same pairs as an array (links × 2)."""
    first: IntArray = field(repr=False)
    """Start of each node's neighbours (length nodes + 1)."""
    linked: IntArray = field(repr=False)
    """The nodes that have neighbours."""
    owner: IntArray = field(repr=False)
    """The node at each position (length 2 × links)."""
    neighbor: IntArray = field(repr=False)
    """The neighbour at each position."""
    link: IntArray = field(repr=False)
    """The link at each position."""
    twin: IntArray = field(repr=False)
    """The position of the same link at its other end."""

    def get_neighbors(self, node: int) -> list[int]:
        """Return the neighbours of a node, in ascending order."""
        neighbors: list[int] = self.neighbor[self.first[node] : self.first[node + 1]].tolist()
        return neighbors

    def get_links(self, node: int) -> list[int]:
        """Return the links of a node, in the order of its neighbours."""
        links: list[int] = self.link[self.first[node] : self.first[node + 1]].tolist()
        return links

    def get_link(self, one: int, other: int) -> int | None:
        """Return the link between two nodes, or None."""
        edge = self.find_index(one, other)
        return None if edge is None else self.link.item(edge)

    def find_index(self, one: int, other: int) -> int | None:
        """Return the position of the edge from a neighbour to a node, or None."""
        start = self.first.item(one)
        end = self.first.item(one + 1)
        edge = start + int(self.neighbor[start:end].searchsorted(other))
        return edge if edge < end and self.neighbor.item(edge) == other else None


def build_topology(parameters: NetworkParameters, seed: int) -> Topology:
    """Return the topology described by ``parameters``, drawn from ``seed``. Raises InvalidScenario."""
    degree = parameters.nodes if parameters.topology == "complete" else min(parameters.degree, parameters.nodes)
    spend(LINK_WORK * parameters.nodes * degree)
    return index_links(parameters.nodes, _BUILDERS[parameters.topology](parameters, seed))


@lru_cache(maxsize=8)
def index_links(nodes: int, links: tuple[Pair, ...]) -> Topology:
    """Return the topology of these links. Its arrays are read-only, so networks can share them."""
    ends = np.array(links, dtype=np.int64).reshape(-1, 2)
    target = np.concatenate([ends[:, 1], ends[:, 0]])
    source = np.concatenate([ends[:, 0], ends[:, 1]])
    link = np.tile(np.arange(len(links), dtype=np.int64), 2)
    order = np.lexsort((source, target))
    rank = np.empty(len(order), dtype=np.int64)
    rank[order] = np.arange(len(order))
    first = np.searchsorted(target[order], np.arange(nodes + 1)).astype(np.int64)
    twin = rank[(order + len(links)) % max(2 * len(links), 1)]
    arrays = (ends, first, np.flatnonzero(np.diff(first)), target[order], source[order], link[order], twin)
    for array in arrays:
        array.flags.writeable = False
    return Topology(nodes, links, *arrays)


def _build_ring(parameters: NetworkParameters, _seed: int) -> tuple[Pair, ...]:
    nodes = parameters.nodes
    return tuple((node, (node + 1) % nodes) for node in range(nodes if nodes > 2 else nodes - 1))


def _build_complete(parameters: NetworkParameters, _seed: int) -> tuple[Pair, ...]:
    return tuple((one, other) for one in range(parameters.nodes) for other in range(one + 1, parameters.nodes))


def _build_explicit(parameters: NetworkParameters, _seed: int) -> tuple[Pair, ...]:
    return parameters.edges


def _build_random(parameters: NetworkParameters, seed: int) -> tuple[Pair, ...]:
    """Let each node in turn open its connections to random nodes that are not its neighbours yet."""
    nodes = parameters.nodes
    wanted = _draw_out_degrees(parameters, seed)
    known: list[set[int]] = [{node} for node in range(nodes)]
    links: list[Pair] = []
    for node in range(nodes):
        peers = iter_below(seed, nodes, "topology/peer", node)
        most = min(len(known[node]) + wanted[node], nodes)
        while len(known[node]) < most:
            peer = next(peers)
            if peer not in known[node]:
                known[node].add(peer)
                known[peer].add(node)
                links.append((node, peer))
    return _join_parts(nodes, links, seed)


def _draw_out_degrees(parameters: NetworkParameters, seed: int) -> list[int]:
    """Return the number of connections each node opens, distributed by the measured shares."""
    if not parameters.degrees:
        return [parameters.degree] * parameters.nodes
    cumulative = OUT_DEGREES[parameters.degrees]
    return draw_by_quota(parameters.nodes, cumulative, seed, "topology/degree", lambda index: index + 1)


def draw_by_quota(
    count: int, cumulative: tuple[int, ...], seed: int, purpose: str, value: Callable[[int], int] = lambda index: index
) -> list[int]:
    """Return ``count`` values in random order, with frequencies that match the cumulative shares (rounded)."""
    ends = [count * total // cumulative[-1] for total in cumulative]
    ordered: list[int] = []
    for index, end in enumerate(ends):
        ordered += [value(index) for _ in range(len(ordered), end)]
    return [ordered[index] for index in draw_shuffled(seed, count, purpose)]


def _build_regular(parameters: NetworkParameters, seed: int) -> tuple[Pair, ...]:
    """Draw random regular graphs until one is connected. With a degree of 3 or more, the first one nearly always is."""
    nodes = parameters.nodes
    degree = parameters.degree
    if degree == 2:  # pairing could give several rings, so build a single ring in random order
        order = draw_shuffled(seed, nodes, "topology/regular")
        return tuple((order[index - 1], order[index]) for index in range(nodes))
    for attempt in range(MAX_ATTEMPTS):
        links = _pair_stubs(nodes, degree, seed, attempt)
        if links is not None and len(find_parts(nodes, links)) == 1:
            return tuple(links)
    raise InvalidScenario("network.degree", degree, f"a degree that a connected network of {nodes} nodes can have")


def _pair_stubs(nodes: int, degree: int, seed: int, attempt: int) -> list[Pair] | None:
    """Pair stubs at random, keep valid new links, and repeat with the rest. Return None if stubs remain."""
    stubs = [node for node in range(nodes) for _ in range(degree)]
    links: list[Pair] = []
    seen: set[Pair] = set()
    for turn in range(MAX_ATTEMPTS):
        order = draw_shuffled(seed, len(stubs), "topology/regular", attempt, turn)
        left: list[int] = []
        for index in range(0, len(stubs), 2):
            one, other = sorted((stubs[order[index]], stubs[order[index + 1]]))
            if one == other or (one, other) in seen:
                left += [one, other]
            else:
                seen.add((one, other))
                links.append((one, other))
        if not left:
            return links
        stubs = left
    return None


def _build_small_world(parameters: NetworkParameters, seed: int) -> tuple[Pair, ...]:
    """Connect each node to its nearest neighbours on a ring, then rewire some links to random nodes."""
    nodes = parameters.nodes
    known = [{node} for node in range(parameters.nodes)]
    lattice = [(node, (node + step) % nodes) for step in range(1, parameters.degree // 2 + 1) for node in range(nodes)]
    lattice = list({(min(pair), max(pair)): pair for pair in lattice}.values())
    for one, other in lattice:
        known[one].add(other)
        known[other].add(one)
    links = []
    for index, (one, other) in enumerate(lattice):
        end = other
        if draw_below(seed, 1000, "topology/rewire", index) < parameters.rewire_per_mille and len(known[one]) < nodes:
            end = next(
                candidate
                for candidate in iter_below(seed, nodes, "topology/rewired", index)
                if candidate not in known[one]
            )
            known[one].discard(other)
            known[other].discard(one)
            known[one].add(end)
            known[end].add(one)
        links.append((one, end))
    return _join_parts(nodes, links, seed)


def _join_parts(nodes: int, links: list[Pair], seed: int) -> tuple[Pair, ...]:
    """Return the links, plus one from each smaller connected component to the largest."""
    parts = sorted(find_parts(nodes, links), key=lambda part: (-len(part), part[0]))
    for part in parts[1:]:
        one = part[draw_below(seed, len(part), "topology/join", part[0], 0)]
        links = [*links, (one, parts[0][draw_below(seed, len(parts[0]), "topology/join", part[0], 1)])]
    return tuple(links)


def label_parts(nodes: int, ends: IntArray) -> IntArray:
    """Return a label per node. Nodes connected by these links share one."""
    one, other = ends.T
    labels = np.arange(nodes, dtype=np.int64)
    while True:
        lowest = labels.copy()
        np.minimum.at(lowest, one, labels[other])
        np.minimum.at(lowest, other, labels[one])
        if np.array_equal(lowest, labels):
            return labels
        labels = lowest[lowest]


def find_parts(nodes: int, links: Iterable[Pair]) -> list[list[int]]:
    """Return the connected components, each with its nodes in ascending order."""
    parts: dict[int, list[int]] = {}
    for node, label in enumerate(label_parts(nodes, np.array([*links], dtype=np.int64).reshape(-1, 2)).tolist()):
        parts.setdefault(label, []).append(node)
    return list(parts.values())


_BUILDERS: Final = {
    "ring": _build_ring,
    "complete": _build_complete,
    "random": _build_random,
    "regular": _build_regular,
    "small-world": _build_small_world,
    "explicit": _build_explicit,
}
