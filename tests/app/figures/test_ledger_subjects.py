"""The subjects and measurements of the lessons on nonces, gossip, front-running and reserves."""

import pytest

from app.course.conditions import evaluate
from app.course.gestures import build_moment, commit, touch
from app.course.solving import play_entries
from app.terminal.figures import network, queue, tree
from chain.crypto.merkle import compute_root
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure

RUN = """
begin = "5s"
before = ["0s pay 8 to Kenji", "0s pay 3 to Ines nonce 2", "1s mine-block node=0"]
settings = [
  "consensus.mining=manual",
  "consensus.grind_hashes=16",
  "traffic.rate_per_s=0",
  "network.topology=ring",
  "network.delay_model=constant",
  "network.delay_us=950_000",
]
"""
AFTER_NINE_SECONDS = 'goal = { is = "condition", holds = "seconds > 9", says = "Done." }'
ACCOUNT = """
figure = { is = "queue", of = "account", nonce = "nonce" }
input = [{ key = "nonce", label = "Nonce", max = 4 }]
do = ["0s pay 5 to Omar nonce {nonce}", "1s mine-block node=0"]
solution = { nonce = "1" }
"""
TWO_BIDS = """
figure = { is = "queue", of = "bids", tip = "later", earlier_tip = "earlier" }
input = [{ key = "later", label = "Later", max = 900 }, { key = "earlier", label = "Earlier", max = 900 }]
do = ["0s pay 1 to Yara nonce 1 tip {earlier}", "0s pay 2 to Lars nonce 2 tip {later} cap 9000", "1s mine-block node=0"]
solution = { later = "900", earlier = "1" }
"""
RIVALS = """
figure = { is = "network", of = "payments", to = ["Omar", "Yara"], pick = "node" }
input = [{ key = "node", label = "Node", max = 11 }]
do = ["0s pay 5 to Omar from Lars nonce 0 tip 9", "3s pay 5 to Yara from Lars nonce 0 tip 9 via n{node}"]
solution = { node = "6" }
"""
LOPSIDED = """
figure = { is = "tree", of = "proof", block = "4 9 2 7 1", leaf = "E", pick = "proof" }
input = [{ key = "proof", label = "Proof", most = 2, choices = { D = "D", ABCD = "ABCD" } }]
solution = { proof = "ABCD" }
goal = { is = "puzzle", holds = "proves('4 9 2 7 1', 'E', 1, field('proof'))", says = "Done." }
"""
DEBTS = """
figure = { is = "tree", of = "debts", debts = "4 9 2", checking = "B", reserves = 6, pick = "out" }
input = [{ key = "out", label = "Left out", least = 0, most = 2, choices = { A = "A", B = "B", C = "C" } }]
solution = { out = "A" }
goal = { is = "puzzle", holds = "complaints('B', field('out')) == 0", says = "Done." }
"""


def play(step, **entries):
    run = begin(step + AFTER_NINE_SECONDS, RUN)
    run.enter({key: str(value) for key, value in entries.items()})
    assert play_entries(run)
    return run


def measure(run, expression):
    return evaluate(expression, build_moment(run).probe)


@pytest.mark.parametrize(
    ("nonce", "confirmed", "notes"),
    [(0, 1, ["behind a gap", "✗ refused"]), (1, 3, []), (4, 1, ["behind a gap", "behind a gap"])],
)
def test_an_account_shows_what_the_ledger_has_taken(nonce, confirmed, notes):
    run = play(ACCOUNT, nonce=nonce)
    figure = get_figure(run)
    assert len(figure.inside) == measure(run, "next_nonce('you')") == confirmed
    assert [row.note for row in figure.outside] == notes
    draw(queue, figure)


@pytest.mark.parametrize(
    ("later", "taken", "note"), [(1, "Nonce 2: Ines", "refused"), (900, "Nonce 2: Lars", "replaced")]
)
def test_each_of_two_bids_gets_its_own_verdict(later, taken, note):
    figure = get_figure(play(TWO_BIDS, later=later, earlier=50))
    assert [row.label for row in figure.inside] == ["Nonce 1: Yara", taken]
    assert figure.inside[0].state == "yours"
    assert [row.note for row in figure.outside] == [note]
    draw(queue, figure)


@pytest.mark.parametrize(("node", "won"), [(3, []), (6, [5, 6, 7])])
def test_nodes_have_the_colour_of_the_payment_that_came_first(node, won):
    run = play(RIVALS, node=node)
    figure = get_figure(run)
    assert [index for index, shown in enumerate(figure.nodes) if shown.camp == 1] == won
    assert sum(shown.camp == 0 for shown in figure.nodes) == measure(run, "mempools_paying('Omar')")
    draw(network, figure)


def test_a_hash_without_a_partner_reaches_the_root_unchanged():
    run = begin(LOPSIDED)
    assert get_figure(run).sentence == "E has no partner on its level, and moves up unchanged."
    touch(run, "ABCD")
    figure = get_figure(run)
    assert figure.levels[0][0].value == compute_root([b"4", b"9", b"2", b"7", b"1"]).hex()[:4]
    draw(tree, figure)
    touch(run, "D")
    assert get_figure(run).header.state == "broken"


def test_reserves_cover_a_list_up_to_their_amount_and_a_customer_who_checks_notices():
    run = begin(DEBTS)
    assert get_figure(run).header.state == "broken"
    touch(run, "B")
    figure = get_figure(run)
    assert (figure.header.state, figure.levels[-1][1].state) == ("holds", "yours")
    assert int(figure.levels[0][0].value) == measure(run, "listed_debts('4 9 2', field('out'))") == 6
    commit(run)
    assert get_figure(run).levels[-1][1].state == "broken"
    draw(tree, get_figure(run))


def test_a_balance_is_read_from_the_block_that_is_asked_for():
    run = play(ACCOUNT, nonce=1)
    assert measure(run, "coins_in_block('Omar', 2) - coins_in_block('Omar', 1)") == 5
    with pytest.raises(InvalidInput, match="0 to 2"):
        measure(run, "coins_in_block('Omar', 3)")


@pytest.mark.parametrize(
    "step",
    [
        ACCOUNT.replace("to Omar", "to Omar from Lars") + AFTER_NINE_SECONDS,
        ACCOUNT.replace('"account", nonce =', '"calls", contract = "Kenji", block =') + AFTER_NINE_SECONDS,
        RIVALS.replace('"Yara"]', '"Noah"]') + AFTER_NINE_SECONDS,
        DEBTS.replace('checking = "B"', 'checking = "H"'),
    ],
)
def test_a_lesson_that_does_not_fit_its_figure_is_refused(step):
    run = begin(step, RUN)
    with pytest.raises(InvalidInput):
        get_figure(run)
