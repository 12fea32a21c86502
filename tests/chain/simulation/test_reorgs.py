"""Reorgs as counted in the report, checked against the head of every node at every arrival.

Under proof of work, the report uses the arrays of the block tree. Under GHOST and Gasper, it evaluates the fork choice
where there are forks.
"""

from typing import Any

import pytest

from chain.simulation import commands as c
from chain.simulation.report import compute_reorgs
from chain.simulation.simulation import Simulation
from chain.simulation.world import World
from chain.units import NEVER, SECOND, NodeId, TimeUs


def count_by_hand(world: World) -> dict[str, int]:
    """Compute the head of every node whenever it receives a block."""
    count = max_depth = 0
    for node in range(world.node_count):
        head = world.tree.records[0]
        for time_us in sorted({int(record.known_us[node]) for record in world.tree.records[1:]}):
            if time_us < NEVER and time_us <= world.now_us:
                new = world.view(NodeId(node), TimeUs(time_us)).get_head()
                depth = head.height - world.tree.get_fork_point(head, new).height
                count = count + (depth > 0)
                max_depth = max(max_depth, depth)
                head = new
    return {"count": count, "max_depth": max_depth}


@pytest.fixture
def run_divided(start: Any) -> Any:
    """Run a scenario in which the network is split into halves for a while."""

    def run(name: str, *settings: str) -> Simulation:
        simulation: Simulation = start(name, 5, *settings)
        simulation.run_until(TimeUs(60 * SECOND))
        simulation.submit(c.Partition(((0, 1, 2),)))
        simulation.run_until(TimeUs(120 * SECOND))
        simulation.submit(c.Heal())
        simulation.run_until(TimeUs(200 * SECOND))
        return simulation

    return run


@pytest.mark.parametrize("protocol", ["proof-of-work", "ghost", "proof-of-authority"])
def test_reorgs_match_a_brute_force_count(run_divided: Any, protocol: str) -> None:
    settings = (f"consensus.protocol={protocol}", "network.nodes=6", "consensus.interval=3s")
    world = run_divided("classroom", *settings).world
    found = compute_reorgs(world)
    assert found == count_by_hand(world)
    assert found["count"] >= 1


def test_counts_gasper_reorgs_decided_by_votes(run_divided: Any) -> None:
    world = run_divided("classroom-pos", "network.nodes=6", "consensus.interval=3s").world
    found = compute_reorgs(world)
    assert found["count"] >= 1
    assert found["max_depth"] == count_by_hand(world)["max_depth"]


def test_instant_finality_has_no_reorgs(run_divided: Any) -> None:
    world = run_divided("classroom", "consensus.protocol=tendermint", "network.nodes=6", "consensus.interval=3s").world
    assert compute_reorgs(world) == {"count": 0, "max_depth": 0}
