"""The subjects with which the lessons on hashes and work show many tries at once, played in those lessons."""

from hashlib import sha256

import pytest

from app.course.catalogue import iter_lessons
from app.course.gestures import commit, touch
from app.course.measurements.searches import find_match, find_pair, list_valid, read_headers
from app.course.solving import copy_run, iter_solution
from app.figures.hash import NEXT
from app.figures.model import COMMIT
from app.terminal.figures import hash as painter
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import draw, get_figure, read


def open_step(name, step_id):
    lesson = next(lesson for lesson in iter_lessons() if lesson.name == name)
    run = copy_run(lesson, next(run for run in iter_solution(lesson) if run.progress.step.id == step_id))
    run.guess(0)
    return run


def begin_hash(text):
    return sha256(text.encode()).hexdigest()[:2]


def test_a_search_ends_at_its_first_hit():
    first, second = find_pair("otter ", 2)
    beginnings = [begin_hash(f"otter {number}") for number in range(1, 200)]
    assert beginnings[first - 1] == beginnings[second - 1]
    assert len(set(beginnings[: second - 1])) == second - 1
    assert find_match("otter ", "I owe Maya 10", 2) == beginnings.index(begin_hash("I owe Maya 10")) + 1
    with pytest.raises(InvalidInput):
        find_pair("otter ", 7)


def test_the_boxes_fill_until_two_texts_share_one():
    run = open_step("fingerprints", "birthday")
    while (figure := get_figure(run)).focus != COMMIT:
        assert not figure.has_button
        assert figure.boxes.latest not in figure.boxes.filled
        touch(run, NEXT)
    one, other = (hashed.text for hashed in figure.boxes.texts)
    assert one != other
    assert begin_hash(one) == begin_hash(other) == f"{figure.boxes.latest:02x}"
    assert "[●]" in read(draw(painter, figure))


def test_the_searches_for_a_pair_are_shown_only_after_the_guess():
    run = open_step("fingerprints", "longer-pair")
    touch(run, "guess", "12")
    assert get_figure(run).scale.dots == ()
    commit(run)
    assert len(get_figure(run).scale.dots) == 12


def test_names_share_out_the_same_machines_and_win_the_same_blocks():
    run = open_step("one-block", "share")
    alone = get_figure(run).lottery
    touch(run, "names", "3")
    figure = get_figure(run)
    assert [miner.machines for miner in figure.lottery.miners if miner.state == "yours"] == [1, 1, 1, 1]
    assert figure.lottery.blocks == alone.blocks
    assert read(draw(painter, figure)).count("◆") == 1 + alone.blocks.count("yours")


def test_a_guess_at_the_lottery_draws_no_winner():
    run = open_step("one-block", "expect")
    touch(run, "guess", "30")
    figure = get_figure(run)
    assert figure.lottery.blocks == ("pending",) * 30 + ("plain",) * 70
    assert not figure.tags
    assert not any(miner.note for miner in figure.lottery.miners)


def test_nothing_counts_from_a_missed_target_on():
    assert [header.work for header in list_valid(read_headers("8 9 10! 10"))] == [1, 16]


@pytest.mark.parametrize(("headers", "followed"), [(3, "branch-0"), (32, "branch-0"), (33, "forgery")])
def test_a_node_follows_work_and_not_length(headers, followed):
    run = open_step("real-block", "outwork")
    touch(run, "count", str(headers - 1))
    figure = get_figure(run)
    assert [branch.id for branch in figure.offers.branches if "followed" in branch.tags] == [followed]
    assert "work 32" in read(draw(painter, figure))


def test_branches_to_pick_from_hide_their_work():
    run = open_step("real-block", "most-work")
    touch(run, "branch-0")
    branches = get_figure(run).offers.branches
    assert len({link.size for branch in branches for link in branch.links}) == 1
    assert not any(branch.tags for branch in branches)


def test_more_keys_cut_the_same_votes_into_smaller_heaps():
    run = open_step("sybil", "price-votes")
    touch(run, "keys", "4")
    assert [segment.amount for segment in get_figure(run).columns[0].segments] == ["3", "3", "2", "2", "2"]


def test_a_doubled_block_keeps_its_old_root_below_the_new_one():
    run = open_step("merkle", "proof-size")
    small = get_figure(run)
    touch(run, "double")
    large = get_figure(run)
    assert large.levels[1][0].value == small.levels[0][0].value
    assert large.tray.nodes[:-1] == small.tray.nodes


def test_a_design_is_tried_at_once_in_play_but_not_in_a_prediction():
    for step_id, tags in (("library", ("design=database", "result=refused")), ("proposal", ())):
        run = open_step("need-a-chain", step_id)
        touch(run, "design-database")
        assert get_figure(run).tags == tags
