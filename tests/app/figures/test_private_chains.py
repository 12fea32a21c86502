"""Rewriting a private chain: nodes' rules judge the copy, and the figures agree with the measurements."""

from itertools import combinations

import pytest

from app.course.gestures import build_moment, commit, touch
from app.course.measurements import rewriting
from app.terminal.figures import blocks
from chain.errors import InvalidInput
from tests.app.figures.chain_lessons import open_step
from tests.app.figures.number_lessons import draw, get_figure, read


def test_any_majority_can_sign_a_new_history_and_no_minority_can():
    moment = build_moment(open_step("need-a-chain", 1))
    for count in (2, 3):
        for nodes in combinations(("n00", "n01", "n02", "n03", "n04"), count):
            assert (moment.measure(f"unsigned_blocks(2, '{' '.join(nodes)}')") == 0) == (count == 3)


def test_signing_again_changes_the_hashes_one_by_one_and_leaves_the_run_alone():
    run = open_step("need-a-chain", 1)
    digest = run.session.simulation.compute_digest()
    originals = {wagon.hash for wagon in get_figure(run).wagons}
    touch(run, "block-4")
    for signed in (1, 2, 3):
        touch(run, "sign")
        wagons = get_figure(run).wagons
        assert sum(wagon.hash not in originals for wagon in wagons) == signed
        assert sum(wagon.state == "holds" for wagon in wagons) == 3 + signed
    assert get_figure(run).find_control("sign") is None
    assert run.session.simulation.compute_digest() == digest


@pytest.mark.parametrize(("height", "states"), [(2, "broken broken"), (3, "holds broken"), (5, "holds holds")])
def test_anchors_expose_a_change_at_or_before_them_once_it_is_committed(height, states):
    run = open_step("need-a-chain", 4)
    touch(run, f"block-{height}")
    assert {wagon.anchor.state for wagon in get_figure(run).wagons if wagon.anchor} == {"plain"}
    commit(run)
    figure = get_figure(run)
    anchors = [wagon.anchor for wagon in figure.wagons if wagon.anchor]
    assert [anchor.state for anchor in anchors] == states.split()
    assert {wagon.state for wagon in figure.wagons} == {"holds"}
    assert all(anchor.label in read(draw(blocks, figure)) for anchor in anchors)


def test_an_auditor_sees_nothing_of_the_erased_payment():
    wagons = get_figure(open_step("need-a-chain", 3)).wagons
    assert len({(wagon.state, wagon.content, wagon.is_struck, wagon.change, wagon.verdict) for wagon in wagons}) == 1


def test_a_missing_block_or_a_mined_chain_is_refused():
    with pytest.raises(InvalidInput, match="with a payment"):
        rewriting.measure_unsigned_blocks(build_moment(open_step("need-a-chain", 1)).probe, 7, "n00")
    with pytest.raises(InvalidInput, match="Clique"):
        rewriting.measure_unsigned_blocks(build_moment(open_step("tampering", 1)).probe, 2, "n00")
