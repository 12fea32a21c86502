"""Races between chains: what secret blocks earn, and what a shop's node can see."""

from collections.abc import Collection, Iterable
from typing import Final

import numpy as np

from app.course.probe import Probe
from app.run.actions.language import TERAHASH, find_address
from app.run.blocks.heads import get_node_tip
from app.run.protocols.presentation import get_hash_rate
from app.views.network.branches import number_node
from chain.ledger.actions import Transfer
from chain.network.topology import label_parts
from chain.theory.double_spend import compute_double_spend, compute_nakamoto
from chain.theory.selfish_mining import compute_growth, compute_revenue_share

BLOCKS_PER_DAY: Final = 144
BLOCKS_PER_ADJUSTMENT: Final = 2016
MAX_CONFIRMATIONS: Final = 1000


def measure_confirmations_at(probe: Probe, node: str, name: str) -> int:
    """Return the confirmations of the latest payment to an account in a node's chain; 0 if it has none."""
    address = find_address(probe.world, name)
    head = get_node_tip(probe.world, probe.read_node(node), probe.at_us)
    for record in probe.world.tree.iter_branch(head):
        actions = (signed.transaction.action for signed in record.block.transactions)
        if any(isinstance(action, Transfer) and action.recipient == address for action in actions):
            return head.height - record.height + 1
    return 0


def measure_count_nodes(probe: Probe, nodes: str) -> int:
    """Return how many nodes a text names."""
    return len(probe.read_nodes(nodes))


def measure_faulty_hash_rate(probe: Probe) -> float:
    """Return the hash rate, in TH/s, that the nodes of the step's latest fault had when it began."""
    world = probe.world
    faults = [fault for fault in world.faults if probe.since_us <= fault.since_us < probe.at_us]
    return sum(get_hash_rate(world, node, fault.since_us) for fault in faults[-1:] for node in fault.nodes) / TERAHASH


def measure_hears(probe: Probe, node: str, others: str) -> bool:
    """Return whether open links lead from a node to one of some others."""
    labels = probe.world.network.links.compute_groups(probe.at_us)
    return any(labels[other] == labels[probe.read_node(node)] for other in probe.read_nodes(others))


def measure_weak_link(probe: Probe, node: str, peers: str, others: str) -> str:
    """Return a node whose failure would cut a node with some further peers off from some others; empty if none.

    If it is cut off already, that is the node itself.
    """
    home = probe.read_node(node)
    links = probe.world.network.links
    ends = [pair for index, pair in enumerate(links.topology.links) if links.is_open(index, probe.at_us)]
    ends += [*links.get_new_links(probe.at_us), *((home, peer) for peer in probe.read_nodes(peers))]
    targets = probe.read_nodes(others)
    count = probe.world.node_count
    if not _is_connected(count, ends, home, targets):
        return number_node(home)
    for lost in (lost for lost in range(count) if lost != home):
        if not _is_connected(count, (pair for pair in ends if lost not in pair), home, targets):
            return number_node(lost)
    return ""


def _is_connected(count: int, ends: Iterable[tuple[int, int]], home: int, targets: Collection[int]) -> bool:
    labels = label_parts(count, np.array([*ends], dtype=np.int64).reshape(-1, 2))
    return any(labels[target] == labels[home] for target in targets)


def measure_head_start_risk(_: Probe, percent: int, confirmations: int, blocks: int) -> float:
    """Return ``double_spend_risk`` for a thief who pays only once his secret branch is some blocks ahead."""
    _check_race(percent, confirmations)
    if not 0 <= blocks <= MAX_CONFIRMATIONS:
        raise ValueError(f"it takes a head start of 0 to {MAX_CONFIRMATIONS} blocks")
    return 100 * compute_double_spend(percent / 100, confirmations, 1 - blocks)


def measure_white_paper_risk(_: Probe, percent: int, confirmations: int) -> float:
    """Return the chance, in per cent, that section 11 of Bitcoin's white paper gives a thief."""
    _check_race(percent, confirmations)
    return 100 * compute_nakamoto(percent / 100, confirmations)


def _check_race(percent: int, confirmations: int) -> None:
    if not (0 <= percent <= 100 and 0 <= confirmations <= MAX_CONFIRMATIONS):
        raise ValueError(f"it takes 0 to 100 per cent, and up to {MAX_CONFIRMATIONS} confirmations")


def measure_selfish_share(_: Probe, percent: float, helpers: float) -> float:
    """Return a selfish pool's per cent of the chain's blocks, if so many per cent of the others join it in a tie."""
    if not (0 <= percent < 50 and 0 <= helpers <= 100):
        raise ValueError("it takes a pool below 50 per cent, and 0 to 100 per cent of the others")
    return 100 * compute_revenue_share(percent / 100, helpers / 100)


def measure_selfish_gain(probe: Probe, percent: float, days: float) -> float:
    """Return how many more blocks a Bitcoin pool can expect from some days of selfish mining than from honest mining.

    It begins just after an adjustment of the difficulty, and nobody joins it in a tie.
    """
    share = measure_selfish_share(probe, percent, 0) / 100
    growth = compute_growth(percent / 100)
    slow_days = min(days, BLOCKS_PER_ADJUSTMENT / BLOCKS_PER_DAY / growth)
    blocks = BLOCKS_PER_DAY * (growth * slow_days + days - slow_days)
    return share * blocks - percent / 100 * BLOCKS_PER_DAY * days
