"""Closed forms for constant-product pools: trades, arbitrage, liquidity and sandwich attacks.

Amounts are integers, as in pool.vy, and integer results do not depend on floats. Everything follows from the pool's
rule: of ``a`` units paid in, ``0.997 a`` count, and ``(x + 0.997 a) (y − out) ≥ x y``.

Sources: H. Adams, N. Zinsmeister, D. Robinson, "Uniswap v2 Core", 2020, for the rule and the protocol fee; G. Angeris,
H.-T. Kao, R. Chiang, C. Noyes, T. Chitra, "An analysis of Uniswap markets", 2019, for arbitrage, bounds and losses;
L. Zhou, K. Qin, C. F. Torres, D. V. Le, A. Gervais, "High-Frequency Trading on Decentralized On-Chain Exchanges", 2021,
for sandwich attacks.
"""

from math import isqrt, sqrt
from typing import Final, NamedTuple

FEE_PER_1000: Final = 3
_COUNTED: Final = 1000 - FEE_PER_1000
_PROTOCOL_FEE_DIVISOR: Final = 6


class Reserves(NamedTuple):
    """The reserves of a pool in the smallest units."""

    x: int
    y: int


def compute_amount_out(amount_in: int, reserve_in: int, reserve_out: int) -> int:
    """Return the output of a pool for an input, rounded down."""
    counted = amount_in * _COUNTED
    return counted * reserve_out // (reserve_in * 1000 + counted)


def compute_amount_in(amount_out: int, reserve_in: int, reserve_out: int) -> int:
    """Return the input that a pool requires for an output below its reserve, rounded up."""
    return reserve_in * amount_out * 1000 // ((reserve_out - amount_out) * _COUNTED) + 1


def compute_slippage(amount_in: int, reserve_in: int, reserve_out: int) -> float:
    """Return the loss relative to the price before the trade, as a share. Includes the fee and the price impact."""
    return 1 - compute_amount_out(amount_in, reserve_in, reserve_out) * reserve_in / (amount_in * reserve_out)


def compute_impermanent_loss(price_ratio: float) -> float:
    """Return the loss of a liquidity provider relative to holding: ``2 √r / (1 + r) − 1``, at most 0.

    ``price_ratio`` is the current price divided by the initial one. Fees are ignored.
    """
    return 2 * sqrt(price_ratio) / (1 + price_ratio) - 1


def compute_arbitrage_bounds(price: float) -> tuple[float, float]:
    """Return the range of market prices without arbitrage: the pool's price multiplied and divided by 0.997."""
    return price * _COUNTED / 1000, price * 1000 / _COUNTED


def compute_arbitrage(true_x: int, true_y: int, reserves: Reserves) -> tuple[bool, int]:
    """Return whether the most profitable trade pays in X, and its input; ``(False, 0)`` if there is none.

    Elsewhere, ``true_x`` units of X are worth ``true_y`` units of Y, and both are positive. The trader pays in the
    token of which the pool, at that price, has too little.
    """
    x, y = reserves
    pays_x = x * true_y < y * true_x
    if pays_x:
        amount = _compute_best_input(x, y, worth_in=true_x, worth_out=true_y)
    else:
        amount = _compute_best_input(y, x, worth_in=true_y, worth_out=true_x)
    return (pays_x, amount) if amount > 0 else (False, 0)


def _compute_best_input(reserve_in: int, reserve_out: int, *, worth_in: int, worth_out: int) -> int:
    """Return the input with the greatest profit, if a unit of the output is worth ``p = worth_in / worth_out`` of it.

    Let ``k`` be the product, ``r`` the input's reserve and ``g = 0.997``. By the pool's rule, an input ``a`` leaves
    ``k / (r + g a)`` of the other token, so one more unit of input buys ``g k / (r + g a)²``. The profit grows until
    that is worth just one unit: ``p g k = (r + g a)²``, or ``a = √(k p / g) − r / g``. This is not positive if the fee
    exceeds the difference in price. Saved runs depend on the three roundings, all of them down.
    """
    product = reserve_in * reserve_out
    radicand = product * worth_in * 1000 // (worth_out * _COUNTED)
    return isqrt(radicand) - reserve_in * 1000 // _COUNTED


def compute_reserves_after_arbitrage(true_x: int, true_y: int, reserves: Reserves) -> Reserves:
    """Return the reserves after the trade of ``compute_arbitrage``. The whole input stays in the pool, with its fee."""
    x, y = reserves
    pays_x, amount = compute_arbitrage(true_x, true_y, reserves)
    if amount == 0:
        return reserves
    if pays_x:
        return Reserves(x + amount, y - compute_amount_out(amount, x, y))
    return Reserves(x - compute_amount_out(amount, y, x), y + amount)


