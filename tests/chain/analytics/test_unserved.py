"""Service counts the payments that don't survive."""

from typing import Any

import pytest

from app.run.faults.syntax import add_faults
from app.run.saves.starting import read_shipped_scenario
from chain.analytics.analysis import Analysis, compute_metric
from chain.analytics.grades import compute_grades, read_weights
from chain.analytics.reader import BranchReader
from chain.scenario import apply_settings, build
from chain.simulation.simulation import Simulation
from chain.units import MINUTE, TimeUs

SHORT_LIVED = {"ledger.expiry_us": 2 * MINUTE}
CENSORS = {
    "event": [{"at": "0s", "command": "turn-byzantine", "node": node, "behaviour": "censoring"} for node in range(12)]
}


def run(until: str, *faults: str, settings: dict[str, Any] | None = None) -> Simulation:
    quick = {"consensus.grind_hashes": 0, "traffic.rate_per_s": 0.3}
    scenario = apply_settings(read_shipped_scenario("classroom"), quick | (settings or {}))
    simulation = build(add_faults(scenario, faults), 4711)
    simulation.run_until(until)
    return simulation


def measure(simulation: Simulation) -> dict[str, Any]:
    values = Analysis(simulation).compute()
    return values | {grade.name: grade.letter for grade in compute_grades(values, read_weights(), {})}


def test_a_split_stays_bad_after_its_first_payments_have_expired() -> None:
    values = measure(run("15m", "1m partition half", settings=SHORT_LIVED))
    assert values["waiting_intervals"] < 2.5
    assert values["stranded_payments"] > 50
    assert values["service"] in "DF"


def test_people_who_give_up_count_in_an_overload() -> None:
    values = measure(run("4m", "1m traffic 20/s"))
    assert values["unsent_payments"] > values["transactions"]
    assert values["service"] == "F"


def test_a_busy_payer_between_two_blocks_is_no_failure() -> None:
    simulation = run("5m", settings={"traffic.rate_per_s": 1, "traffic.skew": 3})
    assert simulation.world.actors[0].skipped > 80
    assert measure(simulation)["service"] == "A"


def test_people_without_money_are_no_failure() -> None:
    simulation = run("3m", settings={"traffic.savings_coins": 0})
    assert measure(simulation)["unsent_payments"] == 0 < simulation.world.actors[0].skipped


def test_a_copy_keeps_its_unsent_payments_to_itself() -> None:
    simulation = run("2m", "1m stop all")
    simulation.copy().run_until("3m")
    simulation.run_until("3m")
    assert measure(simulation)["unsent_payments"] == measure(run("3m", "1m stop all"))["unsent_payments"] > 20


@pytest.mark.parametrize("index", [0, 20])
def test_a_payment_counts_from_the_moment_it_expires(index: int) -> None:
    simulation = run("5m", settings=SHORT_LIVED | CENSORS)
    expiry_us = simulation.world.transactions.records[index].submitted_us + 2 * MINUTE
    reader = BranchReader(simulation.world)
    reader.go_to(simulation.now_us)
    for at_us, count in ((expiry_us - 1, index), (expiry_us, index + 1)):
        reader.go_to(TimeUs(at_us))
        assert compute_metric(reader, "expired_payments", "recent") == count


def test_a_reader_counts_no_proposals_unless_it_is_asked_to() -> None:
    world = run("1s", settings={"consensus.protocol": "snowman"}).world
    assert BranchReader(world).joining.is_voted
