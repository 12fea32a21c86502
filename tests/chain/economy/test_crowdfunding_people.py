"""Three projects: each receives all pledges, or refunds all of them."""

import pytest

from chain.economy.applications.crowdfunding import PROJECTS
from chain.units import COIN


@pytest.fixture(scope="module")
def village(play):
    return play("crowdfunding", 30, people=16, rate_per_s=0.15)


def test_popular_projects_are_funded_and_unpopular_ones_fail(village):
    view = village.build_view()
    assert {project.label: view.read(project.label, "is_reached") for project in PROJECTS} == {
        "well": True,
        "statue": False,
        "library": True,
    }


@pytest.mark.parametrize("index", range(len(PROJECTS)))
def test_pledges_go_to_the_founder_or_are_refunded_in_full(village, index):
    view = village.build_view()
    label = PROJECTS[index].label
    pledges = {}
    for pledge in village.list_events(label, "Pledged"):
        pledges[pledge.values["who"]] = pledges.get(pledge.values["who"], 0) + pledge.values["amount"]
        assert pledge.time_s < PROJECTS[index].deadline_s
    claimed = village.list_events(label, "Claimed")
    refunded = village.list_events(label, "Refunded")
    assert sum(pledges.values()) == view.read(label, "total") > 0
    if view.read(label, "is_reached"):
        assert [event.values["amount"] for event in claimed] == [sum(pledges.values())]
        assert claimed[0].sender == village.application.signers[index].address
        assert not refunded
    else:
        assert {event.values["who"]: event.values["amount"] for event in refunded} == pledges
        assert not claimed
    assert view.get_balance(label) == 0


def test_the_library_gets_pledges_just_before_its_deadline(village):
    library = PROJECTS[2]
    totals = [(event.time_s, event.values["total"]) for event in village.list_events("library", "Pledged")]
    before = max(total for time_s, total in totals if time_s < library.deadline_s * 4 // 5)
    assert before < library.goal_coins * COIN <= totals[-1][1]
