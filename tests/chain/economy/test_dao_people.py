"""An association: only accepted proposals are executed, no one votes twice, and bought votes don't count."""

import pytest

from chain.economy.applications.dao import BUYER, DELAY_S, SELLER, SHARES
from chain.units import COIN


@pytest.fixture(scope="module")
def dao(play):
    return play("dao", 20, people=15, rate_per_s=0.2)


def test_only_passed_proposals_execute_and_only_after_the_delay(dao):
    proposals = {event.values["proposal"]: event.values for event in dao.list_events("dao", "Proposed")}
    votes = {number: [0, 0] for number in proposals}
    for vote in dao.list_events("dao", "Voted"):
        votes[vote.values["proposal"]][vote.values["is_yes"]] += vote.values["votes"]
        assert vote.time_s < proposals[vote.values["proposal"]]["end_s"]
    executed = dao.list_events("dao", "Executed")
    assert len(executed) > 2
    for execution in executed:
        number = execution.values["proposal"]
        no, yes = votes[number]
        assert yes > no
        assert yes + no >= dao.build_view().read("dao", "proposals", number)[6]
        assert execution.time_s >= proposals[number]["end_s"] + DELAY_S
    assert set(proposals) - {event.values["proposal"] for event in executed}


def test_nobody_votes_twice(dao):
    voted = [(event.values["proposal"], event.values["voter"]) for event in dao.list_events("dao", "Voted")]
    assert len(voted) == len(set(voted)) > 30


def test_shares_bought_during_a_vote_do_not_count_for_it(dao):
    view = dao.build_view()
    bought = [
        event for event in dao.list_events("dao", "Transfer") if event.values["receiver"] == view.get_address(BUYER)
    ]
    assert [event.values["amount"] for event in bought] == [SHARES // 2]
    assert bought[0].values["sender"] == view.get_address(SELLER)
    assert ("buyer of votes", "vote") in dao.list_failures()
    running = [
        event.values
        for event in dao.list_events("dao", "Proposed")
        if event.time_s < bought[0].time_s < event.values["end_s"]
    ]
    voted = [
        event.values for event in dao.list_events("dao", "Voted") if event.values["voter"] == view.get_address(BUYER)
    ]
    assert not {proposal["proposal"] for proposal in running} & {vote["proposal"] for vote in voted}
    sellers = [
        event.values["votes"]
        for event in dao.list_events("dao", "Voted")
        if event.values["voter"] == view.get_address(SELLER)
        and event.values["proposal"] in {r["proposal"] for r in running}
    ]
    assert all(votes == SHARES for votes in sellers)


def test_shares_and_money_add_up(dao):
    view = dao.build_view()
    members = [view.read("dao", "get_votes", signer.address) for signer in dao.application.signers]
    assert sum(members) == view.read("dao", "get_total")
    proposals = {event.values["proposal"]: event.values["amount"] for event in dao.list_events("dao", "Proposed")}
    paid = sum(proposals[event.values["proposal"]] for event in dao.list_events("dao", "Executed"))
    received = sum(event.values["amount"] for event in dao.list_events("dao", "Received"))
    assert view.get_balance("dao") == 600 * COIN + received - paid
