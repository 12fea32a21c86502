"""The proposals: each names a design that its trials show to be the cheapest, and the figure plays them out."""

from itertools import combinations

import pytest

from app.course import proposals
from app.course.gestures import build_moment, commit, touch
from chain.errors import InvalidInput
from chain.rules_version import RULES_VERSION
from tests.app.figures.chain_lessons import open_step
from tests.app.figures.number_lessons import get_figure

KEEPERS = [keepers for count in range(1, 5) for keepers in combinations(proposals.SLOTS, count)]
DESIGNS = [*KEEPERS, *((*keepers, "anchors") for keepers in KEEPERS), ("public",)]


def attempt(proposal, design):
    return proposals.find_worst_attempt(proposal, proposals.start_trial(proposal, design, RULES_VERSION))


@pytest.mark.parametrize("proposal", proposals.read_proposals(), ids=lambda proposal: proposal.parties[0])
def test_the_best_design_is_safe_and_no_cheaper_one_is(proposal):
    assert attempt(proposal, proposal.best_design).is_harmless
    cost = proposals.compute_cost(proposal.best_design)
    cheaper = [design for design in DESIGNS if proposals.compute_cost(design) < cost]
    assert [design for design in cheaper if attempt(proposal, design).is_harmless] == []


@pytest.mark.parametrize(
    ("design", "result"),
    [("a", "rewritten"), ("a anchors", "exposed"), ("a d", "halted"), ("a b d", "rewritten"), ("b c d", "refused")],
)
def test_cheats_need_a_majority_to_rewrite_and_half_to_halt(design, result):
    banks = next(proposal for proposal in proposals.read_proposals() if "North" in proposal.parties)
    assert attempt(banks, design.split()).result == result


def test_each_seed_has_two_databases_and_no_step_always_has_one():
    costs = [
        [proposals.compute_cost(proposals.draw_proposal(seed, number).best_design) for number in range(1, 5)]
        for seed in range(30)
    ]
    assert {(drawn.count(2), len(set(drawn))) for drawn in costs} == {(2, 3)}
    assert all(set(step) == {2, 3, 6, 9} for step in zip(*costs, strict=True))


def test_the_figure_shows_no_outcome_until_the_commit_and_public_excludes_the_rest():
    run = open_step("proposals", 1)
    for choice in ("a", "anchors", "public"):
        touch(run, f"design-{choice}")
    figure = get_figure(run)
    assert [member.label for member in figure.members if member.state == "yours"] == ["Public"]
    assert {part.state for part in (*figure.wagons, figure.banner)} == {"plain"}
    commit(run)
    assert [wagon.state for wagon in get_figure(run).wagons if "Erased" in wagon.content] == ["broken"]


@pytest.mark.parametrize("expression", ["best_design(5)", "design_result(1, 'a e')"])
def test_an_unknown_proposal_or_keeper_is_refused(expression):
    with pytest.raises(InvalidInput):
        build_moment(open_step("proposals", 1)).measure(expression)
