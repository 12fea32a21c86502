"""The number of nodes that can undo a final payment, against the attack that does it."""

import os
from typing import Any

import pytest

from app.run.saves.starting import read_shipped_scenario
from chain.adversary.behaviours import get_refusal
from chain.analytics.analysis import Analysis
from chain.consensus.registry import PROTOCOLS
from chain.scenario import apply_settings, build
from chain.simulation.fault_kinds import Collude
from chain.simulation.simulation import Simulation
from chain.units import TimeUs

SIZES = range(4, 14) if os.environ.get("CHAINROOM_FULL") == "1" else (5, 6, 7, 9)
INTERVALS = {"tendermint": 12, "proof-of-stake": 40, "delegated-proof-of-stake": 200, "raft": 8}
"""How long the colluders get."""
FEWEST = 2
"""`collude` takes a node on each side, even where one key would do."""


def start(protocol: str, nodes: int, more: dict[str, Any] | None = None) -> Simulation:
    settings = {
        "consensus.protocol": protocol,
        "consensus.slots_per_epoch": 4,
        "network.nodes": nodes,
        "network.topology": "complete",
        "traffic.rate_per_s": 0,
    }
    return build(apply_settings(read_shipped_scenario("classroom-pos"), settings | (more or {})), 1)


def splits_finality(run: Simulation, colluders: int, intervals: int) -> bool:
    run = run.copy()
    world = run.world
    run.submit(Collude(where=" ".join(f"n{node:02d}" for node in range(colluders))))
    run.run_until(TimeUs(run.now_us + intervals * world.consensus.rules.interval_us))
    finals = [world.view(node).get_finalized() for node in range(colluders, world.node_count)]
    highest = max(finals, key=lambda final: final.height)
    return any(highest.get_ancestor(final.height) is not final for final in finals)


def check_against_collusion(run: Simulation, intervals: int) -> None:
    run.run_until("20s")
    count = int(Analysis(run, ["undo_nakamoto"]).compute()["undo_nakamoto"])
    assert splits_finality(run, max(FEWEST, count), intervals)
    assert count <= FEWEST or not splits_finality(run, count - 1, intervals)


def test_covers_every_protocol_under_which_nodes_can_collude() -> None:
    possible = {name for name in PROTOCOLS if not get_refusal(start(name, 4).world.consensus.rules, "collude")}
    assert possible == set(INTERVALS)


@pytest.mark.parametrize("nodes", SIZES)
@pytest.mark.parametrize("protocol", INTERVALS)
def test_that_many_colluders_succeed_and_one_fewer_fail(protocol: str, nodes: int) -> None:
    check_against_collusion(start(protocol, nodes), INTERVALS[protocol])


@pytest.mark.parametrize("stakes", [[60, 50, 40, 40, 40], [90, 80, 30, 30, 20, 20], [50, 40, 40, 40, 30, 30, 30, 10]])
def test_unequal_stakes_must_also_divide_into_two_quorums(stakes: list[int]) -> None:
    check_against_collusion(start("tendermint", len(stakes), {"nodes.stakes_coins": stakes}), INTERVALS["tendermint"])
