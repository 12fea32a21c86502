"""A twin excuses a standstill only where its key is more than the protocol tolerates."""

import pytest

from chain.lab.chaos.finality import FinalityChecker
from chain.lab.chaos.progress import find_halt_reason
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.commands import StartTwin


@pytest.mark.parametrize(
    ("protocol", "nodes", "is_excused"),
    [("tendermint", 3, True), ("tendermint", 4, False), ("raft", 6, True), ("proof-of-work", 3, False)],
)
def test_one_twin_among_some_nodes(protocol, nodes, is_excused):
    settings = {"consensus.protocol": protocol, "network.nodes": nodes}
    run = build(apply_settings(load_scenario("", "twins"), settings), 1)
    finality = FinalityChecker(run)
    run.submit(StartTwin(1, 0))
    finality.check()
    assert ("twins" in find_halt_reason(run, finality)) == is_excused
