"""State of the network at a point in time, for the map, the block strip and the header.

Everything is derived from the run's tables at ``at_us``. Messages in flight are interpolated between their arrival
times at both ends of a link, so the animation also runs backwards. The ring around a node that found a block and the
trail of the newest block last for ``glow_us`` of virtual time, which the screen adapts to the playback speed to keep
them visible.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

import numpy as np

from app.base.commands import name_key
from app.base.formatting import format_span, name_node, plural
from app.base.models import BlockSpread, HeadGroup, MapFlight, MapLink, MapNode, MapView, Pulse
from app.run.blocks.heads import get_canonical, list_node_heads, name_block
from app.run.faults.byzantine import list_dishonest
from app.run.faults.liveness import get_interval_us, is_halted
from app.run.protocols.presentation import count_proposers, get_hash_rate, get_making, get_presentation
from chain.adversary.double_spending import DoubleSpending
from chain.consensus.block_tree import BlockRecord
from chain.network.propagation import Spread
from chain.simulation.world import World
from chain.units import HOUR, MINUTE, NEVER, SECOND, Hash, NodeId, TimeUs

MAX_FLIGHTS: Final = 160
MAX_TRAILS: Final = 600
"""Maximum number of links in the newest block's trail, sampled evenly."""
RECENT_BLOCKS: Final = 12
"""Number of latest blocks whose propagation is drawn."""
RECENT_TRANSACTIONS: Final = 80
BLOCK_WINDOW_US: Final = HOUR
TRANSACTION_WINDOW_US: Final = MINUTE


class Mining(NamedTuple):
    """Active miners or proposers at a point in time."""

    miners: int
    mean_us: int
    """Expected block interval at their hash rate; 0 without miners."""
    is_manual: bool
    proposers: int = 0
    """Running nodes that propose blocks without mining; 0 under proof of work."""
    role: str = ""
    """Name of their role; empty under proof of work."""
    secret: int = 0
    """Miners who don't show their blocks. They are not counted among the others."""
    halted_us: int | None = None
    """Time without a block if the chain has halted, except under proof of work."""


class Groups(NamedTuple):
    """Nodes grouped by head."""

    of: tuple[int, ...]
    """Group index by node."""
    groups: tuple[HeadGroup, ...]
    heads: tuple[BlockRecord, ...]
    """Head of each group."""
    offline: int


def _list_online(world: World, at_us: TimeUs) -> list[bool]:
    is_online = np.zeros(world.node_count, dtype=np.bool_)
    is_online[world.network.links.get_online(at_us)] = True
    return list(is_online.tolist())


def compute_groups(world: World, at_us: TimeUs) -> Groups:
    """Group the nodes by head. The canonical head comes first, so it always gets the first glyph and colour."""
    heads = [head.index for head in list_node_heads(world, at_us)]
    records = world.tree.records
    is_online = _list_online(world, at_us)
    counts: dict[int, int] = {}
    for head, online in zip(heads, is_online, strict=True):
        counts[head] = counts.get(head, 0) + online
    canonical = get_canonical(world, at_us).index
    order = sorted(
        counts, key=lambda head: (counts[head] == 0, head != canonical, -records[head].weight, -counts[head], head)
    )
    rank = {head: number for number, head in enumerate(order)}
    shown = [records[head] for head in order if counts[head]]
    groups = tuple(HeadGroup(name_block(world, record, at_us), counts[record.index]) for record in shown)
    return Groups(tuple(rank[head] for head in heads), groups, tuple(shown), is_online.count(False))


