"""The figure code shows the source that has run, and what its trace says. The lesson robbed-bank is the example."""

from functools import cache

import pytest
from msgspec.structs import replace

from app.base.glyphs import to_ascii
from app.course.gestures import build_moment, list_figures, touch
from app.course.solving import copy_run, iter_solution, play_entries
from app.course.subjects import read_subject
from app.figures.code import MOVE, RUN
from app.figures.flows import AMOUNT
from app.terminal.figures.layout import paint_figure
from app.terminal.widgets.canvas import Canvas
from chain.contracts.library import load_artifact
from chain.errors import InvalidInput
from tests.helpers.lesson_files import read_released

LESSON = replace(read_released("robbed-bank"), dice={"savings": (120,), "pile": (20,), "late": (0,)})
ZERO = "self.balances[msg.sender] = 0"


@cache
def build_start():
    return next(iter_solution(LESSON))


def begin():
    run = copy_run(LESSON, build_start())
    run.guess(0)
    return run


def rob(deposit):
    run = begin()
    touch(run, AMOUNT, str(deposit))
    play_entries(run)
    return run


def become_banker(deposit=20):
    run = rob(deposit)
    run.go_on()
    return run


def mend(row):
    run = become_banker()
    touch(run, MOVE, str(row))
    play_entries(run)
    return run


def drag_to(run, stop):
    """Return the notes, and the coins of the vault and its caller, at a stop."""
    touch(run, RUN, str(stop))
    code, flows = list_figures(run)
    return [line.note for line in code.lines], [holder.balance for holder in flows.holders]


def list_piles(run):
    return [tuple(pile) for pile in list_figures(run)[0].holders[-1].piles]


def test_cuts_the_vault_into_deposits_and_shows_which_have_gone():
    assert list_piles(begin()) == [("35", "yours")] * 3 + [("15", "broken")]
    assert list_piles(rob(35)) == [("35", "faded")] * 3 + [("15", "broken")]
    assert list_piles(rob(3)) == [("3", "faded")] * 39 + [("3", "yours")]


@pytest.mark.parametrize("deposit", [4, 60])
def test_replays_the_learners_own_robbery(deposit):
    run = become_banker(deposit)
    calls = 120 // deposit + 1
    assert [stop.label for stop in list_figures(run)[0].stops] == [*map(str, range(1, calls + 1)), "end"]
    notes = [f"reads {deposit}, again", "passes, again", f"pays {deposit}, and is called again", "not reached yet"]
    assert drag_to(run, 1) == (notes, [str(120 - deposit), f"+{2 * deposit}"])
    assert drag_to(run, calls - 1)[1] == ["0", f"+{120 + deposit}"]
    assert len(list_figures(run)[0].waiting) == calls - 1
    assert drag_to(run, calls)[0][-1] == "writes 0"


def test_each_order_is_the_source_of_its_contract_and_has_no_notes_before_it_runs():
    run = become_banker()
    for row, contract in enumerate(LESSON.step[1].input[0].meanings.values()):
        touch(run, MOVE, str(row))
        lines = list_figures(run)[0].lines
        assert [line.label for line in lines if line.is_movable] == [lines[row].label] == [ZERO]
        source = load_artifact(contract).source.partition("def withdraw")[2]
        assert sorted(lines, key=lambda line: source.index(line.label)) == list(lines)
        assert any(line.note for line in lines) == (contract == "naive_vault")


@pytest.mark.parametrize("row", [1, 2])
def test_a_mended_bank_undoes_the_robbery_and_pays_the_saver(row):
    run = mend(row)
    assert list_figures(run)[0].call == "call 3, from Ines"
    assert "fails: “no money here”" in drag_to(run, 1)[0]
    assert "call 2, from the thief" in list_figures(run)[0].call
    assert [drag_to(run, stop)[1] for stop in range(4)] == [["40", "+10"], ["40", "+10"], ["40", "+0"], ["0", "+40"]]
    assert list_figures(run)[0].find_control(MOVE) is None


def test_zeroing_first_locks_the_saver_out():
    run = mend(0)
    assert list_figures(run)[0].call == "call 2, from Ines"
    assert drag_to(run, 1) == (["writes 0", "reads 0", "fails: “no money here”", "never reached"], ["40", "+0"])


def test_shows_another_function_of_a_fixed_contract():
    table = {"is": "code", "of": "calls", "contract": "reentrancy_thief", "function": "rob"}
    figure = read_subject(table).build(build_moment(become_banker()))
    assert [line.note for line in figure.lines][:4] == ["passes", "writes 20", "writes 0", "pays 20"]


@pytest.mark.parametrize(
    "fields",
    [
        {"function": "balances"},
        {"function": "steal"},
        {"function": "deposit"},
        {"lines": 3},
        {"move": "coins"},
        {"move": ""},
    ],
)
def test_refuses_a_table_that_does_not_fit(fields):
    with pytest.raises(InvalidInput):
        read_subject(LESSON.step[1].figure | fields).build(build_moment(become_banker()))


def test_paints_whole_lines_and_notes_and_survives_any_size():
    deep = become_banker(4)
    touch(deep, RUN, "20")
    mended = mend(2)
    touch(mended, RUN, "1")
    for code, flows in (list_figures(deep), list_figures(mended)):
        canvas = Canvas(78, 12)
        paint_figure(canvas, code)
        screen = "\n".join(map("".join, canvas.rows))
        assert all(line.label in screen and line.note in screen for line in code.lines), screen
        assert code.waiting[-1] in screen
        assert "?" not in to_ascii(screen)
        for size in ((1, 1), (9, 3), (40, 6), (200, 60)):
            paint_figure(Canvas(*size), code)
            paint_figure(Canvas(*size), flows)
