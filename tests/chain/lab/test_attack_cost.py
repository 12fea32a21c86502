"""The Nakamoto coefficient and the cost of a majority, checked by hand."""

import pytest

from app.cli.sources import read_scenario
from chain.lab.attack_cost import (
    Holdings,
    compute_least_amount,
    compute_majority_cost,
    compute_nakamoto_coefficient,
    get_holdings,
)
from chain.scenario import apply_settings, build
from chain.units import COIN


def half(*amounts: int) -> Holdings:
    return Holdings("hash rate", amounts, 1, 2, is_reached_by_equal=False)


def third(*amounts: int) -> Holdings:
    return Holdings("stake", amounts, 1, 3, is_reached_by_equal=True)


@pytest.mark.parametrize(
    ("holdings", "coefficient"),
    [
        (half(51, 49), 1),
        (half(50, 50), 2),  # a half is not more than a half
        (half(1, 1, 1, 1), 3),
        (half(289, 196, 159, 133, 66, 54, 29, 74), 3),  # Bitcoin's pools of 2015
        (third(1, 1, 1), 1),  # a third is enough to stop
        (third(1, 1, 1, 1), 2),
        (third(10, 20, 30, 40), 1),
        (half(), 0),
        (half(0, 0), 0),
    ],
)
def test_counts_the_fewest_holders_that_reach_a_share(holdings: Holdings, coefficient: int) -> None:
    assert compute_nakamoto_coefficient(holdings) == coefficient


@pytest.mark.parametrize(
    ("total", "holdings", "least"), [(100, half(), 51), (101, half(), 51), (99, third(), 33), (100, third(), 34)]
)
def test_the_minimum_amount_reaches_the_share(total: int, holdings: Holdings, least: int) -> None:
    assert compute_least_amount(total, holdings) == least


def test_a_work_attack_costs_new_hardware_and_hourly_energy() -> None:
    cost = compute_majority_cost(half(2 * 10**12, 10**12), joules_per_terahash=50)
    assert cost["amount"] == 3 * 15
    assert cost["unit"] == "$"
    assert "0.01 $ per hour" in cost["explanation"]  # 150 W at 0.05 $ per kWh


def test_a_stake_attack_buys_from_existing_holders() -> None:
    assert compute_majority_cost(third(*(32 * COIN,) * 12))["amount"] == 128


@pytest.mark.parametrize(
    ("protocol", "amounts"),
    [
        ("proof-of-work", [3, 1]),
        ("ghost", [3, 1]),
        ("proof-of-stake", [32 * COIN, 32 * COIN, 64 * COIN]),
        ("tendermint", [32 * COIN, 32 * COIN, 64 * COIN]),
        ("snowman", [32 * COIN, 32 * COIN, 64 * COIN]),
        ("delegated-proof-of-stake", [1, 1, 1]),
        ("proof-of-authority", [1, 1, 1]),
        ("raft", [1, 1, 1]),
    ],
)
def test_holders_come_from_the_protocol_rules(protocol: str, amounts: list[int]) -> None:
    settings = [f"consensus.protocol={protocol}", "nodes.stakes_coins=[32, 32, 64]", "nodes.hash_rates_per_s=[3, 1]"]
    holdings = get_holdings(build(apply_settings(read_scenario("classroom"), settings), 1))
    assert [amount for amount in holdings.amounts if amount] == amounts
    assert compute_nakamoto_coefficient(holdings) == (2 if protocol in ("proof-of-authority", "raft") else 1)
