"""The lending market's story: rates, health and liquidations match the contracts, at several moments."""

import pytest

from app.run.address_holders import Holders
from app.views.contracts.stories import build_story
from chain.scenario import build, convert_scenario
from chain.units import MINUTE, SECOND, TimeUs

TABLE = {
    "name": "lending-story",
    "network": {"nodes": 4},
    "consensus": {"interval": "5s", "grind_hashes": 0},
    "ledger": {"gas_limit": 30_000_000, "initial_base_fee_per_gas": 10},
    "application": [{"name": "lending", "people": 14, "rate_per_s": 0.5}],
}


@pytest.fixture(scope="module")
def simulation():
    simulation = build(convert_scenario(TABLE), 2)
    simulation.run_until(TimeUs(16 * MINUTE), 10**9)
    return simulation


def story_at(simulation, at_us):
    market = next(actor for actor in simulation.world.actors if actor.name == "lending")
    return build_story(simulation, market, TimeUs(at_us), Holders(simulation.world))


def get_fields(story):
    return {field.key: field for field in story.fields}


def test_shows_the_opening_before_the_market_exists(simulation):
    story = story_at(simulation, SECOND)
    assert story.headline.startswith("The founder deploys")
    assert {field.key.split("-")[0] for field in story.fields} == {"plan", "step"}
    assert story.charts == ()


def test_shows_an_unknown_price_before_the_first_reports(simulation):
    opened = next(at for at in range(0, 5 * MINUTE, SECOND) if "price" in get_fields(story_at(simulation, at)))
    story = story_at(simulation, opened)
    assert "Too few prices" in story.headline
    assert get_fields(story)["price"].value == "unknown"
    assert get_fields(story)["reporter-1"].value == "○ nothing yet"
    assert get_fields(story)["borrower-6"].value == "not here yet"


def test_borrowers_are_rated_by_their_health_factor(simulation):
    fields = [
        field
        for field in story_at(simulation, 12 * MINUTE).fields
        if field.key.startswith("borrower-") and "→" in field.value
    ]
    assert len(fields) >= 3
    marks = {"good": "✔", "warning": "!", "bad": "✖"}
    for field in fields:
        mark, number = field.note.split()
        health = float(number)
        assert mark == marks[field.tone]
        assert (health >= 1.3, health < 1) == (field.tone == "good", field.tone == "bad")


def test_a_liquidation_is_described_counted_and_marked(simulation):
    moments = range(8 * MINUTE, 16 * MINUTE, 5 * SECOND)
    story = next(
        story for story in (story_at(simulation, at) for at in moments) if "liquidator repaid" in story.headline
    )
    assert "worth 8 % more" in story.headline
    assert get_fields(story)["falls"].value.endswith(("time", "times"))
    price, rate = story.charts
    assert len(price.markers[0].points) == int(get_fields(story)["falls"].value.split()[0]) > 0
    assert [line.label for line in rate.series] == ["borrowers", "suppliers"]


def test_marks_on_the_rate_curve_match_the_market(simulation):
    for at_us in (6 * MINUTE, 10 * MINUTE, 16 * MINUTE):
        story = story_at(simulation, at_us)
        fields = get_fields(story)
        marks = story.charts[1].markers
        used = float(fields["used"].value.split()[-2])
        for key, mark in zip(("borrow", "supply"), marks, strict=True):
            assert mark.points[0][0] == pytest.approx(used, abs=0.06)
            assert mark.points[0][1] == pytest.approx(float(fields[key].value.split()[0]), abs=0.006)


def test_a_past_story_is_unchanged_by_later_blocks(simulation):
    early = story_at(simulation, 7 * MINUTE)
    assert story_at(simulation, 16 * MINUTE) != early
    assert story_at(simulation, 7 * MINUTE) == early
