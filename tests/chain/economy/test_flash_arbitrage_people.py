"""Two pools and a trader without money: nothing is invested, every loop gains, and the prices stay close."""

import pytest

from chain.economy.applications.flash_arbitrage import PENNILESS, POOLS
from chain.economy.applications.money import DOLLARS
from chain.theory.amm import compute_arbitrage_bounds


@pytest.fixture(scope="module")
def played(play):
    return play("flash_arbitrage", 15, people=8, rate_per_s=0.6)


def test_the_arbitrageurs_whole_balance_comes_from_flash_loops(played):
    gained = [event.values["amount"] for event in played.list_events("loop", "Gained")]
    view = played.build_view(PENNILESS)
    assert len(gained) > 5
    assert min(gained) > 0
    assert view.read("dollar", "balanceOf", view.me) == sum(gained)
    assert view.read("coin", "balanceOf", view.me) == 0
    for label in ("coin", "dollar"):
        assert view.read(label, "balanceOf", view.get_address("loop")) == 0


def test_late_flash_loops_revert(played):
    assert {name for name, function in played.list_failures() if function == "run"} <= {"penniless"}


def test_flash_loops_keep_pool_prices_aligned(played):
    """Each loop was planned some seconds earlier, so trades in between may leave something for the next one."""
    apart = []
    after = [[event for event in played.list_events(label, "Sync") if event.function == "run"] for label in POOLS]
    for east, west in zip(*after, strict=True):
        assert east.time_s == west.time_s
        ratio = east.values["reserve1"] * west.values["reserve0"] / (east.values["reserve0"] * west.values["reserve1"])
        apart.append(max(ratio, 1 / ratio))
    two_fees = compute_arbitrage_bounds(compute_arbitrage_bounds(1.0)[1])[1]
    assert sum(gap <= two_fees for gap in apart) >= len(apart) // 2
    assert max(apart) < 1.06


def test_token_supplies_are_conserved(played):
    view = played.build_view()
    application = played.application
    holders = [signer.address for signer in application.signers] + list(application.addresses.values())
    assert sum(view.read("dollar", "balanceOf", holder) for holder in holders) == DOLLARS
    assert sum(view.read("coin", "balanceOf", holder) for holder in holders) == view.read("coin", "totalSupply")
