from hashlib import sha256

import pytest

from app.course.gestures import touch
from app.figures.hash import FLIPPED, MET, MISSED, NEXT, PREVIOUS, TARGET
from app.figures.model import COMMIT
from app.terminal.figures import hash as painter
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read


def begin_puzzle(subject, least=0, most=9):
    return begin(f"""
figure = {{ is = "hash", {subject} }}
input = [{{ key = "n", label = "Number", min = {least}, max = {most} }}]
solution = {{ n = "{least}" }}
goal = {{ is = "puzzle", holds = "number('n') == {least}", says = "Done." }}
""")


def hash_digits(text):
    return sha256(text.encode()).hexdigest()


def count_differing(text, other):
    return (int(hash_digits(text), 16) ^ int(hash_digits(other), 16)).bit_count()


def follow_focus(run):
    """Do what the enter key does, up to the button."""
    for _ in range(200):
        if (figure := get_figure(run)).focus == COMMIT:
            return figure
        touch(run, figure.focus)
    raise AssertionError("the focus never reaches the button")


def test_marks_the_bits_that_an_edit_flips_and_remembers_the_other_edits():
    run = begin_puzzle('of = "edit", text = "[/b] owes ", spin = "n"', 3, 6)
    touch(run, NEXT)
    touch(run, PREVIOUS)
    touch(run, PREVIOUS)
    figure = get_figure(run)
    flipped = count_differing("[/b] owes 3", "[/b] owes 6")
    assert figure.digests[1].digits == hash_digits("[/b] owes 6")
    assert figure.digests[1].bits.count(FLIPPED) == figure.scale.latest == flipped
    assert figure.scale.dots == (count_differing("[/b] owes 3", "[/b] owes 4"),)
    assert read(draw(painter, figure)).count("●") == flipped + 2  # with the scale's dot and its legend


def test_enter_leads_through_all_edits_to_the_gentlest():
    figure = follow_focus(begin_puzzle('of = "edit", text = "pay ", spin = "n"'))
    assert figure.scale.latest == min(count_differing("pay 0", f"pay {digit}") for digit in range(1, 10))
    assert len(figure.scale.dots) == 8


def test_guessing_ends_at_the_secret_which_is_never_shown():
    run = begin_puzzle('of = "preimage", secret = "17", spin = "n"', 10, 20)
    assert not get_figure(run).digests[0].text
    figure = follow_focus(run)
    assert (figure.input.ending, figure.scale.latest, figure.digests[1].state) == ("17", 0, "holds")
    draw(painter, figure)


def test_the_wheel_stops_at_the_first_number_whose_first_digit_matches():
    figure = follow_focus(begin_puzzle('of = "collision", text = "tea", spin = "n"', most=99))
    first = next(number for number in range(99) if hash_digits(str(number))[0] == hash_digits("tea")[0])
    assert (figure.input.ending, figure.controls) == (str(first), ())
    assert figure.scale.target.start < figure.scale.latest < figure.scale.target.end
    draw(painter, figure)


def test_mining_stops_at_the_first_valid_nonce_and_no_miss_lies_in_the_target():
    run = begin_puzzle('of = "mining", text = "block ", nonce = "n", zeros = 3', most=10**6)
    start = get_figure(run)
    assert MISSED in start.digests[0].bits
    assert not start.has_button
    figure = follow_focus(run)
    first = next(nonce for nonce in range(10**6) if hash_digits(f"block {nonce}").startswith("000"))
    assert figure.input.ending == str(first)
    assert figure.digests[0].bits.startswith(MET * 12)
    assert max(figure.scale.dots) < figure.scale.target.start < figure.scale.latest
    assert hash_digits(f"block {first}") in read(draw(painter, figure))


def test_mining_offers_the_button_when_the_nonces_run_out():
    run = begin_puzzle('of = "mining", text = "block ", nonce = "n", zeros = 4', most=3)
    touch(run, "mine")
    assert get_figure(run).has_button


@pytest.mark.parametrize("zeros", [1, 2, 8])
def test_counts_the_real_hashes_that_meet_the_target(zeros):
    run = begin_puzzle('of = "difficulty", text = "b", drag = "n", hashes_per_s = 300, seconds = 2', 1, 8)
    touch(run, TARGET, str(zeros))
    figure = get_figure(run)
    blocks = sum(hash_digits(f"b{nonce}").startswith("0" * zeros) for nonce in range(600))
    assert figure.scale.reading.split()[0] == str(blocks)
    assert figure.digests[0].state == ("holds" if blocks else "broken")
    spots = draw(painter, figure).canvas.entities.values()
    assert {spot.value for spot in spots} == set(range(1, 9))


@pytest.mark.parametrize(
    ("subject", "least", "most"),
    [
        ('of = "edit", text = "", spin = "n"', 1, 1),
        ('of = "collision", text = "", spin = "n"', 0, 10**9),
        ('of = "difficulty", text = "", drag = "n", hashes_per_s = 1', 0, 9),
        ('of = "difficulty", text = "", drag = "n", hashes_per_s = 1000000', 1, 6),
    ],
)
def test_refuses_what_it_cannot_show(subject, least, most):
    with pytest.raises(InvalidInput):
        get_figure(begin_puzzle(subject, least, most))
