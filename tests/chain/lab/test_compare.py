"""``lab compare``: the same seed, people and network under each protocol, and the resulting scoreboard."""

import pytest

from app.cli.sources import read_scenario
from chain.consensus.registry import PROTOCOLS
from chain.errors import InvalidInput, InvalidScenario
from chain.lab.compare import Comparison, compute_score
from chain.scenario import apply_settings, build
from chain.simulation.report import compute_report
from chain.units import SECOND, TimeUs

FIVE_MINUTES = TimeUs(300 * SECOND)


def compare(*protocols: str) -> Comparison:
    comparison = Comparison(read_scenario("classroom"), protocols, 3, FIVE_MINUTES)
    while not comparison.advance():
        pass
    return comparison


@pytest.fixture(scope="module")
def everything() -> Comparison:
    return compare(*PROTOCOLS)


def test_every_protocol_gets_a_row_with_the_same_keys(everything: Comparison) -> None:
    assert [score["protocol"] for score in everything.scores] == list(PROTOCOLS)
    assert len({tuple(score) for score in everything.scores}) == 1
    for score in everything.scores:
        assert score["virtual_seconds"] == 300
        assert score["blocks"] > 20
        assert score["confirmed"] > 100
        assert score["throughput_per_s"] == pytest.approx(score["confirmed"] / 300)
        assert 0 < score["inclusion_seconds_median"] < 60
        assert score["energy_kwh"] > 0
        assert score["messages_per_block"] == score["messages"] / score["blocks"]
        assert score["bytes_per_transaction"] == score["bytes"] / score["confirmed"]
        assert 1 <= score["nakamoto_coefficient"] <= 12


def test_all_protocols_receive_the_same_payments() -> None:
    """With many people, those with a pending payment may skip the next one, and the wait depends on the protocol."""
    payments = []
    for protocol in ("proof-of-work", "raft"):
        settings = [f"consensus.protocol={protocol}", "traffic.people=400", "traffic.skew=0"]
        simulation = build(apply_settings(read_scenario("classroom"), settings), 3)
        simulation.run_until(TimeUs(60 * SECOND))
        records = simulation.world.transactions.records
        payments.append([(record.submitted_us, record.origin, record.signed.sender) for record in records])
    assert len(payments[0]) > 30
    assert payments[0] == payments[1]


def test_results_do_not_depend_on_time_slices_or_protocol_order(everything: Comparison) -> None:
    other = Comparison(read_scenario("classroom"), ("raft",), 3, FIVE_MINUTES)
    steps = 0
    while not other.advance(max_events=50):
        assert 0 <= other.get_progress() <= 1
        steps += 1
    assert steps > 10
    assert other.get_progress() == 1
    assert other.scores == [score for score in everything.scores if score["protocol"] == "raft"]


def test_waiting_times_match_the_blocks(everything: Comparison) -> None:
    scores = {score["protocol"]: score for score in everything.scores}
    assert scores["tendermint"]["finality_seconds_mean"] - scores["tendermint"]["inclusion_seconds_mean"] < 2
    work = scores["proof-of-work"]
    lag_s = compute_report(build_run("proof-of-work"))["finality"]["lag_seconds_mean"]
    waited_s = work["finality_seconds_mean"] - work["inclusion_seconds_mean"]
    assert waited_s == pytest.approx(lag_s, rel=0.5)
    assert work["inclusion_seconds_mean"] > scores["raft"]["inclusion_seconds_mean"]  # chance makes long intervals


def build_run(protocol: str) -> object:
    simulation = build(apply_settings(read_scenario("classroom"), [f"consensus.protocol={protocol}"]), 3)
    simulation.run_until(FIVE_MINUTES)
    return simulation


def test_a_score_reflects_the_current_state_of_a_run() -> None:
    simulation = build(read_scenario("quiet"), 1)
    score = compute_score(simulation)
    assert score["blocks"] == score["confirmed"] == 0
    assert score["inclusion_seconds_mean"] is score["energy_kwh_per_transaction"] is None


def test_mining_uses_thousands_of_times_more_energy_than_staking() -> None:
    """docs/energy.md lists the sources. Only the scenario of the real network is scaled to it."""
    for name, is_real in (("bitcoin-2019", True), ("classroom", False)):
        scenario = apply_settings(read_scenario(name), ["network.nodes=10"])
        comparison = Comparison(scenario, ("proof-of-work", "proof-of-stake"), 1, TimeUs(60 * SECOND))
        while not comparison.advance():
            pass
        work, stake = comparison.scores
        assert 5_000 < work["energy_real_kwh"] / stake["energy_real_kwh"] < 20_000
        assert (work["energy_kwh"] == work["energy_real_kwh"]) is is_real


def test_each_protocol_uses_its_own_energy_figures(everything: Comparison) -> None:
    scores = {score["protocol"]: score for score in everything.scores}
    assert scores["raft"]["energy_real_kwh"] is None
    assert scores["ghost"]["energy_real_network"].startswith("Ethereum before the Merge")
    assert scores["ghost"]["energy_real_kwh"] == pytest.approx(23e9 * 300 / 365.25 / 86_400)


def test_errors_name_the_protocol() -> None:
    scenario = read_scenario("classroom")
    with pytest.raises(InvalidInput, match="proof-of-luck"):
        Comparison(scenario, ("raft", "proof-of-luck"), 1, FIVE_MINUTES)
    with pytest.raises(InvalidInput, match="each protocol once"):
        Comparison(scenario, ("raft", "raft"), 1, FIVE_MINUTES)
    with pytest.raises(InvalidInput, match="one or more"):
        Comparison(scenario, (), 1, FIVE_MINUTES)
    nobody = apply_settings(scenario, ["nodes.stake_coins=0"])
    with pytest.raises(InvalidScenario, match="under proof-of-stake"):
        Comparison(nobody, ("proof-of-work", "proof-of-stake"), 1, FIVE_MINUTES)
