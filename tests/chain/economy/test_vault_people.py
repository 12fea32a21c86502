"""A vault in use: nothing leaves it without three owners and the delay, and the thief gets nothing."""

import pytest

from chain.economy.applications.vault import DELAY_S, NEW_KEY, SUPPLIERS, THIEF, THRESHOLD
from chain.units import COIN


@pytest.fixture(scope="module")
def vault(play):
    return play("vault", 22, people=12, rate_per_s=0.2)


def test_every_payment_had_three_approvals_and_waited(vault):
    approvals = {}
    ready_s = {}
    executed = 0
    for event in vault.list_events("vault"):
        number = event.values.get("proposal")
        owners = approvals.setdefault(number, set())
        if event.name == "Approved":
            owners.add(event.values["owner"])
            if len(owners) == THRESHOLD:
                ready_s[number] = event.time_s + DELAY_S
        elif event.name == "ApprovalTakenBack":
            owners.remove(event.values["owner"])
        elif event.name == "Executed":
            executed += 1
            assert len(owners) >= THRESHOLD
            assert event.time_s >= ready_s[number]
    assert executed > 5


def test_balances_add_up_and_only_suppliers_are_paid(vault):
    proposals = {event.values["proposal"]: event.values for event in vault.list_events("vault", "Proposed")}
    paid = [proposals[event.values["proposal"]] for event in vault.list_events("vault", "Executed")]
    received = sum(event.values["amount"] for event in vault.list_events("vault", "Received"))
    view = vault.build_view()
    assert view.get_balance("vault") == 200 * COIN + received - sum(proposal["amount"] for proposal in paid)
    suppliers = {view.get_address(supplier) for supplier in SUPPLIERS}
    assert all(proposal["target"] in suppliers for proposal in paid if proposal["amount"])


def test_the_thiefs_proposals_fail_and_the_stolen_key_is_replaced(vault):
    view = vault.build_view()
    thief = view.get_address(THIEF)
    tries = [event for event in vault.list_events("vault", "Proposed") if event.values["target"] == thief]
    assert len(tries) >= 2
    done = {event.values["proposal"] for event in vault.list_events("vault", "Executed")}
    assert not done & {event.values["proposal"] for event in tries}
    replaced = vault.list_events("vault", "OwnerReplaced")
    assert [(event.values["old"], event.values["new"]) for event in replaced] == [(thief, view.get_address(NEW_KEY))]
    assert thief not in view.read("vault", "get_owners")
    assert ("thief", "propose") in vault.list_failures()


def test_a_careful_owner_revokes_an_approval(vault):
    assert vault.list_events("vault", "ApprovalTakenBack")
