"""The shipped model on fresh runs. This fails if the engine or the features change so much that it needs training."""

import os
from collections import defaultdict
from importlib.resources import files
from statistics import mean

import pytest

from chain.analytics.diagnosis import CAUSE_NAMES
from chain.analytics.diagnosis.cases import MAX_NODES
from chain.analytics.diagnosis.dataset import iter_windows
from chain.analytics.diagnosis.features import FEATURES, measure_features
from chain.analytics.diagnosis.model import DOUBT, OVERLOAD, ProtocolModel, read_models

IS_FULL = os.environ.get("CHAINROOM_FULL") == "1"
FIRST_SEED = 2_000_000
"""That of the figures in docs/diagnosis.md, far from those of the training."""


def test_is_a_few_kilobytes_and_covers_three_protocols() -> None:
    assert len((files("chain.analytics.diagnosis") / "model.json").read_bytes()) < 16_000
    assert read_models().keys() == MAX_NODES.keys()
    assert all(model.biases.keys() <= {*CAUSE_NAMES, OVERLOAD} for model in read_models().values())


def build_values(default: float = 0, **values: float) -> list[float]:
    return [values.get(name, default) for name in FEATURES]


def build_model() -> ProtocolModel:
    """Return a model that knows only one thing: delays mean a slow network."""
    return ProtocolModel(
        biases={"slow": -2, "outside": -20},
        weights={"slow": build_values(delay=10) + build_values(), "outside": 2 * build_values()},
        typical=build_values(),
        usual=build_values(delay=0.1),
        rare=build_values(delay=0.5),
        ceilings={"healthy": build_values(4), "slow": build_values(4)},
        trained_max=build_values(1),
    )


def test_values_beyond_the_training_add_no_certainty() -> None:
    below, at_limit, beyond = (build_model().judge(build_values(delay=delay)).probability for delay in (0.99, 1, 2))
    assert below < at_limit == beyond


def test_values_beyond_the_training_do_not_crowd_out_other_reasons() -> None:
    model = build_model()
    model.weights["slow"][list(FEATURES).index("backlog")] = 5
    assert model.judge(build_values(delay=1, backlog=20)).features == ["delay", "backlog"]


def test_a_cause_needs_a_reason_that_is_strong_by_itself() -> None:
    assert [build_model().judge(build_values(delay=delay)).cause for delay in (0.5, 0.51)] == ["healthy", "slow"]


def test_unexplained_symptoms_lower_the_probability_until_it_is_something_else() -> None:
    model = build_model()
    certain = model.judge(build_values(delay=1)).probability
    assert model.judge(build_values(delay=1, boycott=6)).probability == certain
    for symptom in ({"boycott": 6.1}, {"uneven_timing": 0.7}):
        assert model.judge(build_values(delay=1, **symptom)).probability == DOUBT * certain
    assert model.judge(build_values(delay=1, boycott=7, challenger=7, mixed_batch=7, own_batches=7)).cause == "outside"


def test_the_symptoms_of_a_slow_network_cast_doubt_on_an_attack_only_once() -> None:
    model = build_model()
    model.biases["selfish-mining"] = -2
    model.weights["selfish-mining"] = build_values(challenger=10) + build_values()
    model.ceilings["selfish-mining"] = build_values()
    certain = model.judge(build_values(challenger=1)).probability
    assert model.judge(build_values(challenger=1, lateness=1, backlog=1)).probability == DOUBT * certain


def test_a_cause_that_the_previous_window_disputes_is_only_possible() -> None:
    model = build_model()
    slow = build_values(delay=1)
    assert model.judge_in_a_row(build_values(convictions=1), slow).probability < 0.7
    assert model.judge_in_a_row(slow, slow).probability > 0.99


@pytest.mark.slow
def test_finds_faults_in_fresh_networks_with_few_false_alarms() -> None:
    model = read_models()["proof-of-work"]
    alarms = defaultdict[str, list[bool]](list)
    for seed in range(FIRST_SEED, FIRST_SEED + (200 if IS_FULL else 30)):
        for window in iter_windows("proof-of-work", seed):
            if window.fault == "none" or window.fault_age >= 30:
                values = [symptom.value for symptom in measure_features(window.observation).values()]
                alarms[window.fault].append(model.judge(values).cause != "healthy")
    chance = 0 if IS_FULL else 0.15  # a few runs of each fault
    assert mean(alarms["none"]) <= 0.07 + chance / 3
    assert mean(alarms["selfish"]) >= 0.9 - chance
    assert mean(alarms["censoring"]) >= 0.9 - chance
    assert mean(alarms["partition"]) >= 0.85 - chance
