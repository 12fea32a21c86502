"""The measurements of metrics and energy agree with the analytics and the report, also when a run has gone on."""

import gc
import weakref
from math import nan

import pytest

from app.course.conditions import evaluate
from app.course.probe import Probe
from app.course.runs import perform
from app.run.saves.starting import read_shipped_scenario
from chain.analytics.analysis import Analysis
from chain.errors import InvalidInput
from chain.scenario import apply_settings, build
from chain.simulation.report import compute_energy_kwh
from chain.units import SECOND

PROTOCOLS = [
    *("proof-of-work", "ghost", "proof-of-stake", "tendermint"),
    *("raft", "proof-of-authority", "delegated-proof-of-stake", "snowman"),
]


def start(protocol="proof-of-work", *settings):
    settings = [f"consensus={{protocol='{protocol}', interval='5s'}}", "network.nodes=6", *settings]
    return build(apply_settings(read_shipped_scenario("classroom"), settings), 1)


def measure(run, text, at_s=None, since_s=0):
    return evaluate(text, Probe(run.world, since_s * SECOND, run.now_us if at_s is None else at_s * SECOND))


def read_analytics(run):
    return {name: nan if isinstance(value, str) else value for name, value in Analysis(run).compute().items()}


@pytest.mark.parametrize("protocol", ["proof-of-work", "proof-of-stake", "proof-of-authority"])
def test_every_metric_keeps_the_value_that_the_analytics_gave_at_its_moment(protocol):
    run = start(protocol)
    perform(run, ["30s partition n00 n01"], 80 * SECOND)
    expected = {80: read_analytics(run)}
    perform(run, ["1s heal"], 150 * SECOND)
    expected[int(run.now_us / SECOND)] = read_analytics(run)
    run.run_until(run.now_us + 60 * SECOND)
    for at_s, values in reversed(expected.items()):
        measured = {name: measure(run, f"metric('{name}')", at_s) for name in values}
        assert measured == pytest.approx(values, nan_ok=True)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("protocol", "released"),
    [("tendermint", [54.55, 23.21, 10]), ("raft", [0, 11.54, 4.55]), ("snowman", [31.82, 16.99, 36.36])],
)
def test_where_nodes_vote_a_metric_keeps_the_value_by_which_homework_was_marked(protocol, released):
    """The values are those of 0.6.0, which counts a block from its proposal."""
    run = start(protocol)
    perform(run, ["30s partition half for 1m"], 110 * SECOND)
    measured = [measure(run, f"metric('{name}')") for name in ("missed_blocks", "waiting_time", "stale_rate")]
    assert measured == pytest.approx(released, abs=0.005)


def test_a_metric_keeps_its_value_when_its_blocks_are_abandoned():
    run = start("proof-of-work", "consensus.mining='manual'")
    actions = ["0s partition n00", "1s find 2 blocks at n00", "5s find 3 blocks at n03", "9s heal"]
    perform(run, actions, 15 * SECOND)
    assert measure(run, "metric('stale_rate')") == 40
    assert measure(run, "metric('stale_rate') == 0 and metric('BlkCnt') == 2", at_s=4)
    assert measure(run, "metric('blocks', seconds)", at_s=8, since_s=4) == 3


def test_no_comparison_holds_for_a_metric_without_a_value():
    run = start()
    assert not measure(run, "has_metric('price') or metric('price') < 1 or metric('price') >= 1")
    assert measure(run, "has_metric('height')")


def test_measuring_does_not_keep_a_run_in_memory():
    run = start()
    measure(run, "metric('height')")
    world = weakref.ref(run.world)
    del run
    gc.collect()
    assert world() is None


@pytest.mark.parametrize("protocol", PROTOCOLS)
def test_the_energy_of_a_step_is_the_difference_between_two_reports(protocol):
    run = start(protocol)
    perform(run, ["3s stop-node node=1"], 10 * SECOND)
    first_kwh = compute_energy_kwh(run.world)
    changes = ["5s set-hash-rate node=2 hash_rate_per_s=9000000000000"] if protocol in PROTOCOLS[:2] else []
    perform(run, ["2s start-node node=1", *changes, "9s stop-node node=3"], 30 * SECOND)
    second_kwh = compute_energy_kwh(run.world)
    end_s = run.now_us // SECOND
    perform(run, ["0s stop-node node=2"], 40 * SECOND)
    assert measure(run, "energy_kwh", end_s, since_s=10) == pytest.approx(second_kwh - first_kwh, rel=0.002)
    assert measure(run, "watts('n02') > 0 == watts('n03')", end_s)


def test_blocks_on_request_use_no_energy():
    assert measure(start("proof-of-work", "consensus.mining='manual'"), "watts") == 0


def test_real_networks_use_what_was_estimated_for_a_year():
    run = start()
    assert measure(run, "real_kwh('proof-of-stake', 24 * 365.25)") == pytest.approx(7_500_000)
    assert measure(run, "real_network('proof-of-work')") == "Bitcoin, 2019"


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("expected_stale(41, 20)", "0 to 2 intervals"),
        ("metric('stale_rat')", "stale_rate"),
        ("metric('blocks', -1)", "0 to"),
        ("real_kwh('raft', 1)", "snowman"),
    ],
)
def test_a_mistake_is_answered_with_what_is_allowed(text, words):
    with pytest.raises(InvalidInput, match=words):
        measure(start(), text)


def test_the_producers_of_no_blocks_stay_zero_for_the_sake_of_released_marks():
    assert measure(start(), "metric('producer_nakamoto')") == 0
