"""The spread of blocks, compared with published measurements. The long forms are marked ``slow``.

Sources: the shared workload W1 (SimBlock's settings of 2019: half of 600 nodes after 948–1001 ms, nine in ten after
2160–2212 ms, all after about 4.6 s, over four seeds); Croman et al., "On Scaling Decentralized Blockchains" (2016),
section 3.1 (Bitcoin 2014–15, 540 KB blocks: half after 8.7 s). Nothing in the engine is fitted to these figures: the
inputs are latency, bandwidth, out-degrees and sizes as measured, and one upload at a time.
"""

import os
from collections.abc import Callable
from statistics import mean

import numpy as np
import pytest

from chain.network.network import Network
from chain.network.parameters import NetworkParameters
from chain.network.propagation import Spread
from chain.randomness import draw_below
from chain.units import SECOND

INTERVAL_US = 600 * SECOND


def long_form(test: Callable[..., None]) -> Callable[..., None]:
    """Mark a long form, which runs only with CHAINROOM_FULL=1. Its short form always runs."""
    is_full = os.environ.get("CHAINROOM_FULL", "") == "1"
    return pytest.mark.slow(pytest.mark.skipif(not is_full, reason="CHAINROOM_FULL=1 runs it")(test))


def spread_blocks(nodes: int, blocks: int, seed: int, **fields: object) -> list[Spread]:
    """Publish blocks from random nodes at long intervals, on the announce relay with measured out-degrees."""
    settings = {"degrees": "btc2015", "relay": "announce", **fields}
    network = Network(NetworkParameters(nodes=nodes, **settings), seed)
    return [
        network.publish(b"block %d" % index, draw_below(seed, nodes, "winner", index), index * INTERVAL_US, 0, "block")
        for index in range(blocks)
    ]


def spread_2019(nodes: int, blocks: int, seed: int) -> list[Spread]:
    return spread_blocks(nodes, blocks, seed, compact_blocks=True, block_bytes=535_000)


def spread_2015(nodes: int, blocks: int, seed: int) -> list[Spread]:
    return spread_blocks(nodes, blocks, seed, year=2015, shares="btc2015", block_bytes=540_000)


def get_share_ms(spreads: list[Spread], per_mille: int) -> float:
    return mean(spread.get_share_time_us(per_mille) for spread in spreads) / 1000


def test_w1_propagation_in_a_small_run() -> None:
    """150 blocks with three seeds. The standard error of t50 is 3.7 %, and less for the others; four are allowed."""
    spreads = [spread for seed in (1, 2, 3) for spread in spread_2019(600, 50, seed)]
    assert abs(get_share_ms(spreads, 500) / 975 - 1) < 0.15
    assert abs(get_share_ms(spreads, 900) / 2186 - 1) < 0.10
    assert abs(get_share_ms(spreads, 1000) / 4600 - 1) < 0.10


@long_form
@pytest.mark.parametrize("seed", [1, 2, 3, 4])
def test_w1_propagation(seed: int) -> None:
    spreads = spread_2019(600, 1000, seed)
    assert 948 * 0.95 < get_share_ms(spreads, 500) < 1001 * 1.05
    assert 2160 * 0.95 < get_share_ms(spreads, 900) < 2212 * 1.05
    assert abs(get_share_ms(spreads, 1000) / 4600 - 1) < 0.05


@long_form
def test_w1_fork_rate() -> None:
    """With many equal miners, the stale rate is about the mean arrival time divided by the interval:

    0.19 % at 600 s.
    """
    means = [
        np.mean(spread.arrival - spread.start_us) for seed in (1, 2, 3, 4) for spread in spread_2019(600, 250, seed)
    ]
    assert abs(100 * mean(means) / INTERVAL_US - 0.19) < 0.02


def test_bitcoin_2015_propagation_in_a_small_run() -> None:
    """At 6000 nodes, three blocks: half of the nodes within 20 % of 8.7 s."""
    assert abs(get_share_ms(spread_2015(6000, 3, 1), 500) / 8700 - 1) < 0.20


@long_form
@pytest.mark.parametrize("seed", [1, 2, 3])
def test_bitcoin_2015_propagation(seed: int) -> None:
    assert abs(get_share_ms(spread_2015(6000, 30, seed), 500) / 8700 - 1) < 0.20
