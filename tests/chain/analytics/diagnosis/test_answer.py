"""The diagnosis of shipped scenarios and of faults as users give them. The model was trained on none of these."""

from typing import Any

import pytest

from app.run.faults.syntax import add_faults
from app.run.saves.starting import read_shipped_scenario
from chain.analytics.diagnosis import diagnose
from chain.analytics.diagnosis.features import measure_features
from chain.analytics.diagnosis.model import DOUBT, read_models
from chain.analytics.diagnosis.observation import observe
from chain.errors import InvalidInput
from chain.scenario import apply_settings, build
from chain.simulation.simulation import Simulation
from chain.units import MINUTE, SECOND

WORK = {"consensus.grind_hashes": 0}
STAKE = {"consensus.protocol": "proof-of-stake", "network.nodes": 6}
TENDERMINT = {"consensus.protocol": "tendermint", "network.nodes": 6}


def run(name: str, until: str, *faults: str, settings: dict[str, Any] = WORK) -> Simulation:
    simulation = build(add_faults(apply_settings(read_shipped_scenario(name), settings), faults))
    simulation.run_until(until)
    return simulation


@pytest.mark.parametrize(
    ("name", "faults", "settings", "cause"),
    [
        ("classroom", (), WORK, "healthy"),
        ("classroom", ("2m clock-skew half 1m", "4m traffic 0/s"), WORK, "healthy"),
        ("classroom", ("3m partition half",), WORK, "partition"),
        ("classroom", ("2m partition half for 3m",), WORK, "partition"),
        ("classroom", ("6m stop all",), WORK, "partition"),
        ("classroom", ("2m lag all 3s",), WORK, "slow"),
        ("classroom", ("4m traffic 4/s",), WORK, "slow"),
        ("attack-censorship", (), WORK, "censorship"),
        ("attack-selfish-mining", (), WORK, "selfish-mining"),
        ("attack-double-spend", (), WORK, "double-spend"),
        ("classroom", (), STAKE, "healthy"),
        ("classroom", ("3m stop half",), STAKE, "partition"),
        ("classroom", (), TENDERMINT, "healthy"),
        ("classroom", ("3m partition half",), TENDERMINT, "partition"),
    ],
)
def test_names_the_cause(name: str, faults: tuple[str, ...], settings: dict[str, Any], cause: str) -> None:
    simulation = run(name, "8m", *faults, settings=settings)
    diagnosis = diagnose(simulation)
    assert diagnosis.cause == cause
    assert bool(diagnosis.reasons) == (cause != "healthy")
    known = {(record.height, record.hash.hex()) for record in simulation.world.view(diagnosis.node).iter_known_back()}
    for reason in diagnosis.reasons:
        assert reason.blocks
        assert {(block.height, block.hash) for block in reason.blocks} <= known


@pytest.mark.parametrize("settings", [WORK, STAKE, TENDERMINT], ids=["work", "stake", "tendermint"])
def test_reasons_for_censorship_name_the_censors_blocks(settings: dict[str, Any]) -> None:
    events = [{"at": "1m", "command": "turn-byzantine", "node": node, "behaviour": "censoring"} for node in range(3)]
    simulation = run("classroom", "6m", settings=settings | {"event": events})
    diagnosis = diagnose(simulation)
    origins = {record.hash.hex(): record.origin for record in simulation.world.tree.records}
    assert diagnosis.sentence.startswith("Probably censorship (")
    assert {origins[block.hash] for block in diagnosis.reasons[0].blocks} <= {0, 1, 2}


def test_a_past_diagnosis_ignores_what_happened_later() -> None:
    simulation = run("classroom", "5m", "2m partition half for 4m")
    then = diagnose(simulation)
    simulation.run_until("8m")
    assert diagnose(simulation, at_us=5 * MINUTE) == then != diagnose(simulation)


def test_a_node_knows_nothing_of_what_happens_beyond_a_partition() -> None:
    censor = {"at": "3m", "command": "turn-byzantine", "node": 0, "behaviour": "censoring"}
    cut = "2m partition n00 n01"
    honest = run("attack-censorship", "8m", cut, settings=WORK | {"event": []})
    censored = run("attack-censorship", "8m", cut, settings=WORK | {"event": [censor]})
    assert diagnose(honest, node=11) == diagnose(censored, node=11)
    assert diagnose(honest, node=1) != diagnose(censored, node=1)


