"""The standard that every lesson on figures meets, for each value that its controls allow."""

import os
import runpy
from collections import Counter
from functools import cache
from pathlib import Path

import pytest
from click.testing import CliRunner

from app.cli.root import cli
from app.course.catalogue import iter_lessons
from app.course.lesson import fill_lesson
from app.course.points import compute_percent, count_miss
from app.course.solving import MAX_PLAYED, iter_surveys, solve
from app.course.wording import Reader

LESSONS = {lesson.name: lesson for lesson in iter_lessons() if any(step.figure for step in lesson.step)}
LIMIT = MAX_PLAYED if os.environ.get("CHAINROOM_FULL") else 6
GUESSER_PERCENT = 40 if LIMIT == MAX_PLAYED else 50
"""The most that guessing may earn on average. A small sample can overrate the share of right values."""
ABOVE_LETTERS = 150
OUTCOME_LETTERS = 160
CAPTION_LETTERS = 110
OWN_LESSON = """
title = "Four"
idea = "An edit changes the hash."
begin = "1s"
notes = ["0m Begin."]
question = { ask = "Which?", answers = ["This", "That"], right = 1, reveal = "This one." }
claim = [{ says = "An edit changes the hash.", holds = "tagged('flipped') > tagged('flipped=0')" }]

[[step]]
text = ""
task = "Spin to four."
button = "Keep {n}"
figure = { is = "hash", of = "edit", text = "Otter ", spin = "n" }
solution = { n = "4" }
goal = { is = "puzzle", holds = "number('n') == 4", says = "That is four." }
setback = [{ holds = "number('n') != 4", says = "That is not four." }]
hints = ["More than three.", "Less than five."]

[[step.input]]
key = "n"
label = "Number"
max = 9
"""


@cache
def list_surveys(name):
    return list(iter_surveys(LESSONS[name], LIMIT))


def compute_guessers_percent(lesson):
    """Return the expected mark of someone who commits any of the values that the controls allow, until one works."""
    bets = [(1 / len(lesson.review.answers), 0)]
    for step, survey in zip(lesson.step, list_surveys(lesson.name), strict=True):
        if not step.practice:
            bets.append((sum(outcome.is_right for outcome in survey.outcomes) / len(survey.outcomes), count_miss(step)))
    chances = {0: 1.0}
    for chance, miss in bets:
        after = Counter()
        for points, before in chances.items():
            after[points + 1] += before * chance
            after[points + miss] += before * (1 - chance)
        chances = after
    return 100 * sum(max(0, points) * chance for points, chance in chances.items()) / len(bets)


@pytest.mark.parametrize("lesson", LESSONS.values(), ids=LESSONS)
def test_every_step_has_a_figure_and_words_that_fit_above_it(lesson):
    for reader in (Reader.TERMINAL, Reader.PAGE):
        for step in fill_lesson(lesson, lesson.seed, reader).step:
            assert step.figure
            assert len(f"{step.text} {step.task}".strip()) <= ABOVE_LETTERS, step.task


@pytest.mark.parametrize("lesson", LESSONS.values(), ids=LESSONS)
def test_every_value_has_an_outcome_that_fits(lesson):
    surveys = list_surveys(lesson.name)
    assert [survey.step for survey in surveys if survey.outcomes] == list(range(1, len(lesson.step) + 1))
    for outcome in (outcome for survey in surveys for outcome in survey.outcomes):
        assert len(outcome.says) <= OUTCOME_LETTERS, outcome
        assert outcome.captions[0]
        assert max(map(len, outcome.captions)) <= CAPTION_LETTERS, outcome
        assert not {"nan", "None", "inf"} & {*" ".join([outcome.says, *outcome.captions]).replace(".", " ").split()}


@pytest.mark.parametrize("lesson", LESSONS.values(), ids=LESSONS)
def test_guessing_earns_clearly_less_than_knowing(lesson):
    run = solve(lesson)
    run.review(run.lesson.review.right - 1)
    assert compute_percent(run.progress, run.marks) == 100
    assert compute_guessers_percent(lesson) <= GUESSER_PERCENT
    assert not all(step.practice for step in lesson.step), "the review alone would decide the mark"
    for step, survey in zip(lesson.step, list_surveys(lesson.name), strict=True):
        cannot_fail = survey.is_whole and all(outcome.is_right for outcome in survey.outcomes)
        assert step.practice or not cannot_fail, f"step {survey.step} gives its point away: set practice = true"


def test_the_gallery_is_up_to_date():
    root = Path(__file__).parents[3]
    page = runpy.run_path(str(root / "tools" / "make_figures.py"))["build_page"]()
    assert (root / "docs/figures.md").read_text(encoding="utf-8") == page, "run tools/make_figures.py"


@pytest.mark.parametrize(
    ("old", "new", "complaint"),
    [
        ("max = 9", "max = 9", "played 10 values on the figure of step 1: 1 right"),
        ("number('n') != 4", "number('n') != 4 and number('n') != 9", "allows n = “9”, but no setback says"),
        ('spin = "n"', 'spin = "m"', "input: 'm' is not allowed"),
        ('of = "edit"', 'of = "edits"', "'edits' is not allowed"),
        ("max = 9", 'max = 9\n[[step.input]]\nkey = "more"\nlabel = "More"\nstart = "1"', "fills the input 'more'"),
        ("'flipped')", "'spared')", "refutes 1 claim"),
    ],
)
def test_lesson_check_holds_a_teachers_lesson_to_its_figure(old, new, complaint, tmp_path):
    path = tmp_path / "mine.toml"
    path.write_text(OWN_LESSON.replace(old, new), encoding="utf-8")
    checked = CliRunner().invoke(cli, ["lesson", "check", str(path), "--seeds", "1"])
    assert (checked.exit_code == 0, complaint in checked.output) == (old == new, True), checked.output
