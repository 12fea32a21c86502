"""Miners: hash rate, difficulty, income, and the chains that they follow."""

from functools import lru_cache
from itertools import islice
from typing import Final

from app.base.formatting import count_zeros
from app.course.playgrounds.fields import read_number
from app.course.playgrounds.playground import hash_text
from app.course.probe import Probe
from app.run.actions.language import TERAHASH
from app.run.attacks.war_game import GRACE_US
from app.run.blocks.heads import get_node_tip
from app.run.cache import per_world
from app.run.protocols.presentation import get_hash_rate
from chain.consensus.block_tree import BlockRecord
from chain.simulation.commands import TurnByzantine
from chain.theory.mining import compute_stale_share
from chain.units import SECOND, TimeUs

_get_large_counts: Final = per_world(dict[int, tuple[list[int], list[int]]])
"""For an amount of gas: how many blocks use more, among the first so many and on the branch of each block."""
MAX_HEIGHT: Final = 100_000
HASH_DIGITS: Final = 64
DIGIT_BITS: Final = 4
MAX_DELAY_INTERVALS: Final = 2
_compute_stale_share: Final = lru_cache(maxsize=256)(compute_stale_share)


def measure_nonce_zeros(probe: Probe) -> int:
    """Return the leading zeros of the hash of the text and nonce in the playground."""
    nonce = read_number(probe.fields.get("nonce", ""), 0, 10**15)
    return count_zeros(hash_text(f"{probe.fields.get('text', '')}{nonce}").hex())


def measure_tries_for_zeros(_: Probe, zeros: int) -> int:
    """Return how many hashes it takes on average to find one that begins with so many zeros: up to 64."""
    return 1 << DIGIT_BITS * max(0, min(HASH_DIGITS, zeros))


def measure_signers(probe: Probe, nodes: str) -> int:
    """Return how many of some nodes have a vote."""
    consensus = probe.world.consensus
    holdings = consensus.rules.get_holdings(probe.head.state, consensus.agents)
    return len(set(holdings.nodes) & set(probe.read_nodes(nodes)))


def measure_hash_rate(probe: Probe, nodes: str) -> float:
    """Return the hash rate of those of some nodes that are running, in TH/s."""
    rates = _list_rates(probe)
    return sum(rates[node] for node in probe.read_nodes(nodes)) / TERAHASH


def measure_hash_share(probe: Probe, nodes: str) -> float:
    """Return the share that some nodes have of the running miners' hash rate, from 0 to 1."""
    rates = _list_rates(probe)
    return sum(rates[node] for node in probe.read_nodes(nodes)) / max(1, sum(rates))


def measure_dishonest_share(probe: Probe) -> float:
    """Return the share of the hash rate of the miners that the step has turned Byzantine, from 0 to 1."""
    turns = (command for _, command in probe.iter_commands() if isinstance(command, TurnByzantine))
    latest = {turn.node: turn.behaviour for turn in reversed(list(turns))}
    rates = _list_rates(probe)
    return sum(rates[node] for node, behaviour in latest.items() if behaviour != "honest") / max(1, sum(rates))


def measure_miners_for_majority(probe: Probe) -> int:
    """Return the smallest number of running miners that have more than half of the hash rate."""
    rates = sorted(_list_rates(probe), reverse=True)
    return next((count for count in range(len(rates) + 1) if 2 * sum(rates[:count]) > sum(rates)), 0)


def measure_difficulty(probe: Probe) -> float:
    """Return the difficulty of the next block, as a multiple of the first block's."""
    traits = probe.world.consensus.traits
    if not traits.production.is_mined:
        raise TypeError("it needs proof of work")
    return traits.compute_next_work(probe.head.state) / traits.compute_next_work(probe.world.tree.records[0].state)


def measure_block_time(probe: Probe, blocks: int) -> float:
    """Return the mean seconds between the latest canonical blocks, up to so many."""
    latest = list(islice(probe.world.tree.iter_branch(probe.head), blocks + 1))
    return (latest[0].published_us - latest[-1].published_us) / SECOND / max(1, len(latest) - 1)


