"""The figure blocks agrees with the run: a payment's depth, a tampered copy, and a thief's race."""

import pytest

from app.course.gestures import build_moment, commit, touch
from app.course.payment_goal import find_payment
from app.run.attacks.race import MAX_COLUMNS, Race, build_race_figure
from app.terminal.figures import blocks
from chain.errors import InvalidInput
from tests.app.figures.chain_lessons import iter_figures, open_step
from tests.app.figures.number_lessons import begin, draw, get_figure, read

QUICK = 'settings = ["consensus.grind_hashes=16", "traffic.rate_per_s=0"]\n'
MINED_BY_HAND = """
settings = ["consensus.grind_hashes=16", "consensus.mining=manual", "traffic.rate_per_s=0"]
before = ["0s pay 2.5 to Ana", "5s mine-block node=1", "10s mine-block node=2"]
"""
EDITING = """
figure = {{ is = "blocks", of = "copy", block = {block}, mined = "mined" }}
input = [{{ key = "mined", label = "Mined", max = 9 }}]
solution = {{ mined = "1" }}
goal = {{ is = "puzzle", holds = "number('mined') == 1", says = "Done." }}
"""


def count_found(lane):
    return sum(block.state not in ("pending", "plain") for block in lane.blocks)


@pytest.mark.parametrize(("action", "faucet"), [("pay 5 to Omar", 0), ("faucet", 1)])
def test_a_payment_has_its_confirmations_exactly_when_the_goal_is_reached(action, faucet):
    step = f"""
    figure = {{ is = "blocks", of = "payment", blocks = 3, faucet = {str(bool(faucet)).lower()} }}
    do = ["0s {action}"]
    goal = {{ is = "payment", blocks = 3, faucet = {faucet} }}
    """
    run = begin(step, QUICK)
    assert get_figure(run).banner.label == ("No payment yet" if faucet else "You have not paid yet")
    notes = []
    for figure in iter_figures(run):
        confirmations = count_found(figure.lanes[0])
        assert (confirmations >= 3) == (figure.banner.state == "holds") == run.progress.is_done
        assert not confirmations or find_payment(run.world, run.session.now_us, confirmations, faucet)
        assert not find_payment(run.world, run.session.now_us, confirmations + 1, faucet)
        notes.append(figure.banner.note)
    assert (notes[0], notes[-1]) == ("waiting for a block", "3 confirmations")
    assert "3 confirmations" in read(draw(blocks, figure))


def test_a_payment_is_shown_from_the_instant_at_which_it_is_signed():
    step = """
    figure = { is = "blocks", of = "payment" }
    do = ["0s pay 5 to Omar"]
    goal = { is = "payment" }
    """
    run = begin(step, QUICK)
    commit(run)
    assert get_figure(run).banner.note == "waiting for a block"


def test_the_break_travels_along_the_chain_as_blocks_are_mined_again():
    run = open_step("tampering", 2)
    originals = [wagon.hash for wagon in get_figure(run).wagons]
    touch(run, "block-2")
    touch(run, "edit-remove")
    for height in range(3, 7):
        touch(run, "mine")
        figure = get_figure(run)
        before, broken = figure.wagons[height - 2 : height]
        assert [wagon for wagon in figure.wagons if not wagon.is_coupled] == [broken]
        assert before.hash != broken.parent == originals[height - 2]
        assert figure.find_control(broken.id) is None
        assert [wagon.state for wagon in figure.wagons] == ["holds"] * (height - 1) + ["broken"] * (7 - height)
        assert all(words in read(draw(blocks, figure)) for words in (before.hash, broken.parent, "Mine again"))
    for _ in range(5):
        touch(run, "undo")
    assert [wagon.hash for wagon in get_figure(run).wagons] == originals


def test_a_teachers_short_chain_can_be_mined_to_its_end_but_no_further():
    run = begin(EDITING.format(block=1), MINED_BY_HAND)
    for _ in range(3):
        touch(run, "mine")
    figure = get_figure(run)
    assert [(wagon.verdict, wagon.change) for wagon in figure.wagons] == [
        ("wrong signature", "mined again"),
        ("its parent was refused", "mined again"),
    ]
    assert run.entries["mined"] == "2"


@pytest.mark.parametrize("block", [2, 3])
def test_only_a_block_with_a_payment_can_be_edited(block):
    with pytest.raises(InvalidInput, match="begin with a payment"):
        get_figure(begin(EDITING.format(block=block), MINED_BY_HAND))


@pytest.mark.parametrize("share", ["30", "50", "60"])
def test_the_race_counts_what_the_lesson_measures(share):
    run = open_step("double-spend", 1)
    for figure in iter_figures(run, share=share):
        moment = build_moment(run)
        honest, secret = figure.lanes
        is_robbed = moment.measure("purchase") == "robbed"
        assert is_robbed == (honest.state == "faded") == (not secret.is_secret)
        assert f"{share} %" in secret.label
        if is_robbed:
            assert count_found(secret) > count_found(honest) >= 6
        else:
            assert figure.banner.note.split()[2] == str(moment.measure("confirmations_seen"))
    assert secret.note in read(draw(blocks, figure))


def test_a_long_race_keeps_both_ends_in_view():
    figure = build_race_figure(Race(honest=500, secret=480, paid_in=1, needed=6, share=45, phase="delivered"))
    honest, secret = (lane.blocks[-1].column for lane in figure.lanes)
    assert (honest, honest - secret) == (MAX_COLUMNS - 1, 20)
    assert "480 blocks" in read(draw(blocks, figure))


def test_a_race_needs_a_double_spend():
    step = 'figure = { is = "blocks", of = "race" }\ndo = ["0s faucet"]\ngoal = { is = "payment", faucet = 1 }'
    with pytest.raises(InvalidInput, match="double-spend"):
        get_figure(begin(step, QUICK))
