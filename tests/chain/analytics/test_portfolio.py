"""Portfolios, checked against the ledger, manual bookkeeping, and the weights of skfolio."""

import numpy as np
import pytest

from chain.analytics.analysis import Analysis
from chain.analytics.market import build_candles
from chain.analytics.portfolio import (
    _account,
    _measure_risk,
    compute_minimum_variance,
    compute_risk_parity,
    read_portfolio,
)
from chain.economy.application import Application
from chain.errors import InvalidInput
from chain.units import COIN, Address, NodeId

RETURNS = np.array([
    [12, -5, 30, 4], [-8, 10, -22, 1], [5, 7, -14, -3], [20, -3, 41, 6], [-15, 4, -35, 2], [3, -9, 18, -5],
    [9, 12, -6, 3], [-11, -7, 25, -2], [14, 1, -28, 5], [-4, 6, 33, -1], [7, -8, -12, 4], [-2, 3, 16, -6],
]) / 1000  # fmt: skip


def test_weights_match_skfolio() -> None:
    """Computed with skfolio 1.12.2: MeanRisk and RiskBudgeting with the variance, both with default settings."""
    covariance = np.cov(RETURNS.T)
    assert compute_minimum_variance(covariance) == pytest.approx(
        [0, 0.27952646434996975, 0.062212942297993144, 0.6582605933429289], abs=1e-6
    )
    assert compute_risk_parity(covariance) == pytest.approx(
        [0.1312756216436596, 0.3579082028281281, 0.09111557842912461, 0.4197005970990878], abs=1e-6
    )


def test_risk_matches_skfolio() -> None:
    """For equal weights. skfolio adds returns to compute the drawdown, whereas here they are compounded."""
    risk = _measure_risk(RETURNS.mean(1))
    assert risk["volatility"] == pytest.approx(0.7216976776177043)
    assert risk["sharpe"] == pytest.approx(0.2742376382864107)
    assert _measure_risk(np.array([0.5, -0.2, -0.5, 1]))["drawdown"] == pytest.approx(60)


def test_profit_uses_average_cost() -> None:
    """Buy ten at 1 $ and ten at 2 $; sell five at 3 $ and half of the rest at 1 $; the price is now 4 $."""
    holding = _account("coins", np.array([10.0, 10, -5, 0, -7.5, 0]), np.array([1.0, 2, 3, 9, 1, 4]))
    assert (holding["amount"], holding["cost"], holding["value"]) == (7.5, 11.25, 30)
    assert (holding["profit"], holding["realised"]) == (18.75, 5 * 1.5 - 7.5 * 0.5)


def test_holdings_equal_the_balances(exchange: Analysis) -> None:
    view = exchange.open_view()
    world = exchange.simulation.world
    (market,) = (actor for actor in world.actors if isinstance(actor, Application))
    head = world.get_canonical()
    node = next(
        candidate for candidate in map(NodeId, range(world.node_count)) if world.view(candidate).get_head() is head
    )
    for person, signer in enumerate(market.signers):
        person_view = market._build_view(world, node, person)
        portfolio = read_portfolio(view, signer.address)
        found = {holding["name"]: holding for holding in portfolio["holdings"]}
        coins = world.ledger.state(head.hash).get_account(signer.address).balance + person_view.read(
            "coin", "balanceOf", person_view.me
        )
        assert found["coins"]["amount"] == pytest.approx(coins / COIN)
        for name, label in (("dollars", "dollar"), ("shares of pool", "pool")):
            owned = person_view.read(label, "balanceOf", person_view.me) / COIN
            assert (found[name]["amount"] if name in found else 0) == pytest.approx(owned, abs=1e-6)
        if "shares of pool" in found:
            reserves = person_view.read("pool", "getReserves")
            total = person_view.read("pool", "totalSupply")
            value = 2 * reserves[1] / COIN * person_view.read("pool", "balanceOf", person_view.me) / total
            assert found["shares of pool"]["value"] == pytest.approx(value)


def test_rebalancing_pays_the_pool_for_each_swap(exchange: Analysis) -> None:
    view = exchange.open_view()
    (market,) = view.markets
    portfolio = read_portfolio(view, market.signers[-1].address)
    worth = sum(holding["value"] for holding in portfolio["holdings"])
    (_, prices) = view.ticks
    first = build_candles(view)[0].close
    assert portfolio["rebalancing"]["without"] == pytest.approx(worth / 2 * (1 + prices[-1] / first))
    assert portfolio["rebalancing"]["with_swaps"] < portfolio["rebalancing"]["without"], "so much moves this pool"


def test_rejects_an_unknown_address(exchange: Analysis) -> None:
    with pytest.raises(InvalidInput, match="one that appears on the chain"):
        read_portfolio(exchange.open_view(), Address(b"nobody has this one!"))
