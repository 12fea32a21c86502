"""Candles, trading signals on prices or other values, and back-tests."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from importlib.resources import files
from typing import Any, Final

import numpy as np
import tomli
from numpy.lib.stride_tricks import sliding_window_view

from chain.analytics.analysis import Value
from chain.analytics.view import Array, BlockWindow, find_latest
from chain.theory.amm import compute_amount_out
from chain.units import COIN, MINUTE

STAKE: Final = COIN  # dollars at the start of a back-test, in units; too small to move the pool
TOLERANCE: Final = 0.05  # maximum deviation from the target allocation, as a share of the portfolio


@dataclass(frozen=True)
class Candle:
    """Prices of a coin in dollars and traded volume over an interval, and its last block."""

    time_us: int
    open: float
    high: float
    low: float
    close: float
    volume: float
    block: int


@dataclass(frozen=True)
class Signal:
    """The latest signal (1, 0 or −1), and the result in percent of trading on earlier ones, if there is a pool."""

    name: str
    value: int
    formula: str
    source: str
    trades: int = 0
    result: float = 0.0
    buy_and_hold: float = 0.0
    verdict: str = "Not tested: there is no pool of coins and dollars, or its history is too short."
    is_tested: bool = False


INDICATORS: Final[dict[str, Callable[[Array], Array]]] = {
    "trend": lambda past: 100 * (past[:, -5:].mean(1) / past.mean(1) - 1),
    "momentum": lambda past: 100 * (past[:, -1] / past[:, 0] - 1),
    "anomaly": lambda past: (past[:, -1] - past.mean(1)) / past.std(1),
}


def read_rules() -> dict[str, dict[str, Any]]:
    """Return the definitions in signals.toml."""
    return tomli.loads(files(__package__).joinpath("signals.toml").read_text("utf-8"))


def find_closes(times: Array, interval_us: int = MINUTE) -> Array:
    """Return the height of the last block in each interval that has any, from the times of all blocks."""
    return np.flatnonzero(np.diff(times // interval_us, append=-1))


def build_candles(view: BlockWindow, interval_us: int = MINUTE) -> list[Candle]:
    """Return a candle per interval with blocks, from the first price. Raises Missing if there are no prices."""
    ends = find_closes(view.times, interval_us)
    (heights, ticks) = view.ticks
    close = view.get_prices(ends)
    indices = np.searchsorted(ends, heights)
    first = close.copy()
    high = close.copy()
    low = close.copy()
    first[indices[::-1]] = ticks[::-1]
    np.maximum.at(high, indices, ticks)
    np.minimum.at(low, indices, ticks)
    swaps = view.get_trades("Swap").peek
    volume = np.bincount(np.searchsorted(ends, swaps["block"]), swaps["a"] + swaps["c"], len(ends)) / COIN
    columns = (view.times[ends] // interval_us * interval_us, first, high, low, close, volume, ends)
    return [Candle(*row) for row in zip(*(column[indices[0] :].tolist() for column in columns), strict=True)]


def compute_signals(name: str, rule: dict[str, Any], values: Array) -> Array:
    """Return the signal after each value: 1, 0 or −1. It never depends on later values."""
    long = rule["long"]
    limit = rule["limit"]
    signals = np.zeros(len(values), int)
    if len(values) >= long:
        with np.errstate(all="ignore"):
            found = INDICATORS[name](sliding_window_view(values, long))
        signals[long - 1 :] = (found > limit).astype(int) - (found < -limit)
    return signals


def trade(view: BlockWindow, closes: Array, shares: Iterable[float], coins: float, dollars: float) -> tuple[float, int]:
    """Return the final value in dollars, and the number of trades.

    ``shares`` has the target share of coins after each close, NaN to keep the current one. Trades take place after the
    next block, at the pool's real price and fee. Simplification: they do not affect the pool.
    """
    pool = view.reserves.peek
    trades = 0
    for index, share in zip(find_latest(pool["block"], closes + 1).tolist(), shares, strict=True):
        x, y = int(pool["a"][index]), int(pool["b"][index])
        worth = coins * y / x + dollars
        excess = coins * y / x - share * worth
        if excess > TOLERANCE * worth:  # false for NaN
            coins = coins - excess * x / y
            dollars = dollars + compute_amount_out(int(excess * x / y), x, y)
        elif excess < -TOLERANCE * worth:
            coins = coins + compute_amount_out(int(-excess), y, x)
            dollars = dollars + excess
        trades += int(abs(excess) > TOLERANCE * worth)
    return float(coins * pool["b"][-1] / pool["a"][-1] + dollars), trades


def read_signals(view: BlockWindow, history: Mapping[int, Value] | None = None) -> list[Signal]:
    """Return all signals on values by height, with back-tests.

    By default, the values are the prices after each full minute. Raises Missing if there are none.
    """
    if history is None:
        minutes = find_closes(view.times)[:-1]
        history = dict(zip(minutes.tolist(), view.get_prices(minutes).tolist(), strict=True))
    closes = np.array([*history], int)
    values = np.array([np.nan if isinstance(value, str) else value for value in history.values()], float)
    traded = view.reserves.peek["block"]
    since = int(np.searchsorted(closes, traded[0])) if len(traded) else len(closes)
    return [_test(view, name, rule, closes=closes, values=values, since=since) for name, rule in read_rules().items()]


def _test(view: BlockWindow, name: str, rule: dict[str, Any], closes: Array, values: Array, since: int) -> Signal:
    signals = compute_signals(name, rule, values)
    since = max(since, rule["long"] - 1)
    about = name, int(signals[-1]) if len(signals) else 0, rule["formula"], rule["source"]
    if since >= len(closes):
        return Signal(*about)
    wanted = np.select([signals > 0, signals < 0], [1.0, 0.0], np.nan)[since:]
    (worth, trades), (held, _) = (
        trade(view, closes=closes[since:], shares=allocation, coins=0, dollars=STAKE)
        for allocation in (wanted, np.ones(len(wanted)))
    )
    result = 100 * (worth / STAKE - 1)
    hold = 100 * (held / STAKE - 1)
    noun = "trade" if trades == 1 else "trades"
    holding = f"{hold:+.1f} % for buying and holding over the same period"
    summary = f"{trades} {noun} returned {result:+.1f} %, compared with {holding}."
    summary = f"{summary} One run proves nothing." if result > max(0, hold) else f"This signal didn't help: {summary}"
    return Signal(*about, trades, result, hold, summary if trades else "This signal led to no trades.", is_tested=True)
