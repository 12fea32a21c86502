"""Stories of escrow, crowdfunding, supply chain, identity, vault, DAO and auctions, at moments of short runs.

Each story describes the run at the cursor, agrees with the contracts, and fits on the smallest screen.
"""

import pytest

from app.base.models import Tone
from app.run.address_holders import Holders
from app.run.saves.starting import read_shipped_scenario
from app.views.contracts.picture import WIDTH
from app.views.contracts.stories import build_story, find_module, find_story
from app.views.contracts.stories.supply_chain import BOX, ROWS, compute_layout
from chain.contracts.provenance import replay_batches
from chain.economy.applications import APPLICATIONS
from chain.scenario import build, convert_scenario
from chain.units import MINUTE, SECOND, TimeUs

RUNS = {
    "escrow": (12, 0.2, 14),
    "crowdfunding": (16, 0.15, 27),
    "supply_chain": (14, 0.3, 12),
    "identity": (12, 0.15, 12),
    "vault": (12, 0.12, 12),
    "dao": (15, 0.1, 12),
    "auction": (10, 0.35, 9),
}
"""Application → people, actions per second, minutes."""


@pytest.fixture(scope="module")
def story_at():
    runs = {}

    def build_at(name, at_us=None):
        people, rate, minutes = RUNS[name]
        if name not in runs:
            table = {
                "name": f"{name}-story",
                "network": {"nodes": 4},
                "consensus": {"protocol": "proof-of-stake", "interval": "5s"},
                "ledger": {"gas_limit": 30_000_000, "initial_base_fee_per_gas": 10},
                "application": [{"name": name, "people": people, "rate_per_s": rate}],
            }
            runs[name] = build(convert_scenario(table), 5)
            runs[name].run_until(TimeUs(minutes * MINUTE), 10**9)
        simulation = runs[name]
        application = next(actor for actor in simulation.world.actors if actor.name == name)
        at_us = simulation.now_us if at_us is None else at_us
        return build_story(simulation, application, TimeUs(at_us), Holders(simulation.world))

    build_at.runs = runs
    return build_at


def get_field(story, key):
    return next(field for field in story.fields if field.key == key)


def get_text(story):
    return ["".join(text for text, _ in line).rstrip() for line in story.drawing]


def count(field):
    return int(field.value.split()[0])


@pytest.mark.parametrize("name", RUNS)
def test_shows_the_opening_and_the_plan_before_deployment(story_at, name):
    story = story_at(name, SECOND)
    assert story.headline.endswith(".")
    assert [field.key for field in story.fields[:2]] == ["plan", "step-0"]
    assert story.fields[1].value.startswith("deploys ")
    assert not story.drawing
    assert not story.charts


