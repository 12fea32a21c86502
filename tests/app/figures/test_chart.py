import pytest

from app.course.gestures import touch
from app.terminal.figures import chart
from chain.errors import InvalidInput
from chain.theory.double_spend import compute_double_spend
from tests.app.figures.number_lessons import begin, draw, get_figure, read

RISK = """
y = "double_spend_risk(20, number('wait'))"
says = "Too many after {= number('wait')}."
says_in_zone = "Few enough."
at_most = 0.1
zone = "safe enough"
unit = "%"
log_y = true
counts = "thieves"
"""


def begin_chart(fields=RISK, least=1, most=14, run=""):
    step = f"""
    solution = {{ wait = "{most}" }}
    goal = {{ is = "puzzle", holds = "number('wait') > 9", says = "Done." }}
    input = [{{ key = "wait", label = "Confirmations", min = {least}, max = {most} }}]
    [step.figure]
    is = "chart"
    of = "formula"
    x = "wait"
    label = "Thefts that succeed"
    {fields}
    """
    return begin(step, run)


def test_the_curve_appears_only_where_the_point_has_been():
    run = begin_chart()
    assert len(get_figure(run).curve) == 1
    touch(run, "wait", "5")
    touch(run, "wait", "2")
    figure = get_figure(run)
    assert len(figure.curve) == 6
    assert (figure.point.x, figure.point.y) == (figure.curve[2].x, figure.curve[2].y)
    assert figure.sentence == "Too many after 3."


def test_count_zone_and_sentence_agree_with_the_formula():
    run = begin_chart()
    for index in range(14):
        touch(run, "wait", str(index))
        figure = get_figure(run)
        risk = compute_double_spend(0.2, index + 1, 1)
        assert len(set(figure.count.marked)) == (round(1000 * risk) if risk >= 0.001 else 0)
        assert (figure.point.y <= figure.zone.edge.position) == (figure.sentence == "Few enough.") == (risk <= 0.001)
    assert "< 1 of 1000 thieves" in read(draw(chart, figure))


def test_a_doubling_axis_stops_at_each_power_of_two():
    run = begin_chart('y = "proof_hashes(number(\'wait\'))"\nsays = "So many."\nlog_x = true', 2, 1_000_000)
    stops = get_figure(run).controls[0].stops
    touch(run, "wait", str(stops.index("1024")))
    assert get_figure(run).point.reading == "10"
    spots = draw(chart, get_figure(run)).canvas.entities.values()
    assert {spot.value for spot in spots} == set(range(len(stops)))


def test_a_challenge_keeps_the_value_secret():
    figure = get_figure(begin_chart(run='kind = "challenge"'))
    assert (figure.curve, figure.point.y, figure.count) == ((), None, None)
    assert "Too many" not in figure.sentence
    draw(chart, figure)


@pytest.mark.parametrize("y", ["0", "-5", "-number('wait')"])
@pytest.mark.parametrize("is_logarithmic", ["true", "false"])
def test_draws_flat_and_negative_curves(y, is_logarithmic):
    draw(chart, get_figure(begin_chart(f'y = "{y}"\nsays = "So."\nlog_y = {is_logarithmic}', 0, 5000)))


@pytest.mark.parametrize("fields", ["y = \"'text'\"", 'y = "1 / 0"', 'y = "1"\ny_range = [0, 9]\nlog_y = true'])
def test_refuses_what_cannot_be_drawn(fields):
    with pytest.raises(InvalidInput):
        get_figure(begin_chart(f'{fields}\nsays = "So."'))
