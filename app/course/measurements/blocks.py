"""Blocks, branches and finality."""

from itertools import pairwise

from app.course.probe import Probe
from app.run.blocks.heads import get_node_finalized, get_node_tip
from chain.simulation.facts import compute_wait, find_strays, get_online_heads
from chain.units import SECOND, TimeUs


def measure_height(probe: Probe) -> int:
    """Return the height of the canonical chain."""
    return probe.head.height


def measure_height_at(probe: Probe, node: str) -> int:
    """Return the height of the block that a node builds on."""
    return get_node_tip(probe.world, probe.read_node(node), probe.at_us).height


def measure_new_blocks(probe: Probe) -> int:
    """Return the number of canonical blocks that were published during the step."""
    return probe.sum_new_blocks("blocks", lambda _: 1)


def measure_seconds_without_block(probe: Probe) -> float:
    """Return the time since the newest canonical block, or since the step began if that is shorter."""
    return (probe.at_us - max(probe.since_us, probe.head.published_us)) / SECOND


def measure_share_of_blocks(probe: Probe, nodes: str) -> float:
    """Return the share that some nodes made of the step's canonical blocks, from 0 to 1."""
    makers = frozenset(probe.read_nodes(nodes))
    made = probe.sum_new_blocks(("made by", makers), lambda record: record.origin in makers)
    return made / max(1, measure_new_blocks(probe))


def measure_lost_blocks(probe: Probe) -> int:
    """Return the number of blocks that were published during the step and are not on the canonical chain."""
    tree = probe.world.tree
    published = tree.count_published(probe.at_us) - max(1, tree.count_published(TimeUs(probe.since_us - 1)))
    return published - measure_new_blocks(probe)


def measure_nodes_off_chain(probe: Probe) -> int:
    """Return the number of running nodes on another branch than the canonical chain. Being behind doesn't count."""
    return len(find_strays(probe.world, probe.at_us))


def measure_split_depth(probe: Probe) -> int:
    """Return how many blocks of its own the shorter of two branches has, if running nodes follow both; otherwise 0."""
    depths = [0]
    for index in set(get_online_heads(probe.world, probe.at_us).values()):
        head = probe.world.tree.records[index]
        fork = probe.world.tree.get_fork_point(head, probe.head)
        depths.append(min(head.height, probe.head.height) - fork.height)
    return max(depths)


def measure_final_height_at(probe: Probe, node: str) -> int:
    """Return the height of a node's newest final block."""
    return get_node_finalized(probe.world, probe.read_node(node), probe.at_us).height


def measure_deepest_reorg_at(probe: Probe, node: str) -> int:
    """Return the largest number of blocks that a node has abandoned at once during the step."""
    index = probe.read_node(node)
    arrivals = {TimeUs(int(record.known_us[index])) for record in probe.world.tree.records}
    times = sorted(time_us for time_us in arrivals if probe.since_us < time_us <= probe.at_us)
    heads = [get_node_tip(probe.world, index, time_us) for time_us in (probe.since_us, *times)]
    tree = probe.world.tree
    return max((old.height - tree.get_fork_point(old, new).height for old, new in pairwise(heads)), default=0)


def measure_largest_block_at(probe: Probe, node: str) -> int:
    """Return the gas used by the largest block of a node's chain."""
    head = get_node_tip(probe.world, probe.read_node(node), probe.at_us)
    return max(record.block.header.gas_used for record in probe.world.tree.iter_branch(head))


def measure_epochs_without_finality(probe: Probe) -> int:
    """Return the age of the newest final block, in epochs."""
    return compute_wait(probe.world, probe.at_us).epochs
