"""Layers of drawn things: the meter, the lines of a supply chain and orders; and a negative entry among sums."""

import pytest

from app.course.catalogue import find_lesson
from app.course.gestures import commit, list_figures, touch
from app.course.solving import Stages
from app.figures.layers import Card, Link, connect, spread
from app.terminal.figures import tree
from chain.errors import InvalidInput
from tests.app.figures.number_lessons import draw, get_figure, read
from tests.helpers.figure_steps import open_step


def get_cards(run):
    return {card.id: card for row in get_figure(run).layers.rows for card in row.cards}


def list_links(run, state):
    links = (link for row in get_figure(run).layers.rows for link in row.links)
    return {(link.source, link.target) for link in links if link.state == state}


def test_a_link_slants_between_neighbours_and_runs_straight_from_a_wide_card():
    wide = [Card("wide", "", "plain")]
    pair = spread([Card(name, "", "plain") for name in "ab"])
    single = spread([Card("c", "", "plain")], columns=2)
    _, second, third = connect([wide, pair, single], [Link("wide", "b"), Link("a", "c")])
    assert [(link.top, link.bottom) for link in (*second.links, *third.links)] == [(0.75, 0.75), (0.25, 0.5)]
    with pytest.raises(InvalidInput, match="next row"):
        connect([wide, pair, single], [Link("wide", "c")])


def test_every_arrow_has_a_head_in_the_terminal():
    figure = list_figures(Stages(find_lesson("exam-short-path-spy"), 1).open(0))[0]
    links = figure.layers.rows[1].links
    assert {link.top == link.bottom for link in links} == {True, False}
    assert read(draw(tree, figure)).count("▼") == len(links)


def test_only_the_price_moves_the_meter_and_both_handles_must_be_tried():
    run = open_step("energy", "per-payment")
    touch(run, "payments", "7")
    assert (get_cards(run)["meter"].tags, get_figure(run).has_button) == (("kwh=40",), False)
    touch(run, "price", "5")
    assert (get_cards(run)["meter"].tags, get_figure(run).has_button) == (("kwh=60",), True)
    assert read(draw(tree, get_figure(run))).count("off") == 4


def test_a_forecast_shows_the_learners_halls_until_it_is_committed():
    run = open_step("energy", "price")
    touch(run, "meter", "10")
    assert (get_cards(run)["meter"].tags, get_cards(run)["pay"].state) == (("kwh=100",), "pending")
    commit(run)
    assert get_cards(run)["meter"].tags == (f"kwh={run.progress.step.solution['meter']}",)


def test_lines_light_up_from_a_sack_and_only_the_sprayed_one_explains_the_tests():
    run = open_step("false-entry", "trace")
    explaining = []
    for sack in ("3", "6", "1", "0"):
        touch(run, f"batch-{sack}")
        explaining += [sack] if "explains" in get_figure(run).tags else []
    assert explaining == [run.progress.step.solution["suspect"]]
    assert list_links(run, "yours") == {("batch-0", "batch-19"), ("batch-19", "batch-26"), ("batch-19", "batch-40")}
    assert "━" in read(draw(tree, get_figure(run)))


@pytest.mark.parametrize(
    ("name", "step_id", "part"), [("false-entry", "recall", "batch-43"), ("regulation", "seize", "private")]
)
def test_a_prediction_lights_no_line_before_the_commit(name, step_id, part):
    run = open_step(name, step_id)
    touch(run, part)
    assert not list_links(run, "yours") | list_links(run, "holds") | list_links(run, "broken")
    commit(run)
    assert list_links(run, "broken")
    draw(tree, get_figure(run))


def test_an_order_lights_the_line_of_its_party():
    run = open_step("regulation", "stop")
    touch(run, "exchange")
    assert list_links(run, "holds") == {("exchange", "deposit")}
    assert [card.id for card in get_cards(run).values() if card.badge] == ["exchange"]


@pytest.mark.parametrize(("customer", "negative"), [("A", set()), ("E", {"GH"}), ("G", {"H"})])
def test_only_customers_near_a_negative_entry_are_shown_a_negative_sum(customer, negative):
    run = open_step("reserves", "negative")
    touch(run, "minus", str(get_figure(run).controls[0].stops.index("40")))
    touch(run, customer)
    figure = get_figure(run)
    assert {node.id for level in figure.levels for node in level if node.state == "broken"} == negative
    assert figure.header.state == "holds"
    draw(tree, figure)


def test_a_contract_in_plain_words_shows_no_source():
    lines = get_figure(open_step("contract", "deposit")).lines
    assert [line.is_prose for line in lines] == [True] * 7
