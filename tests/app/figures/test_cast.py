"""A cast: the picture of a story, and a figure for any subject."""

from itertools import combinations, pairwise
from pathlib import Path
from typing import get_args

import pytest

from app.base.glyphs import to_ascii
from app.course.catalogue import adopt_text
from app.course.gestures import commit, list_figures, touch
from app.course.solving import Stages
from app.course.subjects import read_subject
from app.course.validation import InvalidLesson, parse_lesson
from app.figures.cast import Icon, find_seats
from app.terminal.figures import icons
from app.terminal.figures.layout import paint_figure
from app.terminal.widgets.canvas import Canvas
from app.web.files import STATIC
from chain.errors import InvalidInput
from tests.helpers.web_lessons import CAST_LESSON


@pytest.fixture
def stages():
    return Stages(adopt_text("sample", CAST_LESSON))


def test_in_play_each_gesture_shows_its_outcome(stages):
    run = stages.open(0)
    run.guess(0)
    for value, label, state in (("2", "30 cents each", "plain"), ("8", "10 cents each", "holds")):
        touch(run, "users", value)
        [figure] = list_figures(run)
        assert (figure.cast.links[0].label, figure.cast.members[0].state) == (label, state)
    assert figure.sentence == "9 would share the fee."


def test_a_prediction_shows_its_outcome_only_after_the_commit(stages):
    run = stages.open(1)
    touch(run, "party Operator")
    [before] = list_figures(run)
    commit(run)
    [after] = list_figures(run)
    assert before.cast.members[1].is_chosen
    assert (before.sentence, before.cast.members[1].state, before.cast.links) == (
        "Your payment is on its way.",
        "plain",
        (),
    )
    assert (after.sentence, after.cast.members[1].state) == ("It has been left out.", "broken")
    assert [link.label for link in after.cast.links] == ["refused"]


@pytest.mark.parametrize("size", [(1, 1), (9, 3), (40, 8), (200, 60)])
def test_it_is_painted_at_any_size(stages, size):
    cast = [{"name": name, "note": "a note"} for name in "abcd"]
    arrows = [{"from": "a", "to": name, "label": "a label"} for name in "bcd"]
    hub = read_subject({"is": "flows", "of": "cast", "cast": cast, "arrows": arrows}).draw(None)
    for figure in (*list_figures(stages.open(0)), hub):
        canvas = Canvas(*size)
        paint_figure(canvas, figure)
        assert [len(row) for row in canvas.rows] == [size[0]] * size[1]


@pytest.mark.parametrize("ids", ["ab", "abc", "abcd"])
@pytest.mark.parametrize("is_wide", [False, True])
def test_any_arrows_run_between_neighbours_unless_they_join_all_of_four(ids, is_wide):
    pairs = [*map(frozenset, combinations(ids, 2))]
    for joined in (joined for count in range(6) for joined in combinations(pairs, count)):
        seats = find_seats(ids, joined, is_wide=is_wide)
        lines = (*seats, *zip(*seats, strict=True))
        assert {member for row in seats for member in row} == set(ids)
        assert {frozenset(pair) for line in lines for pair in pairwise(line)} >= set(joined)
    if len(ids) == 4:
        with pytest.raises(InvalidInput):
            find_seats(ids, pairs, is_wide=is_wide)


@pytest.mark.parametrize("icon", get_args(Icon))
def test_each_icon_is_drawn_on_the_page_in_the_terminal_and_in_ascii(icon):
    assert f"\n  {icon}: {{" in (STATIC / "components/figures/icons.js").read_text(encoding="utf-8")
    assert [len(row) for row in icons.PICTURES[icon]] == [icons.WIDTH] * icons.HEIGHT
    assert "?" not in to_ascii("".join(icons.PICTURES[icon]))


@pytest.mark.parametrize(
    ("right", "wrong", "message"),
    [
        ('"rollup", "batch"', '"rollup", "proof"', "story.terms: the story doesn't use the term “proof”"),
        ('to = "Operator"', 'to = "Opera"', "'from' and 'to' can't be 'You, Opera'"),
        ('when = "True"', 'when = "Tru"', "page of measurements, not 'Tru'"),
    ],
)
def test_one_mistake_gives_one_message(right, wrong, message):
    with pytest.raises(InvalidLesson) as refusal:
        parse_lesson(CAST_LESSON.replace(right, wrong, 1), Path("sample.toml"), is_checked=True)
    [line] = str(refusal.value).splitlines()
    assert message in line