def measure_expected_stale(probe: Probe, delay_s: float, interval_s: float) -> float:
    """Return the share of blocks that go stale if all nodes mine equally, and each block reaches them after a delay.

    The interval is that between all blocks, stale or not. The formula has been checked up to two intervals.
    """
    if not 0 <= delay_s <= MAX_DELAY_INTERVALS * interval_s or not interval_s:
        raise ValueError(f"a delay of 0 to {MAX_DELAY_INTERVALS} intervals")
    return _compute_stale_share(delay_s / interval_s, probe.world.node_count)


def measure_subsidy(probe: Probe) -> float:
    """Return the new coins in the newest canonical block."""
    ledger = probe.world.setup.ledger
    return ledger.compute_subsidy(probe.head.height) / ledger.coin


def measure_mined_coins(probe: Probe) -> float:
    """Return the new coins in all canonical blocks."""
    ledger = probe.world.setup.ledger
    return sum(map(ledger.compute_subsidy, range(1, probe.head.height + 1))) / ledger.coin


def measure_mined_coins_by(probe: Probe, height: int) -> float:
    """Return the new coins in all blocks up to a height, which may lie in the future: up to 100 000."""
    if not 0 <= height <= MAX_HEIGHT:
        raise ValueError(f"a height from 0 to {MAX_HEIGHT}")
    ledger = probe.world.setup.ledger
    return sum(map(ledger.compute_subsidy, range(1, height + 1))) / ledger.coin


def measure_miners_income(probe: Probe) -> float:
    """Return the coins that the step's canonical blocks have paid their miners, in subsidies and tips."""
    ledger = probe.world.ledger
    subsidies = probe.sum_new_blocks("subsidies", lambda record: ledger.execution(record.hash).subsidy)
    tips = probe.sum_new_blocks("tips", lambda record: ledger.execution(record.hash).tips)
    return (subsidies + tips) / probe.world.setup.ledger.coin


def measure_empty_blocks(probe: Probe) -> int:
    """Return the number of the step's canonical blocks that have no transaction."""
    return probe.sum_new_blocks("empty", lambda record: not record.block.transactions)


def measure_own_blocks(probe: Probe, node: str, other: str) -> int:
    """Return the number of blocks in a node's chain that are not in another node's."""
    return _count_apart(probe, _get_head(probe, node, probe.at_us), _get_head(probe, other, probe.at_us))


def measure_abandoned_at(probe: Probe, node: str) -> int:
    """Return how many of the blocks that a node followed when the step began are no longer in its chain."""
    return _count_apart(probe, _get_head(probe, node, probe.since_us), _get_head(probe, node, probe.at_us))


def measure_blocks_above(probe: Probe, gas: int, node: str = "") -> int:
    """Return the number of blocks that use more than so much gas: in a node's chain, or else of all published."""
    tree = probe.world.tree
    published, on_branch = _get_large_counts(probe.world).setdefault(gas, ([0], []))
    for record in tree.records[len(on_branch) :]:
        is_large = record.block.header.gas_used > gas
        published.append(published[-1] + is_large)
        on_branch.append(is_large + (on_branch[record.parent.index] if record.parent else 0))
    if node:
        return on_branch[_get_head(probe, node, probe.at_us).index]
    return published[tree.count_published(probe.at_us)]


def measure_seconds_behind(probe: Probe, nodes: str) -> int:
    """Return the total seconds in which some nodes lacked one of the step's canonical blocks, as in a war game."""
    total_us = 0
    blocks = list(probe.iter_new_blocks())[::-1]
    for node in probe.read_nodes(nodes):
        counted_us = 0
        for record in blocks:
            begin_us = max(counted_us, record.published_us + GRACE_US)
            counted_us = max(counted_us, min(int(record.known_us[node]), probe.at_us))
            total_us += max(0, counted_us - begin_us)
    return total_us // SECOND


def _list_rates(probe: Probe) -> list[int]:
    """Return each node's hash rate just before the probe's moment, at which the next step's commands may be."""
    world = probe.world
    before_us = TimeUs(probe.at_us - 1)
    links = world.network.links
    nodes = range(world.node_count)
    return [get_hash_rate(world, node, before_us) if links.is_online(node, before_us) else 0 for node in nodes]


def _get_head(probe: Probe, node: str, at_us: TimeUs) -> BlockRecord:
    return get_node_tip(probe.world, probe.read_node(node), at_us)


def _count_apart(probe: Probe, head: BlockRecord, other: BlockRecord) -> int:
    return head.height - probe.world.tree.get_fork_point(head, other).height
