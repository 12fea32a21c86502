"""The figure flows shows what has really passed between the accounts that a lesson names."""

from functools import cache
from pathlib import Path

import msgspec
import pytest

from app.base.glyphs import to_ascii
from app.course.catalogue import read_lesson
from app.course.gestures import build_moment, list_figures, touch
from app.course.solving import copy_run, iter_solution, play_entries
from app.course.subjects import read_subject
from app.figures.flows import AMOUNT, GUTTER, Flow, Holder, Slot, route_flows
from app.terminal.figures.flows import count_rows, paint
from app.terminal.figures.sheet import Sheet
from app.terminal.widgets.canvas import Canvas
from chain.errors import InvalidInput
from tests.helpers.lesson_files import read_released

LESSON = read_lesson(Path(__file__).with_name("flows.toml"))


@cache
def list_starts():
    return [copy_run(LESSON, run) for run in iter_solution(LESSON)]


def begin(step):
    run = copy_run(LESSON, list_starts()[step - 1])
    run.guess(0)
    return run


def play(step, control, value=""):
    run = begin(step)
    touch(run, control, value)
    play_entries(run)
    return run


def list_arrows(run):
    [figure] = list_figures(run)
    labels = {holder.id: holder.label for holder in figure.holders}
    return [(labels[flow.source], labels[flow.target], f"{flow.note} {flow.label}".strip()) for flow in figure.flows]


def draw(figure, width, height, **options):
    sheet = Sheet(Canvas(width, height), figure, **options)
    paint(sheet, figure)
    return "\n".join("".join(row) for row in sheet.canvas.rows)


def test_a_payment_is_due_until_it_comes():
    assert list_arrows(begin(1)) == [("You", "The shop", "due 40")]
    assert ("You", "The shop", "40") in list_arrows(play(1, "holder-shop"))
    assert ("You", "The shop", "due 40") not in list_arrows(play(1, "holder-shop"))


def test_follows_lost_coins_with_balances_that_add_up():
    run = play(1, "holder-twin")
    assert list_arrows(run) == [
        ("You", "A look-alike", "40"),
        ("A look-alike", "A stranger", "39"),
        ("A stranger", "An exchange", "38"),
        ("You", "The shop", "nothing"),
    ]
    [figure] = list_figures(run)
    assert [holder.change for holder in figure.holders] == ["−40", "+1", "", "+1", "+38"]
    assert figure.sentence == "40 coins went from you to a look-alike. The shop got nothing. An exchange got 38."


def test_a_picked_holder_tells_its_side_after_the_commit():
    run = play(1, "holder-twin")
    touch(run, "holder-1-of-mule")
    assert list_figures(run)[0].sentence == "A stranger has 1 coin, having received 39 and paid 38."
    touch(run, "holder-1-of-exchange")
    assert list_figures(run)[0].sentence == "The trail ends here."


def test_shows_a_refusal_beside_earlier_steps_and_counts_what_others_paid():
    run = play(2, "holder-A miner")
    assert list_arrows(run) == [("You", "The shop", "40"), ("The shop", "You", "refused 40")]
    assert list_figures(run)[0].holders[0].history.endswith("others +7")


def test_a_payment_waits_until_a_block_has_it():
    run = begin(1)
    run.commit({"payee": "shop"})
    assert list_arrows(run) == [("You", "The shop", "waiting 40")]


def test_an_allowance_is_dragged_and_then_read_from_the_token():
    assert list_arrows(begin(3)) == [("You", "The bot", "may take 250")]
    assert list_arrows(play(3, AMOUNT, "130")) == [("You", "The bot", "may take 30"), ("You", "A thief", "100")]
    assert list_arrows(play(3, AMOUNT, "99")) == [("You", "The bot", "may take 99"), ("You", "A thief", "failed 100")]


@pytest.mark.parametrize(
    "fields",
    [
        {"holders": [{"name": "nobody", "label": "Nobody"}]},
        {"holders": [{"name": "you", "label": "You"}, {"name": "Tomas", "label": "Tomas"}]},
        {"holders": [{"label": "First", "aside": True}]},
        {"holders": [{"label": letter} for letter in "ABCDE"]},
        {"expected": [{"from": "you", "to": "Omar", "amount": 1}]},
        {"token": "Omar"},
        {"choice": ""},
        {"drag": {"input": "payee", "from": "you", "to": "shop"}},
    ],
)
def test_refuses_a_table_that_does_not_fit_the_run(fields):
    with pytest.raises(InvalidInput):
        read_subject(LESSON.step[0].figure | fields).build(build_moment(begin(1)))


def test_an_arrow_passes_between_the_lanes_if_a_holder_is_in_its_way():
    slots = {"a": Slot(0), "b": Slot(0, 1), "c": Slot(1), "d": Slot(1, 1)}
    holders = [Holder(name, name, "plain", slot) for name, slot in slots.items()]
    flow = Flow("", "1", "holds", "a", "d", "paid")
    assert route_flows([flow], holders)[0].bends == (Slot(0, GUTTER), Slot(1, GUTTER))
    assert route_flows([flow], [holders[0], holders[3]])[0].bends == (Slot(0, 1),)


def test_paints_every_label_and_survives_any_size():
    for run in (play(1, "holder-twin"), play(2, "holder-you"), begin(3), play(3, AMOUNT, "130")):
        [figure] = list_figures(run)
        for height in (15, count_rows(figure, 78)):
            screen = draw(figure, 78, height)
            assert all(flow.label in screen and flow.note in screen for flow in figure.flows), screen
            assert "?" not in to_ascii(screen)
        assert all(holder.label in draw(figure, 78, 15) for holder in figure.holders)
        for size in ((1, 1), (7, 2), (30, 5), (200, 60)):
            draw(figure, *size)
        msgspec.json.encode(figure)


def test_a_coin_travels_along_a_new_payment():
    [figure] = list_figures(play(1, "holder-twin"))
    assert draw(figure, 78, 16, ease=lambda _, value: value / 2).count("●") == draw(figure, 78, 16).count("●") + 3


def test_the_moves_before_the_knob_are_set_apart_until_the_real_ones_replace_them():
    lesson = read_released("honeypot")
    run = copy_run(lesson, next(iter_solution(lesson, 1)))
    run.guess(0)
    touch(run, AMOUNT, "1")
    assert [flow.state for flow in list_figures(run)[0].flows] == ["yours", "yours", "pending", "pending"]
    moment = build_moment(run)
    with pytest.raises(InvalidInput):
        read_subject(moment.step.figure | {"moves": moment.step.figure["moves"][:3]}).build(moment)
    play_entries(run)
    assert ("MOON's shop", "Ines", "1") in list_arrows(run)
