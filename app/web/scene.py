"""A moment of a run as the page in a tab draws it: the map with its cables, a spreading message, and the chain."""

from dataclasses import dataclass
from itertools import takewhile
from typing import Final, Literal

import numpy as np

from app.base.formatting import name_simulated
from app.views.network.map import compute_groups, get_newest, get_spread
from app.web.blocks import ClassBlockModel, get_block_id, get_leading_head, list_blocks
from app.web.nodes import build_map, group_nodes
from chain.consensus.block_tree import BlockRecord
from chain.network.propagation import Spread
from chain.node.transaction_records import TransactionRecord
from chain.simulation.world import World
from chain.units import SECOND, TimeUs

MAX_LINKS: Final = 300
"""More cables would cover the map."""
WAVE_US: Final = 3 * SECOND
"""Later arrivals of a message, such as those after a partition, are not part of its wave."""


@dataclass
class Geography:
    """What stays the same during a run."""

    land: str
    positions: list[tuple[int, int]]
    links: list[tuple[int, int]]
    names: list[str]


@dataclass
class MapWave:
    """The way of a message through the network."""

    id: str
    kind: Literal["block", "payment"]
    hops: list[tuple[int, int, float, float]]
    """Source, target, start and end. Times are parts of the whole."""


@dataclass
class Scene:
    """A moment of a network."""

    height: int
    groups: str
    legend: dict[str, str]
    chain: list[ClassBlockModel]
    closed: list[int]
    """The links that are cut."""
    new_links: list[tuple[int, int]]
    """Those of nodes that have lost their neighbours, and found others."""
    wave: MapWave | None
    starred: list[str]
    """The blocks with the payment that the page is about."""


def list_links(world: World) -> list[tuple[int, int]]:
    """Return the links that the map shows."""
    links = world.network.links.topology.links
    return [(int(one), int(other)) for one, other in links] if len(links) <= MAX_LINKS else []


def build_geography(world: World) -> Geography:
    """Return the map of a run."""
    land, positions = build_map(world)
    names = [f"{location.city} ({name_simulated(world, node)})" for node, location in enumerate(world.network.places)]
    return Geography(land, positions, list_links(world), names)


def build_wave(name: str, kind: Literal["block", "payment"], spread: Spread) -> MapWave:
    """Return the hops of a message."""
    begin_us = int(spread.arrival.min())
    reached = np.flatnonzero((spread.arrival < begin_us + WAVE_US) & (spread.parent >= 0)).tolist()
    span_us = max((spread.arrival_us(node) - begin_us for node in reached), default=0) or 1

    def get_part(node: int) -> float:
        return round((spread.arrival_us(node) - begin_us) / span_us, 2)

    hops = [(spread.parent_of(node), node, get_part(spread.parent_of(node)), get_part(node)) for node in reached]
    return MapWave(name, kind, hops[:MAX_LINKS])


def _list_cut(world: World, at_us: TimeUs) -> list[int]:
    """Return the closed links, except those that are closed because a node is switched off."""
    links = world.network.links
    between_running = (
        link for link, ends in enumerate(list_links(world)) if all(links.is_online(node, at_us) for node in ends)
    )
    return [link for link in between_running if not links.is_open(link, at_us)]


def _list_blocks(world: World, at_us: TimeUs, leader: BlockRecord) -> list[ClassBlockModel]:
    """Return the recent blocks. While some node follows a branch, it is a rival, however far behind."""
    blocks = list_blocks(world, at_us, leader)
    followed = {
        get_block_id(record)
        for head in compute_groups(world, at_us).heads
        for record in takewhile(lambda record: record.height >= blocks[0].height, world.tree.iter_branch(head))
    }
    for block in blocks:
        if block.state == "lost" and block.id in followed:
            block.state = "rival"
    return blocks


def build_scene(world: World, at_us: TimeUs, payment: TransactionRecord | None = None) -> Scene:
    """Return a moment with the wave of its newest block, or of a payment that is newer."""
    newest = get_newest(world, at_us)
    spread = get_spread(world, newest)
    wave = None if spread is None else build_wave(get_block_id(newest), "block", spread)
    if payment is not None and newest.published_us < payment.submitted_us <= at_us:
        wave = build_wave(payment.id.hex(), "payment", payment.spread)
    groups, legend = group_nodes(world, at_us)
    leader = get_leading_head(world, at_us)
    return Scene(
        height=leader.height,
        groups=groups,
        legend=legend,
        chain=_list_blocks(world, at_us, leader),
        closed=_list_cut(world, at_us),
        new_links=[(int(one), int(other)) for one, other in world.network.links.get_new_links(at_us)][:MAX_LINKS],
        wave=wave,
        starred=[get_block_id(world.tree.records[index]) for index in (payment.blocks if payment else ())],
    )
