import pytest

from app.course.gestures import touch
from app.course.solving import play_entries
from app.terminal.figures import tally
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import begin, draw, get_figure, read

METER = """
input = [{ key = "rate", label = "TH/s", min = 1, max = 9 }]
do = ["0s spread {rate} TH/s over 1 of n00-n11"]
solution = { rate = "5" }
goal = { is = "condition", holds = "seconds >= 2 and watts == 250", says = "Done." }

[step.figure]
is = "tally"
of = "amounts"
drag = ["rate"]
line = "200"
line_label = "limit"
says = "The meter reads {= field('first')}."
columns = [
  { label = "Meter", total = "50 * number('rate')", measured = "watts", full = "400", piece = "100", unit = "W" },
  { label = "Other", total = "300", lost = "200", full = "400" },
]
"""


def test_cuts_an_amount_into_pieces_and_the_preview_agrees_with_the_run():
    run = begin(METER)
    touch(run, "rate", "4")
    figure = get_figure(run)
    assert [segment.amount for segment in figure.columns[0].segments] == ["100", "100", "50"]
    assert figure.line.position == 0.5
    assert figure.sentence == "The meter reads 250."
    assert "250 W" in read(draw(tally, figure))
    assert play_entries(run)
    assert get_figure(run).columns == figure.columns


def test_what_is_lost_is_faded_and_ends_with_the_column():
    segments = get_figure(begin(METER)).columns[1].segments
    assert [(segment.state, segment.size) for segment in segments] == [("plain", 0.75), ("faded", 0.25)]


def test_a_challenge_shows_no_amounts_before_the_commit():
    figure = get_figure(begin(METER, 'kind = "challenge"'))
    assert [(column.note, column.segments) for column in figure.columns] == [("?", ())] * 2
    assert figure.sentence == "TH/s: 1."


@pytest.mark.parametrize(("old", "new"), [('piece = "100"', 'piece = "0"'), ('total = "300"', 'total = "-1"')])
def test_refuses_an_amount_that_cannot_be_drawn(old, new):
    with pytest.raises(InvalidInput, match="an expression that gives a number"):
        get_figure(begin(METER.replace(old, new)))
