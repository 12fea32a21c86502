"""The source that the learner arranges is the one that is deployed, and the functions shown are those that ran."""

from functools import cache

import pytest

from app.course.gestures import build_moment, list_figures, touch
from app.course.solving import Stages, play_entries
from app.course.subjects import read_subject
from app.figures.code import MOVE
from app.terminal.figures.layout import paint_figure
from app.terminal.widgets.canvas import Canvas
from chain.errors import InvalidInput
from tests.helpers.lesson_files import read_released


@cache
def get_stages(name):
    return Stages(read_released(name), 1)


def use(run, *controls):
    run.guess(0)
    for control in controls:
        touch(run, *control.split("="))
    figure = list_figures(run)[0]
    for size in ((1, 1), (9, 3), (78, 16), (200, 60)):
        paint_figure(Canvas(*size), figure)
    return figure


def test_a_spent_change_leaves_only_the_way_back():
    run = get_stages("repair-the-vault").open(0)
    assert not use(run, "no_contracts").find_control(MOVE)
    assert use(run, "no_contracts").find_control(MOVE)


def test_the_audit_runs_the_lines_in_the_learners_order():
    run = get_stages("repair-the-vault").open(0)
    arranged = [line.label for line in use(run, f"{MOVE}=0").lines if line.state != "faded"]
    assert not play_entries(run)
    audit = use(run)
    assert [line.label for line in audit.lines] == arranged
    assert [line.note for line in audit.lines][2:5] == ["writes 0", "reads 0", "fails: “no money here”"]
    assert [tab.state for tab in audit.tabs] == ["broken", *["pending"] * 4]


def test_the_books_and_the_coins_differ_after_a_plain_payment():
    run = get_stages("contract").open(1)
    use(run, "deposit", "withdraw", "pay")
    assert run.entries["sent"] == "deposit pay"
    play_entries(run)
    coins, books = (tab.tags[0].removeprefix("amount=") for tab in use(run).tabs)
    assert int(coins) == 2 * int(books) > 0


@pytest.mark.parametrize("name", ["repair-the-vault", "contract"])
@pytest.mark.parametrize("fields", [{"contract": "token"}, {"functions": ["steal"]}])
def test_refuses_a_table_that_does_not_fit(name, fields):
    moment = build_moment(get_stages(name).open(0))
    with pytest.raises(InvalidInput):
        read_subject(moment.step.figure | fields).build(moment)
