"""Soft and hard forks. A node is strict if its limit on blocks is at most some per cent of the original one."""

from app.course.probe import Probe
from app.run.commands.given_commands import iter_commands
from app.run.protocols.presentation import get_hash_rate
from app.views.network.branches import number_node
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import get_online_heads, is_ancestor
from chain.simulation.fault_kinds import BlockSize
from chain.units import TimeUs


def measure_strict_share(probe: Probe, percent: int) -> int:
    """Return the per cent of the running miners' hash rate that the strict ones have."""
    strict = find_strict(probe, percent)
    before_us = TimeUs(probe.at_us - 1)  # the next step's commands may be at this moment
    running = probe.world.network.links.get_online(before_us).tolist()
    rates = {node: get_hash_rate(probe.world, node, before_us) for node in running}
    return round(100 * sum(rate for node, rate in rates.items() if node in strict) / max(1, sum(rates.values())))


def measure_strict_lead(probe: Probe, percent: int) -> int:
    """Return by how many blocks the strict nodes' chain is higher than the others'; 0 if either kind is missing."""
    strict = find_strict(probe, percent)
    heads = _list_heads(probe)
    own = [head.height for node, head in heads.items() if node in strict]
    others = [head.height for node, head in heads.items() if node not in strict]
    return max(own) - max(others) if own and others else 0


def measure_limit_at(probe: Probe, node: str, percent: int) -> str:
    """Return `small` if a node is strict, and otherwise `large`."""
    return "small" if probe.read_node(node) in find_strict(probe, percent) else "large"


def measure_first_strict(probe: Probe, percent: int) -> str:
    """Return the name of the first strict node; empty if there is none."""
    strict = find_strict(probe, percent)
    return number_node(min(strict)) if strict else ""


def measure_dropped_large(probe: Probe, percent: int) -> int:
    """Return how many blocks that strict nodes reject all running nodes have abandoned during the step."""
    tree = probe.world.tree
    earlier = _list_heads(probe._replace(at_us=probe.since_us)).values()
    known_before = tree.count_published(probe.since_us)
    heads = _list_heads(probe).values()
    dropped = 0
    for record in tree.records[: tree.count_published(probe.at_us)]:
        if is_large(probe, record, percent) and not any(is_ancestor(probe.world, record, head) for head in heads):
            dropped += record.index >= known_before or any(is_ancestor(probe.world, record, head) for head in earlier)
    return dropped


def find_strict(probe: Probe, percent: int) -> set[int]:
    """Return the nodes whose latest change of rules has made them strict."""
    limits: dict[int, int] = {}
    for _, command in iter_commands(probe.world, 0, probe.at_us):
        if isinstance(command, BlockSize):
            limits = dict.fromkeys(command.find_target(probe.world).nodes, command.percent) | limits
    return {node for node in range(probe.world.node_count) if limits.get(node, 100) <= percent}


def is_large(probe: Probe, record: BlockRecord, percent: int) -> bool:
    """Return whether a block exceeds the strict limit."""
    return record.block.header.gas_used > probe.world.setup.ledger.gas_limit * percent // 100


def _list_heads(probe: Probe) -> dict[int, BlockRecord]:
    heads = get_online_heads(probe.world, probe.at_us)
    return {node: probe.world.tree.records[index] for node, index in heads.items()}
