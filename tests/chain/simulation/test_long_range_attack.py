"""Old keys fool a newcomer without a recent checkpoint, and nobody else."""

import pytest

from app.run.faults.syntax import parse_fault
from app.run.saves.starting import read_shipped_scenario
from chain.scenario import apply_settings, build
from chain.simulation.facts import find_strays
from chain.units import SECOND, TimeUs

NEWCOMER = 11
STAYED = (9, 10)


@pytest.mark.parametrize("seed", [1, 2])
@pytest.mark.parametrize(
    ("keys", "checkpoint", "is_fooled"),
    [(9, "", True), (9, "checkpoint=3m", True), (9, "checkpoint=10s", False), (7, "", False)],
)
def test_only_a_newcomer_is_fooled(keys: int, checkpoint: str, is_fooled: bool, seed: int) -> None:
    settings = ["consensus.protocol=tendermint", "consensus.interval=5s", "traffic.rate_per_s=0.1"]
    run = build(apply_settings(read_shipped_scenario("classroom"), settings), seed)
    run.run_until(TimeUs(20 * SECOND))
    run.submit(parse_fault(f"long-range {' '.join(map(str, range(keys)))} after=2m {checkpoint}"))
    run.run_until(TimeUs(300 * SECOND))
    world = run.world
    forged = [record for record in world.tree.records if record.published_us == 140 * SECOND]
    assert len(forged) > 10
    assert all(forged[-1].known_us[node] < run.now_us for node in (*STAYED, NEWCOMER))
    assert find_strays(world, run.now_us) == ((NEWCOMER,) if is_fooled else ())
    up_to_date = [node for node in range(12) if world.view(node).get_head().published_us > 280 * SECOND]
    assert up_to_date == list(range(11 if is_fooled else 12))
