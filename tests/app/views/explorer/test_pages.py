"""Pages of the explorer and the search, at several moments of the story of conftest.py."""

import re
from pathlib import Path
from typing import Any

import pytest

from app.base.entities import Entity
from app.run.address_holders import Holders
from app.run.blocks.index import get_index
from app.views.explorer import search as finder
from app.views.explorer.address import build_address_page
from app.views.explorer.block import build_block_page
from app.views.explorer.model import NotThere, Page
from app.views.explorer.transaction import build_transaction_page
from chain.ledger.transaction import encode_transaction
from chain.scenario import build, load_scenario
from chain.units import Address
from chain.wallet.address import encode_address


@pytest.fixture
def holders(story: Any) -> Holders:
    """An account with a hostile label."""
    return Holders(story.simulation.world, {story.stranger: "Ma\x1bya [/red]\u202e"})


def get_page(page: Page | NotThere) -> Page:
    assert isinstance(page, Page), page
    return page


def get_values(page: Page) -> dict[str, str]:
    return {field.key: field.value for field in page.fields}


def get_transaction_page(story: Any, holders: Holders, name: str) -> Page:
    return get_page(build_transaction_page(story.simulation, holders, story.transaction, story.moments[name]))


# Transactions ----------------------------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("moment", "state"),
    [
        ("asked", "◔ pending · seen by 3 of 6 nodes · the network is split"),
        ("lost", "✓ in block #2 on n04's side · 1 of 6 confirmations"),
        ("ahead", "✓ in block #2′ on n04's side, which is behind · 1 of 6 confirmations"),
        ("healed", "◔ pending · seen by 6 of 6 nodes · was in #2′, which went stale"),
        ("included", "✓ in block #4 · 1 of 6 confirmations"),
        ("deep", "✔ in block #4 · final by depth · 6 confirmations"),
    ],
)
def test_a_transaction_shows_its_status_at_every_moment(story: Any, holders: Holders, moment: str, state: str) -> None:
    assert get_transaction_page(story, holders, moment).state == state


def test_a_transaction_has_no_page_before_it_is_sent(story: Any, holders: Holders) -> None:
    page = build_transaction_page(story.simulation, holders, story.transaction, story.moments["first"])
    assert isinstance(page, NotThere)
    assert "No node had received this transaction" in page.message


def test_the_timeline_runs_from_submission_to_final(story: Any, holders: Holders) -> None:
    page = get_transaction_page(story, holders, "deep")
    texts = [milestone.text for milestone in page.timeline]
    assert texts == [
        "submitted to n04",
        "reached its first peer",
        "reached half of the nodes",
        "in block #2′ by n04",
        "block #2′ joined n04's chain",
        "block #2′ left the main chain",
        "reached all 6 nodes",
        "undone: #2′ left n04's chain",
        "in block #4 by n02",
        "block #4 joined n04's chain",
        *(f"{count} confirmations" for count in range(2, 6)),
        "6 confirmations · final by depth",
    ]
    assert page.timeline[8].entity == Entity("block", get_index(story.simulation.world).heights[4][0].hash)


def test_pending_milestones_come_last_and_have_no_time(story: Any, holders: Holders) -> None:
    waiting = get_transaction_page(story, holders, "asked").timeline
    assert [(milestone.time, milestone.text) for milestone in waiting[-2:]] == [
        ("", "on 3 of 6 nodes so far"),
        ("", "waiting for a block: the network is split"),
    ]
    confirmed = get_transaction_page(story, holders, "included").timeline
    assert (confirmed[-1].time, confirmed[-1].text) == ("", "final by depth after 5 more blocks")


def test_the_fee_is_shown_as_paid_only_after_inclusion(story: Any, holders: Holders) -> None:
    waiting = get_transaction_page(story, holders, "asked")
    final = get_transaction_page(story, holders, "deep")
    assert get_values(waiting)["fee"].startswith("at most ")
    block = get_index(story.simulation.world).heights[4][0]
    receipt = story.simulation.world.ledger.receipts(block.hash)[0]
    assert receipt.fee == receipt.burned + receipt.tip
    assert {"fee", "burned", "tip"} <= set(get_values(final))
    assert get_values(final)["signature"] == "✓ valid Ed25519"


def test_raw_bytes_are_the_canonical_ones(story: Any, holders: Holders) -> None:
    page = get_transaction_page(story, holders, "deep")
    raw = next(table for table in page.tables if table.title.startswith("Raw"))
    shown = "".join(raw.get_row(index)[1].text for index in range(raw.count)).replace(" ", "")
    assert shown == encode_transaction(story.simulation.world.transactions.get(story.transaction).signed).hex()


