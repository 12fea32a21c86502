"""State of links and nodes over time: closed links, offline nodes, partitions and lag.

A link is open unless it has been closed, crosses a partition, or has an offline node. ``open_since`` holds the time at
which it opened. Changes must be in order of time and are recorded, so past states can be queried. A link that closes at
c still delivers everything that arrives at or before c.

Links to new neighbours (chain/network/peer_discovery.py) follow those of the topology in the public arrays.

Arrays are replaced, never changed in place, so copies can share them.
"""

from bisect import bisect_right
from collections.abc import Iterable, Sequence
from copy import copy
from typing import Final

import numpy as np
import numpy.typing as npt

from chain.errors import InvalidInput
from chain.network.topology import IntArray, Mask, Pair, Topology, index_links, label_parts
from chain.units import NEVER, SECOND

FULL_BANDWIDTH: Final = 1000
"""Bandwidth of a link without lag, in thousandths of the measured one."""


class Links:
    """All links of a topology. At time 0 every link is open and every node online."""

    def __init__(self, topology: Topology) -> None:
        nodes = topology.nodes
        links = len(topology.links)
        self.topology = self.current = topology
        """``topology`` is the scenario's, and ``current`` also includes links to new neighbours."""
        self.new_links: tuple[Pair, ...] = ()
        """Links to new neighbours."""
        self._new_links_log: tuple[tuple[int, tuple[Pair, ...]], ...] = ((0, ()),)
        self.sides: IntArray = np.zeros(nodes, dtype=np.int64)
        """Each node's side of a partition caused by faults."""
        self.changed_us = 0
        """Time of the last change."""
        self.open_since: IntArray = np.zeros(links, dtype=np.int64)
        """Time at which each link last opened; NEVER if it is closed."""
        self.extra_us: IntArray = np.zeros(links, dtype=np.int64)
        """Latency that each link's lag and that of its two nodes add to a message."""
        self.bandwidth_per_mille: IntArray = np.full(links, FULL_BANDWIDTH, dtype=np.int64)
        """Each link's bandwidth in thousandths: the minimum of its own and its two nodes' setting."""
        self.is_all_open = True
        """Whether every link is open."""
        self.is_lagged = False
        """Whether any link has lag."""
        self.loss_percent: IntArray = np.zeros(links, dtype=np.int64)
        """Percentage of messages that each link loses, which are then sent again."""
        self.is_lossy = False
        """Whether any link loses messages."""
        self._closed = self._fault_closed = np.zeros(links, dtype=np.bool_)
        self._offline = np.zeros(nodes, dtype=np.bool_)
        self._group = np.zeros(nodes, dtype=np.int64)
        # lag of all links, followed by that of all nodes
        self._extra: IntArray = np.zeros(links + nodes, dtype=np.int64)
        self._fault_extra = self._extra
        self._bandwidth: IntArray = np.full(links + nodes, FULL_BANDWIDTH, dtype=np.int64)
        # times at which links closed, opened, closed …, and nodes went offline, online, offline …
        self._link_changes: dict[int, tuple[int, ...]] = {}
        self._node_changes: dict[int, tuple[int, ...]] = {}
        self._changes_us: tuple[int, ...] = ()  # of any kind

    def copy(self) -> Links:
        """Return an independent copy. It is cheap, since arrays and history are shared."""
        twin = copy(self)
        twin._link_changes = dict(self._link_changes)
        twin._node_changes = dict(self._node_changes)
        return twin

    def is_like(self, other: Links) -> bool:
        """Return whether both have the same open links, opening times, lag and loss."""
        arrays = (
            (links.open_since, links.extra_us, links.bandwidth_per_mille, links.loss_percent) for links in (self, other)
        )
        return all(np.array_equal(one, two) for one, two in zip(*arrays, strict=True))

    def get_node_lags(self) -> IntArray:
        """Return the latency in µs that each node's lag adds to messages it sends or receives."""
        return (self._extra + self._fault_extra)[len(self.topology.links) :]

    def is_open(self, link: int, at_us: int) -> bool:
        """Return whether a link was open at a time. At the time of a change, the new state applies."""
        return bisect_right(self._link_changes.get(link, ()), at_us) % 2 == 0

    def get_new_links(self, at_us: int) -> tuple[Pair, ...]:
        """Return the links to new neighbours at a time."""
        return self._new_links_log[bisect_right(self._new_links_log, at_us, key=lambda entry: entry[0]) - 1][1]

    def count_changes(self, at_us: int) -> int:
        """Return the number of changes up to a time. Links and nodes are in the same state as long as it is equal."""
        return bisect_right(self._changes_us, at_us)

    def is_online(self, node: int, at_us: int) -> bool:
        """Return whether a node was online at a time. At the time of a change, the new state applies."""
        return bisect_right(self._node_changes.get(node, ()), at_us) % 2 == 0

    def get_online(self, at_us: int) -> npt.NDArray[np.intp]:
        """Return the indices of the nodes that were online at a time."""
        is_online = np.ones(self.topology.nodes, dtype=np.bool_)
        for node in self._node_changes:
            is_online[node] = self.is_online(node, at_us)
        return np.flatnonzero(is_online)

    def compute_groups(self, at_us: int) -> IntArray:
        """Return a label per node. Nodes that were connected by open links at a time share one."""
        closed = [link for link in self._link_changes if not self.is_open(link, at_us)]
        new_links = np.array(self.get_new_links(at_us), dtype=np.int64).reshape(-1, 2)
        ends = np.delete(self.topology.ends, np.array(closed, dtype=np.int64), axis=0)
        return label_parts(self.topology.nodes, np.concatenate((ends, new_links)))

    def get_online_now(self) -> npt.NDArray[np.intp]:
        """Return the indices of the nodes that are online after the last change."""
        return np.flatnonzero(~self._offline)

    def is_online_now(self, node: int) -> bool:
        """Return whether a node is online after the last change."""
        return not self._offline.item(node)

    def get_changes(self, link: int) -> tuple[int, ...]:
        """Return the times at which a link closed, opened, closed …, in order."""
        return self._link_changes.get(link, ())

    def get_node_changes(self, node: int) -> tuple[int, ...]:
        """Return the times at which a node went offline, online, offline …, in order."""
        return self._node_changes.get(node, ())

    def close(self, links: Iterable[int], now_us: int) -> None:
        """Close links until ``open`` is called for them. Raises InvalidInput for a link that does not exist."""
        self._set_closed(links, now_us, closed=True)

    def open(self, links: Iterable[int], now_us: int) -> None:
        """Reopen closed links. A partition or an offline node may still keep them closed."""
        self._set_closed(links, now_us, closed=False)

    def set_online(self, node: int, online: bool, now_us: int) -> None:
        """Take a node offline, which closes all its links, or back online."""
        self._check_nodes([node])
        self._advance(now_us)
        if self.is_online_now(node) == online:
            return
        self._offline = self._offline.copy()
        self._offline[node] = not online
        self._node_changes[node] = (*self._node_changes.get(node, ()), now_us)
        self._refresh(now_us)

    def stop(self, nodes: Iterable[int], now_us: int) -> None:
        """Take many nodes offline at once."""
        self._advance(now_us)
        self._offline = self._offline.copy()
        for node in filter(self.is_online_now, nodes):
            self._offline[node] = True
            self._node_changes[node] = (*self._node_changes.get(node, ()), now_us)
        self._refresh(now_us)

    def partition(self, groups: Sequence[Iterable[int]], now_us: int) -> None:
        """Close all links between groups. Nodes not listed form another group.

        Replaces an earlier partition. Raises InvalidInput for a node that does not exist or is listed twice.
        """
        group = np.zeros_like(self._group)
        for index, nodes in enumerate(groups, start=1):
            for node in nodes:
                self._check_nodes([node])
                if group[node]:
                    sentence = f"Node {node} is in more than one group. Put each node in only one."
                    raise InvalidInput("partition", node, "each node in one group only", sentence=sentence)
                group[node] = index
        self._advance(now_us)
        self._group = group
        self._refresh(now_us)

    def heal(self, now_us: int) -> None:
        """End a partition. Links closed for other reasons stay closed."""
        self._advance(now_us)
        self._group = np.zeros_like(self._group)
        self._refresh(now_us)

    def set_lag(
        self,
        now_us: int,
        *,
        links: Iterable[int] = (),
        nodes: Iterable[int] = (),
        extra_us: int = 0,
        bandwidth_per_mille: int = FULL_BANDWIDTH,
    ) -> None:
        """Slow down links, or all links of nodes. Replaces their earlier lag; the default values end it.

        The latencies of a link and its two nodes are added. The lowest of their bandwidths applies.
        """
        if extra_us < 0 or not 1 <= bandwidth_per_mille <= FULL_BANDWIDTH:
            raise InvalidInput("lag", (extra_us, bandwidth_per_mille), "0 µs or more, and 1 to 1000 thousandths")
        links = list(links)
        nodes = list(nodes)
        self._check_links(links)
        self._check_nodes(nodes)
        self._advance(now_us)
        count = len(self.topology.links)
        indices = [*links, *(count + node for node in nodes)]
        self._extra = self._extra.copy()
        self._bandwidth = self._bandwidth.copy()
        self._extra[indices] = extra_us
        self._bandwidth[indices] = bandwidth_per_mille
        self._refresh_lag()

    def _refresh_lag(self) -> None:
        count = len(self.topology.links)
        ends = self.current.ends + len(self.topology.links)
        extra = self._extra + self._fault_extra
        self.extra_us = extra[ends].sum(axis=1)
        self.extra_us[:count] += extra[:count]
        self.bandwidth_per_mille = self._bandwidth[ends].min(axis=1)
        self.bandwidth_per_mille[:count] = np.minimum(self._bandwidth[:count], self.bandwidth_per_mille[:count])
        self.is_lagged = bool(extra.any() or (self._bandwidth != FULL_BANDWIDTH).any())

    def set_faults(
        self, now_us: int, closed: Mask, extra_us: IntArray, loss_percent: IntArray, sides: IntArray | None = None
    ) -> None:
        """Replace the combined effect of all faults, which adds to links closed or slowed down manually.

        ``extra_us`` holds the lag of all links, followed by that of all nodes. ``sides`` is None without a partition.
        """
        self._advance(now_us)
        self._fault_closed = closed
        self._fault_extra = extra_us
        self.loss_percent = np.append(loss_percent, np.zeros(len(self.new_links), dtype=np.int64))
        self.is_lossy = bool(loss_percent.any())
        self.sides = np.zeros_like(self.sides) if sides is None else sides
        self._refresh_lag()
        self._refresh(now_us)

    def build_shut(self) -> Links:
        """Return a copy in which every link is closed."""
        twin = self.copy()
        twin.open_since = np.full_like(self.open_since, NEVER)
        twin.is_all_open = False
        return twin

    def find_lasting(self) -> Mask:
        """Return whether each link of the topology is open apart from partitions and offline nodes."""
        one, other = self.sides[self.topology.ends].T
        return np.asarray(~self._closed & (~self._fault_closed | (one != other)))

    def set_new_links(self, new_links: tuple[Pair, ...], now_us: int) -> None:
        """Replace the links to new neighbours. All nodes reconnect, so every open link opens now."""
        own = len(self.topology.links)
        more = len(new_links)
        self._advance(now_us)
        self.new_links = new_links
        self._new_links_log = (*self._new_links_log, (now_us, new_links))
        self.current = index_links(self.topology.nodes, (*self.topology.links, *new_links)) if more else self.topology
        open_since = np.where(self.open_since[:own] == NEVER, np.int64(NEVER), now_us)
        self.open_since = np.append(open_since, np.full(more, now_us, dtype=np.int64))
        self.loss_percent = np.append(self.loss_percent[:own], np.zeros(more, dtype=np.int64))
        self._refresh_lag()

    def adapt(self, luck: IntArray | None, refusing: Iterable[int]) -> Links:
        """Return the links for one item: slower where it is lost, and closed to nodes that refuse it.

        Lost messages are sent again after one second, then two, four … (RFC 6298). ``luck`` holds a 12-digit decimal
        number per link, with two digits per attempt.
        """
        twin = self.copy()
        if luck is not None:
            lost_us = np.zeros_like(self.extra_us)
            is_lost = np.ones(len(lost_us), dtype=np.bool_)
            for attempt in range(6):
                is_lost &= luck // 100**attempt % 100 < self.loss_percent
                lost_us += np.where(is_lost, SECOND << attempt, 0)
            twin.extra_us = self.extra_us + lost_us
            twin.is_lagged = True
        if refusing := list(refusing):
            shut = np.isin(self.current.ends, refusing).any(axis=1)
            twin.open_since = np.where(shut, NEVER, self.open_since)
            twin.is_all_open = False
        return twin

    def _set_closed(self, links: Iterable[int], now_us: int, *, closed: bool) -> None:
        links = list(links)
        self._check_links(links)
        self._advance(now_us)
        self._closed = self._closed.copy()
        self._closed[links] = closed
        self._refresh(now_us)

    def _refresh(self, now_us: int) -> None:
        """Update which links are open, and record changes."""
        ends = self.topology.ends
        shut = (
            self._closed
            | self._fault_closed
            | self._offline[ends].any(axis=1)
            | (self._group[ends[:, 0]] != self._group[ends[:, 1]])
        )
        changed = np.flatnonzero((self.open_since[: len(shut)] == NEVER) != shut)
        self.open_since = self.open_since.copy()
        self.open_since[changed] = np.where(shut[changed], np.int64(NEVER), now_us)
        self.is_all_open = not shut.any()
        for link in changed.tolist():
            self._link_changes[link] = (*self._link_changes.get(link, ()), now_us)

    def _advance(self, now_us: int) -> None:
        if now_us < self.changed_us:
            raise InvalidInput("moment of a change of links", now_us, f"{self.changed_us} or later")
        self.changed_us = now_us
        self._changes_us += (now_us,)

    def _check_links(self, links: list[int]) -> None:
        for link in links:
            if not 0 <= link < len(self.topology.links):
                raise InvalidInput("link", link, between=(0, len(self.topology.links) - 1))

    def _check_nodes(self, nodes: list[int]) -> None:
        for node in nodes:
            if not 0 <= node < self.topology.nodes:
                raise InvalidInput("node", node, between=(0, self.topology.nodes - 1))
