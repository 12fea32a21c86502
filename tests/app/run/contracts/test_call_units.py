"""Typed units are compared with what the numbers count, in a run with a pool of WCR and USD."""

from functools import cache

import pytest

from app.run.address_holders import Holders
from app.run.contracts.call_units import CallUnits
from app.run.contracts.contracts import ContractLibrary, list_deployed
from app.run.contracts.quantities import find_counted
from app.run.saves.starting import read_shipped_scenario
from chain.contracts.library import load_artifact
from chain.scenario import build
from chain.units import COIN, SECOND

NOW_US = 100 * SECOND


@cache
def open_run():
    simulation = build(read_shipped_scenario("exchange-pool"))
    simulation.run_until(NOW_US)
    world = simulation.world
    deployed = list_deployed(world, NOW_US, ContractLibrary(), Holders(world))
    return world, [contract.address for contract in deployed]


def open_units(contract, function, *arguments):
    artifact = load_artifact(contract)
    counted = find_counted(artifact.runtime, artifact.abi.get_function(function))
    return CallUnits(counted, None, arguments, open_run()[0], NOW_US)


@pytest.mark.parametrize(
    ("amount_in", "least_out", "warnings"),
    [
        ("1 WCR", "1 usd", []),
        ("1 CR", "1e9", []),
        ("0x3b9aca00", "1 000 000 000", []),
        ("1 USD", "1 USD", ["amount_in counts WCR, so “1 USD” means 1 WCR."]),
        ("1_000_000_000", "1CR", ["least_out counts USD, so “1CR” means 1 USD."]),
    ],
)
def test_a_swap_counts_the_tokens_at_the_ends_of_its_route(amount_in, least_out, warnings):
    coin, _, pool, router = open_run()[1]
    units = open_units("router", "swap_exact_in", COIN, COIN, coin, (pool,), router, 1000)
    assert units.list_warnings([amount_in, least_out, "coin", "[pool]", "router", "now + 15 minutes"]) == warnings


def test_results_follow_the_route_as_far_as_it_goes():
    _, dollar, pool, router = open_run()[1]
    units = open_units("router", "get_amounts_out", COIN, dollar, (pool, pool, router))
    assert units.write_results([(COIN, 2 * COIN, 3 * COIN, 4)]).startswith("1 USD; 2 WCR; 3 USD; 4 units of")


def test_an_auction_takes_a_number_coins_and_a_duration():
    deeds = open_run()[1][0]
    units = open_units("auction", "start", deeds, 1, 2 * COIN, 86_500)
    assert units.list_warnings(["coin", "1", "2 CR", "86500 seconds"]) == []
    warnings = units.list_warnings(["coin", "1 wei", "2 USD", "now + 1 day"])
    assert [warning.split()[0] for warning in warnings] == ["deed", "minimum", "for_s"]