class Loop(NamedTuple):
    """A flash swap: X is borrowed from one pool, sold in another, and paid for afterwards."""

    amount: int
    got: int
    """Y received from the second pool."""
    owed: int
    """Y owed to the first pool."""

    @property
    def gain(self) -> int:
        """The profit in Y; may be negative."""
        return self.got - self.owed


def compute_loop(amount: int, source: Reserves, target: Reserves) -> Loop:
    """Return the result of borrowing an amount of X from ``source`` and selling it in ``target``."""
    return Loop(amount, compute_amount_out(amount, target.x, target.y), compute_amount_in(amount, source.y, source.x))


def find_best_loop(source: Reserves, target: Reserves) -> Loop:
    """Return the most profitable loop, with amount 0 if there is none.

    The profit ``0.997 a y' / (x' + 0.997 a) − a y / (0.997 (x − a))`` has a single maximum, at ``a = (A x − B x') / (A
    + 0.997 B)`` with ``A = 0.997 √(x' y')`` and ``B = √(x y)``.
    """
    high = _COUNTED * isqrt(target.x * target.y)
    low = 1000 * isqrt(source.x * source.y)
    amount = (high * source.x - low * target.x) * 1000 // (high * 1000 + low * _COUNTED)
    loop = compute_loop(amount, source, target) if amount > 0 else Loop(0, 0, 0)
    return loop if loop.gain > 0 else Loop(0, 0, 0)


def compute_liquidity_value(shares: int, reserves: Reserves, total_shares: int, k_last: int = 0) -> Reserves:
    """Return the tokens for which shares can be redeemed: their fraction of each reserve, rounded down.

    ``k_last`` is the product after the last deposit or withdrawal, or 0 without a protocol fee. The protocol gets its
    new shares first, which makes the fraction smaller.
    """
    supply = total_shares
    if k_last:
        supply += _compute_protocol_shares(total_shares, k_last, reserves.x * reserves.y)
    return Reserves(reserves.x * shares // supply, reserves.y * shares // supply)


def _compute_protocol_shares(supply: int, product_before: int, product_now: int) -> int:
    """Return the new shares that are worth a sixth of the pool's growth, rounded down.

    The pool's size is ``√k``, and it has grown by ``d = √k₂ − √k₁``. New shares ``s`` own ``s / (supply + s)`` of it.
    That equals ``(d / 6) / √k₂`` for ``s = supply · d / (6 √k₂ − d)``, where the divisor is also ``5 √k₂ + √k₁``.
    """
    size_now = isqrt(product_now)
    growth = size_now - isqrt(product_before)
    if growth <= 0:
        return 0
    return supply * growth // (_PROTOCOL_FEE_DIVISOR * size_now - growth)


class Sandwich(NamedTuple):
    """A sandwich attack: a purchase before the victim's trade, and a sale after it."""

    amount_in: int
    """The attacker's initial input."""
    profit: int
    """May be negative if the fees exceed the gain."""
    victim_out: int
    """The victim's output."""


def compute_sandwich(amount_in: int, victim_in: int, reserves: Reserves) -> Sandwich:
    """Return the result of a sandwich attack on a victim who pays in X, with all trades in one pool."""
    x, y = reserves
    bought = compute_amount_out(amount_in, x, y)
    x, y = x + amount_in, y - bought
    victim_out = compute_amount_out(victim_in, x, y)
    x, y = x + victim_in, y - victim_out
    return Sandwich(amount_in, compute_amount_out(bought, y, x) - amount_in, victim_out)


def is_sandwich_profitable(victim_in: int, reserve_in: int) -> bool:
    """Return whether a small sandwich attack is profitable: whether the victim's price impact exceeds two fees.

    In the limit of small trades, the condition is ``(x + v) (x + 0.997 v) > x² / 0.997²``. Larger ones gain less per
    unit.
    """
    x = reserve_in
    v = victim_in
    return (x + v) * (1000 * x + _COUNTED * v) * _COUNTED**2 > 1000**3 * x * x


def find_best_sandwich(victim_in: int, least_out: int, reserves: Reserves, budget: int) -> Sandwich:
    """Return the most profitable sandwich within a budget that gives the victim at least ``least_out``.

    The victim's output decreases with the first trade, and the profit has a single maximum, so two searches suffice.
    """

    def get_profit(amount_in: int) -> int:
        return compute_sandwich(amount_in, victim_in, reserves).profit

    low, high = 0, budget
    while low < high:
        middle = (low + high + 1) // 2
        if compute_sandwich(middle, victim_in, reserves).victim_out >= least_out:
            low = middle
        else:
            high = middle - 1
    low = 0
    while high - low > 2:
        third = (high - low) // 3
        if get_profit(low + third) < get_profit(high - third):
            low += third
        else:
            high -= third
    return compute_sandwich(max(range(low, high + 1), key=get_profit), victim_in, reserves)
