"""The number of nodes that can halt a chain or control it, against stopping them."""

from typing import Any

import pytest

from app.run.saves.starting import read_shipped_scenario
from chain.analytics.analysis import Analysis
from chain.analytics.thresholds import find_what_stops
from chain.consensus.file_loading import register
from chain.consensus.protocol_file import ProtocolFile
from chain.consensus.registry import PROTOCOLS
from chain.lab.attack_cost import get_holdings
from chain.scenario import apply_settings, build
from chain.simulation.commands import StopNode
from chain.simulation.simulation import Simulation
from chain.units import TimeUs
from tests.chain.lab.chaos.workshop import solve
from tests.protocol_files import TUTORIAL, VOTING

NAMES = ["power_nakamoto", "control_nakamoto", "quorum_margin"]
FILES = {"declared": solve(), "undeclared": VOTING, "round robin": TUTORIAL}
CASES: dict[str, tuple[str, dict[str, Any], int, str]] = {  # the settings, intervals to wait, and what is halted
    "tendermint": ("tendermint", {}, 8, "the chain"),
    "six": ("tendermint", {"network.nodes": 6}, 8, "the chain"),
    "unequal": ("tendermint", {"nodes.stakes_coins": [50, 40, 30, 30, 20, 20, 10]}, 8, "the chain"),
    "raft": ("raft", {}, 4, "the chain"),
    "clique": ("proof-of-authority", {"network.nodes": 6}, 10, "the chain"),
    "aura": ("proof-of-authority", {"consensus.variant": "aura"}, 16, "finality"),
    "gasper": ("proof-of-stake", {}, 20, "finality"),
    "elected": ("delegated-proof-of-stake", {"consensus.repetitions": 1}, 25, "finality"),
    "snowman": ("snowman", {"network.nodes": 8, "consensus.interval": "4s"}, 6, "the chain"),
    "declared": ("declared", {}, 12, "the chain"),
    "undeclared": ("undeclared", {}, 12, "finality"),
}


def start(protocol: str, more: dict[str, Any]) -> Simulation:
    settings = {
        "consensus.protocol": register(ProtocolFile("mine.py", FILES[protocol])) if protocol in FILES else protocol,
        "consensus.slots_per_epoch": 4,
        "network.nodes": 7,
        "network.topology": "complete",
        "traffic.rate_per_s": 0,
    }
    return build(apply_settings(read_shipped_scenario("classroom-pos"), settings | more), 1)


def wait(run: Simulation, intervals: int) -> None:
    run.run_until(TimeUs(run.now_us + intervals * run.world.consensus.rules.interval_us))


def list_running(run: Simulation) -> list[int]:
    """Return the running holders, the largest first."""
    holdings = get_holdings(run)
    holders = sorted(zip(holdings.amounts, holdings.nodes, strict=True), reverse=True)
    return [node for _, node in holders if run.world.network.links.is_online_now(node)]


def goes_on_without(run: Simulation, nodes: list[int], intervals: int) -> bool:
    run = run.copy()
    for node in nodes:
        run.submit(StopNode(node))
    wait(run, intervals)
    height = run.world.get_finalized().height
    wait(run, intervals)
    has_grown = run.world.get_finalized().height > height
    values = Analysis(run, NAMES).compute()
    assert (float(values["quorum_margin"]) >= 0) == (float(values["power_nakamoto"]) > 0) == has_grown
    return has_grown


def test_covers_every_protocol_with_a_quorum() -> None:
    runs = {name: start(name, {}) for name, entry in list(PROTOCOLS.items()) if not entry.file}
    voting = {name for name, run in runs.items() if find_what_stops(run.world.consensus.rules, get_holdings(run))}
    assert voting == {protocol for protocol, *_ in CASES.values()} - FILES.keys()


@pytest.mark.parametrize("case", CASES)
def test_that_many_halt_it_and_that_many_control_it_while_one_is_off(case: str) -> None:
    protocol, settings, intervals, halted = CASES[case]
    run = start(protocol, settings)
    wait(run, 2)
    run.submit(StopNode(list_running(run)[-1]))
    analysis = Analysis(run, NAMES)
    halting, controlling = (int(analysis.compute()[name]) for name in NAMES[:2])
    running = list_running(run)
    assert analysis.metrics["power_nakamoto"].finding.endswith(f"can halt {halted}")
    outcomes = {
        tuple(running[:halting]): False,
        tuple(running[: halting - 1]): True,
        tuple(running[controlling - 1 :]): False,
        tuple(running[controlling:]): True,
    }
    for nodes, goes_on in outcomes.items():
        assert goes_on_without(run, list(nodes), intervals) == goes_on


@pytest.mark.parametrize("protocol", ["round robin", "proof-of-work"])
def test_without_a_quorum_it_speaks_of_control(protocol: str) -> None:
    analysis = Analysis(start(protocol, {}), NAMES)
    values = analysis.compute()
    assert values["power_nakamoto"] == values["control_nakamoto"]
    assert "needs no quorum" in str(values["quorum_margin"])
    assert "control" in analysis.metrics["power_nakamoto"].finding