@pytest.mark.parametrize("name", RUNS)
def test_every_moment_has_a_headline_fields_and_a_drawing_that_fits(story_at, name):
    headlines = set()
    for part in range(2, 13):
        story = story_at(name, RUNS[name][2] * MINUTE * part // 12)
        headlines.add(story.headline)
        assert "Not available" not in story.headline
        assert story.headline.endswith((".", ")"))
        keys = [field.key for field in story.fields]
        assert len(keys) == len(set(keys))
        for line in story.drawing:
            assert sum(len(text) for text, _ in line) <= WIDTH, line
            assert all(tone in Tone.__args__ for _, tone in line)
    assert len(headlines) > 5
    assert story.fields
    assert story.drawing


@pytest.mark.parametrize("name", RUNS)
def test_a_past_story_is_unchanged_by_later_blocks(story_at, name):
    early = story_at(name, 4 * MINUTE)
    late = story_at(name)
    assert early != late
    assert story_at(name, 4 * MINUTE) == early


def test_every_shipped_application_has_a_story():
    assert [name for name, application in APPLICATIONS.items() if find_module(application) is None] == []


def test_escrow_balance_covers_offered_active_disputed_and_owed_amounts(story_at):
    story = story_at("escrow")
    parts = [
        float(get_field(story, key).value.removesuffix(" CR").replace(" ", ""))
        for key in ("held", "on offer", "under way", "disputed", "owed")
    ]
    assert parts[0] == pytest.approx(sum(parts[1:]))
    assert parts[0] > 0
    rows = get_text(story)[2:]
    assert rows[0].startswith("#")
    assert any("released" in row for row in rows)
    assert any("left" in row for row in rows)


def test_crowdfunding_distinguishes_open_funded_and_failed_projects(story_at):
    words = [get_field(story_at("crowdfunding", at * MINUTE), key).note for at in (5, 26) for key in ("well", "statue")]
    assert words == ["open", "open", "funded", "failed"]
    story = story_at("crowdfunding", 26 * MINUTE)
    assert get_field(story, "held").value == "0 CR"
    goal = story.charts[0].series[-1]
    assert {y for _, y in goal.points} == {100.0}


def test_draws_every_batch_affected_by_a_recall(story_at):
    simulation = story_at("supply_chain") and story_at.runs["supply_chain"]
    recalled = next(
        at for at in range(6 * MINUTE, 12 * MINUTE, 5 * SECOND) if "recalled" in story_at("supply_chain", at).headline
    )
    story = story_at("supply_chain", recalled)
    assert get_text(story)[0].startswith("Everything that batch #")
    reds = "".join(text for line in story.drawing for text, tone in line if tone == "bad")
    assert reds.count("╭") == count(get_field(story, "reached"))
    assert "▸" in reds
    later = story_at("supply_chain")
    assert get_field(later, "reached").note == "none on sale"
    assert simulation.now_us > recalled


def test_a_recall_does_not_undo_a_sale():
    simulation = build(read_shipped_scenario("supply-chain"), 9)
    simulation.run_until(TimeUs(8 * MINUTE))
    before, after = (find_story(simulation, TimeUs(at * MINUTE), Holders(simulation.world)) for at in (7, 8))
    assert count(get_field(after, "sold")) >= count(get_field(before, "sold"))
    assert "had already been sold" in after.headline


def test_a_sold_batch_is_traced_back_to_a_farm(story_at):
    stories = [story_at("supply_chain", at) for at in range(5 * MINUTE, 12 * MINUTE, 10 * SECOND)]
    ways = [
        story
        for story in stories
        if get_text(story)[0].startswith("Route of batch") and any("sold" in row for row in get_text(story))
    ]
    text = "".join(get_text(ways[-1]))
    assert all(role in text for role in ("farm", "mill", "bakery", "shop"))


def test_boxes_never_overlap_and_parents_are_on_the_left():
    """A batch of wheat from two farms is split, one part is split again, and two parts are mixed again."""
    maker = bytes(20)
    events = [
        *((n, "Made", {"batch": n, "maker": maker, "product": "wheat", "quantity": 10}) for n in (0, 1)),
        *((2, "Derived", {"batch": 2, "parent": parent, "quantity": 20}) for parent in (0, 1)),
        *((3, "Derived", {"batch": n, "parent": 2, "quantity": 5}) for n in (3, 4, 5, 6)),
        *((4, "Derived", {"batch": 7, "parent": parent, "quantity": 10}) for parent in (3, 6)),
        *((5, "Derived", {"batch": n, "parent": 4, "quantity": 2}) for n in (8, 9)),
    ]
    batches = replay_batches(events)
    positions = compute_layout(batches, sorted(batches))
    assert len(positions) == len(batches)
    for number, (column, y) in positions.items():
        assert all(positions[parent][0] < column for parent in batches[number].parents)
        others = [position for other, position in positions.items() if other != number and position[0] == column]
        assert all(abs(y - other) >= ROWS for _, other in others)
        assert (column + 1) * BOX <= WIDTH


def test_a_card_shows_the_chosen_claim_and_hides_the_others(story_at):
    story_at("identity")
    application = next(actor for actor in story_at.runs["identity"].world.actors if actor.name == "identity")
    last = application.memory["shown"][-1]
    story = story_at("identity")
    disclosed = {claim.claim.name: claim.claim.value for claim in last.presentation.claims}
    claims = application.get_claims(last.paper)
    card = [line.split("│")[1] for line in get_text(story) if line.startswith("│")]
    assert len(card) == len(claims)
    for row, (name, value) in zip(card, sorted(claims.items()), strict=True):
        assert row.strip().startswith(name)
        if name in disclosed:
            assert disclosed[name][:14] in row
        else:
            assert "░" in row
            assert value not in row
            assert row.strip().endswith("hidden")
    assert count(get_field(story, "accepted")) <= count(get_field(story, "shown"))


def test_the_vault_shows_approvals_and_only_one_for_the_theft(story_at):
    rows = get_text(story_at("vault"))
    assert rows[0].split()[:2] == ["owner", "1"]
    thefts = [index for index, row in enumerate(rows) if "to thief" in row]
    assert thefts
    assert all(rows[index].count("✓") == 1 and "1 of 3" in rows[index + 1] for index in thefts)
    paid = [rows[index - 1] for index, row in enumerate(rows) if "✓ paid" in row]
    assert paid
    assert all(row.count("✓") >= 3 for row in paid)


def test_the_dao_shows_yes_no_and_the_quorum(story_at):
    rows = get_text(story_at("dao"))
    assert rows[0].startswith("#")
    assert all(row.count("│") == 1 and "yes" in row for row in rows[1::2])
    words = {word for row in rows[::2] for word in ("voting", "waiting", "ready", "done", "rejected") if word in row}
    assert len(words) > 1


def test_sealed_bids_are_hidden_until_revealed(story_at):
    seen = [get_text(story_at("auction", at)) for at in range(MINUTE, 9 * MINUTE, 15 * SECOND)]
    sealed = [rows for rows in seen if len(rows) > 3 and "sealed ▒" in "".join(rows[1:])]
    opened = [rows for rows in seen if any("highest" in row for row in rows)]
    assert any("╶┘" not in "".join(rows) for rows in sealed)
    assert opened
    assert any("pays the runner-up bid" in rows[-1] for rows in seen if rows)
    stairs = story_at("auction", 4 * MINUTE).charts[0].series[0].points
    assert [y for _, y in stairs] == sorted(y for _, y in stairs)
