"""The lending market: debts are covered or liquidated, suppliers lose nothing, and no money is created or lost."""

import pytest

from chain.contracts.library import load_artifact
from chain.economy.applications.lending import BONUS, FACTOR, KINK, THRESHOLD, LendingMarket
from chain.economy.applications.money import DOLLARS
from chain.scenario import build, convert_scenario
from chain.theory.lending import WAD, compute_health_factor, compute_jump_rate
from chain.units import MINUTE, NodeId, TimeUs

TABLE = {
    "name": "lending-test",
    "network": {"nodes": 4},
    "consensus": {"interval": "5s", "grind_hashes": 0},
    "ledger": {"gas_limit": 30_000_000, "initial_base_fee_per_gas": 10},
    "application": [{"name": "lending", "people": 14, "rate_per_s": 0.5}],
}


@pytest.fixture(scope="module")
def finished():
    """After the first fall in price."""
    simulation = build(convert_scenario(TABLE), 2)
    simulation.run_until(TimeUs(18 * MINUTE), 10**9)
    return simulation


def get_market(simulation) -> LendingMarket:
    return next(actor for actor in simulation.world.actors if actor.name == "lending")


def build_view(simulation):
    return get_market(simulation)._build_view(simulation.world, NodeId(0), 0)


def list_events(simulation, label, *names):
    """Return a contract's events, oldest first: (name, values)."""
    world = simulation.world
    market = get_market(simulation)
    found = []
    abi = load_artifact(market.artifacts[label]).abi
    for record in list(world.tree.iter_branch(world.get_canonical()))[::-1]:
        for receipt in world.ledger.receipts(record.hash):
            events = (abi.decode_log(log) for log in receipt.logs if log.address == market.addresses[label])
            found += [(event.name, values) for event, values in events if event.name in names]
    return found


def test_all_roles_are_active(finished):
    names = {"Supplied", "CollateralAdded", "Borrowed", "InterestAccrued", "Liquidated"}
    assert {name for name, _ in list_events(finished, "lending", *names)} == names
    view = build_view(finished)
    market = get_market(finished)
    assert all(view.read("lending", "supplied_of", view.get_address(supplier)) for supplier in market.get_suppliers())
    assert view.read("oracle", "fresh_count") == 3


def test_the_oracle_tracks_the_external_price(finished):
    view = build_view(finished)
    market = get_market(finished)
    outside = market.reporters.course.compute_price(view.time_s)
    assert abs(view.read("oracle", "price") / outside - 1) < 0.05


def test_only_unhealthy_positions_are_liquidated_and_their_health_is_restored(finished):
    view = build_view(finished)
    market = get_market(finished)
    for _, fields in list_events(finished, "lending", "Liquidated"):
        price = fields["repaid"] * BONUS // fields["seized"]
        assert price < 2 * WAD
        assert fields["borrower"] in [view.get_address(borrower) for borrower in market.get_borrowers()]
    ill = 0
    for person in market.get_borrowers():
        coins, debt = (view.read("lending", f"{what}_of", view.get_address(person)) for what in ("collateral", "debt"))
        health = compute_health_factor(coins, view.read("oracle", "price"), THRESHOLD, debt)
        assert health is None or health == view.read("lending", "health_factor", view.get_address(person))
        ill += health is not None and health < WAD
    assert ill <= 1  # the liquidator checks every few seconds


def test_careful_borrowers_have_less_debt_per_collateral(finished):
    view = build_view(finished)
    market = get_market(finished)
    price = view.read("oracle", "price")
    used = {True: [], False: []}
    for person in market.get_borrowers():
        coins, debt = (view.read("lending", f"{what}_of", view.get_address(person)) for what in ("collateral", "debt"))
        if debt:
            used[market.is_careful(person)].append(debt * WAD / (coins * price))
    assert max(used[True]) < min(used[False])
    assert max(used[True]) < FACTOR / WAD


def test_the_markets_accounts_balance(finished):
    view = build_view(finished)
    market = get_market(finished)
    cash, borrows, reserves = (view.read("lending", name) for name in ("cash", "borrows", "reserves"))
    owners = [view.get_address(person) for person in range(len(market.signers))]
    everybody = owners + list(market.addresses.values())
    assert cash == view.read("dollar", "balanceOf", view.get_address("lending"))
    assert sum(view.read("dollar", "balanceOf", address) for address in everybody) == DOLLARS
    interest = sum(fields["interest"] for _, fields in list_events(finished, "lending", "InterestAccrued"))
    debts = sum(view.read("lending", "debt_of", owner) for owner in owners)
    assert sum(view.read("lending", "supplied_of", owner) for owner in owners) <= cash + debts - reserves
    assert borrows <= debts <= borrows + interest + len(owners)
    assert sum(view.read("lending", "collateral_of", owner) for owner in owners) == view.read(
        "lending", "collateral_total"
    )


def test_the_interest_rate_follows_the_kinked_model(finished):
    view = build_view(finished)
    used = view.read("lending", "utilization")
    assert view.read("lending", "borrow_rate_per_year") == compute_jump_rate(
        used, 2 * WAD // 100, 20 * WAD // 100, 200 * WAD // 100, KINK
    )
