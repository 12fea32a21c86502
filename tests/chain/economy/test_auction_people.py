"""Auctions of deeds: the highest bid wins, sealed bids pay the second price, and no coin is lost."""

from itertools import pairwise

import pytest

from chain.economy.applications.auction import DEEDS, Open, Sealed
from chain.units import COIN


@pytest.fixture(scope="module")
def house(play):
    return play("auction", 20, seed=3, people=10, rate_per_s=0.35)


def group(events):
    found = {}
    for event in events:
        found.setdefault(event.values["auction"], []).append(event)
    return found


def test_the_highest_open_bid_wins_and_pays_its_own_price(house):
    bids = group(house.list_events("auction", "Bid"))
    settled = house.list_events("auction", "Settled")
    assert settled
    for settlement in settled:
        mine = bids[settlement.values["auction"]]
        amounts = [bid.values["amount"] for bid in mine]
        assert all(after >= before + before // 20 for before, after in pairwise(amounts))
        assert (settlement.values["winner"], settlement.values["price"]) == (mine[-1].values["bidder"], amounts[-1])
        assert settlement.time_s >= mine[-1].values["end_s"] >= mine[-1].time_s + 300


def test_nobody_bids_above_their_valuation(house):
    people = {signer.address: person for person, signer in enumerate(house.application.signers)}
    for label, events in (
        ("open", house.list_events("auction", "Bid")),
        ("sealed", house.list_events("sealed_auction", "Revealed")),
    ):
        for event in events:
            worth = house.application.get_worth(label, event.values["auction"], people[event.values["bidder"]])
            assert event.values["amount"] <= worth
            assert label == "open" or event.values["amount"] == worth


def test_the_highest_sealed_bid_wins_and_pays_the_second_price(house):
    revealed = group(house.list_events("sealed_auction", "Revealed"))
    settled = house.list_events("sealed_auction", "Settled")
    assert len(settled) >= 2
    for settlement in settled:
        amounts = {bid.values["bidder"]: bid.values["amount"] for bid in revealed[settlement.values["auction"]]}
        ranking = sorted(amounts.values(), reverse=True)
        assert amounts[settlement.values["winner"]] == ranking[0]
        assert settlement.values["price"] == max(ranking[1], 20 * COIN)


def test_a_sealed_bid_stays_secret_until_revealed(house):
    """During the sealed phase, only a hash and a round deposit are sent."""
    for commitment in house.list_events("sealed_auction", "Committed"):
        assert commitment.values["deposit"] % (50 * COIN) == 0
        assert "amount" not in commitment.values


def test_only_bidders_who_fail_to_reveal_forfeit_their_deposit(house):
    people = {signer.address: person for person, signer in enumerate(house.application.signers)}
    settled = {event.values["auction"] for event in house.list_events("sealed_auction", "Settled")}
    opened = {
        (event.values["auction"], event.values["bidder"]) for event in house.list_events("sealed_auction", "Revealed")
    }
    lost = {
        (event.values["auction"], event.values["bidder"]) for event in house.list_events("sealed_auction", "Forfeited")
    }
    handed_in = {
        (event.values["auction"], event.values["bidder"]) for event in house.list_events("sealed_auction", "Committed")
    }
    assert not lost & opened
    assert {bid for bid in handed_in if bid[0] in settled} == {bid for bid in lost | opened if bid[0] in settled}
    forgetful = {bid for bid in handed_in if house.application.is_forgetful(bid[0], people[bid[1]])}
    assert lost
    assert {bid for bid in forgetful if bid[0] in settled} <= lost


def test_both_contracts_hold_their_debts_and_open_bids(house):
    view = house.build_view()
    everybody = [signer.address for signer in house.application.signers]
    owed = sum(view.read("auction", "owed", address) for address in everybody)
    last = Open(*view.read("auction", "auctions", view.read("auction", "auction_count") - 1))
    assert view.get_balance("auction") == owed + (0 if last.is_settled else last.bid)
    owed = sum(view.read("sealed_auction", "owed", address) for address in everybody)
    number = view.read("sealed_auction", "auction_count") - 1
    sealed = Sealed(*view.read("sealed_auction", "auctions", number))
    deposits = sum(
        view.read("sealed_auction", "deposits", n, address) for n in range(number + 1) for address in everybody
    )
    assert view.get_balance("sealed_auction") == owed + deposits + (0 if sealed.is_settled else sealed.highest)


def test_every_deed_has_one_owner(house):
    view = house.build_view()
    owners = [view.read("deed", "ownerOf", deed) for deed in range(1, len(DEEDS) + 1)]
    held = {view.get_address(label) for label in ("auction", "sealed_auction")}
    assert all(
        owner in held or any(owner == signer.address for signer in house.application.signers) for owner in owners
    )
    assert view.read("deed", "totalSupply") == len(DEEDS)
