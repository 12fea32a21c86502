"""The Lab's cards about the open run name its halts, faults and attackers."""

import pytest

from app.run.faults.byzantine import list_dishonest
from app.run.faults.syntax import parse_fault
from app.run.saves.starting import read_shipped_scenario
from app.views.lab.experiments import measure_attack, measure_fault
from chain.scenario import apply_settings, build
from chain.simulation.commands import TurnByzantine
from chain.units import SECOND


@pytest.mark.parametrize(("fault", "is_halted"), [("stop all for 20s", True), ("stop n03 for 20s", False)])
def test_a_brief_halt_during_a_long_attack_is_marked(fault, is_halted):
    run = build(apply_settings(read_shipped_scenario("classroom"), ["traffic.rate_per_s=0"]), 1)
    run.run_until(SECOND)
    run.submit(TurnByzantine(0, "selfish"))
    run.submit(parse_fault(fault))
    run.run_until(400 * SECOND)
    assert ("The chain halted." in measure_attack(run.world, run.now_us).text) == is_halted


def test_a_halt_is_not_blamed_on_the_last_fault_alone():
    run = build(apply_settings(read_shipped_scenario("classroom"), ["traffic.rate_per_s=0"]), 1)
    for fault in ("loss n01 10% for 1s", "stop all", "lag n02 2s"):
        run.submit(parse_fault(fault))
        run.run_until(run.now_us + 10 * SECOND)
    assert (
        "Faults already active when it began: stop all. The chain halted." in measure_fault(run.world, run.now_us).text
    )


def test_the_cards_mark_every_colluder_and_draw_the_numbers_that_they_print():
    run = build(apply_settings(read_shipped_scenario("classroom-pos"), ["network.nodes=6"]), 1)
    run.run_until(SECOND)
    run.submit(parse_fault("collude n00 n01 n02"))
    run.run_until(120 * SECOND)
    assert list_dishonest(run.world, run.now_us) == [0, 1, 2]
    bars = measure_fault(run.world, run.now_us).bars
    assert [sum(bar.parts) for bar in bars] == [int(bar.note) for bar in bars] != []


@pytest.mark.parametrize(("fault", "running"), [("stop half", 3), ("stop all", 0)])
def test_nodes_that_are_off_do_not_count_as_agreeing(fault, running):
    settings = ["network.nodes=6", "consensus.protocol=tendermint"]
    run = build(apply_settings(read_shipped_scenario("sandbox"), settings), 1)
    run.run_until(SECOND)
    run.submit(parse_fault(fault))
    run.run_until(9 * SECOND)
    assert {bar.parts for bar in measure_fault(run.world, run.now_us).bars} == {(running,)}


def test_colluders_stay_marked_in_the_result_of_an_attack_that_has_ended():
    settings = ["network.nodes=4", "consensus.protocol=tendermint"]
    run = build(apply_settings(read_shipped_scenario("sandbox"), settings), 1)
    run.run_until(SECOND)
    run.submit(parse_fault("collude n00 n01 for 30s"))
    run.run_until(40 * SECOND)
    assert [bar.note for bar in measure_attack(run.world, run.now_us).bars].count("attacker") == 2


@pytest.mark.parametrize(
    ("protocol", "fault", "sentence"),
    [
        ("tendermint", "collude n00 n01 n02 n03", "Final blocks conflict from height"),
        ("tendermint", "collude n00 n01 n02 n03 for 60s", "Final blocks conflict from height"),
        ("delegated-proof-of-stake", "collude n00 n01 n02 n03 for 60s", "Final blocks conflicted from height"),
        ("tendermint", "collude n00 n01", "The chain halted."),
    ],
)
def test_the_attack_card_mentions_conflicting_final_blocks_if_there_are_any(protocol, fault, sentence):
    settings = ["network.nodes=7", f"consensus.protocol={protocol}", "consensus.interval=1s", "traffic.rate_per_s=0"]
    run = build(apply_settings(read_shipped_scenario("sandbox"), settings), 1)
    run.run_until(SECOND)
    run.submit(parse_fault(fault))
    run.run_until(100 * SECOND)
    _, notes = measure_attack(run.world, run.now_us).text.splitlines()  # the headline may take the first line
    assert notes.startswith(sentence)
    assert "Final blocks" not in measure_attack(run.world, SECOND).text
