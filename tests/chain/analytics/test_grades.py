"""Grades: points by weight, and the changes that caused them."""

from dataclasses import astuple

import pytest

from chain.analytics.grades import compute_grades, read_weights

WEIGHTS = """
blocks = {grade = "size", weight = 3, worst = 0, best = 100}
fees = {grade = "size", weight = 1, worst = 10, best = 0}
price = {grade = "value", weight = 1, worst = 0, best = 1}
"""


def test_a_grade_lists_what_changed_it() -> None:
    values = {"blocks": 80, "fees": 20, "price": "there is no price"}
    earlier = {"blocks": 40, "fees": "none yet"}
    (grade,) = compute_grades(values, read_weights(WEIGHTS), earlier)
    assert (grade.name, grade.letter, grade.points) == ("size", "B", 60)
    assert [astuple(part) for part in grade.parts] == [("blocks", 60, 75, pytest.approx(30)), ("fees", 0, 25, None)]


def test_metrics_without_a_value_do_not_count_but_are_named() -> None:
    (grade,) = compute_grades({"blocks": 100, "fees": "", "price": ""}, read_weights(WEIGHTS), {})
    assert (grade.letter, grade.points, grade.unmeasured) == ("A", 100, ["fees"])


@pytest.mark.parametrize(("fees", "points", "is_capped"), [(2, 95, False), (9, 10, True), (10, 0, True)])
def test_a_fatal_metric_caps_its_grade(fees: int, points: int, is_capped: bool) -> None:
    weights = read_weights(WEIGHTS.replace("best = 0}", "best = 0, fatal = true}"))
    (grade,) = compute_grades({"blocks": 100, "fees": fees, "price": ""}, weights, {})
    assert (grade.points, grade.is_capped, grade.weakest) == (points, is_capped, "fees")
