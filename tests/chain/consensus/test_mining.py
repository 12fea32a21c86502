"""Blocks found on demand, under both protocols with work."""

from importlib.resources import files

import pytest

from chain.consensus.mining import is_free
from chain.scenario import apply_settings, build, load_scenario
from chain.simulation.commands import MineBlock, TurnByzantine
from chain.simulation.simulation import Simulation
from chain.units import MINUTE, SECOND, Span


def build_class(protocol: str, rules_version: int = 5) -> Simulation:
    settings = [f"consensus.protocol={protocol}", "consensus.interval=15s", "consensus.grind_hashes=0"]
    scenario = apply_settings(
        load_scenario(files("chain").joinpath("scenarios", "class.toml").read_text("utf-8"), "class"),
        [*settings, "network.nodes=6", "traffic.rate_per_s=0"],
    )
    return build(scenario, 1, rules_version=rules_version)


def press(run: Simulation, presses: int, nodes: int = 6) -> None:
    for turn in range(presses):
        run.submit(MineBlock(turn % nodes))
        run.run_until(Span(run.now_us + SECOND // 2))


def count_next_blocks(run: Simulation, span_us: int) -> int:
    before = run.world.get_canonical(run.now_us).height
    run.run_until(Span(run.now_us + span_us))
    return run.world.get_canonical(run.now_us).height - before


def test_mining_keeps_its_pace_after_many_blocks_on_demand() -> None:
    run = build_class("proof-of-work")
    press(run, 300)
    assert 60 <= count_next_blocks(run, 20 * MINUTE) <= 100  # 80 are due


def test_blocks_on_demand_raise_the_difficulty_under_rules_version_4() -> None:
    run = build_class("proof-of-work", rules_version=4)
    press(run, 300)
    assert count_next_blocks(run, 20 * MINUTE) < 10


@pytest.mark.parametrize(("rules_version", "low", "high"), [(4, 1.1, 1.3), (5, 0.99, 1.01)])
def test_ghost_leaves_blocks_on_demand_out_of_its_difficulty(rules_version: int, low: float, high: float) -> None:
    run = build_class("ghost", rules_version)
    press(run, 300)
    head = run.world.get_canonical(run.now_us)
    assert head.height > 200
    assert low < head.state.difficulty / head.get_ancestor(0).state.difficulty < high


def test_a_secret_miner_marks_only_the_blocks_that_took_no_work() -> None:
    run = build_class("proof-of-work")
    run.submit(TurnByzantine(0, "selfish"))
    press(run, 5, nodes=1)
    run.run_until(Span(30 * MINUTE))
    published = [record for record in run.world.tree.records[1:] if record.origin == 0]
    assert len(published) > 10
    assert sum(is_free(record.block) for record in published) == 5
