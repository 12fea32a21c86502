"""Payments and calls in lessons. The error for an invalid line says what is allowed."""

import pytest

from app.course.catalogue import find_lesson
from app.course.runs import build_start
from app.run.actions.language import parse_actions
from chain.errors import InvalidInput

pytestmark = pytest.mark.usefixtures("first_edition")


@pytest.mark.parametrize(
    ("line", "allowed"),
    [
        ("pay five to Omar", "a positive number"),
        ("pay 5 to Nobody", "in this run"),
        ("pay 5 to Omar from Nobody", "a person in this run"),
        ("pay 5 to Omar via n99", "a node of this run"),
        ("pay 5 to Omar from 2-of-a-lost by a lost", "still exists"),
        ("replay 1-of-idle", "latest transaction is a payment"),
        ("bids" + " 9" * 24, "who haven't paid yet"),
        ("pay 5", "such as pay 5 to Ana"),
        ("deploy nothing", "fixed_vault"),
        ("deploy token Gold 'G", "name, symbol, decimals, supply"),
        ("call token burn 5", "in this run"),
    ],
)
def test_rejects_an_impossible_action_with_a_reason(line: str, allowed: str) -> None:
    run = build_start(find_lesson("your-first-payment"))
    with pytest.raises(InvalidInput, match=allowed):
        [plan(run) for _, plan in parse_actions([f"0s {line}"])]
