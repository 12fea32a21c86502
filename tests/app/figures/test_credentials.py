"""Identity cards: the figures show what a presentation holds, and the contract agrees with the verdicts."""

import pytest

from app.course.gestures import build_moment, commit, touch
from app.course.measurements.credentials import find_registration, measure_card_verdict
from app.course.subjects.tree.credential import abbreviate
from app.run.actions.credentials import ADULT, build_card
from chain.contracts.selective_disclosure import build_presentation
from chain.errors import InvalidInput
from chain.wallet.secret import Secret
from tests.app.figures.chain_lessons import open_step
from tests.app.figures.number_lessons import get_figure


def test_the_marked_hashes_are_those_of_the_presentation_and_other_claims_stay_hidden():
    run = open_step("identity", 1)
    table = build_moment(run).step.figure
    card = build_card(run.world.setup.seed, table["holder"], int(table["age"]))
    touch(run, "claim-over-18")
    figure = get_figure(run)
    nodes = [node for level in figure.levels for node in level]
    (shown,) = build_presentation(card, 0, [ADULT], "now", Secret(bytes(32))).claims
    assert {node.value for node in nodes if node.is_sibling} == set(map(abbreviate, shown.path))
    assert {node.value for node in nodes} & {claim.value for claim in card.claims} == {"yes"}
    assert (figure.header.value, figure.header.state) == (nodes[0].value, "holds")


@pytest.mark.parametrize("claim", ["over-18", "street"])
def test_altering_any_claim_leads_to_another_root(claim):
    run = open_step("identity", 2)
    assert get_figure(run).header.state == "holds"
    touch(run, f"claim-{claim}")
    figure = get_figure(run)
    assert figure.header.state == "broken"
    assert figure.header.value != figure.levels[0][0].value


def test_each_check_stops_one_guest_and_shows_only_after_the_commit():
    run = open_step("identity", 3)
    moment = build_moment(run)
    guests = moment.step.figure["guests"]
    verdicts = {guest["name"]: measure_card_verdict(moment.probe, *guest.values(), "Ines") for guest in guests}
    assert list(verdicts.values()) == ["valid", "valid", "altered", "unknown issuer", "revoked"]
    assert {card.state for row in get_figure(run).layers.rows for card in row.cards} == {"plain"}
    touch(run, f"guest-{guests[0]['name']}")
    commit(run)
    _, entries, people = get_figure(run).layers.rows
    for signature, entry, root, guest in zip(entries.links, entries.cards, people.links, people.cards, strict=True):
        assert (signature.state == entry.state == root.state == "holds") == (verdicts[guest.label] == "valid")


def test_somebody_without_a_card_is_refused():
    with pytest.raises(InvalidInput, match="certified"):
        find_registration(build_moment(open_step("identity", 1)).probe, "Hugo")