class NetworkPresenter:
    """Builds the views of one world. Unchanged parts are returned as the same tuples, so widgets can skip them."""

    def __init__(self, world: World) -> None:
        self.world = world
        self._nodes: tuple[MapNode, ...] = ()
        self._nodes_key: object = None
        self._links: tuple[MapLink, ...] = ()
        self._links_key: object = None

    def build_network(self, at_us: TimeUs) -> MapView:
        """Return the nodes and links at a point in time."""
        groups = compute_groups(self.world, at_us)
        return MapView(
            nodes=self._build_nodes(groups, at_us),
            links=self._build_links(at_us),
            groups=groups.groups,
            offline=groups.offline,
        )

    def build_view(self, at_us: TimeUs, glow_us: int) -> MapView:
        """Return the map at a point in time, with everything in flight."""
        newest = get_newest(self.world, at_us)
        return self.build_network(at_us)._replace(
            flights=tuple(iter_flights(self.world, at_us))[-MAX_FLIGHTS:],
            pulses=build_pulses(self.world, at_us, glow_us),
            spread=build_spread(self.world, newest, at_us) if newest.height else None,
            trails=build_trails(self.world, newest, at_us, glow_us),
        )

    def _build_nodes(self, groups: Groups, at_us: TimeUs) -> tuple[MapNode, ...]:
        world = self.world
        is_online = _list_online(world, at_us)
        bad = list_dishonest(world, at_us)
        key = (groups.of, is_online, bad, world.tables.owners)
        if key != self._nodes_key:
            self._nodes_key = key
            self._nodes = tuple(
                MapNode(
                    node=node,
                    name=name_node(world, node),
                    location=location.city,
                    latitude=location.latitude,
                    longitude=location.longitude,
                    group=group,
                    is_online=online,
                    is_hostile=node in bad,
                )
                for node, (location, group, online) in enumerate(
                    zip(world.network.places, groups.of, is_online, strict=True)
                )
            )
        return self._nodes

    def _build_links(self, at_us: TimeUs) -> tuple[MapLink, ...]:
        links = self.world.network.links
        if links.changed_us == 0:
            key: object = "all open"
        else:
            is_open = tuple(links.is_open(index, at_us) for index in range(len(links.topology.links)))
            key = is_open, links.get_new_links(at_us)
        if key != self._links_key:
            self._links_key = key
            self._links = tuple(
                MapLink(one, other, key != "all open" and is_cut(self.world, index, at_us))
                for index, (one, other) in enumerate(links.topology.links)
            ) + tuple(MapLink(one, other, False) for one, other in links.get_new_links(at_us))
        return self._links


def is_cut(world: World, link: int, at_us: TimeUs) -> bool:
    """Return whether a link is closed although both nodes are online."""
    links = world.network.links
    return not links.is_open(link, at_us) and all(links.is_online(node, at_us) for node in links.topology.links[link])


def get_newest(world: World, at_us: TimeUs) -> BlockRecord:
    """Return the latest published block, or genesis."""
    return world.tree.records[max(0, world.tree.count_published(at_us) - 1)]


def get_spread(world: World, record: BlockRecord) -> Spread | None:
    """Return a block's propagation; None for genesis."""
    return world.spreads.get(Hash(record.hash))


# Animation -------------------------------------------------------------------------------------------------------


def iter_flights(world: World, at_us: TimeUs) -> Iterator[MapFlight]:
    """Yield the messages in flight: transactions first, so that blocks are drawn on top."""
    records = world.transactions.records
    stop = records.count_submitted(at_us)
    sent = records[max(0, stop - RECENT_TRANSACTIONS) : stop]
    recent = [("transaction", record.spread) for record in sent if record.submitted_us > at_us - TRANSACTION_WINDOW_US]
    published = world.tree.count_published(at_us)
    found = world.tree.records[max(1, published - RECENT_BLOCKS) : published]
    recent += [
        ("block", world.spreads[record.hash]) for record in found if record.published_us > at_us - BLOCK_WINDOW_US
    ]
    if recent:  # most have arrived everywhere
        arrival = np.array([spread.arrival for _, spread in recent])
        for index in np.flatnonzero(((arrival > at_us) & (arrival < NEVER)).any(axis=1)).tolist():
            kind, spread = recent[index]
            yield from iter_hops(spread, kind, at_us)


def iter_hops(spread: Spread, kind: str, at_us: int) -> Iterator[MapFlight]:
    """Yield the hops of one propagation that are under way."""
    arrival = spread.arrival
    parent = spread.parent
    is_under_way = (arrival > at_us) & (arrival < NEVER) & (parent >= 0)
    for node in np.flatnonzero(is_under_way).tolist():
        source = int(parent.item(node))
        start_us = int(arrival.item(source))
        end_us = int(arrival.item(node))
        if start_us <= at_us:
            yield MapFlight(kind, source, node, (at_us - start_us) / (end_us - start_us))  # type: ignore[arg-type]


