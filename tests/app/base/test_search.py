"""The search of the menu and of all lists."""

import pytest

from app.base.search import Terms, search

LINES = (
    Terms("stop n01", text="The node falls silent."),
    Terms("stop n02"),
    Terms("Proof of Stake", text="Companies stake coins."),
    Terms("Proof of Work", "mining, hash power"),
    Terms("Zoë"),
    Terms("東京の口座"),
    Terms("Why?"),
)


@pytest.mark.parametrize(
    ("query", "titles"),
    [
        ("stopped", ["stop n01", "stop n02"]),
        ("02", ["stop n02"]),
        ("stop n03", []),
        ("company", ["Proof of Stake"]),
        ("how do I mine", ["Proof of Work"]),
        ("hashpower", ["Proof of Work"]),
        ("pos", ["Proof of Stake"]),
        ("porof wrok", ["Proof of Work"]),
        ("цщкл", ["Proof of Work"]),
        ("zoe", ["Zoë"]),
        ("口座", ["東京の口座"]),
        ("?", ["Why?"]),
        ("[/b] " + "x" * 10_000, []),
    ],
    ids=lambda value: str(value)[:20],
)
def test_finds_the_lines_that_are_meant(query: str, titles: list[str]) -> None:
    assert search(((line.title, line) for line in LINES), query) == titles
