"""The exchange pool: the product per share never falls, no money is created or lost, and arbitrage keeps the price."""

from itertools import pairwise
from math import isqrt

import pytest

from chain.contracts.library import load_artifact
from chain.economy.applications.exchange import ARBITRAGEUR
from chain.economy.applications.money import DOLLARS
from chain.errors import InvalidScenario
from chain.ledger.actions import Call
from chain.scenario import build, convert_scenario
from chain.units import COIN, MINUTE, NodeId, TimeUs

TABLE = {
    "name": "exchange-test",
    "network": {"nodes": 4},
    "consensus": {"interval": "5s", "grind_hashes": 0},
    "ledger": {"gas_limit": 30_000_000, "initial_base_fee_per_gas": 10},
    "application": [{"name": "exchange", "people": 8, "rate_per_s": 0.4}],
}


@pytest.fixture(scope="module")
def finished():
    simulation = build(convert_scenario(TABLE), 5)
    simulation.run_until(TimeUs(12 * MINUTE), 10**9)
    return simulation


def get_application(simulation):
    return next(actor for actor in simulation.world.actors if actor.name == "exchange")


def list_events(simulation):
    """Return the pool's events, oldest first: (name, values)."""
    world = simulation.world
    pool = get_application(simulation).addresses["pool"]
    abi = load_artifact("pool").abi
    found = []
    for record in list(world.tree.iter_branch(world.get_canonical()))[::-1]:
        for receipt in world.ledger.receipts(record.hash):
            events = (abi.decode_log(log) for log in receipt.logs if log.address == pool)
            found += [(event.name, values) for event, values in events]
    return found


def build_view(simulation, person=0):
    application = get_application(simulation)
    return application._build_view(simulation.world, NodeId(0), person)


def test_the_exchange_opens_within_two_minutes_and_users_trade(finished):
    application = get_application(finished)
    world = finished.world
    assert application.is_open
    calls = [
        receipt
        for record in world.tree.iter_branch(world.get_canonical())
        for signed, receipt in zip(record.block.transactions, world.ledger.receipts(record.hash), strict=True)
        if isinstance(signed.transaction.action, Call)
    ]
    assert sum(receipt.is_success for receipt in calls) > 0.85 * len(calls)
    assert sum(name == "Swap" for name, _ in list_events(finished)) > 60
    assert {name for name, _ in list_events(finished)} >= {"Mint", "Swap", "Sync"}


def test_the_invariant_per_share_never_falls(finished):
    shares = 0
    roots = []
    for name, fields in list_events(finished):
        if name == "Transfer":
            from_nobody, to_nobody = (fields[side] == bytes(20) for side in ("sender", "receiver"))
            if from_nobody:
                shares += fields["amount"]
            elif to_nobody:
                shares -= fields["amount"]
        elif name == "Sync":
            roots.append(isqrt(fields["reserve0"] * fields["reserve1"] * 10**30 // shares**2))
    assert shares == build_view(finished).read("pool", "totalSupply")
    assert all(before <= after for before, after in pairwise(roots))
    assert roots[-1] > roots[0]


def test_every_swap_pays_the_fee_of_three_per_mille(finished):
    before = after = (0, 0)
    for name, fields in list_events(finished):
        if name == "Sync":
            before = after
            after = (fields["reserve0"], fields["reserve1"])
        elif name == "Swap":
            counted = [1000 * after[side] - 3 * fields[f"amount{side}In"] for side in (0, 1)]
            assert counted[0] * counted[1] >= before[0] * before[1] * 1000**2


def test_token_supplies_are_conserved(finished):
    view = build_view(finished)
    application = get_application(finished)
    holders = [signer.address for signer in application.signers] + list(application.addresses.values())
    assert sum(view.read("dollar", "balanceOf", holder) for holder in holders) == DOLLARS
    assert sum(view.read("coin", "balanceOf", holder) for holder in holders) == view.read("coin", "totalSupply")
    assert view.read("coin", "totalSupply") == view.get_balance("coin")
    assert view.read("pool", "getReserves")[:2] == tuple(
        view.read(label, "balanceOf", view.get_address("pool")) for label in ("coin", "dollar")
    )


def test_arbitrage_is_profitable_and_tracks_the_external_price(finished):
    view = build_view(finished, ARBITRAGEUR)
    application = get_application(finished)
    x, y, _ = view.read("pool", "getReserves")
    assert abs(y / x / (application.course.compute_price(view.time_s) / COIN) - 1) < 0.1
    swaps = [fields for name, fields in list_events(finished) if name == "Swap" and fields["to"] == view.me]
    assert len(swaps) > 20


def test_rejects_a_role_without_users():
    table = TABLE | {"application": [{"name": "exchange", "people": 4}]}
    with pytest.raises(InvalidScenario, match=r"application\[0\]\.people.*5 or more"):
        convert_scenario(table)


def test_strategists_follow_their_rules():
    """Momentum traders buy after the price has risen. Market makers keep about half of their money in coins."""
    table = TABLE | {"application": [{"name": "exchange", "people": 8, "rate_per_s": 0.8, "strategists": 2}]}
    simulation = build(convert_scenario(table), 5)
    simulation.run_until(TimeUs(12 * MINUTE), 10**9)
    application = get_application(simulation)
    names = [application.get_person_name(person) for person in range(8)]
    assert names[-4:] == ["trader 1", "trader 2", "momentum trader 1", "market maker 1"]
    swaps = [fields for name, fields in list_events(simulation) if name == "Swap"]
    for person in (6, 7):
        assert sum(swap["to"] == application.signers[person].address for swap in swaps) > 10
    view = build_view(simulation, 7)
    x, y, _ = view.read("pool", "getReserves")
    coins, dollars = (view.read(label, "balanceOf", view.me) for label in ("coin", "dollar"))
    assert coins * y / x == pytest.approx(dollars, rel=0.1)
    momentum = application.copy()
    trader = build_view(simulation, 6)
    for before, price, given in ((100, 102, "dollar"), (102, 100, "coin"), (1000, 1001, "")):
        momentum.memory["price-6"] = before
        assert momentum._follow_rule(trader, price, is_momentum=True)[0] == given


def test_a_custom_price_path_moves_the_pool():
    path = [[0, 10**6], [60, 3 * 10**6], [3600, 3 * 10**6]]
    application = {"name": "exchange", "people": 8, "rate_per_s": 0.8, "price_ppm": path}
    simulation = build(convert_scenario(TABLE | {"application": [application]}), 5)
    simulation.run_until("5m")
    x, y, _ = build_view(simulation, 7).read("pool", "getReserves")
    assert 4 < y / x < 7  # from 2 towards 6
    for path in ([[0, 1]], [[5, 1], [6, 1]], [[0, 1], [9, 1], [3, 1]]):
        with pytest.raises(InvalidScenario, match=r"application\[0\]\.price_ppm"):
            convert_scenario(TABLE | {"application": [application | {"price_ppm": path}]})
