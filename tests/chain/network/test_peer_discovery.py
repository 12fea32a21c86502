"""Whatever a fault cuts off, each side stays connected: nodes that lose their neighbours find new ones."""

from itertools import pairwise

import numpy as np
import pytest

from chain.network.network import Network
from chain.network.parameters import NetworkParameters
from chain.units import NEVER, SECOND

SHAPES = (
    {"topology": "ring"},
    {"topology": "random", "degree": 2},
    {"topology": "regular", "degree": 3},
    {"topology": "explicit", "edges": tuple((0, node) for node in range(1, 12))},  # a star loses its centre
)


def partition(network: Network, sides: list[int], now_us: int) -> list:
    ends = network.topology.ends
    labels = np.array(sides)
    count = len(ends)
    closed = labels[ends[:, 0]] != labels[ends[:, 1]]
    none = np.zeros(count + len(sides), dtype=np.int64)
    return network.set_faults(now_us, closed, none, none[:count], labels)


@pytest.mark.parametrize("shape", SHAPES, ids=lambda shape: shape["topology"])
@pytest.mark.parametrize("relay", ["push", "announce"])
def test_discovered_links_connect_each_side_until_the_partition_heals(shape: dict, relay: str) -> None:
    for seed in range(0, 10, 3):
        network = Network(NetworkParameters(nodes=12, relay=relay, **shape), seed, finds_peers=True)
        items = [network.publish(b"%d" % origin, origin, 0, 100_000, "block") for origin in range(3)]
        now_us = int(np.median(items[0].arrival))  # some have it, and some are waiting for it
        sides = [(seed >> node % 5 & 1) + (node > 8) for node in range(12)]
        changed = {spread.key: spread for spread in partition(network, sides, now_us)}
        groups = network.get_groups().tolist()
        assert len(set(zip(groups, sides, strict=True))) == len(set(groups)) == len(set(sides))
        for before in items:
            after = changed.get(before.key, before)
            was_known = before.arrival <= now_us
            assert (after.arrival[was_known] == before.arrival[was_known]).all(), "the past stands"
            assert (after.arrival[~was_known] > now_us).all()
            reached = {sides[node] for node in np.flatnonzero(was_known)}
            assert ((after.arrival < NEVER) == np.isin(sides, list(reached))).all(), "its side gets it, and no other"
        network.set_online(5, False, now_us + SECOND)
        running = [node for node in range(12) if node != 5]
        assert len({network.get_groups()[node] for node in running}) == len({sides[node] for node in running})
        network.set_online(5, True, now_us + 2 * SECOND)
        partition(network, [0] * 12, now_us + 3 * SECOND)
        assert network.links.current is network.topology
        assert not network.links.get_new_links(now_us + 3 * SECOND)
        assert all((flight.arrival < NEVER).all() for flight in network.get_flights())


def test_a_manually_closed_link_is_not_replaced() -> None:
    network = Network(NetworkParameters(nodes=6, topology="ring"), 1, finds_peers=True)
    network.close_links(network.topology.get_links(2), 1)
    partition(network, [0, 0, 0, 0, 1, 1], 2)
    groups = network.get_groups().tolist()
    assert groups.count(groups[2]) == 1
    assert groups[0] == groups[1] == groups[3]


def test_a_ring_splits_without_peer_discovery() -> None:
    """As under rules versions 2 and 3."""
    network = Network(NetworkParameters(nodes=6, topology="ring"), 1)
    partition(network, [0, 1] * 3, 1)
    assert all(one != other for one, other in pairwise(network.get_groups().tolist()))
