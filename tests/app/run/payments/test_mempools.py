"""A mempool that is remembered equals one that is computed anew, whatever has happened in between."""

import pytest

from app.run.blocks.heads import get_node_head
from app.run.faults.syntax import parse_fault
from app.run.payments.mempools import get_mempool
from app.run.saves.starting import read_shipped_scenario
from chain.scenario import apply_settings, build
from chain.units import SECOND, NodeId, TimeUs

SETTINGS = (
    "consensus.grind_hashes=0",
    "consensus.interval=15s",
    "ledger.gas_limit=45000",
    "ledger.expiry_us=25000000",
    "traffic.rate_per_s=0.15",
)
FAULTS = ("lag n01 n02 by 4s for 5m", "partition half for 3m", "churn for 5m", "crash n01 for 5s")


@pytest.mark.parametrize("fault", FAULTS)
def test_a_remembered_mempool_is_never_outdated(fault: str) -> None:
    run = build(apply_settings(read_shipped_scenario("classroom"), SETTINGS), 3)
    world = run.world
    latest = {}
    reused = 0
    for half_seconds in range(1, 900):
        run.run_until(TimeUs(half_seconds * SECOND // 2))
        if half_seconds == 120:
            run.submit(parse_fault(fault))
        for node in map(NodeId, (0, 1, 2, 11)):
            head = get_node_head(world, node, world.now_us)
            mempool = get_mempool(world, node, world.now_us, head)
            assert mempool == world.view(node, world.now_us).compute_mempool(head), (node, world.now_us)
            reused += bool(mempool.pending) and mempool is latest.get(node)
            latest[node] = mempool
    assert reused > 50
