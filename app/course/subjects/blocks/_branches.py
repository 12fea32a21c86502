"""What lessons ask about the branches of a run (app/run/blocks/followed_chains.py)."""

from collections.abc import Sequence
from functools import reduce

from app.course.probe import Probe
from app.run.blocks.followed_chains import Branch
from chain.consensus.block_tree import BlockRecord
from chain.simulation.facts import get_online_heads
from chain.units import NodeId, TimeUs


def find_root(probe: Probe, branches: Sequence[Branch]) -> BlockRecord:
    """Return the newest block that nobody has disputed since the step began."""
    world = probe.world
    earlier = get_online_heads(world, TimeUs(max(0, probe.since_us - 1))).values()
    heads = [*(world.tree.records[index] for index in set(earlier)), *(branch.tip for branch in branches)]
    return reduce(world.tree.get_fork_point, heads, probe.head)


def find_final_height(probe: Probe, branch: Branch) -> int:
    """Return the height of the newest block of a branch that one of its followers holds final."""
    finals = (probe.world.view(NodeId(node), probe.at_us).get_finalized() for node in branch.followers)
    return max(final.height for final in finals)
