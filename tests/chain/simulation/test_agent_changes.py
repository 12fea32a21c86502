"""Nodes go on after their clock or behaviour has changed, and reports say whether they do."""

from chain.adversary.byzantine import Silent, WrongClock
from chain.rules_version import RULES_VERSION
from chain.scenario import build, convert_scenario
from chain.simulation import commands as c
from chain.simulation.report import compute_report
from chain.simulation.simulation import Simulation
from chain.units import SECOND, NodeId


def start(protocol: str, rules_version: int = RULES_VERSION) -> Simulation:
    table = {"name": "test", "network": {"nodes": 4}, "consensus": {"protocol": protocol}}
    simulation = build(convert_scenario(table, rules_version), rules_version=rules_version)
    simulation.run_until("20s")
    return simulation


def report_slow_clocks(rules_version: int) -> tuple[int, float | None]:
    simulation = start("proof-of-authority", rules_version)
    simulation.submit(c.ClockSkew(where="half", by="-5s", duration="30s"))
    simulation.run_until("5m")
    report = compute_report(simulation)
    return report["blocks"]["canonical"], report["faults"][0]["recovery_seconds"]


def test_clique_continues_after_a_negative_clock_skew() -> None:
    blocks, recovery_s = report_slow_clocks(RULES_VERSION)
    assert blocks >= 18
    assert recovery_s is not None
    assert 0 < recovery_s < 20


def test_a_stalled_chain_does_not_count_as_recovered() -> None:
    assert report_slow_clocks(4) == (2, None)


def test_skews_add_up_and_are_independent_of_behaviours() -> None:
    simulation = start("proof-of-authority")
    agents = simulation.world.consensus.agents
    node = NodeId(0)
    honest = agents[node]
    simulation.submit(c.ClockSkew(where="n00", by="5s"))
    simulation.submit(c.TurnByzantine(node, "silent"))
    simulation.submit(c.ClockSkew(where="n00", by="-2s"))
    silent = agents[node]
    assert isinstance(silent, Silent)
    assert isinstance(silent.honest, WrongClock)
    assert silent.honest.ahead_us == 3 * SECOND
    assert simulation.world.consensus.find(type(honest), node) is honest
    simulation.submit(c.Heal(1))
    simulation.submit(c.TurnByzantine(node, "honest"))
    assert getattr(agents[node], "ahead_us", 0) == -2 * SECOND
    simulation.submit(c.Heal())
    assert agents[node] is honest
