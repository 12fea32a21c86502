"""The diagnosis learns from everything that can be done to a network."""

from itertools import count

import pytest

from chain.adversary.behaviours import BEHAVIOURS, get_refusal
from chain.analytics.diagnosis.cases import MAX_NODES, RECIPES, STAKE, build_case
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.fault_kinds import FAULTS
from chain.units import TimeUs


@pytest.mark.parametrize("protocol", MAX_NODES)
def test_every_registered_fault_and_behaviour_that_a_protocol_allows_has_a_recipe(protocol: str) -> None:
    settings = {"consensus.protocol": protocol, "network.nodes": 8, "traffic.rate_per_s": 1}
    world = build(apply_settings(load_scenario("", "empty"), settings)).world
    allowed = {name for name, kind in FAULTS.items() if not kind().find_refusal(world)}
    allowed |= {name for name in (*BEHAVIOURS, "double-spend") if not get_refusal(world.consensus.rules, name)}
    trained = {
        "traffic" if name == "overload" else name for name, recipe in RECIPES.items() if protocol in recipe.protocols
    }
    harmless = {"clock-skew"} if protocol != STAKE else set()
    assert trained - {"none"} == allowed - harmless, "add it to RECIPES, and train again: see tools/train_diagnosis.py"


@pytest.mark.parametrize("fault", RECIPES)
def test_the_engine_accepts_a_recipe(fault: str) -> None:
    cases = ((seed, build_case(RECIPES[fault].protocols[0], seed)) for seed in count())
    seed, case = next((seed, case) for seed, case in cases if case.fault == fault)
    run = build(case.scenario, seed)
    run.run_until(TimeUs(round((case.start + 1) * run.world.consensus.rules.interval_us)))
    assert not [record for record in run.world.history.records if record.kind == "refused-command"]