def build_trails(world: World, newest: BlockRecord, at_us: TimeUs, glow_us: int) -> tuple[tuple[int, int], ...]:
    """Return the links that the newest block has recently travelled."""
    spread = get_spread(world, newest)
    if spread is None or at_us - newest.published_us > glow_us + MINUTE:
        return ()
    reached = (spread.arrival <= at_us) & (spread.arrival > at_us - glow_us) & (spread.parent >= 0)
    nodes = np.flatnonzero(reached).tolist()
    some = nodes[:: 1 + len(nodes) // (MAX_TRAILS + 1)]  # thousands would clutter the map and take too long to draw
    return tuple((int(spread.parent.item(node)), node) for node in some)


def build_pulses(world: World, at_us: TimeUs, glow_us: int) -> tuple[Pulse, ...]:
    """Return a ring for each node that has just published a block."""
    published = world.tree.count_published(at_us)
    return tuple(
        Pulse(record.origin, (at_us - record.published_us) / glow_us)
        for record in world.tree.records[max(1, published - RECENT_BLOCKS) : published]
        if at_us - record.published_us < glow_us
    )


def build_spread(world: World, record: BlockRecord, at_us: TimeUs) -> BlockSpread:
    """Return a block's coverage, and the time until it reached the latest of these nodes."""
    spread = get_spread(world, record)
    assert spread is not None
    reached = spread.count_known(at_us)
    elapsed_us = int(spread.arrival[spread.arrival <= at_us].max()) - spread.start_us
    elapsed = format_span(elapsed_us) if elapsed_us else "0 s"
    return BlockSpread(f"block #{record.height}", reached / world.node_count, elapsed)


# Block production ------------------------------------------------------------------------------------------------


def compute_mining(world: World, at_us: TimeUs) -> Mining:
    """Return the active miners or proposers."""
    secret = [node for node in list_dishonest(world, at_us) if _is_secret(world, node, at_us)]
    running = (agent for agent in world.consensus.agents if world.network.links.is_online(agent, at_us))
    rates = [get_hash_rate(world, node, at_us) for node in running if node not in secret]
    total = sum(rates)
    miners = sum(rate > 0 for rate in rates)
    # the next block takes about as much work as the last one
    work = get_presentation(world).get_work(get_canonical(world, at_us).state)
    mean_us = work * SECOND // total if total else 0
    waited_us = at_us - get_canonical(world, at_us).published_us
    mining = Mining(miners, mean_us, get_interval_us(world) is None, secret=len(secret))
    if get_making(world) == "found":
        return mining
    proposers, role = count_proposers(world, at_us)
    return mining._replace(proposers=proposers, role=role, halted_us=waited_us if is_halted(world, at_us) else None)


def _is_secret(world: World, node: NodeId, at_us: TimeUs) -> bool:
    """Return whether a node mines a secret chain to take a payment back."""
    agent = world.consensus.agents[node]
    later = world.tree.records[world.tree.count_published(at_us) :]
    if not isinstance(agent, DoubleSpending):
        return False
    shown = next((record for record in later if record.origin == node), None)
    return shown.published_us > shown.block.header.time_us if shown is not None else not agent.is_over


def describe_mining(mining: Mining) -> str:
    """Return the caption at the end of the block strip."""
    if mining.is_manual:
        return f"manual mining · press {name_key('do.mine')}"
    if mining.role and not mining.proposers:
        return f"no {mining.role} is running"
    if mining.halted_us is not None:
        return f"halted · no block for {format_span(mining.halted_us // SECOND * SECOND or mining.halted_us)}"
    if mining.role:
        return f"{plural(mining.proposers, mining.role)} running"
    if not mining.miners:
        return "no miner is running"
    who = plural(mining.miners, "honest miner") if mining.secret else f"{plural(mining.miners, 'miner')} at work"
    return f"{who} · about {format_span(mining.mean_us)} a block" if mining.mean_us else who