def test_nodes_are_listed_in_order_of_arrival(story: Any, holders: Holders) -> None:
    early = get_transaction_page(story, holders, "asked")
    late = get_transaction_page(story, holders, "healed")
    assert early.tables[0].title == "Nodes 3/6"
    assert early.tables[0].get_row(0)[0].text == "n04"
    assert [early.tables[0].get_row(index)[2].text for index in range(3, 6)] == ["◌ not yet"] * 3
    assert late.tables[0].title == "Nodes 6/6"
    assert late.tables[0].get_entity(0) == Entity("node", 4)


def test_a_rejected_transaction_shows_the_reason(story: Any, holders: Holders) -> None:
    page = get_page(build_transaction_page(story.simulation, holders, story.refused, story.moments["deep"]))
    assert page.state == "✗ refused by n03"
    assert page.explain().rule == "ledger/signature"
    assert "the signature is not one of public key" in page.explain().text
    assert get_values(page)["signature"] == "✗ not valid"
    before = build_transaction_page(story.simulation, holders, story.refused, story.moments["included"])
    assert isinstance(before, NotThere)


# Blocks ----------------------------------------------------------------------------------------------------------


def test_a_block_page_lists_siblings_neighbours_and_nodes(story: Any, holders: Holders) -> None:
    index = get_index(story.simulation.world)
    lost, kept = index.heights[2]
    page = get_page(build_block_page(story.simulation, holders, kept.hash, story.moments["deep"]))
    tables = {table.title.split()[0]: table for table in page.tables}
    assert page.title == "Block #2"
    assert tables["Siblings"].get_entity(0) == Entity("block", lost.hash)
    assert tables["Siblings"].get_row(0)[4].text == "stale"
    assert page.previous == Entity("block", index.heights[1][0].hash)
    assert page.next == Entity("block", index.heights[3][0].hash)
    assert tables["Nodes"].title == "Nodes 6/6"
    stale = get_page(build_block_page(story.simulation, holders, lost.hash, story.moments["deep"]))
    assert stale.title == "Block #2′"
    assert stale.next is None
    assert stale.tables[0].get_entity(0) == Entity("transaction", story.transaction)


def test_a_future_block_has_no_page(story: Any, holders: Holders) -> None:
    block = get_index(story.simulation.world).heights[3][0]
    page = build_block_page(story.simulation, holders, block.hash, story.moments["lost"])
    assert isinstance(page, NotThere)


# Addresses -------------------------------------------------------------------------------------------------------


def test_shows_the_balance_at_the_cursor(story: Any, holders: Holders) -> None:
    balances = {
        name: get_values(build_address_page(story.simulation, holders, story.stranger, story.moments[name]))["balance"]
        for name in ("asked", "lost", "ahead", "included")
    }
    assert balances == {"asked": "0 CR", "lost": "25 CR", "ahead": "0 CR", "included": "25 CR"}


def test_history_shows_where_each_payment_is(story: Any, holders: Holders) -> None:
    waiting = build_address_page(story.simulation, holders, story.stranger, story.moments["asked"])
    final = build_address_page(story.simulation, holders, story.stranger, story.moments["deep"])
    assert [cell.text for cell in waiting.tables[0].get_row(0)][2:6] == ["←", "faucet", "+25", "waiting"]
    assert [cell.text for cell in final.tables[0].get_row(0)][5] == "#4"
    assert final.tables[0].get_entity(0) == Entity("transaction", story.transaction)
    assert get_values(waiting)["waiting"] == "1 transaction"
    assert "waiting" not in get_values(final)


def test_a_miner_s_page_lists_rewards_and_stale_blocks(story: Any, holders: Holders) -> None:
    world = story.simulation.world
    page = build_address_page(story.simulation, holders, world.setup.proposers[4], story.moments["deep"])
    assert page.title == "Address n04"
    fields = {field.key: field for field in page.fields}
    assert fields["node"].entity == Entity("node", 4)
    assert (fields["rewards"].value, fields["rewards"].note) == ("0 CR", "0 blocks, 1 lost")
    mined = next(table for table in page.tables if table.title.startswith("Blocks"))
    assert mined.get_row(0)[4].text == "–"


def test_labels_are_data_not_markup(story: Any, holders: Holders) -> None:
    page = build_address_page(story.simulation, holders, story.stranger, story.moments["deep"])
    assert page.title == "Address Maya [/red]"
    assert "address book" in page.state


def test_a_watched_account_is_not_shown_as_owned(story: Any) -> None:
    world = story.simulation.world
    at_us = story.moments["deep"]
    holders = Holders(world, {story.stranger: "Maya"}, kinds={story.stranger: "watched"})
    assert "● watched" in build_address_page(story.simulation, holders, story.stranger, at_us).state
    (found,) = finder.search(world, holders, "maya", at_us).results
    assert found.note.startswith("watched · ")


def test_every_address_field_has_a_link_or_an_explanation(story: Any, holders: Holders) -> None:
    for address in (story.simulation.world.setup.proposers[4], story.simulation.world.faucet.address):
        page = get_page(build_address_page(story.simulation, holders, address, story.moments["deep"]))
        for field in page.fields:
            assert field.key == "balance" or field.entity or field.why


