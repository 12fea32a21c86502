"""A constant-product pool in closed form, checked against Uniswap's outputs."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from chain.theory.amm import (
    Reserves,
    compute_amount_in,
    compute_amount_out,
    compute_arbitrage,
    compute_arbitrage_bounds,
    compute_impermanent_loss,
    compute_liquidity_value,
    compute_loop,
    compute_reserves_after_arbitrage,
    compute_sandwich,
    compute_slippage,
    find_best_loop,
    find_best_sandwich,
    is_sandwich_profitable,
)
from tests.chain.theory.published_defi import with_pool_rows

COIN = 10**18


@with_pool_rows("input_price", "amount, x, y, out")
def test_swap_outputs_match_published_values(amount: int, x: int, y: int, out: int) -> None:
    assert compute_amount_out(amount * COIN, x * COIN, y * COIN) == out


def test_small_swaps_match_published_values() -> None:
    assert compute_amount_out(2, 100, 100) == 1
    assert compute_amount_in(1, 100, 100) == 2


@with_pool_rows("arbitrage", "true_x, true_y, x, y")
def test_arbitrage_matches_published_values(true_x: int, true_y: int, x: int, y: int) -> None:
    assert compute_reserves_after_arbitrage(true_x, true_y, Reserves(10 * COIN, 1000 * COIN)) == (x, y)


@with_pool_rows("liquidity_value_after_arbitrage", "true_x, true_y, x, y")
def test_share_value_after_arbitrage_matches_published_values(true_x: int, true_y: int, x: int, y: int) -> None:
    reserves = compute_reserves_after_arbitrage(true_x, true_y, Reserves(10 * COIN, 1000 * COIN))
    assert compute_liquidity_value(5 * COIN, reserves, 100 * COIN) == (x, y)


@with_pool_rows("liquidity_value_with_the_sixth", "true_x, true_y, x, y")
def test_share_value_with_the_protocol_fee_matches_published_values(true_x: int, true_y: int, x: int, y: int) -> None:
    before = Reserves(20 * COIN, 2000 * COIN)
    reserves = compute_reserves_after_arbitrage(true_x, true_y, before)
    assert compute_liquidity_value(5 * COIN, reserves, 200 * COIN, k_last=before.x * before.y) == (x, y)


RESERVE = st.integers(10**3, 10**30)


@given(x=RESERVE, y=RESERVE, amount=st.integers(1, 10**30))
def test_the_output_is_maximal_and_the_product_never_falls(x: int, y: int, amount: int) -> None:
    out = compute_amount_out(amount, x, y)
    counted = x * 1000 + amount * 997
    assert counted * (y - out) >= x * y * 1000 > counted * (y - out - 1)


@given(x=RESERVE, y=RESERVE, data=st.data())
def test_the_required_input_suffices_and_exceeds_by_at_most_one_unit(x: int, y: int, data: st.DataObject) -> None:
    out = data.draw(st.integers(1, y - 1))
    amount = compute_amount_in(out, x, y)
    assert compute_amount_out(amount, x, y) >= out
    if amount > 2:
        assert compute_amount_out(amount - 2, x, y) < out


@pytest.mark.parametrize(("ratio", "percent"), [(1, 0), (2, -5.7191), (0.5, -5.7191), (4, -20), (1.25, -0.6192)])
def test_impermanent_loss_matches_known_values(ratio: float, percent: float) -> None:
    """If the price doubles in either direction, liquidity providers lose 5.7 % compared with holding."""
    assert 100 * compute_impermanent_loss(ratio) == pytest.approx(percent, abs=5e-5)


@given(price=st.integers(1, 10**4))
def test_impermanent_loss_agrees_with_integer_arithmetic(price: int) -> None:
    """A pool without fees that arbitrage keeps at the market price, compared with holding."""
    from math import isqrt

    k = 10**48
    x, y = isqrt(k // price), isqrt(k * price)
    held = 10**24 * price + 10**24
    assert (x * price + y) / held - 1 == pytest.approx(compute_impermanent_loss(price), abs=1e-9)


def test_slippage_depends_on_fee_and_trade_size() -> None:
    """A trade of a hundredth of the reserve loses 0.3 % to the fee and about 1 % to slippage."""
    assert compute_slippage(COIN // 1000, 1000 * COIN, 1000 * COIN) == pytest.approx(0.003, abs=1e-5)
    assert compute_slippage(10 * COIN, 1000 * COIN, 1000 * COIN) == pytest.approx(0.003 + 0.00987, abs=1e-4)


@given(x=st.integers(10**15, 10**24), y=st.integers(10**15, 10**24), ratio=st.integers(-20, 20))
def test_no_arbitrage_within_the_fee_bounds(x: int, y: int, ratio: int) -> None:
    """Within the range, no trade gains anything; outside it, one does.

    ``ratio`` is the price difference in thousandths.
    """
    _, amount = compute_arbitrage((1000 + ratio) * x, 1000 * y, Reserves(x, y))
    low, high = compute_arbitrage_bounds(1.0)
    if low <= 1000 / (1000 + ratio) <= high:
        assert amount <= 2
    else:
        assert amount > 0


@given(x=st.integers(10**9, 10**24), y=st.integers(10**9, 10**24), price=st.integers(1, 10**6))
def test_the_best_arbitrage_trade_is_optimal(x: int, y: int, price: int) -> None:
    """A unit of X is worth ``price`` of Y elsewhere. Nearby sizes gain less, except for rounding."""
    puts_in_x, best = compute_arbitrage(1, price, Reserves(x, y))

    def get_gain(amount: int) -> int:
        if puts_in_x:
            return compute_amount_out(amount, x, y) - amount * price
        return compute_amount_out(amount, y, x) * price - amount

    if best:
        slack = 2 * price + 2
        assert get_gain(best) + slack >= max(get_gain(best * 9 // 10), get_gain(best * 11 // 10 + 1))


def test_arbitrage_rounds_the_root_and_the_reserve_down_separately() -> None:
    """√(1000 · 4000 / 0.997) is 2003.007, and 1000 / 0.997 is 1003.009. Their difference is just below 1000."""
    assert compute_arbitrage(1, 1, Reserves(1000, 4000)) == (True, 1000)
    assert compute_arbitrage(1, 1, Reserves(4000, 1000)) == (False, 1000)


@pytest.mark.parametrize("reserves", [Reserves(1000, 1000), Reserves(1000, 1004), Reserves(1004, 1000), Reserves(0, 0)])
def test_arbitrage_without_a_positive_amount_is_no_trade(reserves: Reserves) -> None:
    assert compute_arbitrage(1, 1, reserves) == (False, 0)
    assert compute_reserves_after_arbitrage(1, 1, reserves) == reserves


def test_a_sandwich_profits_at_the_victims_expense() -> None:
    reserves = Reserves(1000 * COIN, 1000 * COIN)
    done = compute_sandwich(100 * COIN, 50 * COIN, reserves)
    assert done.profit > 0
    assert done.victim_out < compute_amount_out(50 * COIN, *reserves)


def test_sandwiching_a_small_trade_is_unprofitable() -> None:
    """The limit is where ``(x + v)(x + 0.997 v) = x² / 0.997²``: v is 0.3014 % of the reserve."""
    reserve = 1000 * COIN
    border = next(v for v in range(2_900, 3_200) if is_sandwich_profitable(v * COIN // 1000, reserve))
    assert border == 3014
    for victim, sign in ((3_004, -1), (3_024, 1)):
        profit = compute_sandwich(COIN // 1000, victim * COIN // 1000, Reserves(reserve, reserve)).profit
        assert profit * sign > 0


def test_the_victims_minimum_output_limits_the_sandwich() -> None:
    """With a slippage tolerance of half a percent, the attacker can't take more than that."""
    reserves = Reserves(1000 * COIN, 1000 * COIN)
    victim = 20 * COIN
    fair = compute_amount_out(victim, *reserves)
    tight = find_best_sandwich(victim, fair * 995 // 1000, reserves, 10**6 * COIN)
    loose = find_best_sandwich(victim, 0, reserves, 10**6 * COIN)
    assert tight.victim_out >= fair * 995 // 1000
    assert compute_sandwich(tight.amount_in * 101 // 100, victim, reserves).victim_out < fair * 995 // 1000
    assert 0 < tight.profit < fair * 6 // 1000 < loose.profit
    near = [compute_sandwich(loose.amount_in * part // 100, victim, reserves).profit for part in (98, 102)]
    assert loose.profit > max(near)


RESERVES = st.builds(Reserves, st.integers(10**3, 10**24), st.integers(10**3, 10**24))


@given(source=RESERVES, target=RESERVES, part=st.floats(0, 0.999))
def test_the_best_loop_is_optimal_up_to_rounding(source: Reserves, target: Reserves, part: float) -> None:
    """Buy from one pool and sell to the other: first the debt is paid, and the rest is profit."""
    best = find_best_loop(source, target)
    assert best.gain >= 0
    assert (best.amount > 0) == (best.gain > 0)
    other = compute_loop(max(1, int(source.x * part)), source, target)
    slack = 2 + target.y // max(target.x, 1) + source.y // max(source.x - max(best.amount, other.amount), 1)
    assert other.gain <= best.gain + slack


def test_no_arbitrage_between_pools_within_two_fees() -> None:
    pool = Reserves(1000 * COIN, 2000 * COIN)
    for y, pays in ((2000, False), (2012, False), (2013, True), (2200, True)):  # 2000 / 0.997² = 2012.05
        best = find_best_loop(pool, Reserves(1000 * COIN, y * COIN))
        assert (best.gain > 0) is pays
        assert find_best_loop(Reserves(1000 * COIN, y * COIN), pool).gain == 0
