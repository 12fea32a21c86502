"""Every shipped scenario runs with fewer and more nodes under every protocol, or is refused with a reason."""

import os
from contextlib import suppress

import pytest

from app.run.saves.starting import list_scenarios, read_shipped_scenario
from chain.consensus.registry import PROTOCOLS
from chain.errors import InvalidScenario
from chain.lab.compare import compute_score
from chain.scenario import apply_settings, build, compute_stakes
from chain.units import SECOND


@pytest.mark.slow
@pytest.mark.parametrize("name", list_scenarios() if os.environ.get("CHAINROOM_FULL") else ["eos", "attack-collusion"])
def test_a_scenario_of_another_size_runs_or_is_refused(name: str) -> None:
    scenario = read_shipped_scenario(name)
    usual = scenario.network.nodes
    for nodes in {1, 3, min(100, max(1, usual // 2)), min(150, 2 * usual)}:
        for protocol in PROTOCOLS:
            with suppress(InvalidScenario):
                run = build(apply_settings(scenario, {"network.nodes": nodes, "consensus.protocol": protocol}))
                run.run_until(SECOND)
                compute_score(run)


def test_a_smaller_network_keeps_the_first_stakes() -> None:
    scenario = read_shipped_scenario("eos")
    smaller = apply_settings(scenario, {"network.nodes": 21})
    assert compute_stakes(smaller) == compute_stakes(scenario)[:21]
    assert build(smaller).world.node_count == 21