def test_an_unused_address_has_a_page(story: Any, holders: Holders) -> None:
    page = build_address_page(story.simulation, holders, Address(bytes(20)), story.moments["deep"])
    assert "unknown holder · never used" in page.state
    assert get_values(page)["balance"] == "0 CR"


# Search ----------------------------------------------------------------------------------------------------------


def find(story: Any, holders: Holders, text: str, name: str = "deep") -> finder.SearchResults:
    return finder.search(story.simulation.world, holders, text, story.moments[name])


def test_search_by_height_gives_the_canonical_block_first(story: Any, holders: Holders) -> None:
    lost, kept = get_index(story.simulation.world).heights[2]
    for text in ("#2", " #2 ", "#2′"):
        assert [result.entity for result in find(story, holders, text).results] == [
            Entity("block", kept.hash),
            Entity("block", lost.hash),
        ]
    both = find(story, holders, "2").results
    assert both[2].entity == Entity("node", 2)


def test_search_matches_a_hash_prefix_or_suffix(story: Any, holders: Holders) -> None:
    digits = story.transaction.hex()
    for text in (digits, digits.upper(), digits[:8], digits[-6:], f"{digits[:4]}…{digits[-4:]}", f"0x{digits[:10]}"):
        assert find(story, holders, text).results[0].entity == Entity("transaction", story.transaction), text
    refused = find(story, holders, story.refused.hex()).results[0]
    assert (refused.entity, refused.note) == (Entity("transaction", story.refused), "refused by n03")


def test_search_finds_addresses_nodes_and_names(story: Any, holders: Holders) -> None:
    text = encode_address(story.stranger)
    for query in (text, text.upper(), text[:12], "maya"):
        assert find(story, holders, query).results[0].entity == Entity("address", story.stranger), query
    assert find(story, holders, "n05").results[0].entity == Entity("node", 5)
    assert find(story, holders, "FAU").results[0].entity == Entity("address", story.simulation.world.faucet.address)
    unused = encode_address(Address(bytes(20)))
    assert find(story, holders, unused).results[0].entity == Entity("address", bytes(20))


def test_search_finds_only_what_existed(story: Any, holders: Holders) -> None:
    found = find(story, holders, story.transaction.hex(), "first")
    assert found.results == ()
    assert "As of 00:00:19.000, no published block" in found.message


@pytest.mark.parametrize(
    ("text", "words"),
    [
        ("99", "There is no block #99 at"),
        ("n77", "the nodes are n00 to n05"),
        ("zebra", "Nothing matches “zebra” at"),
        ("cr1qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqq", "This address has a typo"),
        ("ffffffffffff", "has a hash that begins or ends with ffffffffffff"),
    ],
)
def test_a_search_without_results_says_why(story: Any, holders: Holders, text: str, words: str) -> None:
    found = find(story, holders, text)
    assert found.results == ()
    assert words in found.message


@pytest.mark.parametrize("text", ["\x1b[31m", "[/foo]", "\u202e", "💥" * 200, "#" * 300, "0x", "…", "n", "9" * 40])
def test_search_accepts_arbitrary_text(story: Any, holders: Holders, text: str) -> None:
    found = find(story, holders, text)
    assert found.message


def test_an_empty_search_suggests_where_to_begin(story: Any, holders: Holders) -> None:
    kinds = [result.entity.kind for result in find(story, holders, " ").results]
    assert kinds == ["block", "address", "address"]


def test_people_are_found_by_name(story: Any) -> None:
    path = Path(__file__).parents[4] / "chain" / "scenarios" / "classroom.toml"
    world = build(load_scenario(path.read_text(encoding="utf-8"), "classroom"), 1).world
    holders = Holders(world)
    people = holders.search("person", 100)
    assert len(people) == 24
    address, holder = people[0]
    assert finder.search(world, holders, holder.name, world.now_us).results[0].entity == Entity("address", address)


def test_every_rule_the_explorer_names_is_documented() -> None:
    root = Path(__file__).parents[4]
    sources = (root / "app").rglob("*.py")
    rule = re.compile(r'"((?:consensus|ledger|mempool|proof-of-work)/[a-z-]+)"')
    named = {name for source in sources for name in rule.findall(source.read_text(encoding="utf-8"))}
    documented = set(re.findall(r"^### (.+)$", (root / "docs" / "rules.md").read_text(encoding="utf-8"), re.MULTILINE))
    assert {"consensus/fork-choice", "mempool/expiry"} <= named
    assert named - documented == set()


def test_search_puts_a_title_that_begins_with_the_text_first(story: Any) -> None:
    title = next(iter(finder.LISTS.values())).title
    holders = Holders(story.simulation.world, {story.stranger: f"My {title}"})
    first, second, *_ = find(story, holders, title[:-1]).results
    assert (first.title, second.entity) == (title, Entity("address", story.stranger))
