"""Candles, signals and back-tests, checked against recounts from the chain's logs and states."""

from collections import defaultdict
from collections.abc import Callable
from pathlib import Path
from statistics import mean, pstdev

import numpy as np
import pytest

import chain
from chain.analytics.analysis import Analysis
from chain.analytics.market import STAKE, build_candles, compute_signals, read_rules, read_signals, trade
from chain.analytics.view import BlockWindow
from chain.contracts.library import load_artifact
from chain.economy.application import Application
from chain.scenario import build, load_scenario
from chain.theory.amm import compute_amount_out
from chain.units import COIN, MINUTE, SECOND, TimeUs

SCENARIOS = Path(chain.__path__[0]) / "scenarios"


@pytest.fixture(scope="module")
def view(exchange: Analysis) -> BlockWindow:
    return exchange.open_view()


def get_reserves(view: BlockWindow, height: int) -> tuple[int, int]:
    (pool,) = (actor.addresses["pool"] for actor in view.world.actors if isinstance(actor, Application))
    state = view.world.ledger.state(view.reader.path[height].hash)
    slots = {variable.name: variable.slot for variable in load_artifact("pool").variables}
    return state.get_storage(pool, slots["reserve0"]), state.get_storage(pool, slots["reserve1"])


def test_candles_equal_a_recount(view: BlockWindow) -> None:
    prices = defaultdict[int, list[float]](list)
    volumes = defaultdict[int, int](int)
    abi = load_artifact("pool").abi
    for record in view.reader.path:
        for receipt in view.world.ledger.receipts(record.hash):
            for log in receipt.logs:
                event, fields = abi.decode_log(log) or (None, {})
                if event is not None and event.name == "Sync":
                    prices[record.published_us // MINUTE].append(fields["reserve1"] / fields["reserve0"])
                if event is not None and event.name == "Swap":
                    volumes[record.published_us // MINUTE] += fields["amount0In"] + fields["amount0Out"]
    candles = build_candles(view)
    assert [candle.time_us // MINUTE for candle in candles] == list(range(min(prices), max(prices) + 1))
    for candle in candles:
        found = prices[candle.time_us // MINUTE]
        if found:
            assert [candle.open, candle.high, candle.low, candle.close] == [found[0], max(found), min(found), found[-1]]
        assert candle.volume == pytest.approx(volumes[candle.time_us // MINUTE] / COIN)


INDICATORS: dict[str, Callable[[list[float]], float]] = {
    "trend": lambda past: 100 * (mean(past[-5:]) / mean(past) - 1),
    "momentum": lambda past: 100 * (past[-1] - past[0]) / past[0],
    "anomaly": lambda past: (past[-1] - mean(past)) / (pstdev(past) or 1),
}


@pytest.mark.parametrize("name", INDICATORS)
def test_signals_match_published_values_without_lookahead(name: str) -> None:
    rule = read_rules()[name]
    long = rule["long"]
    limit = rule["limit"]
    values = [100.0] * 19 + [110.0, 100, 99, 97, 70, 60, 50, 50, 50, 49, 120]
    signals = compute_signals(name, rule, np.array(values)).tolist()
    assert {*signals} == {1, 0, -1}
    for count in range(1, len(values) + 1):
        found = INDICATORS[name](values[count - long : count]) if count >= long else 0
        assert signals[count - 1] == int(found > limit) - int(found < -limit)
        assert compute_signals(name, rule, np.array(values[:count]))[-1] == signals[count - 1]


def test_a_back_test_trades_at_the_next_block(view: BlockWindow) -> None:
    close = 100
    worth, trades = trade(view, np.array([close, close + 1]), [1.0, np.nan], 0, STAKE)
    coins, dollars = get_reserves(view, close + 1)
    last_coins, last_dollars = get_reserves(view, -1)
    assert trades == 1
    assert worth == pytest.approx(compute_amount_out(STAKE, dollars, coins) * last_dollars / last_coins)


def test_a_worthless_signal_is_reported_as_such(view: BlockWindow) -> None:
    heights = range(100, 150)
    unsteady = read_signals(view, {height: 10.0 ** (height // 12 % 2) for height in heights})
    momentum = next(strategy for strategy in unsteady if strategy.name == "momentum")
    assert momentum.trades is not None
    assert momentum.trades > 1
    assert momentum.verdict.startswith("This signal didn't help: ")
    assert {signal.verdict for signal in read_signals(view, dict.fromkeys(heights, 1.0))} == {
        "This signal led to no trades."
    }


@pytest.mark.parametrize("seconds", [30, 60, 130])
def test_without_prices_signals_are_not_tested(seconds: int) -> None:
    """At first, the exchange has no pool, then an empty one, then an unused one."""
    simulation = build(
        load_scenario((SCENARIOS / "exchange-pool.toml").read_text(encoding="utf-8"), "exchange-pool"), 3
    )
    simulation.run_until(TimeUs(seconds * SECOND))
    view = Analysis(simulation).open_view()
    heights = range(len(view.times))
    assert {signal.trades for signal in read_signals(view, dict.fromkeys(heights, 1.0))} == {0}
