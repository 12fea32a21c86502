"""The run that the tester prints is the run that has failed."""

from chain.lab.chaos.protocol_plans import draw_protocol_plan
from chain.lab.chaos.trials import ChaosFailure, TimedCommand, build_failed_run
from chain.simulation import commands as c
from chain.units import MINUTE, TimeUs


def test_a_command_follows_the_timers_of_its_microsecond() -> None:
    plan = draw_protocol_plan(1, 0, "tendermint")
    end_us = TimeUs(MINUTE)
    block = build_failed_run(plan, ChaosFailure("progress", "", end_us, ())).world.tree.records[2]
    stop = TimedCommand(block.published_us, c.StopNode(block.origin))
    run = build_failed_run(plan, ChaosFailure("progress", "", end_us, (stop,)))
    assert block.hash in run.world.tree
