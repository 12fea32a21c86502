"""Every fault and attack against the grade that it should move, and healthy runs against chance."""

from functools import cache
from typing import Any, NamedTuple, get_args

import pytest

from app.run.saves.starting import read_shipped_scenario
from chain.adversary.behaviours import BEHAVIOURS
from chain.analytics.analysis import Analysis, find_metrics
from chain.analytics.grades import Grade, compute_grades, read_weights
from chain.consensus.registry import PROTOCOLS
from chain.scenario import apply_settings, build
from chain.simulation.commands import MineBlock, RequestCoins
from chain.simulation.fault_kinds import AnyFault
from chain.simulation.simulation import Simulation
from chain.units import COIN, MINUTE, SECOND, TimeUs

WEIGHTS = read_weights()
Settings = dict[str, Any]
STAKE = {"consensus.protocol": "proof-of-stake", "consensus.slots_per_epoch": 4}
TENDERMINT = {"consensus.protocol": "tendermint"}
POOL = {"nodes.hash_rates_per_s": [8 * 10**12] + [10**12] * 11}  # 42 %
MAJORITY = {"nodes.hash_rates_per_s": [22 * 10**12] + [10**12] * 11}


def run_classroom(settings: Settings, until: str = "12m", seed: int = 1) -> Simulation:
    quick = {"consensus.grind_hashes": 0, "traffic.rate_per_s": 0.4}
    simulation = build(apply_settings(read_shipped_scenario("classroom"), quick | settings), seed)
    simulation.run_until(until)
    return simulation


def grade(simulation: Simulation) -> dict[str, Grade]:
    return {
        found.name: found for found in compute_grades(Analysis(simulation, [*WEIGHTS, "height"]).compute(), WEIGHTS, {})
    }


@cache
def grade_undisturbed(settings: str) -> dict[str, Grade]:
    return grade(run_classroom(BASES[settings]))


def event(command: str, **keys: Any) -> Settings:
    return {"event": [{"at": "2m", "command": command} | keys]}


def turn(behaviour: str, count: int) -> Settings:
    command = {"at": "2m", "command": "turn-byzantine", "behaviour": behaviour}
    return {"event": [command | {"node": node} for node in range(count)]}


class Case(NamedTuple):
    trouble: Settings
    grade: str
    at_most: int
    weakest: str
    base: str = "work"


BASES: dict[str, Settings] = {
    "work": {},
    "stake": STAKE,
    "tendermint": TENDERMINT,
    "unbonding": TENDERMINT | {"consensus.unbonding": "1m"},
    "pool": POOL,
    "elected": {"consensus.protocol": "delegated-proof-of-stake", "consensus.interval": "3s"},
    "small blocks": {"ledger.gas_limit": 210_000, "traffic.people": 60},
}
CASES = {
    "stop": Case(event("stop", where="all"), "service", 19, "time_since_block"),
    "stop under stake": Case(event("stop", where="half"), "service", 19, "finality_overdue", "stake"),
    "stop under tendermint": Case(event("stop", where="half"), "security", 59, "running_power", "tendermint"),
    "crash": Case(event("crash", where="half"), "security", 79, "running_power"),
    "partition": Case(event("partition", where="half"), "security", 19, "synced_power"),
    "partition under tendermint": Case(
        event("partition", where="half"), "service", 19, "time_since_block", "tendermint"
    ),
    "eclipse": Case(event("eclipse", where="n03 n04 n05"), "security", 79, ""),
    "lag": Case(event("lag", where="all", by="3s"), "security", 39, ""),
    "loss": Case(event("loss", where="all", percent=90), "security", 79, ""),
    "clock-skew": Case(event("clock-skew", where="half", by="-1m"), "service", 79, "", "stake"),
    "churn": Case(event("churn", where="all", every="1m"), "security", 95, ""),
    "traffic": Case(event("traffic", per_s=4), "service", 19, "unserved_payments", "small blocks"),
    "block-size": Case(event("block-size", where="half", percent=15), "security", 39, ""),
    "old-keys": Case(event("old-keys", where="all"), "security", 19, "", "elected"),
    "collude": Case(event("collude", where="half"), "security", 19, "conflicting_nodes", "tendermint"),
    "long-range": Case(
        event("long-range", where="n00 n01 n02 n03 n04 n05 n06 n07 n08"),
        "security",
        19,
        "conflicting_nodes",
        "unbonding",
    ),
    "boycotting": Case(turn("boycotting", 9), "service", 19, ""),
    "censoring": Case(turn("censoring", 9), "service", 59, "skipped_payments"),
    "censoring under stake": Case(turn("censoring", 9), "service", 59, "skipped_payments", "stake"),
    "equivocating": Case(turn("equivocating", 3), "security", 85, "slashings", "stake"),
    "forging": Case(turn("forging", 4), "security", 89, "invalid_blocks"),
    "selfish": Case(turn("selfish", 1), "security", 39, "", "pool"),
    "silent": Case(turn("silent", 5), "service", 19, "finality_overdue", "stake"),
    "withholding": Case(turn("withholding", 4), "security", 79, ""),
}


