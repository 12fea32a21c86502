"""Producers that ignore blocks with payments stop all payments only if they are a majority."""

import pytest

from app.run.saves.starting import read_shipped_scenario
from chain.scenario import apply_settings, build
from chain.simulation.commands import TurnByzantine
from chain.units import SECOND, TimeUs


@pytest.mark.parametrize(
    ("behaviour", "members", "is_stopped"), [("boycotting", 4, True), ("boycotting", 3, False), ("censoring", 6, False)]
)
def test_only_a_boycotting_majority_stops_payments(behaviour: str, members: int, is_stopped: bool) -> None:
    settings = ["consensus={protocol='delegated-proof-of-stake', irreversible='bitshares'}", "network.nodes=7"]
    run = build(apply_settings(read_shipped_scenario("classroom"), settings), 1)
    run.run_until(TimeUs(10 * SECOND))
    for node in range(members):
        run.submit(TurnByzantine(node, behaviour))
    run.run_until(TimeUs(240 * SECOND))
    branch = run.world.tree.iter_branch(run.world.get_canonical())
    settled = [record for record in branch if 10 * SECOND < record.published_us < 180 * SECOND]
    assert len(settled) > 20
    assert any(record.block.transactions for record in settled) is not is_stopped