def test_invalid_blocks_are_something_else() -> None:
    forger = {"at": "1s", "command": "turn-byzantine", "node": 0, "behaviour": "forging"}
    settings = WORK | {"network.topology": "complete", "event": [forger]}
    diagnosis = diagnose(run("attack-selfish-mining", "4m", settings=settings))
    assert (diagnosis.cause, diagnosis.probability) == ("outside", None)
    assert diagnosis.sentence.startswith("Something else is wrong, as n11 sees it: this node rejected")


@pytest.mark.parametrize(("rule", "node"), [("n00 n01 n02 n03 200%", 0), ("n00 n01 n02 n03 n04 n05 n06 n07 50%", 11)])
def test_a_change_of_rules_shows_on_the_side_that_rejects_nothing(rule: str, node: int) -> None:
    diagnosis = diagnose(run("classroom", "8m", "2m traffic 3/s", f"2m block-size {rule}"), node=node)
    assert diagnosis.cause == "outside"
    assert "size_limits" in [reason.feature for reason in diagnosis.reasons]


def test_an_overload_does_not_explain_forks() -> None:
    world = run("classroom", "8m", "2m traffic 4/s").world
    overloaded = {name: symptom.value for name, symptom in measure_features(observe(world, 11, world.now_us)).items()}
    forking = overloaded | {"stale_share": 0.25, "recent_races": 0.3}
    model = read_models()["proof-of-work"]
    assert model.judge(list(overloaded.values())).probability > 0.9
    assert (model.judge(list(forking.values())).probability or 0) <= DOUBT


def test_a_chain_that_races_is_not_called_healthy() -> None:
    boost = {"at": "1s", "command": "set-hash-rate", "node": 0, "hash_rate_per_s": 10**14}
    settings = WORK | {"network.delay_model": "uniform", "network.delay_us": 1000, "event": [boost]}
    assert diagnose(run("attack-selfish-mining", "3m", settings=settings)).cause == "outside"


def test_says_when_it_has_no_answer() -> None:
    assert diagnose(run("classroom", "1m")).cause == "too-early"
    assert diagnose(run("quiet", "10m")).cause == "outside"
    other = diagnose(run("classroom", "1s", settings={"consensus.protocol": "raft"}))
    assert other.cause == "not-covered"
    assert "proof of work, proof of stake and Tendermint" in other.sentence


def test_asks_a_running_node_and_rejects_an_unknown_one() -> None:
    simulation = run("classroom", "1m", "10s stop n11")
    assert diagnose(simulation).node == 10
    with pytest.raises(InvalidInput, match="0 to 11"):
        diagnose(simulation, node=12)


@pytest.mark.parametrize(
    ("behaviour", "count", "settings", "cause"),
    [
        ("equivocating", 1, STAKE, "outside"),
        ("equivocating", 1, TENDERMINT, "outside"),
        ("withholding", 2, STAKE, "outside"),
        ("withholding", 5, WORK, "outside"),
        ("boycotting", 8, WORK, "censorship"),
    ],
)
def test_does_not_mistake_a_behaviour_for_another(
    behaviour: str, count: int, settings: dict[str, Any], cause: str
) -> None:
    events = [{"at": "2m", "command": "turn-byzantine", "node": node, "behaviour": behaviour} for node in range(count)]
    assert diagnose(run("classroom", "8m", settings=settings | {"event": events})).cause == cause


def test_an_alarm_waits_for_a_second_window() -> None:
    forger = {"at": "4m", "command": "turn-byzantine", "node": 0, "behaviour": "forging"}
    simulation = run("attack-selfish-mining", "8m", settings=WORK | {"network.topology": "complete", "event": [forger]})
    first_us = min(time_us for time_us, node, *_ in simulation.world.invalid_blocks if node == 11)
    early = diagnose(simulation, at_us=first_us + 60 * SECOND - 1)
    assert (early.cause, early.reasons) == ("healthy", ())
    assert early.sentence.startswith("No fault is confirmed, as n11 sees it: this node rejected")
    assert diagnose(simulation, at_us=first_us + 60 * SECOND).cause == "outside"


def test_symptoms_speak_of_no_miner_because_every_protocol_shares_them() -> None:
    world = run("attack-selfish-mining", "8m").world
    sentences = [symptom.sentence for symptom in measure_features(observe(world, 11, world.now_us)).values()]
    assert any("one producer published" in sentence for sentence in sentences)
    assert not [sentence for sentence in sentences if "miner" in sentence]
