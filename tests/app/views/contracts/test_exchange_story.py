"""The story of the exchange pool at several moments: text, numbers and charts agree with the pool."""

import pytest

from app.run.address_holders import Holders
from app.run.saves.starting import read_shipped_scenario
from app.views.contracts.stories import build_story, find_story
from chain.scenario import build, convert_scenario
from chain.theory.amm import compute_impermanent_loss
from chain.units import MINUTE, SECOND, TimeUs

TABLE = {
    "name": "exchange-story",
    "network": {"nodes": 4},
    "consensus": {"interval": "5s", "grind_hashes": 0},
    "ledger": {"gas_limit": 30_000_000, "initial_base_fee_per_gas": 10},
    "application": [{"name": "exchange", "people": 8, "rate_per_s": 0.4}],
}


@pytest.fixture(scope="module")
def simulation():
    simulation = build(convert_scenario(TABLE), 5)
    simulation.run_until(TimeUs(20 * MINUTE), 10**9)
    return simulation


def story_at(simulation, at_us):
    application = next(actor for actor in simulation.world.actors if actor.name == "exchange")
    return build_story(simulation, application, TimeUs(at_us), Holders(simulation.world))


def get_values(story):
    return {field.key: field.value for field in story.fields}


def test_shows_the_opening_before_the_pool_exists(simulation):
    story = story_at(simulation, SECOND)
    assert story.headline.startswith("The founder deploys two tokens")
    assert {field.key.split("-")[0] for field in story.fields} == {"plan", "step"}
    assert [field.value for field in story.fields[-1:]] == ["calls add_liquidity on router"]
    assert not story.charts


def test_shows_a_price_once_the_pool_has_liquidity(simulation):
    opened = next(at for at in range(0, 10 * MINUTE, 5 * SECOND) if "price" in get_values(story_at(simulation, at)))
    story = story_at(simulation, opened)
    assert story.headline.startswith("The pool is open")
    assert get_values(story)["price"] == "2.0000 USD"
    assert get_values(story)["reserves"] == "1 000 WCR · 2 000 USD"
    assert get_values(story)["sum"] == "+0.000 %"


def test_shows_trades_charts_and_the_provider_s_position(simulation):
    story = story_at(simulation, 20 * MINUTE)
    values = get_values(story)
    assert "swapped" in story.headline
    assert "worse than the previous price" in story.headline or "arbitrageur" in story.headline
    assert {f"trade-{index}" for index in range(6)} <= set(values)
    loss, earned, total = (float(values[key].removesuffix(" %")) for key in ("loss", "earned", "sum"))
    assert loss <= 0 < earned
    assert loss + earned == pytest.approx(total, abs=0.0011)
    price = float(values["price"].removesuffix(" USD"))
    assert loss == pytest.approx(100 * compute_impermanent_loss(price / 2), abs=0.01)


def test_charts_end_at_the_displayed_values(simulation):
    story = story_at(simulation, 20 * MINUTE)
    values = get_values(story)
    (prices, provider) = story.charts
    pool, outside, low, high = prices.series
    assert pool.points[-1][1] == pytest.approx(float(values["price"].split()[0]), abs=1e-4)
    assert outside.points[-1][1] == pytest.approx(float(values["outside"].split()[0]), abs=1e-4)
    assert all(a[1] < b[1] < c[1] for a, b, c in zip(low.points, outside.points, high.points, strict=True))
    assert provider.series[0].points[-1][1] == pytest.approx(float(values["sum"].split()[0]), abs=1e-3)


def test_a_past_story_is_unchanged_by_later_blocks(simulation):
    early = story_at(simulation, 8 * MINUTE)
    late = story_at(simulation, 20 * MINUTE)
    assert early != late
    assert story_at(simulation, 8 * MINUTE) == early


def test_the_headline_names_the_strategy_that_is_ahead():
    simulation = build(read_shipped_scenario("trading-strategies"))
    simulation.run_until(TimeUs(12 * MINUTE))
    story = find_story(simulation, simulation.now_us, Holders(simulation.world))
    first, second = story.fields[:2]
    assert f"the {first.key}s are ahead of the {second.key}s" in story.headline
    assert float(first.value.split()[0]) >= float(second.value.split()[0])
