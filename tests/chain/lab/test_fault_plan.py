"""A comparison repeats the faults of a run exactly."""

from contextlib import suppress
from random import Random

import pytest

from app.run.faults.syntax import add_faults, parse_fault
from app.run.saves.starting import read_shipped_scenario
from chain.errors import CommandRefused
from chain.lab.compare import Comparison, compute_score
from chain.lab.fault_plan import plan_faults
from chain.scenario import apply_settings, build
from chain.simulation import commands as c
from chain.units import SECOND

SCENARIO = apply_settings(read_shipped_scenario("classroom"), ["network.nodes=4", "traffic.rate_per_s=0.05"])


def compare(run, protocol):
    faults = plan_faults(run.world, run.log)
    comparison = Comparison(run.scenario, (protocol,), run.seed, run.now_us, faults=faults)
    while not comparison.advance(7):
        pass
    return comparison


@pytest.mark.parametrize("seed", range(6))
def test_the_runs_own_protocol_gets_the_runs_own_score(seed):
    luck = Random(seed)
    run = build(add_faults(SCENARIO, ["20s lag n02 1s"]), seed)
    commands = [c.StopNode(1), c.StartNode(1), c.CutNode(2), c.ReconnectNode(2), c.SetLag(0, SECOND), c.SetLag(0, 0)]
    commands += [*map(parse_fault, ("partition half", "crash n03 for 15s")), *map(c.Heal, range(4))]
    for _ in range(15):
        run.run_until(run.now_us + luck.choice((0, 7, 20)) * SECOND)
        with suppress(CommandRefused):
            run.submit(luck.choice(commands))
    run.run_until(run.now_us + SECOND)
    assert compare(run, "proof-of-work").scores == [compute_score(run)]


def test_a_healing_finds_its_fault_although_an_earlier_one_was_refused():
    run = build(apply_settings(SCENARIO, ["consensus.protocol=delegated-proof-of-stake"]), 1)
    for command in (parse_fault("old-keys n00"), parse_fault("stop all"), c.Heal(1), c.Heal(2)):
        run.submit(command)
        run.run_until(run.now_us + 5 * SECOND)
    comparison = compare(run, "raft")
    assert comparison.applied == {1, 3}
    assert "old keys" in comparison.refusals[0]
