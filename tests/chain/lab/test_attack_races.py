"""Simulated attack races, block by block, checked against closed forms."""

from random import Random

import pytest

from chain.errors import InvalidInput
from chain.lab.attack_races import (
    mine_selfishly,
    play_double_spends,
    play_selfish_mining,
    run_double_spends,
)
from chain.lab.mining_strategies import STRATEGIES, build_strategy
from chain.lab.uncle_race import measure_uncles
from chain.theory.double_spend import compute_double_spend
from chain.theory.selfish_mining import compute_growth, compute_revenue, compute_revenue_share
from chain.theory.statistics import compute_share_z

pytestmark = pytest.mark.slow

RACES = [(0.1, 1, 0), (0.3, 4, 0), (0.3, 2, 1), (0.45, 3, 0), (0.49, 300, 0), (0.6, 3, 1), (0.3, 40, 0)]


@pytest.mark.parametrize(("share", "confirmations", "lead"), RACES)
def test_double_spend_success_rates_match_theory(share: float, confirmations: int, lead: int) -> None:
    races = 20_000
    found = play_double_spends(9, races, share, confirmations, lead)
    assert abs(compute_share_z(found, races, compute_double_spend(share, confirmations, lead))) < 4


@pytest.mark.parametrize(("share", "gamma"), [(0.1, 0.0), (0.25, 1.0), (0.4, 0.5)])
def test_selfish_mining_revenue_matches_eyal_and_sirer(share: float, gamma: float) -> None:
    rewards = play_selfish_mining(9, 200_000, share, gamma)
    assert rewards.share == pytest.approx(compute_revenue_share(share, gamma), rel=0.03)


def test_without_hash_rate_nothing_is_won() -> None:
    assert run_double_spends(1, 500, 0.0, 1, 0) == 0
    assert play_selfish_mining(1, 1_000, 0.0, 1.0).share == 0


def test_selfish_mining_error_estimates_are_calibrated() -> None:
    """Over many seeds, deviations from theory are standard normal, although rewards depend on each other."""
    share = 0.4
    gamma = 0.5
    rewards = []
    growth = []
    for seed in range(60):
        found = play_selfish_mining(seed, 4_000, share, gamma)
        rewards.append((found.share - compute_revenue_share(share, gamma)) / found.share_error)
        growth.append((found.growth - compute_growth(share)) / found.growth_error)
    for deviations in (rewards, growth):
        assert 0.7 < (sum(deviation * deviation for deviation in deviations) / 60) ** 0.5 < 1.3
        assert abs(sum(deviations) / 60) < 0.5


@pytest.mark.parametrize(("share", "gamma", "counts_uncles"), [(0.35, 0.5, True), (0.45, 0.0, False), (0.2, 1.0, True)])
def test_selfish_mining_revenue_with_uncles_matches_the_model(share: float, gamma: float, counts_uncles: bool) -> None:
    point, _ = measure_uncles(3, 20_000, share, gamma, lambda _: None, counts=counts_uncles)
    assert abs(point.z) < 4
    assert point.measured == pytest.approx(point.expected, rel=0.05)


@pytest.mark.parametrize("share", [-0.1, 0.5, 1.0, float("nan")])
def test_rejects_a_race_that_cannot_end(share: float) -> None:
    with pytest.raises(InvalidInput, match="share of the hash rate"):
        play_double_spends(1, 10, share, 6, 0)
    with pytest.raises(InvalidInput, match="share of the hash rate"):
        play_selfish_mining(1, 10, share, 0.5)


def choose_stubbornly(own: int, public: int, is_new: bool) -> str:
    """Keep the next block as well while two branches compete (Nayak et al., "Stubborn Mining", 2016: equal fork)."""
    if own <= public:
        return "match" if own == public else "adopt"
    return "override" if own == public + 1 and public and is_new else "wait"


def mine_in_a_tree(share: float, gamma: float, blocks: int) -> float:
    """The same strategy with every block in a tree: who owns the blocks below the last common one?"""
    luck = Random(5)
    parents = [0]
    owners = [False]
    heights = [0]
    secret = public = rival = 0  # the pool's tip, the best public one, and a pool's block of the same height
    for _ in range(blocks):
        is_own = luck.random() < share
        if is_own:
            parent = secret
        elif rival and luck.random() < gamma:
            parent = rival
        else:
            parent = public
        parents.append(parent)
        owners.append(is_own)
        heights.append(heights[parent] + 1)
        new = len(parents) - 1
        lead = heights[secret] - heights[public]
        if is_own:
            secret = new
            continue
        public = new
        rival = 0
        if lead < 1 or heights[secret] < heights[public]:
            secret = public
        elif lead == 1:
            rival = secret
        elif lead == 2:
            public = secret
    found = []
    block = public
    while block:
        found.append(owners[block])
        block = parents[block]
    return sum(found) / len(found)


@pytest.mark.parametrize("gamma", [0.0, 0.9])
def test_custom_strategy_revenue_matches_a_block_tree_simulation(gamma: float) -> None:
    found = play_selfish_mining(9, 50_000, 0.4, gamma, choose=choose_stubbornly)
    assert found.share == pytest.approx(mine_in_a_tree(0.4, gamma, 50_000), abs=5 * found.share_error)
    honest = play_selfish_mining(9, 50_000, 0.4, gamma, choose=lambda own, _, __: "override" if own else "adopt")
    assert honest.share == pytest.approx(0.4, abs=5 * honest.share_error)
    assert honest.growth == 1


def test_rejects_an_impossible_action() -> None:
    with pytest.raises(InvalidInput, match="own and"):
        play_selfish_mining(1, 100, 0.4, 0.5, choose=lambda *_: "publish")


@pytest.mark.parametrize(("share", "gamma"), [(0.25, 0.5)])
def test_optimal_strategy_revenue_is_within_theoretical_bounds(share: float, gamma: float) -> None:
    """It agrees with the closed forms for selfish mining and for a pool that wins every tie."""
    assert compute_revenue(share, gamma, mine_selfishly)[0] == pytest.approx(
        compute_revenue_share(share, gamma), abs=1e-5
    )
    best = compute_revenue(share, gamma)[0]
    assert max(share, compute_revenue_share(share, gamma)) - 1e-6 <= best < share / (1 - share)
    assert compute_revenue(share, 1)[0] == pytest.approx(share / (1 - share), abs=1e-5)


@pytest.mark.parametrize(
    ("share", "gamma", "revenue"), [(0.4, 0.0, 0.48868), (0.45, 0.5, 0.75964), (0.35, 0.5, 0.43018)]
)
def test_optimal_strategy_revenue_matches_a_published_model(share: float, gamma: float, revenue: float) -> None:
    """Its transitions are those of github roibarzur/pto-selfish-mining, solved by policy iteration."""
    assert compute_revenue(share, gamma)[0] == pytest.approx(revenue, abs=3e-5)


@pytest.mark.parametrize(("name", "gamma"), [*((name, 0.6) for name in STRATEGIES), ("lead-stubborn", 0.0)])
def test_published_strategies_earn_their_theoretical_revenue(name: str, gamma: float) -> None:
    share = 0.35 if gamma else 0.42
    choose, expected = build_strategy(name, share, gamma)
    found = play_selfish_mining(7, 30_000, share, gamma, choose=choose)
    assert abs(found.share - expected) < 4 * found.share_error < 0.06
