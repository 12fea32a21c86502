"""The stems of Dandelion++."""

import numpy as np

from chain.network.network import Network
from chain.network.parameters import NetworkParameters
from chain.units import HOUR

DELAY_US = 100_000


def measure_stem(skips_sender: bool) -> float:
    """Return the mean number of hops that an item makes along a ring before it travels in both directions."""
    parameters = NetworkParameters(nodes=200, topology="ring", delay_model="constant", dandelion=True)
    network = Network(parameters, 1, skips_sender=skips_sender)
    hops = []
    for number in range(100):
        spread = network.publish(number.to_bytes(8), number, number * HOUR, 250, "transaction")
        behind_us = int(max(spread.arrival[number - 1], spread.arrival[number + 1])) - number * HOUR
        hops.append((behind_us - DELAY_US) / DELAY_US / 2)  # there and back, and one more
    return float(np.mean(hops))


def test_a_stem_never_turns_back_and_has_about_ten_hops() -> None:
    assert 7 < measure_stem(skips_sender=True) < 13
    assert measure_stem(skips_sender=False) < 3
