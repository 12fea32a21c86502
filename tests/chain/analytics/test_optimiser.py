"""The optimality conditions of portfolio weights, on assets that move almost alike."""

import numpy as np
import pytest

from chain.analytics.optimiser import compute_efficient_weights, compute_minimum_variance, compute_risk_parity
from chain.analytics.view import Array


def draw_returns(seed: int) -> Array:
    """Return 60 returns of two to six assets that share one factor, with little noise of their own."""
    random = np.random.default_rng(seed)
    count = 2 + seed % 5
    noise = 10.0 ** -(seed % 4) * random.normal(size=(count, 60))
    betas = 1 + 10.0 ** -(1 + seed % 7) * random.normal(size=(count, 1))
    return (betas * random.normal(size=60) + noise + 0.5) / 100


@pytest.mark.parametrize("seed", range(20))
def test_no_shift_of_weight_lowers_the_minimum_variance(seed: int) -> None:
    covariance = np.cov(draw_returns(seed))
    weights = compute_minimum_variance(covariance)
    slopes = covariance @ weights / (weights @ covariance @ weights)
    assert (weights.min() >= 0, weights.sum()) == (True, pytest.approx(1))
    assert slopes.min() > 1 - 1e-11
    assert slopes[weights > 0] == pytest.approx(1, abs=1e-11)


@pytest.mark.parametrize("seed", range(20))
def test_risk_parity_gives_equal_contributions(seed: int) -> None:
    covariance = np.cov(draw_returns(seed))
    weights = compute_risk_parity(covariance)
    contributions = weights * (covariance @ weights)
    assert contributions / contributions.mean() == pytest.approx(1, abs=1e-9)


@pytest.mark.parametrize("seed", range(20))
def test_no_mix_beats_the_frontier(seed: int) -> None:
    returns = draw_returns(seed)
    covariance = np.cov(returns)
    means = returns.mean(1)
    for rival in np.random.default_rng(seed).dirichlet(np.full(len(means) + 1, 0.3), 20)[:, :-1]:
        weights = compute_efficient_weights(covariance, means, rival @ means)
        assert weights.min() >= 0
        assert weights.sum() <= 1 + 1e-9
        assert weights @ means == pytest.approx(rival @ means)
        assert weights @ covariance @ weights <= rival @ covariance @ rival * (1 + 1e-9)


def test_identical_and_opposite_assets_get_equal_weights() -> None:
    for covariance in (np.ones((2, 2)), np.array([[1.0, -1], [-1, 1]])):
        assert compute_minimum_variance(covariance) == pytest.approx([0.5, 0.5], abs=0.01)
        assert compute_risk_parity(covariance) == pytest.approx([0.5, 0.5], abs=0.01)