def test_every_fault_and_behaviour_has_a_case() -> None:
    faults = {kind.__struct_config__.tag for kind in get_args(AnyFault)}
    assert faults | set(BEHAVIOURS) <= set(CASES)


@pytest.mark.parametrize("name", CASES)
def test_trouble_lowers_its_grade(name: str) -> None:
    case = CASES[name]
    found = grade(run_classroom(BASES[case.base] | case.trouble))[case.grade]
    assert found.points <= case.at_most < grade_undisturbed(case.base)[case.grade].points
    assert case.weakest in ("", found.weakest)


def test_wrong_clocks_do_not_harm_mining() -> None:
    grades = grade(run_classroom(event("clock-skew", where="half", by="-1m")))
    assert [grades[name].letter for name in ("security", "service")] == ["A", "A"]


def test_a_double_spend_is_counted_and_fatal() -> None:
    attack = event("double-spend", node=0, victim=1, amount=30 * COIN, confirmations=2)
    simulation = run_classroom(MAJORITY | attack)
    assert Analysis(simulation, ["reversed_payments"]).compute() == {"reversed_payments": 1}
    assert grade(simulation)["security"].letter == "F"


@pytest.mark.parametrize("protocol", sorted(set(PROTOCOLS) - {"raft"}))
def test_a_healthy_network_gets_an_a_and_a_halted_one_an_f(protocol: str) -> None:
    simulation = run_classroom({"consensus.protocol": protocol} | event("stop", where="all", at="5m"), until="299s")
    assert [grade(simulation)[name].letter for name in ("security", "service")] == ["A", "A"]
    simulation.run_until(TimeUs(5 * MINUTE + 10 * 10 * SECOND))
    assert grade(simulation)["service"].letter == "F"


@pytest.mark.parametrize("seed", range(2, 6))
def test_chance_does_not_lower_a_healthy_network(seed: int) -> None:
    analysis = Analysis(run_classroom({}, until="15m", seed=seed), WEIGHTS, is_read=False)
    for height in iter(analysis.advance, None):
        if height % 5 == 0:
            letters = {found.name: found.letter for found in compute_grades(analysis.compute(), WEIGHTS, {})}
            assert (letters["security"], letters["service"]) == ("A", "A"), height


@pytest.mark.parametrize(
    "settings",
    [
        {"consensus.protocol": "raft"},
        {"consensus.protocol": "proof-of-authority", "network.nodes": 1},
        MAJORITY,
        event("stop", where=" ".join(f"n{node:02d}" for node in range(11)), at="10s"),
    ],
)
def test_security_is_f_if_one_node_can_undo_a_payment(settings: Settings) -> None:
    simulation = run_classroom(settings, until="5m")
    assert Analysis(simulation, ["undo_nakamoto"]).compute() == {"undo_nakamoto": 1}
    assert grade(simulation)["security"].letter == "F"


def test_grades_recover_and_past_values_stay() -> None:
    """An analysis that follows a partition live, and one made long after it."""
    simulation = run_classroom(event("partition", where="half", **{"for": "3m"}), until="1s")
    names = [name for name, metric in find_metrics().items() if metric.group in ("service", "security")]
    follower = Analysis(simulation, names, is_read=False)
    live = {}
    for minute in range(1, 18):
        simulation.run_until(TimeUs(minute * MINUTE))
        live |= {height: follower.compute() for height in iter(follower.advance, None) if height % 4 == 0}
    later = Analysis(simulation, names, is_read=False)
    assert {height: later.compute() for height in iter(later.advance, None) if height % 4 == 0} == live
    assert live[4]["deepest_reorg"] < 2 < max(values["deepest_reorg"] for values in live.values())
    assert grade(simulation)["security"].letter == "A"


def test_a_halt_is_counted_in_rates_and_waits() -> None:
    values = Analysis(run_classroom(TENDERMINT | event("partition", where="half"), until="15m")).compute()
    assert values["transactions_per_second"] == 0
    assert min(values["block_interval"], values["finality_lag"]) >= 13 * 60
    assert values["waiting_time"] > 5 * 60


def test_a_full_block_skips_nothing() -> None:
    simulation = run_classroom(BASES["small blocks"] | {"traffic.rate_per_s": 4}, until="3m")
    values = Analysis(simulation).compute()
    assert values["waiting_payments"] > 20
    assert values["skipped_payments"] == 0


def test_no_block_is_due_if_blocks_are_made_on_request() -> None:
    simulation = build(read_shipped_scenario("quiet"))
    simulation.run_until("1m")
    assert not grade(simulation), "without a block, there is no grade"
    simulation.submit(MineBlock(0))
    simulation.run_until("1h")
    assert [grade(simulation)[name].letter for name in ("security", "service")] == ["A", "A"]


def test_the_faucet_is_left_out_of_wealth_and_age() -> None:
    simulation = run_classroom({"traffic.rate_per_s": 0}, until="2m")
    simulation.submit(RequestCoins(0, bytes(19) + b"1", 1000 * COIN))
    simulation.run_until("4m")
    values = Analysis(simulation).compute()
    assert values["transfers"] == 1
    assert values["coin_days_destroyed"] == 0
    assert values["wealth_nakamoto"] > 10
    assert values["circulating_supply"] < 100_000 < values["supply"]
