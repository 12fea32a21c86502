"""Prices outside the run: a trend with waves, computed independently for any moment."""

from itertools import pairwise

from hypothesis import given
from hypothesis import strategies as st

from chain.economy.market_price import PPM, MarketPrice, PriceWave

TURNS = ((0, PPM), (600, 2 * PPM), (1_200, PPM))
CALM = MarketPrice(1, "calm", 1_000_000, TURNS, ())


def test_without_waves_the_price_is_piecewise_linear_and_periodic():
    assert [CALM.compute_price(s) for s in (0, 300, 600, 900)] == [1_000_000, 1_500_000, 2_000_000, 1_500_000]
    assert [CALM.compute_price(s + 1_200) for s in (0, 300, 600)] == [CALM.compute_price(s) for s in (0, 300, 600)]


def test_a_wave_interpolates_between_random_heights():
    course = CALM._replace(turns=((0, PPM), (10**9, PPM)), waves=(PriceWave(100, 50_000),))
    prices = [course.compute_price(s) for s in range(0, 2_001, 50)]
    corners = prices[::2]
    middles = prices[1::2]
    assert all(abs(2 * middle - sum(ends)) <= 2 for middle, ends in zip(middles, pairwise(corners), strict=True))
    assert len(set(corners)) == len(corners)
    assert max(corners) > 1_020_000
    assert min(corners) < 980_000


@given(st.integers(0, 10**6), st.integers(0, 10**5))
def test_deviation_is_bounded_by_the_sum_of_the_waves(time_s, seed):
    course = MarketPrice(seed, "coin", 2 * 10**9, TURNS)
    most = sum(wave.height_ppm for wave in course.waves)
    trend = course.start * course.compute_trend_ppm(time_s) // PPM
    assert abs(course.compute_price(time_s) - trend) <= trend * most // PPM + 1


def test_names_and_seeds_give_independent_paths():
    courses = [MarketPrice(seed, name, 10**9, TURNS) for seed in (1, 2) for name in ("coin", "house")]
    assert len({tuple(course.compute_price(s) for s in range(0, 1_200, 60)) for course in courses}) == 4
