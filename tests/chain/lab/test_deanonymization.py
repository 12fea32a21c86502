"""Spies that search for the origin of payments, with and without Dandelion++."""

from importlib.resources import files

import numpy as np
import pytest

from chain.lab.deanonymization import measure_who_paid
from chain.lab.experiments import is_within
from chain.network.network import Network
from chain.network.parameters import NetworkParameters
from chain.scenario import apply_settings, build, load_scenario
from chain.units import MINUTE, NEVER, SECOND, TimeUs


@pytest.mark.parametrize("dandelion", [False, True])
def test_the_deanonymization_rate_matches_theory(dandelion: bool) -> None:
    point = measure_who_paid(3, 600, 0.15, dandelion, lambda _: None)
    assert is_within(point)
    assert point.expected == pytest.approx(0.15 if dandelion else 0.7275, abs=1e-4)


@pytest.mark.parametrize("nodes", [12, 60])
def test_a_payment_follows_a_stem_and_then_is_broadcast(nodes: int) -> None:
    for seed in range(20):
        parameters = NetworkParameters(nodes=nodes, degree=3, delay_model="constant", delay_us=SECOND, dandelion=True)
        network = Network(parameters, seed, finds_peers=True)
        spread = network.publish(b"payment", 1, 0, 250, "transaction")
        (first, *others) = sorted(spread.arrival[spread.parent == 1].tolist())
        assert first == SECOND, "the payer tells one node"
        assert all(other >= 3 * SECOND for other in others), "it sends the payment to all once it hears it again"
        now_us = int(np.median(spread.arrival))
        after = next(iter(network.set_online(5, False, now_us)), spread)
        known = spread.arrival <= now_us
        assert (after.arrival[known] == spread.arrival[known]).all()
        assert (after.arrival[~known] > now_us).all()
        after = next(iter(network.set_online(5, True, now_us + 90 * SECOND)), after)
        assert (after.arrival < NEVER).all()


def test_payments_are_included_as_before() -> None:
    text = (files("chain") / "scenarios/classroom.toml").read_text("utf-8")
    run = build(apply_settings(load_scenario(text, "classroom"), ["network.dandelion=true"]), 1)
    run.run_until(TimeUs(5 * MINUTE))
    assert sum(len(record.block.transactions) for record in run.world.tree.iter_branch(run.world.get_canonical())) > 100
