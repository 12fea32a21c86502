"""An escrow market: every deal ends, and the contract always holds what it owes."""

import pytest

from chain.economy.applications.escrow import ACCEPTED, ARBITER, CLOSED, DISPUTED, OFFERED, DealRecord


@pytest.fixture(scope="module")
def market(play):
    return play("escrow", 13, people=12, rate_per_s=0.3)


def test_deals_close_by_every_available_route(market):
    ways = {event.function for event in market.list_events("escrow", "Closed")}
    assert ways >= {"release", "decide", "give_back"}
    assert market.list_events("escrow", "Withdrawn")


def test_the_contract_holds_all_open_deals_and_debts(market):
    view = market.build_view()
    deals = [DealRecord(n, *view.read("escrow", "deals", n)) for n in range(view.read("escrow", "deal_count"))]
    still_open = sum(deal.amount for deal in deals if deal.state in (OFFERED, ACCEPTED, DISPUTED))
    owed = sum(view.read("escrow", "owed", signer.address) for signer in market.application.signers)
    assert view.get_balance("escrow") == still_open + owed > 0


def test_closed_deals_are_split_exactly_by_an_authorized_party(market):
    offered = {event.values["deal"]: event.values for event in market.list_events("escrow", "Offered")}
    arbiter = market.application.signers[ARBITER].address
    for closing in market.list_events("escrow", "Closed"):
        deal = offered[closing.values["deal"]]
        assert closing.values["to_seller"] + closing.values["to_buyer"] == deal["amount"]
        may = {"release": deal["buyer"], "give_back": deal["seller"], "decide": arbiter, "expire": deal["seller"]}
        assert closing.sender == may[closing.function]


def test_no_deal_stays_open_long_after_its_deadline(market):
    view = market.build_view()
    for n in range(view.read("escrow", "deal_count")):
        deal = DealRecord(n, *view.read("escrow", "deals", n))
        assert deal.state == CLOSED or view.time_s < deal.deadline_s + 180, deal


def test_few_calls_fail(market):
    assert len(market.list_failures()) <= 2
