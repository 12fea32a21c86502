"""What is promised about a flood of payments is what happens."""

import pytest

from app.run.blocks.heads import get_canonical
from app.run.faults.fault_words import preview_fault
from app.run.faults.traffic_words import SMALL_BLOCKS, count_skipped
from app.run.saves.starting import read_shipped_scenario
from chain.economy.traffic import People
from chain.ledger.fees import TRANSFER_GAS
from chain.scenario import apply_settings, build
from chain.simulation.commands import Traffic


@pytest.mark.parametrize(("name", "does_fill"), [(SMALL_BLOCKS, True), ("sandbox", False)])
def test_blocks_fill_in_the_named_run_and_not_in_the_sandbox(name: str, does_fill: bool) -> None:
    simulation = build(read_shipped_scenario(name), 1)
    world = simulation.world
    flood = Traffic(per_s=30)
    assert ("won't fill" not in preview_fault(world, flood)) == does_fill
    simulation.submit(flood)
    simulation.run_until("1m")
    headers = [record.block.header for record in world.tree.iter_branch(get_canonical(world, world.now_us))]
    assert any(header.gas_used + TRANSFER_GAS > header.gas_limit for header in headers) == does_fill


@pytest.mark.parametrize(("people", "does_fit"), [(4, True), (5, False)])
def test_the_claim_follows_the_number_of_people(people: int, does_fit: bool) -> None:
    world = build(apply_settings(read_shipped_scenario(SMALL_BLOCKS), [f"traffic.people={people}"])).world
    assert ("won't fill" in preview_fault(world, Traffic())) == does_fit


def test_counts_all_payments_skipped_during_the_fault_and_no_others() -> None:
    simulation = build(apply_settings(read_shipped_scenario("sandbox"), ["traffic.savings_coins=5"]), 1)
    world = simulation.world
    [people] = [actor for actor in world.actors if isinstance(actor, People)]
    simulation.run_until("10s")
    before = people.skipped
    simulation.submit(Traffic(per_s=30, duration="10s"))
    simulation.run_until("20s")
    during = people.skipped - before
    simulation.run_until("40s")
    assert 0 < count_skipped(world, world.faults[0]) == during < people.skipped - before
