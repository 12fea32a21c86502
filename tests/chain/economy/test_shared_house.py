"""The shared house: rent adds up exactly, shares and deeds have one owner each, and a lost house is refused."""

import pytest

from chain.economy.applications.shared_house import BUILDER, HOUSE, RENT, SHARES
from chain.ledger.actions import Call
from chain.scenario import build, convert_scenario
from chain.units import MINUTE, NodeId, TimeUs

TABLE = {
    "name": "shared-house-test",
    "network": {"nodes": 4},
    "consensus": {"interval": "5s", "grind_hashes": 0},
    "ledger": {"gas_limit": 30_000_000, "initial_base_fee_per_gas": 10},
    "application": [{"name": "shared_house", "people": 9, "rate_per_s": 0.3}],
}


@pytest.fixture(scope="module")
def finished():
    simulation = build(convert_scenario(TABLE), 3)
    simulation.run_until(TimeUs(20 * MINUTE), 10**9)
    return simulation


def get_house(simulation):
    return next(actor for actor in simulation.world.actors if actor.name == "shared_house")


def build_view(simulation):
    return get_house(simulation)._build_view(simulation.world, NodeId(0), 0)


def list_calls(simulation, label):
    """Return the calls of a contract, the oldest first: (function, receipt)."""
    world = simulation.world
    house = get_house(simulation)
    found = []
    for record in list(world.tree.iter_branch(world.get_canonical()))[::-1]:
        receipts = world.ledger.receipts(record.hash)
        for signed, receipt in zip(record.block.transactions, receipts, strict=True):
            action = signed.transaction.action
            if isinstance(action, Call) and action.contract == house.addresses[label]:
                found.append((house.get_abi(label).find_function(action.data).name, receipt))
    return found


def test_the_contract_holds_the_deed_and_its_shares_are_sold(finished):
    view = build_view(finished)
    house = get_house(finished)
    assert view.read("deed", "ownerOf", HOUSE) == house.addresses["fraction"]
    shares = [view.read("fraction", "balanceOf", view.get_address(person)) for person in range(len(house.signers))]
    assert sum(shares) == SHARES == view.read("fraction", "totalSupply")
    assert sum(count > 0 for count in shares) >= 5
    assert shares[BUILDER] < SHARES // 2


def test_rent_is_distributed_exactly(finished):
    view = build_view(finished)
    house = get_house(finished)
    total, paid, waiting = (view.read("fraction", f"rent_{part}") for part in ("total", "paid", "waiting"))
    claimable = sum(
        view.read("fraction", "claimable", view.get_address(person)) for person in range(len(house.signers))
    )
    assert paid + claimable + waiting == total
    assert total == RENT * sum(
        name == "pay_rent" and receipt.is_success for name, receipt in list_calls(finished, "fraction")
    )
    assert view.get_balance("fraction") == claimable + waiting
    assert paid > 0


def test_every_deed_is_owned_by_one_user(finished):
    view = build_view(finished)
    house = get_house(finished)
    people = {view.get_address(person) for person in range(len(house.signers))}
    deeds = range(HOUSE + 1, view.read("deed", "totalSupply") + 1)
    assert len(deeds) >= 2
    assert {view.read("deed", "ownerOf", deed) for deed in deeds} <= people
    assert [view.read("deed", "tokenURI", deed) for deed in deeds] == [house.get_text(deed) for deed in deeds]


def test_a_transfer_to_the_wrong_contract_reverts(finished):
    house = get_house(finished)
    failed = [receipt for name, receipt in list_calls(finished, "deed") if not receipt.is_success]
    assert house.get_abi("deed").explain_revert(failed[0].output) == "another deed"
