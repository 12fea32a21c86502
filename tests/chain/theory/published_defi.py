"""Published results of pools and rate models, with which both the closed forms and the contracts are tested."""

from typing import NamedTuple

import pytest

from tests.helpers.shared_vectors import with_vectors

UNIT = 10**18
RAY = 10**27
POOL = {
    "input_price": [
        (1, 5, 10, 1662497915624478906),
        (1, 10, 5, 453305446940074565),
        (1, 1000, 1000, 996006981039903216),
    ],
    "optimistic": [(UNIT, 5 * UNIT, 5 * UNIT, 1003009027081243732)],
    "arbitrage": [
        (1, 400, 5007516917298542016, 1999997739838173075192),
        (1, 50, 14133306405700183269, 708169833825631029041),
    ],
    "liquidity_value_after_arbitrage": [(1, 105, 488683612488266114, 51161327957205755422)],
    "liquidity_value_with_the_sixth": [(1, 95, 512252817918759166, 48806945633721895174)],
}
"""Source: the results in the tests of Uniswap/v2-core and Uniswap/v2-periphery."""
JUMP_RATES = {"base": 10, "slope": 20, "jump": 100, "kink": 90, "points": [(0, 10), (89, 27.8), (91, 29), (100, 38)]}
"""Parameters, and rates by utilization, in percent. Source: Compound, InterestRateModelTest.js."""
AAVE_RATES = {
    "parameters": (8 * RAY // 10, 0, 4 * RAY // 100, RAY),
    "rows": [(2 * UNIT // 10, 8 * UNIT // 10, 4 * RAY // 100), (0, 8 * UNIT // 10, 104 * RAY // 100)],
}
"""Parameters, and rates by available and borrowed amounts. Source: Aave v2, rate-strategy.spec.ts, StableOne."""

with_jump_rates = with_vectors("case", [JUMP_RATES], "defi/rates.json", lambda file: file["compound"]["cases"])
with_aave_rates = with_vectors("case", [AAVE_RATES], "defi/rates.json", lambda file: file["aave"]["cases"])


def with_pool_rows(table: str, names: str) -> pytest.MarkDecorator:
    """Parametrize a test with the rows of one of the pool's tables."""
    return with_vectors(
        names, POOL[table], "defi/uniswap_v2.json", lambda file: [tuple(map(int, row)) for row in file[table]["rows"]]
    )


class Trade(NamedTuple):
    """The most that a pool gives for a payment."""

    paid_reserve: int
    other_reserve: int
    paid: int
    taken: int
    is_same_token: bool
    """Whether the pool is paid in the token that it gives, as for a flash loan."""


def list_trades(swaps: list, loans: list) -> list[Trade]:
    """Return the rows of the tables ``input_price``, whose inputs are whole tokens, and ``optimistic``."""
    trades = [Trade(int(x) * UNIT, int(y) * UNIT, int(paid) * UNIT, int(taken), False) for paid, x, y, taken in swaps]
    return trades + [Trade(int(x), int(y), int(paid), int(taken), True) for taken, x, y, paid in loans]


with_published_trades = with_vectors(
    "trade",
    list_trades(POOL["input_price"], POOL["optimistic"]),
    "defi/uniswap_v2.json",
    lambda file: list_trades(file["input_price"]["rows"], file["optimistic"]["rows"]),
)
