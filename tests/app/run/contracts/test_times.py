"""Times as they are typed into the form of a call."""

import pytest

from app.run.contracts.times import find_time_hint, parse_later, read_timestamp
from chain.errors import InvalidInput

NOW_S = 1_767_225_600
DAY_S = 86_400


@pytest.mark.parametrize(
    ("text", "later_s"),
    [
        ("", 0),
        ("now", 0),
        ("3 days", 3 * DAY_S),
        ("In 1 day", DAY_S),
        ("+1h30m", 5_400),
        ("block.timestamp + 7 days + 1", 7 * DAY_S + 1),
        ("1 767 225 660", 60),
    ],
)
def test_reads_a_later_time(text, later_s):
    assert parse_later(text, NOW_S) == later_s


@pytest.mark.parametrize("text", ["soon", "-3 days", "3 ether", "now +", "60", "99999999 weeks", "9" * 5_000, "²"])
def test_refuses_what_is_no_later_time(text):
    with pytest.raises(InvalidInput, match="such as 3 days"):
        parse_later(text, NOW_S)


def test_an_argument_counts_from_now_only_if_it_says_so():
    assert read_timestamp("now + 2 minutes", NOW_S) == NOW_S + 120
    assert read_timestamp("2 minutes", NOW_S) is None


@pytest.mark.parametrize(
    ("name", "hint"),
    [
        ("_saleDurationInSeconds", "3600, 30 minutes or 7 days"),
        ("biddingTime", "3600, 30 minutes or 7 days"),
        ("_unlockTime", "now + 7 days; now=5"),
        ("durationInDays", "a number of days"),
        ("deadlineBlock", ""),
        ("endIndex", ""),
    ],
)
def test_the_hint_follows_the_name(name, hint):
    assert find_time_hint(name, 5) == hint
