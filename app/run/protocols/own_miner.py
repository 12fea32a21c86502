"""The miner that pays into the user's wallet: the hash rate that it starts with, and what it can expect."""

from collections.abc import Iterable
from typing import Final

from app.base.formatting import format_span, name_node
from app.run.blocks.heads import get_node_head
from app.run.faults.liveness import get_groups, get_interval_us
from app.run.protocols.presentation import get_hash_rate, get_presentation
from chain.consensus.difficulty import compute_work, decode_compact
from chain.consensus.mining import HashingAgent
from chain.consensus.proof_of_work import WorkState
from chain.simulation.apply import MAX_HASH_RATE_PER_S
from chain.simulation.world import World
from chain.units import SECOND, TimeUs

WEAK_PERCENT: Final = 5
"""With less of the hash rate, a newcomer would give up before the first block."""
RAISED_PERCENT: Final = 10


def find_starting_rate(world: World, node: int) -> int | None:
    """Return a higher hash rate for a miner that would hardly ever win, unless somebody has chosen its present one."""
    miner = world.consensus.find(HashingAgent, node)
    total = _sum_rates(world, world.consensus.agents, world.now_us)
    if miner is None or miner.list_rate_changes() or 100 * miner.hash_rate_per_s >= WEAK_PERCENT * total:
        return None
    others = total - miner.hash_rate_per_s
    return min(MAX_HASH_RATE_PER_S, others * RAISED_PERCENT // (100 - RAISED_PERCENT))


def describe_prospects(world: World, node: int, at_us: TimeUs) -> str:
    """Return a miner's share of the running hash rate and its average time for a block, or why it finds none."""
    name = name_node(world, node)
    rate = get_hash_rate(world, node, at_us)
    online = world.network.links.get_online(at_us).tolist()
    if node not in online:
        return f"{name} is switched off, so it finds no blocks."
    if get_interval_us(world) is None:
        return f"{name} finds a block only when you choose “Mine now”."
    if not rate:
        return f"{name} has no hash rate, so it finds no blocks by itself."
    work = _compute_next_work(world, node, at_us)
    wait = f" and averages a block every {format_span(work * SECOND // rate)}" if work else ""
    whole = "hash rate" if len(online) == world.node_count else "running hash rate"
    return f"{name} has {_format_share(rate, _sum_rates(world, online, at_us))} of the {whole}{wait}."


def warn_of_split(world: World, node: int, at_us: TimeUs) -> str:
    """Return what a running miner risks while it can't reach all others; empty if it can."""
    online = world.network.links.get_online(at_us).tolist()
    groups = get_groups(world, at_us).tolist()
    apart = _sum_rates(world, (other for other in online if groups[other] != groups[node]), at_us)
    if node not in online or not apart:
        return ""
    return "This miner is cut off from other miners, so new rewards may be lost."


def _sum_rates(world: World, nodes: Iterable[int], at_us: TimeUs) -> int:
    return sum(get_hash_rate(world, node, at_us) for node in nodes)


def _compute_next_work(world: World, node: int, at_us: TimeUs) -> int:
    """Return the hashes that a block takes on a miner's own chain; 0 if the protocol doesn't say."""
    state = get_node_head(world, node, at_us).state
    if isinstance(state, WorkState):  # its difficulty changes in leaps, so the last block's may be far off
        return compute_work(decode_compact(state.next_bits))
    return get_presentation(world).get_work(state)


def _format_share(rate: int, total: int) -> str:
    if 100 * rate < total:
        return "under 1 %"
    return "over 99 %" if 0 < 100 * (total - rate) < total else f"{100 * rate / total:.0f} %"
