import pytest
from mnemonic import Mnemonic

from app.course.gestures import commit, touch
from app.course.playgrounds.figures import build_output
from app.course.playgrounds.playground import get_playground
from app.course.solving import iter_solution
from app.run.actions.backups import draw_backup
from app.terminal.figures import tree as painter
from chain.crypto.merkle import compute_root
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read
from tests.helpers.lesson_files import read_released

PROOF = """
figure = { is = "tree", of = "proof", block = "4 9 2 7", leaf = "B", pick = "proof" }
input = [{ key = "proof", label = "Proof", least = 2, most = 2, choices = { A = "A", C = "C", CD = "CD" } }]
solution = { proof = "A CD" }
goal = { is = "puzzle", holds = "proves('4 9 2 7', 'B', 9, field('proof'))", says = "Done." }
"""
FORGERY = """
figure = { is = "tree", of = "forgery", block = "4 9 2 7", leaf = "C", amount = 50, count = "changed" }
input = [{ key = "changed", label = "Changed", min = 0, max = 3 }]
solution = { changed = "3" }
goal = { is = "puzzle", holds = "number('changed') == 3", says = "Done." }
"""
ROOT = compute_root([b"4", b"9", b"2", b"7"]).hex()[:4]


def pick(run, *controls):
    for control in controls:
        touch(run, control)
    figure = get_figure(run)
    draw(painter, figure)
    return figure


def get_nodes(figure):
    return {node.id: node for level in figure.levels for node in level}


def open_keys(solved):
    run = next(run for run in iter_solution(read_released("keys")) if len(run.progress.reached) == solved)
    run.guess(0)
    run.go_on()
    return run


def test_only_the_siblings_lead_to_the_root_in_whatever_order_they_are_picked():
    run = begin(PROOF)
    assert get_nodes(pick(run, "CD"))["AB"].state == "pending"
    wrong = pick(run, "C")
    assert wrong.header.value == ROOT != wrong.levels[0][0].value
    assert wrong.header.state == "broken"
    right = pick(run, "A")
    assert (right.levels[0][0].value, right.header.state) == (ROOT, "holds")
    commit(run)
    assert run.progress.is_done
    assert get_figure(run).levels == right.levels


def test_a_challenge_computes_nothing_before_the_proof_is_sent():
    figure = pick(begin(PROOF, 'kind = "challenge"'), "A", "CD")
    assert (figure.levels[0][0].state, figure.header.state) == ("pending", "plain")


def test_a_forgery_has_to_change_each_hash_up_to_the_root():
    run = begin(FORGERY)
    assert get_nodes(pick(run, "C"))["CD"].state == "broken"
    assert get_nodes(pick(run, "AB", "ABCD"))["ABCD"].value == ROOT
    figure = pick(run, "CD", "ABCD")
    assert figure.levels[0][0].value == compute_root([b"4", b"9", b"50", b"7"]).hex()[:4]
    assert (figure.header.value, figure.header.state) == (ROOT, "broken")


@pytest.mark.parametrize(("old", "new"), [("4 9 2 7", "4 9 2"), ('leaf = "C"', 'leaf = "E"'), ("= 50", "= 2")])
def test_refuses_a_tree_that_it_cannot_show(old, new):
    with pytest.raises(InvalidInput):
        get_figure(begin(FORGERY.replace(old, new)))


def test_a_number_gives_its_phrase_of_bip_39_and_each_roll_another():
    run = open_keys(0)
    nodes = get_nodes(pick(run))
    phrase = Mnemonic("english").to_mnemonic(bytes.fromhex(nodes["entropy"].value))
    assert [word.label for word in nodes["phrase"].words] == phrase.split()
    assert len({get_nodes(pick(run, "dice"))["address"].value for _ in range(3)}) == 3


def test_only_the_true_word_leads_to_coins():
    run = open_keys(1)
    words = {control.label: get_nodes(pick(run, control.id)) for control in get_figure(run).controls}
    true_word = draw_backup(run.world.setup.seed)[-1]
    assert [word for word, nodes in words.items() if nodes["address"].note == "80 coins"] == [true_word]
    assert all(nodes["address"].value == "" for nodes in words.values() if nodes["checksum"].state == "broken")


@pytest.mark.parametrize(
    ("shared", "states"),
    [("private-key", ["plain", "broken", "broken", "broken"]), ("public-key", ["plain", "plain", "yours", "yours"])],
)
def test_a_stranger_can_compute_only_what_lies_below(shared, states):
    assert [node.state for node in get_nodes(pick(open_keys(2), shared)).values()] == states


@pytest.mark.parametrize("block", ["5", "5 8 3 12 7", "1 " * 26])
def test_the_playground_draws_a_tree_of_any_shape(block):
    values = {"block": block, "leaf": "a", "siblings": "b, [/x]", "amount": "5"}
    _, [figure] = build_output(get_playground("prove"), values)
    assert [node.note for node in figure.levels[-1]] == block.split()
    assert "root" in read(draw(painter, figure))
