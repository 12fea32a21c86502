"""Flows from unspent outputs add up, and have the sizes of real transactions."""

import pytest

from app.course.catalogue import find_lesson
from app.course.gestures import build_moment, list_figures, touch
from app.course.measurements.outputs import DUST, Payment, pay_at_rate
from app.course.solving import Stages, copy_run, iter_solution
from app.course.subjects import read_subject
from app.figures.flows import AMOUNT
from app.terminal.figures.flows import paint
from app.terminal.figures.sheet import Sheet
from app.terminal.widgets.canvas import Canvas
from app.views.explorer.inspector import workbench
from chain.errors import InvalidInput
from tests.helpers.lesson_files import read_released


def begin(name):
    lesson = read_released(name)
    run = copy_run(lesson, next(iter_solution(lesson, 1)))
    run.guess(0)
    return run


@pytest.mark.parametrize("inputs", [1, 2, 5, 8])
@pytest.mark.parametrize("change", [0, 500])
def test_sizes_are_those_of_real_transactions(inputs, change):
    payment = Payment([9000] * inputs, 1000, change)
    assert payment.size == workbench.compute_virtual_size(inputs, len(payment.outputs))


def test_change_that_would_be_dust_goes_to_the_miner():
    enough = 1000 + 10 * 141 + workbench.DUST
    assert pay_at_rate([enough], 1000, 10).change == DUST
    assert pay_at_rate([enough - 1], 1000, 10).fee == enough - 1 - 1000


def test_the_border_stays_within_what_the_inputs_leave():
    run = begin("coin-selection")
    for coin in ("5400", "6100", "3100"):
        touch(run, f"output {coin}")
    touch(run, AMOUNT, "999")
    touch(run, "output 3100")
    [figure] = list_figures(run)
    price, change, fee = (piece.size for piece in figure.spending.outputs)
    assert (price + change, fee) == (5400 + 6100, 0)
    for size in ((1, 1), (9, 6), (78, 16), (200, 60)):
        paint(Sheet(Canvas(*size), figure), figure)


def test_without_a_price_the_cursor_stays_among_the_outputs():
    run = Stages(find_lesson("exam-foundations-sweep")).open(0)
    run.leave_moment()
    [before] = list_figures(run)
    touch(run, before.focus)
    [after] = list_figures(run)
    assert after.spending.inputs
    assert after.focus == before.focus


@pytest.mark.parametrize("fields", [{"pick": "change"}, {"spent": ["missing"]}, {"change": "missing"}])
def test_refuses_a_figure_that_does_not_fit_its_step(fields):
    moment = build_moment(begin("coins"))
    with pytest.raises(InvalidInput):
        read_subject(moment.step.figure | fields).build(moment)
