"""The points for each first answer, and what learners are told about them. test_points.py plays whole lessons."""

import pytest
from msgspec.structs import replace

from app.course.catalogue import adopt_text
from app.course.points import compute_percent, compute_score, count_points, describe_price, describe_rule
from app.course.solving import Stages
from app.run.lesson_records import LessonRecord
from tests.helpers.outage_lesson import OUTAGE

pytestmark = pytest.mark.usefixtures("third_edition")

SCORED = OUTAGE.replace("rules = 5", "rules = 6")
"""A step with many answers, one with two, and a last question."""
PRACTICE = SCORED.replace("speed = 50", "practice = true")


def reach(solved, text=SCORED):
    return Stages(adopt_text("outage", text)).open(solved).progress


def build_records(verdicts):
    return [LessonRecord(0, "", "first", step, verdict=verdict) for step, verdict in enumerate(verdicts, 1)]


@pytest.mark.parametrize(
    ("solved", "verdicts", "is_review_right", "points", "losses"),
    [
        (2, ["right", "right"], True, 3, ""),
        (2, [], False, 2, "Wrong at first: the last question."),
        (2, ["wrong", "right"], True, 2, "Wrong at first: step 1."),
        (2, ["right", "wrong"], True, 1, "Wrong at first, at a point each: step 2."),
        (
            2,
            ["shown", "wrong"],
            None,
            0,
            "Shown: step 1. Wrong at first, at a point each: step 2. Not done: the last question.",
        ),
        (1, ["right", "right"], None, 1, "Not done: step 2, the last question."),
    ],
)
def test_counts_first_answers_to_steps_that_the_run_proves(solved, verdicts, is_review_right, points, losses):
    progress = reach(solved)
    records = build_records(verdicts)
    if is_review_right is not None:
        right = progress.lesson.review.right - 1
        records.append(LessonRecord(0, "", "review", choice=right if is_review_right else 1 - right))
    score = compute_score(progress, records)
    assert (score.describe(), score.describe_losses()) == (f"{points} of 3 points", losses)
    assert compute_percent(progress, records) == pytest.approx(100 * points / 3)


@pytest.mark.parametrize(("solved", "shown", "percent"), [(0, [], 0), (1, [2], 50), (2, [1], 50), (2, [], 100)])
def test_earlier_rules_count_the_steps_that_were_not_shown(solved, shown, percent):
    assert compute_percent(reach(solved, OUTAGE), [LessonRecord(0, "", "shown", step) for step in shown]) == percent


def test_the_rule_mentions_only_what_the_lesson_has():
    lesson = adopt_text("outage", SCORED)
    practice = adopt_text("outage", PRACTICE)
    exam = replace(lesson, kind="exam", question=None, review=None, step=lesson.step[:1])
    assert list(map(count_points, (lesson, practice, exam))) == [3, 2, 1]
    assert describe_rule(practice) == (
        "Each step and the last question earn a point if your first answer is right; a wrong choice between two costs "
        "one. This guess, hints, practice steps and all that you try before pressing the button are free."
    )
    assert describe_rule(exam) == (
        "Each step earns a point if your first answer is right. All that you try before pressing the button is free, "
        "but an exam has no hints and no second answers."
    )


@pytest.mark.parametrize(
    ("text", "verdicts", "price"),
    [
        (OUTAGE, [], "the step then earns nothing"),
        (PRACTICE, [], "costs no point"),
        (SCORED, [], "costs this step's point"),
        (SCORED, ["open"], "counts as wrong"),
        (SCORED, ["wrong"], "costs nothing more"),
    ],
    ids=["earlier rules", "practice", "unanswered", "open", "missed"],
)
def test_says_what_being_shown_costs(text, verdicts, price):
    assert price in describe_price(reach(0, text), build_records(verdicts))
