"""Credentials in use: readers learn only the revealed claims, and modified or revoked credentials never verify."""

import pytest

from chain.contracts.selective_disclosure import get_call_arguments
from chain.economy.applications.identity import FIRST_PERSON, QUESTIONS


@pytest.fixture(scope="module")
def town(play):
    return play("identity", 12, people=12, rate_per_s=0.25)


@pytest.fixture(scope="module")
def shown(town):
    return town.application.memory["shown"]


def list_changed(town, showing):
    claims = town.application.get_claims(showing.paper)
    return [shown.claim for shown in showing.presentation.claims if claims[shown.claim.name] != shown.claim.value]


def test_verifiers_accept_and_reject_without_sending_transactions(town, shown):
    assert sum(showing.is_signed and showing.is_verified for showing in shown) > 10
    assert any(not showing.is_signed for showing in shown)
    assert any(showing.is_signed and not showing.is_verified for showing in shown)
    readers = {town.application.signers[reader].address for reader in QUESTIONS}
    assert not any(signed.sender in readers for _, signed, _ in town.iter_calls())


def test_a_changed_claim_never_verifies(town, shown):
    for showing in shown:
        assert bool(list_changed(town, showing)) == (not showing.is_signed)
        if not showing.is_signed:
            assert not showing.is_verified


def test_a_revoked_credential_never_verifies_again(town, shown):
    revoked = {event.values["credential"]: event.time_s for event in town.list_events("credentials", "Revoked")}
    assert revoked
    for showing in shown:
        since_s = revoked.get(showing.presentation.credential)
        if since_s is not None and showing.time_s > since_s + 10:
            assert not showing.is_verified
    view = town.build_view()
    for showing in shown:
        is_right = showing.is_signed and showing.presentation.credential not in revoked
        assert view.read("credentials", "verify", *get_call_arguments(showing.presentation)) == is_right


def test_presentations_contain_only_disclosed_claims(town, shown):
    for showing in shown:
        disclosed = {claim.claim.name for claim in showing.presentation.claims}
        assert QUESTIONS[showing.reader][1] in disclosed
        assert disclosed <= {QUESTIONS[showing.reader][1], "name"}
        salts = [claim.claim.salt for claim in showing.presentation.claims]
        hidden = [value for name, value in town.application.get_claims(showing.paper).items() if name not in disclosed]
        raw = repr(showing.presentation)
        assert not any(value in raw for value in hidden if len(value) > 4)
        assert len(set(salts)) == len(salts)


def test_the_chain_stores_only_roots(town):
    roots = {event.values["root"] for event in town.list_events("credentials", "Issued")}
    papers = dict(town.application.memory["papers"])
    assert roots <= set(papers)
    for root, paper in list(papers.items())[:3]:
        assert town.application.get_root(paper) == root


def test_a_dishonest_guardian_is_rejected_and_an_honest_one_must_wait(town):
    ada, ben = (town.application.signers[FIRST_PERSON + offset].address for offset in (0, 1))
    asked = town.list_events("identity", "RecoveryAsked")
    assert {event.values["identity"] for event in asked} == {ada, ben}
    refused = town.list_events("identity", "RecoveryRefused")
    assert [event.values["identity"] for event in refused] == [ada]
    view = town.build_view()
    assert view.read("identity", "get_controller", ada) == ada
    assert view.read("identity", "get_controller", ben) == ben
    _, ready_s = view.read("identity", "recoveries", ben)
    assert ready_s > view.time_s + 2 * 24 * 3600
