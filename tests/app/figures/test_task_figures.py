"""Wagons, joint proofs and dragged cards show what a task gives, and the verdict only after the commit."""

import pytest

from app.course.catalogue import find_lesson
from app.course.conditions import evaluate
from app.course.gestures import commit, touch
from app.course.solving import copy_run, iter_solution
from tests.app.figures.number_lessons import get_figure


def open_task(name):
    task = find_lesson(f"exam-{name}")
    run = copy_run(task, next(iter_solution(task, 1)))
    return run, run.progress.build_solution(run.world, run.session.now_us)


@pytest.mark.parametrize(
    ("leaves", "proof"),
    [("C", "D AB EFGH"), ("A B", "CD EFGH"), ("B C", "A D EFGH"), ("H B", "A G CD EF")],
)
def test_a_joint_proof_leaves_out_all_that_can_be_computed(leaves, proof):
    assert evaluate(f"joint_proof('{leaves}', 8)", None) == proof


def test_a_joint_proof_shows_the_picked_hashes_and_then_the_needed_ones():
    def list_sent():
        return {node.id for level in get_figure(run).levels for node in level if node.is_sibling}

    run, solution = open_task("foundations-pair")
    needed = set(solution["proof"].split())
    assert list_sent() == set()
    useless = next(control.id for control in get_figure(run).controls if control.id not in needed)
    touch(run, useless)
    assert list_sent() == {useless}
    commit(run)
    assert list_sent() == needed


def test_wagons_are_linked_and_keep_the_pick_beside_the_verdict():
    run, solution = open_task("short-path-race")
    touch(run, "erased-6")
    wagons = get_figure(run).wagons
    assert [wagon.parent for wagon in wagons[1:]] == [wagon.hash for wagon in wagons[:-1]]
    assert [wagon.state for wagon in wagons] == [*["plain"] * 5, "yours"]
    commit(run)
    wagons = get_figure(run).wagons
    assert [wagon.label for wagon in wagons if wagon.state == "holds"] == solution["erased"].split()
    assert [wagon.label for wagon in wagons if "◆" in wagon.content] == ["6"]


def test_a_dragged_card_shows_its_entry_under_known_lines_and_is_judged_after_the_commit():
    run, solution = open_task("foundations-charity")
    touch(run, "threshold", str(int(solution["threshold"]) - 1))  # the scale begins at 1
    layer = get_figure(run).layers.rows[-1]
    assert [(card.value, card.state) for card in layer.cards] == [(solution["threshold"], "yours")]
    assert {(link.label, link.state) for link in layer.links} == {("", "plain")}
    commit(run)
    assert get_figure(run).layers.rows[-1].cards[0].state == "holds"
