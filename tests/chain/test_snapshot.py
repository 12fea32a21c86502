"""A run that is restored from its snapshot goes on exactly as the original does."""

import os
from contextlib import suppress

import pytest

from app.cli.sources import read_scenario
from chain.consensus import registry
from chain.errors import CommandRefused
from chain.lab.chaos.plans import draw_plan
from chain.replay import record
from chain.scenario import build, convert_scenario
from chain.simulation.fault_kinds import Churn
from chain.simulation.report import compute_report
from chain.snapshot import read_snapshot, write_snapshot, write_with_checkpoints
from chain.units import SECOND, Span

PLANS = len(registry.PROTOCOLS) * (30 if os.environ.get("CHAINROOM_FULL") else 1)


def restore(run):
    restored, _ = read_snapshot(write_snapshot(run))
    return restored


@pytest.mark.parametrize("number", range(PLANS))
def test_snapshots_amid_random_faults_and_attacks_change_nothing(number):
    plan = draw_plan(48, number)
    reports = []
    for pause in (lambda run: run, restore):
        run = build(convert_scenario(plan.table))
        for step in plan.steps:
            run.run_until(Span(step.at_us))
            with suppress(CommandRefused):
                run.submit(step.command)
            run = pause(run)
        run.run_until(Span(run.now_us + 20 * SECOND))
        reports.append((compute_report(run), record(run)))
    assert reports[0] == reports[1]


@pytest.mark.parametrize("number", range(PLANS))
def test_stored_checkpoints_amid_random_faults_and_attacks_lead_to_the_same_end(number):
    plan = draw_plan(49, number)
    run = build(convert_scenario(plan.table))
    checkpoints = []
    for step in plan.steps:
        run.run_until(Span(step.at_us))
        with suppress(CommandRefused):
            run.submit(step.command)
        checkpoints.append(run.freeze())
    run.run_until(Span(run.now_us + 20 * SECOND))
    data, count = write_with_checkpoints(run, None, checkpoints)
    restored, _ = read_snapshot(data, (count + 1) // 2)
    assert restored.now_us < run.now_us
    restored.feed(run.log)
    restored.run_until(Span(run.now_us))
    assert (compute_report(restored), record(restored)) == (compute_report(run), record(run))


def test_checkpoints_stop_at_their_limit_of_size(monkeypatch):
    monkeypatch.setattr("chain.snapshot.MAX_EXTRA_BYTES", 1)
    run = build(read_scenario("classroom"), 7)
    assert write_with_checkpoints(run, None, [run.freeze(), run.freeze()])[1] == 1


@pytest.mark.parametrize("name", ["classroom-hybrid", "attack-sandwich"])
def test_a_public_chain_beside_the_run_and_users_of_contracts_go_on(name):
    run = build(read_scenario(name), 7)
    run.run_until("60s")
    restored = restore(run)
    for each in (run, restored):
        each.run_until("120s")
    assert restored.compute_digest() == run.compute_digest()


def test_a_long_chain_is_restored_with_its_unloaded_transactions():
    run = build(read_scenario("classroom", ["traffic.rate_per_s=0.02", "consensus.grind_hashes=0"]), 7)
    run.run_until("4h")
    restored = restore(run)
    assert len(restored.world.tree) > 1200, "deeper than Python's recursion"
    assert restored.to_rows("transactions") == run.to_rows("transactions")
    assert restored.to_rows("blocks") == run.to_rows("blocks")


def test_a_command_with_a_default_value_is_saved_as_before():
    run = build(read_scenario("classroom"), 7)
    run.submit(Churn())
    assert record(restore(run)) == record(run)
