"""The frontier with cash, and its test on later data."""

from itertools import pairwise

import numpy as np
import pytest

from chain.analytics.allocation import compute_allocation
from chain.analytics.view import Array


def draw_prices(seed: int, drift: float) -> Array:
    return np.cumprod(1 + np.random.default_rng(seed).normal(drift, 0.01, 41))


def test_the_frontier_leads_from_cash_to_the_best_asset() -> None:
    allocation = compute_allocation({"slow": draw_prices(1, 0.004), "fast": draw_prices(2, 0.01), "flat": np.ones(41)})
    assert allocation is not None
    assert (allocation.frontier[0].weights, allocation.frontier[-1].weights) == ({"cash": 100}, {"fast": 100})
    assert all(sum(mix.weights.values()) == pytest.approx(100) for mix in allocation.frontier)
    assert all(low.volatility < high.volatility and low.mean < high.mean for low, high in pairwise(allocation.frontier))


def test_only_cash_is_efficient_if_everything_falls() -> None:
    allocation = compute_allocation({"coins": draw_prices(1, -0.01)})
    assert allocation is not None
    assert [mix.weights for mix in allocation.frontier] == [{"cash": 100}]


def test_a_tested_portfolio_is_chosen_without_the_later_data() -> None:
    prices = {"slow": draw_prices(1, 0.004), "fast": draw_prices(2, 0.01)}
    crashed = prices | {"fast": np.where(np.arange(41) > 20, 0.01, 1) * prices["fast"]}
    calm = compute_allocation(prices)
    shocked = compute_allocation(crashed)
    assert calm is not None
    assert shocked is not None
    assert [test.chosen for test in calm.backtests] == [test.chosen for test in shocked.backtests]
    for test in shocked.backtests:
        gains = (test.chosen.weights.get(name, 0) * (series[-1] / series[20] - 1) for name, series in crashed.items())
        assert test.result == pytest.approx(sum(gains), abs=1e-6)


def test_a_few_minutes_allow_no_choice() -> None:
    assert compute_allocation({"coins": draw_prices(1, 0)[:4]}) is None
